#!/usr/bin/env bash
# store-certificates.sh NAMESPACE GROUP SHARDS: issues the members' certificate, and stores it in the Secret GROUP-tls.
# The CA is in the Secret GROUP-ca, which the first call creates. No key stays on this machine.
set -euo pipefail
usage='usage: store-certificates.sh NAMESPACE GROUP SHARDS'
namespace=${1:?$usage} group=${2:?$usage} shards=${3:?$usage}
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
umask 077

# read_secret SECRET KEY prints nothing if the Secret does not exist.
read_secret() {
  kubectl get secret "$1" --namespace "$namespace" --ignore-not-found -o go-template="{{index .data \"$2\" | base64decode}}"
}

ca_key=$(read_secret "$group-ca" tls.key)
trusted=$(read_secret "$group-tls" ca.crt)
if [[ -n $ca_key ]]; then
  printf '%s\n' "$ca_key" > "$folder/ca.key"
  read_secret "$group-ca" tls.crt > "$folder/ca.crt"
fi
# The members would refuse each other, because they read their CAs only when they start.
if [[ -n $trusted && (-z $ca_key || $trusted != *"$(< "$folder/ca.crt")"*) ]]; then
  echo "error: the Secret $group-ca does not have a CA that the Secret $group-tls trusts. Store that CA first:" \
    "kubectl create secret tls $group-ca -n $namespace --cert=ca.crt --key=ca.key" >&2
  exit 1
fi

scripts=$(cd "$(dirname "$0")" && pwd)
(cd "$folder" && "$scripts/certificates.sh" "$namespace" "$shards" "$group")
[[ -n $ca_key ]] || kubectl create secret tls "$group-ca" --namespace "$namespace" --cert="$folder/ca.crt" --key="$folder/ca.key"
# While the CA is being replaced, the members trust both the old and the new one.
[[ -z $trusted ]] || printf '%s\n' "$trusted" > "$folder/ca.crt"
kubectl create secret generic "$group-tls" --from-file="$folder"/{ca.crt,tls.crt,tls.key} --dry-run=client -o yaml |
  kubectl apply --namespace "$namespace" --server-side --force-conflicts -f -

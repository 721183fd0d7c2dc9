#!/usr/bin/env bash
# add-logins.sh NAMESPACE accept|require: takes the running ensembles that use the Secret "zookeeper" to logins.
# src/authentication.sh describes the steps. Each begins only after a complete restart, so you can repeat a call that has failed.
set -euo pipefail
usage='usage: add-logins.sh NAMESPACE accept|require'
namespace=${1:?$usage} goal=${2:?$usage}

fail() { echo "error: $*" >&2; exit 1; }
read_key() { kubectl get secret zookeeper -n "$namespace" -o go-template="{{with index .data \"$1\"}}{{base64decode .}}{{end}}"; }
patch_secret() { printf %s "$1" | kubectl patch secret zookeeper -n "$namespace" --type=merge --patch-file=/dev/stdin; }
secret_of() { echo "{.spec.template.spec.containers[0].env[?(@.name=='$1')].valueFrom.secretKeyRef.name}"; }

pods_of() { kubectl get pods -n "$namespace" -l "stowage.dev/group=$1" -o jsonpath="{range .items[*]}{.metadata.uid}{'\n'}{end}"; }

restart() {
  local group before after
  for group in "${groups[@]}"; do
    before=$(pods_of "$group")
    kubectl stowage restart "$group" -n "$namespace"
    kubectl wait "statefulgroup/$group" -n "$namespace" --for=condition=Ready --timeout=30m
    after=$(pods_of "$group")
    ! grep -qxF "$before" <<< "$after" || fail "some members of $group have not restarted. Check the group's update strategy."
  done
}

listed=$(kubectl get statefulgroups -n "$namespace" \
  -o jsonpath="{range .items[*]}{.metadata.name}:$(secret_of PASSWORD):$(secret_of MEMBER_PASSWORD){'\n'}{end}")
groups=()
while IFS=: read -r group secret member_secret; do
  [[ $secret == zookeeper ]] || continue
  [[ $member_secret == zookeeper ]] || fail "the group $group has an earlier recipe. Apply the current zookeeper.yaml first."
  groups+=("$group")
done <<< "$listed"
((${#groups[@]})) || fail "no group in the namespace $namespace uses the Secret zookeeper"

member=$(read_key member-password)
transition=$(read_key transition)
case $goal in
  accept)
    if [[ -z $member ]]; then
      client=$(openssl rand -hex 16)
      member=$(openssl rand -hex 16)
      patch_secret "{\"stringData\": {\"client-password\": \"$client\", \"member-password\": \"$member\", \"transition\": \"accept\"}}"
    fi
    ;;
  require)
    [[ -n $member ]] || fail "the clients have no password yet. First run: $0 $namespace accept"
    if [[ $transition == accept ]]; then
      restart
      patch_secret '{"stringData": {"transition": "send"}}'
    fi
    if [[ -n $transition ]]; then
      restart
      patch_secret '{"data": {"transition": null}}'
    fi
    ;;
  *) fail "$usage" ;;
esac
restart

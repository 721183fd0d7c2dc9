#!/usr/bin/env bash
# rename.sh RECIPE NAMESPACE GROUP: prints a recipe's NetworkPolicy and manifest for a group with another name.
# All objects and Secrets are named after the group, so it shares nothing with other groups. etcd gets TLS.
set -euo pipefail
usage='usage: rename.sh RECIPE NAMESPACE GROUP'
recipe=${1:?$usage} namespace=${2:?$usage} group=${3:?$usage}
cd "$(dirname "$0")"

rename() {
  sed -E -e "s/(name|group): $recipe\}/\1: $group}/" \
    -e "s/\{name: $recipe, namespace: $recipe\}/{name: $group, namespace: $namespace}/" \
    -e "s/(secretKeyRef: \{name|secretName|serviceAccountName): $recipe/\1: $group/" \
    -e "/resourceNames:/s/$recipe-/$group-/g" "$1"
}

if [[ $recipe == etcd ]]; then
  copy=$(mktemp -d)
  trap 'rm -r "$copy"' EXIT
  mkdir "$copy/etcd" "$copy/etcd-tls"
  for file in etcd/*.yaml etcd-tls/*.yaml; do rename "$file" > "$copy/$file"; done
  manifest=$(kubectl kustomize "$copy/etcd-tls")
else
  manifest=$(rename "$recipe/$recipe.yaml")
fi
policy=$(rename "$recipe/network-policy.yaml")
printf '%s\n' "$policy" --- "$manifest"

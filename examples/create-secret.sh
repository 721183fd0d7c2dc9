#!/usr/bin/env bash
# create-secret.sh NAMESPACE SECRET KEY...: creates a Secret with a random password for each key. Fails if the Secret exists.
# The passwords appear in no file and on no command line.
set -euo pipefail
: "${3:?usage: create-secret.sh NAMESPACE SECRET KEY...}"

lines=''
for key in "${@:3}"; do
  lines+="$key=$(openssl rand -hex 16)"$'\n'
done
printf %s "$lines" | kubectl create secret generic "${2:?}" --namespace "${1:?}" --from-env-file=/dev/stdin

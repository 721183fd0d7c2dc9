#!/usr/bin/env bash
# create-certificate.sh NAMESPACE GROUP: creates the Secret GROUP-bus, with the certificate by which the members recognise
# each other on the cluster's bus. It is its own CA, and lasts ten years. Fails if the Secret exists.
set -euo pipefail
: "${2:?usage: create-certificate.sh NAMESPACE GROUP}"

pem=$(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj /CN=valkey-bus -keyout /dev/stdout)
printf '%s\n' "$pem" | kubectl create secret generic "$2-bus" --namespace "${1:?}" --from-file=tls.pem=/dev/stdin

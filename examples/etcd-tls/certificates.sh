#!/usr/bin/env bash
# certificates.sh [NAMESPACE] [SHARDS] [GROUP]: writes tls.crt and tls.key, which all members of the group share. Creates
# ca.crt and ca.key if they do not exist. Set CLUSTER_DOMAIN if the DNS domain of the cluster is not cluster.local.
set -euo pipefail

namespace="${1:-etcd}"
shards="${2:-3}"
group="${3:-etcd}"
domain="${CLUSTER_DOMAIN:-cluster.local}"
new_key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)
# Nothing renews the certificate, and an expired one would stop the group. So it lasts as long as the CA.
days=3650
umask 077

if [[ ! -e ca.key ]]; then
  openssl req -x509 "${new_key[@]}" -days $days -subj /CN=etcd-ca -addext keyUsage=critical,keyCertSign,cRLSign \
    -keyout ca.key -out ca.crt
fi

# Members call each other by the first name. etcd compares the second one with the DNS name of a calling peer's address.
# A connection through a proxy inside the pod comes from the loopback address.
names=IP:127.0.0.1
for ((shard = 0; shard < shards; ++shard)); do
  peers="*.$group-$shard-peers.$namespace.svc"
  names+=",DNS:$peers,DNS:$peers.$domain,DNS:$group-$shard-client.$namespace.svc"
done
openssl req -new "${new_key[@]}" -subj /CN=etcd -keyout tls.key -out tls.csr
printf '%s\n' "subjectAltName=$names" keyUsage=critical,digitalSignature extendedKeyUsage=serverAuth,clientAuth |
  openssl x509 -req -in tls.csr -CA ca.crt -CAkey ca.key -CAcreateserial -days $days -extfile /dev/stdin -out tls.crt
rm tls.csr

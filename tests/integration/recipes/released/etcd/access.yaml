# The members' service account. It needs no role: the agents verify the operator's token with the
# cluster's public keys, which every service account may read.
apiVersion: v1
kind: ServiceAccount
metadata: {name: etcd, namespace: etcd}

# This cuts off every client without the label below. If the group is running, label its clients first.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: etcd}
spec:
  podSelector:
    matchLabels: {stowage.dev/group: etcd}
  policyTypes: [Ingress]
  ingress:
  # Clients in this namespace, and in namespaces that have the label too.
  - from:
    - podSelector:
        matchLabels: {etcd-client: "true"}
    - namespaceSelector:
        matchLabels: {etcd-client: "true"}
      podSelector:
        matchLabels: {etcd-client: "true"}
    ports: [{port: 2379}]
  # The other members.
  - from:
    - podSelector:
        matchLabels: {stowage.dev/group: etcd}
    ports: [{port: 2379}, {port: 2380}, {port: 7070}]
  # The operator calls the agents. Change the namespace if you installed Stowage elsewhere.
  - from:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: stowage-system}
      podSelector:
        matchLabels: {app.kubernetes.io/component: operator}
    ports: [{port: 7070}]
  # Metrics and probes.
  - ports: [{port: 2381}]

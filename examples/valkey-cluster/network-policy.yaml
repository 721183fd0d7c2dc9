# This cuts off every client without the label below. If the group is running, label its clients first.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: valkey-cluster}
spec:
  podSelector:
    matchLabels: {stowage.dev/group: valkey-cluster}
  policyTypes: [Ingress]
  ingress:
  # Clients in this namespace, and in namespaces that have the label too.
  - from:
    - podSelector:
        matchLabels: {valkey-cluster-client: "true"}
    - namespaceSelector:
        matchLabels: {valkey-cluster-client: "true"}
      podSelector:
        matchLabels: {valkey-cluster-client: "true"}
    ports: [{port: 6379}]
  # The other members, also on the cluster's bus.
  - from:
    - podSelector:
        matchLabels: {stowage.dev/group: valkey-cluster}
    ports: [{port: 6379}, {port: 16379}]
  # The operator calls the agents. Change the namespace if you installed Stowage elsewhere.
  - from:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: stowage-system}
      podSelector:
        matchLabels: {app.kubernetes.io/component: operator}
    ports: [{port: 7070}]

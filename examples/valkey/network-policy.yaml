# This cuts off every client without the label below. If the group is running, label its clients first.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: valkey}
spec:
  podSelector:
    matchLabels: {stowage.dev/group: valkey}
  policyTypes: [Ingress]
  ingress:
  # Clients in this namespace, and in namespaces that have the label too.
  - from:
    - podSelector:
        matchLabels: {valkey-client: "true"}
    - namespaceSelector:
        matchLabels: {valkey-client: "true"}
      podSelector:
        matchLabels: {valkey-client: "true"}
    ports: [{port: 6379}, {port: 26379}]
  # The other members.
  - from:
    - podSelector:
        matchLabels: {stowage.dev/group: valkey}
    ports: [{port: 6379}, {port: 26379}]
  # The operator calls the agents. Change the namespace if you installed Stowage elsewhere.
  - from:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: stowage-system}
      podSelector:
        matchLabels: {app.kubernetes.io/component: operator}
    ports: [{port: 7070}]

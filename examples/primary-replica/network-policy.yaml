# This cuts off every client without the label below. If the group is running, label its clients first.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: log}
spec:
  podSelector:
    matchLabels: {stowage.dev/group: log}
  policyTypes: [Ingress]
  ingress:
  # Clients in this namespace, the other members and the operator.
  - from:
    - podSelector:
        matchLabels: {log-client: "true"}
    - podSelector:
        matchLabels: {stowage.dev/group: log}
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: stowage-system}
      podSelector:
        matchLabels: {app.kubernetes.io/component: operator}
    ports: [{port: 7070}]

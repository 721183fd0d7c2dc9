# This cuts off every client without the label below. If the group is running, label its clients first.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: postgresql}
spec:
  podSelector:
    matchLabels: {stowage.dev/group: postgresql}
  policyTypes: [Ingress]
  ingress:
  # Clients in this namespace, and in namespaces that have the label too.
  - from:
    - podSelector:
        matchLabels: {postgresql-client: "true"}
    - namespaceSelector:
        matchLabels: {postgresql-client: "true"}
      podSelector:
        matchLabels: {postgresql-client: "true"}
    ports: [{port: 5432}]
  # The other members.
  - from:
    - podSelector:
        matchLabels: {stowage.dev/group: postgresql}
    ports: [{port: 5432}, {port: 8008}]
  # The operator calls the agents. Change the namespace if you installed Stowage elsewhere.
  - from:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: stowage-system}
      podSelector:
        matchLabels: {app.kubernetes.io/component: operator}
    ports: [{port: 7070}]

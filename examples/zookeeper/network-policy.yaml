# This cuts off every client without the label below. If the group is running, label its clients first.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: zookeeper}
spec:
  podSelector:
    matchLabels: {stowage.dev/group: zookeeper}
  policyTypes: [Ingress]
  ingress:
  # Clients in this namespace, and in namespaces that have the label too.
  - from:
    - podSelector:
        matchLabels: {zookeeper-client: "true"}
    - namespaceSelector:
        matchLabels: {zookeeper-client: "true"}
      podSelector:
        matchLabels: {zookeeper-client: "true"}
    ports: [{port: 2181}]
  # The other members, and the backup Job, which follows the leader without a vote.
  - from:
    - podSelector:
        matchLabels: {stowage.dev/group: zookeeper}
    - podSelector:
        matchLabels: {zookeeper-backup: "true"}
    ports: [{port: 2181}, {port: 2888}, {port: 3888}]
  # The operator calls the agents. Change the namespace if you installed Stowage elsewhere.
  - from:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: stowage-system}
      podSelector:
        matchLabels: {app.kubernetes.io/component: operator}
    ports: [{port: 7070}]

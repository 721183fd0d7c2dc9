# Stowage for a whole cluster without a node autoscaler (docs/guides/savings.md). From Kubernetes 1.36, also set routing.enabled.
scheduler:
  allNamespaces: true
  evictionWebhook: {enabled: true}
  config:
    startFirst: {enabled: true}
    rebalancing: {mode: Enabled}

# The same, rendered whatever is in the cluster (GitOps renders without one). Not for a cluster without the definitions.
metrics:
  readerToken: true
  serviceMonitor: {enabled: true, renderMode: alwaysRender}
  prometheusRule: {enabled: true, renderMode: alwaysRender}
  dashboards: {enabled: true}

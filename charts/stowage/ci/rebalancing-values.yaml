# Routes the pods of labelled namespaces, empties nodes, and avoids hot ones.
scheduler:
  routing: {enabled: true, excludedNamespaces: [monitoring]}
  config:
    rebalancing: {mode: Enabled}
    hotNodes: {enabled: true}

# Holds the eviction of a Deployment's last ready pod until a new pod is ready. The chart generates the certificate.
scheduler:
  evictionWebhook: {enabled: true}
  config:
    startFirst: {enabled: true, holdTimeout: 90s}
networkPolicy: {enabled: true}

# The chart's webhook, for a scheduler on loopback. demo.sh fills in the port and the certificate.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: stowage-evictions}
webhooks:
- name: evictions.stowage.dev
  admissionReviewVersions: [v1]
  failurePolicy: Ignore
  sideEffects: NoneOnDryRun
  clientConfig: {url: "https://127.0.0.1:@PORT@/evictions", caBundle: "@CERTIFICATE@"}
  rules:
  - {apiGroups: [""], apiVersions: [v1], resources: [pods/eviction], operations: [CREATE]}
  namespaceSelector:
    matchLabels: {stowage.dev/rebalance: "true"}

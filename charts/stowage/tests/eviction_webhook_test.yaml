suite: the eviction webhook
templates: [eviction_webhook.yaml]
release: {name: stowage, namespace: stowage-system}
tests:
- it: is off by default
  template: eviction_webhook.yaml
  asserts:
  - hasDocuments: {count: 0}
- it: allows an eviction if no replica answers
  template: eviction_webhook.yaml
  documentSelector: {path: kind, value: ValidatingWebhookConfiguration}
  set: {scheduler.config.startFirst: {enabled: true}, scheduler.evictionWebhook.enabled: true}
  asserts:
  - equal: {path: "webhooks[0].failurePolicy", value: Ignore}
  - equal: {path: "webhooks[0].timeoutSeconds", value: 2}

suite: the policy for released pods
templates: [release_policy.yaml]
release: {name: stowage, namespace: stowage-system}
tests:
- it: is off by default
  template: release_policy.yaml
  asserts:
  - hasDocuments: {count: 0}
- it: denies, also if it fails, and concerns only the scheduler
  template: release_policy.yaml
  set: {scheduler.config.startFirst: {enabled: true}}
  asserts:
  - equal: {path: spec.failurePolicy, value: Fail}
    documentIndex: 0
  - equal:
      path: spec.matchConditions[0].expression
      value: request.userInfo.username == "system:serviceaccount:stowage-system:stowage-scheduler"
    documentIndex: 0
  - equal: {path: spec.validationActions, value: [Deny]}
    documentIndex: 1

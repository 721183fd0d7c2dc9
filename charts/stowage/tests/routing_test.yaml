suite: routing
templates: [routing.yaml]
release: {name: stowage, namespace: stowage-system}
capabilities:
  majorVersion: 1
  minorVersion: 36
  apiVersions: [admissionregistration.k8s.io/v1/MutatingAdmissionPolicy]
tests:
- it: is off by default
  template: routing.yaml
  asserts:
  - hasDocuments: {count: 0}
- it: admits pods even if the policy fails
  template: routing.yaml
  set: {scheduler.routing.enabled: true}
  asserts:
  - equal: {path: spec.failurePolicy, value: Ignore}
    documentIndex: 0
  - equal: {path: spec.paramRef.parameterNotFoundAction, value: Allow}
    documentIndex: 1

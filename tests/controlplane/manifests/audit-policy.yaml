# What tests read back: every bind, eviction and lease write and the scheduler's status patches with their bodies,
# other writes on pods by name, and every
# request of the scheduler and the operator under test, so that a refused one is seen. All else is left out: the log stays small.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- level: RequestResponse
  omitManagedFields: true
  verbs: [create, update, patch, delete]
  resources:
  - group: ""
    resources: [pods/binding, bindings, pods/eviction]
  - group: coordination.k8s.io
    resources: [leases]
# Which pod or claim of that name the operator meant, and what it changed about a living pod.
- level: Request
  users: [stowage-operator]
  verbs: [delete, patch]
  resources:
  - group: ""
    resources: [pods, pods/resize, persistentvolumeclaims]
- level: Request
  users: [stowage-scheduler]
  verbs: [patch]
  resources:
  - group: ""
    resources: [pods/status]
- level: Metadata
  verbs: [create, update, patch, delete, deletecollection]
  resources:
  - group: ""
    resources: [pods, pods/status]
- level: Metadata
  users:
  - stowage-scheduler
  - stowage-operator
  - "system:serviceaccount:stowage-system:stowage-scheduler"
  - "system:serviceaccount:stowage-system:stowage-operator"
  # Of other releases (tests/chart/install_test.py).
  - "system:serviceaccount:other:batch-stowage-scheduler"
  - "system:serviceaccount:tenant:one-stowage-operator"
# The URLs of these requests carry what the user has typed, so tests/harness/leaks.py looks for passwords in them.
- level: Metadata
  resources:
  - group: ""
    resources: [pods/exec, pods/proxy, services/proxy]
- level: None

# The rights of the scheduler under test, and no more: it is never run as an administrator. They go to the user
# stowage-scheduler (client certificate) and to the service account of that name in stowage-system.
# Written by scripts/chart_roles.py from charts/stowage/templates/_rules.tpl: change it there.
apiVersion: v1
kind: Namespace
metadata:
  name: stowage-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: stowage-scheduler
  namespace: stowage-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: stowage-scheduler
rules:
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [nodes, namespaces]
  verbs: [list, watch]
- apiGroups: [""]
  resources: [pods/binding]
  verbs: [create]
- apiGroups: [""]
  resources: [pods/status]
  verbs: [patch]
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create, patch]
# Preemption deletes victims by UID and respects PodDisruptionBudgets.
- apiGroups: [""]
  resources: [pods]
  verbs: [delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [list, watch]
# These rules are for scheduling pods with persistent volumes.
- apiGroups: [""]
  resources: [persistentvolumeclaims, persistentvolumes]
  verbs: [list, watch, patch]
- apiGroups: [storage.k8s.io]
  resources: [storageclasses, csinodes, csidrivers, csistoragecapacities, volumeattachments]
  verbs: [list, watch]
# These rules are for gang scheduling. Volcano's PodGroup has no status subresource.
- apiGroups: [scheduling.k8s.io, scheduling.x-k8s.io, scheduling.volcano.sh]
  resources: [podgroups]
  verbs: [list, watch]
- apiGroups: [scheduling.k8s.io]
  resources: [podgroups/status]
  verbs: [patch]
- apiGroups: [scheduling.volcano.sh]
  resources: [podgroups]
  verbs: [patch]
# The scheduler reads quotas to predict whether a gang's remaining pods will be admitted. It reads Jobs to learn which
# pods will never be created.
- apiGroups: [""]
  resources: [resourcequotas]
  verbs: [list, watch]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [list, watch]
# The scheduler reads which devices exist and which are in use.
- apiGroups: [resource.k8s.io]
  resources: [deviceclasses, resourceslices, devicetaintrules, resourceclaims]
  verbs: [list, watch]
# These rules are for allocating resource claims. The scheduler creates and deletes only the claims of extended
# resources.
- apiGroups: [resource.k8s.io]
  resources: [resourceclaims]
  verbs: [get, patch, update, create, delete]
- apiGroups: [resource.k8s.io]
  resources: [resourceclaims/status, resourceclaims/binding]
  verbs: [patch, update]
# The scheduler reads Services and workloads to keep replicas apart. It also reads pod templates to reserve capacity for
# a stopped pod that can run on only one node.
- apiGroups: [""]
  resources: [services, replicationcontrollers]
  verbs: [list, watch]
- apiGroups: [apps]
  resources: [replicasets, statefulsets]
  verbs: [list, watch]
- apiGroups: [authentication.k8s.io]
  resources: [tokenreviews]
  verbs: [create]
- apiGroups: [authorization.k8s.io]
  resources: [subjectaccessreviews]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: stowage-scheduler
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: stowage-scheduler
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: User
  name: stowage-scheduler
- kind: ServiceAccount
  name: stowage-scheduler
  namespace: stowage-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: stowage-scheduler-lease
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [stowage-scheduler]
  verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: stowage-scheduler-lease
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: stowage-scheduler-lease
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: User
  name: stowage-scheduler
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: stowage-scheduler-lease
  namespace: stowage-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: stowage-scheduler-lease
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: User
  name: stowage-scheduler
- kind: ServiceAccount
  name: stowage-scheduler
  namespace: stowage-system

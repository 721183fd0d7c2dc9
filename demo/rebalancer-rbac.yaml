# What the chart adds to the scheduler's permissions in the rebalancer's mode Enabled, and for startFirst. tests/chart/render_test.py compares the two.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: stowage-rebalancer}
rules:
- {apiGroups: [""], resources: [pods/eviction], verbs: [create]}
- {apiGroups: [metrics.k8s.io], resources: [pods], verbs: [list]}
- {apiGroups: [""], resources: [configmaps], resourceNames: [cluster-autoscaler-status], verbs: [get]}
- {apiGroups: [apps], resources: [deployments], verbs: [list, watch]}
- {apiGroups: [stowage.dev], resources: [statefulgroups], verbs: [list, watch]}
- {apiGroups: [""], resources: [pods], verbs: [patch]}
- {apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: [list, watch]}
- {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: stowage-rebalancer}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: stowage-rebalancer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: stowage-scheduler}]
---
# The history is in the namespace of the Lease.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: stowage-rebalancer, namespace: kube-system}
rules:
- {apiGroups: [""], resources: [configmaps], resourceNames: [stowage-scheduler-rebalancer], verbs: [create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: stowage-rebalancer, namespace: kube-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: stowage-rebalancer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: stowage-scheduler}]

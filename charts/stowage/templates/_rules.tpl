{{/* The permissions of each program. scripts/chart_roles.py writes the manifests of the integration tests from them. */}}
{{- define "stowage.schedulerRules" }}
{{- $rbac := .root.Values.scheduler.rbac }}
{{- $config := ternary .root.Values.scheduler.config dict (empty .root.Values.scheduler.existingConfigMap) }}
{{- $mode := include "stowage.rebalancerRights" .root }}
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
{{- if $rbac.preemption }}
# Preemption deletes victims by UID and respects PodDisruptionBudgets.
- apiGroups: [""]
  resources: [pods]
  verbs: [delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [list, watch]
{{- end }}
{{- if has $mode (list "DryRun" "Enabled") }}
# The rebalancer's plans consider the memory that pods really use.
- apiGroups: [metrics.k8s.io]
  resources: [pods]
  verbs: [list]
# Plans respect the minimum sizes of Cluster Autoscaler's node groups.
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [cluster-autoscaler-status]
  verbs: [get]
# The rebalancer reads how many pods a workload wants, and from which template it would create the next one.
- apiGroups: [apps]
  resources: [deployments, replicasets, statefulsets]
  verbs: [list, watch]
- apiGroups: [""]
  resources: [replicationcontrollers]
  verbs: [list, watch]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [list, watch]
- apiGroups: [stowage.dev]
  resources: [statefulgroups]
  verbs: [list, watch]
{{- end }}
{{- if eq $mode "Enabled" }}
# The rebalancer moves pods.
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
{{- end }}
{{- if include "stowage.releasesPods" .root }}
# startFirst releases a pod from its ReplicaSet by a patch, which release_policy.yaml restricts. It first checks which
# selectors would stop matching the pod.
- apiGroups: [""]
  resources: [pods]
  verbs: [patch]
- apiGroups: [apps]
  resources: [deployments, replicasets]
  verbs: [list, watch]
- apiGroups: [""]
  resources: [services]
  verbs: [list, watch]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [list, watch]
# A surge pod must not make an autoscaler add replicas, or use quota that another workload needs.
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [list, watch]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [list, watch]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [list, watch]
{{- end }}
{{- if include "stowage.servesWebhook" .root }}
# The webhook's self-test is a dry-run eviction of a pod that does not exist.
- apiGroups: [""]
  resources: [pods/eviction]
  resourceNames: [stowage-webhook-self-test]
  verbs: [create]
# The webhook holds an eviction for longer while Karpenter removes the node voluntarily.
- apiGroups: [karpenter.sh]
  resources: [nodeclaims]
  verbs: [list, watch]
{{- end }}
{{- if get (dict "on" true "auto" ($config.hotNodes).enabled) $rbac.hotNodes }}
# The scheduler reads the nodes' usage to avoid overloaded nodes (hotNodes).
- apiGroups: [metrics.k8s.io]
  resources: [nodes]
  verbs: [list]
{{- end }}
{{- if $rbac.volumes }}
# These rules are for scheduling pods with persistent volumes.
- apiGroups: [""]
  resources: [persistentvolumeclaims, persistentvolumes]
  verbs: [list, watch, patch]
- apiGroups: [storage.k8s.io]
  resources: [storageclasses, csinodes, csidrivers, csistoragecapacities, volumeattachments]
  verbs: [list, watch]
{{- end }}
{{- if .root.Values.scheduler.podGroups.enabled }}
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
# Quotas show whether a gang's remaining pods will be admitted, and Jobs show which pods will never be created.
- apiGroups: [""]
  resources: [resourcequotas]
  verbs: [list, watch]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [list, watch]
{{- end }}
{{- if or $rbac.devices .root.Values.scheduler.resourceClaims.enabled }}
# The scheduler reads which devices exist and which are in use.
- apiGroups: [resource.k8s.io]
  resources: [deviceclasses, resourceslices, devicetaintrules, resourceclaims]
  verbs: [list, watch]
{{- end }}
{{- if .root.Values.scheduler.resourceClaims.enabled }}
# These rules are for allocating resource claims. The scheduler creates and deletes only the claims of extended
# resources.
- apiGroups: [resource.k8s.io]
  resources: [resourceclaims]
  verbs: [get, patch, update, create, delete]
- apiGroups: [resource.k8s.io]
  resources: [resourceclaims/status, resourceclaims/binding]
  verbs: [patch, update]
{{- end }}
{{- if ne $rbac.defaultSpreading "off" }}
# Services show which pods are replicas, and pod templates show how much capacity a stopped pod needs.
- apiGroups: [""]
  resources: [services, replicationcontrollers]
  verbs: [list, watch]
- apiGroups: [apps]
  resources: [replicasets, statefulsets]
  verbs: [list, watch]
{{- end }}
{{ include "stowage.reviewRules" . }}
{{- end }}

{{/* Returns the rebalancer mode for which the scheduler gets permissions. */}}
{{- define "stowage.rebalancerRights" -}}
{{- $scheduler := .Values.scheduler -}}
{{- $config := ternary $scheduler.config dict (empty $scheduler.existingConfigMap) -}}
{{- get (dict "on" "Enabled" "auto" ($config.rebalancing).mode) $scheduler.rbac.rebalancing | toString -}}
{{- end -}}

{{/* Returns "yes" if the scheduler gets the permissions for startFirst. It keeps them with `enabled: false`, so that it
     can return released pods to their ReplicaSets. */}}
{{- define "stowage.releasesPods" -}}
{{- $scheduler := .Values.scheduler -}}
{{- $config := ternary $scheduler.config dict (empty $scheduler.existingConfigMap) -}}
{{- if and ($config.startFirst).enabled (not $scheduler.rbac.preemption) -}}
{{ fail "scheduler.config.startFirst needs scheduler.rbac.preemption=true, which lets the scheduler read PodDisruptionBudgets" }}
{{- end -}}
{{- if get (dict "on" true "auto" (kindIs "map" $config.startFirst)) $scheduler.rbac.startFirst -}}yes{{- end -}}
{{- end -}}

{{- define "stowage.historyRules" }}
# This ConfigMap stores the rebalancer's history. The scheduler creates it by a server-side apply, which RBAC can limit
# to a name.
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [{{ include "stowage.name" . }}-rebalancer]
  verbs: [create, patch]
{{- end }}

{{- define "stowage.groupRules" }}
- apiGroups: [stowage.dev]
  resources: [statefulgroups]
  verbs: [get, list, watch, patch]
- apiGroups: [stowage.dev]
  resources: [statefulgroups/status]
  verbs: [update]
# Needed for owner references with blockOwnerDeletion.
- apiGroups: [stowage.dev]
  resources: [statefulgroups/finalizers]
  verbs: [update]
- apiGroups: [""]
  resources: [pods, persistentvolumeclaims, services]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
- apiGroups: [""]
  resources: [pods/resize]
  verbs: [patch]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [apps]
  resources: [controllerrevisions]
  verbs: [get, list, watch, create, patch, delete]
# Finds the owner of a claim that no pod uses.
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get]
# Finds out whether the quotas would admit a member's next pod.
- apiGroups: [""]
  resources: [resourcequotas]
  verbs: [list]
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create, patch]
{{- end }}

{{- define "stowage.operatorClusterRules" }}
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch]
# Finds out whether a volume is lost (recovery.volumeLoss Replace).
- apiGroups: [""]
  resources: [persistentvolumes]
  verbs: [get]
# Finds out whether the claim of a new template can be bound before a pod uses it.
- apiGroups: [storage.k8s.io]
  resources: [storageclasses]
  verbs: [get]
{{ include "stowage.reviewRules" . }}
{{- end }}

{{- define "stowage.hookRules" }}
# Requests tokens of its own account for agents (docs/reference/hooks.md).
- apiGroups: [""]
  resources: [serviceaccounts/token]
  resourceNames: [{{ include "stowage.serviceAccount" . }}]
  verbs: [create]
{{- end }}

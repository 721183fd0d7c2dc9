{{/* Renders the affinity and the spread constraints of a program's pods (docs/decisions/0054-all-namespaces.md). Takes
     a dict with `root` and `program`. */}}
{{- define "stowage.ownPlacement" -}}
{{- $v := index .root.Values .program -}}
topologySpreadConstraints:
{{- if $v.topologySpreadConstraints }}
{{ toYaml $v.topologySpreadConstraints }}
{{- else }}
- maxSkew: 1
  topologyKey: topology.kubernetes.io/zone
  whenUnsatisfiable: ScheduleAnyway
  matchLabelKeys: [pod-template-hash]
  labelSelector:
    matchLabels: {{- include "stowage.selector" . | nindent 6 }}
{{- /* By default, spreading over nodes is a hard constraint, because the pod affinity below would outweigh a soft one.
       Unlike required anti-affinity, it still lets all replicas run if only one node is usable. */}}
- maxSkew: 1
  topologyKey: kubernetes.io/hostname
  whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (empty $v.affinity) }}
  nodeTaintsPolicy: Honor
  matchLabelKeys: [pod-template-hash]
  labelSelector:
    matchLabels: {{- include "stowage.selector" . | nindent 6 }}
{{- end }}
{{- if $v.affinity }}
affinity: {{- toYaml $v.affinity | nindent 2 }}
{{- else if not $v.topologySpreadConstraints }}
{{- /* Stowage's rebalancer empties nodes by moving their pods, but cannot move Stowage's own pods. So these prefer the
       nodes of system pods, which cannot be removed anyway. Pod affinity is symmetric, so it also attracts system pods
       to Stowage's nodes. The weights are therefore far below 100, the usual weight of the anti-affinity between system
       pods such as CoreDNS. */}}
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
      - matchExpressions: [{key: kubernetes.io/os, operator: NotIn, values: [windows]}]
  podAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
    - weight: 10
      podAffinityTerm:
        topologyKey: kubernetes.io/hostname
        namespaces: [kube-system]
        labelSelector:
          {{- /* Exclude pods of DaemonSets and Jobs, which do not prevent a node's removal, and Stowage's own pods,
                 which may also run in kube-system. */}}
          matchExpressions:
          - {key: controller-revision-hash, operator: DoesNotExist}
          - {key: batch.kubernetes.io/job-name, operator: DoesNotExist}
          - {key: app.kubernetes.io/part-of, operator: NotIn, values: [stowage]}
    - weight: 1
      podAffinityTerm:
        topologyKey: kubernetes.io/hostname
        labelSelector:
          {{- $other := ternary "operator" "scheduler" (eq .program "scheduler") }}
          matchLabels: {{- include "stowage.selector" (dict "root" .root "program" $other) | nindent 12 }}
{{- end }}
{{- end -}}

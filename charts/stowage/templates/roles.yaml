{{- include "stowage.restoreEmptySections" . }}
{{- $me := dict "root" . }}
{{- if .Values.rbac.create }}
{{- if .Values.rbac.aggregate }}
{{- $name := printf "%s-%%s.%s" (include "stowage.fullname" .) (include "stowage.namespace" .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ printf $name "view" }}
  labels:
    {{- include "stowage.labels" $me | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [stowage.dev]
  resources: [statefulgroups, statefulgroups/status, statefulgroups/scale]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ printf $name "edit" }}
  labels:
    {{- include "stowage.labels" $me | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
- apiGroups: [stowage.dev]
  resources: [statefulgroups, statefulgroups/scale]
  verbs: [create, update, patch, delete, deletecollection]
{{- end }}
{{- if or .Values.metrics.readerRole .Values.metrics.readerToken }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "stowage.metricsReader" . }}.{{ include "stowage.namespace" . }}
  labels: {{- include "stowage.labels" $me | nindent 4 }}
rules:
- nonResourceURLs: [/metrics, /metrics/slis]
  verbs: [get]
{{- end }}
{{- end }}

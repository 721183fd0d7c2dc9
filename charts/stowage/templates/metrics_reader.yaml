{{- include "stowage.restoreEmptySections" . }}
{{- if .Values.metrics.readerToken }}
{{- $name := include "stowage.metricsReader" . }}
{{- $namespace := include "stowage.namespace" . }}
{{- $labels := include "stowage.labels" (dict "root" .) }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name | quote }}
  namespace: {{ $namespace | quote }}
  labels: {{- $labels | nindent 4 }}
automountServiceAccountToken: false
---
# Monitors can name a Secret only in their own namespace. Kubernetes writes the token into it, so the token is neither
# in Helm's history nor in Git, and each rendering of the chart is the same.
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: {{ $name | quote }}
  namespace: {{ $namespace | quote }}
  labels: {{- $labels | nindent 4 }}
  annotations:
    kubernetes.io/service-account.name: {{ $name | quote }}
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}.{{ $namespace }}
  labels: {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}.{{ $namespace }}
subjects:
- kind: ServiceAccount
  name: {{ $name | quote }}
  namespace: {{ $namespace | quote }}
{{- end }}
{{- end }}

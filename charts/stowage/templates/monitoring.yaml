{{- include "stowage.restoreEmptySections" . }}
{{- $api := "monitoring.coreos.com/v1" }}
{{/* Omit the alerts and dashboards of a program that is not installed, because its alerts would always fire. */}}
{{- $shown := list "common" }}
{{- range list "scheduler" "operator" }}{{ if (index $.Values .).enabled }}{{ $shown = append $shown . }}{{ end }}{{ end }}
{{- if .Values.metrics.podMonitor.enabled }}
{{- if .Values.metrics.serviceMonitor.enabled }}
{{- fail "metrics.podMonitor.enabled and metrics.serviceMonitor.enabled exclude each other: every replica would be scraped twice" }}
{{- end }}
{{- if not (or .Values.metrics.podMonitor.authorization .Values.metrics.readerToken) }}
{{- fail "metrics.podMonitor.authorization is needed, or metrics.readerToken=true: a PodMonitor cannot use the token of Prometheus' own pod" }}
{{- end }}
{{- end }}
{{- range $kind := list "ServiceMonitor" "PodMonitor" }}
{{- $monitor := index $.Values.metrics (untitle $kind) }}
{{- if and $monitor.enabled (include "stowage.renders" (dict "root" $ "mode" $monitor.renderMode "api" (printf "%s/%s" $api $kind))) }}
{{- range $program := list "scheduler" "operator" }}
{{- $me := dict "root" $ "program" $program }}
{{- if (index $.Values $program).enabled }}
---
apiVersion: {{ $api }}
kind: {{ $kind }}
metadata:
  name: {{ include "stowage.name" $me | quote }}
  namespace: {{ include "stowage.namespace" $ | quote }}
  labels:
    {{- include "stowage.labels" (dict "root" $ "program" $program "more" $monitor.labels) | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "stowage.selector" $me | nindent 6 }}
  {{ ternary "endpoints" "podMetricsEndpoints" (eq $kind "ServiceMonitor") }}:
  {{- range list "/metrics" "/metrics/slis" }}
  - port: https
    scheme: https
    path: {{ . }}
    interval: {{ $monitor.interval }}
    {{- if eq $program "operator" }}
    # Keep the namespace label of a StatefulGroup's metrics, which Prometheus would otherwise overwrite.
    honorLabels: true
    {{- end }}
    {{- if $monitor.authorization }}
    authorization: {{- toYaml $monitor.authorization | nindent 6 }}
    {{- else if $.Values.metrics.readerToken }}
    authorization:
      credentials: {name: {{ include "stowage.metricsReader" $ | quote }}, key: token}
    {{- else }}
    {{- /* This stays the default, because some collectors that read ServiceMonitors cannot use Secrets. One is
           OpenTelemetry's target allocator without mutual TLS. */}}
    bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
    {{- end }}
    tlsConfig: {{- include "stowage.monitorTls" (dict "me" $me "tls" $monitor.tlsConfig) | nindent 6 }}
    relabelings:
    # Alerts and dashboards select metrics by this job label. /metrics/slis gets a different job label, because alerts
    # count the `up` series of each job, and because two targets must not have identical labels.
    - {action: replace, targetLabel: job, replacement: stowage-{{ $program }}{{ if ne . "/metrics" }}-slis{{ end }}}
    {{- with $monitor.relabelings }}{{ toYaml . | nindent 4 }}{{ end }}
    {{- with $monitor.metricRelabelings }}
    metricRelabelings: {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- $rule := .Values.metrics.prometheusRule }}
{{- if and $rule.enabled (include "stowage.renders" (dict "root" . "mode" $rule.renderMode "api" (printf "%s/PrometheusRule" $api))) }}
{{- $changes := deepCopy (default dict $rule.alerts) }}
{{- range $path, $_ := .Files.Glob "files/rules/*.yaml" }}
{{- $of := base $path | trimSuffix ".yaml" }}
{{/* Process every file, even for a program that is not installed, so that the check below rejects only unknown alert
     names. */}}
{{- $rules := include "stowage.rules" (dict "file" ($.Files.Get $path | fromYaml) "changes" $changes "runbooks" $rule.runbooks
    "waived" (include "stowage.waivedFeatures" $)) }}
{{- if has $of $shown }}
---
apiVersion: {{ $api }}
kind: PrometheusRule
metadata:
  name: {{ include "stowage.fullname" $ }}-{{ $of }}
  namespace: {{ include "stowage.namespace" $ | quote }}
  labels:
    {{- include "stowage.labels" (dict "root" $ "more" $rule.labels) | nindent 4 }}
spec:
  {{- $rules | nindent 2 }}
{{- end }}
{{- end }}
{{- range $name, $_ := $changes }}{{ fail (printf "metrics.prometheusRule.alerts.%s: there is no such alert" $name) }}{{ end }}
{{- end }}
{{- if .Values.metrics.dashboards.enabled }}
{{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
{{- $of := base $path | trimSuffix ".json" | trimPrefix "stowage-" }}
{{- if has $of $shown }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  # In a shared dashboard namespace, the name ends with the release's namespace, so that releases do not collide.
  name: {{ include "stowage.fullname" $ }}-dashboard-{{ $of }}
    {{- with $.Values.metrics.dashboards.namespace }}.{{ include "stowage.namespace" $ }}{{ end }}
  namespace: {{ default (include "stowage.namespace" $) $.Values.metrics.dashboards.namespace | quote }}
  labels:
    {{- include "stowage.labels" (dict "root" $ "more" $.Values.metrics.dashboards.labels) | nindent 4 }}
  {{- with $.Values.metrics.dashboards.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{ base $path }}: |
    {{- $.Files.Get $path | nindent 4 }}
{{- end }}
{{- end }}
{{- end }}

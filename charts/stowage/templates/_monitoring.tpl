{{/* Returns the name of the service account that may read metrics, and of the Secret with its token. */}}
{{- define "stowage.metricsReader" -}}{{ include "stowage.fullname" . }}-metrics-reader{{- end -}}

{{/* Renders the TLS settings with which Prometheus scrapes a program. Takes a dict with `me` (a dict with `root` and
     `program`) and `tls` (the user's tlsConfig). If the user gives a CA certificate, Prometheus verifies that the
     program's certificate is valid for its Service name. Otherwise insecureSkipVerify defaults to true. */}}
{{- define "stowage.monitorTls" -}}
{{- $name := printf "%s.%s.svc" (include "stowage.name" .me) (include "stowage.namespace" .me.root) -}}
{{- $tls := default dict .tls -}}
{{- $own := dict -}}
{{- if or $tls.ca $tls.caFile -}}{{- $own = dict "serverName" $name -}}
{{- else if not (hasKey $tls "insecureSkipVerify") -}}{{- $own = dict "insecureSkipVerify" true -}}{{- end -}}
{{- mustMergeOverwrite $own $tls | toYaml -}}
{{- end -}}

{{/* Returns a regular expression that matches the scheduler features whose permissions the user has turned off. The
     scheduler reports these features as degraded, but that must not raise an alert. */}}
{{- define "stowage.waivedFeatures" -}}
{{- $rbac := .Values.scheduler.rbac -}}
{{- $waived := list -}}
{{- if not $rbac.preemption }}{{ $waived = append $waived "preemption" }}{{ end -}}
{{- if not $rbac.volumes }}{{ $waived = append $waived "volumes-.*" }}{{ end -}}
{{- if eq $rbac.defaultSpreading "off" }}{{ $waived = append $waived "default-spreading-.*" }}{{ end -}}
{{- join "|" $waived -}}
{{- end -}}

{{/* Renders Prometheus rule groups. Takes a dict with these keys:
     - `file` is a parsed rule file.
     - `changes` has the user's overrides by alert name. Each applied entry is removed, so that the caller can report
       unknown names.
     - `waived` is a regular expression for the degraded features that alerts ignore.
     - `runbooks` is the base URL of the runbooks. If it is empty, alerts get no runbook link, because a relative link
       would not work. */}}
{{- define "stowage.rules" -}}
{{- $groups := list -}}
{{- range $group := .file.groups -}}
{{- $rules := list -}}
{{- range $one := $group.rules -}}
{{- if $one.record -}}{{- $rules = append $rules $one -}}
{{- else -}}
{{- $change := default dict (get $.changes $one.alert) -}}
{{- $_ := unset $.changes $one.alert -}}
{{- if $change.for -}}{{- $_ := set $one "for" $change.for -}}{{- end -}}
{{- if $change.severity -}}{{- $_ := set $one.labels "severity" $change.severity -}}{{- end -}}
{{- if $.runbooks -}}{{- $_ := set $one.annotations "runbook_url" (printf "%s%s" $.runbooks $one.annotations.runbook_url) -}}
{{- else -}}{{- $_ := unset $one.annotations "runbook_url" -}}{{- end -}}
{{- if $.waived -}}
{{- $_ := set $one "expr" (replace "stowage_feature_degraded{" (printf "stowage_feature_degraded{feature!~%q," $.waived) $one.expr) -}}
{{- end -}}
{{- if ne (toString $change.enabled) "false" -}}{{- $rules = append $rules $one -}}{{- end -}}
{{- end -}}
{{- end -}}
{{- if $rules -}}{{- $groups = append $groups (dict "name" $group.name "rules" $rules) -}}{{- end -}}
{{- end -}}
{{- toYaml (dict "groups" $groups) -}}
{{- end -}}

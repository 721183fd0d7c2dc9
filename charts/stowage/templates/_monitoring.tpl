{{/* Renders the TLS settings for scraping the program `me`, from the user's `tls`. With a CA certificate, Prometheus
     verifies that the program's certificate names its Service. Without one, it skips verification unless the user sets
     insecureSkipVerify. */}}
{{- define "stowage.monitorTls" -}}
{{- $name := printf "%s.%s.svc" (include "stowage.name" .me) (include "stowage.namespace" .me.root) -}}
{{- $tls := default dict .tls -}}
{{- $own := dict -}}
{{- if or $tls.ca $tls.caFile -}}{{- $own = dict "serverName" $name -}}
{{- else if not (hasKey $tls "insecureSkipVerify") -}}{{- $own = dict "insecureSkipVerify" true -}}{{- end -}}
{{- mustMergeOverwrite $own $tls | toYaml -}}
{{- end -}}

{{/* Returns a regular expression for the features that the user has turned off, which must not raise an alert. */}}
{{- define "stowage.waivedFeatures" -}}
{{- $rbac := .Values.scheduler.rbac -}}
{{- $waived := list -}}
{{- if not $rbac.preemption }}{{ $waived = append $waived "preemption" }}{{ end -}}
{{- if not $rbac.volumes }}{{ $waived = append $waived "volumes-.*" }}{{ end -}}
{{- if eq $rbac.defaultSpreading "off" }}{{ $waived = append $waived "default-spreading-.*" }}{{ end -}}
{{- join "|" $waived -}}
{{- end -}}

{{/* Renders the Prometheus rules of `file` with the user's `changes`, and removes each applied change from that dict.
     Alerts ignore the features that match `waived`. They link to a runbook only if the base URL `runbooks` is set,
     because a relative link would not work. */}}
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

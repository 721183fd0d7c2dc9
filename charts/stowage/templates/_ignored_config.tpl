{{/* Renders a warning for each part of scheduler.config that has no effect. These are not errors, because an error
     would break the upgrades of existing releases. */}}
{{- define "stowage.ignoredConfig" -}}
{{- $scheduler := .Values.scheduler -}}
{{- $given := default dict $scheduler.config -}}
{{- if and $scheduler.existingConfigMap $given }}
WARNING: the scheduler does not read scheduler.config, because scheduler.existingConfigMap replaces it.
{{- else }}
{{- $used := include "stowage.schedulerConfig" . | fromYaml }}
{{- range $field, $value := pick (default dict $given.leaderElection) "resourceName" "resourceNamespace" }}
{{- if and $value (ne (toString $value) (get $used.leaderElection $field)) }}
WARNING: scheduler.config.leaderElection.{{ $field }} {{ quote $value }} is replaced by {{ get $used.leaderElection $field | quote }}.
{{- " " }}Stop any former scheduler with the same schedulerName, or both will place the same pods.
{{- end }}
{{- end }}
{{- if and ($given.rebalancing).routing (not (deepEqual $given.rebalancing.routing $used.rebalancing.routing)) }}
WARNING: scheduler.config.rebalancing.routing is replaced, because it must match the policy. Use scheduler.routing.excludedNamespaces.
{{- end }}
{{- range $given.profiles }}
{{- range .pluginConfig }}
{{- if and $scheduler.nodePrices (.args).nodePrices }}
WARNING: the nodePrices of a profile in scheduler.config are replaced by scheduler.nodePrices.
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* A user may copy scheduler.config from another scheduler. This template fails a new installation if that scheduler
     is still running, which it detects from the Lease named in the copied configuration. */}}
{{- define "stowage.checkFormerScheduler" -}}
{{- $given := default dict (.Values.scheduler.config).leaderElection -}}
{{- $used := (include "stowage.schedulerConfig" . | fromYaml).leaderElection -}}
{{- $name := default "kube-scheduler" $given.resourceName | toString -}}
{{- /* Skip the Lease named kube-scheduler. The default scheduler is meant to keep running, and it never competes for
       the same pods, because the chart rejects its schedulerName. */ -}}
{{- if and .Release.IsInstall (ne $name "kube-scheduler") -}}
{{- range $namespace := compact (list $given.resourceNamespace) | default (list "kube-system" $used.resourceNamespace) -}}
{{- $lease := default dict (lookup "coordination.k8s.io/v1" "Lease" $namespace $name).spec -}}
{{- $isOwn := and (eq $name $used.resourceName) (eq $namespace $used.resourceNamespace) -}}
{{- if and (not $isOwn) $lease.holderIdentity $lease.renewTime -}}
{{- $age := sub (unixEpoch now) (toDate "2006-01-02T15:04:05Z07:00" $lease.renewTime | unixEpoch) -}}
{{- if lt $age (max 60 $lease.leaseDurationSeconds) -}}
{{ fail (printf (print "scheduler.config.leaderElection.resourceName: another scheduler holds the Lease %s/%s. "
    "The chart uses its own Lease, so both schedulers would be active. "
    "Stop the other one, or give Stowage another schedulerName. Then remove resourceName and resourceNamespace")
    $namespace $name) }}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

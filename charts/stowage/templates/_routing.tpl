{{/* Routing assigns new pods to Stowage's scheduler through an admission policy (routing.yaml). This template renders
     the policy's schedulerName and excluded namespaces, in the format of the scheduler's setting
     rebalancing.routing. */}}
{{- define "stowage.routing" -}}
{{- $excluded := concat (list "kube-system" (include "stowage.namespace" .)) (default list .Values.scheduler.routing.excludedNamespaces) -}}
{{- toYaml (dict "schedulerName" (include "stowage.schedulerName" .) "excludedNamespaces" (uniq $excluded)) -}}
{{- end -}}

{{/* Returns the names of the default scheduler as a JSON list. On GKE, pods get the second name if the cluster uses the
     autoscaling profile optimize-utilization. */}}
{{- define "stowage.defaultSchedulers" -}}["default-scheduler", "gke.io/optimize-utilization-scheduler"]{{- end -}}

{{/* Returns the apiVersion of MutatingAdmissionPolicy. When Helm renders without a cluster, it cannot discover which
     kinds are served, so the result then depends on the Kubernetes version. */}}
{{- define "stowage.policyApi" -}}
{{- $group := "admissionregistration.k8s.io" -}}
{{- $served := .Capabilities.APIVersions -}}
{{- if $served.Has (printf "%s/v1/MutatingAdmissionPolicy" $group) -}}{{ $group }}/v1
{{- else if $served.Has (printf "%s/v1beta1/MutatingAdmissionPolicy" $group) -}}{{ $group }}/v1beta1
{{- else if and (not ($served.Has "apps/v1/Deployment")) (semverCompare ">=1.36.0-0" .Capabilities.KubeVersion.Version) -}}{{ $group }}/v1
{{- else -}}
{{- fail (printf (print "scheduler.routing.enabled needs the API MutatingAdmissionPolicy, which this Kubernetes %s does not serve. "
    "It is on by default from 1.36. Turn it on (docs/guides/routing.md), or set schedulerName in your pod templates. "
    "For helm template, pass --kube-version or --api-versions") .Capabilities.KubeVersion.Version) -}}
{{- end -}}
{{- end -}}

{{/* Renders a CEL expression that is true if the pod has a label or an annotation with one of the given keys. */}}
{{- define "stowage.hasMark" -}}
{{ toJson . }}.exists(key, key in object.metadata.?labels.orValue({}) || key in object.metadata.?annotations.orValue({}))
{{- end -}}

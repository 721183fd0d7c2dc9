{{/* Returns the prefix of this release's object names. */}}
{{- define "stowage.fullname" -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- if .Values.fullnameOverride -}}{{ .Values.fullnameOverride }}
{{- else if contains $name .Release.Name -}}{{ .Release.Name | trunc 40 | trimSuffix "-" | replace "." "-" }}
{{- else -}}{{ printf "%s-%s" .Release.Name $name | trunc 40 | trimSuffix "-" | replace "." "-" }}
{{- end -}}
{{- end -}}

{{/* Returns the namespace in which Stowage is installed. */}}
{{- define "stowage.namespace" -}}{{ default .Release.Namespace .Values.namespaceOverride }}{{- end -}}

{{/* The next three templates return names for one of Stowage's programs. Each takes a dict with `root` (the chart's
     context) and `program` ("scheduler" or "operator"). stowage.clusterName is for cluster-scoped objects. It ends with
     the namespace, so that releases in different namespaces never use the same name. */}}
{{- define "stowage.name" -}}{{ include "stowage.fullname" .root }}-{{ .program }}{{- end -}}
{{- define "stowage.clusterName" -}}{{ include "stowage.name" . }}.{{ include "stowage.namespace" .root }}{{- end -}}
{{- define "stowage.serviceAccount" -}}
{{- $account := (index .root.Values .program).serviceAccount -}}
{{- if $account.name -}}{{ $account.name }}{{- else if $account.create -}}{{ include "stowage.name" . }}
{{- else -}}{{ fail (printf "%s.serviceAccount.name is needed when create is false" .program) }}{{- end -}}
{{- end -}}

{{/* Renders an object's labels. Takes a dict with `root` and these optional keys:
     - `program` adds that program's selector labels.
     - `more` is a dict of additional labels, which override all others.
     - `pods` is true for a pod template. `more` then cannot override the selector labels.
     The labels are merged into one map, because Flux and kustomize reject duplicate keys. */}}
{{- define "stowage.labels" -}}
{{- $labels := dict "helm.sh/chart" (printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_")
    "app.kubernetes.io/version" .root.Chart.AppVersion "app.kubernetes.io/managed-by" .root.Release.Service
    "app.kubernetes.io/part-of" "stowage" -}}
{{- $selector := dict -}}
{{- if .program -}}{{- $selector = include "stowage.selector" . | fromYaml -}}{{- end -}}
{{- $more := default dict .more -}}
{{- $last := ternary (list $more $selector) (list $selector $more) (default false .pods) -}}
{{- toYaml (mustMergeOverwrite $labels (default dict .root.Values.commonLabels) (first $last) (last $last)) -}}
{{- end -}}

{{- define "stowage.selector" -}}
app.kubernetes.io/name: {{ default .root.Chart.Name .root.Values.nameOverride | quote }}
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .program }}
{{- end -}}

{{- define "stowage.image" -}}
{{- with .Values.image -}}
{{- if .registry }}{{ .registry }}/{{ end }}{{ .repository }}
{{- if .digest }}@{{ .digest }}{{ else }}:{{ default $.Chart.AppVersion .tag }}{{ end }}
{{- end -}}
{{- end -}}

{{/* Returns "yes" if the image seems to belong to another version of Stowage than this chart. If the tag contains a
     version, it is compared with the chart's appVersion. Otherwise the result is "yes" if an upgrade changes the
     version but not the image, which happens when Helm reuses the old image.tag or image.digest. */}}
{{- define "stowage.imageOfAnotherVersion" -}}
{{- $image := include "stowage.image" . -}}
{{- $tagged := regexFind `:v?\d+\.\d+\.\d+[^:/]*$` $image | regexFind `\d+\.\d+\.\d+` -}}
{{- if $tagged -}}
{{- if ne $tagged .Chart.AppVersion }}yes{{ end -}}
{{- else if .Release.IsUpgrade -}}
{{- $name := include "stowage.name" (dict "root" . "program" (ternary "scheduler" "operator" .Values.scheduler.enabled)) -}}
{{- with lookup "apps/v1" "Deployment" (include "stowage.namespace" .) $name -}}
{{- $version := dig "metadata" "labels" "app.kubernetes.io/version" "" . -}}
{{- if and (ne $version $.Chart.AppVersion) (eq $image (first .spec.template.spec.containers).image) }}yes{{ end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Returns "yes" if the chart should render an object that needs a third-party CRD, such as a ServiceMonitor. Takes a
     dict with `root`, `api` (the object's group/version/kind) and `mode` (the user's renderMode). */}}
{{- define "stowage.renders" -}}
{{- if or (eq .mode "alwaysRender") (.root.Capabilities.APIVersions.Has .api) -}}yes
{{- else if eq .mode "failIfMissing" -}}
{{ fail (printf "%s is not installed: install its CustomResourceDefinition, or set renderMode to skipIfMissing" .api) }}
{{- end -}}
{{- end -}}

{{/* Returns the schedulerName of the scheduler's first profile. */}}
{{- define "stowage.schedulerName" -}}
{{- $profile := first (default (list dict) (.Values.scheduler.config).profiles) -}}
{{- default .Values.scheduler.schedulerName $profile.schedulerName -}}
{{- end -}}

{{/* Renders the scheduler's configuration file by merging scheduler.config over the chart's defaults. The chart
     overwrites a few of the user's fields, such as the name of the Lease, and _ignored_config.tpl warns about
     them. */}}
{{- define "stowage.schedulerConfig" -}}
{{- $config := deepCopy (default dict .Values.scheduler.config) -}}
{{- with $config.leaderElection -}}
{{- if and (hasKey . "leaderElect") (not .leaderElect) -}}
{{ fail "scheduler.config.leaderElection.leaderElect must be true: a rollout runs two replicas for a while, and both would bind pods" }}
{{- end -}}
{{- end -}}
{{- range concat (list (dict "schedulerName" .Values.scheduler.schedulerName)) (default list $config.profiles) -}}
{{- if has (toString .schedulerName) (include "stowage.defaultSchedulers" $ | fromJsonArray) -}}
{{ fail (printf (print "schedulerName %s belongs to kube-scheduler, and two schedulers for the same pods fight over them: "
    "give another name") .schedulerName) }}
{{- end -}}
{{- end -}}
{{- $name := dict "schedulerName" .Values.scheduler.schedulerName -}}
{{- $own := dict "apiVersion" "kubescheduler.config.k8s.io/v1" "kind" "KubeSchedulerConfiguration" "profiles" (list $name) -}}
{{/* If there is only one profile, its schedulerName defaults to scheduler.schedulerName. */}}
{{- if eq (len (default list $config.profiles)) 1 -}}
{{- $_ := set $config "profiles" (list (merge (first $config.profiles) $name)) -}}
{{- end -}}
{{- if and (hasKey $config "allNamespaces") (ne (not $config.allNamespaces) (not .Values.scheduler.allNamespaces)) -}}
{{ fail "set scheduler.allNamespaces instead of scheduler.config.allNamespaces, because the admission policies need it too" }}
{{- end -}}
{{- if .Values.scheduler.allNamespaces -}}{{- $_ := set $config "allNamespaces" true -}}{{- end -}}
{{- if .Values.scheduler.routing.enabled -}}
{{- $_ := set $config "rebalancing" (set (default dict $config.rebalancing) "routing" (include "stowage.routing" . | fromYaml)) -}}
{{- end -}}
{{- $lease := dict "leaderElection" (dict "resourceName" (include "stowage.name" (dict "root" . "program" "scheduler"))
    "resourceNamespace" (include "stowage.namespace" .)) -}}
{{- $merged := mustMergeOverwrite $own $config $lease -}}
{{/* Copy scheduler.nodePrices into the arguments of each profile's Packing plugin. The prices are a separate value,
     because Helm cannot merge lists: to set them inside `profiles`, a user would have to repeat the whole list. */}}
{{- if .Values.scheduler.nodePrices -}}
{{- range $profile := $merged.profiles -}}
{{- $packing := dict "name" "Packing" -}}
{{- $others := list -}}
{{- range $profile.pluginConfig -}}
{{- if eq .name "Packing" -}}{{- $packing = . -}}{{- else -}}{{- $others = append $others . -}}{{- end -}}
{{- end -}}
{{- $_ := set $packing "args" (set (default dict $packing.args) "nodePrices" $.Values.scheduler.nodePrices) -}}
{{- $_ := set $profile "pluginConfig" (append $others $packing) -}}
{{- end -}}
{{- end -}}
{{- toYaml $merged -}}
{{- end -}}

{{/* These annotations keep Helm, Argo CD and Flux from deleting a CRD, which would delete all its objects. */}}
{{- define "stowage.keep" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false,Delete=false
kustomize.toolkit.fluxcd.io/prune: disabled
{{- end }}

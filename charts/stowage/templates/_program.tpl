{{/* Renders the Deployment, Service, ServiceAccount and PodDisruptionBudget of the scheduler or the operator. Takes a
     dict with `root` (the chart's context), `program` ("scheduler" or "operator") and `args` (the container's
     arguments). The pods use the default scheduler, so that Stowage never has to schedule itself. */}}
{{- define "stowage.program" -}}
{{- $root := .root -}}
{{- $v := index .root.Values .program -}}
{{- $name := include "stowage.name" . -}}
{{- $servesWebhook := and (eq .program "scheduler") (include "stowage.servesWebhook" $root) -}}
{{- range $v.extraArgs -}}
{{- if hasPrefix "--leader-elect=" . -}}
{{ fail (printf "%s.extraArgs: %s is not possible in a Deployment: a rollout runs two replicas for a while, and both would act"
    $.program .) }}
{{- end -}}
{{- end -}}
{{- include "stowage.checkPodSpec" . -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name | quote }}
  namespace: {{ include "stowage.namespace" $root | quote }}
  labels: {{- include "stowage.labels" . | nindent 4 }}
  {{- $own := deepCopy (default dict $root.Values.commonAnnotations) }}
  {{- /* Record the namespaces that the user excludes from routing (routing.yaml). `kubectl stowage check` reads them,
         so that it keeps them when it suggests more exclusions. The annotation is on the Deployment, because the
         routing policy does not exist while routing is off. */}}
  {{- with and (eq .program "scheduler") $root.Values.scheduler.routing.excludedNamespaces }}
  {{- $_ := set $own "stowage.dev/excluded-namespaces" (join "," .) }}
  {{- end }}
  {{- with $own }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  replicas: {{ $v.replicaCount }}
  revisionHistoryLimit: {{ $v.revisionHistoryLimit }}
  selector:
    matchLabels: {{- include "stowage.selector" . | nindent 6 }}
  {{- $strategy := $v.strategy }}
  {{- /* With hostNetwork, two replicas cannot run on the same node, because they use the same port. A rollout with
         maxUnavailable 0 would hang without a spare node, so stop an old pod before starting a new one. */}}
  {{- if and ($v.extraPodSpec).hostNetwork (has (toString (($strategy).rollingUpdate).maxUnavailable) (list "0" "0%")) }}
  {{- $strategy = set (deepCopy $strategy) "rollingUpdate" (dict "maxSurge" 0 "maxUnavailable" 1) }}
  {{- /* With one replica and maxUnavailable 1, `--wait` in Helm 3 would return before any pod is ready. */}}
  {{- if eq (int $v.replicaCount) 1 }}
  {{- $strategy = dict "type" "Recreate" }}
  {{- end }}
  {{- end }}
  {{- with $strategy }}
  strategy: {{- toYaml (eq (toString .type) "Recreate" | ternary (omit . "rollingUpdate") .) | nindent 4 }}
  {{- end }}
  template:
    metadata:
      labels:
        {{- include "stowage.labels" (dict "root" $root "program" .program "more" $v.podLabels "pods" true) | nindent 8 }}
      {{- $annotations := dict }}
      {{- if eq .program "scheduler" }}
      {{/* The checksum restarts the pods when a setting changes that the scheduler reads only at startup. The scheduler
           reloads all other settings while it runs. */}}
      {{- $started := pick (include "stowage.schedulerConfig" $root | fromYaml) "leaderElection" "clientConnection" }}
      {{- $_ := list $started (omit $v.rbac "rebalancing" "startFirst" "hotNodes") | toJson | sha256sum
          | set $annotations "stowage.dev/config-checksum" }}
      {{- end }}
      annotations:
        {{- merge $annotations (default dict $v.podAnnotations) (default dict $root.Values.commonAnnotations)
            (dict "kubectl.kubernetes.io/default-container" .program) | toYaml | nindent 8 }}
    spec:
      schedulerName: default-scheduler
      serviceAccountName: {{ include "stowage.serviceAccount" . | quote }}
      {{/* The pod mounts a projected token that expires after an hour. The API server would extend the lifetime of an
           automatically mounted token to a year. */}}
      automountServiceAccountToken: false
      {{- with $root.Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $root.Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      terminationGracePeriodSeconds: {{ $root.Values.terminationGracePeriodSeconds }}
      enableServiceLinks: false
      securityContext: {{- toYaml $root.Values.podSecurityContext | nindent 8 }}
      {{- with $v.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $v.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- include "stowage.ownPlacement" . | nindent 6 }}
      containers:
      - name: {{ .program }}
        image: {{ include "stowage.image" $root }}
        imagePullPolicy: {{ $root.Values.image.pullPolicy }}
        command: [stowage-{{ .program }}]
        args:
        {{- range .args }}
        - {{ . | quote }}
        {{- end }}
        - --secure-port={{ $v.port }}
        - --logging-format={{ $v.logging.format }}
        - --v={{ $v.logging.verbosity }}
        - --tls-min-version={{ $v.tlsMinVersion }}
        {{- if $v.tlsSecret }}
        - --tls-cert-file=/etc/stowage/tls/tls.crt
        - --tls-private-key-file=/etc/stowage/tls/tls.key
        {{- end }}
        {{- range $v.extraArgs }}
        - {{ . | quote }}
        {{- end }}
        {{- with $v.extraEnv }}
        env: {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- with $v.extraEnvFrom }}
        envFrom: {{- toYaml . | nindent 8 }}
        {{- end }}
        ports:
        - {name: https, containerPort: {{ $v.port }}, protocol: TCP}
        {{- if $servesWebhook }}
        - {name: webhook, containerPort: {{ include "stowage.webhookPort" $root }}, protocol: TCP}
        # Keep serving the webhook until the pod is removed from the Service's endpoints. If a call to the webhook
        # fails, the API server allows the eviction.
        lifecycle:
          preStop:
            sleep: {seconds: {{ min 5 (div $root.Values.terminationGracePeriodSeconds 2) }}}
        {{- end }}
        livenessProbe:
          httpGet: {path: /livez, port: https, scheme: HTTPS}
          {{- with $v.livenessProbe }}{{ toYaml . | nindent 10 }}{{ end }}
        readinessProbe:
          httpGet: {path: /readyz, port: https, scheme: HTTPS}
          {{- with $v.readinessProbe }}{{ toYaml . | nindent 10 }}{{ end }}
        startupProbe:
          httpGet: {path: /livez, port: https, scheme: HTTPS}
          {{- with $v.startupProbe }}{{ toYaml . | nindent 10 }}{{ end }}
        resources: {{- toYaml $v.resources | nindent 10 }}
        securityContext: {{- toYaml $root.Values.containerSecurityContext | nindent 10 }}
        volumeMounts:
        {{- if $v.serviceAccount.automount }}
        - {name: stowage-token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
        {{- end }}
        {{- if eq .program "scheduler" }}
        - {name: config, mountPath: /etc/stowage/config, readOnly: true}
        {{- end }}
        {{- if $v.tlsSecret }}
        - {name: tls, mountPath: /etc/stowage/tls, readOnly: true}
        {{- end }}
        {{- if $servesWebhook }}
        - {name: webhook-tls, mountPath: /etc/stowage/webhook, readOnly: true}
        {{- end }}
        {{- with $v.extraVolumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with $v.extraContainers }}{{ toYaml . | nindent 6 }}{{ end }}
      {{- with $v.extraPodSpec }}{{ toYaml . | nindent 6 }}{{ end }}
      volumes:
      {{- if $v.serviceAccount.automount }}
      - name: stowage-token
        projected:
          sources:
          - serviceAccountToken: {path: token, expirationSeconds: 3600}
          - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
          - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
      {{- end }}
      {{- if eq .program "scheduler" }}
      - name: config
        configMap:
          name: {{ default $name $v.existingConfigMap | quote }}
      {{- end }}
      {{- if $v.tlsSecret }}
      - name: tls
        secret:
          secretName: {{ $v.tlsSecret | quote }}
      {{- end }}
      {{- if $servesWebhook }}
      - name: webhook-tls
        secret:
          secretName: {{ include "stowage.webhookSecret" $root | quote }}
          # The scheduler must start even if the webhook's certificate is missing.
          optional: true
      {{- end }}
      {{- with $v.extraVolumes }}{{ toYaml . | nindent 6 }}{{ end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name | quote }}
  namespace: {{ include "stowage.namespace" $root | quote }}
  labels: {{- include "stowage.labels" . | nindent 4 }}
spec:
  # The Service is headless, because Prometheus scrapes each replica.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "stowage.selector" . | nindent 4 }}
  ports:
  - {name: https, port: {{ $v.port }}, targetPort: https, protocol: TCP}
{{- if $v.serviceAccount.create }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "stowage.serviceAccount" . | quote }}
  namespace: {{ include "stowage.namespace" $root | quote }}
  labels: {{- include "stowage.labels" . | nindent 4 }}
  {{- with $v.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- if and $v.podDisruptionBudget.enabled (gt (int $v.replicaCount) 1) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name | quote }}
  namespace: {{ include "stowage.namespace" $root | quote }}
  labels: {{- include "stowage.labels" . | nindent 4 }}
spec:
  {{- with $v.podDisruptionBudget }}
  {{- if ne (toString .minAvailable) "" }}
  minAvailable: {{ .minAvailable }}
  {{- else }}
  maxUnavailable: {{ .maxUnavailable }}
  {{- end }}
  unhealthyPodEvictionPolicy: {{ .unhealthyPodEvictionPolicy }}
  {{- end }}
  selector:
    matchLabels: {{- include "stowage.selector" . | nindent 6 }}
{{- end }}
{{- end -}}

{{/* Fails if extraPodSpec contains a field that the chart manages, whether or not the chart renders that field. */}}
{{- define "stowage.checkPodSpec" -}}
{{- range $key, $_ := (index .root.Values .program).extraPodSpec -}}
{{- if has $key (list "schedulerName" "serviceAccountName" "automountServiceAccountToken" "imagePullSecrets" "priorityClassName"
    "terminationGracePeriodSeconds" "enableServiceLinks" "securityContext" "nodeSelector" "tolerations" "affinity"
    "topologySpreadConstraints" "containers" "volumes") -}}
{{ fail (printf "%s.extraPodSpec.%s: the chart writes this field itself" $.program $key) }}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Renders a role and binds it to the program's service account. Takes a dict with `root`, `program`, `name`, `rules`
     (YAML text) and an optional `namespace`. It renders a Role if `namespace` is set, and a ClusterRole
     otherwise. */}}
{{- define "stowage.role" -}}
{{- $place := default "" .namespace -}}
{{- $kind := ternary "Role" "ClusterRole" (ne $place "") -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ .name | quote }}
  {{- with $place }}
  namespace: {{ . | quote }}
  {{- end }}
  labels: {{- include "stowage.labels" . | nindent 4 }}
rules:
{{ .rules | trim }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ .name | quote }}
  {{- with $place }}
  namespace: {{ . | quote }}
  {{- end }}
  labels: {{- include "stowage.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ .name | quote }}
subjects:
- kind: ServiceAccount
  name: {{ include "stowage.serviceAccount" . | quote }}
  namespace: {{ include "stowage.namespace" .root | quote }}
{{- end -}}

{{/* Renders the RBAC rules for leader election. Only get and update are restricted to the program's own Lease, because
     resourceNames cannot restrict create. */}}
{{- define "stowage.leaseRules" -}}
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [{{ include "stowage.name" . }}]
  verbs: [get, update]
{{- end -}}

{{/* These rules let a program ask the API server to authenticate and authorize the clients of /metrics. */}}
{{- define "stowage.reviewRules" -}}
- apiGroups: [authentication.k8s.io]
  resources: [tokenreviews]
  verbs: [create]
- apiGroups: [authorization.k8s.io]
  resources: [subjectaccessreviews]
  verbs: [create]
{{- end -}}

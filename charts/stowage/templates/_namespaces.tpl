{{/* These templates decide which namespaces and pods have opted in to a Stowage feature. They follow the same rules as
     lib/conventions/opt_in.h. */}}

{{/* Converts a list of name patterns from files/system.yaml into a regular expression, quoted for CEL. */}}
{{- define "stowage.namePattern" -}}'^({{ join "|" . | replace "*" ".*" }})$'{{- end -}}

{{/* Renders a namespaceSelector. Takes a dict with `root`, `label` (the opt-in label) and `excluded` (a list of
     namespace names). With scheduler.allNamespaces it also selects most system namespaces, because a label selector
     cannot exclude name patterns such as kube-*. */}}
{{- define "stowage.namespaceSelector" -}}
matchExpressions:
- {key: kubernetes.io/metadata.name, operator: NotIn, values: {{ toJson .excluded }}}
{{- if .root.Values.scheduler.allNamespaces }}
- {key: {{ .label }}, operator: NotIn, values: ["false"]}
{{- else }}
matchLabels: { {{- .label }}: "true"}
{{- end }}
{{- end -}}

{{/* Renders a CEL expression that is true if the pod has opted in. Takes a dict with `root` and `label` (the opt-in
     label). If the pod's namespace has that label, only the label's value matters. Otherwise scheduler.allNamespaces
     opts in all pods except system pods. */}}
{{- define "stowage.optsIn" -}}
{{- $system := .root.Files.Get "files/system.yaml" | fromYaml -}}
namespaceObject.metadata.?labels[?'{{ .label }}'].orValue('') == 'true'
{{- if .root.Values.scheduler.allNamespaces }} || (
!namespaceObject.metadata.?labels[?'{{ .label }}'].hasValue() &&
!namespaceObject.metadata.name.matches({{ include "stowage.namePattern" $system.namespaces }}) && (
object.spec.?priority.orValue(0) < 0 || !(
object.spec.?priorityClassName.orValue('').startsWith('system-') ||
{{ toJson $system.nameLabels }}.exists(key,
object.metadata.?labels[?key].orValue('').matches({{ include "stowage.namePattern" $system.applications }})))))
{{- end }}
{{- end -}}

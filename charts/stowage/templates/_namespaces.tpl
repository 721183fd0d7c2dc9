{{/* These templates select namespaces and pods by the rules of lib/conventions/opt_in.h. */}}

{{/* Turns a list of files/system.yaml into a regular expression in CEL. */}}
{{- define "stowage.namePattern" -}}'^({{ join "|" . | replace "*" ".*" }})$'{{- end -}}

{{/* Renders a namespaceSelector from a dict with `root`, `label` and `excluded`. A selector cannot match name patterns,
     so it also selects most system namespaces. */}}
{{- define "stowage.namespaceSelector" -}}
matchExpressions:
- {key: kubernetes.io/metadata.name, operator: NotIn, values: {{ toJson .excluded }}}
{{- if .root.Values.scheduler.allNamespaces }}
- {key: {{ .label }}, operator: NotIn, values: ["false"]}
{{- else }}
matchLabels: { {{- .label }}: "true"}
{{- end }}
{{- end -}}

{{/* Renders a CEL expression that is true if the pod has opted in. Takes a dict with `root` and `label`. If the pod's
     namespace has that label, its value always decides. */}}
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

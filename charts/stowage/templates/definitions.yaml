{{- include "stowage.restoreEmptySections" . }}
{{- if .Values.crds.install }}
{{- $labels := include "stowage.labels" (dict "root" .) | nindent 4 }}
{{- $head := printf "metadata:\n  labels:%s\n" $labels }}
{{- if .Values.crds.keep }}{{ $head = printf "%s  annotations:%s\n" $head (include "stowage.keep" . | nindent 4) }}{{ end }}
{{- range $path, $_ := .Files.Glob "files/crds/*.yaml" }}
---
{{ $.Files.Get $path | replace "\nmetadata:\n" (printf "\n%s" $head) }}
{{- end }}
{{- end }}

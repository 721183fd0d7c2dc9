{{- include "stowage.restoreEmptySections" . }}
{{- $apis := dict "volcano" "scheduling.volcano.sh/v1beta1" "schedulerPlugins" "scheduling.x-k8s.io/v1alpha1" }}
{{- range $project, $api := $apis }}
{{- if and $.Values.scheduler.enabled (get $.Values.scheduler.podGroups.installCRDs $project) }}
{{- $name := printf "podgroups.%s" (dir $api) }}
{{- /* Refuse an existing CRD that this release does not own. Otherwise --take-ownership would replace the upstream
       project's full schema with this one. */}}
{{- with lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" $name }}
{{- $marks := default dict .metadata.annotations }}
{{- if or (ne (get $marks "meta.helm.sh/release-name") $.Release.Name)
    (ne (get $marks "meta.helm.sh/release-namespace") $.Release.Namespace) }}
{{- fail (printf (print "the CRD %s exists and does not belong to this release. "
    "Stowage works with it as it is: set scheduler.podGroups.installCRDs.%s=false") $name $project) }}
{{- end }}
{{- end }}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: {{ $name }}
  labels: {{- include "stowage.labels" (dict "root" $) | nindent 4 }}
  annotations:
    # Keep the CRD after an uninstall, because the operators that create PodGroups fail without it.
    {{- include "stowage.keep" $ | nindent 4 }}
spec:
  group: {{ dir $api }}
  scope: Namespaced
  names: {kind: PodGroup, listKind: PodGroupList, plural: podgroups, singular: podgroup}
  versions:
  - name: {{ base $api }}
    served: true
    storage: true
    {{- if eq $project "schedulerPlugins" }}
    subresources: {status: {}}
    {{- end }}
    additionalPrinterColumns:
    {{- if eq $project "volcano" }}
    - {name: Status, type: string, jsonPath: .status.phase}
    {{- end }}
    - {name: MinMember, type: integer, jsonPath: .spec.minMember}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    schema:
      openAPIV3Schema:
        description: Pods that start together or not at all. This minimal definition comes from Stowage, and keeps unknown fields.
        type: object
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              minMember:
                description: How many pods must start together.
                type: integer
                format: int32
                minimum: 0
              minResources:
                description: What must be free on all nodes together before the first pod starts.
                type: object
                additionalProperties:
                  x-kubernetes-int-or-string: true
                  pattern: '^[+-]?([0-9]+\.?[0-9]*|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$'
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
{{- end }}
{{- end }}

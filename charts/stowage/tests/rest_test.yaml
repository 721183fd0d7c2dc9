suite: CustomResourceDefinition, extra objects, helm test and notes
templates: [definitions.yaml, pod_group_definitions.yaml, extra_objects.yaml, tests/schedule.yaml, NOTES.txt]
release: {name: stowage, namespace: stowage-system}
tests:
- it: keeps the CustomResourceDefinition when the release is uninstalled
  template: definitions.yaml
  asserts:
  - hasDocuments: {count: 1}
  - equal: {path: metadata.name, value: statefulgroups.stowage.dev}
  - equal: {path: 'metadata.annotations["helm.sh/resource-policy"]', value: keep}
  - equal: {path: 'metadata.annotations["argocd.argoproj.io/sync-options"]', value: 'Prune=false,Delete=false'}
  - equal: {path: 'metadata.annotations["kustomize.toolkit.fluxcd.io/prune"]', value: disabled}
  - equal: {path: 'metadata.labels["app.kubernetes.io/part-of"]', value: stowage}
- it: deletes the CustomResourceDefinition with the release if configured
  template: definitions.yaml
  set: {crds.keep: false}
  asserts:
  - notExists: {path: 'metadata.annotations["helm.sh/resource-policy"]'}
- it: can leave out the CustomResourceDefinition
  template: definitions.yaml
  set: {crds.install: false}
  asserts:
  - hasDocuments: {count: 0}
- it: installs only the PodGroup that is asked for, and keeps it
  template: pod_group_definitions.yaml
  set: {scheduler.podGroups.installCRDs.volcano: true}
  asserts:
  - hasDocuments: {count: 1}
  - equal: {path: metadata.name, value: podgroups.scheduling.volcano.sh}
  - equal: {path: 'metadata.annotations["helm.sh/resource-policy"]', value: keep}
  - equal: {path: 'metadata.annotations["argocd.argoproj.io/sync-options"]', value: 'Prune=false,Delete=false'}
  - equal: {path: 'metadata.annotations["kustomize.toolkit.fluxcd.io/prune"]', value: disabled}
- it: renders extraObjects given as maps or strings
  template: extra_objects.yaml
  set:
    extraObjects:
    - {apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Release.Name }}-map"}}
    - "{apiVersion: v1, kind: ConfigMap, metadata: {name: '{{ .Release.Namespace }}-text'}}"
  asserts:
  - hasDocuments: {count: 2}
  - equal: {path: metadata.name, value: stowage-map}
    documentIndex: 0
  - equal: {path: metadata.name, value: stowage-system-text}
    documentIndex: 1
- it: renders no extra objects by default
  template: extra_objects.yaml
  asserts:
  - hasDocuments: {count: 0}
- it: tests with a pod that uses the release's scheduler
  template: tests/schedule.yaml
  asserts:
  - equal: {path: spec.schedulerName, value: stowage-scheduler}
  - equal: {path: spec.restartPolicy, value: Never}
  - equal: {path: 'metadata.annotations["helm.sh/hook"]', value: test}
  - equal: {path: spec.automountServiceAccountToken, value: false}
  - equal: {path: "spec.containers[0].command", value: [kubectl-stowage, ready]}
  - equal:
      path: "spec.containers[0].args"
      value: ["stowage-scheduler.stowage-system.svc:10259", "stowage-operator.stowage-system.svc:8443"]
- it: tests with the first profile
  template: tests/schedule.yaml
  set: {scheduler.config.profiles: [{schedulerName: tight}, {schedulerName: loose}]}
  asserts:
  - equal: {path: spec.schedulerName, value: tight}
- it: tests the operator alone with a pod of the default scheduler
  template: tests/schedule.yaml
  set: {scheduler.enabled: false, operator.port: 9443, namespaceOverride: groups}
  asserts:
  - equal: {path: spec.schedulerName, value: default-scheduler}
  - equal: {path: metadata.namespace, value: groups}
  - equal: {path: "spec.containers[0].args", value: ["stowage-operator.groups.svc:9443"]}
- it: renders no test if it is disabled
  template: tests/schedule.yaml
  set: {tests.enabled: false}
  asserts:
  - hasDocuments: {count: 0}
- it: renders no test if both programs are disabled
  template: tests/schedule.yaml
  set: {scheduler.enabled: false, operator.enabled: false}
  asserts:
  - hasDocuments: {count: 0}
- it: prints how to use the scheduler
  template: NOTES.txt
  asserts:
  - matchRegexRaw: {pattern: '"schedulerName":"stowage-scheduler"'}
  - matchRegexRaw: {pattern: "helm test stowage --namespace stowage-system"}
  - matchRegexRaw: {pattern: "schedulerName: stowage-scheduler\n"}
  - matchRegexRaw: {pattern: "StatefulGroups, replicated services"}
  - matchRegexRaw: {pattern: "would pull docker.io/library/stowage:.*, which does not exist"}
- it: prints no note about a given image
  template: NOTES.txt
  set: {image.registry: registry.example.com}
  asserts:
  - notMatchRegexRaw: {pattern: "which does not exist"}

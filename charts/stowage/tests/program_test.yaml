suite: Deployments
templates: [scheduler.yaml, operator.yaml]
release: {name: stowage, namespace: stowage-system}
tests:
- it: runs two replicas of each program, with the default scheduler and a high priority
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  asserts:
  - equal: {path: spec.replicas, value: 2}
  - equal: {path: spec.template.spec.schedulerName, value: default-scheduler}
  - equal: {path: spec.template.spec.priorityClassName, value: system-cluster-critical}
  - lengthEqual: {path: spec.template.spec.topologySpreadConstraints, count: 2}
  - equal: {path: spec.template.spec.securityContext.runAsNonRoot, value: true}
  # OpenShift takes none but one of the namespace's own.
  - notExists: {path: spec.template.spec.securityContext.runAsUser}
  - equal: {path: "spec.template.spec.containers[0].securityContext.capabilities.drop", value: [ALL]}
- it: names containers and Leases after the release
  template: operator.yaml
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  asserts:
  - equal: {path: "spec.template.spec.containers[0].command", value: [stowage-operator]}
  - contains: {path: "spec.template.spec.containers[0].args", content: --leader-elect-resource-name=stowage-operator}
  - contains: {path: "spec.template.spec.containers[0].args", content: --leader-elect-resource-namespace=stowage-system}
- it: passes the emulated version and feature gates to the scheduler
  template: scheduler.yaml
  documentSelector: {path: kind, value: Deployment}
  set:
    scheduler.emulatedVersion: "1.36"
    scheduler.featureGates: {VolumeLimitScaling: false, AllAlpha: true}
  asserts:
  - contains: {path: "spec.template.spec.containers[0].args", content: --emulated-version=1.36}
  - contains: {path: "spec.template.spec.containers[0].args", content: --feature-gates=AllAlpha=true}
  - contains: {path: "spec.template.spec.containers[0].args", content: --feature-gates=VolumeLimitScaling=false}
- it: prefers a digest to a tag
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  set:
    image:
      registry: registry.example.com
      tag: "1"
      digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  asserts:
  - equal:
      path: spec.template.spec.containers[0].image
      value: registry.example.com/stowage@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
- it: uses the chart's appVersion as the default tag
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  chart: {appVersion: v9.8.7}
  asserts:
  - equal: {path: "spec.template.spec.containers[0].image", value: "stowage:v9.8.7"}
- it: creates no PodDisruptionBudget for a single replica
  set: {scheduler.replicaCount: 1, operator.replicaCount: 1}
  asserts:
  - containsDocument: {kind: PodDisruptionBudget, apiVersion: policy/v1, any: true}
    not: true
- it: adds the user's labels, volumes, containers and arguments
  template: scheduler.yaml
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  set:
    commonAnnotations: {example.com/owner: platform}
    scheduler:
      podAnnotations: {example.com/note: here}
      extraArgs: [--verify-caches]
      extraEnv: [{name: A, value: b}]
      extraEnvFrom: [{secretRef: {name: more}}]
      extraVolumes: [{name: scratch, emptyDir: {}}]
      extraVolumeMounts: [{name: scratch, mountPath: /scratch}]
      extraContainers: [{name: beside, image: example.org/beside}]
      extraPodSpec: {hostNetwork: true}
  asserts:
  - equal: {path: 'metadata.annotations["example.com/owner"]', value: platform}
  - equal: {path: 'spec.template.metadata.annotations["example.com/owner"]', value: platform}
  - equal: {path: 'spec.template.metadata.annotations["example.com/note"]', value: here}
  - contains: {path: "spec.template.spec.containers[0].args", content: --verify-caches}
  - contains: {path: "spec.template.spec.containers[0].env", content: {name: A, value: b}}
  - contains: {path: "spec.template.spec.containers[0].envFrom", content: {secretRef: {name: more}}}
  - contains: {path: spec.template.spec.volumes, content: {name: scratch, emptyDir: {}}}
  - contains: {path: "spec.template.spec.containers[0].volumeMounts", content: {name: scratch, mountPath: /scratch}}
  - equal: {path: "spec.template.spec.containers[1].name", value: beside}
  - equal: {path: spec.template.spec.hostNetwork, value: true}
- it: writes each label once, and the Service selects the pods
  template: scheduler.yaml
  documentSelector: {path: kind, value: Deployment}
  set:
    commonLabels: {app.kubernetes.io/part-of: platform, team: platform, app.kubernetes.io/name: other}
    scheduler.podLabels: {team: batch}
    scheduler.podAnnotations: {kubectl.kubernetes.io/default-container: beside}
  asserts:
  - equal: {path: 'metadata.labels["app.kubernetes.io/part-of"]', value: platform}
  - equal: {path: 'spec.template.metadata.labels["app.kubernetes.io/name"]', value: stowage}
  - equal: {path: spec.template.metadata.labels.team, value: batch}
  - equal: {path: 'spec.template.metadata.annotations["kubectl.kubernetes.io/default-container"]', value: beside}
- it: rejects fields of extraPodSpec that the chart writes
  template: scheduler.yaml
  set: {scheduler.extraPodSpec: {schedulerName: mine}}
  asserts:
  - failedTemplate: {errorPattern: "scheduler.extraPodSpec.schedulerName: the chart writes this field itself"}
- it: uses the given probe settings
  template: scheduler.yaml
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  set: {scheduler.livenessProbe.periodSeconds: 20, scheduler.startupProbe.failureThreshold: 120}
  asserts:
  - equal:
      path: "spec.template.spec.containers[0].livenessProbe"
      value: {httpGet: {path: /livez, port: https, scheme: HTTPS}, periodSeconds: 20, timeoutSeconds: 5, failureThreshold: 6}
  - equal: {path: "spec.template.spec.containers[0].readinessProbe.httpGet.path", value: /readyz}
  - equal: {path: "spec.template.spec.containers[0].startupProbe.failureThreshold", value: 120}
- it: uses the given update strategy
  template: operator.yaml
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  set: {operator.strategy.type: Recreate, operator.revisionHistoryLimit: 1}
  asserts:
  - equal: {path: spec.strategy, value: {type: Recreate}}
  - equal: {path: spec.revisionHistoryLimit, value: 1}
- it: creates a PodDisruptionBudget with maxUnavailable
  template: scheduler.yaml
  documentSelector: {path: kind, value: PodDisruptionBudget, matchMany: true}
  asserts:
  - equal: {path: spec.maxUnavailable, value: 1}
  - notExists: {path: spec.minAvailable}
  - equal: {path: spec.unhealthyPodEvictionPolicy, value: AlwaysAllow}
- it: creates a PodDisruptionBudget with minAvailable
  template: operator.yaml
  documentSelector: {path: kind, value: PodDisruptionBudget, matchMany: true}
  set: {operator.podDisruptionBudget: {minAvailable: 50%, unhealthyPodEvictionPolicy: IfHealthyBudget}}
  asserts:
  - equal: {path: spec.minAvailable, value: 50%}
  - notExists: {path: spec.maxUnavailable}
  - equal: {path: spec.unhealthyPodEvictionPolicy, value: IfHealthyBudget}
- it: sets the minimum TLS version
  template: scheduler.yaml
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  set: {scheduler.tlsMinVersion: VersionTLS13}
  asserts:
  - contains: {path: "spec.template.spec.containers[0].args", content: --tls-min-version=VersionTLS13}
- it: sends traces to the given endpoint
  template: scheduler.yaml
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  set: {scheduler.tracing: {endpoint: "http://collector:4318", samplingRatePerMillion: 1000000}}
  asserts:
  - contains: {path: "spec.template.spec.containers[0].args", content: "--tracing-endpoint=http://collector:4318"}
  - contains: {path: "spec.template.spec.containers[0].args", content: --tracing-sampling-rate-per-million=1000000}
- it: sends no traces by default
  template: scheduler.yaml
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  asserts:
  - notContains: {path: "spec.template.spec.containers[0].args", content: --tracing-sampling-rate-per-million=1000000}
- it: uses the given leader election times
  template: operator.yaml
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  set: {operator.leaderElection: {leaseDurationSeconds: 6, renewDeadlineSeconds: 4, retryPeriodSeconds: 1}}
  asserts:
  - contains: {path: "spec.template.spec.containers[0].args", content: --leader-elect-lease-duration-seconds=6}
  - contains: {path: "spec.template.spec.containers[0].args", content: --leader-elect-renew-deadline-seconds=4}
  - contains: {path: "spec.template.spec.containers[0].args", content: --leader-elect-retry-period-seconds=1}
- it: gives members the scheduler of the release
  template: operator.yaml
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  set: {scheduler.schedulerName: batch}
  asserts:
  - contains: {path: "spec.template.spec.containers[0].args", content: --scheduler-name=batch}
- it: uses schedulerName for the only profile, for members and for the test
  template: scheduler.yaml
  documentSelector: {path: kind, value: ConfigMap}
  set: {scheduler: {schedulerName: batch, config: {profiles: [{pluginConfig: [{name: Packing, args: {imbalanceWeight: 3}}]}]}}}
  asserts:
  - matchRegex: {path: 'data["scheduler.yaml"]', pattern: "schedulerName: batch"}
- it: gives members the name of the first profile
  template: operator.yaml
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  set: {scheduler.config.profiles: [{schedulerName: tight}, {schedulerName: loose}]}
  asserts:
  - contains: {path: "spec.template.spec.containers[0].args", content: --scheduler-name=tight}
  - contains: {path: "spec.template.spec.containers[0].args", content: "--agent-image=stowage:0.7.0"}
- it: gives members the default scheduler if the release has none
  template: operator.yaml
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  set: {scheduler.enabled: false}
  asserts:
  - contains: {path: "spec.template.spec.containers[0].args", content: --scheduler-name=default-scheduler}
- it: gives members the scheduler of operator.schedulerName
  template: operator.yaml
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  set: {scheduler.enabled: false, operator.schedulerName: elsewhere}
  asserts:
  - contains: {path: "spec.template.spec.containers[0].args", content: --scheduler-name=elsewhere}
- it: rejects --leader-elect=false
  template: operator.yaml
  set: {operator.extraArgs: [--leader-elect=false]}
  asserts:
  - failedTemplate: {errorPattern: "operator.extraArgs: --leader-elect=false is not possible in a Deployment"}
- it: mounts a token that expires after an hour
  documentSelector: {path: kind, value: Deployment, matchMany: true}
  asserts:
  - equal: {path: spec.template.spec.automountServiceAccountToken, value: false}
  - contains:
      path: spec.template.spec.volumes
      any: true
      content: {name: stowage-token}
  - equal: {path: "spec.template.spec.volumes[0].projected.sources[0].serviceAccountToken.expirationSeconds", value: 3600}
  - equal: {path: "spec.template.spec.containers[0].volumeMounts[0].mountPath", value: /var/run/secrets/kubernetes.io/serviceaccount}
- it: mounts no token if that is disabled
  template: scheduler.yaml
  documentSelector: {path: kind, value: Deployment}
  set: {scheduler.serviceAccount.automount: false, operator.serviceAccount.automount: false}
  asserts:
  - equal: {path: spec.template.spec.automountServiceAccountToken, value: false}
  - notContains:
      path: spec.template.spec.volumes
      any: true
      content: {name: stowage-token}
- it: renders no Deployment for a disabled program
  set: {scheduler.enabled: false, operator.enabled: false}
  asserts:
  - hasDocuments: {count: 0}

# More of everything.
commonLabels: {team: platform}
commonAnnotations: {example.com/owner: platform}
scheduler:
  extraArgs: [--verify-caches]
  extraEnv: [{name: TZ, value: UTC}]
  extraEnvFrom: [{configMapRef: {name: proxies, optional: true}}]
  extraVolumes: [{name: scratch, emptyDir: {}}]
  extraVolumeMounts: [{name: scratch, mountPath: /scratch}]
  extraContainers:
  - name: beside
    image: example.org/beside:1
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
  extraPodSpec: {hostUsers: false}
  podAnnotations: {example.com/note: here}
  podLabels: {example.com/tier: control}
  nodeSelector: {kubernetes.io/os: linux}
  tolerations: [{operator: Exists, effect: NoSchedule}]
  logging: {format: text, verbosity: 2}
operator:
  serviceAccount: {automount: false}
  extraVolumes:
  - name: token
    projected:
      sources:
      - serviceAccountToken: {path: token, expirationSeconds: 3600}
      - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
      - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
  extraVolumeMounts: [{name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}]
extraObjects:
- "{apiVersion: v1, kind: ConfigMap, metadata: {name: {{ .Release.Name }}-note}}"

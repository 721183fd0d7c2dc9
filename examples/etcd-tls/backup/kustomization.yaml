# The backup of ../../etcd, with the group's client certificate.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../etcd/backup]
patches:
- target: {kind: CronJob, name: etcd-backup}
  patch: |
    - op: add
      path: /spec/jobTemplate/spec/template/spec/volumes/-
      value: {name: tls, secret: {secretName: etcd-tls}}
    - op: add
      path: /spec/jobTemplate/spec/template/spec/containers/0/volumeMounts/-
      value: {name: tls, mountPath: /etc/etcd-tls, readOnly: true}
    - {op: add, path: /spec/jobTemplate/spec/template/spec/containers/0/args/-, value: --etcd-scheme=https}
    - {op: add, path: /spec/jobTemplate/spec/template/spec/containers/0/args/-, value: --etcd-ca-file=/etc/etcd-tls/ca.crt}
    - {op: add, path: /spec/jobTemplate/spec/template/spec/containers/0/args/-, value: --etcd-cert-file=/etc/etcd-tls/tls.crt}
    - {op: add, path: /spec/jobTemplate/spec/template/spec/containers/0/args/-, value: --etcd-key-file=/etc/etcd-tls/tls.key}

# The backup of ../../etcd, with the group's client certificate.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../etcd/backup]
patches:
- target: {kind: CronJob, name: etcd-backup}
  path: tls-patch.yaml

# Generated from examples/etcd/src/backup/cronjob.yaml.in by scripts/recipes.py.
# dumps-claim.yaml and schedule.yaml in one file. kubectl delete -f with this file deletes the dumps, so prefer those two.
# Stores the dumps of one group. The claim has no owner, so the dumps outlive the group.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: etcd-backups
  # Argo CD and Flux must not delete this claim.
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 15Gi}}
---
# Saves a snapshot of each shard every night.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: etcd-backup
  labels: {stowage.dev/backup-of: etcd}
spec:
  schedule: "0 2 * * *"
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 43200
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 3600
      template:
        metadata:
          # network-policy.yaml admits clients with this label.
          labels: {etcd-client: "true"}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            # The same ids as in group.yaml. On OpenShift, remove all three.
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            seccompProfile: {type: RuntimeDefault}
          containers:
          - name: backup
            image: stowage:0.7.0
            command: [stowage-etcd-agent, backup]
            # If etcd has users, add --etcd-user and --etcd-password-file, as for the agent.
            args:
            - --backup-dir=$(BACKUP_DIR)
            - --shards=$(SHARDS)
            - --group=$(GROUP)
            - --keep=$(KEEP)
            env:
            # spec.shards of the group.
            - {name: SHARDS, value: "3"}
            - {name: GROUP, value: etcd}
            # The number of complete backups to keep.
            - {name: KEEP, value: "7"}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: BACKUP_DIR, value: /backups}
            resources:
              requests: {cpu: 100m, memory: 64Mi}
              limits: {memory: 256Mi}
            terminationMessagePolicy: FallbackToLogsOnError
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities: {drop: [ALL]}
            volumeMounts:
            - {name: backups, mountPath: /backups}
          volumes:
          - {name: backups, persistentVolumeClaim: {claimName: etcd-backups}}

# Generated from examples/etcd/src/backup/restore-job.yaml.in by scripts/recipes.py.
# Fills the claim of member 0 of each shard from a dump. Wait for the Job, then create the group.
apiVersion: batch/v1
kind: Job
metadata:
  name: etcd-restore
  labels: {stowage.dev/restore-of: etcd}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 3600
  template:
    metadata:
      labels: {stowage.dev/restore-of: etcd}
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
      - name: restore
        image: stowage:0.7.0
        command: [stowage-etcd-agent, restore]
        args:
        - --backup-dir=$(BACKUP_DIR)
        - --shards=$(SHARDS)
        - --volumes=/volumes
        - --dump=$(DUMP)
        - --group=$(SOURCE_GROUP)
        env:
        # spec.shards of the group.
        - {name: SHARDS, value: "3"}
        # The time of a backup, such as 20260131T020000Z. Empty means the newest. With one shard, any file name works.
        - {name: DUMP, value: ""}
        # The Job refuses the dumps of any other group.
        - {name: SOURCE_GROUP, valueFrom: {fieldRef: {fieldPath: "metadata.labels['stowage.dev/restore-of']"}}}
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
        - {name: backups, mountPath: /backups, readOnly: true}
        - {name: shard-0, mountPath: /volumes/0}
        - {name: shard-1, mountPath: /volumes/1}
        - {name: shard-2, mountPath: /volumes/2}
      volumes:
      - {name: backups, persistentVolumeClaim: {claimName: etcd-backups}}
      - {name: shard-0, persistentVolumeClaim: {claimName: data-etcd-0-0}}
      - {name: shard-1, persistentVolumeClaim: {claimName: data-etcd-1-0}}
      - {name: shard-2, persistentVolumeClaim: {claimName: data-etcd-2-0}}

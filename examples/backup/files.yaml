# A temporary pod for copying dumps to or from a backup claim. backups.sh gives it its name and the claim.
apiVersion: v1
kind: Pod
metadata: {name: backup-files}
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    # If your storage ignores fsGroup, as NFS often does, use the ids of the recipe's CronJob.
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    seccompProfile: {type: RuntimeDefault}
  containers:
  - name: files
    image: docker.io/library/busybox:1.37
    # The pod ends after four hours, because it keeps backup Jobs on other nodes from mounting the claim.
    command: [sleep, "14400"]
    workingDir: /backups
    resources:
      requests: {cpu: 10m, memory: 16Mi}
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities: {drop: [ALL]}
    volumeMounts:
    - {name: backups, mountPath: /backups}
  volumes:
  - {name: backups, persistentVolumeClaim: {claimName: SYSTEM-backups}}

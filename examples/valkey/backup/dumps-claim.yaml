# Generated from examples/valkey/src/backup/dumps-claim.yaml.in by scripts/recipes.py.
# Stores the dumps of one group. The claim has no owner, so the dumps outlive the group.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: valkey-backups
  # Argo CD and Flux must not delete this claim.
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 10Gi}}

# Generated from examples/valkey/src/backup/seed-claim.yaml.in by scripts/recipes.py.
# The claim of member 0 of a new group.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-valkey-0-0
  # Argo CD and Flux must not delete this claim.
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}

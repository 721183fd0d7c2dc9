# Generated from examples/etcd/src/backup/seed-claim.yaml.in by scripts/recipes.py.
# The claim of member 0 of each shard, named data-GROUP-SHARD-0. For another number of shards, change these claims,
# and SHARDS and the mounts of the restore Job.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-etcd-0-0
  # Argo CD and Flux must not delete this claim.
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-etcd-1-0
  # Argo CD and Flux must not delete this claim.
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-etcd-2-0
  # Argo CD and Flux must not delete this claim.
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}

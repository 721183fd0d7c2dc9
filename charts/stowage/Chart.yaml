apiVersion: v2
name: stowage
description: A secondary Kubernetes scheduler that packs pods tightly, and an operator for replicated stateful services
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.34.0-0"
keywords: [scheduler, bin-packing, operator, stateful]
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/category: integration-delivery
  artifacthub.io/operator: "true"
  artifacthub.io/prerelease: "true"
  artifacthub.io/crds: |
    - kind: StatefulGroup
      version: v1alpha1
      name: statefulgroups.stowage.dev
      displayName: StatefulGroup
      description: Shards of replicas with stable names, addresses and volumes that keep their quorum

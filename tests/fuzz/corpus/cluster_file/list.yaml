apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Node
  metadata: {name: n, labels: &labels {zone: a}}
  status: {allocatable: {cpu: 4, memory: 8Gi, pods: "110"}}
- apiVersion: v1
  kind: Pod
  metadata: {name: p, namespace: a, labels: *labels}
  spec:
    nodeName: n
    containers: [{name: c, resources: {requests: {cpu: 0.5}}}]
---
apiVersion: v1
kind: LimitRange
metadata: {name: l, namespace: a}
spec: {limits: [{type: Container, default: {cpu: 1}}]}

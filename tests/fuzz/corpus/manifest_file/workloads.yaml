apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: 2
  selector: {matchLabels: &labels {app: db}}
  template:
    metadata: {labels: *labels}
    spec:
      priorityClassName: high
      containers: [{name: c, image: i, resources: {limits: {cpu: 1, memory: 1Gi}}}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
---
{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "high"}, "value": 10}
---
apiVersion: batch/v1
kind: Job
metadata: {name: job}
spec:
  parallelism: 3
  template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: db}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: db}, minReplicas: 3, maxReplicas: 5}

# A single replica without a budget. Its pod needs three seconds to start, so an ordinary drain would cause an outage.
apiVersion: apps/v1
kind: Deployment
metadata: {name: single, namespace: shop}
spec:
  selector: {matchLabels: {app: single}}
  template:
    metadata: {labels: {app: single}, annotations: {example.test/start-seconds: "3"}}
    spec:
      schedulerName: stowage-scheduler
      containers:
      - {name: main, image: example.test/single:1, resources: {requests: {cpu: 100m, memory: 128Mi}}}
---
apiVersion: v1
kind: Service
metadata: {name: single, namespace: shop}
spec: {selector: {app: single}, ports: [{port: 80}]}

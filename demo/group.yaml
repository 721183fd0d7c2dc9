apiVersion: stowage.dev/v1alpha1
kind: StatefulGroup
metadata: {name: db, namespace: shop}
spec:
  shards: 2
  replicas: 3
  # demo/members.py answers these hooks.
  roleProbe: {source: HTTP, http: {port: 7070}, periodSeconds: 1}
  switchover: {mode: HTTP, http: {port: 7070}}
  healthGates: {mode: HTTP, http: {port: 7070}}
  template:
    metadata:
      annotations: {example.test/agents: "true"}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: main
        image: example.test/db:1
        resources:
          requests: {cpu: 50m, memory: 64Mi}

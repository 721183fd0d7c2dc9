# A replicated log: the primary receives lines and the replicas copy them. See README.md.
apiVersion: stowage.dev/v1alpha1
kind: StatefulGroup
metadata: {name: log}
spec:
  replicas: 3
  consensus: {type: PrimaryReplica}
  roles:
  - {name: primary, updatePriority: 2, cardinality: One}
  - {name: replica, updatePriority: 1}
  # Each member reports its role, gives it away on request, and says whether it may be disrupted and has caught up.
  roleProbe: {source: HTTP, http: {port: 7070}, periodSeconds: 2}
  switchover: {mode: HTTP, http: {port: 7070, timeoutSeconds: 5}}
  healthGates: {mode: HTTP, http: {port: 7070, timeoutSeconds: 5}}
  minReadySeconds: 2
  services:
    ports:
    - {name: http, port: 7070}
    # Service log-0-client selects all ready members, log-0-primary only the primary.
    client: {policy: Create, roles: [primary]}
  volumeClaimTemplates:
  - name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 64Mi}}
  template:
    spec:
      serviceAccountName: log
      terminationGracePeriodSeconds: 5
      containers:
      - name: log
        image: docker.io/library/python:3.13-slim
        command: [python3, -u, /app/member.py]
        env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        # Namespace and name of the operator's service account, as the chart installs it.
        - {name: OPERATOR_ACCOUNT, value: "stowage-system:stowage-operator"}
        # Without this Secret, the members accept any client.
        - {name: PASSWORD, valueFrom: {secretKeyRef: {name: log, key: password, optional: true}}}
        ports:
        - {name: http, containerPort: 7070}
        readinessProbe:
          httpGet: {path: /ready, port: http}
          periodSeconds: 2
          timeoutSeconds: 3
        resources:
          requests: {cpu: 10m, memory: 32Mi}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: app, mountPath: /app}
        - {name: podinfo, mountPath: /etc/podinfo}
      volumes:
      - {name: app, configMap: {name: log-member}}
      - name: podinfo
        downwardAPI:
          items:
          - {path: replicas, fieldRef: {fieldPath: "metadata.annotations['stowage.dev/replicas']"}}

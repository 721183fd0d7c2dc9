# Three etcd clusters of three members each. This file alone has no TLS and accepts any client, so start as README.md says.
apiVersion: v1
kind: ConfigMap
metadata: {name: etcd, namespace: etcd}
data:
  # Your settings of etcd. The agent adds names, addresses and members.
  etcd.yaml: |
    quota-backend-bytes: 536870912
    auto-compaction-mode: periodic
    auto-compaction-retention: "1h"
---
apiVersion: stowage.dev/v1alpha1
kind: StatefulGroup
metadata: {name: etcd, namespace: etcd}
spec:
  shards: 3
  replicas: 3
  minReadySeconds: 2
  # If etcd cannot start with the data of its volume, the operator recreates the pod, and init runs again.
  recovery: {memberReadyTimeoutSeconds: 600}
  # The agents answer all hooks. The roles leader, follower and learner are the defaults.
  roleProbe: {source: HTTP, http: {port: 7070, scheme: HTTPS}, periodSeconds: 5}
  # preStop: in a drain, a leader keeps running until the leadership has moved.
  switchover: {mode: HTTP, http: {port: 7070, scheme: HTTPS, timeoutSeconds: 5}, preStop: Wait}
  membership: {mode: HTTP, http: {port: 7070, scheme: HTTPS, timeoutSeconds: 10}}
  healthGates: {mode: HTTP, http: {port: 7070, scheme: HTTPS, timeoutSeconds: 5}}
  services:
    ports:
    - {name: client, port: 2379}
    client: {policy: Create}
  volumeClaimTemplates:
  - name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 1Gi}}
  template:
    metadata:
      # This volume holds no data, so the rebalancer may move the member.
      annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: config}
    spec:
      serviceAccountName: etcd
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        # On OpenShift, remove these three ids: see README.md.
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      initContainers:
      # A sidecar: it starts before etcd, so that other members can ask whether this one has data, and
      # stops after etcd.
      - name: agent
        image: stowage:0.7.0
        restartPolicy: Always
        command: [stowage-etcd-agent]
        args:
        - --operator-account=stowage-system:stowage-operator
        - --listen=$(POD_IP):7070
        - --etcd=http://$(POD_IP):2379
        - --data-dir=/var/lib/etcd/data
        env: &env
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        # Set if the shard has restored or adopted claims.
        - {name: STOWAGE_OLDER_CLAIMS, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['stowage.dev/older-claims']"}}}
        ports:
        - {name: agent, containerPort: 7070}
        resources:
          requests: {cpu: 10m, memory: 32Mi}
          limits: {memory: 128Mi}
        securityContext: &restricted
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /var/lib/etcd}
      # Bootstraps, restores or joins the shard's cluster, and writes etcd's configuration.
      - name: init
        image: stowage:0.7.0
        command: [stowage-etcd-agent, init]
        args:
        - --initial-size=3
        - --data-dir=/var/lib/etcd/data
        - --etcd-config=/etc/etcd/etcd.yaml
        - --etcd-base-config=/etc/etcd-base/etcd.yaml
        - --etcd-listen=$(POD_IP)
        - --etcd-metrics-port=2381
        - --replicas-file=/etc/podinfo/replicas
        env: *env
        resources:
          requests: {cpu: 10m, memory: 32Mi}
          limits: {memory: 128Mi}
        securityContext: *restricted
        volumeMounts:
        - {name: data, mountPath: /var/lib/etcd}
        - {name: config, mountPath: /etc/etcd}
        - {name: base, mountPath: /etc/etcd-base}
        - {name: podinfo, mountPath: /etc/podinfo}
      containers:
      - name: etcd
        image: gcr.io/etcd-development/etcd:v3.6.18
        command: [etcd]
        args: [--config-file=/etc/etcd/etcd.yaml]
        ports:
        - {name: client, containerPort: 2379}
        - {name: peer, containerPort: 2380}
        - {name: metrics, containerPort: 2381}
        # A learner is not ready, because it does not serve clients yet. The probes use the metrics port,
        # because the kubelet has no client certificate (../etcd-tls).
        readinessProbe:
          httpGet: {path: /readyz, port: metrics}
          periodSeconds: 2
          timeoutSeconds: 5
        livenessProbe:
          httpGet: {path: /livez, port: metrics}
          periodSeconds: 10
          timeoutSeconds: 15
          failureThreshold: 8
        resources:
          requests: {cpu: 100m, memory: 128Mi}
          limits: {memory: 1Gi}
        securityContext: *restricted
        volumeMounts:
        - {name: data, mountPath: /var/lib/etcd}
        - {name: config, mountPath: /etc/etcd}
      volumes:
      - {name: config, emptyDir: {}}
      - {name: base, configMap: {name: etcd}}
      - name: podinfo
        downwardAPI:
          items:
          - {path: replicas, fieldRef: {fieldPath: "metadata.annotations['stowage.dev/replicas']"}}

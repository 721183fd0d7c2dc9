# PostgreSQL with Patroni: one primary and two standbys. See README.md.
apiVersion: v1
kind: ServiceAccount
metadata: {name: postgresql}
---
# Patroni keeps its leader lock in ConfigMaps, and the state of each member on its pod.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: postgresql}
rules:
- {apiGroups: [""], resources: [configmaps], verbs: [list, watch, create]}
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [postgresql-config, postgresql-leader, postgresql-failover, postgresql-sync, postgresql-failsafe]
  verbs: [get, patch, update, delete]
- {apiGroups: [""], resources: [pods], verbs: [get, list, watch, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: postgresql}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: postgresql}
subjects:
- {kind: ServiceAccount, name: postgresql}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: postgresql}
data:
  patroni.yaml: |
    scope: postgresql
    kubernetes:
      labels: {application: patroni}
    # Patroni reads this section only at the first start. Later use patronictl edit-config.
    bootstrap:
      dcs:
        # A commit waits for one of the standbys, and only a standby with all commits is promoted.
        synchronous_mode: quorum
        synchronous_mode_strict: true
        # The primary keeps running without the API server, if it reaches all members.
        failsafe_mode: true
        ttl: 20
        loop_wait: 2
        retry_timeout: 9
        postgresql: {use_pg_rewind: true}
      initdb: [data-checksums, {encoding: UTF8}, {locale: C.UTF-8}]
    postgresql:
      data_dir: /data/pgdata
      pgpass: /tmp/pgpass
      use_unix_socket: true
      parameters:
        unix_socket_directories: /tmp
        # The WAL that the primary keeps for a standby that is down. Without a limit it fills the volume.
        max_slot_wal_keep_size: 4GB
      basebackup: {checkpoint: fast}
      authentication:
        superuser: {username: postgres}
        replication: {username: standby}
      pg_hba:
      - local all all trust
      - host all all all scram-sha-256
      - host replication standby all scram-sha-256
---
apiVersion: stowage.dev/v1alpha1
kind: StatefulGroup
metadata: {name: postgresql}
spec:
  replicas: 3
  consensus: {type: PrimaryReplica}
  roles:
  - {name: primary, updatePriority: 2, cardinality: One}
  - {name: replica, updatePriority: 1}
  roleProbe: {periodSeconds: 1}
  # Patroni itself clones new members and forgets former ones, so there is no join and no leave.
  agent:
    role:
      http: {url: "http://$(POD_IP):8008/patroni"}
      rolePointer: /role
      termPointer: /timeline
      names: {primary: primary, replica: replica, "*": ""}
    # Commits need a primary and a synchronous standby among the other members.
    preDisruption:
      command:
      - sh
      - -ec
      - |
        api=http://$(echo "$POD_IP" | sed '/:/s/.*/[&]/'):8008
        others=$(curl -fsS "$api/cluster" | jq --arg me "$PATRONI_NAME" \
          '[.members[] | select(.name != $me and (.role == "leader" or .role == "quorum_standby" and .state == "streaming"))] | length')
        [ "$others" -ge 2 ] || { echo "fewer than two other members are in sync"; exit 1; }
    switchover:
      unless:
        http: {url: "http://$(POD_IP):8008/replica"}
      command:
      - sh
      - -ec
      - |
        api=http://$(echo "$POD_IP" | sed '/:/s/.*/[&]/'):8008
        # The new primary needs a standby at once. The old one takes seconds to become one.
        standbys=$(curl -fsS "$api/patroni" | jq '[.replication[]? | select(.sync_state == "quorum")] | length')
        [ "$standbys" -ge 2 ] || { echo "fewer than two standbys are in sync"; exit 1; }
        # No candidate: the standby that loses the race follows the winner at once, and otherwise a loop later.
        curl -sS --fail-with-body -u "$PATRONI_RESTAPI_USERNAME:$PATRONI_RESTAPI_PASSWORD" "$api/switchover" \
          -d "{\"leader\": \"$PATRONI_NAME\"}"
        # Patroni can hang if it is stopped while it demotes the member. The preStop hook waits for this command.
        until curl -fs "$api/replica" > /dev/null; do sleep 0.5; done
    # The member is the primary, or a synchronous standby that streams.
    postRestart:
      command:
      - sh
      - -ec
      - |
        api=http://$(echo "$POD_IP" | sed '/:/s/.*/[&]/'):8008
        by_hand="kubectl exec $PATRONI_NAME -n $STOWAGE_NAMESPACE -c postgresql -- patronictl -c /recipe/patroni.yaml reinit --force postgresql $PATRONI_NAME"
        curl -fs "$api/read-only-quorum" | jq '.role == "primary" or .replication_state == "streaming"' |
          grep -qx true || { echo "the standby is not in sync. After a change of the password, delete its pod. If its log says that WAL was removed or has diverged: $by_hand"; exit 1; }
  services:
    ports:
    - {name: postgresql, port: 5432}
    # Service postgresql-0-primary selects the primary, postgresql-0-client all ready members.
    client: {policy: Create, roles: [primary]}
  volumeClaimTemplates:
  - name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 10Gi}}
  template:
    metadata:
      # Patroni finds its members by these labels.
      labels: {application: patroni, cluster-name: postgresql}
      # This volume holds no data, so the rebalancer may move the member.
      annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp}
    spec:
      serviceAccountName: postgresql
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 101
        runAsGroup: 103
        fsGroup: 103
        # PostgreSQL refuses a data directory that the kubelet has made writable for the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: postgresql
        image: ghcr.io/zalando/spilo-17:4.0-p3
        # As process 1, this Patroni can deadlock in its handler of SIGCHLD.
        command: [dumb-init, --single-child, patroni, /recipe/patroni.yaml]
        env:
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: PGHOST, value: /tmp}
        - {name: PATRONI_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: PATRONI_KUBERNETES_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: PATRONI_POSTGRESQL_LISTEN, value: "$(POD_IP):5432"}
        - {name: PATRONI_POSTGRESQL_CONNECT_ADDRESS, value: "$(POD_IP):5432"}
        - {name: PATRONI_RESTAPI_LISTEN, value: "$(POD_IP):8008"}
        - {name: PATRONI_RESTAPI_CONNECT_ADDRESS, value: "$(POD_IP):8008"}
        - {name: PATRONI_RESTAPI_USERNAME, value: patroni}
        - {name: PATRONI_RESTAPI_PASSWORD, valueFrom: &password {secretKeyRef: {name: postgresql, key: password}}}
        - {name: PATRONI_SUPERUSER_PASSWORD, valueFrom: *password}
        - {name: PATRONI_REPLICATION_PASSWORD, valueFrom: *password}
        ports:
        - {name: postgresql, containerPort: 5432}
        - {name: patroni, containerPort: 8008}
        readinessProbe:
          httpGet: {path: /readiness, port: patroni}
          periodSeconds: 2
          timeoutSeconds: 5
        resources:
          requests: {cpu: 100m, memory: 512Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: recipe, mountPath: /recipe}
        - {name: tmp, mountPath: /tmp}
        - {name: shm, mountPath: /dev/shm}
      volumes:
      - {name: recipe, configMap: {name: postgresql}}
      - {name: tmp, emptyDir: {}}
      # Parallel queries need more than the 64 MiB that a container gets by default.
      - {name: shm, emptyDir: {medium: Memory}}

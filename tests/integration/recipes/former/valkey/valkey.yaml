# A former Valkey recipe, which can lose writes in a power loss. Tests update groups from it, and find that loss.
apiVersion: v1
kind: ConfigMap
metadata: {name: valkey}
data:
  valkey.conf: |
    # Every write is on disk before the reply. A primary without a replica refuses writes.
    appendonly yes
    appendfsync always
    save ""
    min-replicas-to-write 1
    repl-diskless-sync-delay 0
    # A replica that restarts from its AOF needs a full copy. The others continue from this backlog.
    repl-backlog-size 16mb
  functions.sh: |
    domain=$STOWAGE_PEERS_SERVICE.$STOWAGE_NAMESPACE.svc
    me=$POD_NAME.$domain
    server() { at=$1; shift; timeout 2 valkey-cli -e -h "$at" "$@"; }
    sentinel() { at=$1; shift; server "$at" -p 26379 sentinel "$@"; }
    field() { sed -n "/^$1\$/{n;p;}"; }
    role() { server "$1" role | head -n 1; }
    addresses() { getent ahosts "$domain" | cut -d' ' -f1 | sort -u; }
    # The primary of the newest epoch that any Sentinel knows. Empty if none answers.
    primary() {
      for address in $(addresses); do
        state=$(sentinel "$address" primary db 2>/dev/null) || continue
        echo "$(echo "$state" | field config-epoch) $(echo "$state" | field ip)"
      done | sort -n | tail -n 1 | cut -d' ' -f2
    }
  start-sentinel.sh: |
    . /recipe/functions.sh
    # Sentinel keeps its state in this file.
    if ! grep -qs '^sentinel monitor' sentinel.conf; then
      until primary=$(primary); [ -n "$primary" ]; do
        if [ "$STOWAGE_ORDINAL" = 0 ]; then primary=$me; mkdir -p appendonlydir; break; fi
        echo "waiting for another Sentinel"; sleep 1
      done
      cat > sentinel.conf <<END
    sentinel myid $(echo "$me" | sha1sum | cut -c1-40)
    sentinel resolve-hostnames yes
    sentinel announce-hostnames yes
    sentinel announce-ip $me
    sentinel monitor db $primary 6379 2
    sentinel auth-pass db $VALKEYCLI_AUTH
    sentinel down-after-milliseconds db 5000
    sentinel failover-timeout db 15000
    sentinel parallel-syncs db 5
    requirepass $VALKEYCLI_AUTH
    END
    fi
    exec valkey-server sentinel.conf --sentinel --bind "$POD_IP"
  start-valkey.sh: |
    . /recipe/functions.sh
    # A primary without its data would empty the replicas, so it waits for the failover.
    until primary=$(primary); [ -n "$primary" ] && { [ "$primary" != "$me" ] || [ -d appendonlydir ]; }; do
      echo "waiting for a primary"; sleep 1
    done
    {
      cat /recipe/valkey.conf
      echo "requirepass $VALKEYCLI_AUTH"
      echo "primaryauth $VALKEYCLI_AUTH"
      [ "$primary" = "$me" ] || echo "replicaof $primary 6379"
    } > valkey.conf
    exec valkey-server valkey.conf --bind "$POD_IP" --replica-announce-ip "$me"
---
apiVersion: stowage.dev/v1alpha1
kind: StatefulGroup
metadata: {name: valkey}
spec:
  replicas: 3
  consensus: {type: PrimaryReplica}
  roles:
  - {name: primary, updatePriority: 2, cardinality: One}
  - {name: replica, updatePriority: 1}
  roleProbe: {periodSeconds: 1}
  agent:
    role:
      names: {master: primary, slave: replica}
      command:
      - sh
      - -ec
      - |
        . /recipe/functions.sh
        role "$POD_IP" | grep .
        sentinel "$POD_IP" primary db | field config-epoch
    # The operator asks again after leave, when this member's Sentinel monitors nothing.
    preDisruption:
      command: [sh, -ec, '. /recipe/functions.sh; sentinel "${STOWAGE_LEADER_HOST:-$POD_IP}" ckquorum db']
    # COORDINATED pauses writes until the replica has them all. Another pod's Sentinel leads the failover,
    # because this pod is about to stop.
    switchover:
      command:
      - sh
      - -ec
      - |
        . /recipe/functions.sh
        [ "$(role "$POD_IP")" = master ] || exit 0
        sentinel "${STOWAGE_CANDIDATE_HOST:?no replica can take over}" failover db coordinated
        while sentinel "$STOWAGE_CANDIDATE_HOST" primary db | field flags | grep -q failover; do
          # Writes are paused until the replica reports its offset, which it would do only once a second.
          [ "$(role "$POD_IP")" != master ] || for address in $(addresses); do
            echo 'replconf getack *' | server "$address" --pipe > /dev/null || true
          done
          sleep 0.05
        done
        [ "$(role "$POD_IP")" = slave ] || { echo "Sentinel gave up the failover"; exit 1; }
    # The member has the data, and the Sentinels can use it in a failover.
    postRestart:
      command:
      - sh
      - -ec
      - |
        . /recipe/functions.sh
        primary=$(primary)
        [ "$primary" = "$me" ] && expected=master || expected="slave $primary 6379 connected"
        server "$POD_IP" role | tr '\n' ' ' | grep -q "^$expected " || { echo "the member is not in sync with $primary"; exit 1; }
        sentinel "$POD_IP" ckquorum db
        for address in $(addresses); do
          known=$(for kind in primary replicas sentinels; do sentinel "$address" $kind db; done) || continue
          usable=$(echo "$known" | field '\(ip\|flags\)' | grep -A1 -xF "$me" | grep -cxE 'master|slave|sentinel(,master_down)?' || true)
          [ "$address" = "$POD_IP" ] || [ "$usable" = 2 ] || { echo "the Sentinel at $address does not see $me"; exit 1; }
        done
    # Sentinels count every member that they have ever seen. Silence the member, then reset them one by one.
    leave:
      timeoutSeconds: 120
      command:
      - sh
      - -ec
      - |
        . /recipe/functions.sh
        [ "$(primary)" != "$STOWAGE_SUBJECT_HOST" ] || { echo "the member is still the primary"; exit 1; }
        sentinel "$STOWAGE_SUBJECT_HOST" remove db || true
        # Sentinels would undo REPLICAOF. Without the password the member stays detached.
        server "$STOWAGE_SUBJECT_HOST" config set replica-priority 0 primaryauth "" || true
        server "$STOWAGE_SUBJECT_HOST" client kill type primary || true
        knows() { { sentinel "$1" replicas db; sentinel "$1" sentinels db; } | grep -qxF "$STOWAGE_SUBJECT_HOST"; }
        set -- $STOWAGE_AVAILABLE_PEER_HOSTS
        for peer in $STOWAGE_PEER_HOSTS; do
          while knows "$peer"; do
            sentinel "$peer" reset db
            for count in num-other-sentinels num-slaves; do
              until [ "$(sentinel "$peer" primary db | field $count)" -ge $(($# - 1)) ]; do sleep 0.5; done
            done
          done
        done
  services:
    ports:
    - {name: valkey, port: 6379}
    - {name: sentinel, port: 26379}
    # Service valkey-0-primary selects the primary, valkey-0-client all ready members.
    client: {policy: Create, roles: [primary]}
  volumeClaimTemplates:
  - name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 1Gi}}
  template:
    spec:
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        seccompProfile: {type: RuntimeDefault}
      initContainers:
      # A sidecar: it starts before the server and stops after it.
      - name: sentinel
        image: &image valkey/valkey:9.1.0
        restartPolicy: Always
        command: [sh, -e, /recipe/start-sentinel.sh]
        workingDir: /data
        env: &env
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: VALKEYCLI_AUTH, valueFrom: {secretKeyRef: {name: valkey, key: password}}}
        ports:
        - {name: sentinel, containerPort: 26379}
        resources:
          requests: {cpu: 10m, memory: 32Mi}
        securityContext: &restricted
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts: &mounts
        - {name: data, mountPath: /data}
        - {name: recipe, mountPath: /recipe}
      containers:
      - name: valkey
        image: *image
        command: [sh, -e, /recipe/start-valkey.sh]
        workingDir: /data
        env: *env
        ports:
        - {name: valkey, containerPort: 6379}
        readinessProbe:
          exec: {command: [sh, -c, 'valkey-cli -e -h "$POD_IP" ping']}
          periodSeconds: 2
          timeoutSeconds: 5
        resources:
          requests: {cpu: 100m, memory: 256Mi}
        securityContext: *restricted
        volumeMounts: *mounts
      volumes:
      - {name: recipe, configMap: {name: valkey}}

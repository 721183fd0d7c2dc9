# Valkey in cluster mode: three shards, each with a primary and a replica. See README.md.
apiVersion: v1
kind: ConfigMap
metadata: {name: valkey-cluster}
data:
  valkey.conf: |
    appendonly yes
    repl-diskless-sync-delay 0
    cluster-enabled yes
    cluster-node-timeout 5000
    # The operator relies on each member staying in its shard.
    cluster-allow-replica-migration no
  member.sh: |
    set -eo pipefail
    domain=$STOWAGE_PEERS_SERVICE.$STOWAGE_NAMESPACE.svc
    fail() { echo "$*"; exit 1; }
    ask() { timeout 5 valkey-cli -e -h "$@" | tr -d '\r'; }
    has() { grep -qE "^($1)" <<< "$(ask "$POD_IP" info replication; ask "$POD_IP" cluster info)"; }
    has_slots() { [[ $(ask "$1" cluster nodes | grep myself) == *connected\ [0-9]* ]]; }
    addresses() { getent ahosts "$1" | cut -d' ' -f1 | sort -u; }
    # ids ADDRESS TEXT prints the ids of the nodes whose line in that member's CLUSTER NODES contains the text.
    ids() { ask "$1" cluster nodes | sed -n "/$2/s/ .*//p"; }
    # forget ADDRESS TEXT [ID-TO-KEEP] removes these nodes from the cluster.
    forget() { for id in $(ids "$1" "$2"); do [[ $id == "${3:-}" ]] || ask "$1" cluster forget "$id"; done; }
    move_slots() {
      # valkey-cli counts a member twice during a handshake with it, and then moves the wrong slots or hangs.
      for _ in {1..50}; do [[ $(ask "$POD_IP" cluster nodes) == *handshake* ]] || break; sleep 0.1; done
      # It can also hang if two shards move slots at once. After the timeout, the next call of the hook continues.
      timeout 30 valkey-cli --cluster "$@" --cluster-yes --cluster-use-atomic-slot-migration 2>&1 | tr -d '#' | sed -nE '$p;$!{/WARNING|ERR/p}'
    }

    # Records that this replica has all of its primary's data on its volume now.
    note_sync() {
      info=$(ask "$POD_IP" info replication persistence)
      [[ $info == *master_link_status:up* && $info == *aof_rewrite_in_progress:0* && $info == *aof_rewrite_scheduled:0* ]] &&
        echo "$(ids "$POD_IP" myself) $EPOCHSECONDS" > synced
    }
    # Valkey never promotes a replica that has not reached its primary since its start. This promotes it only if it was
    # still in sync when another member last heard from the primary, so that an empty or stale replica loses no writes.
    take_over_if_current() {
      [[ -s synced ]] && has master_link_down_since_seconds:-1 || return 0
      nodes=$(ask "$POD_IP" cluster nodes)
      read -r id _ _ primary_id _ <<< "$(grep myself <<< "$nodes")"
      read -r synced_id synced_at < synced
      witness=$(sed -nE 's/^\S+ (\S+):[0-9]+@\S+ master .* connected .*/\1/p' <<< "$nodes" | shuf -n 1)
      heard=$(ask "${witness:?}" cluster nodes | grep "^$primary_id .*,fail " | cut -d' ' -f6)
      if [[ $id == "$synced_id" ]] && ((heard > 0 && heard / 1000 <= synced_at + 10)); then ask "$POD_IP" cluster failover force; fi
    }

    start() {
      while sleep 5; do note_sync || (take_over_if_current) || true; done &
      # Members remember each other's addresses, so they would stay apart after all pods have been recreated.
      while sleep 5; do
        ask "$POD_IP" cluster nodes | sed -nE 's/^\S+ (\S*):[0-9]+@[0-9]+,([^, ]+).*(fail|disconnected).*/\2 \1/p' | while read -r host old; do
          if new=$(getent ahosts "$host" | sed -n '1s/ .*//p') && [[ $new != "$old" ]]; then ask "$POD_IP" cluster meet "$new" 6379; fi
        done || true
      done &
      # The password does not protect the cluster's bus, where any server could join and take slots. A certificate does.
      bus=()
      [[ ! -e /bus/tls.pem ]] || bus=(--tls-cluster yes --cluster-port 16379
        --tls-cert-file /bus/tls.pem --tls-key-file /bus/tls.pem --tls-ca-cert-file /bus/tls.pem)
      exec valkey-server /recipe/valkey.conf --requirepass "$VALKEYCLI_AUTH" --primaryauth "$VALKEYCLI_AUTH" "${bus[@]}" \
        --bind "$POD_IP" --cluster-announce-ip "$POD_IP" --cluster-announce-hostname "$POD_NAME.$domain"
    }
    role() {
      nodes=$(ask "$POD_IP" cluster nodes)
      read -r id _ flags _ _ _ epoch _ slots <<< "$(grep myself <<< "$nodes")"
      # An empty member that has not joined also reports itself as a primary.
      if [[ $flags == *slave* ]]; then echo "replica $epoch"
      elif [[ $slots || $nodes == *" $id "* ]]; then echo "primary $epoch"
      else echo none; fi
    }
    # A member that had no pod when its shard was removed still has slots or a primary that the cluster has forgotten.
    reset_if_forgotten() {
      read -r id _ _ primary_id _ _ _ _ slots <<< "$(ask "$POD_IP" cluster nodes | grep myself)"
      [[ $slots || ${primary_id:--} != - ]] || return 0
      known=$(ids "${STOWAGE_OTHER_SHARD_IPS%% *}" "^\($id\|$primary_id\)")
      # A primary refuses this command while it has keys.
      [[ $known ]] || ask "$POD_IP" cluster reset hard
    }
    join() {
      [[ $STOWAGE_NEW_SHARD != true || ! $STOWAGE_OTHER_SHARD_IPS ]] || reset_if_forgotten
      role=$(role) primary=$STOWAGE_LEADER_IP
      if [[ $role == none && ! $primary ]] && ((STOWAGE_SHARD >= STOWAGE_DESIRED_SHARDS)); then return; fi
      [[ $role != none || $STOWAGE_SHARD == 0 || $STOWAGE_OTHER_SHARD_IPS ]] || fail "waiting for another shard"
      for ip in $STOWAGE_OTHER_SHARD_IPS $STOWAGE_LEADER_IP; do ask "$POD_IP" cluster meet "$ip" 6379 > /dev/null; done
      [[ $primary || $STOWAGE_NEW_SHARD != true ]] || primary=$STOWAGE_GROUP-$STOWAGE_SHARD-0.$domain
      if [[ $role == primary* || $primary == "$STOWAGE_HOST" ]]; then return; fi
      if [[ $STOWAGE_BOOTSTRAP == true && $STOWAGE_ORDINAL == 0 && ! $primary ]]; then
        ask "$POD_IP" cluster addslotsrange $((16384 * STOWAGE_SHARD / STOWAGE_DESIRED_SHARDS)) \
          $((16384 * (STOWAGE_SHARD + 1) / STOWAGE_DESIRED_SHARDS - 1))
        return
      fi
      primary_id=$(ids "${primary:?the shard has no primary}" myself)
      [[ $role != none ]] || ask "$POD_IP" cluster replicate "$primary_id"
      has master_link_status:up || fail "waiting for the primary's data"
      # If this member has lost its volume, the cluster still knows its former id.
      own_id=$(ids "$POD_IP" myself)
      forget "$primary" ",$STOWAGE_HOST" "$own_id"
      # A new shard gets its slots only now that it has a replica. valkey-cli exits with 0 even if a move fails.
      [[ $STOWAGE_NEW_SHARD == true ]] || return 0
      [[ $(ask "$primary" cluster info) == *cluster_state:ok* ]] || fail "the new primary would still refuse writes"
      if ! has_slots "$primary"; then
        # Functions do not move with the slots.
        timeout 30 valkey-cli -e -D '' -h "${STOWAGE_OTHER_SHARD_IPS%% *}" function dump | ask "$primary" -X DUMP function restore DUMP replace
        move_slots reshard "$POD_IP" 6379 --cluster-from all --cluster-to "$primary_id" --cluster-slots $((16384 / STOWAGE_DESIRED_SHARDS))
      fi
      result=$(move_slots rebalance "$POD_IP" 6379) && [[ $result == *'No rebalancing needed'* ]] && has_slots "$primary" ||
        fail "the slots are not balanced yet: $result"
    }
    post_restart() {
      role=$(role)
      if [[ $role == none ]]; then
        [[ $STOWAGE_NEW_SHARD == true ]] || ((STOWAGE_SHARD >= STOWAGE_DESIRED_SHARDS)) ||
          fail "the volume is empty. Run: kubectl stowage replace $POD_NAME -n $STOWAGE_NAMESPACE"
        return
      fi
      has 'role:master|master_link_status:up' ||
        fail "the replica is not in sync. If its primary is lost for good and you accept losing the writes that the replica has missed, run in $POD_NAME: valkey-cli -h $POD_IP cluster failover force"
      note_sync || true
      has cluster_state:ok || echo "outage: some slots have no primary, or this member reaches too few primaries"
    }
    switchover() {
      has role:slave || ask "${STOWAGE_CANDIDATE_IP:?no replica can take over}" cluster failover
      until has role:slave; do sleep 0.1; done
    }
    leave() { forget "${STOWAGE_LEADER_IP:?the shard has no primary}" ",$STOWAGE_SUBJECT_HOST"; }
    remove_shard() {
      ((STOWAGE_DESIRED_SHARDS >= 3)) || fail "a failover needs a majority of the primaries, so keep at least three shards"
      owner=$(ids "${STOWAGE_OTHER_SHARD_IPS%% *}" "\.$domain.*connected [0-9]")
      [[ ! $owner ]] || move_slots rebalance "$POD_IP" 6379 --cluster-weight "$owner=0"
      sleep 5  # Meanwhile the members redirect clients that have not noticed the move.
      for ip in $STOWAGE_OTHER_SHARD_IPS $POD_IP; do
        owner=$(ids "$ip" "\.$domain.*connected [0-9]")
        [[ ! $owner ]] || fail "the shard still has slots"
      done
      # A replica that has not heard of this yet would meet the members again after their reset.
      # The addresses are looked up now, because a pod may have been recreated since this hook began.
      members=$(addresses "$STOWAGE_GROUP_HOST")
      ours=$(addresses "$domain")
      for ip in $members; do grep -qxF "$ip" <<< "$ours" || forget "$ip" "\.$domain"; done
      # The volumes may be used again. A primary refuses this command while it has keys.
      for ip in $ours; do ask "$ip" cluster reset hard; done
    }
    "$1"
---
apiVersion: stowage.dev/v1alpha1
kind: StatefulGroup
metadata: {name: valkey-cluster}
spec:
  shards: 3
  replicas: 2
  shardScaleInPolicy: Allow
  consensus: {type: PrimaryReplica}
  roles: [{name: primary, updatePriority: 2, cardinality: One}, {name: replica, updatePriority: 1}]
  roleProbe: {periodSeconds: 5}
  agent:
    role: {command: [bash, /recipe/member.sh, role], names: {primary: primary, replica: replica, none: ""}}
    join: {command: [bash, /recipe/member.sh, join], timeoutSeconds: 3600}
    postRestart: {command: [bash, /recipe/member.sh, post_restart]}
    switchover: {command: [bash, /recipe/member.sh, switchover], timeoutSeconds: 10}
    leave: {command: [bash, /recipe/member.sh, leave]}
    removeShard: {command: [bash, /recipe/member.sh, remove_shard], timeoutSeconds: 3600}
  services: {ports: [{name: valkey, port: 6379}], group: {policy: Create}}
  volumeClaimTemplates:
  - {name: data, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
  template:
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 999, runAsGroup: 999, fsGroup: 999, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: valkey
        image: docker.io/valkey/valkey:9.1.2
        command: [bash, /recipe/member.sh, start]
        workingDir: /data
        env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: VALKEYCLI_AUTH, valueFrom: {secretKeyRef: {name: valkey-cluster, key: password}}}
        readinessProbe: {exec: {command: [sh, -c, 'valkey-cli -e -h "$POD_IP" ping']}, periodSeconds: 5, timeoutSeconds: 5}
        resources: {requests: {cpu: 100m, memory: 256Mi}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts: [{name: data, mountPath: /data}, {name: recipe, mountPath: /recipe}, {name: bus, mountPath: /bus}]
      volumes:
      - {name: recipe, configMap: {name: valkey-cluster}}
      - {name: bus, secret: {secretName: valkey-cluster-bus, optional: true}}

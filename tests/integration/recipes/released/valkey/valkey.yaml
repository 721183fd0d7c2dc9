# Valkey with Sentinel: one primary and two replicas. See README.md.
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
    # guard.sh recognises a frozen primary by its silence.
    repl-ping-replica-period 1
    # A replica that restarts from its AOF needs a full copy. The others continue from this backlog.
    repl-backlog-size 16mb
  functions.sh: |
    domain=$STOWAGE_PEERS_SERVICE.$STOWAGE_NAMESPACE.svc
    me=$POD_NAME.$domain
    by_hand="If the primary's data cannot return and no failover follows, choose the replica with the most data:"
    by_hand="$by_hand kubectl exec REPLICA -n $STOWAGE_NAMESPACE -c valkey -- sh /recipe/promote.sh"
    server() { at=$1; shift; timeout 2 valkey-cli -e -h "$at" "$@"; }
    sentinel() { at=$1; shift; server "$at" -p 26379 sentinel "$@"; }
    field() { sed -n "/^$1\$/{n;p;}"; }
    role() { server "$1" role | head -n 1; }
    addresses() { getent ahosts "$domain" | cut -d' ' -f1 | sort -u; }
    # "EPOCH OTHER-SENTINELS PRIMARY" from each Sentinel that knows a primary, and "none" from each other one that answers.
    opinions() {
      for address in $(addresses); do
        # During a failover only the second command names the new primary.
        state=$(printf 'sentinel primary db\nsentinel get-primary-addr-by-name db\n' | server "$address" -p 26379 2>/dev/null) || true
        case $state in
          *config-epoch*) echo "$state" | sed -n '/^config-epoch$/{n;h;};/^num-other-sentinels$/{n;H;};${x;p;}' | tr '\n' ' '
            echo "$state" | tail -n 2 | head -n 1 ;;
          *'No such'*) echo none ;;
        esac
      done
    }
    # The primary of the newest epoch. Empty if no Sentinel knows one.
    primary() { opinions | grep -v 'none$' | sort -n | tail -n 1 | cut -d' ' -f3; }
    # The passwords that a server or a Sentinel accepts.
    passwords() {
      echo "requirepass $VALKEYCLI_AUTH"
      [ -z "${OTHER_PASSWORD:-}" ] || echo "user default on >$VALKEYCLI_AUTH >$OTHER_PASSWORD ~* &* +@all"
    }
  start-sentinel.sh: |
    . /recipe/functions.sh
    # Sentinel keeps its state in this file. The passwords and the namespace may have changed since the last start.
    [ -s sentinel.conf ] || cat > sentinel.conf <<END
    sentinel myid $(echo "$me" | sha1sum | cut -c1-40)
    sentinel resolve-hostnames yes
    sentinel announce-hostnames yes
    sentinel announce-ip $me
    END
    {
      sed -E "/^(requirepass|user default|sentinel auth-pass) /d; s/\.[^ .]+\.[^ .]+\.svc/.$domain/" sentinel.conf
      ! grep -q '^sentinel monitor' sentinel.conf || echo "sentinel auth-pass db $VALKEYCLI_AUTH"
      passwords
    } > sentinel.next
    sync sentinel.next
    mv sentinel.next sentinel.conf
    exec valkey-server sentinel.conf --sentinel --bind "$POD_IP"
  start-valkey.sh: |
    . /recipe/functions.sh
    # The role hook reports this file, so the group's conditions show it.
    wait_for() { echo "waiting for $*" | tee waiting; return 1; }
    promotable() { for address in $(addresses); do server "$address" info replication 2>/dev/null || true; done | grep -c '^slave_priority:[1-9]'; }
    patience=$(($(date +%s) + 45)) configured=''
    trap 'exit 0' TERM
    find_primary() {
      opinions > opinions
      answers=$(grep -c . opinions) informed=$(grep -vc 'none$' opinions)
      others=$(grep -v 'none$' opinions | cut -d' ' -f2 | sort -n | tail -n 1)
      primary=$(grep -v 'none$' opinions | sort -n | tail -n 1 | cut -d' ' -f3)
      if [ -z "$primary" ]; then
        # Member 0 may have lost its volume. It starts an empty primary only if no other member has ever had one.
        [ "$STOWAGE_ORDINAL" = 0 ] && [ "$answers" -ge 2 ] && [ "$answers" = "$(addresses | wc -l)" ] ||
          wait_for "a Sentinel that knows the primary and accepts the password" || return
        primary=$me
        mkdir -p appendonlydir
      else
        # A minority may have missed the last failover.
        [ $((2 * informed)) -gt $((others + 1)) ] || [ "$answers" -gt "$others" ] ||
          wait_for "a majority of the Sentinels: start the other members, or check that they accept this pod's password" || return
      fi
      # With the quorum 99 a Sentinel votes, but starts no failover: it knows no replica yet.
      sentinel "$POD_IP" primary db > /dev/null 2>&1 || { configured=''; sentinel "$POD_IP" monitor db "$primary" 6379 99; } || return
      # Only once: auth-pass drops the Sentinel's connections, and it could then lead no failover.
      [ "$configured" ] ||
        sentinel "$POD_IP" set db auth-pass "$VALKEYCLI_AUTH" down-after-milliseconds 5000 failover-timeout 15000 parallel-syncs 5 || return
      configured=yes
      [ "$primary" = "$me" ] || return 0
      # A primary without its data would empty the replicas.
      [ -d appendonlydir ] || wait_for "a failover, because this primary has lost its data. $by_hand" || return
      # Its volume may also have lost the last writes. While all replicas are in sync, one of them has these.
      [ "${others:-0}" = 0 ] || [ "$(promotable)" -lt "$others" ] || [ "$(date +%s)" -gt $patience ] || wait_for "a failover after this primary's restart"
    }
    until find_primary; do sleep 0.5; done
    [ "$(sentinel "$POD_IP" primary db | field quorum)" != 99 ] || sentinel "$POD_IP" set db quorum 2
    rm -f waiting opinions
    {
      cat /recipe/valkey.conf
      passwords
      # guard.sh raises the priority and sets primaryauth.
      echo "replica-priority 0"
      [ "$primary" = "$me" ] || echo "replicaof $primary 6379"
    } > valkey.conf
    sh /recipe/guard.sh "$primary" &
    exec valkey-server valkey.conf --bind "$POD_IP" --replica-announce-ip "$me"
  promote.sh: |
    # Lets the Sentinels promote this replica, and so gives up the writes that it lacks.
    valkey-cli -e -h "$POD_IP" config set replica-priority 100
  guard.sh: |
    # Runs beside the server, and closes two gaps of Sentinel:
    # - Sentinel promotes replicas that have missed writes. Such a replica gets the priority 0, which means "never".
    # - A primary that returns during its failover gets writes acknowledged by the replicas that still follow it.
    #   So a replica detaches from a silent primary, and stays away until the Sentinels have decided.
    . /recipe/functions.sh
    following=$1 priority=0 attached=no uptime=0
    # Only changes are sent, so that the hook leave or a person can overrule the guard.
    prioritize() { [ $priority = "$1" ] || { server "$POD_IP" config set replica-priority "$1" > /dev/null && priority=$1; }; }
    attach() { [ $attached = yes ] || { server "$POD_IP" config set primaryauth "$VALKEYCLI_AUTH" > /dev/null && attached=yes; }; }
    detach() {
      [ $attached = no ] || { server "$POD_IP" config set primaryauth "" > /dev/null && attached=no; }
      [ "$link" = down ] || server "$POD_IP" client kill type primary > /dev/null
    }
    leads() { timeout 1 valkey-cli -h "$1" role 2>/dev/null | grep -qx master; }
    # doubts SENTINEL PRIMARY
    doubts() { sentinel "$1" primary db 2>/dev/null | field '\(ip\|flags\)' | grep -A1 -xF "$2" | grep -qE '_down|failover'; }
    confirmed() {
      ! doubts "$POD_IP" "$1" && leads "$1" || return
      for address in $(addresses); do ! doubts "$address" "$1" || return; done
      [ "$(primary)" = "$1" ]
    }
    # A failover moves only the replicas that Sentinel knew by then.
    follow_sentinel() {
      named=$(sentinel "$POD_IP" get-primary-addr-by-name db 2>/dev/null | head -n 1)
      [ -n "$named" ] && [ "$named" != "$following" ] && [ "$named" != "$me" ] && confirmed "$named" || return
      prioritize 0
      server "$POD_IP" replicaof "$named" 6379
    }
    while :; do
      pause=0.2 host='' link=down silent=0 before=$uptime
      info=$(server "$POD_IP" info server replication 2>/dev/null) || { sleep $pause; continue; }
      eval "$(echo "$info" | sed -nE 's/^master_host:([-.:[:alnum:]]+).*/host=\1/p; s/^master_link_status:up.*/link=up/p
        s/^master_last_io_seconds_ago:([0-9]+).*/silent=\1/p; s/^uptime_in_seconds:([0-9]+).*/uptime=\1/p')"
      if [ -z "$host" ]; then
        # When a primary is demoted, its data may have diverged.
        following=$me pause=1
        attach; prioritize 0
      elif [ "$host" != "$following" ]; then
        following=$host
        attach
      elif [ $link = up ] && [ $priority != 0 ] && [ $((uptime - before)) -gt 10 ] && [ "${settled:-}" ]; then
        # The node was frozen, and the link only seems to be up.
        prioritize 0; detach
      elif [ $link = up ]; then
        if [ $silent -lt 2 ] || leads "$following"; then attach; prioritize 100; pause=1; else detach; fi
      elif confirmed "$following"; then
        prioritize 0; attach
      else
        detach
      fi
      [ -z "$host" ] || [ $((uptime / 5)) = $((before / 5)) ] || follow_sentinel
      [ $pause = 1 ] && settled=yes || settled=''
      if [ -n "$host" ] && [ $link = down ] && [ $priority = 0 ] && doubts "$POD_IP" "$following"; then
        echo "waiting for the primary ${following%%.*}, which may have writes that this member lacks. $by_hand" > waiting
      elif [ -e waiting ]; then
        rm waiting
      fi
      sleep $pause
    done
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
        [ ! -s waiting ] || { cat waiting; exit 1; }
        role=$(role "$POD_IP" | grep .)
        set -- $(sentinel "$POD_IP" primary db | field '\(ip\|config-epoch\)')
        # A primary that Sentinel has replaced must not report the epoch of its successor.
        if [ "$role" = master ] && [ "${1:-}" != "$me" ]; then echo "$role"; else echo "$role ${2:-}"; fi
    # Writes need a primary and a replica among the other members. The primary is asked, because the operator asks
    # again after leave, when this member's Sentinel monitors nothing.
    preDisruption:
      command:
      - sh
      - -ec
      - |
        . /recipe/functions.sh
        sentinel "${STOWAGE_LEADER_HOST:?no member is the primary}" ckquorum db
        others=$(server "$STOWAGE_LEADER_HOST" info replication | grep -vF "ip=$me," | grep -cE 'state=online.*lag=[0-3][^0-9]' || true)
        [ "$STOWAGE_LEADER_HOST" = "$me" ] || others=$((others + 1))
        set -- $STOWAGE_PEERS
        [ $# -ge 2 ] || [ "$STOWAGE_LEAVING" != true ] || { echo "a primary without a replica refuses writes: keep at least two members"; exit 1; }
        [ "$others" -ge 2 ] || [ "$others" -ge $# ] || { echo "fewer than two other members are in sync"; exit 1; }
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
        addresses=$(addresses) resumed=''
        while sentinel "$STOWAGE_CANDIDATE_HOST" primary db | grep -q failover_in_progress; do
          case $resumed$(server "$POD_IP" info replication) in
            yes*) sleep 0.2 ;;
            # Writes are paused until the replica reports its offset, which it would do only once a second.
            *waiting-for-sync*) for address in $addresses; do echo 'replconf getack *' | server "$address" --pipe > /dev/null || true; done ;;
            # Sentinel would notice the new primary up to a second later. Until then clients would hang here.
            *role:slave*no-failover*) server "$POD_IP" client unpause; resumed=yes ;;
            *) sleep 0.01 ;;
          esac
        done
        [ "$(role "$POD_IP")" = slave ] || { echo "Sentinel gave up the failover"; exit 1; }
        # The loop can miss its moment. A paused replica would acknowledge no write for up to failover-timeout.
        server "$POD_IP" client unpause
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
        [ "$primary" = "$me" ] || ! server "$POD_IP" config get replica-priority | grep -qx 0 || { echo "the member cannot be promoted"; exit 1; }
        sentinel "$POD_IP" ckquorum db
        for address in $(addresses); do
          known=$(for kind in primary replicas sentinels; do sentinel "$address" $kind db; done) || continue
          # The flag master_down can outlast the outage by far.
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
        detach() {
          server "$STOWAGE_SUBJECT_HOST" config set replica-priority 0 primaryauth "" || true
          server "$STOWAGE_SUBJECT_HOST" client kill type primary || true
        }
        detach
        knows() { { sentinel "$1" replicas db; sentinel "$1" sentinels db; } | grep -qxF "$STOWAGE_SUBJECT_HOST"; }
        set -- $STOWAGE_AVAILABLE_PEER_HOSTS
        for peer in $STOWAGE_PEER_HOSTS; do
          while knows "$peer"; do
            # Its guard attaches the member again if the primary restarts.
            detach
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
        # Accepted, too, while you change the password.
        - {name: OTHER_PASSWORD, valueFrom: {secretKeyRef: {name: valkey, key: other-password, optional: true}}}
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
        # A replica is ready unless guard.sh knows that it has missed writes. So it stays ready during a failover.
        readinessProbe:
          exec:
            command:
            - sh
            - -ec
            - |
              [ "$(valkey-cli -h "$POD_IP" info persistence replication | grep -cE '^(loading:0|role:master|slave_priority:[1-9])')" = 2 ]
          periodSeconds: 2
          timeoutSeconds: 5
        resources:
          requests: {cpu: 100m, memory: 256Mi}
        securityContext: *restricted
        volumeMounts: *mounts
      volumes:
      - {name: recipe, configMap: {name: valkey}}

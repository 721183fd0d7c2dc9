# A ZooKeeper ensemble of three members that can grow and shrink. See README.md.
apiVersion: v1
kind: ConfigMap
metadata: {name: zookeeper}
data:
  zoo.cfg: |
    dataDir=/data
    tickTime=2000
    initLimit=10
    syncLimit=5
    autopurge.purgeInterval=1
    standaloneEnabled=false
    reconfigEnabled=true
    admin.enableServer=false
    4lw.commands.whitelist=conf,mntr,srvr
  functions.sh: |
    domain=$STOWAGE_PEERS_SERVICE.$STOWAGE_NAMESPACE.svc
    # entry ORDINAL: the member's line in the configuration.
    entry() { local host=${POD_NAME%-*}-$1.$domain; echo "server.$(($1 + 1))=$host:2888:3888:participant;$host:2181"; }
    ask() { timeout 2 bash -c 'exec 3<>"/dev/tcp/$0/2181" && echo "$1" >&3 && cat <&3' "$1" "$2" 2>/dev/null; }
    in_sync() { ask "$1" mntr | grep -q '^zk_peer_state.*broadcast$'; }
    leader() {
      for address in $(getent ahosts "$domain" | cut -d' ' -f1 | sort -u); do
        if ask "$address" srvr | grep -qx 'Mode: leader'; then echo "$address"; return; fi
      done
      echo "no member leads" >&2; return 1
    }
    # Ask the leader: a member that has not joined yet also lists itself.
    voters() { local at; at=$(leader) && ask "$at" conf | grep '^server\..*:participant'; }
    # zkCli.sh reports no failure of a command from its input, so callers check the result.
    reconfig() {
      local at; at=$(leader)
      [[ $at != *:* ]] || at=[$at]:2181
      printf 'addauth digest super:%s\nreconfig %s\nquit\n' "$PASSWORD" "$*" | zkCli.sh -server "$at" 2>&1 | grep -vE 'INFO|Watch|WATCH|Exiting|^$' | tail -n 5
    }
  start.sh: |
    . /recipe/functions.sh
    # ZooKeeper listens on the address of its name.
    until getent ahosts "$POD_NAME.$domain" | grep -q "^$POD_IP "; do echo "waiting for DNS"; sleep 1; done
    mkdir -p /data/conf
    echo $((STOWAGE_ORDINAL + 1)) > /data/myid
    # ZooKeeper keeps the members in a file that it names in zoo.cfg.
    if ! members=$(grep -s '^dynamicConfigFile=' /data/conf/zoo.cfg); then
      # A member that has lost its volume must not vote before a leader is elected: it could elect one that lacks writes.
      # The hook join writes /data/bootstrap if the ensemble has never served.
      until known=$(voters); do
        if [ "$STOWAGE_ORDINAL" -lt 3 ] && [ -e /data/bootstrap ]; then known=$(entry 0; entry 1; entry 2); break; fi
        sleep 1
      done
      { echo "$known" | grep -v "^server\.$((STOWAGE_ORDINAL + 1))="; entry "$STOWAGE_ORDINAL"; } > /data/conf/first.dynamic
      members=dynamicConfigFile=/data/conf/first.dynamic
    fi
    { cat /recipe/zoo.cfg; echo "$members"; } > /data/conf/next.cfg
    sync /data/myid /data/conf/*
    mv /data/conf/next.cfg /data/conf/zoo.cfg
    digest=$(printf 'super:%s' "$PASSWORD" | openssl sha1 -binary | base64)
    # A new pod has a new address, so Java must not cache names for long.
    export SERVER_JVMFLAGS="-Dzookeeper.DigestAuthenticationProvider.superDigest=super:$digest
      -Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1"
    exec zkServer.sh start-foreground /data/conf/zoo.cfg
---
apiVersion: stowage.dev/v1alpha1
kind: StatefulGroup
metadata: {name: zookeeper}
spec:
  replicas: 3
  roleProbe: {periodSeconds: 2}
  # ZooKeeper has no command for a switchover. The leader is still updated last.
  agent:
    resources:
      requests: {cpu: 10m, memory: 32Mi}
      limits: {memory: 512Mi}  # join and leave start a JVM
    role:
      names: {leader: leader, follower: follower, "*": ""}
      command:
      - bash
      - -ec
      - |
        . /recipe/functions.sh
        [ -e /data/conf/zoo.cfg ] || {
          echo "this member has no data, and waits for a leader. Only if no majority has data any more:" \
            "kubectl exec $POD_NAME -n $STOWAGE_NAMESPACE -c zookeeper -- touch /data/bootstrap"
          exit 1
        }
        mode=$(ask "$POD_IP" srvr | sed -n 's/^Mode: //p')
        echo "${mode:-none} $(cat /data/version-2/currentEpoch)"
    # The other voters must form a quorum without this member.
    preDisruption:
      command:
      - bash
      - -ec
      - |
        . /recipe/functions.sh
        all=$(voters)
        size=0 others=0
        for host in $(echo "$all" | cut -d= -f2 | cut -d: -f1); do
          [ "$host" = "$STOWAGE_SUBJECT_HOST" ] && [ "$STOWAGE_LEAVING" = true ] || size=$((size + 1))
          if [ "$host" != "$STOWAGE_SUBJECT_HOST" ] && in_sync "$host"; then others=$((others + 1)); fi
        done
        [ "$others" -gt $((size / 2)) ] || { echo "only $others other voters of $size are in sync"; exit 1; }
    postRestart:
      command: [bash, -ec, '. /recipe/functions.sh; in_sync "$POD_IP" || { echo "the member is not in sync"; exit 1; }']
    join:
      command:
      - bash
      - -ec
      - |
        . /recipe/functions.sh
        [ "$STOWAGE_BOOTSTRAP" = false ] || touch /data/bootstrap
        joined() { voters | grep -q "^server\.$((STOWAGE_ORDINAL + 1))="; }
        in_sync "$POD_IP" || { echo "the member is not in sync"; exit 1; }
        joined || { reconfig -add "$(entry "$STOWAGE_ORDINAL")"; joined; }
    leave:
      command:
      - bash
      - -ec
      - |
        . /recipe/functions.sh
        id=$((STOWAGE_SUBJECT_ORDINAL + 1))
        left() { all=$(voters) && ! echo "$all" | grep -q "^server\.$id="; }
        left || { reconfig -remove "$id"; left; }
  services:
    ports:
    - {name: client, port: 2181}
    # Service zookeeper-0-client selects all ready members.
    client: {policy: Create}
  volumeClaimTemplates:
  - name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 5Gi}}
  template:
    metadata:
      # This volume holds no data, so the rebalancer may move the member.
      annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp}
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: zookeeper
        image: zookeeper:3.8.6
        command: [bash, -e, /recipe/start.sh]
        env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: PASSWORD, valueFrom: {secretKeyRef: {name: zookeeper, key: password}}}
        ports:
        - {name: client, containerPort: 2181}
        - {name: quorum, containerPort: 2888}
        - {name: election, containerPort: 3888}
        readinessProbe:
          exec: {command: [bash, -c, '. /recipe/functions.sh; in_sync "$POD_IP"']}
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
      volumes:
      - {name: recipe, configMap: {name: zookeeper}}
      - {name: tmp, emptyDir: {}}

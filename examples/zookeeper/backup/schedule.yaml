# Generated from examples/zookeeper/src/backup/schedule.yaml.in by scripts/recipes.py.
# Dumps the group every night.
apiVersion: v1
kind: ConfigMap
metadata:
  name: zookeeper-backup
  labels: {stowage.dev/backup-of: zookeeper}
data:
  dumps.sh: |
    # Manages the dumps in $BACKUP_DIR. A dump gets its name, such as 20260131T020000Z.rdb, only when it is complete.
    # The file .group names the group whose dumps these are. Older claims get that file with their next dump.

    dump_error() {
      printf 'error: %s\n' "$*" >&2
      exit 1
    }

    # list_dumps SUFFIX prints the names of the complete dumps, newest first. Files with other names are left alone.
    list_dumps() (
      for path in "$BACKUP_DIR"/[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]T[0-9][0-9][0-9][0-9][0-9][0-9]Z."$1"; do
        [ ! -f "$path" ] || echo "${path##*/}"
      done | sort -r
    )

    # protect_former_database SUFFIX NEW-DUMP creates TIME.keep for the previous dump if that came from another database.
    # Otherwise the dumps of a group that was recreated without its data would gradually replace all good ones.
    protect_former_database() (
      previous=$(sed -n 1p "$BACKUP_DIR/.identity" 2>/dev/null) || true
      if [ ! -s "$2.identity" ] || [ ! -f "$BACKUP_DIR/$previous" ] || grep -qxFf "$2.identity" "$BACKUP_DIR/.identity"; then
        # Only the size can tell if the same database has been emptied, or if a dump has no identity, as uploaded ones do.
        previous=$(list_dumps "$1" | sed -n 1p)
        [ -n "$previous" ] && [ "$(wc -c < "$BACKUP_DIR/$previous")" -gt $((2 * $(wc -c < "$2"))) ] || exit 0
      fi
      touch "$BACKUP_DIR/${previous%%.*}.keep"
      echo "warning: the database seems to have been recreated or emptied, so $previous is kept until you delete ${previous%%.*}.keep," \
        "or until three newer dumps are protected"
    )

    # At most three dumps are protected, because a group that is recreated every day would otherwise fill the claim.
    unprotected_dumps() (
      protected=0
      for name in $(list_dumps "$1"); do
        if [ $protected -lt 3 ] && [ -e "$BACKUP_DIR/${name%%.*}.keep" ]; then protected=$((protected + 1)); else echo "$name"; fi
      done
    )

    # require_dumps_of GROUP ADVICE
    require_dumps_of() {
      [ -n "$1" ] && [ -e "$BACKUP_DIR/.group" ] || return 0
      owner=$(cat "$BACKUP_DIR/.group") || exit 1
      [ "$owner" = "$1" ] || dump_error "the claim has the dumps of the group $owner, not of $1. $2"
    }

    # take_dump SUFFIX FUNCTION [SERVICE] calls FUNCTION FILE, which must write and verify a dump. It may put temporary files
    # beside FILE. It should also write FILE.identity: two dumps come from the same database if these files have a line in
    # common. SERVICE is the source of the dump. Its name, such as shop-0-primary, tells the group.
    # Do not call take_dump in a condition or before || or &&, because the shell ignores set -e there.
    take_dump() (
      set -e
      case ${KEEP:-} in
        '' | 0* | *[!0-9]* | ??????*) dump_error "KEEP must be a number from 1 to 99999, but it is \"${KEEP:-}\"" ;;
      esac
      [ -d "${BACKUP_DIR:-}" ] || dump_error "BACKUP_DIR must be a directory, but it is \"${BACKUP_DIR:-}\""
      # The CronJob's concurrencyPolicy does not apply to Jobs that are created by hand.
      exec 9>> "$BACKUP_DIR/.lock"
      flock 9
      group=$(echo "${3:-}" | sed -nE 's/^([a-z0-9-]+)-[0-9]+-(primary|peers)(\..*)?$/\1/p')
      require_dumps_of "$group" "Give each group its own claim."
      partial=$BACKUP_DIR/.partial
      rm -rf "$partial"
      trap 'rm -rf "$partial"' EXIT
      mkdir "$partial"

      while name=$(date -u +%Y%m%dT%H%M%SZ).$1 && [ -e "$BACKUP_DIR/$name" ]; do sleep 1; done
      ("$2" "$partial/$name") 9>&-
      [ -s "$partial/$name" ] || dump_error "the dump is empty"
      sync "$partial/$name"
      if [ -n "$group" ]; then
        echo "$group" > "$partial/.group"
        sync "$partial/.group"
        mv -f "$partial/.group" "$BACKUP_DIR"
      fi
      protect_former_database "$1" "$partial/$name"
      mv "$partial/$name" "$BACKUP_DIR/$name"
      if [ -s "$partial/$name.identity" ]; then
        echo "$name" | cat - "$partial/$name.identity" > "$partial/.identity"
        mv -f "$partial/.identity" "$BACKUP_DIR"
      fi
      sync "$BACKUP_DIR"
      echo "wrote $name"

      # The new dump is always kept, even if a wrong clock has given later names to older dumps.
      for old in $(unprotected_dumps "$1" | grep -vxF "$name" | tail -n "+$KEEP"); do
        rm -f "$BACKUP_DIR/$old" "$BACKUP_DIR/${old%%.*}.keep"
        echo "deleted $old"
      done
    )

    # chosen_dump SUFFIX prints the path of the dump that $DUMP names, or else of the newest one.
    chosen_dump() (
      require_dumps_of "${SOURCE_GROUP:-}" "If you want that group's data, set SOURCE_GROUP to its name."
      [ -z "${SOURCE_GROUP:-}" ] || [ -e "$BACKUP_DIR/.group" ] ||
        echo "warning: the claim does not name its group, so check that the restored data is that of $SOURCE_GROUP" >&2
      name=${DUMP:-$(list_dumps "$1" | sed -n 1p)}
      [ -n "$name" ] || dump_error "$BACKUP_DIR has no dump named TIME.$1. To restore a file with another name, set DUMP."
      path=$BACKUP_DIR/${name#"$BACKUP_DIR"/}
      if [ ! -f "$path" ] || [ ! -s "$path" ]; then
        dump_error "$path is missing or empty. The dumps are: $(list_dumps "$1" | tr '\n' ' ')"
      fi
      printf '%s\n' "$path"
    )
  tools.sh: |
    # Whatever only reads the data accepts nodes of up to 512 MiB, because the members may allow more than the default of 1 MiB.
    large_nodes=-Djute.maxbuffer=536870912

    # zookeeper_tool CLASS ARGUMENT... runs one of ZooKeeper's tools. Not every distribution has start scripts for them.
    zookeeper_tool() (
      set +eu
      ZOOBINDIR=$(dirname "$(command -v zkServer.sh)")
      . "$ZOOBINDIR/zkEnv.sh"
      exec "$JAVA" -Xmx"${ZK_SERVER_HEAP:-1000}m" $large_nodes -cp "$CLASSPATH" "org.apache.zookeeper.server.$1" "${@:2}"
    )

    # Prints the number of nodes in a snapshot, apart from ZooKeeper's own. Fails if the snapshot cannot be read.
    count_nodes() (
      set -o pipefail
      zookeeper_tool SnapshotFormatter "$1" | sed -nE '\,^/zookeeper(/|$),d; \,^/.,p' | wc -l
    )
  authentication.sh: |
    # Clients and members log in with SASL. ZooKeeper's scheme "digest" would not do, because it accepts every password.

    # jaas_section NAME KEY=VALUE...
    jaas_section() {
      echo "$1 { org.apache.zookeeper.server.auth.DigestLoginModule required"
      printf '%s\n' "${@:2}" | sed -E 's/["\]/\\&/g; s/=(.*)/="\1"/'
      echo "; };"
    }

    # configure_authentication ZOO-CFG appends to that file, and exports SERVER_JVMFLAGS. Without passwords, the server stays open.
    # A running ensemble needs three restarts, so that old and new members always understand each other. With the TRANSITION
    # "accept", a member accepts logins. With "send", it also logs in at the others. Without a TRANSITION, it requires logins.
    configure_authentication() {
      rm -f /tmp/server.jaas /tmp/client.jaas
      [[ -n ${CLIENT_PASSWORD:-}${MEMBER_PASSWORD:-} ]] || return 0
      : "${CLIENT_PASSWORD:?the Secret has no key client-password}" "${MEMBER_PASSWORD:?the Secret has no key member-password}"
      local sends=true requires=true
      case ${TRANSITION:-} in
        accept) sends=false requires=false ;;
        send) requires=false ;;
      esac
      (
        umask 077
        {
          jaas_section Server "user_client=$CLIENT_PASSWORD"
          jaas_section QuorumServer "user_member=$MEMBER_PASSWORD"
          jaas_section QuorumLearner username=member "password=$MEMBER_PASSWORD"
        } > /tmp/server.jaas
        [[ $sends == false ]] || jaas_section Client username=client "password=$CLIENT_PASSWORD" > /tmp/client.jaas
      )
      printf '%s\n' authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider quorum.auth.enableSasl=true \
        "quorum.auth.learnerRequireSasl=$sends" "quorum.auth.serverRequireSasl=$requires" \
        "sessionRequireClientSASLAuth=$requires" >> "$1"
      # FIPS mode is on by default, and disables the mechanism DIGEST-MD5.
      export SERVER_JVMFLAGS="-Dzookeeper.fips-mode=false -Djava.security.auth.login.config=/tmp/server.jaas ${SERVER_JVMFLAGS:-}"
    }
  backup.sh: |
    # ZooKeeper exports its data only through the admin server, which is off. So this starts a temporary server, which gets a snapshot from the leader.
    # It is not in the ensemble's configuration, so it follows the leader without a vote.
    set -e
    . /scripts/dumps.sh
    . /scripts/tools.sh
    . /scripts/authentication.sh
    # Members accept connections for elections only from servers with a higher id.
    follower_id=250

    ask() { timeout 5 bash -c 'exec 3<>"/dev/tcp/$0/2181" && echo "$1" >&3 && cat <&3' "$1" "$2" 2>/dev/null; }

    voters() {
      local address
      for address in $(getent ahosts "$PEERS_SERVICE" | cut -d' ' -f1 | sort -u); do
        if ask "$address" srvr | grep -qx 'Mode: leader'; then ask "$address" conf | grep '^server\..*:participant'; return; fi
      done
      dump_error "no member of $PEERS_SERVICE leads"
    }

    configure_follower() {
      local host=$POD_IP
      [[ $host != *:* ]] || host=[$host]
      echo $follower_id > "$1/myid"
      {
        printf '%s\n' "dataDir=$1" tickTime=2000 initLimit=300 syncLimit=5 reconfigEnabled=true standaloneEnabled=false \
          admin.enableServer=false "server.$follower_id=$host:2888:3888:participant;$host:2181"
        voters
      } > "$1/zoo.cfg"
      configure_authentication "$1/zoo.cfg"
    }

    # give_up PROCESS MESSAGE
    give_up() {
      kill -KILL "$1" 2>/dev/null || true
      grep -E 'Exception|Error|ERROR' /tmp/follower.log | tail -n 10
      dump_error "$2"
    }

    fetch_snapshot() {
      local follower deadline=$((SECONDS + 600))
      : > /tmp/follower.log
      zkServer.sh start-foreground "$1/zoo.cfg" > /tmp/follower.log 2>&1 &
      follower=$!
      until ask "$POD_IP" srvr | grep -qx 'Mode: follower'; do
        # After a failure the follower asks again at once, and each snapshot is work for the leader.
        if ! kill -0 $follower || (($(grep -c 'Getting a snapshot' /tmp/follower.log) > 2)); then
          give_up $follower "the follower cannot take the snapshot. Check the errors above, the free space of the claim, and ZK_SERVER_HEAP."
        elif ((SECONDS > deadline)); then
          give_up $follower "the leader has sent no snapshot. Check that this pod can reach the members' ports 2888 and 3888."
        fi
        sleep 0.2
      done
      kill $follower
      wait $follower || true
    }

    # An ensemble has no identity, so it counts as the same while one of its oldest nodes remains.
    # Prints the transaction and the time that created each of them. ZooKeeper's own nodes have the transaction 0.
    oldest_nodes() (
      set -o pipefail
      zookeeper_tool SnapshotFormatter "$1" | sed -nE '/^ +cZxid = 0x0*[1-9a-f]/{N; s/\n//p}' | LC_ALL=C sort -S 16M -T "${1%/*}" | sed -n 1,100p
    )

    dump() {
      local work=${1%/*}/follower snapshot
      mkdir "$work"
      configure_follower "$work"
      # The follower must take no snapshot of its own, because that one would be consistent only together with its log.
      SERVER_JVMFLAGS="-Dzookeeper.snapCount=2000000000 $large_nodes ${SERVER_JVMFLAGS:-}" fetch_snapshot "$work"
      snapshot=$(find "$work/version-2" -name 'snapshot.*' -printf '%T@ %f\n' | sort -n | tail -n 1 | cut -d' ' -f2)
      oldest_nodes "$work/version-2/$snapshot" > "$1.identity"
      # The dumps of a group that was recreated without its data must not displace the good ones.
      [[ -s $1.identity || -z $(list_dumps tar.gz) ]] || dump_error "the ensemble is empty, so the older dumps are kept"
      # The archive preserves the snapshot's name, which contains its transaction id.
      tar -czf "$1" -C "$work/version-2" "$snapshot"
      gzip -t "$1"
    }

    take_dump tar.gz dump "$PEERS_SERVICE"
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: zookeeper-backup
  labels: {stowage.dev/backup-of: zookeeper}
spec:
  schedule: "0 2 * * *"
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 43200
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 3600
      template:
        metadata:
          # network-policy.yaml lets pods with this label follow the leader.
          labels: {zookeeper-backup: "true"}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            fsGroup: 1000
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: {type: RuntimeDefault}
          containers:
          - name: backup
            image: docker.io/library/zookeeper:3.9.7
            command: [bash, /scripts/backup.sh]
            env:
            # The number of dumps to keep.
            - {name: KEEP, value: "7"}
            - {name: PEERS_SERVICE, value: zookeeper-0-peers}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: CLIENT_PASSWORD, valueFrom: {secretKeyRef: {name: zookeeper, key: client-password, optional: true}}}
            - {name: MEMBER_PASSWORD, valueFrom: {secretKeyRef: {name: zookeeper, key: member-password, optional: true}}}
            - {name: TRANSITION, valueFrom: {secretKeyRef: {name: zookeeper, key: transition, optional: true}}}
            - {name: BACKUP_DIR, value: /backups}
            resources:
              requests: {cpu: 100m, memory: 512Mi}
            terminationMessagePolicy: FallbackToLogsOnError
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities: {drop: [ALL]}
            volumeMounts:
            - {name: backups, mountPath: /backups}
            - {name: scripts, mountPath: /scripts}
            - {name: tmp, mountPath: /tmp}
          volumes:
          - {name: backups, persistentVolumeClaim: {claimName: zookeeper-backups}}
          - {name: scripts, configMap: {name: zookeeper-backup}}
          - {name: tmp, emptyDir: {}}

# Generated from examples/zookeeper/src/backup/restore-job.yaml.in by scripts/recipes.py.
# Fills the claim of member 0 of a new group from a dump. Wait for the Job, then create the group.
# While this ConfigMap exists, the new group does not start an empty database. Its members mount it by this name.
apiVersion: v1
kind: ConfigMap
metadata: {name: zookeeper-restore}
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
  restore.sh: |
    # Puts a dump on an empty volume. Its member then seeds the ensemble.
    set -e
    . /scripts/dumps.sh
    . /scripts/tools.sh
    cd "$DATA_DIR"

    require_empty_volume() {
      [[ -e version-2 || -e conf/zoo.cfg ]] || return 0
      rm -rf restoring
      dump_error "the volume already has data. Restore into the claim of a new group."
    }

    require_empty_volume
    # The group waits while this directory exists, also after this Job has failed.
    mkdir -p restoring
    find restoring -mindepth 1 -delete
    dump=$(chosen_dump tar.gz)
    [[ $(tar -tzf "$dump") =~ ^snapshot\.[0-9a-f]+$ ]] ||
      dump_error "$dump is not a tar.gz archive of one file named snapshot.ID. To restore a data directory instead," \
        "copy its snapshots and logs into the directory version-2 of a new claim."
    if ! tar -xzf "$dump" --no-same-owner -C restoring || ! nodes=$(count_nodes restoring/snapshot.*); then
      dump_error "$dump cannot be read. If the errors above do not blame the space or the heap, set DUMP to the name of another one."
    fi
    sync restoring/* restoring
    require_empty_volume
    mv -T restoring version-2
    sync .
    echo "restored ${dump##*/} with $nodes nodes"
---
apiVersion: batch/v1
kind: Job
metadata:
  name: zookeeper-restore
  labels: {stowage.dev/restore-of: zookeeper}
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {stowage.dev/restore-of: zookeeper}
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
      - name: restore
        image: docker.io/library/zookeeper:3.9.7
        command: [bash, /scripts/restore.sh]
        env:
        # The name of a dump, such as 20260131T020000Z.tar.gz. The default is the newest one.
        - {name: DUMP, value: ""}
        # The Job refuses the dumps of any other group.
        - {name: SOURCE_GROUP, valueFrom: {fieldRef: {fieldPath: "metadata.labels['stowage.dev/restore-of']"}}}
        - {name: DATA_DIR, value: /data}
        - {name: BACKUP_DIR, value: /backups}
        resources:
          requests: {cpu: 100m, memory: 512Mi}
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: tmp, mountPath: /tmp}
        - {name: backups, mountPath: /backups, readOnly: true}
        - {name: scripts, mountPath: /scripts}
      volumes:
      - {name: data, persistentVolumeClaim: {claimName: data-zookeeper-0-0}}
      - {name: tmp, emptyDir: {}}
      - {name: backups, persistentVolumeClaim: {claimName: zookeeper-backups}}
      - {name: scripts, configMap: {name: zookeeper-restore}}

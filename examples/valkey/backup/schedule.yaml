# Generated from examples/valkey/src/backup/schedule.yaml.in by scripts/recipes.py.
# Dumps the group every night.
apiVersion: v1
kind: ConfigMap
metadata:
  name: valkey-backup
  labels: {stowage.dev/backup-of: valkey}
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
  backup.sh: |
    # Writes a dump that has every write which the primary had when the Job started.
    set -e
    . /scripts/dumps.sh

    ask() { timeout 10 valkey-cli -h "$@" 2>&1 | tr -d '\r'; }
    value() { echo "$2" | sed -n "s/^$1://p"; }
    online_replicas() { echo "$primary" | sed -n 's/^slave[0-9]*:ip=\([^,]*\),port=6379,state=online.*/\1/p'; }

    has_caught_up() {
      state=$(ask "$1" info replication)
      [ "$(value master_link_status "$state")" = up ] && [ "$(value master_replid "$state")" = "$(value master_replid "$primary")" ] &&
        [ "$(value slave_repl_offset "$state")" -ge "$(value master_repl_offset "$primary")" ]
    }

    # A replica is preferred, because the Sentinels would remember a client that copies from the primary as a replica.
    choose_source() {
      for replica in $(online_replicas); do
        if has_caught_up "$replica"; then echo "$replica"; return; fi
      done
      echo "$PRIMARY_SERVICE"
    }

    # Valkey's data has no identity, so a database counts as the same while one of its volumes remains.
    volume_ids() {
      for member in "$PRIMARY_SERVICE" $(online_replicas); do ask "$member" -p 26379 acl getuser note-id | sed -n 's/^~//p'; done
    }

    dump() {
      primary=$(ask "$PRIMARY_SERVICE" info replication keyspace)
      [ "$(value role "$primary")" = master ] || dump_error "$PRIMARY_SERVICE does not answer as the primary: $(echo "$primary" | head -n 2)"
      ask "$PRIMARY_SERVICE" -p 26379 sentinel ckquorum db | grep -q '^OK' ||
        dump_error "the primary reaches too few members, so another one may have replaced it"
      # The dumps of a group that was recreated without its data must not displace the good ones.
      [ -n "$(value 'db[0-9]*' "$primary")" ] || [ -z "$(list_dumps rdb)" ] || dump_error "the database is empty, so the older dumps are kept"
      volume_ids > "$1.identity"
      valkey-cli -e -h "$(choose_source)" --rdb "$1"
      valkey-check-rdb "$1"
    }

    take_dump rdb dump "$PRIMARY_SERVICE"
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: valkey-backup
  labels: {stowage.dev/backup-of: valkey}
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
          # network-policy.yaml admits clients with this label.
          labels: {valkey-client: "true"}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 999
            runAsGroup: 999
            fsGroup: 999
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: {type: RuntimeDefault}
          containers:
          - name: backup
            image: docker.io/valkey/valkey:9.1.2
            command: [sh, /scripts/backup.sh]
            env:
            # The number of dumps to keep.
            - {name: KEEP, value: "7"}
            - {name: PRIMARY_SERVICE, value: valkey-0-primary}
            - {name: VALKEYCLI_AUTH, valueFrom: {secretKeyRef: {name: valkey, key: password}}}
            - {name: BACKUP_DIR, value: /backups}
            resources:
              requests: {cpu: 100m, memory: 256Mi}
            terminationMessagePolicy: FallbackToLogsOnError
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities: {drop: [ALL]}
            volumeMounts:
            - {name: backups, mountPath: /backups}
            - {name: scripts, mountPath: /scripts}
          volumes:
          - {name: backups, persistentVolumeClaim: {claimName: valkey-backups}}
          - {name: scripts, configMap: {name: valkey-backup}}

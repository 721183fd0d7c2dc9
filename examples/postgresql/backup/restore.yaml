# Generated from examples/postgresql/src/backup/restore.yaml.in by scripts/recipes.py.
# seed-claim.yaml and restore-job.yaml in one file. kubectl delete -f with this file deletes the data, so prefer those two.
# The claim of member 0 of a new group.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-postgresql-0-0
  # Argo CD and Flux must not delete this claim.
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 10Gi}}
---
# Fills the claim of member 0 of a new group from a dump. Wait for the Job, then create the group.
apiVersion: v1
kind: ConfigMap
metadata:
  name: postgresql-restore
  # While this ConfigMap exists, the group with this name does not start an empty database.
  labels: {stowage.dev/restore-of: postgresql}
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
  restore.sh: |
    # Loads a dump of pg_dumpall into a new data directory, which gets its final name only when it is complete.
    set -euo pipefail
    . "$(dirname "$0")/dumps.sh"

    data=$DATA_DIR/pgdata
    export PGDATA=$DATA_DIR/restoring PGUSER=postgres PGDATABASE=postgres
    # These override settings that the dump gives to a role or a database.
    export PGOPTIONS='-c default_transaction_read_only=off -c statement_timeout=0 -c role=none'

    refuse_existing_data() {
      [[ ! -e $data || -z $(ls -A "$data") ]] || dump_error "$data already has data. Restore into the claim of a new group."
    }

    clean_up() {
      pg_ctl stop --mode=immediate &> /dev/null || true
      rm -rf "$PGDATA" "$PGHOST"
    }

    adapt_dump() {
      # The first edit protects the rows of tables from the others. initdb has already created the role postgres.
      local edits=(
        -e '/^COPY .* FROM stdin;\r?$/,/^\\\.\r?$/b'
        -e '1,/^\\connect /{/^(CREATE|DROP) ROLE (IF EXISTS )?"?postgres"?;\r?$/d}'
        -e "s/^(SELECT pg_catalog.set_config\('search_path', )''/\1:'search_path'/"
      )
      # A dump from a newer pg_dumpall has commands that this psql may not know.
      psql -Xc '\restrict test' < /dev/null &> /dev/null || edits+=(-e '/^\\(un)?restrict [[:alnum:]]+\r?$/d')
      LC_ALL=C sed -E "${edits[@]}"
    }

    case ${ON_ERROR:-stop} in
      stop) stop_on_error=on ;;
      continue) stop_on_error=off ;;
      *) dump_error "ON_ERROR must be stop or continue, but it is \"$ON_ERROR\"" ;;
    esac
    refuse_existing_data
    dump=$(chosen_dump sql.gz)
    # psql would accept a dump that ends early. With -f, gzip also passes an uncompressed dump through.
    ending=$(gzip -dcf "$dump" | tail -n 10) || dump_error "$dump is damaged"
    [[ $ending == *"-- PostgreSQL database cluster dump complete"* ]] || dump_error "$dump is not a complete dump of pg_dumpall"

    exec 9< "$DATA_DIR"
    flock -n 9 || dump_error "another Job is restoring into this volume"
    PGHOST=$(mktemp -d)
    export PGHOST
    trap clean_up EXIT
    rm -rf "$PGDATA"
    initdb --username=postgres --auth=trust --data-checksums --encoding=UTF8 --locale=C.UTF-8 --no-sync --no-instructions
    pg_ctl start --timeout=600 -o "-c listen_addresses= -c unix_socket_directories=$PGHOST -c fsync=off ${POSTGRES_OPTIONS:-}"
    gzip -dcf "$dump" | adapt_dump | psql -Xq -v ON_ERROR_STOP="$stop_on_error" -v search_path="${SEARCH_PATH:-}" > /dev/null ||
      dump_error "the dump could not be loaded. If a function or table was not found, set SEARCH_PATH to its schema, such as" \
        "public. To skip the statements that fail, set ON_ERROR to continue."
    vacuumdb --all --analyze-only --quiet || echo "warning: some tables have no statistics yet" >&2
    pg_ctl stop --timeout=3600
    initdb --sync-only

    refuse_existing_data
    mv -T "$PGDATA" "$data"
    sync "$DATA_DIR"
    [[ $stop_on_error == on ]] || echo "warning: any statement with an ERROR above was skipped" >&2
    echo "restored ${dump##*/}"
---
apiVersion: batch/v1
kind: Job
metadata:
  name: postgresql-restore
  labels: {stowage.dev/restore-of: postgresql}
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {stowage.dev/restore-of: postgresql}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 101
        runAsGroup: 103
        fsGroup: 103
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: restore
        image: ghcr.io/zalando/spilo-18:4.1-p2
        command: [dumb-init, bash, /scripts/restore.sh]
        env:
        # The name of a dump, such as 20260131T020000Z.sql.gz. The default is the newest one.
        - {name: DUMP, value: ""}
        # The Job refuses the dumps of any other group.
        - {name: SOURCE_GROUP, valueFrom: {fieldRef: {fieldPath: "metadata.labels['stowage.dev/restore-of']"}}}
        # Settings that the dump needs, such as "-c shared_preload_libraries=timescaledb".
        - {name: POSTGRES_OPTIONS, value: ""}
        # The schemas in which the dump's functions look for unqualified names, such as "public".
        - {name: SEARCH_PATH, value: ""}
        # With "continue", statements that fail are logged and skipped, so data may be missing.
        - {name: ON_ERROR, value: stop}
        - {name: DATA_DIR, value: /data}
        - {name: BACKUP_DIR, value: /backups}
        # The image has several versions of PostgreSQL. Use the same one as the group.
        - {name: PATH, value: "/usr/lib/postgresql/17/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}
        resources:
          requests: {cpu: 100m, memory: 256Mi}
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: tmp, mountPath: /tmp}
        - {name: shm, mountPath: /dev/shm}
        - {name: backups, mountPath: /backups, readOnly: true}
        - {name: scripts, mountPath: /scripts}
      volumes:
      - {name: data, persistentVolumeClaim: {claimName: data-postgresql-0-0}}
      - {name: tmp, emptyDir: {}}
      - {name: shm, emptyDir: {medium: Memory}}
      - {name: backups, persistentVolumeClaim: {claimName: postgresql-backups}}
      - {name: scripts, configMap: {name: postgresql-restore}}

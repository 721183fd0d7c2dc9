#!/bin/bash
# Dumps all databases and roles from the primary.
set -euo pipefail
# shellcheck source=examples/backup/dumps.sh
. "$(dirname "$0")/dumps.sh"

dump() {
  psql -XAtw -d postgres -c 'SELECT system_identifier FROM pg_control_system()' > "$1.identity"
  pg_dumpall --no-password --encoding=UTF8 --lock-wait-timeout=10min | gzip > "$1"
  local summary
  summary=$(gzip -dc "$1" | grep -aoE '^(CREATE (UNLOGGED )?TABLE|-- PostgreSQL database cluster dump complete)' | uniq)
  [[ $summary == *complete ]] || dump_error "the dump is incomplete"
  # Otherwise a group that was recreated without its data would gradually replace all good dumps.
  [[ $summary == *TABLE* || -z $(list_dumps sql.gz) ]] || dump_error "the database has no tables, so the older dumps are kept"
}

export PGTARGETSESSIONATTRS=primary PGCONNECT_TIMEOUT=20
# A database's default role may not be allowed to read all tables.
export PGOPTIONS="-c role=none ${PGOPTIONS:-}"
psql -XAtw -d postgres -c "SELECT format('warning: the database %I does not allow connections, so it is not dumped', datname)
  FROM pg_database WHERE NOT datallowconn AND datname <> 'template0'" >&2
take_dump sql.gz dump "${PGHOST:-}"

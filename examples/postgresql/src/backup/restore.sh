#!/bin/bash
# Loads a dump of pg_dumpall into a new data directory, which gets its final name only when it is complete.
set -euo pipefail
# shellcheck source=examples/backup/dumps.sh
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

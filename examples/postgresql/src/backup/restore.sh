#!/bin/bash
# Loads a dump of pg_dumpall into a new data directory, which gets its final name only when it is complete.
set -euo pipefail
# shellcheck source=examples/backup/dumps.sh
. "$(dirname "$0")/dumps.sh"

data=$DATA_DIR/pgdata
export PGDATA=$DATA_DIR/restoring PGUSER=postgres PGDATABASE=postgres
# These override settings that the dump gives to a role or a database.
export PGOPTIONS='-c default_transaction_read_only=off -c statement_timeout=0'

refuse_existing_data() {
  [[ ! -e $data || -z $(ls -A "$data") ]] || dump_error "$data already has data. Restore into the claim of a new group."
}

clean_up() {
  pg_ctl stop --mode=immediate &> /dev/null || true
  rm -rf "$PGDATA" "$PGHOST"
}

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
# initdb has created the role postgres. Roles come before the first \connect, so no row of a table is changed.
gzip -dcf "$dump" | LC_ALL=C sed -E '1,/^\\connect /{/^(CREATE|DROP) ROLE (IF EXISTS )?"?postgres"?;\r?$/d}' |
  psql -Xq -v ON_ERROR_STOP=1 > /dev/null
vacuumdb --all --analyze-only --quiet
pg_ctl stop --timeout=3600
initdb --sync-only

refuse_existing_data
mv -T "$PGDATA" "$data"
sync "$DATA_DIR"
echo "restored ${dump##*/}"

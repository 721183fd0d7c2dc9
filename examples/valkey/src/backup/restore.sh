#!/bin/sh
# Puts a dump on an empty volume. The member converts it when it starts.
set -e
# shellcheck source=examples/backup/dumps.sh
. /scripts/dumps.sh
cd "$DATA_DIR"

require_empty_volume() {
  [ -e dump.rdb ] || [ -e appendonlydir ] || [ -e appendonly.aof ] || return 0
  rm -f restoring
  dump_error "the volume already has data. Restore into the claim of a new group."
}

require_empty_volume
# The group waits while this file exists, also after this Job has failed.
touch restoring
dump=$(chosen_dump rdb)
cat "$dump" > restoring
report=$(valkey-check-rdb restoring) || dump_error "$dump is damaged or incompatible. Set DUMP to the name of another one. $report"
case $report in
  *rdb-version-check*) echo "warning: the dump comes from Redis or a newer Valkey. Add 'rdb-version-check relaxed' to the group's valkey.conf." ;;
esac
sync restoring
require_empty_volume
mv restoring dump.rdb
sync .
echo "restored ${dump##*/}"

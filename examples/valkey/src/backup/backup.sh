#!/bin/sh
# Writes a dump that has every write which the primary had when the Job started.
set -e
# shellcheck source=examples/backup/dumps.sh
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

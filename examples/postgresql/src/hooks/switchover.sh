#!/bin/sh
fail() { echo "$*"; exit 1; }

# Patroni promotes a named candidate without comparing it with the other standbys.
wait_for_candidate() {
  position=$(printf %s "$status" | jq .xlog.location)
  for _ in 1 2 3 4 5; do
    psql -XAtq -U postgres -d postgres -c "SELECT application_name FROM pg_stat_replication
      WHERE sync_state = 'quorum' AND flush_lsn - '0/0' >= $position" | grep -qxF "$candidate" && return
    sleep 1
  done
  fail "$candidate has not received all commits"
}

# The primary keeps committing until it stops. With this file, the candidate's pre-promote.sh must reach all standbys.
notify_candidate() {
  host=$(curl -fsS "http://$api/cluster" | jq -er --arg name "$candidate" '.members[] | select(.name == $name).host')
  PGPASSWORD=$PATRONI_SUPERUSER_PASSWORD PGCONNECT_TIMEOUT=5 \
    psql -Xqw -h "$host" -U postgres -d postgres -c "COPY (SELECT) TO '/tmp/named-candidate'"
}

# The election needs the vote of every standby that Patroni has recorded. For some seconds after a failure, the record
# still has the lost member, or lists this primary as a standby. A switchover would then leave the shard without a primary.
require_current_voters() {
  streaming=$(printf %s "$status" | jq -r '.replication[] | select(.sync_state == "quorum").application_name' | sort)
  recorded=$(curl -fsS "http://$api/cluster" | jq -r '.members[] | select(.role == "quorum_standby").name' | sort)
  configured=$(sed -n 's/^synchronous_standby_names.*(\(.*\)).*/\1/p' /data/pgdata/postgresql.conf | tr -d '\\"' | tr , '\n' | sort)
  if [ "$streaming" != "$recorded" ] || [ "$streaming" != "$configured" ]; then
    fail "Patroni has not updated its list of synchronous standbys yet"
  fi
}

# The primary lists a standby for a minute after its link has failed, and its shutdown would wait for that standby while
# clients cannot write. So each standby must confirm some WAL first. txid_current() writes some in an idle database.
# The stream of a member that is being copied confirms WAL only rarely, but at once in a shutdown. Patroni starts the copy again.
require_live_standbys() {
  positions="SELECT application_name, pid, flush_lsn FROM pg_stat_replication
    WHERE usename = 'standby' AND state = 'streaming' AND application_name <> 'pg_basebackup'"
  before=$(psql -XAtq -U postgres -d postgres -c "$positions" -c "SELECT FROM txid_current()") || return 0
  for _ in $(seq 25); do
    silent=$(psql -XAtq -U postgres -d postgres -c "$positions" | grep . | grep -xF "$before") || return 0
    sleep 0.2
  done
  fail "the standby ${silent%%|*} does not answer the primary. Check the network between the members"
}

case $POD_IP in *:*) api="[$POD_IP]:8008" ;; *) api=$POD_IP:8008 ;; esac
status=$(curl -fsS "http://$api/patroni")
case $status in *'"pause": true'*) fail "Patroni is paused. Run patronictl resume" ;; esac
# The new primary needs a standby at once, and the old primary takes seconds to become one.
standbys=$(printf %s "$status" | jq '[.replication[]? | select(.sync_state == "quorum")] | length')
[ "$standbys" -ge 2 ] || fail "fewer than two standbys are in sync"
require_current_voters
require_live_standbys

# Patroni chooses, because the other standbys then follow the winner sooner. The candidate counts only if a user has named it,
# or if another standby is about to stop.
request="\"leader\": \"$PATRONI_NAME\""
case $STOWAGE_OPERATION_ID in */SwitchoverTo/*)
  candidate=$STOWAGE_CANDIDATE
  wait_for_candidate
  notify_candidate
  request="$request, \"candidate\": \"$candidate\"" ;;
esac
curl -sS --fail-with-body -u "$PATRONI_RESTAPI_USERNAME:$PATRONI_RESTAPI_PASSWORD" "http://$api/switchover" -d "{$request}"
# Patroni can hang if it is stopped while it demotes the member. The preStop hook waits for this command.
until curl -fs "http://$api/replica" > /dev/null; do sleep 0.5; done

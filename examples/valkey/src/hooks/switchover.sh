#!/bin/sh
# shellcheck source=examples/valkey/src/functions.sh
. /recipe/functions.sh

# Sentinel promotes the replica with the lowest priority. The candidate's guard takes that priority back if the primary fails.
prefer_candidate() {
  # The guard of an earlier release would not. It has left no note.
  server "$1" -p 26379 acl getuser note-volume | grep -q ',own,' || return 0
  ! server "$1" config get replica-priority | grep -qx 0 || { echo "${1%%.*} is not in sync"; exit 1; }
  server "$1" config set replica-priority 1
  # Sentinel reads the priorities every ten seconds.
  until sentinel "$1" replicas db | field '\(ip\|slave-priority\)' | grep -A1 -xF "$1" | grep -qx 1; do
    server "$1" config get replica-priority | grep -qx 1 || { echo "Sentinel cannot promote ${1%%.*}"; exit 1; }
    sleep 0.5
  done
}

[ "$(role "$POD_IP")" = master ] || exit 0
: "${STOWAGE_CANDIDATE_HOST:?no replica can take over}"
case ${STOWAGE_OPERATION_ID:-} in */SwitchoverTo/*) prefer_candidate "$STOWAGE_CANDIDATE_HOST" ;; esac
sentinel "$STOWAGE_CANDIDATE_HOST" failover db coordinated
addresses=$(addresses) resumed=''
while sentinel "$STOWAGE_CANDIDATE_HOST" primary db | grep -q failover_in_progress; do
  case $resumed$(server "$POD_IP" info replication) in
    yes*) sleep 0.2 ;;
    # Writes are paused until the replica reports its offset, which it would do only once a second.
    *waiting-for-sync*) for address in $addresses; do echo 'replconf getack *' | server "$address" --pipe > /dev/null || true; done ;;
    # Sentinel would notice the new primary up to a second later. Until then clients would hang here.
    *role:slave*no-failover*) server "$POD_IP" client unpause; resumed=yes ;;
    *) sleep 0.01 ;;
  esac
done
[ "$(role "$POD_IP")" = slave ] || { echo "Sentinel gave up the failover"; exit 1; }
# The loop can miss its moment. A paused replica would acknowledge no write for up to failover-timeout.
server "$POD_IP" client unpause

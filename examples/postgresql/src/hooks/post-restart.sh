#!/bin/sh
# Succeeds on the primary and on a synchronous standby that streams. A last line that begins with "problem:" or
# "outage:" appears in the group's conditions, and does not block an update.
fail() { echo "$*"; exit 1; }
report() { echo "$*"; exit 0; }
field() { echo "$status" | grep -o "\"$1\": \"[^\"]*" | cut -d '"' -f 4; }

has_free_mebibytes() {
  stat -f -c '%a %S %c %d' /data | {
    read -r blocks block_size inodes free_inodes
    [ $((blocks * block_size >> 20)) -ge "$1" ] && { [ "$inodes" = 0 ] || [ "$free_inodes" != 0 ]; }
  }
}

# Prints what keeps commits from returning. PostgreSQL still lists a standby for a minute after its link has failed,
# so this also looks for a commit that is waiting.
commit_obstacle() {
  psql -XAtq -U postgres -d postgres -c "SELECT CASE
    WHEN current_setting('synchronous_standby_names') <> '' AND NOT pg_is_in_recovery()
      AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE sync_state IN ('quorum', 'sync')) THEN 'no standby'
    ELSE (SELECT min(query_start)::text FROM pg_stat_activity
      WHERE wait_event = 'SyncRep' AND query_start < now() - interval '5 seconds') END" 2>&1
}

check_primary() {
  has_free_mebibytes 1 || report "outage: the primary's volume is full. $expand"
  if ! obstacle=$(commit_obstacle); then
    case $status in *'"sync_state": "quorum"'* | *'"sync_state": "sync"'*) ;; *) report "outage: $commits_wait" ;; esac
    case $obstacle in *"too many clients"*) report "problem: all connections are in use. Close some, or raise max_connections" ;; esac
    report "problem: the primary does not answer a query: $(echo "$obstacle" | head -n 1)"
  fi
  if [ -n "$obstacle" ] && sleep 3 && [ "$(commit_obstacle)" = "$obstacle" ]; then report "outage: $commits_wait"; fi
  case $status in *'"pause": true'*) report "problem: Patroni is paused, so it does not fail over. To resume: $patronictl resume" ;; esac
}

check_link() {
  primary=$(sed -n "s/^primary_conninfo.*[ ']host=\([^ ']*\).*/\1/p" /data/pgdata/postgresql.conf)
  [ -z "$primary" ] || pg_isready -q -t 5 -U postgres -h "$primary" || [ $? != 2 ] ||
    fail "the standby cannot reach the primary at $primary. Check the network between the members"
}

explain_standby() {
  has_free_mebibytes 16 || fail "the standby's volume is full. $expand"
  case $status in *'"cluster_unlocked": true'*)
    fail "there is no primary. Patroni waits for the members that may have newer commits. If their data is lost for good:" \
      "$patronictl failover --force --candidate $PATRONI_NAME" ;;
  esac
  check_link
  [ -n "$primary" ] || fail "the standby does not follow the primary yet"
  case $(PGPASSWORD=$PATRONI_REPLICATION_PASSWORD psql -Xw -h "$primary" -U standby -d replication=true -c IDENTIFY_SYSTEM 2>&1) in
    *"password authentication failed"*)
      fail "the primary refuses the standby's password. Give the role standby the password of the Secret. If the Secret has changed, delete this pod" ;;
  esac
  fail "the standby does not stream. If its log says that WAL was removed or has diverged:" \
    "$patronictl reinit --force $(field scope) $PATRONI_NAME"
}

export PGCONNECT_TIMEOUT=5
expand="Expand the claim data-$PATRONI_NAME"
commits_wait="commits wait, because no standby confirms them. Check the standbys and the network between the members"
patronictl="kubectl exec $PATRONI_NAME -n $STOWAGE_NAMESPACE -c postgresql -- patronictl -c /recipe/patroni.yaml"
case $POD_IP in *:*) api="[$POD_IP]:8008" ;; *) api=$POD_IP:8008 ;; esac

in_quorum=true
status=$(curl -s --fail-with-body "http://$api/read-only-quorum") || in_quorum=false
[ -n "$status" ] || fail "Patroni does not answer"
case $in_quorum/$(field role)/$(field replication_state) in
  true/primary/*) check_primary ;;
  true/*/streaming) check_link ;;
  false/primary/*)
    has_free_mebibytes 16 || fail "the primary's volume is full. $expand"
    fail "the primary is not running, or has lost Patroni's leader lock" ;;
  false/*/streaming) check_link; fail "the standby is catching up, and does not confirm commits yet" ;;
  *) explain_standby ;;
esac
# PostgreSQL stops when it cannot create the next WAL segment of 16 MiB.
has_free_mebibytes 16 || report "problem: the volume is full. $expand"
if [ -s /tmp/connections ] && [ -n "$(find /tmp/connections -mmin -60)" ]; then report "problem: $(cat /tmp/connections)"; fi

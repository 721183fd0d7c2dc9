#!/bin/sh
# Patroni runs this after the member has taken the leader lock, and elects another member if it fails.
# The former primary may only be frozen. When it wakes up, each standby that still follows it confirms commits that
# this member would lack. So this waits until the standbys have left it, and compares their positions only then.
refuse() { echo "refusing the promotion, because $*"; exit 1; }
query() { psql -XAtqw -U postgres -d postgres -h "$1" -c "$2"; }
position="greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())"

has_left_former_primary() {
  query "$1" "SELECT current_setting('primary_conninfo') ~ '^$|host=$POD_IP( |$)'
    AND NOT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE sender_host <> '$POD_IP')"
}

# Fails if the standby does not answer.
await_standby() {
  while left=$(has_left_former_primary "$1") && [ "$left" = f ]; do
    echo "the standby $1 still follows the former primary"
    if [ "$(date +%s)" -ge "$deadline" ]; then
      # The role hook shows this file in the group's conditions.
      echo "$1" > /tmp/stuck-standby
      refuse "the standby $1 could still confirm commits of the former primary"
    fi
    sleep 0.2
  done
  [ -n "$left" ]
}

export PGPASSWORD="$SUPERUSER_PASSWORD" PGCONNECT_TIMEOUT=3 PGOPTIONS='-c statement_timeout=3s'
deadline=$(($(date +%s) + 30))
# The switchover hook creates this file. An older one belongs to a switchover that did not happen.
is_named=$(find /tmp/named-candidate -mmin -30 -print -delete 2>/dev/null)
case $POD_IP in *:*) api="[$POD_IP]:8008" ;; *) api=$POD_IP:8008 ;; esac
standbys=$(curl -fsS --noproxy '*' --max-time 5 "http://$api/cluster" |
  jq -r '.members[] | select(.role == "quorum_standby" and .host != env.POD_IP and (.tags.nofailover | not)).host')

for standby in $standbys; do
  if await_standby "$standby" && theirs=$(query "$standby" "SELECT $position"); then
    [ "$(query "$PGHOST" "SELECT $position < '$theirs'")" != t ] || refuse "the standby $standby has newer data"
  else
    # In a failover, Patroni has already heard from enough standbys, or a person has accepted the loss.
    [ -z "$is_named" ] || refuse "the standby $standby does not answer, and may have newer data"
  fi
done

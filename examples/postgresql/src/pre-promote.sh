#!/bin/sh
# Patroni runs this before it promotes the member, and elects another one if it fails.
# In a switchover to this member, the primary's hook has listed the other standbys in this file. If our link has failed
# since then, they have confirmed commits that we lack.
list=/tmp/other-standbys
[ -e $list ] || exit 0
# An older list belongs to a switchover that did not happen.
standbys=$(find $list -mmin -30 -exec cat {} +)
rm $list

for standby in $standbys; do
  theirs=$(curl -fsS --noproxy '*' --max-time 5 "$standby" | jq '.xlog | [.received_location, .replayed_location] | max')
  complete=$(psql -XAtq -U postgres -d postgres \
    -c "SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0' >= ${theirs:-null}")
  [ "$complete" = t ] || { echo "refusing the switchover, because $standby may have newer commits"; exit 1; }
done

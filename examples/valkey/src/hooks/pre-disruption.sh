#!/bin/sh
# shellcheck source=examples/valkey/src/functions.sh
. /recipe/functions.sh
sentinel "${STOWAGE_LEADER_HOST:?no member is the primary}" ckquorum db
peers=$(echo "$STOWAGE_PEERS" | wc -w)
[ "$peers" -ge 2 ] || [ "$STOWAGE_LEAVING" != true ] || { echo "a primary without a replica refuses writes: keep at least two members"; exit 1; }
in_sync=$(server "$STOWAGE_LEADER_HOST" info replication | grep -vF "ip=$me," | grep -cE 'state=online.*lag=[0-3][^0-9]' || true)
[ "$STOWAGE_LEADER_HOST" = "$me" ] || in_sync=$((in_sync + 1))
write_quorum=$(server "$STOWAGE_LEADER_HOST" config get min-replicas-to-write | grep -x '[0-9]*')
needed=$((write_quorum > 1 ? write_quorum + 1 : 2))
# If writes need every member, as in a group of two, an update has to interrupt them.
[ "$STOWAGE_LEAVING" = true ] || [ "$needed" -le "$peers" ] || needed=$peers
[ "$in_sync" -ge "$needed" ] || { echo "fewer than $needed other members are in sync"; exit 1; }

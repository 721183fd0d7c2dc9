#!/bin/sh
# Part of the readiness probe. Without its guard, a replica could be promoted after it has missed writes.
# shellcheck source=examples/valkey/src/functions.sh
. /recipe/functions.sh
# During a failover the priority stays, because this replica may be the only one with an acknowledged write.
if guard_is_stuck && server "$POD_IP" info replication | grep -q '^master_link_status:up'; then
  server "$POD_IP" config set replica-priority 0
  touch /tmp/guard-overruled
fi

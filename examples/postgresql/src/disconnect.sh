#!/bin/sh
# Clients can reach a former primary until their node routes the primary's Service to the new one. Their pools would keep these
# connections, although every write fails. So this closes them for some time, because kube-proxy may need ten seconds.
# Patroni runs this with the event and the member's role, and kills it at the next event.
has_primary_label() { grep -qsx primary /stowage/pod/role; }

# Running queries and open transactions continue. So do the short sessions of pre-promote.sh, on which a safe failover depends.
close_connections() {
  psql -XAtq -U postgres -d postgres -c "SELECT format('closed %s connections, because this member is no longer the primary',
      count(pg_terminate_backend(pid)))
    FROM pg_stat_activity
    WHERE pg_is_in_recovery() AND backend_type = 'client backend' AND client_addr IS NOT NULL
      AND state IN ('idle', 'idle in transaction (aborted)') AND backend_start < now() - interval '1 second'
    HAVING count(*) > 0"
}

[ "$2" = replica ] || exit 0
[ "$1" = on_role_change ] || has_primary_label || exit 0
# The label stays while the operator is down, and seems to stay while this node cannot reach the API server.
while has_primary_label; do sleep 2; close_connections; done
for pause in 2 2 4 8; do sleep $pause; close_connections; done

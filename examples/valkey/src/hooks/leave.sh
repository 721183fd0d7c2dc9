#!/bin/sh
# shellcheck source=examples/valkey/src/functions.sh
. /recipe/functions.sh
[ "$(primary)" != "$STOWAGE_SUBJECT_HOST" ] || { echo "the member is still the primary"; exit 1; }
sentinel "$STOWAGE_SUBJECT_HOST" remove db || true
# Sentinels would undo REPLICAOF. Without the password the member stays detached.
detach() {
  server "$STOWAGE_SUBJECT_HOST" config set replica-priority 0 primaryauth "" || true
  server "$STOWAGE_SUBJECT_HOST" client kill type primary || true
}
detach
knows() { { sentinel "$1" replicas db; sentinel "$1" sentinels db; } | grep -qxF "$STOWAGE_SUBJECT_HOST"; }
available=$(echo "$STOWAGE_AVAILABLE_PEER_HOSTS" | wc -w)
for peer in $STOWAGE_PEER_HOSTS; do
  while knows "$peer"; do
    # Its guard attaches the member again if the primary restarts.
    detach
    sentinel "$peer" reset db
    for count in num-other-sentinels num-slaves; do
      until [ "$(sentinel "$peer" primary db | field $count)" -ge $((available - 1)) ]; do sleep 0.5; done
    done
  done
done

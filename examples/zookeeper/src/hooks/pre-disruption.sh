#!/bin/bash
# shellcheck source=examples/zookeeper/src/functions.sh
. /recipe/functions.sh
all=$(voters)
size=0 others=0
for host in $(echo "$all" | cut -d= -f2 | cut -d: -f1); do
  [ "$host" = "$STOWAGE_SUBJECT_HOST" ] && [ "$STOWAGE_LEAVING" = true ] || size=$((size + 1))
  if [ "$host" != "$STOWAGE_SUBJECT_HOST" ] && in_sync "$host"; then others=$((others + 1)); fi
done
[ "$others" -gt $((size / 2)) ] || { echo "only $others other voters of $size are in sync"; exit 1; }

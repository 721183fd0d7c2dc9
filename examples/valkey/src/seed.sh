#!/bin/sh
# Makes this member the primary of a shard that waits for your choice. The shard loses the writes that this member lacks.
set -e
cd /data
# shellcheck source=examples/valkey/src/functions.sh
. /recipe/functions.sh
# shellcheck source=examples/valkey/src/volume.sh
. /recipe/volume.sh
# shellcheck source=examples/valkey/src/seeding.sh
. /recipe/seeding.sh
refuse() { echo "refused: $*" >&2; exit 1; }
other_consent() { [ "$1" = "$POD_IP" ] || get_note "$1" consent; }

notes=$(ask_all volume_note) primary=$(primary)
[ "$(count master "$(ask_all role 2>/dev/null)")" = 0 ] || refuse "the shard has a primary"
[ "$(count denied "$(ask_all opinion)")" = 0 ] || refuse "other members reject this pod's password, so the shard may have a primary"
[ "$(count ' seeding |^given' "$notes
$(ask_all other_consent)")" = 0 ] || refuse "a member is already seeding the shard"
[ "$(promotable_replicas)" = 0 ] || refuse "the Sentinels can already promote a replica"
case $(volume_kind) in
  restoring) refuse "the restore Job has not finished" ;;
  empty) [ -z "$(with_data "$notes")" ] || refuse "this volume is empty, and that of member $(best_member "$notes") has data" ;;
esac

if [ "$(role "$POD_IP" 2>/dev/null)" = slave ]; then
  sh /recipe/promote.sh > /dev/null
elif [ -z "$primary" ] || is_me "$primary"; then
  set_note consent given
else
  refuse "the Sentinels can promote only a running replica. This member is $(cat waiting)"
fi
echo "$POD_NAME will become the primary"

#!/bin/bash
# shellcheck source=examples/zookeeper/src/functions.sh
. /recipe/functions.sh
[ "$STOWAGE_BOOTSTRAP" = false ] || touch /data/bootstrap
joined() { voters | grep -q "^server\.$((STOWAGE_ORDINAL + 1))="; }
in_sync "$POD_IP" || { echo "the member is not in sync"; exit 1; }
joined || { reconfig -add "$(entry "$STOWAGE_ORDINAL")"; joined; }

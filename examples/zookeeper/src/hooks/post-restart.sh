#!/bin/bash
# shellcheck source=examples/zookeeper/src/functions.sh
. /recipe/functions.sh
cause=$(full_volume 2>/dev/null) || true
in_sync "$POD_IP" || { echo "${cause:-the member is not in sync with a leader. Check the network between the members}"; exit 1; }
if grep -s . /data/conf/joining; then exit 1; fi
[[ -z $cause ]] || echo "problem: $cause"

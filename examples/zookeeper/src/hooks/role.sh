#!/bin/bash
# shellcheck source=examples/zookeeper/src/functions.sh
. /recipe/functions.sh
if [[ $(ask "$POD_IP" srvr) =~ Mode:\ ([a-z-]+) ]]; then
  mode=${BASH_REMATCH[1]}
else
  if full_volume 2>/dev/null || grep -s . /tmp/waiting; then exit 1; fi
  [[ -e /data/conf/zoo.cfg ]] || { echo "this member has no data, and waits for a leader"; exit 1; }
fi
read -r epoch 2>/dev/null < /data/version-2/currentEpoch || true
echo "${mode:-none} ${epoch:-}"

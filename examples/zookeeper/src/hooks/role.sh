#!/bin/bash
# shellcheck source=examples/zookeeper/src/functions.sh
. /recipe/functions.sh
mode=$(ask "$POD_IP" srvr | sed -n 's/^Mode: //p')
if [[ -z $mode ]]; then
  if full_volume 2>/dev/null || grep -s . /tmp/waiting; then exit 1; fi
  [[ -e /data/conf/zoo.cfg ]] || { echo "this member has no data, and waits for a leader"; exit 1; }
fi
echo "${mode:-none} $(cat /data/version-2/currentEpoch 2>/dev/null)"

#!/bin/bash
# Whatever only reads the data accepts nodes of up to 512 MiB, because the members may allow more than the default of 1 MiB.
large_nodes=-Djute.maxbuffer=536870912

# zookeeper_tool CLASS ARGUMENT... runs one of ZooKeeper's tools. Not every distribution has start scripts for them.
zookeeper_tool() (
  set +eu
  ZOOBINDIR=$(dirname "$(command -v zkServer.sh)")
  # shellcheck source=/dev/null
  . "$ZOOBINDIR/zkEnv.sh"
  exec "$JAVA" -Xmx"${ZK_SERVER_HEAP:-1000}m" $large_nodes -cp "$CLASSPATH" "org.apache.zookeeper.server.$1" "${@:2}"
)

# Prints the number of nodes in a snapshot, apart from ZooKeeper's own. Fails if the snapshot cannot be read.
count_nodes() (
  set -o pipefail
  zookeeper_tool SnapshotFormatter "$1" | sed -nE '\,^/zookeeper(/|$),d; \,^/.,p' | wc -l
)

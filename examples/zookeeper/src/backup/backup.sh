#!/bin/bash
# ZooKeeper exports its data only through the admin server, which is off. So this starts a temporary server, which gets a snapshot from the leader.
# It is not in the ensemble's configuration, so it follows the leader without a vote.
set -e
# shellcheck source=examples/backup/dumps.sh
. /scripts/dumps.sh
# shellcheck source=examples/zookeeper/src/tools.sh
. /scripts/tools.sh
# shellcheck source=examples/zookeeper/src/authentication.sh
. /scripts/authentication.sh
# Members accept connections for elections only from servers with a higher id.
follower_id=250

# shellcheck disable=SC2016 # The inner shell expands its arguments.
ask() { timeout 5 bash -c 'exec 3<>"/dev/tcp/$0/2181" && echo "$1" >&3 && cat <&3' "$1" "$2" 2>/dev/null; }

voters() {
  local address
  for address in $(getent ahosts "$PEERS_SERVICE" | cut -d' ' -f1 | sort -u); do
    if ask "$address" srvr | grep -qx 'Mode: leader'; then ask "$address" conf | grep '^server\..*:participant'; return; fi
  done
  dump_error "no member of $PEERS_SERVICE leads"
}

configure_follower() {
  local host=$POD_IP
  [[ $host != *:* ]] || host=[$host]
  echo $follower_id > "$1/myid"
  {
    printf '%s\n' "dataDir=$1" tickTime=2000 initLimit=300 syncLimit=5 reconfigEnabled=true standaloneEnabled=false \
      admin.enableServer=false "server.$follower_id=$host:2888:3888:participant;$host:2181"
    voters
  } > "$1/zoo.cfg"
  configure_authentication "$1/zoo.cfg"
}

# give_up PROCESS MESSAGE
give_up() {
  kill -KILL "$1" 2>/dev/null || true
  grep -E 'Exception|Error|ERROR' /tmp/follower.log | tail -n 10
  dump_error "$2"
}

fetch_snapshot() {
  local follower deadline=$((SECONDS + 600))
  : > /tmp/follower.log
  zkServer.sh start-foreground "$1/zoo.cfg" > /tmp/follower.log 2>&1 &
  follower=$!
  until ask "$POD_IP" srvr | grep -qx 'Mode: follower'; do
    # After a failure the follower asks again at once, and each snapshot is work for the leader.
    if ! kill -0 $follower || (($(grep -c 'Getting a snapshot' /tmp/follower.log) > 2)); then
      give_up $follower "the follower cannot take the snapshot. Check the errors above, the free space of the claim, and ZK_SERVER_HEAP."
    elif ((SECONDS > deadline)); then
      give_up $follower "the leader has sent no snapshot. Check that this pod can reach the members' ports 2888 and 3888."
    fi
    sleep 0.2
  done
  kill $follower
  wait $follower || true
}

# An ensemble has no identity, so it counts as the same while one of its oldest nodes remains.
# Prints the transaction and the time that created each of them. ZooKeeper's own nodes have the transaction 0.
oldest_nodes() (
  set -o pipefail
  zookeeper_tool SnapshotFormatter "$1" | sed -nE '/^ +cZxid = 0x0*[1-9a-f]/{N; s/\n//p}' | LC_ALL=C sort -S 16M -T "${1%/*}" | sed -n 1,100p
)

dump() {
  local work=${1%/*}/follower snapshot
  mkdir "$work"
  configure_follower "$work"
  # The follower must take no snapshot of its own, because that one would be consistent only together with its log.
  SERVER_JVMFLAGS="-Dzookeeper.snapCount=2000000000 $large_nodes ${SERVER_JVMFLAGS:-}" fetch_snapshot "$work"
  snapshot=$(find "$work/version-2" -name 'snapshot.*' -printf '%T@ %f\n' | sort -n | tail -n 1 | cut -d' ' -f2)
  oldest_nodes "$work/version-2/$snapshot" > "$1.identity"
  # The dumps of a group that was recreated without its data must not displace the good ones.
  [[ -s $1.identity || -z $(list_dumps tar.gz) ]] || dump_error "the ensemble is empty, so the older dumps are kept"
  # The archive preserves the snapshot's name, which contains its transaction id.
  tar -czf "$1" -C "$work/version-2" "$snapshot"
  gzip -t "$1"
}

take_dump tar.gz dump "$PEERS_SERVICE"

#!/bin/sh
# Starts Sentinel, which keeps its state in sentinel.conf.
# shellcheck source=examples/valkey/src/functions.sh
. /recipe/functions.sh
# shellcheck source=examples/valkey/src/volume.sh
. /recipe/volume.sh

# A copied volume must not contact the original's members, or use the id of one of them.
drop_foreign_identity() {
  case $(setting sentinel.conf announce-ip) in
    # The name of the Service may change in a migration from a StatefulSet.
    "$POD_NAME".*."$STOWAGE_NAMESPACE".svc) return ;;
  esac
  rm -f waiting
  if [ -e copied-from ]; then rm -f sentinel.conf
  elif [ -e sentinel.conf ]; then mv sentinel.conf copied-from
  elif has_log; then touch copied-from
  fi
}

# Prints sentinel.conf with the primary that watch-sentinel.sh has found, if any.
# Without DNS, Sentinel saves the primary's name for each replica, and then refuses to start with these duplicates.
repaired_state() {
  monitored=$(setting sentinel.conf 'monitor db')
  actual=$(grep -s . "/tmp/primary-of-epoch-$(setting sentinel.conf 'config-epoch db')" || echo "$monitored")
  sed "/^sentinel known-replica /d; s/^\(sentinel monitor db\) [^ ]*/\1 $actual/" sentinel.conf
  { grep '^sentinel known-replica ' sentinel.conf || true; echo "sentinel known-replica db $monitored 6379"; } |
    sed "/ db $actual /d" | sort -u
}

configuration() {
  if [ -s sentinel.conf ]; then
    # The passwords may have changed since the last start.
    repaired_state | sed -E "/^(requirepass|user default|user note-[a-z]+|sentinel auth-pass) /d; s/\.[^ .]+\.[^ .]+\.svc/.$domain/"
    ! grep -q '^sentinel monitor' sentinel.conf || echo "sentinel auth-pass db $VALKEYCLI_AUTH"
  else
    echo "sentinel myid $(echo "$me" | sha1sum | cut -c1-40)"
    echo "sentinel resolve-hostnames yes"
    echo "sentinel announce-hostnames yes"
    echo "sentinel announce-ip $me"
  fi
  passwords
  # The backup Job recognises a recreated group by these random ids.
  grep -s '^user note-id ' sentinel.conf || echo "user note-id off ~$(head -c 16 /dev/urandom | sha1sum | cut -c1-32)"
}

save() { "$1" | cat > sentinel.next && sync sentinel.next && mv sentinel.next sentinel.conf; }

# A sidecar that exits would keep the agent from starting, and so from reporting a full volume.
trap 'exit 0' TERM
until drop_foreign_identity && save configuration; do sleep 5; done

sh /recipe/watch-sentinel.sh &
# watch-sentinel.sh restarts Sentinel with SHUTDOWN. After a crash, sh -e ends the container.
trap 'kill $! || true; wait $!; exit 0' TERM
while :; do
  valkey-server sentinel.conf --sentinel --bind "$POD_IP" &
  wait $!
  save repaired_state || true
done

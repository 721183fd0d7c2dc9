#!/bin/bash
# What the volume holds. The host names in its configuration tell whose volume it is.

# ZooKeeper keeps the members in a file that it names in zoo.cfg.
members_file() { grep -s '^dynamicConfigFile=' /data/conf/zoo.cfg | cut -d= -f2; }
# configured_host ID-PATTERN
configured_host() { grep -s -m1 "^server\.$1=" "$(members_file)" | cut -d= -f2 | cut -d: -f1; }
resolves_to_me() { getent ahosts "$1" | grep -q "^$POD_IP "; }

is_own_volume() {
  local host
  host=$(configured_host $((STOWAGE_ORDINAL + 1)))
  # After a migration from a StatefulSet, the configuration may have another name of this pod.
  [[ $host == "$(host_of "$STOWAGE_ORDINAL")" ]] || { [[ $host == "$POD_NAME".* ]] && resolves_to_me "$host"; }
}

volume_kind() {
  if [[ -e /data/restoring ]]; then echo restoring
  elif compgen -G '/data/version-2/snapshot.*' > /dev/null || compgen -G '/data/version-2/log.*' > /dev/null; then echo data
  else echo empty
  fi
}

# Pads hexadecimal numbers, so that they can be sorted as text.
padded() { sed -E 's/^/0000000000000000/; s/.*(.{16})$/\1/'; }
# The names of snapshots and logs contain a transaction id.
file_ids() { compgen -G "/data/version-2/$1.*" | cut -d. -f2 | grep -xE '[0-9a-f]+' | padded | sort; }

# The newest log may still be empty, and then the one before it counts.
last_logged_id() {
  local id
  for id in $(file_ids log | tac); do
    zookeeper_tool persistence.TxnLogToolkit "/data/version-2/log.$(printf %x "0x$id")" 2>/dev/null |
      grep -aoE '^[^x]* session 0x[0-9a-f]+ cxid 0x[0-9a-f]+ zxid 0x[0-9a-f]+' | tail -n 1 | sed 's/.*0x//' | padded | grep . && return
  done
}

# Prints "ORIGIN POSITION". Of two volumes with the same origin, ZooKeeper would elect the one with the higher position.
volume_history() {
  local host epoch last
  host=$(configured_host '[0-9]*')
  epoch=$(grep -sx '[0-9]*' /data/version-2/currentEpoch) || true
  last=$({ file_ids snapshot; last_logged_id; } | sort | tail -n 1)
  # Two dumps may come from different ensembles.
  [[ -n $host ]] || { [[ -e /data/myid ]] && host=unknown; } || host=dump-$last
  printf '%s %08x-%s\n' "${host#*.}" "${epoch:-0}" "$last"
}

# set_aside NAME... moves files of /data out of ZooKeeper's sight.
set_aside() {
  local aside name
  aside=/data/set-aside/$(date -u +%Y%m%dT%H%M%SZ)
  for name; do
    [[ -e /data/$name ]] || continue
    rmdir "/data/$name" 2>/dev/null || { mkdir -p "$aside" && mv -v "/data/$name" "$aside"; }
  done
}

# A full volume, a power loss or a snapshot can leave a new log without its header. ZooKeeper would refuse to start.
set_blank_log_aside() {
  local id log
  id=$(file_ids log | tail -n 1)
  [[ -n $id ]] || return 0
  log=version-2/log.$(printf %x "0x$id")
  if cmp -s -n "$(stat -c %s "/data/$log")" "/data/$log" /dev/zero; then set_aside "$log"; fi
}

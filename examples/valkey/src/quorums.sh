#!/bin/sh
# A failover needs a majority of the members, and so does a write: the primary and half of the members as replicas.
# Only members that have joined count, so that a pending pod blocks neither writes nor failovers.
write_quorum=0 lower_since=''

# wanted_quorum KNOWN-SENTINELS PRESENT-QUORUM
wanted_quorum() (
  wanted=$(wanted_members) pods=$(addresses | wc -l)
  # Sentinel also remembers members that were removed while the group was stopped.
  limit=$((wanted > pods ? wanted : pods))
  joined=$((($1 < limit ? $1 : limit) / 2 + 1))
  # A Sentinel that was reset knows too few members, so only scaling in lowers the quorum.
  kept=$(($2 < wanted / 2 + 1 ? $2 : wanted / 2 + 1))
  majority=$((joined > kept ? joined : kept))
  echo $((majority > 2 ? majority : 2))
)

# adjust_sentinel_quorum KNOWN-SENTINELS PRESENT-QUORUM NOW
adjust_sentinel_quorum() {
  target=2
  [ "$1" -le 3 ] && [ "$2" = 2 ] || target=$(wanted_quorum "$1" "$2")
  if [ "$target" -lt "$2" ]; then
    # While the group scales in, a reset Sentinel needs a few seconds to find the remaining members.
    [ $(($3 - ${lower_since:=$3})) -ge 4 ] || return 0
  fi
  lower_since=''
  [ "$target" = "$2" ] || sentinel "$POD_IP" set db quorum "$target" > /dev/null
}

# adjust_write_quorum SENTINEL-QUORUM [ONLINE-REPLICAS-OF-THIS-PRIMARY]
adjust_write_quorum() {
  target=$(($1 > configured_minimum ? $1 - 1 : configured_minimum))
  [ "$target" != "$write_quorum" ] || return 0
  write_quorum=$(server "$POD_IP" config get min-replicas-to-write | field min-replicas-to-write)
  # Writes continue while new members fetch their first copy.
  if [ "$target" -gt "${write_quorum:=0}" ] && [ "${2:-$target}" -lt "$target" ]; then
    [ "$2" -gt "$write_quorum" ] || return 0
    target=$2
  fi
  server "$POD_IP" config set min-replicas-to-write "$target" > /dev/null && write_quorum=$target
}
configured_minimum=$(sed -n 's/^min-replicas-to-write  *//p' /recipe/valkey.conf | tail -n 1)
configured_minimum=${configured_minimum:-1}

#!/bin/bash
# Runs beside the server, whose process id is the argument, and takes this member through the seeding of an ensemble.
# shellcheck source=examples/zookeeper/src/functions.sh
. /recipe/functions.sh
server=$1 synced_at=''

restart() { echo "restarting, because $*"; kill "$server"; exit; }

# The operator calls no join hook for a restored claim that says its member has joined.
become_voter() {
  local known output
  known=$(voters) || return
  if lists_me "$known"; then
    rm /data/conf/joining
    [[ ! -e /tmp/admits-callback ]] || restart "the member is a voter now, and must require logins from the others"
    return
  fi
  ((STOWAGE_ORDINAL < $(wanted_members))) || return
  # Fewer than three voters survive no failure. Otherwise the operator gets time to add the members in its own order.
  (($(count . "$known") < 3 || SECONDS - synced_at > 30)) || return
  output=$(reconfig -add "$(entry "$STOWAGE_ORDINAL")")
  echo "the member is not a voter yet: ${output: -300}" > /data/conf/joining
}

must_reseed() {
  local members
  members=$(survey)
  [[ $(count ' serving' "$members") == 0 ]] || return
  [[ -e /tmp/consent || $(count ' (seeding |consent$)' "$members") != 0 ]] && return
  # Another member's volume was copied to this member, and is the only one with data.
  [[ -e /data/conf/copied ]] && (($(count ' empty ' "$members") == $(wanted_members) - 1))
}

while sleep 3; do
  status=$(ask "$POD_IP" srvr)
  if [[ $status == *'Mode: '* ]]; then
    : "${synced_at:=$SECONDS}"
    [[ ! -e /tmp/consent && ! -e /data/conf/copied ]] || rm -f /tmp/consent /data/conf/copied
    [[ ! -e /data/conf/joining ]] || become_voter
  elif [[ -n $status ]] && must_reseed; then
    touch /tmp/reseed
    restart "the ensemble is seeded again"
  elif [[ -n $status && -e /data/conf/joining ]] && known=$(voters 2>/dev/null) && blocks_callback "$known"; then
    restart "a member with a higher id has become a voter first"
  fi
done

#!/bin/sh
# shellcheck source=examples/valkey/src/functions.sh
. /recipe/functions.sh
cause=$(sh /recipe/diagnose.sh 2>/dev/null) || true
fail() { echo "${cause:-$*}"; exit 1; }

check_replica() {
  if ! server "$POD_IP" role | tr '\n' ' ' | grep -q "^slave $primary 6379 connected "; then
    case $(server "$primary" ping 2>&1) in
      *WRONGPASS*) fail "the primary ${primary%%.*} rejects this member's password. Put the previous password back into the Secret" ;;
      *PONG* | *LOADING*) fail "the member is not in sync with ${primary%%.*}" ;;
      *) fail "the member cannot reach the primary ${primary%%.*}. Check that pod, and the network between the two" ;;
    esac
  fi
  ! server "$POD_IP" config get replica-priority | grep -qx 0 || fail "the member cannot be promoted"
}

check_sentinels() {
  sentinel "$POD_IP" ckquorum db > /dev/null 2>&1 || fail "the member reaches too few Sentinels for a failover. Check the network between the members"
  for peer in $(addresses | grep -vxF "$POD_IP"); do
    known=$(printf 'sentinel %s db\n' primary replicas sentinels | server "$peer" -p 26379 2>/dev/null) || continue
    case $known in *config-epoch*) ;; *) continue ;; esac
    # The flag master_down can outlast the outage by far.
    usable=$(echo "$known" | field '\(ip\|flags\)' | grep -A1 -xF "$me" | grep -cxE 'master|slave|sentinel(,master_down)?' || true)
    [ "$usable" = 2 ] || fail "the Sentinel at $peer does not see $me"
  done
}

primary=$(primary) refusal=''
[ -n "$primary" ] || fail "no Sentinel knows a primary"
if [ "$primary" = "$me" ]; then
  [ "$(role "$POD_IP")" = master ] || fail "the Sentinels name this member as the primary, but its server does not have that role"
  # The server checks this command like any write, but an empty value changes nothing.
  refusal=$(server "$POD_IP" setrange stowage:write-check 0 '' 2>&1) || true
else
  check_replica
fi
# A primary that is cut off reaches no Sentinels either, but the outage is what matters to clients.
case $refusal in *NOREPLICAS*) ;; *) check_sentinels ;; esac
case $refusal in
  *NOREPLICAS*) echo "outage: the primary refuses writes, because it reaches too few replicas. Check their pods, and the network between the members" ;;
  *OOM*) echo "outage: the primary refuses writes, because it has reached maxmemory. Delete keys, or raise maxmemory" ;;
  *MISCONF*) echo "outage: ${cause:-the primary cannot write to its volume. See the log of the container valkey}" ;;
  *) [ -z "$cause" ] || echo "problem: $cause" ;;
esac

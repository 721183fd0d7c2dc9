#!/bin/sh
# Runs beside Sentinel, and restarts it when a failover has left it in a state that can lose writes:
# - It keeps the others' reports that the primary is down. When it is cut off later, it counts them, starts an election alone,
#   and promotes its own replica as soon as the link returns.
# - If it cannot resolve the new primary's name, it takes the new epoch but keeps the former primary for good.
#   It then demotes the new primary, or starts a failover while that one takes writes.
# shellcheck source=examples/valkey/src/functions.sh
. /recipe/functions.sh
last_epoch='' last_primary='' agreed=''

# restart REASON [PRIMARY] relies on start-sentinel.sh, which starts Sentinel again with the saved state and that primary.
restart() {
  sentinel "$POD_IP" flushconfig > /dev/null || return
  echo "watch-sentinel: restarting Sentinel, because $1"
  [ -z "${2:-}" ] || echo "$2" > "/tmp/primary-of-epoch-$own_epoch"
  server "$POD_IP" -p 26379 shutdown
}

# The primary's Sentinel cannot be cut off from its server, so it keeps serving clients until that server is a replica.
has_old_reports() {
  sentinel "$POD_IP" sentinels db 2>/dev/null | grep -q master_down &&
    [ "$(server "$POD_IP" role 2>/dev/null | field slave)" = "$primary" ] &&
    [ "$(sentinel "$POD_IP" primary db | field flags)" = master ]
}

# Without DNS nobody can be asked. A restarted Sentinel then reaches no server either, so it does no harm.
may_have_missed_switch() {
  [ "$primary" = "$last_primary" ] && [ "$own_epoch" != "$last_epoch" ] && ! timeout 1 getent ahosts "$domain" > /dev/null
}

# Succeeds if that member has replaced the primary that this Sentinel names.
has_taken_over() {
  theirs=$(server "$1" info replication 2>/dev/null) ours=$(server "$primary" info replication 2>/dev/null)
  case $theirs in *role:master*) ;; *) return 1 ;; esac
  case $ours in
    *role:slave*) ;;
    # A promoted replica remembers the id of the history that it continues.
    *role:master*) echo "$theirs" | grep -qF "master_replid2:$(echo "$ours" | sed -n 's/^master_replid://p')" ;;
    *) [ "$primary_health" != healthy ] ;;
  esac
}

# Each epoch has one primary. The others are asked only until all of them agree.
compare_with_others() {
  opinions=$(ask_all opinion)
  [ "$(echo "$opinions" | newest | cut -d' ' -f1)" = "$own_epoch" ] || return 0
  echo "$opinions" | grep -qv "^$own_epoch [0-9]* $primary " || agreed="$own_epoch $primary"
  rival=$(echo "$opinions" | grep "^$own_epoch " | cut -d' ' -f3 | grep -vxF "$primary" | head -n 1)
  [ -z "$rival" ] || ! has_taken_over "$rival" || restart "it has missed the switch to ${rival%%.*}" "$rival"
}

while :; do
  read -r own_epoch _ primary primary_health _ <<END
$(opinion "$POD_IP")
END
  if [ -n "$primary" ]; then
    if may_have_missed_switch; then restart "DNS has failed during a failover"
    elif has_old_reports; then restart "it still has reports of an earlier outage"
    elif [ "$agreed" != "$own_epoch $primary" ]; then compare_with_others
    fi
    last_epoch=$own_epoch last_primary=$primary
  fi
  sleep 1
done

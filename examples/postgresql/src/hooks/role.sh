#!/bin/sh
# Prints the role and the timeline, or the reason why the member does not serve.
fail() { echo "$*"; exit 1; }

check_volume() {
  stat -f -c '%a %S %c %d' /data | {
    read -r blocks block_size inodes free_inodes
    [ $((blocks * block_size >> 20)) -ge 16 ] && { [ "$inodes" = 0 ] || [ "$free_inodes" != 0 ]; }
  } || fail "PostgreSQL is not running, and its volume is full. Expand the claim data-$PATRONI_NAME"
}

check_user() {
  [ -e /data/pgdata/PG_VERSION ] || id -un > /dev/null 2>&1 ||
    fail "initdb cannot run as the user ID $(id -u), which the image's /etc/passwd lacks. Set runAsUser to a user of the image," \
      "such as 101 in Spilo"
}

# This hook runs every second, and starting jq would cost more than all the rest.
field() {
  case $status in *"\"$1\": "*) value=${status#*"\"$1\": "} ;; *) value= ;; esac
  value=${value#\"}
  value=${value%%[\",\}]*}
}

[ ! -s /tmp/waiting ] || { check_user; fail "$(cat /tmp/waiting)"; }
case $POD_IP in *:*) api="[$POD_IP]:8008" ;; *) api=$POD_IP:8008 ;; esac
status=$(curl -fs --noproxy '*' "http://$api/patroni") || { check_volume; check_user; fail "Patroni does not answer"; }
field state
if [ "$value" != running ]; then
  check_volume
  check_user
  field pause
  [ "$value" != true ] || fail "Patroni is paused, so it does not start PostgreSQL. To resume:" \
    "kubectl exec $PATRONI_NAME -n $STOWAGE_NAMESPACE -c postgresql -- patronictl -c /recipe/patroni.yaml resume"
fi
field role
role=$value
if [ -s /tmp/stuck-standby ] && [ "$role" != primary ] && [ -n "$(find /tmp/stuck-standby -mmin -1)" ]; then
  fail "a promotion was refused, because the standby at $(cat /tmp/stuck-standby) still followed the former primary." \
    "If there is still no primary, delete that standby's pod"
fi
field timeline
echo "$role ${value#null}"

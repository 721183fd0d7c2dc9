#!/bin/sh
# A failover needs the votes of the synchronous standbys. So a member that will not return keeps running until the
# primary no longer counts on it. Patroni itself waits only a few seconds, which is too short if the primary fails.
[ -n "$(find /tmp/leaving -mmin -30 2>/dev/null)" ] || exit 0
case $POD_IP in *:*) api="[$POD_IP]:8008" ;; *) api=$POD_IP:8008 ;; esac
patroni_api() { path=$1; shift; curl -fsS --noproxy '*' --max-time 5 "http://$api/$path" "$@"; }

# If this member wins the election, the operator asks it to switch over.
is_released() {
  role=$(patroni_api cluster | jq -r '.members[] | select(.name == env.PATRONI_NAME).role')
  case $role in
    leader) has_led=yes; false ;;
    quorum_standby) false ;;
    # Patroni can hang if it is stopped while it demotes the member.
    *) [ -z "${has_led:-}" ] || patroni_api replica > /dev/null ;;
  esac
}

echo 'tags: {nosync: true}' > /tmp/patroni.d/tags.yaml
patroni_api reload -X POST -u "$PATRONI_RESTAPI_USERNAME:$PATRONI_RESTAPI_PASSWORD"
deadline=$(($(date +%s) + 60))
until is_released || [ "$(date +%s)" -ge "$deadline" ]; do sleep 0.5; done

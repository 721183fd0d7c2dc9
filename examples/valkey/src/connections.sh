#!/bin/sh
# Most client libraries keep their connection after an error. Sentinel closes the connections of a former primary only once,
# and clients can reconnect before their node routes the primary's Service to the new primary. So the guard closes them again.
led_at=0 closing_after='' label='' errors=''

# close_connections TEXTS closes the connections whose line in CLIENT LIST has one of these lines.
# The Sentinels keep theirs, because they promote no replica to which they are not connected.
close_connections() {
  ids=$(for type in normal pubsub; do server "$POD_IP" client list type $type skipme yes; done | grep -F "$1" |
    sed -nE '/ name=sentinel-[0-9a-f]{8}-/d; s/^id=([0-9]+) .*/\1/p')
  # shellcheck disable=SC2086  # Each id is an argument.
  [ -z "$ids" ] || echo "guard: closed $(server "$POD_IP" client kill id $ids) connections, because $2"
}

# Closes all connections 2, 4, 8 and 16 seconds after a demotion, because kube-proxy may need ten seconds. The count begins again
# when the pod loses its role label, which is much later if the operator is down.
# This does not wait for an error: a client may be idle, and a replica accepts PUBLISH although no other member gets the message.
# close_after_demotion NOW LAST-LOOK STANDING
close_after_demotion() {
  last_label=$label label=''
  read -r label 2>/dev/null < /stowage/pod/role
  case $3,$last_label,$label in
    # A primary that takes writes keeps its clients even without the label, because they could not reconnect.
    writable,* | alone,*,primary) led_at=$1 closing_after=2 ;;
    *,primary) ;;
    *,primary,*) led_at=$2 closing_after=2 ;;
  esac
  [ "$closing_after" ] && [ $(($1 - led_at)) -ge "$closing_after" ] || return 0
  close_connections id= "this member is no longer the primary"
  if [ "$closing_after" -lt 16 ]; then closing_after=$((closing_after * 2)); else closing_after=''; fi
}

# When the server has refused a write, this closes the connections whose last command has just failed. Readers keep theirs.
# close_refused_writers INFO
close_refused_writers() {
  last_errors=$errors errors='' failed='' has_refused=''
  for line in $1; do
    case $line in
      *,rejected_calls=0,failed_calls=0*) continue ;;
      cmdstat_* | errorstat_READONLY:* | errorstat_NOREPLICAS:*) counter=${line%%:*} ;;
      *) continue ;;
    esac
    counts="<$counter ${line#*rejected_calls=}>"
    errors=$errors$counts
    case $last_errors in *"$counts"*) continue ;; esac
    case $counter in
      errorstat_*) has_refused=yes ;;
      # Libraries send UNWATCH after a transaction has failed.
      cmdstat_exec) failed="$failed exec unwatch" ;;
      *) failed="$failed ${counter#cmdstat_}" ;;
    esac
  done
  # shellcheck disable=SC2086  # Each command is an argument.
  [ -z "$has_refused" ] || close_connections "$(printf ' cmd=%s \n' $failed)" "this member has refused their writes"
}

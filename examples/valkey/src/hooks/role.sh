#!/bin/sh
# shellcheck source=examples/valkey/src/functions.sh
. /recipe/functions.sh
fail() { sh /recipe/diagnose.sh 2>/dev/null | grep . || echo "$*"; exit 1; }
[ ! -s waiting ] || fail "$(cat waiting)"
role=$(role "$POD_IP" 2>/dev/null)
[ -n "$role" ] || fail "the server does not answer. See the log of the container valkey"
[ "$role" = master ] || [ ! -e /tmp/guard-overruled ] || fail "guard.sh has stopped working"
sentinel "$POD_IP" primary db | field '\(ip\|config-epoch\)' | {
  read -r monitored && read -r term || term=''
  # A primary that Sentinel has replaced must not report the epoch of its successor.
  if [ "$role" = master ] && [ "$monitored" != "$me" ]; then echo "$role"; else echo "$role $term"; fi
}

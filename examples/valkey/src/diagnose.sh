#!/bin/sh
# Prints the cause and its remedy if this member's volume, password or guard keeps it from working.
# shellcheck source=examples/valkey/src/functions.sh
. /recipe/functions.sh
if [ $(($(stat -f -c '%a * %S' .))) -lt 4194304 ]; then
  echo "the volume of $POD_NAME is full. Raise the storage request in the group's volumeClaimTemplates"
elif printf '%s\n' "$VALKEYCLI_AUTH" "${OTHER_PASSWORD:-}" | grep -q "[[:blank:]\"']"; then
  echo "the password contains a blank or a quote. Change the Secret, and delete the pod $POD_NAME"
elif server "$POD_IP" ping 2>&1 | grep -q WRONGPASS; then
  echo "the containers of $POD_NAME have different passwords, because the Secret has changed. Delete the pod"
elif guard_is_stuck && server "$POD_IP" ping > /dev/null; then
  echo "guard.sh has stopped working in $POD_NAME. Check DNS and the load of its node, or delete the pod"
fi

#!/bin/sh
# Commits need a primary and a synchronous standby among the other members.
case $POD_IP in *:*) api="[$POD_IP]:8008" ;; *) api=$POD_IP:8008 ;; esac
cluster=$(curl -fsS "http://$api/cluster")
case $cluster in *'"pause": true'*) echo "Patroni is paused, and would not start PostgreSQL again. Run patronictl resume"; exit 1 ;; esac
others=$(printf %s "$cluster" | jq --arg me "$PATRONI_NAME" '[.members[] | select(.name != $me)
  | select(.role == "leader" or .role == "quorum_standby" and .state == "streaming")] | length')
[ "${others:-0}" -ge 2 ] || { echo "fewer than two other members are in sync"; exit 1; }
# pre-stop.sh looks for this file.
if [ "$STOWAGE_LEAVING" = true ]; then touch /tmp/leaving; else rm -f /tmp/leaving; fi

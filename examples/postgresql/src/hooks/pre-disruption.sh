#!/bin/sh
# Commits need a primary and a synchronous standby among the other members.
case $POD_IP in *:*) api="[$POD_IP]:8008" ;; *) api=$POD_IP:8008 ;; esac
others=$(curl -fsS "http://$api/cluster" | jq --arg me "$PATRONI_NAME" '[.members[] | select(.name != $me)
  | select(.role == "leader" or .role == "quorum_standby" and .state == "streaming")] | length')
[ "${others:-0}" -ge 2 ] || { echo "fewer than two other members are in sync"; exit 1; }

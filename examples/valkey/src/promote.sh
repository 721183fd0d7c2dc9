#!/bin/sh
# Lets the Sentinels promote this replica, and so gives up the writes that it lacks. Unlike seed.sh, it checks nothing.
valkey-cli -e -h "$POD_IP" config set replica-priority 100

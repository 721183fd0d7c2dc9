#!/bin/bash
# Runs zkCli.sh with the client's login, if this member has one.
[[ ! -e /tmp/client.jaas ]] ||
  export CLIENT_JVMFLAGS="-Dzookeeper.fips-mode=false -Djava.security.auth.login.config=/tmp/client.jaas ${CLIENT_JVMFLAGS:-}"
exec zkCli.sh "$@"

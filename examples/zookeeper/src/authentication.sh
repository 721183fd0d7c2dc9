#!/bin/bash
# Clients and members log in with SASL. ZooKeeper's scheme "digest" would not do, because it accepts every password.

# jaas_section NAME KEY=VALUE...
jaas_section() {
  echo "$1 { org.apache.zookeeper.server.auth.DigestLoginModule required"
  printf '%s\n' "${@:2}" | sed -E 's/["\]/\\&/g; s/=(.*)/="\1"/'
  echo "; };"
}

# configure_authentication ZOO-CFG appends to that file, and exports SERVER_JVMFLAGS. Without passwords, the server stays open.
# A running ensemble needs three restarts, so that old and new members always understand each other. With the TRANSITION
# "accept", a member accepts logins. With "send", it also logs in at the others. Without a TRANSITION, it requires logins.
configure_authentication() {
  rm -f /tmp/server.jaas /tmp/client.jaas
  [[ -n ${CLIENT_PASSWORD:-}${MEMBER_PASSWORD:-} ]] || return 0
  : "${CLIENT_PASSWORD:?the Secret has no key client-password}" "${MEMBER_PASSWORD:?the Secret has no key member-password}"
  local sends=true requires=true
  case ${TRANSITION:-} in
    accept) sends=false requires=false ;;
    send) requires=false ;;
  esac
  (
    umask 077
    {
      jaas_section Server "user_client=$CLIENT_PASSWORD"
      jaas_section QuorumServer "user_member=$MEMBER_PASSWORD"
      jaas_section QuorumLearner username=member "password=$MEMBER_PASSWORD"
    } > /tmp/server.jaas
    [[ $sends == false ]] || jaas_section Client username=client "password=$CLIENT_PASSWORD" > /tmp/client.jaas
  )
  printf '%s\n' authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider quorum.auth.enableSasl=true \
    "quorum.auth.learnerRequireSasl=$sends" "quorum.auth.serverRequireSasl=$requires" \
    "sessionRequireClientSASLAuth=$requires" >> "$1"
  # FIPS mode is on by default, and disables the mechanism DIGEST-MD5.
  export SERVER_JVMFLAGS="-Dzookeeper.fips-mode=false -Djava.security.auth.login.config=/tmp/server.jaas ${SERVER_JVMFLAGS:-}"
}

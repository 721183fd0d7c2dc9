#!/bin/bash
# Starts ZooKeeper. A member without data of its own must not vote before a leader is elected, because it could elect
# one that lacks writes. So it waits until it can join a leader, seed an ensemble, or bootstrap an empty one.
# shellcheck source=examples/zookeeper/src/functions.sh
. /recipe/functions.sh
# shellcheck source=examples/zookeeper/src/tools.sh
. /recipe/tools.sh
# shellcheck source=examples/zookeeper/src/authentication.sh
. /recipe/authentication.sh
# shellcheck source=examples/zookeeper/src/volume.sh
. /recipe/volume.sh
# shellcheck source=examples/zookeeper/src/seeding.sh
. /recipe/seeding.sh
kind='' history='' seeding='' data_seen='' chosen=''

# The role hook reports this file, so the group's conditions show it.
report_waiting() { [[ $(cat /tmp/waiting 2>/dev/null) == "waiting for $*" ]] || echo "waiting for $*" | tee /tmp/waiting; }

announce() {
  local consent=-
  if [[ $kind != "$(volume_kind)" ]]; then kind=$(volume_kind) history=$(volume_history) seeding=''; fi
  [[ ! -e /tmp/consent ]] || consent=consent
  echo "Waiting: ${seeding:-$kind} $history $consent" > /tmp/announcement.next
  mv /tmp/announcement.next /tmp/announcement
}

# The join hook writes /data/bootstrap if the ensemble has never served.
may_bootstrap() {
  [[ -e /data/bootstrap && $kind == empty && -z $data_seen ]] && ((STOWAGE_ORDINAL < 3)) && older_claims_have_answered "$1"
}

# The seed first announces itself. It starts when the others have seen that, and none of them can choose another seed.
may_seed() {
  local seed
  seed=$(choose_seed "$1")
  [[ -z $(ordinals seeding "$1") ]] || rm -f /tmp/consent
  # A seed announces nothing while its server starts, which takes long with much data.
  if [[ -n $seed ]] || ! grep -qxE "$chosen (silent|electing)" <<< "$1"; then chosen=$seed; fi
  [[ $seed == "$STOWAGE_ORDINAL" ]] || { seeding=''; return 1; }
  seeding=seeding
  [[ $(ordinals seeding "$1") == "$STOWAGE_ORDINAL" && $(count ' consent$' "$1") == 0 ]]
}

# Sets $way to join, seed or bootstrap, and $known to the voters that the member starts with.
choose_way() {
  local members
  announce
  if [[ $kind != restoring ]] && known=$(voters 2>/dev/null); then way='join'; return; fi
  members=$(survey)
  [[ -z $(ordinals 'data|seeding|restoring' "$members") ]] || data_seen=yes
  if may_seed "$members"; then way=seed known=''; return; fi
  if [[ -z $seeding ]] && may_bootstrap "$members"; then way=bootstrap known=$(entry 0; entry 1; entry 2); return; fi
  report_waiting "$(why_no_seed "$members" $SECONDS "$chosen")"
  return 1
}

# A member that was migrated from a StatefulSet is a voter with data, but lacks this recipe's configuration.
is_migrated() { [[ -z $(members_file) ]] && grep -qsx "$my_id" /data/myid && lists_me "$known"; }

configure_new_member() {
  rm -f /tmp/announcement
  perl /recipe/announce.pl &
  local announcer=$!
  until choose_way; do sleep 1; done
  kill "$announcer" || true
  echo "this member will $way the ensemble"
  [[ $way != join ]] || is_migrated || set_aside version-2
  set_aside conf
  mkdir -p /data/conf /data/version-2
  [[ $way != join ]] || lists_me "$known" || echo "the member is not a voter yet" > /data/conf/joining
  { grep -v "^server\.$my_id=" <<< "$known" || true; entry "$STOWAGE_ORDINAL"; } > /data/conf/first.dynamic
}

# The member has left, or the ensemble was seeded again without it. In both cases its log may have diverged.
is_excluded() { known=$(voters 2>/dev/null) && ! lists_me "$known"; }

trap 'exit 0' TERM
# ZooKeeper listens on the address of its name.
until resolves_to_me "$(host_of "$STOWAGE_ORDINAL")"; do report_waiting "the DNS record of this pod"; sleep 1; done
while full_volume; do sleep 5; done
set_blank_log_aside
if is_own_volume && [[ ! -e /tmp/reseed ]] && ! is_excluded; then
  dynamic=$(members_file)
  grep -qsx "$my_id" /data/myid || touch /data/conf/copied
else
  configure_new_member
  dynamic=/data/conf/first.dynamic
fi
grep -qsx "$my_id" /data/myid || echo "$my_id" > /data/myid
{ cat /recipe/zoo.cfg; echo "dynamicConfigFile=$dynamic"; } > /data/conf/next.cfg
configure_authentication /data/conf/next.cfg
sync /data/myid /data/conf/*
mv /data/conf/next.cfg /data/conf/zoo.cfg
rm -f /tmp/waiting /tmp/consent /tmp/reseed /tmp/admits-callback /data/bootstrap
# Only a leader sends data to members, and watch.sh restarts this member as soon as it could become one.
if blocks_callback "$(< "$dynamic")"; then
  sed -i 's/^\(quorum.auth.serverRequireSasl\)=true/\1=false/' /data/conf/zoo.cfg
  touch /tmp/admits-callback
fi

digest=$(printf 'super:%s' "$PASSWORD" | openssl sha1 -binary | base64)
export SERVER_JVMFLAGS="-Dzookeeper.DigestAuthenticationProvider.superDigest=super:$digest
  -Djava.security.properties=/recipe/java.security ${SERVER_JVMFLAGS:-}"
bash /recipe/watch.sh $$ &
exec zkServer.sh start-foreground /data/conf/zoo.cfg

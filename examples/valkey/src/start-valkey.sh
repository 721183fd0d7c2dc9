#!/bin/sh
# Finds out which member is the primary, and starts the server when that cannot destroy data.
# shellcheck source=examples/valkey/src/functions.sh
. /recipe/functions.sh
# shellcheck source=examples/valkey/src/volume.sh
. /recipe/volume.sh
# shellcheck source=examples/valkey/src/seeding.sh
. /recipe/seeding.sh
started=$(date +%s) kind='' history='' configured='' tried='' problem=''

waited() { echo $(($(date +%s) - started)); }
wait_for() { report_waiting "$@"; return 1; }
announce() { set_note volume "$STOWAGE_ORDINAL,$1,$history" 2>/dev/null; }
has_consent() { [ "$(get_note "$POD_IP" consent)" = given ]; }

wait_for_members() {
  [ "$(count denied "$opinions")" = 0 ] ||
    set -- "the other members, which reject this pod's password. Put the previous password back into the Secret," \
      "delete this pod, and then change the password in the steps of the recipe's README"
  wait_for "$@"
}

inspect_volume() {
  # Sentinel's start script must first have checked whose volume this is.
  case $(opinion "$POD_IP") in
    silent) wait_for "this pod's Sentinel" || return ;;
    denied) wait_for "this pod's Sentinel, which has another password. Put the previous password back into the Secret, and delete this pod" || return ;;
  esac
  if [ "$kind" != "$(volume_kind)" ] || [ "$problem" ]; then kind=$(volume_kind) history=$(volume_history); fi
  announce "$kind" || return
  [ "$kind" != restoring ] || wait_for "the restore Job to fill this volume. If the Job has failed, its log says why"
}

# The dump is tried again when it or the ConfigMap changes.
require_loadable_dump() {
  [ "$kind" = dump ] || return 0
  attempt="$history $(cksum < /recipe/valkey.conf)"
  if [ "$tried" != "$attempt" ]; then
    report_waiting "a trial load of /data/dump.rdb"
    problem=$(dump_problem) tried=$attempt
  fi
  [ "$problem" ] || return 0
  set_note consent none
  wait_for "a /data/dump.rdb that the server can load: ${problem%.}. Replace the file, or change valkey.conf in the ConfigMap:" \
    "the dump may need more databases, a module, or 'rdb-version-check relaxed'"
}

take_volume() {
  [ "$kind" = "$(volume_kind)" ] || return
  adopt_data || wait_for "a writable volume" || return
  kind=own
}

# No Sentinel knows a primary, so the shard is new.
seed_shard() {
  notes=$(ask_all volume_note)
  if has_consent; then seed=$STOWAGE_ORDINAL; else seed=$(automatic_seed "$notes"); fi
  # A member whose dump could not be loaded keeps saying so, because choosing it again would not help.
  [ -n "$seed" ] || [ -z "$problem" ] || require_loadable_dump || return
  [ -n "$seed" ] || wait_for_members "$(why_no_seed "$notes" "$(waited)")" || return
  [ "$seed" = "$STOWAGE_ORDINAL" ] || wait_for "${POD_NAME%-*}-$seed to start as the first primary" || return
  require_loadable_dump || return
  # If two members announce this at the same time, at least one of them sees the other.
  announce seeding && [ "$(count ' seeding ' "$(ask_all volume_note)")" = 1 ] && [ -z "$(primary)" ] || return
  take_volume && primary=$me
}

# A minority may have missed the last failover.
require_majority() {
  [ $((2 * $(count '^[0-9]' "$opinions"))) -gt $((others + 1)) ] || [ "$(count '^([0-9]|none)' "$opinions")" -gt "$others" ] ||
    has_consent || wait_for_members "a majority of the $((others + 1)) Sentinels. Start the other members, and check the network between them"
}

monitor_primary() {
  # A new Sentinel finds the others through the primary. If that one has failed first, it would miss the failover.
  case $(opinion "$POD_IP") in
    *" $primary "*) ;;
    '0 0 '*' 99') sentinel "$POD_IP" remove db ;;
  esac
  # With the quorum 99 a Sentinel votes, but starts no failover: it knows no replica yet.
  sentinel "$POD_IP" primary db > /dev/null 2>&1 || { configured=''; sentinel "$POD_IP" monitor db "$primary" 6379 99; } || return
  # This is done only once, because auth-pass drops the Sentinel's connections, and it could then lead no failover.
  [ "$configured" ] || sentinel "$POD_IP" set db auth-pass "$VALKEYCLI_AUTH" down-after-milliseconds 5000 \
    failover-timeout "$usual_failover_timeout" parallel-syncs 5 || return
  configured=yes
}

# Only a person can give up the writes that the lost volume had.
wait_for_lost_primary() {
  [ "$(promotable_replicas)" = 0 ] || wait_for "a failover, because the primary ${primary%%.*} has lost its data" || return
  survivor=$(best_member "$(echo "$notes" | grep ' own ')")
  wait_for "your choice, because the primary ${primary%%.*} has lost its data. If that data cannot return," \
    "run this in the member with the most data: $(seed_command "${survivor:-$(primary_ordinal)}")"
}
primary_ordinal() { echo "${primary%%.*}" | sed 's/.*-//'; }

prepare_primary() {
  if [ "$kind" = own ]; then
    # The volume may have lost the last writes. While all replicas are in sync, one of them has these.
    [ "$others" = 0 ] || [ "$(promotable_replicas)" -lt "$others" ] || [ "$(waited)" -gt 45 ] ||
      wait_for "a failover after this primary's restart"
    return
  fi
  # A primary without its own data would overwrite the replicas, which is harmless only if they have the same data.
  notes=$(ask_all volume_note)
  if has_consent || { [ "$kind" != empty ] && same_data "$notes" && [ -z "$(missing_members "$notes" "$(all_ordinals)")" ]; }; then
    [ "$(promotable_replicas)" != 0 ] || { require_loadable_dump && take_volume; return; }
  fi
  wait_for_lost_primary
}

# Until the primary runs, the volume stays as it is, so that the other members know what it holds.
prepare_replica() {
  [ "$kind" != own ] || return 0
  if leads "$primary"; then set_data_aside && kind=empty; return; fi
  notes=$(ask_all volume_note)
  if echo "$notes" | grep -qE "^$(primary_ordinal) (empty|copy|dump) "; then
    wait_for_lost_primary
  else
    wait_for_members "the primary ${primary%%.*}, which does not answer"
  fi
}

find_primary() {
  inspect_volume || return
  opinions=$(ask_all opinion)
  primary=$(echo "$opinions" | newest | cut -d' ' -f3)
  others=$({ echo 0; echo "$opinions" | cut -s -d' ' -f2; } | sort -n | tail -n 1)
  if [ -z "$primary" ]; then seed_shard; else require_majority; fi || return
  monitor_primary || return
  if is_me "$primary"; then prepare_primary; else prepare_replica; fi
}

write_configuration() {
  quorum=$(sentinel "$POD_IP" primary db | field quorum)
  if [ "$quorum" = 99 ]; then
    quorum=$((others < 3 ? 2 : (others + 1) / 2 + 1))
    sentinel "$POD_IP" set db quorum $quorum || return
  fi
  [ -n "$quorum" ] || return
  {
    cat /recipe/valkey.conf
    passwords
    [ "$quorum" -le 2 ] || echo "min-replicas-to-write $((quorum - 1))"
    # guard.sh raises the priority and sets primaryauth.
    echo "replica-priority 0"
    is_me "$primary" || echo "replicaof $primary 6379"
  } | cat > valkey.conf
}

# A new guard does not know whether the replica has missed writes, so the server first returns to its initial settings.
supervise_guard() {
  while :; do
    sh /recipe/guard.sh "$primary" || echo "guard: exited with status $?, and starts again"
    until server "$POD_IP" config set replica-priority 0 primaryauth "" > /dev/null; do sleep 1; done
    primary=$(server "$POD_IP" role | field slave | grep .) || primary=$me
    sleep 1
  done
}

trap 'exit 0' TERM
until find_primary && write_configuration && announce "$kind" && set_note consent none; do sleep 0.5; done
rm -f waiting /tmp/guard-alive
supervise_guard &
exec valkey-server valkey.conf --bind "$POD_IP" --replica-announce-ip "$me"

# Generated from examples/zookeeper/src/zookeeper.yaml.in by scripts/recipes.py.
# A ZooKeeper ensemble of three members that can grow and shrink. See README.md.
apiVersion: v1
kind: ConfigMap
metadata: {name: zookeeper}
data:
  zoo.cfg: |
    dataDir=/data
    tickTime=2000
    # A member has this many ticks to load a snapshot. Others may wait as long for a new leader that fails meanwhile.
    initLimit=30
    syncLimit=5
    # A follower tries five times to connect to a new leader. At the default of 100 ms, it gives up before a busy leader listens.
    leaderConnectDelayDuringRetryMs=500
    # A member that is far behind gets a snapshot. The leader's log can have gaps, and ZooKeeper would copy them (ZOOKEEPER-2846).
    snapshotSizeFactor=-1
    autopurge.purgeInterval=1
    standaloneEnabled=false
    reconfigEnabled=true
    admin.enableServer=false
    4lw.commands.whitelist=conf,mntr,srvr
  java.security: |
    # A new pod has a new address, so Java must not cache names for long. After a failed lookup, ZooKeeper uses the old address.
    # The system property sun.net.inetaddr.negative.ttl has no effect, because Java's own security file overrides it.
    networkaddress.cache.ttl=1
    networkaddress.cache.negative.ttl=1
  functions.sh: |
    # Queries of the members of this shard. The hooks of the previous release use these functions, too.
    domain=$STOWAGE_PEERS_SERVICE.$STOWAGE_NAMESPACE.svc
    my_id=$((STOWAGE_ORDINAL + 1))

    host_of() { echo "${POD_NAME%-*}-$1.$domain"; }
    # entry ORDINAL prints the member's line in the configuration.
    entry() { local host; host=$(host_of "$1"); echo "server.$(($1 + 1))=$host:2888:3888:participant;$host:2181"; }
    lists_me() { grep -q "^server\.$my_id=" <<< "$1"; }
    wanted_members() { cat /pod/replicas; }
    # count PATTERN TEXT prints the number of matching lines.
    count() { grep -cE "$1" <<< "$2" || true; }

    ask() { timeout 2 bash -c 'exec 3<>"/dev/tcp/$0/2181" && echo "$1" >&3 && cat <&3' "$1" "$2" 2>/dev/null; }
    in_sync() { ask "$1" mntr | grep -q '^zk_peer_state.*broadcast$'; }
    leader() {
      local address
      for address in $(getent ahosts "$domain" | cut -d' ' -f1 | sort -u); do
        if ask "$address" srvr | grep -qx 'Mode: leader'; then echo "$address"; return; fi
      done
      echo "no member leads" >&2; return 1
    }
    # The leader is asked, because a member that has not joined yet also lists itself.
    voters() { local at; at=$(leader) && ask "$at" conf | grep '^server\..*:participant'; }

    # A voter with a higher id calls a new member back for the election, but logs in only at other voters (ZooKeeper's
    # QuorumCnxManager). So that member cannot join while it requires logins from members. The argument lists the voters.
    blocks_callback() {
      [[ -e /data/conf/joining ]] && grep -qx quorum.auth.serverRequireSasl=true /data/conf/zoo.cfg &&
        (($(cut -d= -f1 <<< "$1" | cut -d. -f2 | sort -n | tail -n 1) > my_id))
    }

    # zkCli.sh reports no failure of a command from its input, so callers check the result.
    reconfig() {
      local at output
      at=$(leader) || return
      [[ $at != *:* ]] || at=[$at]:2181
      output=$(printf 'addauth digest super:%s\nreconfig %s\nquit\n' "$PASSWORD" "$*" | bash /recipe/cli.sh -server "$at" 2>&1) || true
      if grep -qE 'Insufficient permission|Authentication is not valid|AuthFailed' <<< "$output"; then
        echo "the leader rejects this pod's password. After a change of the Secret, restart the group"
      else
        grep -vE 'INFO|Watch|WATCH|Exiting|^$' <<< "$output" | tail -n 5
      fi
    }

    # Prints a line for each member: "ORDINAL KIND ORIGIN POSITION CONSENT" if it waits in its start script,
    # and otherwise "ORDINAL serving", "ORDINAL electing" or "ORDINAL silent".
    survey() (
      for ordinal in $(seq 0 $(($(wanted_members) - 1))); do
        {
          reply=$(ask "$(host_of "$ordinal")" srvr) || true
          case $reply in
            'Waiting: '*) echo "$ordinal ${reply#* }" ;;
            *'Mode: '*) echo "$ordinal serving" ;;
            '') echo "$ordinal silent" ;;
            *) echo "$ordinal electing" ;;
          esac
        } &
      done | sort -n
    )

    # Prints the cause and its remedy, or fails if the volume has free space.
    full_volume() {
      (($(stat -f -c '%a * %S' /data) < 4194304)) &&
        echo "the volume of $POD_NAME is full. Raise the storage request in the group's volumeClaimTemplates"
    }
  tools.sh: |
    # Whatever only reads the data accepts nodes of up to 512 MiB, because the members may allow more than the default of 1 MiB.
    large_nodes=-Djute.maxbuffer=536870912

    # zookeeper_tool CLASS ARGUMENT... runs one of ZooKeeper's tools. Not every distribution has start scripts for them.
    zookeeper_tool() (
      set +eu
      ZOOBINDIR=$(dirname "$(command -v zkServer.sh)")
      . "$ZOOBINDIR/zkEnv.sh"
      exec "$JAVA" -Xmx"${ZK_SERVER_HEAP:-1000}m" $large_nodes -cp "$CLASSPATH" "org.apache.zookeeper.server.$1" "${@:2}"
    )

    # Prints the number of nodes in a snapshot, apart from ZooKeeper's own. Fails if the snapshot cannot be read.
    count_nodes() (
      set -o pipefail
      zookeeper_tool SnapshotFormatter "$1" | sed -nE '\,^/zookeeper(/|$),d; \,^/.,p' | wc -l
    )
  authentication.sh: |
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
  cli.sh: |
    # Runs zkCli.sh with the client's login, if this member has one.
    [[ ! -e /tmp/client.jaas ]] ||
      export CLIENT_JVMFLAGS="-Dzookeeper.fips-mode=false -Djava.security.auth.login.config=/tmp/client.jaas ${CLIENT_JVMFLAGS:-}"
    exec zkCli.sh "$@"
  volume.sh: |
    # What the volume holds. The host names in its configuration tell whose volume it is.

    # ZooKeeper keeps the members in a file that it names in zoo.cfg.
    members_file() { grep -s '^dynamicConfigFile=' /data/conf/zoo.cfg | cut -d= -f2; }
    # configured_host ID-PATTERN
    configured_host() { grep -s -m1 "^server\.$1=" "$(members_file)" | cut -d= -f2 | cut -d: -f1; }
    resolves_to_me() { getent ahosts "$1" | grep -q "^$POD_IP "; }

    is_own_volume() {
      local host
      host=$(configured_host $((STOWAGE_ORDINAL + 1)))
      # After a migration from a StatefulSet, the configuration may have another name of this pod.
      [[ $host == "$(host_of "$STOWAGE_ORDINAL")" ]] || { [[ $host == "$POD_NAME".* ]] && resolves_to_me "$host"; }
    }

    volume_kind() {
      if [[ -e /data/restoring ]]; then echo restoring
      elif compgen -G '/data/version-2/snapshot.*' > /dev/null || compgen -G '/data/version-2/log.*' > /dev/null; then echo data
      else echo empty
      fi
    }

    # Pads hexadecimal numbers, so that they can be sorted as text.
    padded() { sed -E 's/^/0000000000000000/; s/.*(.{16})$/\1/'; }
    # The names of snapshots and logs contain a transaction id.
    file_ids() { compgen -G "/data/version-2/$1.*" | cut -d. -f2 | grep -xE '[0-9a-f]+' | padded | sort; }

    # The newest log may still be empty, and then the one before it counts.
    last_logged_id() {
      local id
      for id in $(file_ids log | tac); do
        zookeeper_tool persistence.TxnLogToolkit "/data/version-2/log.$(printf %x "0x$id")" 2>/dev/null |
          grep -aoE '^[^x]* session 0x[0-9a-f]+ cxid 0x[0-9a-f]+ zxid 0x[0-9a-f]+' | tail -n 1 | sed 's/.*0x//' | padded | grep . && return
      done
    }

    # Prints "ORIGIN POSITION". Of two volumes with the same origin, ZooKeeper would elect the one with the higher position.
    volume_history() {
      local host epoch last
      host=$(configured_host '[0-9]*')
      epoch=$(grep -sx '[0-9]*' /data/version-2/currentEpoch) || true
      last=$({ file_ids snapshot; last_logged_id; } | sort | tail -n 1)
      # Two dumps may come from different ensembles.
      [[ -n $host ]] || { [[ -e /data/myid ]] && host=unknown; } || host=dump-$last
      printf '%s %08x-%s\n' "${host#*.}" "${epoch:-0}" "$last"
    }

    # set_aside NAME... moves files of /data out of ZooKeeper's sight.
    set_aside() {
      local aside name
      aside=/data/set-aside/$(date -u +%Y%m%dT%H%M%SZ)
      for name; do
        [[ -e /data/$name ]] || continue
        rmdir "/data/$name" 2>/dev/null || { mkdir -p "$aside" && mv -v "/data/$name" "$aside"; }
      done
    }

    # A full volume, a power loss or a snapshot can leave a new log without its header. ZooKeeper would refuse to start.
    set_blank_log_aside() {
      local id log
      id=$(file_ids log | tail -n 1)
      [[ -n $id ]] || return 0
      log=version-2/log.$(printf %x "0x$id")
      if cmp -s -n "$(stat -c %s "/data/$log")" "/data/$log" /dev/zero; then set_aside "$log"; fi
    }
  start.sh: |
    # Starts ZooKeeper. A member without data of its own must not vote before a leader is elected, because it could elect
    # one that lacks writes. So it waits until it can join a leader, seed an ensemble, or bootstrap an empty one.
    . /recipe/functions.sh
    . /recipe/tools.sh
    . /recipe/authentication.sh
    . /recipe/volume.sh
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
  seeding.sh: |
    # Chooses the seed: the member that starts a new ensemble alone, from its volume. Each function takes the output of survey.

    ordinals() { grep -E "^[0-9]+ ($1)" <<< "$2" | cut -d' ' -f1 | paste -sd' '; }
    with_data() { grep -E '^[0-9]+ data ' <<< "$1" | LC_ALL=C sort -k4,4r -k1,1n; }
    best_member() { with_data "$1" | head -n 1 | cut -d' ' -f1; }
    seed_command() { echo "kubectl exec ${POD_NAME%-*}-$1 -n $STOWAGE_NAMESPACE -c zookeeper -- bash /recipe/seed.sh"; }

    # Prints the ordinal of the seed, or nothing if no choice is safe.
    choose_seed() {
      local chosen origin
      read -r chosen _ origin _ <<< "$(grep ' consent$' <<< "$1")"
      if [[ -n $(ordinals 'serving|electing|restoring' "$1") ]]; then
        return
      elif [[ -n $(ordinals seeding "$1") ]]; then
        ordinals seeding "$1" | cut -d' ' -f1
      elif [[ -n $chosen ]]; then
        # A person cannot easily tell which volume of an ensemble is the newest.
        best_member "$(grep -F " $origin " <<< "$1")" | grep . || echo "$chosen"
      elif [[ -z $(ordinals silent "$1") ]]; then
        case $(with_data "$1" | cut -d' ' -f3 | sort -u | wc -l) in
          # The operator allows no bootstrap beside claims that were created in advance, but these have turned out to be empty.
          0) [[ -z ${OLDER_CLAIMS:-} || -e /restore/restore.sh ]] || echo 0 ;;
          1) best_member "$1" ;;
        esac
      fi
    }

    older_claims_have_answered() {
      local ordinal
      for ordinal in ${OLDER_CLAIMS:-}; do
        ! grep -qx "$ordinal silent" <<< "$1" || return
      done
    }

    # why_no_seed SURVEY SECONDS-WAITED [LAST-CHOSEN-SEED]
    why_no_seed() {
      local electing silent best
      electing=$(ordinals electing "$1") silent=$(ordinals silent "$1") best=$(best_member "$1")
      if [[ -n $(ordinals restoring "$1") ]]; then
        echo "the restore Job to fill the volume of member $(ordinals restoring "$1"). If the Job has failed, its log says why"
      elif [[ -n ${3:-} ]]; then
        echo "member $3 to start the ensemble from its volume. If it does not start, its log says why"
      elif (($2 < 20 || $(count ' (serving|seeding|consent$)' "$1") > 0 || 2 * $(wc -w <<< "$electing") > $(wanted_members))); then
        echo "a leader, because this member has no data of its own"
      elif [[ -n $silent ]] && { (($2 < 60)) || [[ -z $electing$best ]]; }; then
        echo "these members, whose volumes may hold data: $silent"
      elif [[ -n $electing ]]; then
        echo "a leader, but too few members have their data. If the other volumes cannot return, continue with the remaining data," \
          "which may lack the last writes: $(seed_command "${electing%% *}")"
      elif [[ -n $silent ]]; then
        echo "these members, whose volumes may hold newer data: $silent. To start without them: $(seed_command "$best")"
      elif [[ -n $best ]]; then
        echo "your choice, because the volumes come from different ensembles or dumps. Run this in the member whose data you want: $(seed_command "$best")"
      elif (($2 < 60)); then
        echo "a restore, because all volumes are empty"
      else
        echo "a restore, because all volumes are empty. To start an empty ensemble instead: $(seed_command 0)"
      fi
    }
  announce.pl: |
    # Until ZooKeeper runs, this answers on its port with /tmp/announcement, which tells the other members what the volume holds.
    # Bash cannot listen on a port. The module belongs to perl-base, which every Debian and Ubuntu image has.
    use strict;
    use warnings;
    use IO::Socket::IP;

    $SIG{PIPE} = 'IGNORE';
    $SIG{ALRM} = sub { };  # interrupts the read from a client that sends nothing
    my $listener = IO::Socket::IP->new(
        LocalHost => $ENV{POD_IP}, LocalPort => 2181, Listen => 64, ReuseAddr => 1, GetAddrInfoFlags => 0
    ) or die "cannot listen on port 2181: $@\n";
    while (1) {
        my $client = $listener->accept or next;
        alarm 1;
        sysread $client, my $request, 64;
        alarm 0;
        next unless ($request // '') =~ /^srvr/;
        open my $announcement, '<', '/tmp/announcement' or next;
        print {$client} <$announcement>;
    }
  watch.sh: |
    # Runs beside the server, whose process id is the argument, and takes this member through the seeding of an ensemble.
    . /recipe/functions.sh
    server=$1 synced_at=''

    restart() { echo "restarting, because $*"; kill "$server"; exit; }

    # The operator calls no join hook for a restored claim that says its member has joined.
    become_voter() {
      local known output
      known=$(voters) || return
      if lists_me "$known"; then
        rm /data/conf/joining
        [[ ! -e /tmp/admits-callback ]] || restart "the member is a voter now, and must require logins from the others"
        return
      fi
      ((STOWAGE_ORDINAL < $(wanted_members))) || return
      # Fewer than three voters survive no failure. Otherwise the operator gets time to add the members in its own order.
      (($(count . "$known") < 3 || SECONDS - synced_at > 30)) || return
      output=$(reconfig -add "$(entry "$STOWAGE_ORDINAL")")
      echo "the member is not a voter yet: ${output: -300}" > /data/conf/joining
    }

    must_reseed() {
      local members
      members=$(survey)
      [[ $(count ' serving' "$members") == 0 ]] || return
      [[ -e /tmp/consent || $(count ' (seeding |consent$)' "$members") != 0 ]] && return
      # Another member's volume was copied to this member, and is the only one with data.
      [[ -e /data/conf/copied ]] && (($(count ' empty ' "$members") == $(wanted_members) - 1))
    }

    while sleep 3; do
      status=$(ask "$POD_IP" srvr)
      if [[ $status == *'Mode: '* ]]; then
        : "${synced_at:=$SECONDS}"
        [[ ! -e /tmp/consent && ! -e /data/conf/copied ]] || rm -f /tmp/consent /data/conf/copied
        [[ ! -e /data/conf/joining ]] || become_voter
      elif [[ -n $status ]] && must_reseed; then
        touch /tmp/reseed
        restart "the ensemble is seeded again"
      elif [[ -n $status && -e /data/conf/joining ]] && known=$(voters 2>/dev/null) && blocks_callback "$known"; then
        restart "a member with a higher id has become a voter first"
      fi
    done
  seed.sh: |
    # Lets a shard without a leader start again from this member's data, or from a newer volume of the same ensemble.
    # The consent is a file in the pod's /tmp, so no snapshot of the volume contains it.
    set -e
    . /recipe/functions.sh
    . /recipe/volume.sh
    . /recipe/seeding.sh
    refuse() { echo "refused: $*" >&2; exit 1; }

    members=$(survey)
    [[ -z $(ordinals serving "$members") ]] || refuse "the shard has a leader"
    [[ $(count ' (seeding |consent$)' "$members") == 0 ]] || refuse "a member is already seeding the shard"
    [[ -z $(ordinals restoring "$members") ]] || refuse "the restore Job has not finished"
    holders=$(ordinals 'data|electing' "$members")
    [[ $(volume_kind) == data || -z $holders ]] || refuse "this volume is empty, and these members have data: $holders"
    touch /tmp/consent
    echo "the shard will start from the data of $POD_NAME, or from a newer volume of the same ensemble"
---
apiVersion: stowage.dev/v1alpha1
kind: StatefulGroup
metadata: {name: zookeeper}
spec:
  replicas: 3
  roleProbe: {periodSeconds: 2}
  # ZooKeeper has no command for a switchover. The leader is still updated last.
  # During an update these commands also run with the previous release's ConfigMap.
  agent:
    resources:
      requests: {cpu: 10m, memory: 32Mi}
      limits: {memory: 512Mi}  # join and leave start a JVM
    role:
      names: {leader: leader, follower: follower, "*": ""}
      command:
      - bash
      - -ec
      - |
        . /recipe/functions.sh
        if [[ $(ask "$POD_IP" srvr) =~ Mode:\ ([a-z-]+) ]]; then
          mode=${BASH_REMATCH[1]}
        else
          if full_volume 2>/dev/null || grep -s . /tmp/waiting; then exit 1; fi
          [[ -e /data/conf/zoo.cfg ]] || { echo "this member has no data, and waits for a leader"; exit 1; }
        fi
        read -r epoch 2>/dev/null < /data/version-2/currentEpoch || true
        echo "${mode:-none} ${epoch:-}"
    # The other voters must form a quorum without this member.
    preDisruption:
      command:
      - bash
      - -ec
      - |
        . /recipe/functions.sh
        all=$(voters)
        size=0 others=0
        for host in $(echo "$all" | cut -d= -f2 | cut -d: -f1); do
          [ "$host" = "$STOWAGE_SUBJECT_HOST" ] && [ "$STOWAGE_LEAVING" = true ] || size=$((size + 1))
          if [ "$host" != "$STOWAGE_SUBJECT_HOST" ] && in_sync "$host"; then others=$((others + 1)); fi
        done
        [ "$others" -gt $((size / 2)) ] || { echo "only $others other voters of $size are in sync"; exit 1; }
    postRestart:
      command:
      - bash
      - -ec
      - |
        . /recipe/functions.sh
        cause=$(full_volume 2>/dev/null) || true
        in_sync "$POD_IP" || { echo "${cause:-the member is not in sync with a leader. Check the network between the members}"; exit 1; }
        if grep -s . /data/conf/joining; then exit 1; fi
        [[ -z $cause ]] || echo "problem: $cause"
    join:
      command:
      - bash
      - -ec
      - |
        . /recipe/functions.sh
        [ "$STOWAGE_BOOTSTRAP" = false ] || touch /data/bootstrap
        joined() { voters | grep -q "^server\.$((STOWAGE_ORDINAL + 1))="; }
        in_sync "$POD_IP" || { echo "the member is not in sync"; exit 1; }
        joined || { reconfig -add "$(entry "$STOWAGE_ORDINAL")"; joined; }
    leave:
      command:
      - bash
      - -ec
      - |
        . /recipe/functions.sh
        id=$((STOWAGE_SUBJECT_ORDINAL + 1))
        left() { all=$(voters) && ! echo "$all" | grep -q "^server\.$id="; }
        left || { reconfig -remove "$id"; left; }
  services:
    ports:
    - {name: client, port: 2181}
    # Service zookeeper-0-client selects all ready members.
    client: {policy: Create}
  volumeClaimTemplates:
  - name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 5Gi}}
  template:
    metadata:
      # This volume holds no data, so the rebalancer may move the member.
      annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp}
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: zookeeper
        image: docker.io/library/zookeeper:3.9.7
        command: [bash, -e, /recipe/start.sh]
        env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        # The members whose volumes may hold restored data.
        - {name: OLDER_CLAIMS, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['stowage.dev/older-claims']"}}}
        - {name: PASSWORD, valueFrom: {secretKeyRef: {name: zookeeper, key: password}}}
        # Without these passwords, the ensemble accepts anybody. README.md shows how a running one gets them.
        - {name: CLIENT_PASSWORD, valueFrom: {secretKeyRef: {name: zookeeper, key: client-password, optional: true}}}
        - {name: MEMBER_PASSWORD, valueFrom: {secretKeyRef: {name: zookeeper, key: member-password, optional: true}}}
        - {name: TRANSITION, valueFrom: {secretKeyRef: {name: zookeeper, key: transition, optional: true}}}
        # Otherwise zkServer.sh lets other hosts connect to the port of JMX.
        - {name: JMXLOCALONLY, value: "true"}
        ports:
        - {name: client, containerPort: 2181}
        - {name: quorum, containerPort: 2888}
        - {name: election, containerPort: 3888}
        readinessProbe:
          exec: {command: [bash, -c, '. /recipe/functions.sh; in_sync "$POD_IP"']}
          periodSeconds: 2
          timeoutSeconds: 5
        resources:
          requests: {cpu: 100m, memory: 512Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: recipe, mountPath: /recipe}
        - {name: restore, mountPath: /restore}
        - {name: tmp, mountPath: /tmp}
        - {name: pod, mountPath: /pod}
      volumes:
      - {name: recipe, configMap: {name: zookeeper}}
      - {name: tmp, emptyDir: {}}
      - name: pod
        downwardAPI:
          items:
          - {path: replicas, fieldRef: {fieldPath: "metadata.annotations['stowage.dev/replicas']"}}
      # While the ConfigMap of backup/restore.yaml exists, an older claim that is still empty waits for the Job.
      - {name: restore, configMap: {name: zookeeper-restore, optional: true}}

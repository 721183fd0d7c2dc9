#!/bin/sh
# What the volume in the working directory holds. The host name in sentinel.conf tells whose volume it is.
# On a copy that file is renamed to copied-from, until the member has adopted the data or set it aside.

# setting FILE NAME prints the first value of a Sentinel setting.
setting() { sed -n "s/^sentinel $2 \"\{0,1\}\([^\" ]*\).*/\1/p" "$1" 2>/dev/null || true; }
has_log() { [ -s appendonlydir/appendonly.aof.manifest ] || [ -s appendonly.aof ]; }

volume_kind() {
  if [ -e restoring ]; then echo restoring
  elif [ -e dump.rdb ] && ! has_log; then echo dump
  elif [ -e copied-from ] && has_log; then echo copy
  elif [ ! -e copied-from ] && [ -d appendonlydir ]; then echo own
  else echo empty
  fi
}

# Copies of one snapshot have the same fingerprint. Logs only grow, and dumps end with their checksum.
fingerprint() {
  for file in dump.rdb appendonly.aof appendonlydir/*; do
    [ ! -f "$file" ] || { wc -c "$file"; tail -c 65536 "$file"; }
  done | sha1sum | cut -c1-16
}

# Prints "FINGERPRINT,ORIGINAL-SHARD,EPOCH,FORMER-ROLE".
volume_history() (
  owner=$(setting copied-from announce-ip) epoch=$(setting copied-from 'config-epoch db') former=replica
  [ "${owner:=unknown}" != "$(setting copied-from 'monitor db')" ] || former=primary
  echo "$(fingerprint),${owner#*.},${epoch:-0},$former"
)

# Prints the server's complaint if it cannot load dump.rdb. That depends on settings which valkey-check-rdb does not know.
dump_problem() (
  valkey-server /recipe/valkey.conf --port 0 --unixsocket trial.sock --appendonly no --save '' --logfile '' \
    --requirepass "$VALKEYCLI_AUTH" > trial.log 2>&1 &
  trial=$!
  until valkey-cli -s trial.sock ping 2>&1 | grep -q PONG; do
    if ! kill -0 $trial 2>/dev/null; then
      cat trial.log >&2
      sed -n '/WARNING/d; s/.* # //p' trial.log | head -n 1 | cut -c1-160 | grep . || echo "the server has stopped, perhaps for lack of memory"
      break
    fi
    sleep 0.2
  done
  kill $trial 2>/dev/null || true
  wait
  rm -f trial.log trial.sock
)

# With appendonly, Valkey ignores dump.rdb. So the dump becomes the base of a new log.
convert_dump() {
  base=appendonly.aof.1.base.rdb
  rm -rf converting && mkdir converting &&
    { ln dump.rdb "converting/$base" 2>/dev/null || cp dump.rdb "converting/$base"; } &&
    echo "file $base seq 1 type b" > converting/appendonly.aof.manifest &&
    sync converting/* converting && mv -T converting appendonlydir && sync . && rm dump.rdb
}

adopt_data() {
  [ "$(volume_kind)" != dump ] || convert_dump || return
  mkdir -p appendonlydir && rm -f copied-from && sync .
}

set_data_aside() {
  aside=set-aside/$(date -u +%Y%m%dT%H%M%SZ)
  for file in dump.rdb appendonly.aof appendonlydir copied-from; do
    [ ! -e "$file" ] || { mkdir -p "$aside" && mv -v "$file" "$aside"; } || return
  done
}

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

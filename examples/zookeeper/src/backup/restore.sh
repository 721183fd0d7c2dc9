#!/bin/bash
# Puts a dump on an empty volume. Its member then seeds the ensemble.
set -e
# shellcheck source=examples/backup/dumps.sh
. /scripts/dumps.sh
# shellcheck source=examples/zookeeper/src/tools.sh
. /scripts/tools.sh
cd "$DATA_DIR"

require_empty_volume() {
  [[ -e version-2 || -e conf/zoo.cfg ]] || return 0
  rm -rf restoring
  dump_error "the volume already has data. Restore into the claim of a new group."
}

require_empty_volume
# The group waits while this directory exists, also after this Job has failed.
mkdir -p restoring
find restoring -mindepth 1 -delete
dump=$(chosen_dump tar.gz)
[[ $(tar -tzf "$dump") =~ ^snapshot\.[0-9a-f]+$ ]] ||
  dump_error "$dump is not a tar.gz archive of one file named snapshot.ID. To restore a data directory instead," \
    "copy its snapshots and logs into the directory version-2 of a new claim."
if ! tar -xzf "$dump" --no-same-owner -C restoring || ! nodes=$(count_nodes restoring/snapshot.*); then
  dump_error "$dump cannot be read. If the errors above do not blame the space or the heap, set DUMP to the name of another one."
fi
sync restoring/* restoring
require_empty_volume
mv -T restoring version-2
sync .
echo "restored ${dump##*/} with $nodes nodes"

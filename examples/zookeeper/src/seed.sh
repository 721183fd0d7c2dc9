#!/bin/bash
# Lets a shard without a leader start again from this member's data, or from a newer volume of the same ensemble.
# The consent is a file in the pod's /tmp, so no snapshot of the volume contains it.
set -e
# shellcheck source=examples/zookeeper/src/functions.sh
. /recipe/functions.sh
# shellcheck source=examples/zookeeper/src/volume.sh
. /recipe/volume.sh
# shellcheck source=examples/zookeeper/src/seeding.sh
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

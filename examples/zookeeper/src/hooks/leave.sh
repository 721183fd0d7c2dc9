#!/bin/bash
# shellcheck source=examples/zookeeper/src/functions.sh
. /recipe/functions.sh
id=$((STOWAGE_SUBJECT_ORDINAL + 1))
left() { all=$(voters) && ! echo "$all" | grep -q "^server\.$id="; }
left || { reconfig -remove "$id"; left; }

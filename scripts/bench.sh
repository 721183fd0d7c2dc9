#!/usr/bin/env bash
# usage: bench.sh BUILD_DIR
# Runs every microbenchmark of a release build. The other programs in BUILD_DIR/bench take arguments, and have their own
# targets in bench.mk.
set -euo pipefail
build=${1:?usage: bench.sh BUILD_DIR}
found=no
while IFS= read -r program; do
  found=yes
  echo "== $(basename "$program")"
  "$program"
done < <(find "$build/bench" -maxdepth 1 -type f -executable -name '*_bench' | sort)
[[ $found == yes ]] || { echo "no benchmark in $build/bench" >&2; exit 1; }

#!/usr/bin/env bash
# All lints, each with its time. Ends with 1 when any of them failed. `all.sh tidy` runs only clang-tidy, on all sources.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit
export CCACHE_BASEDIR=$PWD CCACHE_NOHASHDIR=1
build=build/tidy
failed=()

step() {
  local name=$1 begin=$SECONDS
  shift
  if "$@"; then
    printf '  lint %-18s %4d s\n' "$name" $((SECONDS - begin))
  else
    printf '  lint %-18s %4d s  FAILED\n' "$name" $((SECONDS - begin))
    failed+=("$name")
  fi
}

monitoring() {
  local promtool
  promtool=$(tests/monitoring/tools.sh promtool) && tests/monitoring/check.py "$promtool"
}
format() {
  git ls-files --cached --others --exclude-standard -- '*.h' '*.cc' | while IFS= read -r f; do
    [[ -f $f ]] && printf '%s\0' "$f"
  done | xargs -0 clang-format-19 --dry-run --Werror
}
shell() {
  git ls-files --cached --others --exclude-standard -- '*.sh' '.ci/run' | while IFS= read -r f; do
    [[ -f $f ]] && printf '%s\0' "$f"
  done | xargs -0 shellcheck -x
}
planted_bugs() {
  tests/conformance/mutations.py --places && tests/unit/statefulgroup/mutations.py --places &&
    tests/unit/rebalancing/mutations.py --places && tests/plans/mutations.py --places
}
# Each source by itself (cmake/batches.cmake).
tidy() {
  cmake --preset dev -B "$build" -DSTOWAGE_BATCH=1 >/dev/null && ninja -C "$build" stowage_commit >/dev/null && python3 scripts/lint/clang_tidy.py "$build" "$@"
}

if [[ ${1:-} == tidy ]]; then
  tidy --all
  exit
fi

step format format
step include-direction python3 scripts/lint/include_direction.py
step file-length scripts/lint/file_length.sh
step docs python3 scripts/lint/docs.py
step version scripts/version.py --check
step shellcheck shell
step python scripts/lint/python.sh
step workflows scripts/lint/workflows.sh
step headers-alone scripts/lint/headers_alone.sh
step monitoring monitoring
step planted-bugs planted_bugs
step clang-tidy tidy
if ((${#failed[@]})); then
  echo "lint failed: ${failed[*]} (make fmt fixes the format)"
  exit 1
fi
echo "lint: all fine"

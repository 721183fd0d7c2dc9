# shellcheck shell=bash
# Sourced: runs long work step by step. A step that fails does not stop the others; each is timed, and the table is in
# $results/times at the end. Needs `set -o pipefail`.

results=$(mktemp -d)
trap 'rm -rf "$results"' EXIT
# 1 as soon as a step has failed: for who sources this.
# shellcheck disable=SC2034
status=0

# step NAME COMMAND...: its output is shown, and kept in $results/NAME.log.
step() {
  local name=$1 begin=$SECONDS code=0
  shift
  echo "=== $name: $*"
  "$@" </dev/null 2>&1 | tee "$results/${name// /-}.log" || code=1
  printf '=== %s: %s in %d s\n' "$name" "$([[ $code == 0 ]] && echo ok || echo FAILED)" $((SECONDS - begin)) | tee -a "$results/times"
  # shellcheck disable=SC2034
  [[ $code == 0 ]] || status=1
  return "$code"
}

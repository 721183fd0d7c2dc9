# shellcheck shell=bash
# Sourced: runs long work step by step. A step that fails does not stop the others; each is timed, and the table is in
# $results/times at the end. Needs `set -o pipefail`.

results=$(mktemp -d)
trap 'rm -rf "$results"' EXIT
# 1 as soon as a step has failed: for who sources this.
# shellcheck disable=SC2034
status=0

# A test that did not run must not count as passed. This is how googletest and unittest report a skipped test, or a filter
# that matches nothing. ctest hides the output of its tests, so cmake/stowage_targets.cmake passes the pattern on to it.
export STOWAGE_FAIL_ON_OUTPUT='  SKIPPED ]|Running 0 tests|OK [(]skipped=|Ran 0 tests'

# step NAME COMMAND...: its output is shown, and kept in $results/NAME.log.
step() {
  local name=$1 begin=$SECONDS code=0 log=$results/${1// /-}.log
  shift
  echo "=== $name: $*"
  "$@" </dev/null 2>&1 | tee "$log" || code=1
  if grep -qE "$STOWAGE_FAIL_ON_OUTPUT" "$log"; then
    echo "error: a test of the step $name did not run. Provide what its output asks for, or correct the filter that selects it."
    code=1
  fi
  printf '=== %s: %s in %d s\n' "$name" "$([[ $code == 0 ]] && echo ok || echo FAILED)" $((SECONDS - begin)) | tee -a "$results/times"
  # shellcheck disable=SC2034
  [[ $code == 0 ]] || status=1
  return "$code"
}

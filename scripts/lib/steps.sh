# shellcheck shell=bash
# Functions that run a long job in steps. A failed step does not stop the later ones. The time of each step is appended
# to $results/times. The calling script must use `set -o pipefail`.

results=$(mktemp -d)
trap 'rm -rf "$results"' EXIT
# This becomes 1 when a step fails. The calling script reads it.
# shellcheck disable=SC2034
status=0

# A test that did not run must not count as passed. This pattern matches what googletest and unittest print for a
# skipped test, or for a filter that matches nothing. ctest hides the output of its tests, so
# cmake/stowage_targets.cmake passes the pattern to ctest.
export STOWAGE_FAIL_ON_OUTPUT='  SKIPPED ]|Running 0 tests|OK [(]skipped=|Ran 0 tests'

# step NAME COMMAND...: runs the command, shows its output, and saves it in $results/NAME.log.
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

#!/usr/bin/env bash
# Runs actionlint and zizmor on the GitHub workflows. Also checks that their make targets exist, that they run every part of
# make full, and that a step fails if one of its tests does not run.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/common.sh
source scripts/lib/common.sh

tools=$(python_tools python-lint scripts/lint/python_requirements.txt)
"$tools/bin/zizmor" --offline --quiet --no-progress --strict-collection .github
sed -nE 's/^ *- run: make ([a-z-]+).*/\1/p' .github/workflows/*.yaml | while read -r target; do
  grep -q "^$target:" Makefile scripts/*.mk || die "a workflow calls make $target, which the Makefile does not have"
done
scripts/lint/scheduled_parts.py
tests/lint/full_test.py --quiet
tests/tools/tools.sh build actionlint
"$(tests/tools/tools.sh path actionlint)"

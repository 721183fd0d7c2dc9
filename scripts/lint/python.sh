#!/usr/bin/env bash
# Runs ruff check and ruff format on the Python files that are not in python_older.txt, and mypy on those of them that
# are outside tests/. The tools are installed from PyPI into the project's cache whenever python_requirements.txt
# changes. With --format, it only formats the files in place.
set -euo pipefail
shopt -s inherit_errexit
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/common.sh
source scripts/lib/common.sh

older=scripts/lint/python_older.txt
requirements=scripts/lint/python_requirements.txt

mapfile -t files < <(git ls-files --cached --others --exclude-standard -- '*.py' | while IFS= read -r file; do
  if [[ -f $file ]] && ! grep -qxF "$file" "$older"; then printf '%s\n' "$file"; fi
done)
if ((${#files[@]} == 0)); then
  echo "python: no file to check"
  exit 0
fi

tools=$(python_tools python-lint "$requirements")

if [[ ${1:-} == --format ]]; then exec "$tools/bin/python" -m ruff format --quiet "${files[@]}"; fi

status=0
"$tools/bin/python" -m ruff format --check --quiet "${files[@]}" || status=1
"$tools/bin/python" -m ruff check --quiet "${files[@]}" || status=1
typed=()
for file in "${files[@]}"; do
  if [[ $file != tests/* ]]; then typed+=("$file"); fi
done
if ((${#typed[@]})); then
  # Check each file separately, because mypy refuses two scripts with the same name in one run.
  for file in "${typed[@]}"; do
    # Allow untyped calls, because the file may import older modules that have no type annotations.
    MYPYPATH=$(dirname "$file") "$tools/bin/python" -m mypy --strict --allow-untyped-calls --follow-imports=silent --ignore-missing-imports \
      --no-error-summary --cache-dir "$tools/cache" "$file" || status=1
  done
fi
((status == 0)) && echo "python: ${#files[@]} files fine"
exit "$status"

#!/usr/bin/env bash
# Checks that each file that calls fmt::join includes <fmt/ranges.h>. Since fmt 11 only that header declares the function,
# so a build with the older fmt of Debian 12 does not notice that the include is missing.
set -euo pipefail

status=0
while IFS= read -r file; do
  grep -qF '#include <fmt/ranges.h>' "$file" && continue
  echo "$file calls fmt::join, so it must include <fmt/ranges.h>."
  status=1
done < <(git grep --untracked -lF 'fmt::join' -- '*.h' '*.cc')
exit $status

#!/usr/bin/env bash
# Runs gofmt and go vet on the Go files that are not in go_older.txt. With --format, it only formats them in place.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/common.sh
source scripts/lib/common.sh
readonly OLDER=scripts/lint/go_older.txt

mapfile -t files < <(git ls-files --cached --others --exclude-standard -- '*.go' | while IFS= read -r file; do
  if [[ -f $file ]] && ! grep -qxF "$file" "$OLDER"; then printf '%s\n' "$file"; fi
done)
((${#files[@]})) || exit 0
require_go
gofmt=$(go env GOROOT)/bin/gofmt
if [[ ${1:-} == --format ]]; then exec "$gofmt" -w "${files[@]}"; fi

status=0
unformatted=$("$gofmt" -l "${files[@]}")
if [[ -n $unformatted ]]; then
  printf 'These files are not formatted. Run: make fmt\n%s\n' "$unformatted"
  status=1
fi
grep -l '^//go:build' "${files[@]}" | sed 's/$/: go vet checks it only if the default build includes it/' || true
# go vet checks whole packages, so filter out its findings in the files that go_older.txt exempts.
while IFS= read -r folder; do
  if findings=$(cd "$folder" && CGO_ENABLED=0 GOWORK=off go vet -gcflags=all=-dwarf=false . 2>&1); then continue; fi
  while IFS= read -r line; do
    line=${line#./}
    if [[ $line == '#'* || $line == 'go: downloading '* ]] || grep -qxF "$folder/${line%%:*}" "$OLDER"; then continue; fi
    echo "$folder: $line"
    status=1
  done <<<"$findings"
done < <(dirname "${files[@]}" | sort -u)
exit "$status"

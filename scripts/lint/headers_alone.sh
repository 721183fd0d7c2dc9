#!/usr/bin/env bash
# Every header of lib/ and cmd/ compiles by itself: here those that no source includes before all else. For the others, to check
# that source by itself is enough, which the nightly clang-tidy does. Through ccache, so unchanged ones cost nothing.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# Always the same place: ccache knows a compilation by its paths, too.
out=build/headers-alone
mkdir -p "$out"
export out
compiler=(g++)
command -v ccache >/dev/null && compiler=(ccache g++)
check() {
  local header=$1 object
  object=$out/$(tr / _ <<<"$header").o
  # A one-line source next to nothing else: what the header needs, it must include.
  printf '#include "%s"\n' "${header#lib/}" >"$object.cc"
  "${@:2}" -std=c++20 -O0 -w -Ilib -I. -c "$object.cc" -o "$object" || { echo "does not compile alone: $header"; return 1; }
}
export -f check
# The first include of each source.
proven=$(find lib cmd -name '*.cc' -exec awk 'FNR == 1 { seen = 0 } !seen && /^#include/ { seen = 1; print $2 }' {} + | tr -d '"')
headers=$(find lib cmd -name '*.h' | sort | while IFS= read -r header; do
  grep -qxF "${header#lib/}" <<<"$proven" || echo "$header"
done)
tr '\n' '\0' <<<"$headers" | xargs -0 -P "$(nproc)" -I{} bash -c 'check "$@"' _ {} "${compiler[@]}"
echo "headers: $(wc -l <<<"$headers") compile alone; each of the others is the first include of a source"

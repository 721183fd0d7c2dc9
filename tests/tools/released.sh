#!/usr/bin/env bash
# Provides the last release for the upgrade tests. See --help.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/common.sh
source scripts/lib/common.sh

readonly RELEASE=946202036749ac9e21b42bab2ff4b2490f17420f

usage() {
  cat <<'HELP'
usage: released.sh checkout|operator|image

Prints the folder of a checkout of the last release, in STOWAGE_CACHE (default ~/.cache/stowage). The release is compiled
only once, with its own preset dev, because an optimised build takes several times as long.

  checkout   builds nothing
  operator   builds the operator and both agents into build/dev
  image      builds all programs, and puts the files of their image into build/root (needs Debian)
HELP
}

check_out() {
  [[ ! -d $folder ]] || return 0
  git cat-file -e "$RELEASE" 2>/dev/null ||
    die "the upgrade tests start from the commit ${RELEASE:0:8}, which this checkout lacks. Use a full clone, or run: git fetch --unshallow"
  rm -rf "$folder.new"
  mkdir "$folder.new"
  git archive "$RELEASE" | tar -x -C "$folder.new"
  mv "$folder.new" "$folder"
}

build() {
  cd "$folder"
  export CCACHE_BASEDIR=$folder CCACHE_NOHASHDIR=1 STOWAGE_COMMIT=${RELEASE:0:12}
  # Debian's compiler built the release. With some builds of GCC 16's library, its idle threads never sleep.
  [[ -e build/dev/build.ninja ]] || CC=/usr/bin/gcc CXX=/usr/bin/g++ cmake --preset dev >/dev/null
  ninja -j "${JOBS:-$(nproc)}" -C build/dev "$@"
}

build_image_root() {
  [[ ! -d $folder/build/root ]] || return 0
  build stowage_multicall stowage-agent
  rm -rf build/root.new
  # The image's loader would not find another compiler's libstdc++, which this machine's loader may prefer.
  LD_LIBRARY_PATH=/usr/lib/$(/usr/bin/gcc -print-multiarch) RELEASE_FLAGS=-O0 scripts/image/closure.sh build/dev build/root.new
  mv build/root.new build/root
}

case ${1:-} in
  checkout | operator | image) ;;
  -h | --help) usage; exit ;;
  *) usage >&2; exit 2 ;;
esac

folder=$(realpath -m "$(stowage_cache)/releases/${RELEASE:0:8}")
mkdir -p "$(dirname "$folder")"
exec 9>"$folder.lock"
flock 9
check_out
case $1 in
  operator) build stowage-operator stowage-agent stowage-etcd-agent ;;
  image) build_image_root ;;
esac >&2
echo "$folder"

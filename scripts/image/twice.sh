#!/usr/bin/env bash
# Checks that the image is reproducible. Builds it again without any cache, compares it with the one in build/image, and
# names each file that differs. This takes as long as a first build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
first="build/image/stowage-$(<VERSION).oci.tar"
[[ -f $first ]] || { echo "error: $first is missing. Type: make image" >&2; exit 1; }
objects="$(mktemp -d)"
trap 'rm -rf "$objects"' EXIT
# The first image must have been built from the current checkout, or the two will differ.
NO_CACHE=1 CCACHE_DIR="$objects" OUT=build/image/again scripts/image/build.sh
scripts/image/compare.py "$first" "build/image/again/${first##*/}"

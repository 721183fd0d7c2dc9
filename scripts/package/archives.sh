#!/usr/bin/env bash
# archives.sh BUILD_DIR OUT: the .deb for the Debian that this runs on, and the tarball of the plugin, each with its SBOM.
# The tarball brings its own C library, so one is enough: that of Debian 12, which runs on the oldest kernels.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
(($# == 2)) || { echo "usage: archives.sh BUILD_DIR OUT" >&2; exit 2; }
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-0}
mkdir -p "$2"
scripts/package/deb.sh "$1" "$2"
if grep -qx VERSION_CODENAME=bookworm /etc/os-release; then scripts/package/tarball.sh "$1" "$2"; fi

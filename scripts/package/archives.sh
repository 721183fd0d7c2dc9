#!/usr/bin/env bash
# archives.sh BUILD_DIR OUT: builds the .deb for the running Debian release and the plugin's tarball, each with its SBOM.
# The tarball includes its C library, so it is built only on Debian 12, whose library supports the oldest kernels.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
(($# == 2)) || { echo "usage: archives.sh BUILD_DIR OUT" >&2; exit 2; }
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-0}
mkdir -p "$2"
scripts/package/deb.sh "$1" "$2"
if grep -qx VERSION_CODENAME=bookworm /etc/os-release; then scripts/package/tarball.sh "$1" "$2"; fi

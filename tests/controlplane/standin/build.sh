#!/usr/bin/env bash
# usage: build.sh OUT
# Builds the stand-in for the kubelet into the file OUT.
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
# shellcheck source=scripts/lib/common.sh
source "$here/../../../scripts/lib/common.sh"

require_go
cd "$here"
exec_go_build -ldflags '-s -w' -o "${1:?file}" .

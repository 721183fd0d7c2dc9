#!/usr/bin/env bash
# Prints those of the named Debian packages (NAME or NAME:ARCHITECTURE) that are not installed, on one line.
set -euo pipefail
command -v dpkg-query >/dev/null || { echo "This is not a Debian system: install the equivalents of: $*" >&2; exit 1; }
installed=$(dpkg-query -W -f='${Package} ${Architecture} ${db:Status-Status}\n' 2>/dev/null | awk '$3 == "installed" { print $1; print $1 ":" $2 }')
missing=()
for package in "$@"; do
  grep -qxF "$package" <<<"$installed" || missing+=("$package")
done
echo "${missing[*]}"

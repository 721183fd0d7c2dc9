#!/usr/bin/env bash
# python.sh REQUIREMENTS: prints the path of a Python that has these packages.
# They are installed from PyPI into the project's cache, once for each state of the file.
set -euo pipefail
shopt -s inherit_errexit
# shellcheck source=scripts/lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

requirements=${1:?usage: python.sh REQUIREMENTS}
tools=$(stowage_cache)/site/python-$(sha256sum "$requirements" | cut -c1-16)
if [[ ! -x $tools/bin/python ]]; then
  python3 -c 'import ensurepip, venv' 2>/dev/null || die "python3 with venv is needed; type: sudo apt-get install python3-venv"
  say "installing $(paste -sd ' ' "$requirements") (once)"
  mkdir -p "$(dirname "$tools")"
  work=$(mktemp -d "$tools.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  if ! { python3 -m venv "$work" && "$work/bin/python" -m pip install --quiet -r "$requirements"; } >"$tools.log" 2>&1; then
    cat "$tools.log" >&2
    die "pip cannot install $requirements; if PyPI is out of reach, name a mirror in PIP_INDEX_URL"
  fi
  # Of two that install at the same time the first wins, with the same files.
  mv -T "$work" "$tools" 2>/dev/null || [[ -x $tools/bin/python ]] || die "$tools is damaged; remove it"
fi
echo "$tools/bin/python"

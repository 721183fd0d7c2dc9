#!/usr/bin/env bash
# build.sh [OUT]: builds the manual as a static site, by default into build/site. OUT is emptied first. Any warning fails the build.
# The first run fetches MkDocs with pip and Mermaid with npm into the project's cache. Later runs need no network.
set -euo pipefail
shopt -s inherit_errexit
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=scripts/lib/common.sh
source "$here/../lib/common.sh"

readonly MERMAID_VERSION=13.0.0
readonly MERMAID_SHA256=b53f1c4cf2da9c6c17fc1f09c47e5468a53df95b946bf971de53fcd675e0400f

out=$(realpath -m "${1:-$here/../../build/site}")
if [[ -n ${1:-} && -n $(ls -A "$out" 2>/dev/null) && ! -f $out/assets/manual.css ]]; then
  die "$out has other files than the site, and the build would delete them; name an empty folder"
fi
git -C "$here" rev-parse 2>/dev/null || die "the site lists the files that git tracks; install git, and build it in a clone"

mermaid=$(stowage_cache)/site/mermaid-${MERMAID_SHA256:0:16}
if [[ ! -d $mermaid ]]; then
  command -v npm >/dev/null || die "npm is needed to fetch Mermaid; type: sudo apt-get install npm"
  say "fetching mermaid $MERMAID_VERSION (once)"
  mkdir -p "$(dirname "$mermaid")"
  work=$(mktemp -d "$mermaid.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  npm pack --loglevel=error --ignore-scripts --pack-destination "$work" "mermaid@$MERMAID_VERSION" >/dev/null ||
    die "npm cannot fetch mermaid $MERMAID_VERSION; if its registry is out of reach, name a mirror in NPM_CONFIG_REGISTRY"
  archive=$work/mermaid-$MERMAID_VERSION.tgz
  sha256sum --check --status <<<"$MERMAID_SHA256  $archive" ||
    die "mermaid $MERMAID_VERSION does not have the checksum in $0; check the registry that 'npm config get registry' names"
  mkdir "$work/files"
  tar -xzf "$archive" -C "$work/files" --transform 's|.*/||' package/{dist/mermaid.min.js,LICENSE,THIRD_PARTY_NOTICES}
  mv -T "$work/files" "$mermaid" 2>/dev/null || [[ -d $mermaid ]]
fi

python=$(python_tools site "$here/requirements.txt")/bin/python
STOWAGE_MERMAID=$mermaid NO_MKDOCS_2_WARNING=1 "$python" -m mkdocs build --config-file "$here/mkdocs.yml" --site-dir "$out"
echo "To read the site, type: python3 -m http.server --bind 127.0.0.1 --directory $out"

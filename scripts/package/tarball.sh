#!/usr/bin/env bash
# tarball.sh BUILD_DIR OUT: packages the plugin for any Linux, with its SBOM (docs/decisions/0024-packages.md). The tarball contains:
#
#   kubectl-stowage            the launcher (packaging/launcher.c)
#   lib/                       the plugin, its libraries and the loader
#   kubectl_complete-stowage   the completion script for kubectl
#   share/                     man pages, shell completion and licences
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/image/programs.sh
source scripts/image/programs.sh
build=$1 out=$2
umask 022
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
root=$work/kubectl-stowage

cmake --install "$build" --prefix "$root" --strip --component plugin >/dev/null
mv "$root/bin" "$root/lib"
mv "$root/lib/kubectl_complete-stowage" "$root/share/doc/stowage/LICENSE" "$root"
install -D scripts/package/krew_completion.sh "$root/share/krew/kubectl_complete-stowage"
"$(cmake_value "$build" CMAKE_STRIP)" --strip-all -o "$root/kubectl-stowage" "$build/packaging/stowage_launcher"

plugin=$root/lib/kubectl-stowage
libraries="$(libraries_of "$build" "$plugin")"
xargs cp -L -t "$root/lib" <<<"$libraries"
mv "$root/lib/$(basename "$(loader_of "$plugin")")" "$root/lib/ld.so"
scripts/package/papers.py tarball "$build" "$root" <<<"$libraries"

name="kubectl-stowage-$(<VERSION)-linux-$(architecture_of "$plugin")"
cp "$root/share/doc/stowage/sbom.spdx.json" "$out/$name.spdx.json"
tar --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner -C "$work" -c kubectl-stowage | gzip -9n >"$out/$name.tar.gz"

#!/usr/bin/env bash
# deb.sh BUILD_DIR OUT: builds the Debian package `stowage` and its SBOM from the CMake install components plugin and servers.
# The package depends on the libraries of the running Debian release. Every file gets the time SOURCE_DATE_EPOCH.
# DEB_MAINTAINER is "NAME <ADDRESS>". The project has no mailbox, so the default address is one that cannot exist (RFC 2606).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/image/programs.sh
source scripts/image/programs.sh
build=$1 out=$2
maintainer=${DEB_MAINTAINER:-The Stowage project <no-address@stowage.invalid>}
umask 022
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
root=$work/root

for component in plugin servers; do
  DESTDIR=$root cmake --install "$build" --prefix /usr --strip --component "$component" >/dev/null
done
programs=("$root"/usr/bin/{kubectl-stowage,stowage-*})
check_hardening "${programs[@]}"
arch="$(architecture_of "${programs[0]}")"
version="$(<VERSION)-1+deb$(sed -nE 's/^VERSION_ID="?([^"]*)"?$/\1/p' /etc/os-release)"
name=stowage_${version}_$arch

# Debian expects compressed man pages, zsh completions in vendor-completions, and the licence in a file named copyright.
gzip -9n "$root"/usr/share/man/man1/*
mv "$root/usr/share/zsh/"{site-functions,vendor-completions}
doc=$root/usr/share/doc/stowage
rm "$doc/LICENSE"
cat >"$doc/copyright" <<COPYRIGHT
Format: https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/
Upstream-Name: Stowage
Source: Stowage's git repository, commit ${STOWAGE_COMMIT:-unknown}
Comment: The programs also contain code from the headers of other Debian
 packages. Their copyright files are in /usr/share/doc/stowage/licenses.

Files: *
Copyright: The Stowage project
License: Apache-2.0
 On Debian systems, the text of the Apache License, Version 2.0 is in
 /usr/share/common-licenses/Apache-2.0.
COPYRIGHT
gzip -9n >"$doc/changelog.Debian.gz" <<CHANGELOG
stowage ($version) $(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release); urgency=medium

  * Build Stowage $(<VERSION) from commit ${STOWAGE_COMMIT:-unknown}.

 -- $maintainer  $(date --utc --rfc-email --date="@$SOURCE_DATE_EPOCH")
CHANGELOG
libraries_of "$build" "${programs[@]}" | scripts/package/papers.py deb "$build" "$root"
cp "$doc/sbom.spdx.json" "$out/$name.spdx.json"

# dpkg-shlibdeps works only in the folder of a source package.
mkdir "$work/debian" "$root/DEBIAN"
touch "$work/debian/control"
depends="$(cd "$work" && DEB_HOST_ARCH=$arch dpkg-shlibdeps -O --warnings=0 "${programs[@]}")"
cat >"$root/DEBIAN/control" <<CONTROL
Package: stowage
Version: $version
Architecture: $arch
Maintainer: $maintainer
Installed-Size: $(du -sk --apparent-size "$root/usr" | cut -f1)
Depends: ${depends#shlibs:Depends=}, tzdata
Suggests: kubectl | kubernetes-client
Section: admin
Priority: optional
Description: Kubernetes scheduler that packs pods, operator and kubectl plugin
 Stowage is a secondary Kubernetes scheduler that packs pods tightly, and an
 operator for replicated stateful services. The plugin "kubectl stowage"
 explains and simulates scheduling, and manages StatefulGroups.
 .
 The package starts no service.
CONTROL
(cd "$root" && find usr -type f | LC_ALL=C sort | xargs md5sum >DEBIAN/md5sums)
find "$root" -exec touch --no-dereference --date="@$SOURCE_DATE_EPOCH" {} +
dpkg-deb --root-owner-group -Zxz --build "$root" "$out/$name.deb" >/dev/null

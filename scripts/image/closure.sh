#!/usr/bin/env bash
# usage: closure.sh BUILD_DIR OUT
# Fills OUT with the image's root file system: the stripped programs of BUILD_DIR, their shared libraries, the loader,
# time zones, and the files in /etc that the C library reads. It also adds the SBOM, licences, and the entries of dpkg's
# database that scanners look for. Run it on the Debian system on which the programs were built.
#
# SOURCE_DATE_EPOCH sets the time of every file. STOWAGE_COMMIT is the commit that the SBOM names.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/image/programs.sh
source scripts/image/programs.sh
(($# == 2)) || { echo "usage: closure.sh BUILD_DIR OUT" >&2; exit 2; }
build=$1 out=$2
[[ ! -e $out ]] || { echo "error: $out is there already" >&2; exit 1; }
umask 022
mkdir -p "$out/usr/bin" "$out/usr/lib" "$out/etc" "$out/usr/share/doc/stowage"

multicall=$build/packaging/stowage_multicall
[[ -x $multicall ]] || { echo "error: there is no $multicall. Type: make release" >&2; exit 1; }
strip=$(cmake_value "$build" CMAKE_STRIP)
"$strip" --strip-all -o "$out/usr/bin/stowage-agent" "$build/cmd/agent/stowage-agent"
"$strip" --strip-all -o "$out/usr/bin/stowage-scheduler" "$multicall"
for name in stowage-operator stowage-etcd-agent kubectl-stowage; do ln "$out/usr/bin/stowage-scheduler" "$out/usr/bin/$name"; done
check_hardening "$out"/usr/bin/*
[[ -z $(loader_of "$out/usr/bin/stowage-agent") ]] || { echo "error: stowage-agent is not linked statically: see the warning of cmake" >&2; exit 1; }

libraries="$(libraries_of "$build" "$multicall")"
# No NSS module is needed, because since glibc 2.34 libc itself resolves names through files and DNS.
while IFS= read -r library; do
  folder="$out$(realpath "$(dirname "$library")")"
  mkdir -p "$folder"
  cp -L "$library" "$folder/"
done <<<"$libraries"

# Create the links of a merged /usr, through which programs find the loader and libraries. Only amd64 has lib64.
for name in lib lib64; do
  [[ ! -d $out/$name ]] || { echo "error: /$name is no link to usr/$name: this is not a system with a merged /usr" >&2; exit 1; }
  [[ ! -d $out/usr/$name ]] || ln -s "usr/$name" "$out/$name"
done

# The rebalancer's time windows need time zones. Only the entries that begin with a capital letter are zones. The others
# are tables, variants and a link to /etc.
[[ -f /usr/share/zoneinfo/UTC ]] || { echo "error: there are no time zones. Type: apt-get install tzdata" >&2; exit 1; }
mkdir "$out/usr/share/zoneinfo"
cp -RP /usr/share/zoneinfo/[[:upper:]]* "$out/usr/share/zoneinfo/"

echo 'hosts: files dns' >"$out/etc/nsswitch.conf"
echo 'stowage:x:65532:65532:stowage:/:/usr/sbin/nologin' >"$out/etc/passwd"
echo 'stowage:x:65532:' >"$out/etc/group"
# Trivy recognizes a Debian image only by /etc/debian_version.
cp -L /etc/os-release /etc/debian_version "$out/etc/"
cp LICENSE "$out/usr/share/doc/stowage/LICENSE"
python3 scripts/image/sbom.py "$build" "$out"

find "$out" -type d -exec chmod 755 {} +
find "$out" -type f -exec chmod go-w {} +
find "$out" -exec touch --no-dereference --date="@${SOURCE_DATE_EPOCH:-0}" {} +

#!/usr/bin/env bash
# Creates the base for Stowage's image, and prints its path. The base is a tar file in the cache with a minimal, fully
# updated Debian. It is built from Debian's packages, so no image registry is needed. The script needs root, debootstrap
# and a Debian host, whose package sources it copies. FRESH=1 recreates the base.
#
# usage: base.sh [SUITE], where SUITE is bookworm (Debian 12, the default) or trixie (Debian 13)
set -euo pipefail
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
# shellcheck source=scripts/lib/common.sh
source "$here/../lib/common.sh"
readonly SUITE=${1:-bookworm}

[[ $(id -u) -eq 0 ]] || die "debootstrap makes device files and changes owners: run it as root, or name a base image: BASE=debian:$SUITE-slim"
command -v debootstrap >/dev/null || die "debootstrap is missing. Type: apt-get install debootstrap"
cache="$(stowage_cache)/image"
mkdir -p "$cache"
exec 9>"$cache/.lock"
flock 9
out="$cache/base-$SUITE-$(dpkg --print-architecture).tar"
if [[ -f $out && -z ${FRESH:-} ]]; then
  printf '%s\n' "$out"
  exit 0
fi

# Include the -updates and -security suites, so that the image's libraries have Debian's latest fixes.
own_suite="$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)"
# shellcheck disable=SC2016  # apt's own variables
sources="$(apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) main' 'Created-By: Packages' 'Origin: Debian' \
  'Component: main' | sed -nE "s/ $own_suite(-updates|-security)? main$/ $SUITE\\1 main/p" | sort -u)"
[[ -n $sources ]] || die "this machine has no package sources of Debian to take over. Type: apt-get update; on another system, BASE=debian:$SUITE-slim"
root="$(mktemp -d "$cache/base.XXXXXX")"
trap 'rm -rf --one-file-system "$root" "$out.new"' EXIT
say "making a base of Debian $SUITE (once; about a minute)"
debootstrap --variant=minbase "$SUITE" "$root" >"$out.log" 2>&1 || { tail -n 20 "$out.log" >&2; die "debootstrap failed; the whole log is $out.log"; }
printf '%s\n' "$sources" >"$root/etc/apt/sources.list"
cp /etc/resolv.conf "$root/etc/resolv.conf"
DEBIAN_FRONTEND=noninteractive chroot "$root" sh -ec 'apt-get update -qq; apt-get dist-upgrade -y -qq; apt-get clean' >>"$out.log" 2>&1 ||
  { tail -n 20 "$out.log" >&2; die "upgrading the base failed; the whole log is $out.log"; }
rm -rf "$root"/var/lib/apt/lists/* "$root/etc/resolv.conf" "$root"/var/log/*
# Leave out the device files, which the image builder provides.
tar --numeric-owner --sort=name --exclude='./dev/*' -C "$root" -cf "$out.new" .
mv "$out.new" "$out"
rm -f "$out.log"
printf '%s\n' "$out"

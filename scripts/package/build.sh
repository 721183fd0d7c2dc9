#!/usr/bin/env bash
# Builds all files of a release, except the image, into build/package. See --help.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/common.sh
source scripts/lib/common.sh
# shellcheck source=scripts/image/builder.sh
source scripts/image/builder.sh

usage() {
  cat <<'HELP'
usage: build.sh [TARGET...]        make package TARGETS="TARGET..."

A target is debian12-ARCH or debian13-ARCH, with amd64 or arm64; the Dockerfile builds it. Each yields a .deb, and those of
Debian 12 also the plugin's tarball. The target host needs no builder of images: it packs build/release on this machine.
Without a target: Debian 12 and 13 for this machine's architecture, and Debian 12 for arm64.

environment
  DOWNLOAD_URL   the address of the folder from which users will download the files, for the krew manifest
  REGISTRY       the registry of the image, for the chart and the manifests
  IMAGE_TAG      its tag; default: VERSION, the tag of a release
  DEB_MAINTAINER "NAME <ADDRESS>" of whoever publishes the .deb files
  OUT            default build/package
  BUILDER, NO_CACHE, JOBS, RELEASE_FLAGS, SOURCE_DATE_EPOCH, CCACHE_DIR      as for scripts/image/build.sh
HELP
}

build_target() {
  case $1 in
    host)
      make --no-print-directory release
      STOWAGE_COMMIT="$(source_revision)" scripts/package/archives.sh build/release "$out"
      ;;
    *)
      [[ -n ${tool:-} ]] || open_builder
      build_stage "${SUITES[${1%-*}]}" "${1#*-}" '' --target archives --output "type=local,dest=$out" \
        --build-arg "DEB_MAINTAINER=${DEB_MAINTAINER:-}"
      ;;
  esac
}

declare -rA SUITES=([debian12]=bookworm [debian13]=trixie)
targets=("$@")
(($#)) || mapfile -t targets < <(printf '%s\n' {debian12,debian13}-"$(own_architecture)" debian12-arm64 | sort -u)
for target in "${targets[@]}"; do
  [[ $target == -h || $target == --help ]] && { usage; exit 0; }
  [[ $target =~ ^(host|debian1[23]-(amd64|arm64))$ ]] || { usage >&2; die "there is no target \"$target\""; }
done

maintainer_form='^[^<>[:cntrl:]]+ <[^<>@[:space:]]+@[^<>@[:space:]]+>$'
[[ -z ${DEB_MAINTAINER:-} || $DEB_MAINTAINER =~ $maintainer_form ]] ||
  die "DEB_MAINTAINER=$DEB_MAINTAINER is no maintainer. Write it like: Platform team <platform@example.com>"

out=${OUT:-build/package}
export SOURCE_DATE_EPOCH="${SOURCE_DATE_EPOCH:-$(source_date)}"
# Files of an earlier build must not get into the checksums of this one.
rm -f "$out"/{stowage_*.{deb,spdx.json},kubectl-stowage-*.{tar.gz,spdx.json},stowage-*.tgz,krew/stowage.yaml,SHA256SUMS}
scripts/package/manifests.sh "$out"
for target in "${targets[@]}"; do build_target "$target"; done

if compgen -G "$out/kubectl-stowage-*.tar.gz" >/dev/null; then
  [[ -n ${DOWNLOAD_URL:-} ]] || say "DOWNLOAD_URL is not set: the krew manifest names example.com, and works only with krew install --archive"
  # krew requires the manifest to be named after the plugin.
  mkdir -p "$out/krew"
  scripts/package/krew.sh "$out" "${DOWNLOAD_URL:-https://example.com/stowage/v$(<VERSION)}" >"$out/krew/stowage.yaml"
fi
cd "$out"
mapfile -t files < <(find . -type f -printf '%P\n' | LC_ALL=C sort)
sha256sum "${files[@]}" >SHA256SUMS
say "$out:"
stat -c '%12s  %n' "${files[@]}" SHA256SUMS >&2

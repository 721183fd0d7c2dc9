#!/usr/bin/env bash
# Builds the image and writes build/image: stowage-VERSION.oci.tar (what docker load, podman load and ctr images import
# take), the SBOM, and the digest. See --help.
set -euo pipefail
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
cd "$here/../.."
# shellcheck source=scripts/lib/common.sh
source scripts/lib/common.sh
# shellcheck source=scripts/image/builder.sh
source scripts/image/builder.sh

usage() {
  cat <<'HELP'
usage: build.sh [builder]

builder prints which program would build: docker, podman or buildah, the first that works here.

environment
  BUILDER            docker, podman or buildah
  BASE               image to build on, of Debian 12 (debian:bookworm-slim, or one by digest). Without it root makes one
                     from Debian's packages where debootstrap is installed; else the Dockerfile's own is pulled
  NO_CACHE           1: packages are fetched anew, and so is a base that debootstrap made
  ARCH               arm64: cross-build the image, as stowage:VERSION-arm64
  OUT                default build/image; for a cross build build/image-arm64
  JOBS               how many compilers run at a time
  RELEASE_FLAGS      compiler flags instead of the release's, such as -O0 for a quick trial; hardening is then not checked
  SOURCE_DATE_EPOCH  time of every file in the image; default: the commit's
  CCACHE_DIR         compiled objects, shared with builds outside of images (podman, buildah)
HELP
}

main() {
  case "${1:-}" in
    builder)
      builder
      return
      ;;
    "") ;;
    *)
      usage
      exit 2
      ;;
  esac

  local arch=${ARCH:-$(own_architecture)} suffix='' out image archive
  [[ $arch == "$(own_architecture)" ]] || suffix=-$arch
  out="${OUT:-build/image$suffix}"
  image="stowage:$(<VERSION)$suffix"
  archive="$out/stowage-$(<VERSION).oci.tar"
  open_builder
  mkdir -p "$out"
  rm -f "$archive" "$out/digest" "$out/stowage.spdx.json"

  build_stage bookworm "$arch" "${BASE:-}" --tag "$image"
  case "$tool" in
    docker) docker save --output "$archive" "$image" ;;
    *) "${containers[@]}" push --quiet "$image" "oci-archive:$archive:docker.io/library/$image" ;;
  esac
  scripts/image/architecture.py "$archive" "$arch" || {
    rm -f "$archive"
    die "$tool did not build $image for $arch. Do not push that image. Try another builder: BUILDER=docker, podman or buildah"
  }
  scripts/image/report.py "$archive" "$out"
}

main "$@"

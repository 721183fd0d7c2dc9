#!/usr/bin/env bash
# Builds the image. Writes stowage-VERSION.oci.tar, its tag, its digest and the SBOM into build/image. docker load,
# podman load and ctr images import accept the archive. See --help.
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

The image's tag is VERSION and the first 12 digits of the image's ID, so two different images never have the same tag.
builder prints which program would build: docker, podman or buildah, the first that works here.

environment
  BUILDER            docker, podman or buildah
  BASE               the Debian 12 image to build on. By default, root builds one from Debian's packages if debootstrap
                     is installed. Otherwise the builder pulls debian:bookworm-slim
  NO_CACHE           1: packages are downloaded again, and so is a base that debootstrap made
  ARCH               arm64: cross-build the image; its tag ends with -arm64
  REGISTRY           the registry in the commands that are printed at the end; nothing is pushed
  OUT                default build/image; for a cross build build/image-arm64
  JOBS               how many compilers run at a time
  RELEASE_FLAGS      compiler flags instead of the release's, such as -O0 for a quick trial; hardening is then not checked
  SOURCE_DATE_EPOCH  time of every file in the image; default: the commit's
  CCACHE_DIR         compiled objects, shared with builds outside of images (podman, buildah)
HELP
}

# The printed Helm command clears image.digest, because a digest from an earlier installation would override the tag.
print_commands() {
  local archive=$1 tag=$2 registry=${REGISTRY:-registry.example.com} transport flags=''
  transport=$(transport_of "$archive")
  # Docker saves uncompressed layers or an image index. --preserve-digests stops skopeo from compressing the
  # layers, which would change the digest. --all makes it copy every architecture of an index.
  [[ $transport != oci-archive ]] || flags='--all --preserve-digests '
  cat <<COMMANDS
Push it, then install or upgrade Stowage$([[ -n ${REGISTRY:-} ]] || echo " (make image REGISTRY=... fills in your registry)"):
  skopeo copy $flags$transport:$(printf %q "$archive") docker://$registry/stowage:$tag
  helm upgrade --install stowage charts/stowage --namespace stowage-system --create-namespace \\
    --reset-then-reuse-values --wait \\
    --set image.registry=$registry,image.tag=$tag,image.digest=
COMMANDS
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

  local arch=${ARCH:-$(own_architecture)} suffix='' out archive id tag
  check_registry
  [[ $arch == "$(own_architecture)" ]] || suffix=-$arch
  out="${OUT:-build/image$suffix}"
  archive="$out/stowage-$(<VERSION).oci.tar"
  open_builder
  mkdir -p "$out"
  rm -f "$archive" "$out"/{digest,tag,id,stowage.spdx.json}

  # Tag the image, so that its layers stay cached until the next build moves the tag.
  build_stage bookworm "$arch" "${BASE:-}" --tag "localhost/stowage-build:$arch" --iidfile "$out/id"
  id=$(sed 's/^sha256://' "$out/id")
  rm "$out/id"
  tag=$(<VERSION)-${id:0:12}$suffix
  # With the containerd store, Docker may not find an image by the ID that it reported (docker/buildx#3952).
  [[ $tool == buildah ]] || "$tool" tag "localhost/stowage-build:$arch" "stowage:$tag"
  case "$tool" in
    docker) docker save --output "$archive" "stowage:$tag" ;;
    *) "${containers[@]}" push --quiet "$id" "oci-archive:$archive:docker.io/library/stowage:$tag" ;;
  esac
  scripts/image/architecture.py "$archive" "$arch" || {
    rm -f "$archive"
    die "$tool did not build stowage:$tag for $arch. Do not push that image. Try another builder: BUILDER=docker, podman or buildah"
  }
  echo "$tag" >"$out/tag"
  scripts/image/report.py "$archive" "$out"
  print_commands "$archive" "$tag"
}

main "$@"

#!/usr/bin/env bash
# Builds a release, pushes its image and chart, and collects its files in build/publish. See --help.
set -euo pipefail
shopt -s inherit_errexit
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/common.sh
source scripts/lib/common.sh

usage() {
  cat <<'HELP'
usage: make publish REGISTRY=registry.example.com/team DOWNLOAD_URL=https://example.com/stowage/vVERSION

The checkout must be unchanged, and its commit must have the tag vVERSION. Log in to the registry before, with
skopeo login and helm registry login. A version that the registry has is never replaced; the same content is skipped.

  REGISTRY/stowage:VERSION          the image, for amd64 and arm64
  REGISTRY/charts/stowage:VERSION   the chart, with REGISTRY as its default
  build/publish                     the files that belong at DOWNLOAD_URL, with SHA256SUMS

With --dry-run, this script builds the same files and pushes nothing. The commit then needs no tag.

The other variables of make package apply (scripts/package/build.sh --help).
HELP
}

check_checkout() {
  [[ -z $(git status --porcelain) ]] || die "the checkout has changes. Commit or remove them"
  $dry_run || git tag --points-at HEAD | grep -qxF "v$version" ||
    die "the file VERSION says $version, but this commit has no tag v$version (docs/background/releasing.md)"
  grep -qxF "## $version" CHANGELOG.md || die "CHANGELOG.md has no section \"## $version\""
  scripts/version.py --check >&2
}

# Succeeds if the registry's error means that this version is not published. ghcr.io can answer "denied" for a package
# that was never pushed. github_release.sh therefore sets DENIED_MEANS_UNPUBLISHED after its login. This is safe on
# ghcr.io, where a token that cannot read a package cannot overwrite it either. It is unsafe on registries that have
# write-only tokens.
says_unpublished() {
  local denied=': denied[:"]|access to the resource is denied|(StatusCode:|status:|from registry|HTTP) 403\b'
  grep -qiE 'reading manifest .*(manifest unknown|name unknown|not found)' "$work/error" ||
    { [[ -n ${DENIED_MEANS_UNPUBLISHED:-} ]] && grep -qE "$denied" "$work/error"; }
}

# digest_of REPOSITORY: prints the digest of this version, or nothing if it is not published. Any other registry error is fatal.
digest_of() {
  if skopeo inspect --raw "docker://$1:$version" >"$work/manifest" 2>"$work/error"; then
    skopeo manifest-digest "$work/manifest"
  elif ! says_unpublished; then
    die "$1 cannot be read. Check REGISTRY, and log in with skopeo login. $(<"$work/error")"
  fi
}

build_images() {
  local arch archive
  for arch in amd64 arm64; do
    ARCH=$arch OUT=$work/$arch scripts/image/build.sh >/dev/null
    archive=$work/$arch/stowage-$version.oci.tar
    skopeo --override-os linux --override-arch "$arch" copy --quiet "$(transport_of "$archive"):$archive" "oci:$work/images:$arch"
    cp "$work/$arch/stowage.spdx.json" "$work/files/stowage-image-$version-linux-$arch.spdx.json"
  done
}

# Compares the unpacked files, because helm package gives them new timestamps and so changes the archive's digest.
chart_is_the_published_one() {
  mkdir "$work/ours"
  tar -xf "$work/files/stowage-$version.tgz" -C "$work/ours"
  "$helm" pull "oci://$chart" --version "$version" --untar --untardir "$work/theirs" >&2 && diff -r "$work/ours" "$work/theirs" >&2
}

refuse() { die "$1:$version exists with other content, and nodes may have pulled it. Nothing was pushed. Release a new version"; }

push() {
  [[ -z $published_image || $published_image == "$digest" ]] || refuse "$image"
  [[ -z $published_chart ]] || chart_is_the_published_one || refuse "$chart"
  # Push the image first, so that a published chart never refers to a missing image.
  [[ -n $published_image ]] || skopeo copy --quiet --all --preserve-digests "oci:$work/images:$version" "docker://$image:$version"
  [[ -n $published_chart ]] || "$helm" push "$work/files/stowage-$version.tgz" "oci://${chart%/*}" >&2
}

case $* in
  '') dry_run=false ;;
  --dry-run) dry_run=true ;;
  *) usage; exit 0 ;;
esac
[[ -n ${REGISTRY:-} && -n ${DOWNLOAD_URL:-} ]] || { usage >&2; die "REGISTRY and DOWNLOAD_URL are needed"; }
[[ -z ${RELEASE_FLAGS:-}${IMAGE_TAG:-} ]] || die "a release is built without RELEASE_FLAGS and IMAGE_TAG"
check_registry
version=$(<VERSION) image=$REGISTRY/stowage chart=$REGISTRY/charts/stowage
check_checkout
helm=$(find_helm)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# Check the registry first, so that an error shows before an hour of compiling.
digest_of "$image" >/dev/null

rm -rf build/publish
# Compile the registry into the plugin. The Helm commands that it suggests must use the published chart, because users
# of a release have no clone of the repository.
export STOWAGE_PUBLISHED_AT=$REGISTRY
# shellcheck disable=SC2086  # one word for each target
OUT=$work/files scripts/package/build.sh ${TARGETS:-}
build_images
digest=$(scripts/image/index.py "$work/images" "$version")

published_image=$(digest_of "$image")
published_chart=$(digest_of "$chart")
$dry_run || push

# Release files cannot be in subfolders, so move the krew manifest up. Rename it, because the Kubernetes manifests
# already use the name stowage.yaml.
if [[ -d $work/files/krew ]]; then mv "$work/files/krew/stowage.yaml" "$work/files/krew.yaml" && rmdir "$work/files/krew"; fi
echo "$image@$digest" >"$work/files/IMAGE"
(cd "$work/files" && rm SHA256SUMS && sha256sum -- * >../SHA256SUMS && mv ../SHA256SUMS .)
mkdir -p build
mv "$work/files" build/publish
if $dry_run; then
  [[ -z $published_image$published_chart ]] || say "$REGISTRY already has version $version, and a release would not replace it"
  echo "Built $image:$version, oci://$chart and the files in build/publish. This was a dry run, so nothing was pushed"
else
  echo "Pushed $image:$version and oci://$chart. The files in build/publish belong at $DOWNLOAD_URL"
fi

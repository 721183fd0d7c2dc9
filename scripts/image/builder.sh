# shellcheck shell=bash
# Sourced after scripts/lib/common.sh, in the root of the checkout: builds stages of the Dockerfile with docker, podman or buildah.
# Call open_builder once, then build_stage. `build.sh --help` describes the environment.

builder() {
  local name
  for name in ${BUILDER:-docker podman buildah}; do
    command -v "$name" >/dev/null || continue
    case "$name" in
      docker) docker info >/dev/null 2>&1 || continue ;; # the client alone builds nothing
    esac
    printf '%s\n' "$name"
    return 0
  done
  die "no ${BUILDER:-docker, podman or buildah} that works is here. Type: apt-get install buildah debootstrap"
}

# buildah works in a store of our own: what a killed build left there, a gigabyte of objects, can be removed without asking
# whose it is. podman and docker are used as their user set them up.
own_buildah() { buildah --root "$(stowage_cache)/image/storage" --runroot "$(stowage_cache)/image/storage-run" "$@"; }

# base.sh copies the package sources of this machine, so they must be Debian's. Ubuntu has debootstrap, too.
can_make_base() {
  [[ $(id -u) -eq 0 ]] && command -v debootstrap >/dev/null && [[ -n $(apt-get indextargets 'Origin: Debian' 2>/dev/null) ]]
}

# load_base SUITE: the name of the base in the builder's store: by content, so that a new base is a new name.
load_base() {
  local tar name container
  tar="$(FRESH=${NO_CACHE:-} scripts/image/base.sh "$1")"
  name="localhost/stowage-base:$(sha256sum "$tar" | cut -c1-16)"
  case "$tool" in
    docker) docker image inspect "$name" >/dev/null 2>&1 || docker import "$tar" "$name" >&2 ;;
    podman) podman image exists "$name" || podman import --quiet "$tar" "$name" >&2 ;;
    buildah)
      if ! own_buildah inspect --type image "$name" >/dev/null 2>&1; then
        container="$(own_buildah from scratch)"
        own_buildah add --quiet "$container" "$tar" / >/dev/null
        own_buildah commit --quiet "$container" "$name" >/dev/null
        own_buildah rm "$container" >/dev/null
      fi
      ;;
  esac
  printf '%s\n' "$name"
}

# What earlier builds left in the store of podman or buildah, newest first; images without a name only.
left_behind() {
  local label
  for label in dev.stowage.stage=build org.opencontainers.image.title=stowage; do
    "${containers[@]}" images --all --quiet --no-trunc --filter dangling=true --filter "label=$label"
  done
}

# Sets `tool`, and for podman and buildah `containers`, their command.
open_builder() {
  tool="$(builder)"
  containers=("$tool")
  mkdir -p "$(stowage_cache)/image"
  if [[ $tool == buildah ]]; then
    containers=(own_buildah)
    exec 8>"$(stowage_cache)/image/.building"
    flock 8
    own_buildah rm --all >/dev/null
    # Not by --no-cache, which makes each layer for each of the two builds below.
    [[ -z ${NO_CACHE:-} ]] || own_buildah rmi --all --force >/dev/null
  fi
  export SOURCE_DATE_EPOCH="${SOURCE_DATE_EPOCH:-$(source_date)}"
  # A chroot needs no rights to make namespaces, and there is a runtime only where somebody installed one.
  export BUILDAH_ISOLATION="${BUILDAH_ISOLATION:-chroot}"
}

# podman and buildah are one code: layers are kept, times are those of the commit, objects come out of the host's ccache.
build_with_containers() {
  local packages=$1 ccache="${CCACHE_DIR:-$HOME/.cache/ccache}" id before after
  shift
  mkdir -p "$ccache"
  arguments+=(--layers --build-arg CCACHE_DIR=/ccache --volume "$ccache:/ccache")
  before="$(left_behind)"
  # Apart and without --timestamp: ccache knows a compiler by its time. With a name, or a build for another system would remove it.
  "${containers[@]}" build "${arguments[@]}" --quiet --target packages --tag "$packages" . >/dev/null
  # Not quiet: the compiler's progress and errors come on standard output.
  "${containers[@]}" build "${arguments[@]}" --timestamp "$SOURCE_DATE_EPOCH" "$@" . >&2
  after="$(left_behind)"
  # New layers take the place of the old ones; those that are still used are refused, and stay.
  if [[ -n $before ]] && grep -qvxF -e "$before" <<<"$after"; then
    while read -r id; do "${containers[@]}" rmi "$id" >/dev/null 2>&1 || true; done <<<"$before"
  fi
}

# build_stage SUITE ARCH BASE OPTION...: an empty BASE is made here, or pulled. The options are the builder's, such as --tag.
build_stage() {
  local suite=$1 arch=$2 base=$3 own
  shift 3
  own="$(own_architecture)"
  [[ $arch == "$own" || $arch == arm64 ]] || die "cannot build for $arch on $own: only arm64 can be cross-built"
  if [[ -z $base ]] && can_make_base; then base="$(load_base "$suite")"; fi
  base=${base:-debian:$suite-slim}
  local -a arguments=(
    --build-arg "BASE=$base"
    --build-arg "VERSION=$(<VERSION)"
    --build-arg "REVISION=$(source_revision)"
    --build-arg "CREATED=$(date --utc --date="@$SOURCE_DATE_EPOCH" +%Y-%m-%dT%H:%M:%SZ)"
    --build-arg "SOURCE_DATE_EPOCH=$SOURCE_DATE_EPOCH"
  )
  [[ -z ${STOWAGE_PUBLISHED_AT:-} ]] || arguments+=(--build-arg "STOWAGE_PUBLISHED_AT=$STOWAGE_PUBLISHED_AT")
  [[ $arch == "$own" ]] || arguments+=(--build-arg "CROSS=$arch")
  [[ -z ${RELEASE_FLAGS:-} ]] || arguments+=(--build-arg "RELEASE_FLAGS=$RELEASE_FLAGS")
  [[ -z ${JOBS:-} ]] || arguments+=(--build-arg "JOBS=$JOBS")
  [[ -z ${NO_CACHE:-} || $tool == buildah ]] || arguments+=(--no-cache)

  say "building for $arch with $tool on $base"
  case "$tool" in
    # Mounts of caches are BuildKit's. It takes the architecture of an image FROM scratch only from --platform.
    docker) DOCKER_BUILDKIT=1 docker build --platform "linux/$arch" "${arguments[@]}" "$@" . ;;
    *) build_with_containers "localhost/stowage-packages:$suite-$arch" "$@" ;;
  esac
}

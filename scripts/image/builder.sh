# shellcheck shell=bash
# Functions that build stages of the Dockerfile with docker, podman or buildah. Source this file after
# scripts/lib/common.sh, in the root of the checkout. Call open_builder once, then build_stage. `build.sh --help`
# describes the environment variables.

builder() {
  local name
  for name in ${BUILDER:-docker podman buildah}; do
    command -v "$name" >/dev/null || continue
    case "$name" in
      docker) docker info >/dev/null 2>&1 || continue ;; # Docker is unusable without a running daemon.
    esac
    printf '%s\n' "$name"
    return 0
  done
  die "no ${BUILDER:-docker, podman or buildah} that works is here. Type: apt-get install buildah debootstrap"
}

# Runs buildah with a separate store, so that the leftovers of a killed build, about a gigabyte, can be deleted safely.
# podman and docker use the store that their user has configured.
own_buildah() { buildah --root "$(stowage_cache)/image/storage" --runroot "$(stowage_cache)/image/storage-run" "$@"; }

# Succeeds if base.sh can run here. It copies this machine's package sources, so they must be Debian's. Checking for
# debootstrap is not enough, because Ubuntu has it too.
can_make_base() {
  [[ $(id -u) -eq 0 ]] && command -v debootstrap >/dev/null && [[ -n $(apt-get indextargets 'Origin: Debian' 2>/dev/null) ]]
}

# load_base SUITE: imports the base into the builder's store, and prints its name. The name contains a checksum, so a
# changed base gets a new name.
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

# Lists the untagged images that earlier builds left in the store of podman or buildah, newest first.
left_behind() {
  local label
  for label in dev.stowage.stage=build org.opencontainers.image.title=stowage; do
    "${containers[@]}" images --all --quiet --no-trunc --filter dangling=true --filter "label=$label"
  done
}

# Sets `tool` to the builder's name. For podman and buildah, the array `containers` is the command that runs it.
open_builder() {
  tool="$(builder)"
  containers=("$tool")
  mkdir -p "$(stowage_cache)/image"
  if [[ $tool == buildah ]]; then
    containers=(own_buildah)
    exec 8>"$(stowage_cache)/image/.building"
    flock 8
    own_buildah rm --all >/dev/null
    # Empty the store instead of passing --no-cache. That flag would rebuild every layer twice, because
    # build_with_containers runs two builds.
    [[ -z ${NO_CACHE:-} ]] || own_buildah rmi --all --force >/dev/null
  fi
  export SOURCE_DATE_EPOCH="${SOURCE_DATE_EPOCH:-$(source_date)}"
  # Isolation by chroot needs neither the permission to create namespaces nor a container runtime.
  export BUILDAH_ISOLATION="${BUILDAH_ISOLATION:-chroot}"
}

# Builds with podman or buildah, which take the same flags. Layers are cached, files get the commit's time, and the
# compiler uses the host's ccache.
build_with_containers() {
  local packages=$1 ccache="${CCACHE_DIR:-$HOME/.cache/ccache}" id before after
  shift
  mkdir -p "$ccache"
  arguments+=(--layers --build-arg CCACHE_DIR=/ccache --volume "$ccache:/ccache")
  before="$(left_behind)"
  # Build the packages stage separately and without --timestamp, which would change the compiler's modification time.
  # ccache identifies a compiler by that time. Tag the stage, so that a build for another suite or architecture does not
  # remove it.
  "${containers[@]}" build "${arguments[@]}" --quiet --target packages --tag "$packages" . >/dev/null
  # Omit --quiet, because the compiler's progress and errors appear on standard output.
  "${containers[@]}" build "${arguments[@]}" --timestamp "$SOURCE_DATE_EPOCH" "$@" . >&2
  after="$(left_behind)"
  # If the build created new layers, remove the old ones. rmi refuses to remove those that are still in use.
  if [[ -n $before ]] && grep -qvxF -e "$before" <<<"$after"; then
    while read -r id; do "${containers[@]}" rmi "$id" >/dev/null 2>&1 || true; done <<<"$before"
  fi
}

# build_stage SUITE ARCH BASE OPTION...: if BASE is empty, the base is created locally or pulled. The options, such as
# --tag, are passed to the builder.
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
    # Cache mounts need BuildKit. For an image FROM scratch, BuildKit takes the architecture only from --platform.
    docker) DOCKER_BUILDKIT=1 docker build --platform "linux/$arch" "${arguments[@]}" "$@" . ;;
    *) build_with_containers "localhost/stowage-packages:$suite-$arch" "$@" ;;
  esac
}

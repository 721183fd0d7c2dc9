# shellcheck shell=bash
# Sourced by the project's scripts: messages, the check for Go, and building a binary of a Go module into the cache once.

say() { printf '%s\n' "$*" >&2; }
die() {
  say "error: $*"
  exit 1
}

# The folder that every cache of the project lives in.
stowage_cache() { printf '%s\n' "${STOWAGE_CACHE:-$HOME/.cache/stowage}"; }

# This machine's architecture, as Debian, Go and images name it.
own_architecture() { uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/'; }

# The revision of the sources and its time, in the root of the checkout. An unpacked archive has no commit, but its files have that time.
source_revision() { git describe --always --dirty --abbrev=12 2>/dev/null || echo unknown; }
source_date() { git log -1 --format=%ct 2>/dev/null || stat -c %Y VERSION; }

readonly STOWAGE_GO_MIN_MINOR=26

# The command that installs a Go that is new enough, as one line to type. Unpacking over an old Go breaks both (go.dev/doc/install).
go_install_command() {
  local archive
  archive="go1.26.8.linux-$(own_architecture).tar.gz"
  # shellcheck disable=SC2016  # the reader's shell expands PATH, not this one
  printf 'curl -fLO https://go.dev/dl/%s && sudo rm -rf /usr/local/go && sudo tar -C /usr/local -xzf %s && export PATH=/usr/local/go/bin:$PATH\n' \
    "$archive" "$archive"
}

# True when a Go of at least 1.STOWAGE_GO_MIN_MINOR is on the PATH, in /usr/local/go, or one that fetches
# its own newer toolchain. Adds /usr/local/go/bin to PATH when that is where it is.
have_go() {
  local dir version
  dir="$(dirname "${BASH_SOURCE[0]}")/../../tests/controlplane"
  for _ in path default; do
    if version="$(cd "$dir" && go env GOVERSION 2>/dev/null)" &&
      [[ "$version" =~ go1\.([0-9]+) ]] && ((BASH_REMATCH[1] >= STOWAGE_GO_MIN_MINOR)); then
      return 0
    fi
    [[ -x /usr/local/go/bin/go ]] || return 1
    PATH="/usr/local/go/bin:$PATH"
  done
  return 1
}

require_go() {
  have_go && return 0
  say "Go 1.$STOWAGE_GO_MIN_MINOR or newer is needed to build the Kubernetes test binaries; found: $(go version 2>/dev/null || echo none)."
  say "Type: $(go_install_command)"
  exit 1
}

# exec_go_build ARGUMENT...: `go build` in place of this shell. All builds have the same settings, and so share compiled packages.
# Debug information and garbage collection are much of the compiler's time.
exec_go_build() {
  CGO_ENABLED=0 GOWORK=off GOGC=400 GOMEMLIMIT=2GiB exec go build -gcflags=all=-dwarf=false "$@"
}

# build_go_binary MODULE_DIR PACKAGE OUT LDFLAGS HINT [FLAG...]
# Builds PACKAGE of the module into OUT unless it is there; OUT appears atomically. HINT is what to
# expect of a first build. The caller holds the lock of OUT's folder.
build_go_binary() {
  local module="$1" package="$2" out="$3" ldflags="$4" hint="$5"
  local name log begin pid
  name="$(basename "$out")"
  [[ -x "$out" ]] && return 0
  require_go
  log="$out.log"
  begin=$SECONDS
  say "building $name (once; $hint)"
  (cd "$module" && exec_go_build -ldflags "$ldflags" "${@:6}" -o "$out.tmp.$$" "$package") >"$log" 2>&1 9>&- &
  pid=$!
  # A background command of a script ignores Ctrl-C: end it ourselves.
  # shellcheck disable=SC2064  # the id and the name of now
  trap "kill $pid 2>/dev/null; rm -f '$out.tmp.$$'; exit 130" INT TERM HUP
  local next=$((SECONDS + 30))
  while kill -0 "$pid" 2>/dev/null; do
    sleep 0.2
    if ((SECONDS >= next)); then
      say "  ... $name: $((SECONDS - begin)) s"
      next=$((SECONDS + 30))
    fi
  done
  if ! wait "$pid"; then
    rm -f "$out.tmp.$$"
    tail -n 20 "$log" >&2
    die "building $name failed; the whole log is $log"
  fi
  trap - INT TERM HUP
  mv -f "$out.tmp.$$" "$out"
  rm -f "$log"
  say "  built $name in $((SECONDS - begin)) s"
}

check_registry() {
  [[ ${REGISTRY:-} =~ ^([A-Za-z0-9.-]+(:[0-9]+)?(/[a-z0-9._-]+)*)?$ ]] ||
    die "REGISTRY=$REGISTRY is no registry. Write it in lower case, like registry.example.com/team"
}

# transport_of ARCHIVE: its format, as skopeo and buildah name it. Docker writes OCI archives from version 25 on.
transport_of() { if tar -tf "$1" index.json >/dev/null 2>&1; then echo oci-archive; else echo docker-archive; fi; }

# In the root of the checkout: HELM, or the helm in PATH, or that of the tests.
find_helm() {
  if [[ -n ${HELM:-} ]]; then echo "$HELM"; return; fi
  command -v helm || { tests/tools/tools.sh build helm >&2 && tests/tools/tools.sh path helm; }
}

# python_tools NAME REQUIREMENTS: prints a virtual environment in the cache that has these packages from PyPI, installed once for
# each state of that file. The environment was moved, so start Python programs with FOLDER/bin/python -m.
python_tools() (
  venv=$(stowage_cache)/$1/$(sha256sum "$2" | cut -c1-16)
  if [[ ! -x $venv/bin/python ]]; then
    mkdir -p "$(dirname "$venv")"
    staged=$(mktemp -d "$venv.XXXXXX")
    trap 'rm -rf "$staged"' EXIT
    if ! { python3 -m venv "$staged" && "$staged/bin/python" -m pip install --quiet -r "$2"; } >"$venv.log" 2>&1; then
      cat "$venv.log" >&2
      die "the packages of $2 cannot be installed: python3 -m venv and PyPI are needed"
    fi
    # Of two that install at the same time the first wins, with the same files.
    mv -T "$staged" "$venv" 2>/dev/null || [[ -x $venv/bin/python ]] || exit
  fi
  printf '%s\n' "$venv"
)

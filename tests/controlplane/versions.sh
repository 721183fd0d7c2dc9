# shellcheck shell=bash
# Sourced after scripts/lib/common.sh: which Kubernetes version tests build, and the Go module that builds it.

versions_dir="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"

# The version that go.mod names: the one without K8S=...
default_k8s() { sed -nE 's#^\tk8s\.io/kubernetes v([0-9.]+)$#\1#p' "$versions_dir/go.mod"; }

# The oldest version that Stowage supports.
oldest_k8s() { printf '1.34.4\n'; }

# The newest version that Stowage is tested with. It is not the default, because it needs a newer Go.
newest_k8s() { printf '1.38.0-rc.0\n'; }

# require_go_for VERSION: selects a Go that compiles this version. If the installed Go is too old, it downloads its successor.
require_go_for() {
  require_go
  if [[ "$1" == 1.38.* && "$(go env GOVERSION)" == go1.26* ]]; then
    export GOTOOLCHAIN=go1.27.0
  fi
}

# k8s_module VERSION: the folder of its Go module: this one for the default version, else a generated one in the cache.
k8s_module() {
  [[ "$1" =~ ^1\.[0-9]+\.[0-9]+(-rc\.[0-9]+)?$ ]] || die "K8S=$1 is not a version like $(default_k8s)"
  if [[ "$1" == "$(default_k8s)" ]]; then
    printf '%s\n' "$versions_dir"
  else
    bash "$versions_dir/module_for_version.sh" "$1" "$(stowage_cache)/controlplane/$1/module"
  fi
}

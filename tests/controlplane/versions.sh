# shellcheck shell=bash
# Sourced after scripts/lib/common.sh: which Kubernetes version tests build, and the Go module that builds it.

versions_dir="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"

# The version that go.mod names: the one without K8S=...
default_k8s() { sed -nE 's#^\tk8s\.io/kubernetes v([0-9.]+)$#\1#p' "$versions_dir/go.mod"; }

# The oldest version that Stowage supports.
oldest_k8s() { printf '1.34.4\n'; }

# k8s_module VERSION: the folder of its Go module: this one for the default version, else a generated one in the cache.
k8s_module() {
  [[ "$1" =~ ^1\.[0-9]+\.[0-9]+$ ]] || die "K8S=$1 is not a version like $(default_k8s)"
  if [[ "$1" == "$(default_k8s)" ]]; then
    printf '%s\n' "$versions_dir"
  else
    bash "$versions_dir/module_for_version.sh" "$1" "$(stowage_cache)/controlplane/$1/module"
  fi
}

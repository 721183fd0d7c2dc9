#!/usr/bin/env bash
# Provides helm and other programs for tests, simulates kubelets, and fetches third-party CRDs. See --help.
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
# shellcheck source=scripts/lib/common.sh
source "$here/../../scripts/lib/common.sh"
# shellcheck source=scripts/lib/processes.sh
source "$here/../../scripts/lib/processes.sh"

usage() {
  cat <<'HELP'
usage: tools.sh COMMAND [ARGUMENTS]

commands
  build NAME...              put helm (3), helm4, helm-unittest, kube-score, krew, prometheus3, descheduler, karpenter, kueue
                             or actionlint into the cache, once.
                             helm is taken prebuilt if it can be had (prebuilt.py); all else is compiled, in minutes each
  path NAME                  print where the binary is
  source NAME                print the folder of its Go module
  kubelets-start DIR KUBECONFIG [OWNER]
                             simulate a kubelet for every node: nodes become Ready, bound pods run, deleted
                             pods go; logs and the process id are kept in DIR; ends with the process OWNER
  kubelets-stop DIR          end it; kwok-start and kwok-stop are other names of these two commands
  monitor-definitions        print a folder with the Prometheus operator's CustomResourceDefinitions

KUBECONFIG is the administrator's, of controlplane.sh. The cache is STOWAGE_CACHE, default ~/.cache/stowage.
HELP
}

# module_of NAME: prints the tool's Go module, version, package and build tags.
module_of() {
  case "$1" in
    helm) printf 'helm.sh/helm/v3 3.22.0 cmd/helm\n' ;;
    helm4) printf 'helm.sh/helm/v4 4.3.1 cmd/helm\n' ;;
    helm-unittest) printf 'github.com/helm-unittest/helm-unittest 1.1.2 cmd/helm-unittest\n' ;;
    kube-score) printf 'github.com/zegl/kube-score 1.20.0 cmd/kube-score\n' ;;
    actionlint) printf 'github.com/rhysd/actionlint 1.7.12 cmd/actionlint\n' ;;
    krew) printf 'sigs.k8s.io/krew 0.4.3 cmd/krew\n' ;;
    # This build has neither the web UI nor service discovery for clouds.
    prometheus3) printf 'github.com/prometheus/prometheus 0.315.0 cmd/prometheus remove_all_sd\n' ;;
    descheduler) printf 'sigs.k8s.io/descheduler 0.36.0 cmd/descheduler\n' ;;
    # This build uses the KWOK provider, which creates Node objects instead of machines.
    karpenter) printf 'sigs.k8s.io/karpenter 1.15.3 kwok\n' ;;
    kueue) printf 'sigs.k8s.io/kueue 0.17.8 cmd/kueue\n' ;;
    *) die "no such tool: $1 (see --help)" ;;
  esac
}

# describe NAME: sets module, version, package and tags. Also sets `pinned` and `from_conda` to the cache paths of the
# pinned version and of conda-forge's build.
describe() {
  local row
  row="$(module_of "$1")"
  read -r module version package tags <<<"$row"
  pinned="$(stowage_cache)/tools/$1-$version/$(basename "$package")"
  from_conda="$(stowage_cache)/tools/$1-conda-forge/$(basename "$package")"
}

binary() { if [[ ! -x "$pinned" && -x "$from_conda" ]]; then printf '%s\n' "$from_conda"; else printf '%s\n' "$pinned"; fi; }

module_folder() {
  require_go
  (cd / && go mod download "$module@v$version") >&2 || die "$module cannot be downloaded"
  printf '%s/%s@v%s\n' "$(go env GOMODCACHE)" "$module" "$version"
}

# Builds in the module's own folder, because go install refuses a module with a replace directive, such as
# helm-unittest.
compile() {
  local folder
  local -a flags=(-mod=readonly -tags "$tags")
  folder="$(module_folder)"
  # Disable optimisation for these tools, because they take far longer to compile than to run.
  case "$module" in */descheduler | */karpenter | */kueue) flags+=('-gcflags=all=-dwarf=false -N -l') ;; esac
  # The descheduler's kube-openapi uses a draft of encoding/json/v2 that Go 1.27 no longer has.
  local -x GOEXPERIMENT=
  [[ $module != */descheduler ]] || GOEXPERIMENT=nojsonv2
  build_go_binary "$folder" "./$package" "$pinned" '-s -w' 'some minutes on 2 cores' "${flags[@]}"
}

build() {
  local name
  for name in "$@"; do
    describe "$name"
    [[ ! -x "$(binary)" ]] || continue
    mkdir -p "$(dirname "$pinned")"
    exec 9>"$pinned.lock"
    flock 9
    if [[ ! -x "$(binary)" && "$package" == cmd/helm ]]; then "$here/prebuilt.py" helm "$version" "$pinned" "$from_conda"; fi
    [[ -x "$(binary)" ]] || compile
    exec 9>&-
  done
}

# The official CRDs of ServiceMonitor and related kinds come from this module, through the Go module proxy.
readonly PROMETHEUS_OPERATOR=github.com/prometheus-operator/prometheus-operator@v0.85.0

monitor_definitions() {
  require_go
  (cd / && go mod download "$PROMETHEUS_OPERATOR") >&2
  printf '%s/%s/example/prometheus-operator-crd\n' "$(go env GOMODCACHE)" "$PROMETHEUS_OPERATOR"
}

kubelets_start() {
  local dir="${1:?kubelets-start needs a folder}" kubeconfig="${2:?kubelets-start needs a kubeconfig}" owner="${3:-}"
  mkdir -p "$dir"
  if alive "$dir/kubelets.pid"; then die "kubelets already run in $dir"; fi
  : >"$dir/kubelets.log"
  spawn "$dir/kubelets.pid" "$dir/kubelets.log" python3 "$here/hollow_kubelet.py" "$kubeconfig" ${owner:+"$owner"}
  for _ in {1..600}; do
    alive "$dir/kubelets.pid" || break
    if grep -qx ready "$dir/kubelets.log"; then return 0; fi
    sleep 0.1
  done
  end_process "$dir/kubelets.pid" 0
  tail -n 15 "$dir/kubelets.log" >&2
  die "the kubelets did not start; their log is $dir/kubelets.log"
}

main() {
  local command="${1:-help}"
  (($# == 0)) || shift
  case "$command" in
    help | --help | -h) usage ;;
    build) build "$@" ;;
    path)
      describe "${1:?path needs a name}"
      binary
      ;;
    source)
      describe "${1:?source needs a name}"
      module_folder
      ;;
    kubelets-start | kwok-start) kubelets_start "$@" ;;
    kubelets-stop | kwok-stop) end_process "${1:?kubelets-stop needs a folder}/kubelets.pid" 0 ;;
    monitor-definitions) monitor_definitions ;;
    *)
      usage >&2
      exit 2
      ;;
  esac
}

main "$@"

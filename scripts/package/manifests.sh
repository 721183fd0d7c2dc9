#!/usr/bin/env bash
# manifests.sh OUT: packages the chart as stowage-VERSION.tgz, and renders it into plain manifests for kubectl apply.
#
# REGISTRY   The image's registry for the manifests and the chart. By default, the container runtime chooses it.
# IMAGE_TAG  The image's tag for the manifests and the chart. The default is VERSION, the tag of a release.
# HELM       The helm program. The default is helm in PATH, or else the one that tests/tools/tools.sh provides.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/common.sh
source scripts/lib/common.sh
# shellcheck source=tests/controlplane/versions.sh
source tests/controlplane/versions.sh
(($# == 1)) || die "usage: manifests.sh OUT"
out=$1
readonly NAMESPACE=stowage-system
check_registry
[[ ${IMAGE_TAG:-} =~ ^([A-Za-z0-9_][A-Za-z0-9._-]*)?$ ]] || die "IMAGE_TAG=$IMAGE_TAG is no tag. make image writes one into build/image/tag"

helm=$(find_helm)
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
mkdir -p "$out"

cp -rL charts/stowage "$work"
cp LICENSE "$work/stowage"
sed -i -e "/^image:/,/^[^ ]/{s|^  registry: \"\"$|  registry: \"${REGISTRY:-}\"|; s|^  tag: \"\"$|  tag: \"${IMAGE_TAG:-}\"|}" \
  "$work/stowage/values.yaml"
"$helm" package "$work/stowage" --destination "$out" >/dev/null

template() {
  "$helm" template stowage "$out/stowage-$(<VERSION).tgz" --namespace "$NAMESPACE" --kube-version "$(default_k8s)" --no-hooks "$@"
}

# render FILE HELM_OPTION...
render() {
  {
    cat <<YAML
# Stowage $(<VERSION), rendered from its Helm chart. See "Without Helm" in docs/start/install.md.
apiVersion: v1
kind: Namespace
metadata:
  name: $NAMESPACE
  labels:
    pod-security.kubernetes.io/enforce: restricted
YAML
    template "${@:2}"
  } >"$out/$1"
}

# The CRD has a file of its own, because kubectl delete -f with the programs' file would otherwise delete all groups.
template --show-only templates/definitions.yaml >"$out/stowage-crd.yaml"
render stowage-without-crd.yaml --set crds.install=false
render stowage-scheduler.yaml --set operator.enabled=false --set crds.install=false
render stowage-operator-without-crd.yaml --set scheduler.enabled=false --set crds.install=false
# Installations that use these files must still find the CRD in them, or their GitOps tool would prune it.
render stowage.yaml
render stowage-operator.yaml --set scheduler.enabled=false

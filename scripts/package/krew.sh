#!/usr/bin/env bash
# krew.sh FOLDER URL: prints the krew manifest for the plugin's tarballs in FOLDER, which users will download from URL.
# The format: https://krew.sigs.k8s.io/docs/developer-guide/plugin-manifest/
set -euo pipefail
version="$(<"$(dirname "${BASH_SOURCE[0]}")/../../VERSION")"
cat <<YAML
apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: stowage
spec:
  version: v$version
  shortDescription: Explain and simulate pod scheduling
  description: |
    Says why a pod is pending and what would place it. Simulates on how many
    nodes your pods would fit, whether a job fits and which nodes to remove.
    This needs nothing installed in the cluster. The plugin also manages the
    StatefulGroups of the Stowage operator.
  caveats: |
    For completion after "kubectl stowage", run this once. It also works after upgrades:
      (cd "\${KREW_ROOT:-\$HOME/.krew}" && install store/stowage/v$version/share/krew/kubectl_complete-stowage bin)
  platforms:
YAML
for tarball in "$1/kubectl-stowage-$version"-linux-*.tar.gz; do
  arch=${tarball##*-}
  cat <<YAML
    - selector:
        matchLabels: {os: linux, arch: ${arch%.tar.gz}}
      uri: ${2%/}/${tarball##*/}
      sha256: "$(sha256sum <"$tarball" | cut -d' ' -f1)"
      files:
        - {from: kubectl-stowage/*, to: .}
      bin: kubectl-stowage
YAML
done

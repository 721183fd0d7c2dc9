# Runs one part of make full. nightly.yaml and weekly.yaml call it.
name: Part
on:
  workflow_call:
    inputs:
      part:
        type: string
        required: true
permissions: {}

jobs:
  part:
    name: make full
    permissions:
      contents: read
    timeout-minutes: 360
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      # Tests create namespaces and mounts, and buildah needs a chroot. A real node also creates control groups, and
      # overlays in /tmp, which cannot be on the container's own overlay.
      options: --privileged --init --cgroupns=host --volume /tmp
    steps:
      - name: Install git and make
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends bzip2 ca-certificates curl git make procps python3 zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install micromamba, which provides Valkey, PostgreSQL and Trivy
        working-directory: /tmp
        run: |
          curl -fsSL -o micromamba.tar.bz2 https://conda.anaconda.org/conda-forge/linux-64/micromamba-2.3.3-0.tar.bz2
          echo "e7274528ceb9c20d048a428d6c22d7e02e268f8ffb762c4c365422347c8b8ba2  micromamba.tar.bz2" | sha256sum --check
          tar -xf micromamba.tar.bz2 -C /usr/local bin/micromamba
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # the upgrade tests build the last release
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.26"
          cache: false
      - name: Limit address randomisation to what the sanitizers of gcc 12 support
        run: sysctl -w vm.mmap_rnd_bits=28
      - run: make full PARTS="$PART"
        env:
          PART: ${{ inputs.part }}
          FUZZ_SECONDS: "120"
          GOTOOLCHAIN: auto # Kubernetes 1.38 needs Go 1.27
          STOWAGE_TIDY_BATCH: "1" # finds includes that only a neighbour in a batch has

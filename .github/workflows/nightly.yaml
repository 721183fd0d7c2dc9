name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions: {}
concurrency: nightly

jobs:
  part:
    name: ${{ matrix.part }}
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        part: [asan, tsan, rebalance-tsan, fuzz, gcc, release, tidy]
    timeout-minutes: 360
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      # Tests create namespaces and mounts, and buildah needs a chroot.
      options: --privileged --init
    steps:
      - name: Install git and make
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates curl git make procps python3 zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.26"
          cache: false
      - name: Randomise addresses no more than the sanitizers of gcc 12 can bear
        run: sysctl -w vm.mmap_rnd_bits=28
      - run: make full PARTS="$PART"
        env:
          PART: ${{ matrix.part }}
          FUZZ_SECONDS: "120"
          STOWAGE_TIDY_BATCH: "1" # finds includes that only a neighbour in a batch has

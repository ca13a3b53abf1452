name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        tier: [quick, release]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: swift:6.3.1-bookworm
      # Tests create network and mount namespaces and cgroups, and leave orphans that an init process must reap.
      # They also mount overlays in /tmp, which therefore cannot be on the container's own overlay.
      options: --privileged --init --volume /tmp
    steps:
      - name: Install what the image lacks
        run: apt-get update -qq && apt-get install -y -qq bzip2 curl iproute2 make
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Let Git read the checkout, which the runner's user owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install micromamba, which provides kube-apiserver
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # Build folders are left out: a checkout gives every source a new time, so all would be compiled again.
      - name: Cache the peers and the Swift packages
        uses: actions/cache@v4
        with:
          path: |
            .peers
            ~/.cache/org.swift.swiftpm
          key: downloads-${{ hashFiles('scripts/build/install-host-packages', 'scripts/build/dependency-versions') }}
      - run: .ci/run ${{ matrix.tier }}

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
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: swift:6.3-bookworm
      # Tests create network and mount namespaces and cgroups, and leave orphans that an init process must reap.
      options: --privileged --init
    steps:
      - name: Install what the image lacks
        run: apt-get update -qq && apt-get install -y -qq bzip2 curl iproute2 make
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Install micromamba, which provides kube-apiserver
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run

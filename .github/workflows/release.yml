name: Release

on:
  push:
    tags: ["v[0-9]*"]
  # On a branch, this is a trial that builds and tests everything, and publishes nothing.
  workflow_dispatch:

permissions:
  contents: read

jobs:
  build:
    strategy:
      fail-fast: false
      matrix:
        include:
          - architecture: amd64
            runner: ubuntu-24.04
          - architecture: arm64
            runner: ubuntu-24.04-arm
    runs-on: ${{ matrix.runner }}
    # Without the files for arm64, those for amd64 are still released.
    continue-on-error: ${{ matrix.architecture == 'arm64' }}
    timeout-minutes: 180
    container:
      # The packages need a system that is at least as new as the one that builds them.
      image: swift:6.3.1-bookworm
      # The image's build and the tests create namespaces, and leave orphans that an init process must reap.
      # Tests also mount overlays in /tmp, which therefore cannot be on the container's own overlay.
      options: --privileged --init --volume /tmp
    steps:
      - name: Install what the image lacks, and the security updates of the libraries that the tarball bundles
        env:
          DEBIAN_FRONTEND: noninteractive
        run: apt-get update -qq && apt-get upgrade -y -qq && apt-get install -y -qq bzip2 curl iproute2 make python3
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Let Git read the checkout, which the runner's user owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make release
        env:
          TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
          DOWNLOAD_URL: ${{ github.server_url }}/${{ github.repository }}/releases/download/${{ github.ref_name }}
          REGISTRY: ${{ vars.REGISTRY }}
      - name: Install micromamba, which provides kube-apiserver
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: make test-published
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.architecture }}
          path: .build-release/publish
          include-hidden-files: true
          if-no-files-found: error
          compression-level: 0

  draft:
    if: github.ref_type == 'tag'
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      attestations: write
      contents: write
      id-token: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          name: amd64
          path: parts/amd64
      - uses: actions/download-artifact@v4
        with:
          # Unlike a name, a pattern may match nothing.
          pattern: arm64
          merge-multiple: true
          path: parts/arm64
      - run: find parts -type d -empty -delete
      - run: scripts/release/merge publish parts/*
      - uses: actions/attest-build-provenance@v2
        with:
          subject-path: publish/*
      - name: Attach the files to a draft release
        env:
          GH_TOKEN: ${{ github.token }}
          REGISTRY: ${{ vars.REGISTRY }}
          PAGES: ${{ github.server_url }}/${{ github.repository }}/blob/${{ github.ref_name }}
        run: |
          awk '/^## / { section++; next } section == 1' CHANGELOG.md | sed "s|](docs/|]($PAGES/docs/|g" > notes.md
          echo "Read [the upgrade steps]($PAGES/docs/operate/upgrade.md) first." >> notes.md
          echo "The image is \`$REGISTRY/keelson:${GITHUB_REF_NAME#v}\`, and the charts are below \`oci://$REGISTRY/charts\`." >> notes.md
          [ -d parts/arm64 ] || echo "This release has no files for arm64, because their build or their tests failed." >> notes.md
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Keelson ${GITHUB_REF_NAME#v}" --notes-file notes.md publish/*

name: Release

on:
  push:
    tags: ["v[0-9]*"]
  # On a branch, this is a trial that builds everything and publishes nothing.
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
    timeout-minutes: 120
    container:
      # The packages are for the distribution that builds them.
      image: swift:6.3-bookworm
      # The runner's Docker builds the image. Debian 12's client has no buildx.
      volumes:
        - /usr/bin/docker:/usr/bin/docker:ro
        - /usr/libexec/docker/cli-plugins:/usr/libexec/docker/cli-plugins:ro
    steps:
      - name: Install what the image lacks
        run: apt-get update -qq && apt-get install -y -qq make python3
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Let Git read the checkout, which the runner's user owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make release
        env:
          TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
          DOWNLOAD_URL: ${{ github.server_url }}/${{ github.repository }}/releases/download/${{ github.ref_name }}
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.architecture }}
          path: .build-release/publish
          include-hidden-files: true
          if-no-files-found: error
          compression-level: 0

  publish:
    if: github.ref_type == 'tag'
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          path: parts
      - run: scripts/merge-releases publish parts/*
      - name: Attach the files to a draft release
        env:
          GH_TOKEN: ${{ github.token }}
          PAGES: ${{ github.server_url }}/${{ github.repository }}/blob/${{ github.ref_name }}
        run: |
          awk '/^## / { section++; next } section == 1' CHANGELOG.md | sed "s|](docs/|]($PAGES/docs/|g" > notes.md
          echo "Read [the upgrade steps]($PAGES/docs/upgrading.md) first." >> notes.md
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Keelson ${GITHUB_REF_NAME#v}" --notes-file notes.md publish/*

# A tag becomes a draft release with archives for Linux, macOS and Windows. See docs/guides/releasing.md.
name: Release
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

env:
  CARGO_TERM_COLOR: always
  CARGO_INCREMENTAL: 0

defaults:
  run:
    shell: bash

jobs:
  # The page is the same on all systems, so it is built and tested once.
  page:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - name: The tag names the version
        run: grep --fixed-strings --line-regexp "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - uses: ./.github/actions/rust
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: .ci/run
      - uses: actions/upload-artifact@v7
        with:
          name: page
          path: dist
          # .htaccess
          include-hidden-files: true

  archive:
    needs: page
    strategy:
      matrix:
        include:
          # A Linux program needs the glibc that it was built with, or a later one. This container has 2.35.
          - os: ubuntu-24.04
            container: buildpack-deps:jammy
          - os: ubuntu-24.04-arm
            container: buildpack-deps:jammy
          - os: macos-latest
          - os: macos-26-intel
          - os: windows-latest
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    timeout-minutes: 60
    steps:
      - name: Install rustup in the container
        if: matrix.container
        run: |
          curl --fail --silent --show-error --proto =https --retry 3 https://sh.rustup.rs | sh -s -- -y --default-toolchain none
          echo "$HOME/.cargo/bin" >> "$GITHUB_PATH"
      - uses: actions/checkout@v7
      - uses: ./.github/actions/rust
      - uses: actions/download-artifact@v8
        with:
          name: page
          path: dist
      - run: cargo xtask dist --page dist
      - name: The program serves its page
        run: |
          target/release/faultline open --no-browser --port 8357 &
          server=$!
          trap 'kill "$server"' EXIT
          curl --fail --silent --show-error --retry 10 --retry-connrefused http://127.0.0.1:8357/ | cmp - dist/index.html
      - uses: actions/upload-artifact@v7
        with:
          name: archive-${{ matrix.os }}
          path: target/dist/faultline-*
          if-no-files-found: error

  draft:
    needs: archive
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          pattern: archive-*
          merge-multiple: true
          path: archives
      - name: Draft the release, with its section of the changelog
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          awk -v heading="[$version]" '/^## / { inside = $2 == heading; next } inside' CHANGELOG.md > notes.md
          gh release create "$GITHUB_REF_NAME" archives/* --draft --verify-tag --title "Faultline $version" --notes-file notes.md

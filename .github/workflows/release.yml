name: Release

# Builds `raft-sim` for people without Rust. A tag such as v0.2.0 publishes the programs; a manual
# run only builds and tries them.
on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  build:
    strategy:
      fail-fast: false
      matrix:
        include:
          # With musl, the program also runs on old distributions.
          - { name: linux-x86_64, os: ubuntu-24.04, target: x86_64-unknown-linux-musl }
          - { name: linux-arm64, os: ubuntu-24.04-arm, target: aarch64-unknown-linux-musl }
          - { name: macos-arm64, os: macos-15, target: aarch64-apple-darwin }
          - { name: macos-x86_64, os: macos-15-intel, target: x86_64-apple-darwin }
          - { name: windows-x86_64, os: windows-2025, target: x86_64-pc-windows-msvc }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    env:
      TARGET: ${{ matrix.target }}
      ARCHIVE: raft-sim-${{ matrix.name }}
      PROGRAM: raft-sim${{ contains(matrix.target, 'windows') && '.exe' || '' }}
      CC_aarch64_unknown_linux_musl: musl-gcc
      # Users need no Visual C++ runtime.
      CARGO_TARGET_X86_64_PC_WINDOWS_MSVC_RUSTFLAGS: -C target-feature=+crt-static
    steps:
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install -y musl-tools
      - run: rustup which rustc || rustup toolchain install
      - run: rustup target add "$TARGET"
      - name: Build
        run: |
          # Links of the released program open the page that pages.yml publishes.
          export RAFT_PLAYGROUND_PAGE="https://$GITHUB_REPOSITORY_OWNER.github.io/${GITHUB_REPOSITORY#*/}/"
          cargo build --locked --release -p raft-sim --target "$TARGET"
          cp "target/$TARGET/release/$PROGRAM" .
      - name: Try it as a student would
        run: |
          "./$PROGRAM" record tests/labs/mit -run 3B
          "./$PROGRAM" record tests/labs/tinykv -run 2AB
          "./$PROGRAM" play recordings/TestRejoin3B.jsonl
      - if: runner.os != 'Windows'
        run: tar -czf "$ARCHIVE.tar.gz" "$PROGRAM" LICENSE-*
      - if: runner.os == 'Windows'
        run: 7z a "$ARCHIVE.zip" "$PROGRAM" LICENSE-*
      - uses: actions/upload-artifact@v6
        with:
          name: ${{ env.ARCHIVE }}
          path: ${{ env.ARCHIVE }}.*
          if-no-files-found: error

  publish:
    if: github.event_name == 'push'
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          merge-multiple: true
      - run: sha256sum raft-sim-* > SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes raft-sim-* SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}

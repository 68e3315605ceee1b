name: Release

# Builds `raft-sim` for people without Rust. A tag vX.Y.Z publishes the programs, if it is
# the version of Cargo.toml and CI passes. A manual run only builds and tries them.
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
  version:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
      - if: github.event_name == 'push'
        run: |
          version=$(sed -n 's/^version = "\(.*\)"$/\1/p' Cargo.toml)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::the tag is $GITHUB_REF_NAME, but Cargo.toml has the version $version"
            exit 1
          fi

  ci:
    if: github.event_name == 'push'
    needs: version
    uses: ./.github/workflows/ci.yml

  # All programs carry this one page.
  page:
    needs: version
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: read
      pages: read
    outputs:
      hosted: ${{ steps.hosted.outputs.url }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: rustup which rustc || rustup toolchain install
      - run: cargo xtask dist
      - uses: actions/upload-artifact@v7
        with:
          name: page
          path: dist
          if-no-files-found: error
      - id: hosted
        name: Ask where pages.yml has published the page, if anywhere
        run: |
          url=$(gh api "repos/$GITHUB_REPOSITORY/pages" --jq .html_url) || url=
          echo "url=$url" >> "$GITHUB_OUTPUT"
        env:
          GH_TOKEN: ${{ github.token }}

  build:
    needs: page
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
      # Links of the released program open this page.
      RAFT_PLAYGROUND_PAGE: ${{ needs.page.outputs.hosted }}
      CC_aarch64_unknown_linux_musl: musl-gcc
      # Users need no Visual C++ runtime.
      CARGO_TARGET_X86_64_PC_WINDOWS_MSVC_RUSTFLAGS: -C target-feature=+crt-static
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache: false
      - uses: actions/setup-python@v7
        with:
          python-version: "3.x"
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install -y musl-tools
      - run: rustup which rustc || rustup toolchain install
      - uses: actions/download-artifact@v8
        with:
          name: page
          path: dist
      - run: cargo xtask package --page dist --target "$TARGET"
      - name: Try it as a student would
        run: |
          pip install --no-index target/packages/*.whl
          raft-sim record tests/labs/mit -run 3B
          raft-sim record tests/labs/tinykv -run 2AB
          .ci/try-labs
          raft-sim play recordings/TestRejoin3B.jsonl
          raft-sim open --no-browser --port 7238 recordings/TestRejoin3B.jsonl &
          curl --fail --retry 20 --retry-all-errors --output page.html http://127.0.0.1:7238/
          kill $!
      - uses: actions/upload-artifact@v7
        with:
          name: package-${{ matrix.name }}
          path: target/packages
          if-no-files-found: error

  # A platform that has failed uploads no package. If none has passed, `sha256sum` fails.
  publish:
    if: ${{ !cancelled() && needs.ci.result == 'success' }}
    needs: [ci, build]
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: package-*
          merge-multiple: true
      - run: sha256sum raft[-_]sim-* > SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes raft[-_]sim-* SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}

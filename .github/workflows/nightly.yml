name: Nightly

# What takes too long for every change: more seeds, more browsers, other systems, advisories.
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # A private copy pays for its minutes, and a commit needs only one night. A manual run always runs.
  due:
    if: github.event_name != 'schedule' || !github.event.repository.private
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      actions: read
    outputs:
      earlier-runs: ${{ steps.ask.outputs.count }}
    steps:
      - id: ask
        name: Count the earlier nights of this commit
        run: |
          count=0
          if [ "$GITHUB_EVENT_NAME" = schedule ]; then
            runs="repos/$GITHUB_REPOSITORY/actions/workflows/nightly.yml/runs"
            count=$(gh api "$runs?event=schedule&status=completed&head_sha=$GITHUB_SHA" --jq .total_count)
          fi
          echo "count=$count" >> "$GITHUB_OUTPUT"
        env:
          GH_TOKEN: ${{ github.token }}

  # `cargo xtask test --all`. A test of xtask keeps this list equal to its own.
  test:
    needs: due
    if: needs.due.outputs.earlier-runs == '0'
    strategy:
      fail-fast: false
      matrix:
        part: [form, tests, go, page, flows, variants, visits, install, readme, core, core-mutants, store, what-if, captions, solutions, stages, node, labs, blame, mutants, sweep]
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          # All of it: the core and the node are compared with the latest release.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: sudo apt-get update && sudo apt-get install -y gir1.2-webkit2-4.1 python3-gi xvfb qemu-user
      # The Go of the labs of 2022. xtask brings the other versions.
      - uses: actions/setup-go@v7
        with:
          go-version: "1.17"
          cache: false
      - run: echo "GO_1_17=$(go env GOROOT)" >> "$GITHUB_ENV"
      # Built tools. Each part needs other ones.
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cache/raft-playground/tools
            ~/.cargo/registry
          key: tools-${{ runner.os }}-${{ matrix.part }}-${{ hashFiles('rust-toolchain.toml', 'Cargo.lock', 'xtask/src/tools.rs') }}
          restore-keys: tools-${{ runner.os }}-
      # The dependencies that CI has compiled; `.ci/run` finds them by the version of Rust.
      - uses: actions/cache/restore@v6
        with:
          path: ~/.cache/raft-playground/target-*
          key: target-${{ runner.os }}-${{ hashFiles('rust-toolchain.toml', 'Cargo.lock') }}
          restore-keys: target-${{ runner.os }}-
      - run: .ci/run --part ${{ matrix.part }}

  # The README's two commands, in a clone with the system's own settings of git.
  readme:
    needs: due
    if: needs.due.outputs.earlier-runs == '0'
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - run: rustup which rustc || rustup toolchain install
      - run: .ci/try-serve
      - if: ${{ !cancelled() }}
        run: cargo test --workspace

  # What a student does on a Mac or on Windows, with a known Go and with that of the course.
  student:
    needs: due
    if: needs.due.outputs.earlier-runs == '0'
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
        go: ["1.27", "1.22"]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: ${{ matrix.go }}
          cache: false
      - run: rustup which rustc || rustup toolchain install
      - run: cargo install --locked --debug --path sim
      - if: matrix.go == '1.22'
        run: raft-sim get-go
      - run: .ci/try-labs

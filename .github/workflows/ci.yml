name: CI
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}-${{ github.event_name }}
  cancel-in-progress: true

env:
  CARGO_TERM_COLOR: always
  # Nothing is compiled twice in one job.
  CARGO_INCREMENTAL: 0
  # With every change everything that must hold; once a week what takes too long for that.
  SOAK: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}

jobs:
  # Linux runs the gate or the soak, and the other systems run the native tests.
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/rust
      - if: runner.os == 'Linux'
        uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cargo/registry/index
            ~/.cargo/registry/cache
            ~/.cache/faultline/tools
            target
          key: rust-${{ runner.os }}-${{ env.SOAK }}-${{ hashFiles('Cargo.lock', 'xtask/src/tools/pinned.rs') }}
          restore-keys: rust-${{ runner.os }}-${{ env.SOAK }}-
      - if: runner.os == 'Linux' && env.SOAK == 'false'
        run: .ci/run
      - if: runner.os == 'Linux' && env.SOAK == 'true'
        run: cargo xtask soak
      - if: runner.os != 'Linux'
        run: cargo test --locked --no-fail-fast
      - name: Known vulnerabilities of dependencies
        if: runner.os == 'Linux' && env.SOAK == 'true' && !cancelled()
        run: cargo xtask advisories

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
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/rust
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cargo/registry/index
            ~/.cargo/registry/cache
            ~/.cache/faultline/tools
            target
          key: rust-${{ env.SOAK }}-${{ hashFiles('Cargo.lock', 'xtask/src/tools/pinned.rs') }}
          restore-keys: rust-${{ env.SOAK }}-
      - if: env.SOAK == 'false'
        run: .ci/run
      - if: env.SOAK == 'true'
        run: cargo xtask soak
      - name: Known vulnerabilities of dependencies
        if: env.SOAK == 'true' && !cancelled()
        run: cargo xtask advisories

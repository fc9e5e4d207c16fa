name: The oldest Rust that works
description: Installs the `rust-version` of Cargo.toml, and makes it the default.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        version=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
        rustup toolchain install "$version" --no-self-update --profile minimal --component clippy,rustfmt --target wasm32-unknown-unknown
        rustup default "$version"

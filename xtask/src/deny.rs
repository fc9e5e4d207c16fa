//! Runs cargo-deny with `deny.toml`. It takes minutes to compile, so only the soak does that.

use crate::sh::{self, Result};
use crate::tools;

/// Checks the licences and sources of the dependencies.
pub fn check() -> Result<()> {
    let program = tools::CARGO_DENY.ensure()?;
    sh::run(sh::command(program).args(["--workspace", "check", "licenses", "sources", "bans"]))
}

/// Fails if a dependency has a known vulnerability.
pub fn advisories() -> Result<()> {
    sh::run(sh::command(tools::CARGO_DENY.ensure()?).args(["--workspace", "check", "advisories"]))
}

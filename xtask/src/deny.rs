//! Checks the licences and sources of the dependencies against `deny.toml`.
//!
//! [`check`] runs the small program in `xtask/licences` with every change. [`thorough`] runs
//! cargo-deny, which takes minutes to compile, so only the soak does that.

use crate::sh::{self, Result};
use crate::tools;

/// Compares the lock file with the rules.
pub fn check() -> Result<()> {
    sh::run(sh::cargo().args(["run", "--quiet", "--package", "licences"]))
}

/// Runs cargo-deny, which is fetched if it is missing.
pub fn thorough() -> Result<()> {
    let program = tools::CARGO_DENY.ensure()?;
    sh::run(sh::command(program).args(["--workspace", "check", "licenses", "sources", "bans"]))
}

/// Fails if a dependency has a known vulnerability.
pub fn advisories() -> Result<()> {
    sh::run(sh::command(tools::CARGO_DENY.ensure()?).args(["--workspace", "check", "advisories"]))
}

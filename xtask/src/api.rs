//! `cargo xtask api`: documents all crates as JSON, and has the program in `xtask/api` compare the
//! library with its listings.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::rustup;
use crate::sh::{self, Result};

/// The folder of the listings.
pub const LISTINGS: &str = "tests/api";

/// Why the comparison cannot run under another Rust.
pub const NEEDS_PINNED_RUST: &str = concat!(
    "The API can only be compared under Rust ",
    env!("CARGO_PKG_RUST_VERSION"),
    ", because rustdoc's JSON changes between versions."
);

/// Private items tell whether a struct is exhaustive, and have the types that are reached without a path.
const RUSTDOC_FLAGS: &str = "-Z unstable-options --output-format json --document-hidden-items --document-private-items --deny warnings";

/// Set while Cargo runs this program in place of rustdoc.
const SHIM_VARIABLE: &str = "FAULTLINE_AS_RUSTDOC";

/// Fails on a warning about the documentation, a break of the API, and an addition that is not listed.
pub fn check(flags: &[&str]) -> Result<()> {
    if !rustup::is_pinned() {
        return Err(NEEDS_PINNED_RUST.into());
    }

    // Files of crates that are gone must not count.
    let json = sh::target().join("doc");
    let _ = fs::remove_dir_all(&json);
    let mut doc = sh::cargo();
    doc.args(["doc", "--workspace", "--no-deps", "--keep-going"]);
    doc.env("RUSTDOC", sh::xtask()?).env(SHIM_VARIABLE, "1");
    sh::run(doc.env("RUSTDOCFLAGS", RUSTDOC_FLAGS))?;

    sh::run(
        sh::cargo()
            .args(["run", "--quiet", "--package", "api", "--"])
            .arg(json)
            .arg(LISTINGS)
            .args(flags),
    )
}

/// Whether this program was started as rustdoc.
pub fn is_shim() -> bool {
    std::env::var_os(SHIM_VARIABLE).is_some()
}

/// Runs rustdoc with unstable options allowed. If Cargo saw that variable, it would compile all dependencies again.
pub fn rustdoc(args: &[&str]) -> Result<()> {
    let outcome = sh::run(Command::new("rustdoc").args(args).env("RUSTC_BOOTSTRAP", "1"));
    outcome.map_err(|_| "rustdoc failed.".into())
}

/// Makes the unreleased additions those of a version, which can then never be taken back. Returns whether there were any.
pub fn freeze(root: &Path, version: &str) -> Result<bool> {
    let listings = root.join(LISTINGS);
    let unreleased = listings.join("unreleased.txt");
    if !unreleased.exists() {
        return Ok(false);
    }

    let renamed = fs::rename(&unreleased, listings.join(format!("{version}.txt")));
    renamed.map(|()| true).map_err(|error| format!("{}: {error}.", unreleased.display()))
}

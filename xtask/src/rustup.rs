//! The components and targets of Rust that minimal installations lack.

use std::env;
use std::path::Path;

use crate::sh::{self, Result};

/// The target of the page.
pub const WASM: &str = "wasm32-unknown-unknown";

/// Installs the components of Rust that the checks need.
pub fn ensure_for_checks() -> Result<()> {
    for (component, program) in [("rustfmt", "fmt"), ("clippy", "clippy")] {
        if sh::answer(sh::cargo().args([program, "--version"])).is_none() {
            add("component", component)?;
        }
    }
    ensure_target(WASM)
}

/// Installs the standard library for a target, unless it is installed.
pub fn ensure_target(target: &str) -> Result<()> {
    let mut rustc = sh::command(env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
    let libraries = sh::answer(rustc.args(["--print", "target-libdir", "--target", target]));
    if libraries.is_some_and(|dir| Path::new(&dir).is_dir()) {
        return Ok(());
    }
    add("target", target)
}

/// Installs a component or a target of Rust.
fn add(kind: &str, name: &str) -> Result<()> {
    if sh::on_path("rustup").is_none() {
        return Err(format!(
            "The Rust {kind} {name} is missing, and there is no rustup to add it: install it the \
             way you installed Rust."
        ));
    }
    sh::say(&format!("Adding the Rust {kind} {name} (first time only, a few seconds)"));
    sh::run(sh::command("rustup").args([kind, "add", name]))
}

/// Whether this is the Rust version in Cargo.toml.
pub fn is_pinned() -> bool {
    let rustc = sh::answer(sh::command("rustc").arg("--version")).unwrap_or_default();
    rustc.starts_with(concat!("rustc ", env!("CARGO_PKG_RUST_VERSION"), "."))
}

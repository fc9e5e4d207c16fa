//! Adds a pattern from outside the workspace to the page, if `FAULTLINE_PATTERN` names its source file.
//!
//! `cargo xtask serve --pattern FILE` sets that. The pattern's own crate cannot be a dependency, because it
//! depends on this one.

use std::path::PathBuf;
use std::{env, fs};

const VARIABLE: &str = "FAULTLINE_PATTERN";

fn main() {
    println!("cargo::rustc-check-cfg=cfg(own_pattern)");
    println!("cargo::rerun-if-changed=build.rs");
    if env::var("CARGO_CFG_TARGET_ARCH").as_deref() != Ok("wasm32") {
        return;
    }
    println!("cargo::rerun-if-env-changed={VARIABLE}");
    let Ok(file) = env::var(VARIABLE) else { return };
    println!("cargo::rerun-if-changed={file}");
    match write_module(&file) {
        Ok(()) => println!("cargo::rustc-cfg=own_pattern"),
        Err(reason) => println!("cargo::error={file}: {reason}"),
    }
}

/// Writes the module that has the pattern in this file under the name `Own`.
fn write_module(file: &str) -> Result<(), Box<dyn std::error::Error>> {
    let source = fs::read_to_string(file)?;
    let implemented = source.lines().find_map(|line| line.strip_prefix("impl Pattern for "));
    let name = implemented.and_then(|rest| rest.split([' ', '{']).next());
    let name = name.ok_or("it has no line that begins with `impl Pattern for`")?;
    let module = format!("#[path = {file:?}]\nmod source;\npub use source::{name} as Own;\n");
    Ok(fs::write(PathBuf::from(env::var("OUT_DIR")?).join("own.rs"), module)?)
}

//! Static checks of the project's Python: Ruff lints all of it and checks its formatting, and mypy
//! checks its types.
//!
//! Both are installed in a virtual environment in the user's cache. Their settings are in
//! `xtask/mypy.ini` and `xtask/ruff.toml`.

use std::process::Command;

use crate::packages;
use crate::sh::{self, Result};
use crate::tools::Folder;

const RUFF: &str = "0.17.8";
const MYPY: &str = "2.5.0";

/// Lints the files, and checks their formatting.
pub fn lint() -> Result<()> {
    let options = ["--config", "xtask/ruff.toml", "--no-cache"];
    sh::run(tool("ruff")?.arg("check").args(options))?;
    sh::run(tool("ruff")?.args(["format", "--check"]).args(options))
}

/// Checks the types of the files.
pub fn check_types() -> Result<()> {
    let options = ["--config-file", "xtask/mypy.ini", "--cache-dir"];
    sh::run(tool("mypy")?.args(options).arg(sh::target().join("mypy")))
}

/// The command that runs one of the tools, which are fetched if they are missing.
fn tool(name: &str) -> Result<Command> {
    let folder = Folder::lock(&format!("ruff-{RUFF}-mypy-{MYPY}"))?;
    let python = folder.path.join(if cfg!(windows) { "Scripts/python.exe" } else { "bin/python" });
    let module = |name: &str| {
        let mut command = sh::command(&python);
        command.args(["-m", name]);
        command
    };

    if sh::answer(module(name).arg("--version")).is_none() {
        sh::say("Fetching Ruff and mypy (first time only, about 30 seconds)");
        sh::run(ensure_python()?.args(["-m", "venv", "--clear"]).arg(&folder.path))?;
        let packages = [format!("ruff=={RUFF}"), format!("mypy=={MYPY}")];
        sh::run(
            module("pip")
                .args(["install", "--quiet", "--disable-pip-version-check"])
                .args(packages),
        )?;
    }
    Ok(module(name))
}

/// Debian packages the module for virtual environments separately.
pub fn missing_packages() -> Vec<&'static str> {
    if has_venv() { Vec::new() } else { vec!["python3-venv"] }
}

/// A Python that can create virtual environments.
fn ensure_python() -> Result<Command> {
    packages::offer(missing_packages());
    if has_venv() {
        return Ok(system_python());
    }
    Err("The checks of Python files need Python 3.11 or newer, with `venv`: install it.".into())
}

fn has_venv() -> bool {
    sh::answer(system_python().args(["-c", "import ensurepip"])).is_some()
}

fn system_python() -> Command {
    sh::command(if cfg!(windows) { "python" } else { "python3" })
}

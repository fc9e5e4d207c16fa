//! Compiles tools from their published sources, where no ready-made build can be had.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::Tool;
use crate::sh::{self, Result};

/// Compiles the package with the tool's name.
pub fn published(tool: &Tool, home: &Path) -> Result<()> {
    install(home, &[tool.name, "--version", tool.version, "--no-default-features"])
}

/// Compiles mdBook with its search, but without its server.
pub fn mdbook(tool: &Tool, home: &Path) -> Result<()> {
    let package = format!("{}@{}", tool.name, tool.version);
    install(home, &[&package, "--no-default-features", "--features", "search"])
}

/// Compiles the program in `xtask/bindgen`, which stands in for wasm-bindgen. Its profile is in Cargo.toml.
pub fn wasm_bindgen(_: &Tool, home: &Path) -> Result<()> {
    run(&mut installation(home, &["--path", "xtask/bindgen", "--profile", "bindgen"])?, home)
}

/// Compiles a program from the versions in its lock file. It is not optimised: it only runs for a
/// second at a time, so a fast compilation matters more.
pub fn install(home: &Path, args: &[&str]) -> Result<()> {
    let mut cargo = installation(home, args)?;
    cargo.env("CARGO_PROFILE_RELEASE_LTO", "off");
    cargo.env("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "16");
    cargo.env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0");
    cargo.env("CARGO_PROFILE_RELEASE_DEBUG", "0");
    run(&mut cargo, home)
}

fn installation(home: &Path, args: &[&str]) -> Result<Command> {
    let mut cargo = sh::cargo();
    cargo.arg("install").args(args).args(["--locked", "--force"]);
    cargo.arg("--root").arg(home).arg("--target-dir").arg(home.join("build"));
    // Otherwise Cargo asks the user to extend the search path, which this tool does itself.
    cargo.env("PATH", sh::path_with(&home.join("bin"))?);
    Ok(cargo)
}

/// Runs an installation, and keeps only the program.
fn run(installation: &mut Command, home: &Path) -> Result<()> {
    let outcome = sh::run(installation);
    let _ = fs::remove_dir_all(home.join("build"));
    outcome
}

/// A copy of a package's source, which Cargo fetches and verifies like any dependency. [`install`] removes it.
pub fn source(home: &Path, package: &str, version: &str) -> Result<PathBuf> {
    let root = home.join("build");
    let _ = fs::remove_dir_all(&root);
    let unwritten = |error| format!("{}: {error}.", root.display());
    let (fetch, source) = (root.join("fetch"), root.join("source"));
    let manifest = format!(
        "[package]\nname = \"fetch\"\n[lib]\npath = \"lib.rs\"\n[workspace]\n[dependencies]\n\
         {package} = \"={version}\"\n"
    );
    fs::create_dir_all(&fetch)
        .and_then(|()| fs::write(fetch.join("Cargo.toml"), manifest))
        .and_then(|()| fs::write(fetch.join("lib.rs"), ""))
        .map_err(unwritten)?;
    let mut metadata = sh::cargo();
    metadata.args(["metadata", "--format-version", "1"]).current_dir(&fetch);
    let metadata =
        sh::answer(&mut metadata).ok_or_else(|| format!("{package} could not be fetched."))?;
    // The only paths with this ending are the packages' manifests.
    let paths = metadata.split('"').filter(|it| it.ends_with("Cargo.toml"));
    let folder = format!("{package}-{version}");
    let found = paths.map(Path::new).filter_map(Path::parent).find(|it| it.ends_with(&folder));
    let found = found.ok_or_else(|| format!("Cargo has not fetched {folder}."))?;
    sh::copy(found, &source).map_err(unwritten)?;
    // The folder may be inside a workspace, to which it does not belong.
    let manifest = source.join("Cargo.toml");
    fs::write(&manifest, sh::read(&manifest)? + "\n[workspace]\n").map_err(unwritten)?;
    Ok(source)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_is_installed_without_its_lock_file() {
        let cargo = installation(Path::new("tools"), &["trunk"]).unwrap();
        assert!(cargo.get_args().any(|it| it == "--locked"));
    }
}

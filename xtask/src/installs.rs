//! `cargo xtask check-install`: installs the program outside the checkout, as users do, and runs the
//! browser tests of `faultline open` with it.

use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};

use crate::browser;
use crate::dist::{self, Options};
use crate::sh::{self, Result};
use crate::tools;

/// Tests the program of the release archive.
pub fn archive(options: &Options) -> Result<()> {
    let archive = dist::build(options)?;
    let home = sh::temporary_folder()?;
    let mut tar = sh::tar();
    sh::run(tar.current_dir(home.path()).args(["--strip-components", "1", "-xf"]).arg(archive))?;
    browser_tests(&home.path().join(dist::program_name()), home.path())
}

/// Tests the program that `cargo install --git` makes of the last commit.
pub fn git() -> Result<()> {
    let home = sh::temporary_folder()?;
    let commit = sh::answer(sh::command("git").args(["rev-parse", "HEAD"]));
    let commit = commit.ok_or("The project is not in a git repository.")?;
    sh::say(&format!("Installing commit {commit} from a git URL"));
    let mut cargo = sh::cargo();
    cargo.args(["install", "--locked", "--git", &format!("file://{}", sh::root().display())]);
    // Optimising the program would take minutes, and changes nothing that is tested here.
    cargo.args(["--rev", &commit, "--debug", "faultline", "--root"]).arg(home.path());
    cargo.envs(sh::UNOPTIMISED);
    sh::run(isolated(&mut cargo, home.path()).current_dir(home.path()))?;
    let program = home.path().join("bin").join(dist::program_name());
    first_use(&program, home.path())?;
    browser_tests(&program, home.path())
}

/// Runs `faultline open` until it has built the page and prints its address.
fn first_use(program: &Path, home: &Path) -> Result<()> {
    let mut open = sh::command(program);
    open.args(["open", "--no-browser", "--port", "0"]).current_dir(home).stdout(Stdio::piped());
    // The cache is a new one, but the tools need not be fetched again.
    open.env(tools::HOME_VARIABLE, tools::home()?);
    let child = isolated(&mut open, home).spawn();
    let mut child = child.map_err(sh::error_at(program))?;
    let address = child.stdout.take().and_then(|out| BufReader::new(out).lines().next()?.ok());
    let _ = child.kill().and_then(|()| child.wait());
    match address {
        Some(address) if address.starts_with("http://") => Ok(()),
        _ => Err("`faultline open` has printed no address at its first use.".into()),
    }
}

/// The tests give the program an empty search path, so it cannot build a page while they run.
fn browser_tests(program: &Path, home: &Path) -> Result<()> {
    let mut playwright = browser::playwright()?;
    playwright.args(["open.spec.mjs", "--project", "chromium"]).env_remove("FAULTLINE_TIER");
    playwright.env("FAULTLINE", program).env("FAULTLINE_CACHE", home.join("cache"));
    sh::run(&mut playwright)
}

/// Keeps a command from the checkout's page and build products, and from the user's cache.
fn isolated<'a>(command: &'a mut Command, home: &Path) -> &'a mut Command {
    command.env_remove("FAULTLINE_PAGE").env_remove("CARGO_TARGET_DIR");
    command.env("XDG_CACHE_HOME", home.join("cache")).env("LOCALAPPDATA", home.join("cache"))
}

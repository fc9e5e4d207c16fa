//! Builds the page for publishing, or serves it during development.
//!
//! Trunk does the work. This module adds what Trunk cannot do: the content security policy, bundled
//! style sheets and Brotli copies for the published page; a free port and a ready message for `serve`.

use std::env;
use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use crate::book;
use crate::browser;
use crate::docs;
use crate::headers;
use crate::manual_request;
use crate::policy::{self, POLICY};
use crate::rustup;
use crate::sh::{self, Result};
use crate::split;
use crate::standalone;
use crate::styles;
use crate::tools;

/// How the page is compiled.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Build {
    /// For this machine: incrementally and in one piece, with the profile `preview`.
    Quick,
    /// For a small download: optimised as a whole and split into chunks, with the profile `web`.
    Published,
}

impl Build {
    fn announcement(self) -> &'static str {
        match self {
            Build::Quick => "Building the page (several minutes at first, much less after an edit)",
            Build::Published => "Building the page for publishing (several minutes)",
        }
    }
}

/// The folder of the built page.
pub fn dist() -> PathBuf {
    sh::root().join("dist")
}

/// The folder of the page that `serve` serves.
pub fn served() -> PathBuf {
    sh::target().join("served")
}

/// Builds the page for publishing, with a current manual. See [`book::build`] for `program`.
pub fn build_with_manual(program: Option<&Path>) -> Result<PathBuf> {
    book::build(program)?;
    build(Build::Published)
}

/// Builds the page and returns its folder. It gets the manual that was built last.
pub fn build(build: Build) -> Result<PathBuf> {
    let mut trunk = trunk("build", build)?;
    sh::timed(build.announcement(), || sh::run(&mut trunk))?;

    let dist = dist();
    let index = dist.join("index.html");
    let html = policy::declare(&styles::bundle(&dist, &sh::read(&index)?)?)?;
    sh::write(&index, html)?;
    headers::write(&dist, POLICY)?;
    if build == Build::Published {
        compress(&dist)?;
    }
    Ok(dist)
}

/// Writes Brotli copies of the page's files, and prints their sizes.
///
/// Node has a fast Brotli encoder built in; one in Rust would have to be compiled before every
/// command of this tool, `serve` included. The page works without the copies, so Node is optional.
fn compress(dist: &Path) -> Result<()> {
    if browser::ensure_node().is_err() {
        println!("The page has no Brotli copies: they need Node {} or newer.", browser::NODE);
        return Ok(());
    }
    sh::run(sh::command("node").arg("xtask/compress.mjs").arg(dist))
}

/// `cargo xtask build --page-only` in a child process, whose output is held back until [`Self::wait`].
pub struct BackgroundBuild(JoinHandle<io::Result<Output>>);

impl BackgroundBuild {
    /// Starts the build.
    pub fn start() -> Self {
        Self(thread::spawn(|| {
            let xtask = sh::xtask().map_err(io::Error::other)?;
            sh::command(xtask).args(["build", "--page-only"]).output()
        }))
    }

    /// Waits until the build has ended, and prints its output.
    pub fn wait(self) -> Result<()> {
        let output = self.0.join().expect("waiting for a process does not panic");
        let output = output.map_err(|error| format!("The build could not be started: {error}."))?;
        eprint!("{}", String::from_utf8_lossy(&output.stderr));
        print!("{}", String::from_utf8_lossy(&output.stdout));
        let status = output.status;
        if status.success() { Ok(()) } else { Err(format!("The build failed ({status}).")) }
    }
}

/// Adds the files that Trunk cannot make to the folder in which it builds the page.
pub fn add_assets() -> Result<()> {
    let folder = env::var_os("TRUNK_STAGING_DIR").map(PathBuf::from).ok_or(
        "`cargo xtask assets` is for Trunk to run while it builds the page: use `cargo xtask build`.",
    )?;
    docs::collect(&folder)?;
    split::collect(&folder)?;
    standalone::collect(&folder)?;
    book::collect(&folder)
}

/// Serves the page on this machine, and rebuilds it on every change until the program is stopped. A missing
/// manual is built when it is first opened.
pub fn serve(args: &[&str]) -> Result<()> {
    let build = if args.contains(&"--release") { Build::Published } else { Build::Quick };
    let mut trunk = trunk("serve", build)?;
    // `--dev` asks for what is the default.
    trunk.args(args.iter().filter(|arg| !["--dev", "--release"].contains(arg)));

    let port = free_port(8080)?;
    let dist = served();
    std::fs::create_dir_all(&dist).map_err(sh::error_at(&dist))?;
    trunk.arg("--port").arg(port.to_string()).arg("--dist").arg(dist);

    manual_request::listen(&mut trunk, || {
        if !book::is_built()
            && let Err(sentence) = book::update(None)
        {
            println!("The page runs without its manual: {sentence}");
        }
    })?;

    sh::say(build.announcement());
    thread::spawn(move || announce(port));
    sh::run(&mut trunk)
}

/// A command of Trunk, with the tools that it needs. It only prints errors; Cargo prints its own messages.
fn trunk(command: &str, build: Build) -> Result<Command> {
    rustup::ensure_target(rustup::WASM)?;
    let mut trunk = sh::command(tools::TRUNK.ensure()?);
    trunk.args(["--quiet", command]).env("TRUNK_SKIP_VERSION_CHECK", "true");

    let bindgen = tools::WASM_BINDGEN.ensure()?;
    let bindgen_folder = match build {
        Build::Quick => bindgen.with_file_name(""),
        Build::Published => {
            let shim = split::install_shim(bindgen)?;
            trunk.args(["--release", "--features", "split"]).envs(shim.variables);
            shim.folder
        }
    };
    trunk.env("PATH", sh::path_with(&bindgen_folder)?);

    // When a build fails, Trunk's own backtrace is no help.
    trunk.env("RUST_BACKTRACE", "0");
    if env::var_os("NO_COLOR").is_some() {
        // Trunk reads this variable too, and refuses its usual value `1`.
        trunk.env("NO_COLOR", "true");
    }
    Ok(trunk)
}

fn free_port(first: u16) -> Result<u16> {
    let free = |port: &u16| TcpListener::bind((Ipv4Addr::LOCALHOST, *port)).is_ok();
    let last = first + 99;
    (first..=last)
        .find(free)
        .ok_or_else(|| format!("No port from {first} to {last} is free on this machine."))
}

/// Waits until the page can be opened, then prints its address.
fn announce(port: u16) {
    let watch = sh::Stopwatch::start();
    while !is_ready(port) {
        thread::sleep(Duration::from_millis(100));
    }
    println!("    Done in {watch}.");
    println!("\n    Faultline is running at http://127.0.0.1:{port}/  (Ctrl+C stops it)\n");
}

fn is_ready(port: u16) -> bool {
    let request = || -> io::Result<bool> {
        let mut stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port))?;
        stream.set_read_timeout(Some(Duration::from_secs(5)))?;
        stream.write_all(b"GET / HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n")?;
        let mut status = [0; 12];
        stream.read_exact(&mut status)?;
        Ok(status.ends_with(b"200"))
    };
    request().unwrap_or(false)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_port_in_use_is_skipped() {
        let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let port = taken.local_addr().unwrap().port();
        assert_ne!(free_port(port), Ok(port));
    }
}

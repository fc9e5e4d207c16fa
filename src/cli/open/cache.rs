//! Builds the page at first use, for a program that was compiled without it.
//!
//! The page is kept in the user's cache folder under a hash of its sources, so it is built again
//! when they change.

use std::fs::{self, File};
use std::hash::Hasher;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use etcetera::BaseStrategy;

use crate::Error;
use crate::files::{self, Listed, PAGE_VARIABLE};

/// The folder of the page for this program's sources.
pub fn page(err: &mut dyn Write) -> Result<PathBuf, Error> {
    let folders = etcetera::choose_base_strategy().map_err(|_| {
        Error(format!("There is no home folder to build the page in: {}", alternatives()))
    })?;
    let this_crate = Path::new(env!("CARGO_MANIFEST_DIR"));
    let sources = this_crate.ancestors().nth(3).unwrap_or(this_crate);
    page_in(&folders.cache_dir().join("faultline"), sources, err, build)
}

/// The folder of the page in `cache`. If it is missing, `build` is called to write `dist` in a
/// folder with the sources.
pub fn page_in(
    cache: &Path,
    sources: &Path,
    err: &mut dyn Write,
    build: impl FnOnce(&Path) -> Result<(), Error>,
) -> Result<PathBuf, Error> {
    if !sources.join("xtask/Cargo.toml").is_file() {
        return Err(Error(format!(
            "This program was compiled without the page, and {} does not have the sources to \
             build it from: {}",
            sources.display(),
            alternatives()
        )));
    }
    let unreadable = |error| Error(format!("{} cannot be read: {error}", sources.display()));
    let unwritable = |error| Error(format!("{} cannot be written: {error}", cache.display()));
    let listed = files::list(sources, is_no_source).map_err(unreadable)?;
    let page = cache.join(format!("page-{:016x}", hash(&listed).map_err(unreadable)?));
    if page.is_dir() {
        return Ok(page);
    }
    let _ = writeln!(
        err,
        "Building the page into {}. This happens once, and takes several minutes.",
        page.display()
    );
    let _lock = lock(cache).map_err(unwritable)?;
    // Another process may have built it while this one waited for the lock.
    if page.is_dir() {
        return Ok(page);
    }
    // A checkout in use has compiled dependencies. Any other folder, such as Cargo's own
    // clone of a repository, is left as it is.
    let scratch = cache.join("build");
    let _ = fs::remove_dir_all(&scratch);
    let workspace = if sources.join("target").is_dir() {
        sources
    } else {
        copy(&listed, &scratch).map_err(unwritable)?;
        &scratch
    };
    let outcome = build(workspace).and_then(|()| {
        let built = files::of_page(&workspace.join("dist")).map_err(Error)?;
        // The rename makes sure that a page in the cache is complete.
        let staged = scratch.join("page");
        copy(&built, &staged).and_then(|()| fs::rename(&staged, &page)).map_err(unwritable)
    });
    let _ = fs::remove_dir_all(&scratch);
    outcome.map(|()| page)
}

/// Whether a file or folder with this name is a build product, or hidden.
fn is_no_source(name: &str) -> bool {
    ["target", "dist", "node_modules", "test-results"].contains(&name)
        || (name.starts_with('.') && name != ".cargo")
}

/// A hash of the files that the page depends on.
#[allow(clippy::disallowed_types, reason = "another hash only causes another build")]
fn hash(sources: &[Listed]) -> io::Result<u64> {
    const INPUTS: [&str; 8] =
        ["docs/", "src/", "static/", "styles/", "xtask/", "Cargo.", "Trunk.toml", "index.html"];
    let mut hasher = std::hash::DefaultHasher::new();
    for (name, path) in sources {
        if INPUTS.iter().any(|input| name.starts_with(input)) {
            hasher.write(name.as_bytes());
            hasher.write(&fs::read(path)?);
        }
    }
    Ok(hasher.finish())
}

/// Waits until no other process builds in the cache.
fn lock(cache: &Path) -> io::Result<File> {
    fs::create_dir_all(cache)?;
    let file = File::create(cache.join("lock"))?;
    file.lock()?;
    Ok(file)
}

fn copy(files: &[Listed], to: &Path) -> io::Result<()> {
    for (name, path) in files {
        let target = to.join(name);
        fs::create_dir_all(target.parent().unwrap_or(to))?;
        fs::copy(path, target)?;
    }
    Ok(())
}

/// Runs the project's own build. Standard output is kept free for the address.
fn build(workspace: &Path) -> Result<(), Error> {
    let mut cargo = Command::new("cargo");
    cargo.args(["xtask", "build"]).current_dir(workspace).stdin(Stdio::null()).stdout(io::stderr());
    // This program runs the manual's examples, which saves compiling another.
    if let Ok(program) = std::env::current_exe() {
        cargo.arg("--program").arg(program);
    }

    let reason = match cargo.status() {
        Ok(status) if status.success() => return Ok(()),
        Ok(_) => "`cargo xtask build` failed as shown above".into(),
        Err(error) => format!("Cargo could not be started ({error})"),
    };
    Err(Error(format!("The page was not built, because {reason}: {}", alternatives())))
}

/// What a user can do who cannot build the page.
fn alternatives() -> String {
    let site = crate::site().map(|address| format!("open {address}, ")).unwrap_or_default();
    format!("{site}use the program of a release archive, or name a built page in {PAGE_VARIABLE}")
}

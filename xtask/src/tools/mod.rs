//! Finds or fetches other programs, in pinned versions.
//!
//! A tool on the search path is used if it has the right version. Otherwise it goes into the user's cache, which
//! all clones share: conda-forge's build, or else its makers', or else one that is compiled here.

pub mod compile;
mod pinned;
mod prebuilt;

use std::env;
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use etcetera::BaseStrategy;

use crate::sh::{self, Result};
pub use pinned::{CARGO_DENY, CARGO_FUZZ, MDBOOK, TRUNK, WASM_BINDGEN};
use prebuilt::Release;

/// Names another folder for the tools.
pub const HOME_VARIABLE: &str = "FAULTLINE_TOOLS";

/// A program in one version.
pub struct Tool {
    name: &'static str,
    version: &'static str,
    is_on_conda_forge: bool,
    release: Option<Release<'static>>,
    /// Compiles it into `bin` below a folder.
    compile: fn(&Tool, &Path) -> Result<()>,
    /// How long that takes on two cores.
    compile_time: &'static str,
}

impl Tool {
    const fn new(name: &'static str, version: &'static str) -> Tool {
        Tool {
            name,
            version,
            is_on_conda_forge: false,
            release: None,
            compile: compile::published,
            compile_time: "several minutes",
        }
    }

    /// The path of the program, which is fetched if it is missing.
    pub fn ensure(&self) -> Result<PathBuf> {
        let Tool { name, version, compile_time, .. } = self;
        if let Some(program) = sh::on_path(name).filter(|program| self.is_at(program)) {
            return Ok(program);
        }

        let folder = Folder::lock(&format!("{name}-{version}"))?;
        let program = folder.program(name);
        if self.is_at(&program) || self.download(&folder) {
            return Ok(program);
        }

        let step = format!(
            "Compiling {name} {version} into {} (once; {compile_time} on two cores)",
            folder.path.display()
        );
        sh::timed(&step, || (self.compile)(self, &folder.path))?;
        Ok(program)
    }

    /// Tries the ready-made builds, and returns whether one of them runs on this machine.
    fn download(&self, folder: &Folder) -> bool {
        let program = folder.program(self.name);
        let attempt = |source: &str, fetch: &dyn Fn() -> Result<()>| {
            let _ = fs::remove_dir_all(&folder.path);
            let step = format!("Downloading {} {} from {source} (once)", self.name, self.version);
            if let Err(sentence) = sh::timed(&step, fetch) {
                println!("    {sentence}");
            }
            self.is_at(&program)
        };

        if let Some(client) = prebuilt::conda_client().filter(|_| self.is_on_conda_forge)
            && attempt("conda-forge", &|| prebuilt::from_conda_forge(&client, self, &folder.path))
        {
            return true;
        }
        self.release
            .as_ref()
            .is_some_and(|release| attempt("its makers", &|| release.install(&program)))
    }

    /// Whether a file is this tool, in exactly this version.
    fn is_at(&self, program: &Path) -> bool {
        let answer = sh::answer(sh::command(program).arg("--version")).unwrap_or_default();
        // mdBook prints `mdbook v0.5.2`.
        answer
            .split_whitespace()
            .nth(1)
            .is_some_and(|word| word.trim_start_matches('v') == self.version)
    }
}

/// The folder of one tool in the cache. Other processes wait for it until this is dropped.
pub struct Folder {
    pub path: PathBuf,
    _lock: File,
}

impl Folder {
    pub fn lock(name: &str) -> Result<Folder> {
        let home = home()?;
        let lock = fs::create_dir_all(&home)
            .and_then(|()| File::create(home.join(format!("{name}.lock"))))
            .and_then(|file| file.lock().map(|()| file))
            .map_err(|error| {
                format!("{}: {error}. Name another folder in {HOME_VARIABLE}.", home.display())
            })?;
        Ok(Folder { path: home.join(name), _lock: lock })
    }

    pub fn program(&self, name: &str) -> PathBuf {
        self.path.join("bin").join(format!("{name}{}", env::consts::EXE_SUFFIX))
    }
}

/// The folder of all tools.
pub fn home() -> Result<PathBuf> {
    if let Some(folder) = env::var_os(HOME_VARIABLE).filter(|folder| !folder.is_empty()) {
        return Ok(sh::root().join(folder));
    }
    let user = etcetera::choose_base_strategy().map_err(|_| {
        format!("There is no home folder for the tools: name a folder in {HOME_VARIABLE}.")
    })?;
    Ok(user.cache_dir().join("faultline/tools"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_release_has_the_version_of_its_tool() {
        for tool in [TRUNK, MDBOOK] {
            assert!(tool.release.unwrap().url.ends_with(tool.version), "{}", tool.name);
        }
    }
}

//! Finds or fetches what the browser tests need: Node, Playwright, a Chromium, a Firefox and PlantUML.
//!
//! Node has to be installed; the others are fetched if they are missing.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::packages;
use crate::sh::{self, Result};

/// The oldest version of Node that the tests support.
pub const NODE: u32 = 26;

/// The name of its program and of Debian's package.
const PLANTUML: &str = "plantuml";

/// Debian's packages that [`playwright`] lacks.
pub fn missing_packages() -> Vec<&'static str> {
    let plantuml = sh::on_path(PLANTUML).is_none().then_some(PLANTUML);
    [CHROMIUM.missing_package(), FIREFOX.missing_package(), plantuml]
        .into_iter()
        .flatten()
        .collect()
}

/// Debian's packages that [`script`] lacks.
pub fn missing_for_scripts() -> Vec<&'static str> {
    Vec::from_iter(CHROMIUM.missing_package())
}

/// Finds or fetches everything, and returns the command that runs the tests.
pub fn playwright() -> Result<Command> {
    let node = ensure_node()?;
    let home = home();
    ensure_packages(&home)?;
    packages::offer(missing_packages());
    if sh::on_path(PLANTUML).is_none() {
        println!("A test of the exports needs `plantuml` on the search path: install PlantUML.");
    }

    let cli = home.join("node_modules/@playwright/test/cli.js");
    let mut playwright = sh::command(&node);
    playwright.arg(&cli).arg("test").current_dir(home);
    for browser in [CHROMIUM, FIREFOX] {
        let program = browser.ensure(&node, &cli)?;
        playwright.env(browser.variable, program.unwrap_or_else(|| "own".into()));
    }
    Ok(playwright)
}

/// The command that runs one of the scripts next to the tests, which control Chromium themselves.
pub fn script(name: &str) -> Result<Command> {
    let node = ensure_node()?;
    let home = home();
    ensure_packages(&home)?;
    packages::offer(missing_for_scripts());
    let mut script = sh::command(&node);
    script.arg(name).current_dir(&home);
    if let Some(program) =
        CHROMIUM.ensure(&node, &home.join("node_modules/@playwright/test/cli.js"))?
    {
        script.env(CHROMIUM.variable, program);
    }
    Ok(script)
}

/// The command that runs a tool of the npm packages, given by its path in `node_modules`.
pub fn npm_tool(path: &str) -> Result<Command> {
    let mut tool = sh::command(ensure_node()?);
    ensure_packages(&home())?;
    tool.arg(home().join("node_modules").join(path));
    Ok(tool)
}

fn home() -> PathBuf {
    sh::root().join("tests/e2e")
}

/// The path of Node; the error says how to install it.
pub fn ensure_node() -> Result<PathBuf> {
    let needed = format!(
        "The browser tests need Node {NODE} or newer, which is not on the search path: install \
         it from https://nodejs.org/ or your system's packages."
    );
    let node = sh::on_path("node").ok_or_else(|| needed.clone())?;
    let version = sh::answer(sh::command(&node).arg("--version")).unwrap_or_default();
    if major(&version) >= Some(NODE) { Ok(node) } else { Err(needed) }
}

/// The major version in `v20.20.2`.
fn major(version: &str) -> Option<u32> {
    version.strip_prefix('v')?.split('.').next()?.parse().ok()
}

/// Installs the packages of the lock file, unless they are installed.
fn ensure_packages(home: &Path) -> Result<()> {
    let changed = |path: &str| home.join(path).metadata().and_then(|it| it.modified()).ok();
    let installed = changed("node_modules/.package-lock.json");
    if installed.is_some() && installed >= changed("package-lock.json") {
        return Ok(());
    }
    sh::say("Fetching the npm packages of the tests (first time only, about 30 seconds)");
    let npm = if cfg!(windows) { "npm.cmd" } else { "npm" };
    let args = ["ci", "--no-audit", "--no-fund", "--ignore-scripts"];
    sh::run(sh::command(npm).args(args).current_dir(home))
}

/// A browser for the tests.
struct Browser {
    /// Its name.
    name: &'static str,
    /// Playwright's name for its own build.
    own: &'static str,
    /// Debian's package.
    package: &'static str,
    /// The environment variable with its path. Users may set it, and the tests read it.
    variable: &'static str,
    /// The names of its program.
    programs: &'static [&'static str],
    /// Its paths on macOS.
    applications: &'static [&'static str],
}

/// The headless shell is preferred: with it, tests take two thirds of the time.
const CHROMIUM: Browser = Browser {
    name: "Chromium",
    own: "chromium",
    package: "chromium-headless-shell",
    variable: "CHROME",
    programs: &[
        "chromium-headless-shell",
        "chromium",
        "chromium-browser",
        "google-chrome",
        "google-chrome-stable",
        "chrome",
    ],
    applications: &[
        "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
        "/Applications/Chromium.app/Contents/MacOS/Chromium",
    ],
};

const FIREFOX: Browser = Browser {
    name: "Firefox",
    own: "firefox",
    package: "firefox-esr",
    variable: "FIREFOX",
    programs: &["firefox-esr", "firefox"],
    applications: &["/Applications/Firefox.app/Contents/MacOS/firefox"],
};

impl Browser {
    /// Its path; it is fetched if it is missing. `None` means the browser that Playwright manages
    /// itself.
    fn ensure(&self, node: &Path, cli: &Path) -> Result<Option<PathBuf>> {
        let Browser { name, own, variable, .. } = self;
        if let Some(found) = self.find() {
            return Ok(Some(found));
        }
        sh::say(&format!("Fetching Playwright's own {name} (first time only, about 1 minute)"));
        let mut install = sh::command(node);
        sh::run(install.arg(cli).args(["install", own])).map_err(|_| {
            format!(
                "The browser tests need {name}, and none could be fetched: install one, or say \
                 where it is in the variable {variable}."
            )
        })?;
        Ok(None)
    }

    fn missing_package(&self) -> Option<&'static str> {
        self.find().is_none().then_some(self.package)
    }

    /// The path of an installed one.
    fn find(&self) -> Option<PathBuf> {
        let configured = env::var_os(self.variable).map(PathBuf::from);
        let named = || self.programs.iter().find_map(|name| sh::on_path(name));
        let applied = || self.applications.iter().map(PathBuf::from).find(|path| path.is_file());
        configured.or_else(named).or_else(applied)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_major_version_of_node_is_parsed() {
        assert_eq!(major("v20.20.2"), Some(20));
        assert_eq!(major(""), None);
    }
}

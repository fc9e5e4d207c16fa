//! Static checks of the project's JavaScript: Biome lints all of it, and `tsc` checks the JSDoc
//! types of all but the tests.
//!
//! A new file is checked wherever it is. A `.mjs` file is typed for Node, and a `.js` file for the
//! browser.

use std::fs;
use std::path::Path;

use crate::browser;
use crate::sh::{self, Result};

/// The files that predate these checks, one path per line.
const UNCHECKED: &str = include_str!("../unchecked-javascript.txt");

/// Folders of generated or third-party files.
const IGNORED_FOLDERS: [&str; 6] =
    [".git", "dist", "node_modules", "playwright-report", "target", "test-results"];

/// For each file extension, the arguments of `tsc` that declare the globals of its environment.
const ENVIRONMENTS: [(&str, &[&str]); 2] = [
    (".js", &["--lib", "es2023,dom,dom.iterable", "--module", "preserve"]),
    (".mjs", &["--lib", "es2023", "--module", "nodenext", "--types", "node"]),
];

/// Lints the files with Biome's recommended rules. Warnings are errors.
pub fn lint() -> Result<()> {
    let mut biome = browser::npm_tool("@biomejs/biome/bin/biome")?;
    biome.args(["lint", "--error-on-warnings"]);
    sh::run(biome.args(checked_files(&sh::root())?))
}

/// Checks the types of the files that are not tests.
pub fn check_types() -> Result<()> {
    let files = checked_files(&sh::root())?;
    for (extension, environment) in ENVIRONMENTS {
        let is_source = |file: &&String| file.ends_with(extension) && !file.starts_with("tests/");
        let sources: Vec<&String> = files.iter().filter(is_source).collect();
        if !sources.is_empty() {
            let mut tsc = browser::npm_tool("typescript/bin/tsc")?;
            tsc.args(["--allowJs", "--checkJs", "--strict", "--noEmit", "--skipLibCheck"]);
            tsc.args(["--target", "es2023", "--typeRoots", "tests/e2e/node_modules/@types"]);
            sh::run(tsc.args(environment).args(sources))?;
        }
    }
    Ok(())
}

/// The JavaScript files below `root` that are checked, as sorted relative paths.
fn checked_files(root: &Path) -> Result<Vec<String>> {
    let (mut files, mut folders) = (Vec::new(), vec![String::new()]);
    while let Some(folder) = folders.pop() {
        let unreadable = |error| format!("{}: {error}.", root.join(&folder).display());
        for entry in fs::read_dir(root.join(&folder)).map_err(unreadable)? {
            let entry = entry.map_err(unreadable)?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if entry.file_type().map_err(unreadable)?.is_dir() {
                if !IGNORED_FOLDERS.contains(&name.as_str()) {
                    folders.push(format!("{folder}{name}/"));
                }
            } else if ENVIRONMENTS.iter().any(|(extension, _)| name.ends_with(extension)) {
                files.push(format!("{folder}{name}"));
            }
        }
    }
    files.retain(|file| !UNCHECKED.lines().any(|line| line == file));
    files.sort();
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_files_are_checked_wherever_they_are() {
        let root = tempfile::tempdir().unwrap();
        let new = ["src/deep/new.js", "static/new.js", "tests/e2e/new.spec.mjs"];
        let skipped = ["static/boot.js", "static/a.json", "tests/e2e/node_modules/a/b.js"];
        for file in new.iter().chain(&skipped).map(|file| root.path().join(file)) {
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(file, "").unwrap();
        }
        assert_eq!(checked_files(root.path()).unwrap(), new);
    }

    /// Otherwise a new file could inherit the exemption of a deleted one.
    #[test]
    fn every_unchecked_file_exists() {
        for file in UNCHECKED.lines().filter(|line| !line.starts_with('#')) {
            assert!(sh::root().join(file).is_file(), "{file} is gone: remove it from the list");
        }
    }
}

//! Builds the page with a pattern from outside the project.

use std::env;
use std::path::{Path, PathBuf};

use crate::browser;
use crate::sh::{self, Result};

/// Names the source file of the pattern to `src/patterns/catalogue/build.rs`, and to [`document`].
const VARIABLE: &str = "FAULTLINE_PATTERN";

const EXAMPLE: &str = "examples/own-pattern";

/// Runs a command of this tool that builds the page, with the pattern in a file.
pub fn build_with(file: &Path, args: &[&str]) -> Result<()> {
    let file = std::path::absolute(file).map_err(sh::error_at(file))?;
    // A mistake is reported now, and not after minutes of compiling.
    document_of(&file)?;
    sh::run(sh::command(sh::xtask()?).args(args).env(VARIABLE, file))
}

/// The id and the documentation of the pattern that the page is being built with, if there is one.
pub fn document() -> Result<Option<(String, String)>> {
    env::var_os(VARIABLE).map(|file| document_of(&PathBuf::from(file))).transpose()
}

/// The folder of that pattern.
pub fn folder() -> Option<PathBuf> {
    Some(Path::new(&env::var_os(VARIABLE)?).parent()?.into())
}

fn document_of(file: &Path) -> Result<(String, String)> {
    let source = sh::read(file)?;
    let id = source.lines().find_map(|line| line.trim().strip_prefix("id: \"")?.split('"').next());
    let id = id.ok_or_else(|| format!("{} declares no pattern with an `id`.", file.display()))?;
    Ok((id.into(), sh::read(&file.with_file_name("doc.md"))?))
}

/// Builds the page with the example's pattern, and opens that in a browser.
pub fn check_page() -> Result<()> {
    build_with(&sh::root().join(EXAMPLE).join("src/pattern/mod.rs"), &["build", "--page-only"])?;
    sh::run(&mut browser::script("own-pattern.mjs")?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_has_an_id_and_a_document_beside_it() {
        let folder = sh::root().join(EXAMPLE).join("src/pattern");
        let (id, document) = document_of(&folder.join("mod.rs")).unwrap();
        assert!(id == "token-ring" && document.starts_with("# What it is"), "{id}");
        assert!(document_of(&folder.join("view.rs")).unwrap_err().contains("declares no pattern"));
        assert!(document_of(&folder.join("missing.rs")).unwrap_err().contains("missing.rs"));
    }
}

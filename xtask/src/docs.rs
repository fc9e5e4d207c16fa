//! Concatenates the patterns' documentation and the facts of their notes into one file, which the page fetches after its start.
//!
//! Trunk runs this with every build; the command is in `Trunk.toml`. `src/page/core/docs.rs`
//! reads the file.

use std::fs;
use std::path::{Path, PathBuf};

use crate::own_pattern;
use crate::sh::{self, Result};

/// The name of the file, which is next to the page.
const FILE: &str = "docs.md";

/// The folders that have a folder with a `doc.md` for each entry of the catalogue.
pub const FOLDERS: [&str; 2] = ["src/patterns", "src/design/gallery"];

/// Writes the file to the folder in which Trunk builds the page.
pub fn collect(folder: &Path) -> Result<()> {
    let mut whole = built_in()?;
    if let Some((id, document)) = own_pattern::document()? {
        whole += &format!("%% {id}\n{document}");
        whole += &own_pattern::folder().map(|it| facts(&id, &it)).unwrap_or_default();
    }
    sh::write(&folder.join(FILE), whole)
}

/// The documents of the whole catalogue.
fn built_in() -> Result<String> {
    FOLDERS.iter().map(|folder| concatenate(&sh::root().join(folder))).collect()
}

/// The documents in a folder of patterns, each after a line with the pattern's id.
fn concatenate(patterns: &Path) -> Result<String> {
    let unreadable = |error| format!("{}: {error}.", patterns.display());
    let entries = fs::read_dir(patterns).map_err(unreadable)?;
    let mut folders: Vec<PathBuf> = entries.filter_map(|it| Some(it.ok()?.path())).collect();
    folders.sort();
    let mut whole = String::new();
    for folder in folders {
        let file = folder.join("doc.md");
        if let (Some(name), true) = (folder.file_name(), file.is_file()) {
            let id = name.to_string_lossy().replace('_', "-");
            whole += &format!("%% {id}\n{}", sh::read(&file)?);
            whole += &facts(&id, &folder);
        }
    }
    Ok(whole)
}

/// The facts of a pattern's notes, if it has any. Of a note only its time is kept, because the page has the rest.
fn facts(id: &str, folder: &Path) -> String {
    let Ok(text) = fs::read_to_string(folder.join("notes.txt")) else { return String::new() };
    let lines = text.lines().filter(|line| !line.is_empty()).map(|line| {
        let time = line.split_once(" note ").filter(|_| line.starts_with("at "));
        time.map_or(line, |it| it.0)
    });
    format!("%% {id} facts\n{}\n", lines.collect::<Vec<_>>().join("\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_document_follows_the_id_of_its_pattern() {
        let whole = built_in().unwrap();
        assert!(whole.starts_with("%% "), "{whole}");
        for id in ["raft", "two-phase-commit", "design", "github-2018"] {
            assert!(whole.contains(&format!("\n%% {id}\n# What it is\n")), "{id}");
            assert!(whole.contains(&format!("\n%% {id} facts\ntitle ")), "{id}");
        }
    }
}

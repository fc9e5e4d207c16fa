//! Concatenates the patterns' documentation and the facts of their notes into one file, which the page fetches after its start.
//!
//! Trunk runs this with every build; the command is in `Trunk.toml`. `src/page/core/docs.rs`
//! reads the file.

use std::fs;
use std::path::{Path, PathBuf};

use crate::own_pattern;
use crate::sh::{self, Result};

/// The name of the file, which is next to the page.
pub const FILE: &str = "docs.md";

/// Writes the file to the folder in which Trunk builds the page.
pub fn collect(folder: &Path) -> Result<()> {
    let mut whole = built_in()?;
    if let Some((id, document)) = own_pattern::document()? {
        whole += &format!("%% {id}\n{document}");
        whole += &own_pattern::folder().map(|it| facts(&id, &it)).unwrap_or_default();
    }
    sh::write(&folder.join(FILE), whole)
}

/// The folder with the `doc.md` of each entry of the catalogue.
pub fn folders() -> Result<Vec<PathBuf>> {
    let mut parents = sh::subfolders(&sh::root().join("src/patterns"))?;
    parents.push(sh::root().join("src/designs/design/gallery"));

    let mut folders = Vec::new();
    for parent in parents {
        folders.extend(sh::subfolders(&parent)?);
    }
    folders.retain(|folder| folder.join("doc.md").is_file());
    Ok(folders)
}

/// The id of the pattern in a folder.
pub fn id(folder: &Path) -> String {
    folder.file_name().unwrap_or_default().to_string_lossy().replace('_', "-")
}

/// The documents of the whole catalogue, each after a line with its pattern's id.
fn built_in() -> Result<String> {
    let mut whole = String::new();
    for folder in folders()? {
        let id = id(&folder);
        whole += &format!("%% {id}\n{}", sh::read(&folder.join("doc.md"))?);
        whole += &facts(&id, &folder);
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

//! Remembers which parts of the soak have passed, so that an interrupted soak can resume.
//!
//! The file's first line is the hash of the Git tree that was tested, and each further line names a part. A result says
//! nothing about other code, so it counts only for that tree.

use std::path::PathBuf;

use crate::sh::{self, Result};

/// The parts that have passed on one tree.
pub struct Progress {
    file: PathBuf,
    tree: String,
    passed: Vec<String>,
}

impl Progress {
    /// That of the checkout; `None` if it has uncommitted changes, or is no Git repository.
    pub fn of_checkout() -> Option<Progress> {
        Some(Progress::read(sh::target().join("soak-progress.txt"), committed_tree()?))
    }

    fn read(file: PathBuf, tree: String) -> Progress {
        let text = sh::read(&file).unwrap_or_default();
        let mut lines = text.lines();
        let is_current = lines.next() == Some(&tree);
        let passed = if is_current { lines.map(String::from).collect() } else { Vec::new() };
        Progress { file, tree, passed }
    }

    /// Whether the checkout still has its tree.
    pub fn is_current(&self) -> bool {
        committed_tree().as_ref() == Some(&self.tree)
    }

    /// Whether the last run of a part has passed.
    pub fn has_passed(&self, part: &str) -> bool {
        self.passed.iter().any(|name| name == part)
    }

    /// Stores the result of a part.
    pub fn record(&mut self, part: &str, has_passed: bool) -> Result<()> {
        self.passed.retain(|name| name != part);
        self.passed.extend(has_passed.then(|| part.into()));
        sh::write(&self.file, format!("{}\n{}", self.tree, self.passed.join("\n")))
    }
}

fn committed_tree() -> Option<String> {
    let git = |args: [&str; 2]| sh::answer(sh::command("git").args(args));
    let is_clean = git(["status", "--porcelain"])?.is_empty();
    git(["rev-parse", "HEAD^{tree}"]).filter(|_| is_clean)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pass_counts_until_the_part_fails_or_the_code_changes() {
        let folder = sh::temporary_folder().unwrap();
        let of = |tree: &str| Progress::read(folder.path().join("progress"), tree.into());

        of("one").record("fuzz", true).unwrap();
        of("one").record("git", true).unwrap();
        of("one").record("git", false).unwrap();

        assert!(of("one").has_passed("fuzz"));
        assert!(!of("one").has_passed("git"));
        assert!(!of("two").has_passed("fuzz"));
    }
}

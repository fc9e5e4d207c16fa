//! Reads a file as it was before the change, or as it is now. Errors quote what they read and end up in public
//! comments, so neither a symbolic link nor an include leads out of the repository.

use std::collections::BTreeSet;
use std::path::{Component, Path};
use std::{fs, io};

use super::git::Repository;
use crate::document::{BYTES, LIMIT};
use crate::files;

/// The bytes of a file, or why it cannot be read.
type Bytes = Result<Vec<u8>, String>;

/// The files on one side of the change.
#[derive(Clone, Copy)]
pub enum Tree {
    Base,
    Working,
}

impl Tree {
    /// A regular file, if the tree has it. The error is that of git.
    pub fn read(self, repository: &Repository, path: &str) -> Result<Option<Bytes>, String> {
        Ok(match (self, repository.files.get(path)) {
            (Tree::Base, None) => None,
            (Tree::Base, Some(blob)) if blob.size > BYTES => {
                Some(Err(format!("{path} is longer than {LIMIT}")))
            }
            (Tree::Base, Some(blob)) => Some(Ok(repository.read(blob)?)),
            (Tree::Working, _) => {
                let file = repository.root.join(path);
                let is_regular = fs::symlink_metadata(&file).is_ok_and(|entry| entry.is_file());
                let is_behind_link =
                    file.canonicalize().is_ok_and(|real| real.parent() != file.parent());
                (is_regular && !is_behind_link)
                    .then(|| files::read_bytes(&file.to_string_lossy(), &mut io::empty(), BYTES))
            }
        })
    }

    /// The text of an included file. It is in the base or among the `changed` ones, so git does not ignore it.
    pub fn included(
        self,
        repository: &Repository,
        changed: &BTreeSet<String>,
        file: &Path,
    ) -> Result<String, String> {
        let missing = || format!("the repository has no file {}", file.display());
        let is_known =
            |path: &String| repository.files.contains_key(path) || changed.contains(path);
        let path = normalised(file).filter(is_known).ok_or_else(missing)?;
        let bytes = self.read(repository, &path)?.ok_or_else(missing)??;
        files::decode(&path, &bytes, BYTES, LIMIT)
    }
}

/// A path as git writes it; `None` if it leaves the repository.
fn normalised(path: &Path) -> Option<String> {
    let mut names = Vec::new();
    for component in path.components() {
        match component {
            Component::Normal(name) => names.push(name.to_str()?),
            Component::ParentDir => _ = names.pop()?,
            Component::CurDir => {}
            Component::RootDir | Component::Prefix(_) => return None,
        }
    }
    Some(names.join("/"))
}

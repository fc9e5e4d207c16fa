//! Reads a file as it was before the change, or as it is now. Errors quote what they read and end up in public
//! comments, so neither a symbolic link nor an include leads out of the repository.

use std::path::Path;
use std::{fs, io};

use super::git::{Repository, normalised};
use crate::document::{BYTES, LIMIT};
use crate::files;

/// The bytes of a file, or why it cannot be read.
pub type Bytes = Result<Vec<u8>, String>;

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
                if is_regular && !is_behind_link {
                    Some(files::read_bytes(&file.to_string_lossy(), &mut io::empty(), BYTES))
                } else if repository.changed.contains(path) {
                    None
                } else {
                    // A sparse checkout leaves out files without deleting them.
                    Tree::Base.read(repository, path)?
                }
            }
        })
    }

    /// The text of an included file. It is in the base or among the changed ones, so git does not ignore it.
    pub fn included(self, repository: &Repository, file: &Path) -> Result<String, String> {
        let missing = || {
            let file = file.display();
            format!(
                "the repository has no file {file} (ignored files, links and submodules are not read)"
            )
        };
        let is_known = |path: &String| {
            repository.files.contains_key(path) || repository.changed.contains(path)
        };
        let path = normalised(file).filter(is_known).ok_or_else(missing)?;
        let bytes = self.read(repository, &path)?.ok_or_else(missing)??;
        files::decode(&path, &bytes, BYTES, LIMIT)
    }
}

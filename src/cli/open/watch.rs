//! Watches a scenario file.
//!
//! The file is read by its path and compared by content. Unlike notifications of the file system,
//! that works for editors that save by renaming, for symbolic links and on network drives.

use std::fs::{self, File};
use std::io::{Read, Write};
use std::path::Path;

use crate::Error;

/// How much of the file is compared: more than a scenario may have.
const COMPARED_BYTES: u64 = 1 << 20;

/// What the page is told about the file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FileState {
    /// The link to its last valid content.
    pub link: Option<String>,
    /// Why its current content is invalid.
    pub error: Option<String>,
}

/// A watched file.
pub struct Watcher<'a> {
    path: &'a Path,
    link: &'a mut dyn FnMut() -> Result<String, String>,
    state: FileState,
    /// Its content at the last poll; `None` if it could not be read.
    content: Option<Vec<u8>>,
    /// Whether that content has yet to be loaded.
    changed: bool,
}

impl<'a> Watcher<'a> {
    /// Fails unless the path names a regular file.
    pub fn new(
        path: &'a Path,
        link: &'a mut dyn FnMut() -> Result<String, String>,
    ) -> Result<Self, Error> {
        let name = path.display();
        let metadata = fs::metadata(path)
            .map_err(|error| Error(format!("{name} cannot be opened: {error}")))?;
        if !metadata.is_file() {
            return Err(Error(format!("{name} is not a regular file, so it cannot be watched")));
        }
        Ok(Watcher { path, link, state: FileState::default(), content: read(path), changed: false })
    }

    /// Loads the file, and prints its error if it has one.
    pub fn load(&mut self, err: &mut dyn Write) -> FileState {
        match (self.link)() {
            Ok(link) => self.state = FileState { link: Some(link), error: None },
            Err(sentence) => {
                let _ = writeln!(err, "{sentence}");
                self.state.error = Some(sentence);
            }
        }
        self.state.clone()
    }

    /// The new state, once the file has changed and then stayed the same for two polls. So a file
    /// that is missing or half written while it is saved causes no error.
    pub fn poll(&mut self, err: &mut dyn Write) -> Option<FileState> {
        let content = read(self.path);
        if content != self.content {
            (self.content, self.changed) = (content, true);
            return None;
        }
        if !std::mem::take(&mut self.changed) {
            return None;
        }
        let state = self.load(err);
        if state.error.is_none() {
            let _ = writeln!(err, "Reloaded {}.", self.path.display());
        }
        Some(state)
    }
}

fn read(path: &Path) -> Option<Vec<u8>> {
    let mut content = Vec::new();
    File::open(path).ok()?.take(COMPARED_BYTES).read_to_end(&mut content).ok()?;
    Some(content)
}

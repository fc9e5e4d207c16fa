//! Commands for saved work and files.

use crate::storage::entry::{Entry, Saving};

/// What a user does with saved scenarios and files.
#[derive(Clone, Debug, PartialEq)]
pub enum StorageCommand {
    /// Opens or closes the list of recent scenarios.
    Recent(bool),
    /// Shows older scenarios in that list too.
    Older,
    /// Opens what is saved under a key.
    Open(String),
    /// Downloads a saved value as it is.
    DownloadValue(Entry),
    /// Removes an entry, or puts it back.
    Remove(Entry),
    /// Starts editing the title of the scenario saved under a key.
    EditTitle(String),
    /// Renames the scenario saved under a key.
    Rename(String, String),
    /// The stored scenarios have changed, perhaps in another tab.
    Changed,
    /// Opens the browser's file dialog.
    ChooseFile,
    /// Downloads the scenario.
    Download,
    /// Downloads all saved scenarios and drafts.
    DownloadAll,
    /// Whether a file is being dragged over the page.
    Dragged(bool),
    /// Opens what this tab showed when it was left by the browser's buttons, or by opening something
    /// else.
    Return(String),
    /// Opens the text of a file with this name; or reports why it could not be read.
    OpenFile(String, Result<String, String>),
    /// Opens a pasted scenario, link or saved value.
    Paste(String),
    /// The page may be closed.
    Leave,
    /// Saves the shown scenario, if the user has changed it.
    Save,
    /// Saves it in any case, because it cannot be opened again from anywhere else.
    Keep,
    /// Tries again to store what the browser has refused.
    Retry,
    /// The browser has said whether its storage is persistent.
    Persistent(bool),
    /// Saves the last cursor position of a scenario that was closed, unless another tab has changed
    /// the stored value.
    SaveLeft(Entry, Saving),
    /// Carries out a command that depends on what the browser has stored, which is the first field.
    Stored(Vec<Entry>, Box<StorageCommand>),
    /// The browser has stored a value, or refused to.
    Saved(Saving, bool),
}

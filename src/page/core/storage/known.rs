//! What the page knows of its saved scenarios. [`crate::storage::update`] uses it.

use super::entry::{Documents, Entry, Saving};
use super::recent::Recent;

/// The state of saving.
#[derive(Default)]
pub struct SavedWork {
    /// For each document that has been open, its saved value as this tab last read or wrote it.
    pub(super) entries: Vec<(Documents, Entry)>,
    /// The work that the browser has refused to store.
    pub(super) unsaved: Vec<Unsaved>,
    /// Whether the browser asks before the page is closed.
    pub(super) asks: bool,
    /// Whether the browser has granted persistent storage; `None` until it has answered.
    pub(super) is_persistent: Option<bool>,
    /// The list of recent scenarios, while it is open.
    pub(super) recent: Option<Recent>,
    /// Whether a file is being dragged over the page.
    pub(super) dragged: bool,
}

/// A scenario or a draft that is only in memory.
pub(super) struct Unsaved {
    /// The write to repeat.
    pub saving: Saving,
    /// The older version that is stored under its key.
    pub replaces: Option<String>,
    pub is_downloaded: bool,
}

impl SavedWork {
    /// Whether the latest value of a key is only in memory.
    pub fn is_unsaved(&self, key: &str) -> bool {
        self.unsaved.iter().any(|unsaved| unsaved.saving.entry.key == key)
    }

    /// Notes that the user has a file with the value of a key.
    pub(super) fn mark_downloaded(&mut self, key: &str) {
        for unsaved in &mut self.unsaved {
            unsaved.is_downloaded |= unsaved.saving.entry.key == key;
        }
    }

    pub(super) fn take_unsaved(&mut self, key: &str) -> Option<Unsaved> {
        let index = self.unsaved.iter().position(|unsaved| unsaved.saving.entry.key == key)?;
        Some(self.unsaved.remove(index))
    }

    pub fn recent(&self) -> Option<&Recent> {
        self.recent.as_ref()
    }

    /// Whether the browser is known to be free to delete what is saved.
    pub fn may_be_evicted(&self) -> bool {
        self.is_persistent == Some(false)
    }

    pub fn is_dragged_over(&self) -> bool {
        self.dragged
    }

    /// Closes the list of recent scenarios; false if it was not open.
    pub(crate) fn close_recent(&mut self) -> bool {
        self.recent.take().is_some()
    }

    /// The saved value of these documents.
    pub fn of(&self, documents: Documents) -> Option<&Entry> {
        self.entries.iter().find(|it| it.0 == documents).map(|it| &it.1)
    }

    /// Remembers the saved value of these documents. It replaces whatever was known under its key.
    pub fn know(&mut self, documents: Documents, entry: Entry) {
        self.entries.retain(|it| it.0 != documents && it.1.key != entry.key);
        self.entries.push((documents, entry));
    }
}

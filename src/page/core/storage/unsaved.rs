//! Work that the browser has refused to store.
//!
//! It stays in memory, where all commands find it as if it were stored: it is listed, and can be opened and downloaded.
//! Each command that reads the storage tries to store it again. Until that succeeds or the work is downloaded, the
//! toolbar says so, and the browser asks before the page is closed.

use crate::command::Command;
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::{Notice, Topic};
use crate::storage::command::StorageCommand;
use crate::storage::entry::{self, Entry, Saving};
use crate::storage::known::Unsaved;

const REFUSED: &str = "This browser does not save your work, or its storage is full: download what you want to keep, \
                       or remove recent scenarios.";

impl Model {
    /// Whether closing the page would lose work.
    pub fn has_unsaved_work(&self) -> bool {
        self.saved.unsaved.iter().any(|unsaved| !unsaved.is_downloaded)
            || self.editor.has_oversized_draft()
    }

    /// Makes the browser ask before the page is closed, or stop asking; true if that is a change.
    pub(crate) fn guard_unsaved_work(&mut self) -> bool {
        let asks = self.has_unsaved_work();
        let is_change = std::mem::replace(&mut self.saved.asks, asks) != asks;
        if is_change {
            self.emit(Effect::AskBeforeLeaving(asks));
        }
        is_change
    }

    /// What would be stored if the browser had refused nothing.
    pub(super) fn with_unsaved(&mut self, mut stored: Vec<Entry>) -> Vec<Entry> {
        for Unsaved { saving, replaces, .. } in &mut self.saved.unsaved {
            // If another tab has written to its key meanwhile, that tab keeps the key.
            let current = entry::find(&stored, &saving.entry.key);
            if current.is_some() && current != replaces.as_deref() {
                let key = self.browser.new_key();
                for (_, known) in &mut self.saved.entries {
                    if known.key == saving.entry.key {
                        known.key.clone_from(&key);
                    }
                }
                saving.entry.key = key;
                *replaces = None;
            }

            stored.retain(|entry| {
                entry.key != saving.entry.key && Some(&entry.key) != saving.in_place_of.as_ref()
            });
            stored.push(saving.entry.clone());
        }
        stored
    }

    pub(super) fn retry_unsaved(&mut self) {
        let writes = self.saved.unsaved.iter().map(|unsaved| Effect::Save(unsaved.saving.clone()));
        self.effects.extend(writes);
    }

    /// Deletes the value of a key, whether it is stored or only in memory.
    pub(crate) fn remove_stored(&mut self, key: String) {
        self.forget_unsaved(&key);
        self.emit(Effect::RemoveStored(key));
    }

    /// Drops what is in memory under a key, and the stored value that it was to replace.
    fn forget_unsaved(&mut self, key: &str) {
        let Some(unsaved) = self.saved.take_unsaved(key) else { return };
        self.effects.extend(unsaved.saving.in_place_of.map(Effect::RemoveStored));
        if self.saved.unsaved.is_empty() {
            self.notices.withdraw(|notice| notice.topic == Some(Topic::RefusedWork));
        }
    }

    /// The browser has stored a value or refused to; true if the page has to be rendered.
    pub(super) fn was_saved(&mut self, saving: Saving, is_stored: bool) -> bool {
        let Saving { entry, of, in_place_of, is_work } = saving.clone();
        let unsaved_before = self.saved.unsaved.len();
        if is_stored {
            self.forget_unsaved(&entry.key);
            in_place_of.iter().for_each(|key| self.forget_unsaved(key));
        } else if is_work {
            self.hold(saving);
        } else {
            // Nothing is lost. Without documents it is a command of the list, which has to say that it has failed.
            if of.is_none() {
                self.refuse(Some("The browser’s storage is full".into()));
            }
            return true;
        }

        let key = entry.key.clone();
        if let Some(documents) = of {
            self.saved.know(documents, entry);
            // The speed may have been chosen before the scenario had a key.
            if self.playback.is_speed_chosen() {
                self.remember_speed();
            }
        }
        if self.saved.of(self.documents()).is_some_and(|shown| shown.key == key) {
            self.remember_tab();
        }
        self.saved.unsaved.len() != unsaved_before
    }

    /// Keeps a refused value in memory, in place of its earlier version. Each work is reported once.
    fn hold(&mut self, saving: Saving) {
        let key = &saving.entry.key;
        let earlier = self.saved.take_unsaved(key);
        let earlier = earlier.or_else(|| self.saved.take_unsaved(saving.in_place_of.as_ref()?));

        // By the time of the next attempt, the value may be open as another document.
        let mut retry = Saving { of: None, ..saving.clone() };
        let unsaved = if let Some(earlier) = earlier {
            let is_downloaded = earlier.is_downloaded && earlier.saving.entry == saving.entry;
            retry.in_place_of = earlier.saving.in_place_of;
            Unsaved { saving: retry, replaces: earlier.replaces, is_downloaded }
        } else {
            let download = if saving.of.is_some() {
                StorageCommand::Download
            } else {
                StorageCommand::DownloadAll
            };
            let action = Some(("Download", Command::Storage(download)));
            self.notify(Notice {
                action,
                topic: Some(Topic::RefusedWork),
                ..Notice::alert(REFUSED)
            });

            let known = self.saved.entries.iter().find(|(_, known)| known.key == *key);
            let replaces = known.map(|(_, known)| known.value.clone());
            Unsaved { saving: retry, replaces, is_downloaded: false }
        };
        self.saved.unsaved.push(unsaved);
    }
}

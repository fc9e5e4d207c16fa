//! Saves scenarios: each change is stored in the browser at once, and opening a scenario never
//! loses the previous one.
//!
//! Each changed document has its own key. Unchanged stories and links are not saved, because they
//! can be opened again. What this tab shows, changed or not, is stored for a reload.
//!
//! **Two tabs never overwrite each other's work.** Commands that depend on stored values first read
//! them with [`Effect::ReadStored`]. A value is overwritten only if it is still what this page read
//! or wrote last. Otherwise the scenario gets a new key, so that both versions are saved.

use crate::command::{Command, Edit};
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::Notice;
use crate::share::link::Opened;
use crate::startup;
use crate::startup::update::{entry_of_tab, from_tab};
use crate::storage::command::StorageCommand;
use crate::storage::entry::{self, Documents, Entry, Saving};
use crate::storage::recent::{NAME, Recent, title_button};
use crate::storage::saved::SavedScenario;
use crate::storage::{convert, file, format, import};
use compare::Side;
use kernel::time::Time;

/// The error message if a stored value has been deleted.
const GONE: &str = "This scenario is no longer saved";

impl Model {
    /// Carries out a command for saved scenarios; true if the page has to be rendered.
    pub fn execute_storage(&mut self, command: StorageCommand) -> bool {
        match command {
            StorageCommand::Recent(false) => self.saved.recent = None,
            StorageCommand::Older => {
                self.saved.recent.iter_mut().for_each(|it| it.further += 1);
                self.emit(Effect::ReadStored(StorageCommand::Changed));
                self.emit(Effect::Frame);
                return false;
            }
            StorageCommand::EditTitle(key) => {
                let Some(recent) = &mut self.saved.recent else { return false };
                let before = std::mem::replace(&mut recent.renaming, key);
                let focus = match (&recent.renaming, before) {
                    (None, Some(before)) => title_button(&before).into(),
                    _ => NAME.into(),
                };
                self.emit(Effect::Focus(focus));
            }
            StorageCommand::DownloadValue(entry) => {
                let name = file_name(entry.scenario().as_ref().map_or("kept", |it| &it.title));
                let readable = entry.scenario().and_then(|_| format::decode(&entry.value));
                self.emit(Effect::Download(
                    name,
                    readable.map_or(entry.value, |it| file::write(&it)),
                ));
                return false;
            }
            StorageCommand::ChooseFile => {
                self.emit(Effect::ChooseFile);
                return false;
            }
            StorageCommand::Download => {
                let name = file_name(&self.panes.active().session.document().title);
                self.emit(Effect::Download(name, file::write(&self.as_saved(0))));
                self.emit(Effect::AskBeforeLeaving(false));
                return false;
            }
            StorageCommand::Dragged(dragged) => {
                return std::mem::replace(&mut self.saved.dragged, dragged) != dragged;
            }
            StorageCommand::OpenFile(name, text) => {
                self.saved.dragged = false;
                match text.and_then(|text| Ok((import::open(&text)?, text))) {
                    Ok((opened, text)) => {
                        self.open_given(opened);
                        // Somebody may have sent the file back, with comments and a review.
                        self.panes.active_mut().receive(None);
                        self.show_linked_recap(&text);
                    }
                    Err(reason) => {
                        self.open_or_report(Err(format!("“{name}” cannot be opened: {reason}")));
                    }
                }
            }
            StorageCommand::Paste(text) if self.designs() && self.importing.is_none() => {
                self.offer_pasted(text)
            }
            StorageCommand::Paste(text) => self.open_or_report(import::open(&text)),
            StorageCommand::Leave => {
                self.remember_tab();
                return false;
            }
            StorageCommand::Stored(stored, command) => {
                return self.execute_with_stored(entry::saved(stored), *command);
            }
            StorageCommand::Saved(saving, stored) => return self.was_saved(saving, stored),
            StorageCommand::Changed if self.saved.recent.is_none() => return false,
            command => {
                self.emit(Effect::ReadStored(command));
                return false;
            }
        }
        true
    }

    /// Carries out a command that depends on the saved scenarios, which are sorted with the latest
    /// first; true if the page has to be rendered.
    fn execute_with_stored(&mut self, saved: Vec<Entry>, command: StorageCommand) -> bool {
        let find = |key: &str| saved.iter().find(|it| it.key == key);
        match command {
            StorageCommand::Recent(_) => {
                self.close_menu();
                self.set_playing(false);
                let mut recent = Recent::default();
                recent.renew(saved, self.browser.now_ms());
                self.saved.recent = Some(recent);
                self.emit(Effect::Frame);
            }
            StorageCommand::Changed => {
                let now_ms = self.browser.now_ms();
                self.saved.recent.iter_mut().for_each(|it| it.renew(saved.clone(), now_ms));
            }
            StorageCommand::Open(key) => {
                self.saved.recent = None;
                match find(&key).map(|entry| startup::from_entry(entry.clone())) {
                    Some(Ok(startup)) => {
                        self.push_history();
                        self.replace_scenario(startup);
                        // If it crashes again, it is marked again.
                        if find(&key).is_some_and(Entry::has_crashed) {
                            self.save_work();
                        }
                    }
                    Some(Err(sentence)) => {
                        self.notify(Notice::alert(format!("It cannot be opened: {sentence}")));
                    }
                    None => self.notify(Notice::alert(GONE)),
                }
            }
            StorageCommand::Return(text) => {
                if self.return_below_gallery(&text) {
                    return true;
                }
                let shown = entry_of_tab(&text).and_then(|tab| from_tab(tab, &saved));
                let Some(startup) = shown else { return false };
                self.replace_scenario(startup);
            }
            StorageCommand::Remove(entry) => {
                self.refuse(None);
                self.emit(match find(&entry.key) {
                    Some(_) => Effect::RemoveStored(entry.key),
                    None => Effect::Save(Saving { entry, of: None, in_place_of: None }),
                });
                self.emit(Effect::ReadStored(StorageCommand::Changed));
            }
            StorageCommand::Rename(key, title) => {
                // A field that is closed by a key loses the focus afterwards, which sends the
                // command again.
                let renaming = self.saved.recent.as_mut().and_then(|it| it.renaming.take());
                if renaming.as_ref() != Some(&key) {
                    return false;
                }
                let renamed = self.rename(&key, find(&key), &title);
                self.refuse(renamed.err());
                self.emit(Effect::ReadStored(StorageCommand::Changed));
                self.emit(Effect::Focus(title_button(&key).into()));
            }
            StorageCommand::Save => self.save(&saved),
            StorageCommand::SaveLeft(known, saving) => {
                let Some(stored) = find(&known.key) else { return false };
                // Another tab may have changed it.
                if *stored == known {
                    self.emit(Effect::Save(saving));
                }
            }
            // These do not depend on stored values.
            _ => return false,
        }
        true
    }

    /// Asks for the shown scenario to be saved.
    pub fn save_work(&mut self) {
        self.emit(Effect::ReadStored(StorageCommand::Save));
    }

    /// Closes the shown documents: if they are saved, stores the cursor's position.
    pub fn leave(&mut self) {
        let documents = self.documents();
        let Some(known) = self.saved.of(documents).cloned() else { return };
        let value = format::encode(&self.as_saved(known.edited_ms()));
        let entry = Entry { value, key: known.key.clone() };
        let saving = Saving { entry, of: Some(documents), in_place_of: None };
        self.emit(Effect::ReadStored(StorageCommand::SaveLeft(known, saving)));
    }

    /// The documents in the panes.
    pub fn documents(&self) -> Documents {
        let panes = [self.panes.on(Side::A), self.own_right_pane()];
        let [left, right] = panes.map(|pane| Some(pane?.session.document_id()));
        (left.unwrap_or_default(), right)
    }

    /// Lets the browser's button Back return to what is open now, because something else is opened.
    pub fn push_history(&mut self) {
        self.remember_tab();
        self.emit(Effect::PushHistory);
    }

    /// Stores what this tab shows, for a reload and for the browser's buttons.
    pub fn remember_tab(&mut self) {
        let key = self.saved.of(self.documents()).map_or("", |it| it.key.as_str());
        let shown = self.as_saved(0);
        self.emit(Effect::RememberTab(format!("{key}\n{}", format::encode(&shown))));
        self.emit(Effect::Showing(file::write(&shown)));
    }

    /// Saves the shown scenario, if the user has changed it.
    fn save(&mut self, saved: &[Entry]) {
        let documents = self.documents();
        // A comparison replaces the saved value of its first scenario.
        let known = self.saved.of(documents).or_else(|| self.saved.of((documents.0, None)));
        let user_created = self.comparison.pair().is_some_and(|pair| pair.user_created);
        let touched = user_created || self.panes.iter().any(|pane| !pane.session.is_untouched());
        if known.is_none() && !touched {
            return self.remember_tab();
        }
        let now_ms = self.browser.now_ms();
        let known = known.filter(|it| saved.contains(it)).map(|it| it.key.clone());
        let key = known.unwrap_or_else(|| self.browser.new_key());
        let entry = Entry { key, value: format::encode(&self.as_saved(now_ms)) };
        self.emit(Effect::Save(Saving { entry, of: Some(documents), in_place_of: None }));
    }

    /// The browser has stored a value or refused to; true if the page has to be rendered.
    fn was_saved(&mut self, saving: Saving, stored: bool) -> bool {
        let Saving { entry, of, .. } = saving;
        let Some(documents) = of else {
            if !stored {
                self.refuse(Some("The browser’s storage is full".into()));
            }
            return !stored;
        };
        if stored {
            self.saved.know(documents, entry);
        }
        if documents == self.documents() {
            self.emit(Effect::AskBeforeLeaving(!stored));
            self.remember_tab();
            let warned = std::mem::replace(&mut self.saved.warned, !stored);
            if !stored && !warned {
                self.notify(Notice {
                    action: Some(("Download", Command::Storage(StorageCommand::Download))),
                    ..Notice::alert(
                        "This browser does not save your work, or its storage is full: download \
                         what you want to keep, or remove recent scenarios",
                    )
                });
            }
        }
        !stored
    }

    /// The content of the panes, in the form in which it is saved.
    pub fn as_saved(&self, edited_ms: u64) -> SavedScenario {
        let left = self.panes.on(Side::A).unwrap_or(self.panes.active());
        let both = self.comparison.pair().is_some_and(|pair| pair.both);
        let right = self.panes.on(Side::B).map(|pane| (&pane.session, self.panes.side(), both));
        let mut saved = match self.preview().map(|_| left.session.work()) {
            Some((document, branch)) => convert::unrun(&document, branch, Time::ZERO),
            None => convert::save(&left.session, right),
        };
        saved.panes[0].story = left.session.story_to_save();
        saved.edited_ms = edited_ms;
        saved
    }

    /// On the canvas one pastes blocks, so a link in the clipboard is probably left over from sharing.
    fn offer_pasted(&mut self, text: String) {
        let open = Command::Storage(StorageCommand::OpenFile("Pasted text".into(), Ok(text)));
        let offer =
            Notice::info("The clipboard has a whole scenario, not blocks", Some(("Open it", open)));
        self.notices.withdraw(|notice| notice.text == offer.text);
        self.notify(offer);
    }

    fn open_or_report(&mut self, opened: Result<Opened, String>) {
        match opened {
            Ok(opened) => self.open_given(opened),
            Err(sentence) => _ = self.execute(Command::ReportError(sentence)),
        }
    }

    /// Opens a scenario that the user has given to the page.
    pub(crate) fn open_given(&mut self, opened: Opened) {
        self.saved.recent = None;
        self.push_history();
        self.replace_scenario(startup::from(opened));
    }

    /// Renames the scenario saved under a key. If it is open, its title changes by an edit that can
    /// be undone.
    fn rename(&mut self, key: &str, saved: Option<&Entry>, title: &str) -> Result<(), String> {
        if self.saved.of(self.documents()).is_some_and(|it| it.key == key) {
            let here = self.panes.side();
            // A comparison is saved under the title of the left pane.
            self.activate_left_pane();
            let renamed = self.change(Edit::Title(title.into()));
            if here != self.panes.side() {
                self.switch_pane();
            }
            self.changed();
            return renamed;
        }
        let entry = saved.ok_or(GONE)?.retitled(title.trim())?;
        self.emit(Effect::Save(Saving { entry, of: None, in_place_of: None }));
        Ok(())
    }

    /// Sets or clears the error message in the list of recent scenarios.
    fn refuse(&mut self, sentence: Option<String>) {
        self.saved.recent.iter_mut().for_each(|it| it.refused = sentence.clone());
    }
}

/// A title as the name of a file: letters, digits and hyphens.
fn file_name(title: &str) -> String {
    let parts = title.split(|c: char| !c.is_alphanumeric()).filter(|part| !part.is_empty());
    let name = parts.take(8).collect::<Vec<_>>().join("-").to_lowercase();
    let name = if name.is_empty() { "scenario" } else { &name };
    format!("{}.faultline", name.chars().take(80).collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_title_makes_a_name_that_every_system_takes() {
        assert_eq!(file_name("Split brain: the minority"), "split-brain-the-minority.faultline");
        assert_eq!(file_name("../..\\con?"), "con.faultline");
        assert_eq!(file_name(""), "scenario.faultline");
        assert_eq!(file_name("Überfall"), "überfall.faultline");
        assert!(file_name(&"x".repeat(500)).len() < 100);
    }
}

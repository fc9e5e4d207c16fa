//! Saves scenarios: each change is stored in the browser at once, and opening a scenario never
//! loses the previous one.
//!
//! Each changed or imported document has its own key. Unchanged stories and links are not saved, because they
//! can be opened again. What this tab shows, changed or not, is stored for a reload.
//!
//! **Two tabs never overwrite each other's work.** Commands that depend on stored values first read
//! them with [`Effect::ReadStored`]. A value is overwritten only if it is still what this page read
//! or wrote last. Otherwise the scenario gets a new key, so that both versions are saved.

use crate::command::{Command, Edit};
use crate::effect::Effect;
use crate::model::Model;
use crate::notices::{Notice, Topic};
use crate::share::link::Opened;
use crate::startup;
use crate::startup::update::{UNSAVED, entry_of_tab, from_tab};
use crate::storage::command::StorageCommand;
use crate::storage::entry::{self, Documents, Entry, Saving};
use crate::storage::recent::{NAME, Recent, title_button};
use crate::storage::saved::SavedScenario;
use crate::storage::{convert, file, format, import};
use compare::Side;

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
                recent.renaming = Some(key);
                self.emit(Effect::Focus(NAME.into()));
            }
            StorageCommand::DownloadValue(entry) => self.download_entry(entry),
            StorageCommand::ChooseFile => {
                self.emit(Effect::ChooseFile);
                return false;
            }
            StorageCommand::Download => self.download_shown(),
            StorageCommand::Persistent(is_granted) => {
                // A grant is final, and the answer to an earlier question may arrive after it.
                *self.saved.is_persistent.get_or_insert(false) |= is_granted;
                return self.saved.recent.is_some();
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
                        self.panes.active_mut().receive();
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
                let stored = self.with_unsaved(stored);
                let may_make_room = *command != StorageCommand::Retry;
                let changed = self.execute_with_stored(stored, *command);
                if may_make_room && !self.saved.unsaved.is_empty() {
                    self.emit(Effect::ReadStored(StorageCommand::Retry));
                }
                return changed;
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

    /// Carries out a command that depends on what is stored; true if the page has to be rendered.
    fn execute_with_stored(&mut self, stored: Vec<Entry>, command: StorageCommand) -> bool {
        if command == StorageCommand::DownloadAll {
            self.download_all(stored);
            return true;
        }
        let saved = entry::saved(stored);
        let find = |key: &str| saved.iter().find(|it| it.key == key);
        match command {
            StorageCommand::Recent(_) => {
                self.close_menu();
                self.set_playing(false);
                let mut recent = Recent::default();
                recent.renew(saved, self.browser.now_ms());
                self.saved.recent = Some(recent);
                self.emit(Effect::CheckPersistence);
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
                let is_stored_nowhere = text.starts_with(UNSAVED) && startup.entry.is_none();
                self.replace_scenario(startup);
                if is_stored_nowhere {
                    self.emit(Effect::ReadStored(StorageCommand::Keep));
                }
            }
            StorageCommand::Remove(entry) => {
                self.refuse(None);
                match find(&entry.key) {
                    Some(_) => self.remove_stored(entry.key),
                    None => self.emit(Effect::Save(Saving::optional(entry))),
                }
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
            StorageCommand::Save if !self.is_work() => self.remember_tab(),
            StorageCommand::Save | StorageCommand::Keep => self.save(&saved),
            StorageCommand::Retry => {
                self.retry_unsaved();
                return false;
            }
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
        let saving = Saving { of: Some(documents), ..Saving::optional(entry) };
        self.emit(Effect::ReadStored(StorageCommand::SaveLeft(known, saving)));
    }

    /// The documents in the panes.
    pub fn documents(&self) -> Documents {
        let panes = [self.panes.on(Side::A), self.panes.on(Side::B)];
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
        let known = self.saved.of(self.documents());
        let key = known.map_or("", |entry| entry.key.as_str());
        let mark = if self.saved.is_unsaved(key) { UNSAVED } else { "" };
        let shown = self.as_saved(known.map_or(0, Entry::edited_ms));
        self.emit(Effect::RememberTab(format!("{mark}{key}\n{}", format::encode(&shown))));
        self.emit(Effect::Showing(file::write(&shown)));
    }

    /// The saved value that saving the shown scenario replaces. A comparison replaces that of its first scenario.
    fn replaced_by_save(&self) -> Option<&Entry> {
        let documents = self.documents();
        self.saved.of(documents).or_else(|| self.saved.of((documents.0, None)))
    }

    /// Whether the user has changed the shown scenario, during this visit or an earlier one.
    fn is_work(&self) -> bool {
        self.replaced_by_save().is_some()
            || self.comparison.pair().is_some_and(|pair| pair.user_created)
            || self.panes.iter().any(|pane| !pane.session.is_untouched())
    }

    /// Saves the shown scenario.
    fn save(&mut self, saved: &[Entry]) {
        let now_ms = self.browser.now_ms();
        let known =
            self.replaced_by_save().filter(|it| saved.contains(it)).map(|it| it.key.clone());
        let key = known.unwrap_or_else(|| self.browser.new_key());
        let entry = Entry { key, value: format::encode(&self.as_saved(now_ms)) };
        self.emit(Effect::Save(Saving { of: Some(self.documents()), ..Saving::work(entry) }));
    }

    /// The content of the panes, in the form in which it is saved.
    pub fn as_saved(&self, edited_ms: u64) -> SavedScenario {
        let left = self.panes.on(Side::A).unwrap_or(self.panes.active());
        let both = self.comparison.pair().is_some_and(|pair| pair.both);
        let right = self.panes.on(Side::B).map(|pane| (&pane.session, self.panes.side(), both));
        let mut saved = convert::save(&left.session, right);
        saved.context = self.context();
        saved.edited_ms = edited_ms;
        saved
    }

    /// On the canvas one pastes blocks, so a link in the clipboard is probably left over from sharing.
    fn offer_pasted(&mut self, text: String) {
        let open = Command::Storage(StorageCommand::OpenFile("Pasted text".into(), Ok(text)));
        let offer =
            Notice::info("The clipboard has a whole scenario, not blocks", Some(("Open it", open)));
        let topic = Some(Topic::PastedScenario);
        self.notices.withdraw(|notice| notice.topic == topic);
        self.notify(Notice { topic, ..offer });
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
        self.emit(Effect::Save(Saving::optional(entry)));
        Ok(())
    }

    /// Sets or clears the error message in the list of recent scenarios.
    pub(super) fn refuse(&mut self, sentence: Option<String>) {
        self.saved.recent.iter_mut().for_each(|it| it.refused = sentence.clone());
    }
}

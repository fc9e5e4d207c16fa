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
use crate::panels::tab::Tab;
use crate::share::link::Opened;
use crate::startup;
use crate::startup::update::{entry_of_tab, of_tab};
use crate::storage::command::SavedWorkCommand;
use crate::storage::entry::{self, Documents, Entry, Saving};
use crate::storage::recent::{NAME, Recent, title_button};
use crate::storage::saved::SavedScenario;
use crate::storage::{convert, file, format, import};
use compare::Side;

/// The error message if a stored value has been deleted.
const GONE: &str = "This scenario is no longer saved";

impl Model {
    /// Carries out a command for saved scenarios; true if the page has to be rendered.
    pub fn keep(&mut self, command: SavedWorkCommand) -> bool {
        match command {
            SavedWorkCommand::Recent(false) => self.saved.recent = None,
            SavedWorkCommand::Older => {
                self.saved.recent.iter_mut().for_each(|it| it.further += 1);
                self.ask(Effect::ReadStored(SavedWorkCommand::Changed));
                self.ask(Effect::Frame);
                return false;
            }
            SavedWorkCommand::EditTitle(key) => {
                let Some(recent) = &mut self.saved.recent else { return false };
                let before = std::mem::replace(&mut recent.renaming, key);
                let focus = match (&recent.renaming, before) {
                    (None, Some(before)) => title_button(&before).into(),
                    _ => NAME.into(),
                };
                self.ask(Effect::Focus(focus));
            }
            SavedWorkCommand::DownloadValue(entry) => {
                let name = file_name(entry.scenario().as_ref().map_or("kept", |it| &it.title));
                let readable = entry.scenario().and_then(|_| format::decode(&entry.value));
                self.ask(Effect::Download(
                    name,
                    readable.map_or(entry.value, |it| file::write(&it)),
                ));
                return false;
            }
            SavedWorkCommand::ChooseFile => {
                self.ask(Effect::ChooseFile);
                return false;
            }
            SavedWorkCommand::Download => {
                let name = file_name(&self.panes.active().session.document().title);
                self.ask(Effect::Download(name, file::write(&self.as_saved(0))));
                self.ask(Effect::AskBeforeLeaving(false));
                return false;
            }
            SavedWorkCommand::Dragged(dragged) => {
                return std::mem::replace(&mut self.saved.dragged, dragged) != dragged;
            }
            SavedWorkCommand::OpenFile(name, text) => {
                self.saved.dragged = false;
                let opened = text.and_then(|text| import::open(&text));
                self.open_imported(opened.map_err(|it| format!("“{name}” cannot be opened: {it}")));
            }
            SavedWorkCommand::Paste(text) => {
                let meant = "What was pasted is neither a scenario nor a link to one";
                let opened = match import::is_meant(&text) {
                    true => import::open(&text),
                    false => Err(meant.into()),
                };
                self.open_imported(opened);
            }
            SavedWorkCommand::Imported(text, remarks) => {
                self.saved.dragged = false;
                self.open_imported(import::open(&text));
                self.tab = Tab::Design;
                self.set_playing(!self.browser.reduced);
                if !remarks.is_empty() {
                    self.say(Notice::news(&remarks.join(". "), None));
                }
            }
            SavedWorkCommand::Leave => {
                self.remember_tab();
                return false;
            }
            SavedWorkCommand::Stored(stored, command) => {
                return self.keep_by(entry::saved(stored), *command);
            }
            SavedWorkCommand::Saved(saving, stored) => return self.was_saved(saving, stored),
            SavedWorkCommand::Changed if self.saved.recent.is_none() => return false,
            command => {
                self.ask(Effect::ReadStored(command));
                return false;
            }
        }
        true
    }

    /// Carries out a command that depends on the saved scenarios, which are sorted with the latest
    /// first; true if the page has to be rendered.
    fn keep_by(&mut self, saved: Vec<Entry>, command: SavedWorkCommand) -> bool {
        let find = |key: &str| saved.iter().find(|it| it.key == key);
        match command {
            SavedWorkCommand::Recent(_) => {
                self.close_menu();
                self.set_playing(false);
                let mut recent = Recent::default();
                recent.renew(saved, self.browser.now_ms());
                self.saved.recent = Some(recent);
                self.ask(Effect::Frame);
            }
            SavedWorkCommand::Changed => {
                let now_ms = self.browser.now_ms();
                self.saved.recent.iter_mut().for_each(|it| it.renew(saved.clone(), now_ms));
            }
            SavedWorkCommand::Open(key) => {
                self.saved.recent = None;
                match find(&key).map(|entry| startup::from_entry(entry.clone())) {
                    Some(Ok(arrival)) => {
                        self.add_visit();
                        self.take(arrival);
                        // If it crashes again, it is marked again.
                        if find(&key).is_some_and(Entry::has_crashed) {
                            self.save_work();
                        }
                    }
                    Some(Err(sentence)) => {
                        self.say(Notice::alert(format!("It cannot be opened: {sentence}")));
                    }
                    None => self.say(Notice::alert(GONE)),
                }
            }
            // Back closes the gallery, and the run stays.
            SavedWorkCommand::Return(_) if self.gallery.is_some() => {
                self.show_gallery(false);
                self.ask(Effect::AddVisit);
                self.remember_tab();
            }
            SavedWorkCommand::Return(text) => {
                let shown = entry_of_tab(&text).and_then(|tab| of_tab(tab, &saved));
                let Some(arrival) = shown else { return false };
                self.take(arrival);
            }
            SavedWorkCommand::Remove(entry) => {
                self.refuse(None);
                self.ask(match find(&entry.key) {
                    Some(_) => Effect::Forget(entry.key),
                    None => Effect::Save(Saving { entry, of: None, in_place_of: None }),
                });
                self.ask(Effect::ReadStored(SavedWorkCommand::Changed));
            }
            SavedWorkCommand::Rename(key, title) => {
                // A field that is closed by a key loses the focus afterwards, which sends the
                // command again.
                let renaming = self.saved.recent.as_mut().and_then(|it| it.renaming.take());
                if renaming.as_ref() != Some(&key) {
                    return false;
                }
                let renamed = self.rename(&key, find(&key), &title);
                self.refuse(renamed.err());
                self.ask(Effect::ReadStored(SavedWorkCommand::Changed));
                self.ask(Effect::Focus(title_button(&key).into()));
            }
            SavedWorkCommand::Save => self.save(&saved),
            SavedWorkCommand::SaveLeft(known, saving) => {
                let Some(stored) = find(&known.key) else { return false };
                // Another tab may have changed it.
                if *stored == known {
                    self.ask(Effect::Save(saving));
                }
                self.notices.retain(|it| it.offered().is_none());
                self.say(Notice::earlier_work(known.key));
                self.drop_offer();
            }
            // These do not depend on stored values.
            _ => return false,
        }
        true
    }

    /// Asks for the shown scenario to be saved.
    pub fn save_work(&mut self) {
        self.ask(Effect::ReadStored(SavedWorkCommand::Save));
    }

    /// Closes the shown documents: if they are saved, stores the cursor's position. Afterwards the
    /// page offers to return to them.
    pub fn leave(&mut self) {
        let documents = self.documents();
        let Some(known) = self.saved.of(documents).cloned() else { return };
        let value = format::encode(&self.as_saved(known.edited_ms()));
        let entry = Entry { value, key: known.key.clone() };
        let saving = Saving { entry, of: Some(documents), in_place_of: None };
        self.ask(Effect::ReadStored(SavedWorkCommand::SaveLeft(known, saving)));
    }

    /// The documents in the panes.
    pub fn documents(&self) -> Documents {
        let work = |side: Side| self.panes.on(side).map(|pane| pane.session.work());
        (work(Side::A).unwrap_or_default(), work(Side::B))
    }

    /// Lets the browser's button Back return to what is open now, because something else is opened.
    pub fn add_visit(&mut self) {
        self.remember_tab();
        self.ask(Effect::AddVisit);
    }

    /// Stores what this tab shows, for a reload and for the browser's buttons.
    pub fn remember_tab(&mut self) {
        let key = self.saved.of(self.documents()).map_or("", |it| it.key.as_str());
        let shown = self.as_saved(0);
        self.ask(Effect::RememberTab(format!("{key}\n{}", format::encode(&shown))));
        self.ask(Effect::Showing(file::write(&shown)));
    }

    /// Removes the offer of earlier work once that work is shown.
    pub fn drop_offer(&mut self) {
        let shown = self.saved.of(self.documents()).map(|it| it.key.as_str());
        self.notices.retain(|it| it.offered().is_none_or(|key| Some(key) != shown));
    }

    /// Saves the shown scenario, if the user has changed it.
    fn save(&mut self, saved: &[Entry]) {
        let documents = self.documents();
        // A comparison replaces the saved value of its first scenario.
        let known = self.saved.of(documents).or_else(|| self.saved.of((documents.0, None)));
        let made = self.comparison.pair.as_ref().is_some_and(|pair| pair.made);
        let touched = made || self.panes.iter().any(|pane| !pane.session.is_untouched());
        if known.is_none() && !touched {
            self.remember_tab();
            return self.drop_offer();
        }
        let now_ms = self.browser.now_ms();
        let known = known.filter(|it| saved.contains(it)).map(|it| it.key.clone());
        let key = known.unwrap_or_else(|| self.browser.new_key());
        let entry = Entry { key, value: format::encode(&self.as_saved(now_ms)) };
        self.ask(Effect::Save(Saving { entry, of: Some(documents), in_place_of: None }));
    }

    /// The browser has stored a value or refused to; true if the page has to be rendered.
    fn was_saved(&mut self, saving: Saving, stored: bool) -> bool {
        let Saving { entry, of, .. } = saving;
        let Some(documents) = of else {
            if !stored {
                self.refuse(Some("The browser has no room for it".into()));
            }
            return !stored;
        };
        if stored {
            if !self.saved.knows(&entry.key) {
                // The offer is outdated, because the user has new work.
                self.notices.retain(|it| it.offered().is_none());
            }
            self.saved.know(documents, entry);
        }
        if documents == self.documents() {
            self.ask(Effect::AskBeforeLeaving(!stored));
            self.remember_tab();
            self.drop_offer();
            let warned = std::mem::replace(&mut self.saved.warned, !stored);
            if !stored && !warned {
                self.say(Notice {
                    remedy: Some(("Download", Command::Keep(SavedWorkCommand::Download))),
                    ..Notice::alert(
                        "This browser does not save your work, or has no room for more: download what you want to keep, \
                         or remove recent scenarios",
                    )
                });
            }
        }
        !stored
    }

    /// The content of the panes, in the form in which it is saved.
    pub fn as_saved(&self, edited_ms: u64) -> SavedScenario {
        let left = self.panes.on(Side::A).unwrap_or(self.panes.active());
        let both = self.comparison.pair.as_ref().is_some_and(|pair| pair.both);
        let right = self.panes.on(Side::B).map(|pane| (&pane.session, self.panes.side(), both));
        let mut saved = convert::save(&left.session, right);
        saved.edited_ms = edited_ms;
        saved
    }

    fn open_imported(&mut self, opened: Result<Opened, String>) {
        match opened {
            Ok(opened) => {
                self.saved.recent = None;
                self.add_visit();
                self.take(startup::from(opened));
            }
            Err(sentence) => self.say(Notice::alert(sentence)),
        }
    }

    /// Renames the scenario saved under a key. If it is open, its title changes by an edit that can
    /// be undone.
    fn rename(&mut self, key: &str, saved: Option<&Entry>, title: &str) -> Result<(), String> {
        if self.saved.of(self.documents()).is_some_and(|it| it.key == key) {
            let here = self.panes.side();
            // A comparison is saved under the title of the left pane.
            self.turn_left();
            let renamed = self.change(Edit::Title(title.into()));
            if here != self.panes.side() {
                self.turn();
            }
            self.changed();
            return renamed;
        }
        let entry = saved.ok_or(GONE)?.retitled(title.trim())?;
        self.ask(Effect::Save(Saving { entry, of: None, in_place_of: None }));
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

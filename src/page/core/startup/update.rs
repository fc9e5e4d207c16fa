//! Opens the page: with a link, with what this tab showed before a reload, with the latest saved
//! scenario, or with the opening scenario.
//!
//! Opening a link never loses work: saved scenarios stay saved, and the page offers to return to
//! them. What cannot be opened replaces nothing, and what the page has crashed on is passed over.

use crate::command::{Command, Edit};
use crate::effect::Effect;
use crate::gallery::address::is_address;
use crate::loading;
use crate::model::{Browser, Model};
use crate::notices::Notice;
use crate::share::link;
use crate::startup::opening;
use crate::startup::{self, PendingStartup, Startup};
use crate::storage::command::StorageCommand;
use crate::storage::crashed::{self, Crashed};
use crate::storage::entry::{self, Entry, PREFIX, Saving};
use crate::storage::saved::SavedScenario;
use crate::storage::{format, settings};
use catalogue::Card;
use scenario::Scenario;
use scenario::address::Address;
use scenario::salvage::salvage;

/// The keys under which the first versions of the page saved the current scenario and the one
/// before it.
const EARLIER: [&str; 2] = ["faultline.kept", "faultline.work"];

/// Precedes what a tab remembers, if the browser has refused to store that as a saved scenario.
pub(crate) const UNSAVED: &str = "unsaved ";

/// What the page can open.
#[derive(Default)]
pub struct StartupSources {
    /// The fragment in the address bar.
    pub fragment: Option<String>,
    /// Everything that the page has stored in this browser.
    pub stored: Vec<Entry>,
    /// What this tab showed before it was reloaded.
    pub tab: Option<String>,
}

impl StartupSources {
    /// Whether there is nothing to open but the opening scenario.
    pub fn is_first_visit(&self) -> bool {
        self.fragment.is_none() && self.tab.is_none() && !self.stored.iter().any(is_work)
    }

    /// The patterns that have to be loaded before the page can open; empty when everything is
    /// there.
    pub fn missing(&self) -> Vec<&'static Card> {
        let old = |it: &&Entry| is_work(it) && !format::is_encoded(&it.value);
        let missing: Vec<_> =
            self.stored.iter().filter(old).flat_map(|it| loading::missing_in(&it.value)).collect();
        if !missing.is_empty() {
            return missing;
        }
        self.first_choice().err().unwrap_or_default()
    }

    /// What the page is going to open; the error has the patterns that are needed to find out, or to open the opening
    /// scenario.
    pub fn first_choice(&self) -> Result<SavedScenario, Vec<&'static Card>> {
        let crashed = Crashed::among(&self.stored);
        let saved = entry::saved(self.stored.clone());
        let tab = self.tab.as_deref().and_then(entry_of_tab);
        let values = tab.iter().chain(&saved).map(|it| it.value.as_str());
        for text in self.link().into_iter().chain(values) {
            let missing = loading::missing_in(text);
            if !missing.is_empty() {
                return Err(missing);
            }
            // If the text turns out to be unreadable, the next one is tried.
            if let Some(choice) = loading::read(text).filter(|it| !crashed.is_in(it)) {
                return Ok(choice);
            }
        }
        Err(opening::missing())
    }

    /// The fragment, unless it is an address of the gallery, which names no scenario.
    fn link(&self) -> Option<&str> {
        self.fragment.as_deref().filter(|fragment| !is_address(fragment))
    }
}

impl Model {
    /// Opens the page. [`finish_opening`](Model::finish_opening) does the rest later.
    pub fn open(sources: &StartupSources, browser: Browser) -> Model {
        let mut effects = Vec::new();
        let stored = sources.stored.iter().cloned().map(|it| migrated(it, &browser, &mut effects));
        let mut stored: Vec<Entry> = stored.collect();
        let has_just_crashed = adopt_crashed(&mut stored, &browser, &mut effects);
        let crashed = Crashed::among(&stored);
        let (saved, stored): (Vec<Entry>, Vec<Entry>) =
            stored.into_iter().partition(|it| it.key.starts_with(PREFIX));
        let mut saved = entry::saved(saved);
        let tab = sources.tab.as_deref().and_then(entry_of_tab);
        let first = tab.iter().chain(&saved).map(|it| it.value.as_str());
        let first = sources.link().into_iter().chain(first).next();
        let passes_over = first.is_some_and(|it| would_crash(&crashed, it));
        let fragment = sources.link().filter(|_| !passes_over);
        let mut tab = tab.filter(|it| !crashed.is_in_value(&it.value));
        saved.retain(|it| !crashed.is_in_value(&it.value));
        if let Some(tab) = &mut tab
            && sources.tab.as_ref().is_some_and(|text| text.starts_with(UNSAVED))
        {
            // Its old key may belong to another tab by now.
            tab.key = browser.new_key();
            saved.insert(0, tab.clone());
            effects.push(Effect::Save(Saving::work(tab.clone())));
        }
        let mut notices = Vec::new();
        // A new link may differ from the tab's scenario in its end alone, which `only_names` ignores.
        let reloaded = tab.clone().filter(|_| !browser.is_new_visit);
        let reloaded = reloaded.filter(|tab| fragment.is_some_and(|it| only_names(it, tab)));
        let reloaded = reloaded.and_then(|tab| from_tab(tab, &saved));
        let fragment = fragment.filter(|_| reloaded.is_none());
        let own = || Vec::from_iter(tab.iter().chain(&saved).cloned());
        let linked = match fragment.map(|fragment| link::open_among(fragment, &own())) {
            Some(Ok(opened)) => Some(Startup { linked: true, ..startup::from(opened) }),
            Some(Err(sentence)) => {
                notices.push(Notice::alert(sentence));
                None
            }
            None => None,
        };
        let restored = linked
            .or(reloaded)
            .or_else(|| from_tab(tab?, &saved))
            .or_else(|| latest(&saved, &mut notices));
        let is_restored = restored.is_some();
        let mut startup = restored.unwrap_or_else(|| Startup::first(!browser.reduced_motion));
        startup.opened.warnings.append(&mut notices);
        startup.opened.warnings.extend((has_just_crashed || passes_over).then(crash_notice));
        let opening = PendingStartup {
            beside: startup.opened.beside.take(),
            entry: startup.entry.take(),
            link: sources.fragment.clone().filter(|_| startup.linked),
            gallery: sources.fragment.clone().filter(|fragment| is_address(fragment)),
            has_bad_link: fragment.is_some() && !startup.linked,
            is_restored,
            speed: entry::find(&stored, settings::SPEED).unwrap_or_default().into(),
            saved,
            early_actions: Vec::new(),
        };
        let context = std::mem::take(&mut startup.opened.context);
        let mut model = Model::new(startup, &stored, browser);
        model.resume(context);
        if let Some(fragment) = sources.link().filter(|_| !passes_over && !opening.has_bad_link) {
            model.editor.opened_by(model.documents().0, fragment);
        }
        if fragment.is_some() && !model.browser.embedded {
            // Whoever has left the side panel open wants the tools.
            model.panels.offer_reading(model.panels.layout.hidden);
            if model.sharing.is_linked() {
                model.panes.active_mut().receive();
            }
        }
        model.opening = opening;
        model.effects = effects;
        model.panes.active_mut().allow_all_figures();
        // The stage is not shown before it is known whether there is a diagram below it.
        model.follow_race();
        model
    }

    /// Opens the second pane, finds the saved value of the scenario, and starts the presentation of
    /// a link. Returns the command for an address of the gallery, which has to wait for its chunk.
    pub fn finish_opening(&mut self) -> Option<Command> {
        let mut opening = std::mem::take(&mut self.opening);
        self.panes.active_mut().session.look_ahead();
        opening.beside.take().into_iter().for_each(|it| self.add_second_pane(it));
        if opening.link.is_some() {
            opening.entry = self.look_for_work(&opening);
            // A recipient's saved work is what they have got, or their reply.
            let is_own = |entry: &Entry| {
                format::decode(&entry.value).is_ok_and(|saved| saved.context.sent.is_none())
            };
            if opening.entry.as_ref().is_some_and(is_own) {
                self.panes.active_mut().recognise_as_own();
            }
        }
        if let Some(entry) = opening.entry {
            self.saved.know(self.documents(), entry);
        }
        self.panes.active_mut().follow();
        if opening.is_restored {
            self.suit_speed();
            self.restore_speed(&opening.speed);
        }
        opening.link.iter().for_each(|it| self.start_linked(it));
        if self.sharing.is_linked() || opening.has_bad_link || opening.gallery.is_some() {
            self.show_title()
        } else {
            self.show_address()
        }
        self.remember_tab();

        for action in opening.early_actions {
            self.track_onboarding(&Command::Edit(Edit::Act(action)));
            self.changed();
        }

        // On a phone, a comparison's headline would push the stage down if it came a frame later.
        self.follow_clock();
        self.find_divergence();
        opening.gallery.map(Command::FragmentChanged)
    }

    /// The saved scenario that belongs to the opened link.
    fn look_for_work(&self, opening: &PendingStartup) -> Option<Entry> {
        let linked = self.as_saved(0);
        let is_same = |entry: &&Entry| {
            format::decode(&entry.value).is_ok_and(|saved| saved.is_same_work(&linked))
        };
        opening.saved.iter().find(is_same).cloned()
    }

    /// The address bar has another link.
    pub fn follow_link(&mut self, fragment: &str) {
        let shown = Entry { key: String::new(), value: format::encode(&self.as_saved(0)) };
        match link::open_among(fragment, &[shown]) {
            Ok(opened) => {
                self.replace_scenario(Startup { linked: true, ..startup::from(opened) });
                self.panes.active_mut().receive();
                self.editor.opened_by(self.documents().0, fragment);
                // The page may have written another address while the pattern was loaded.
                self.emit(Effect::SetFragment(Some(fragment.into())));
                self.start_linked(fragment);
            }
            Err(sentence) => self.notify(Notice::alert(sentence)),
        }
    }

    /// Plays the story of a bare short address, or starts the presentation that a link asks for.
    fn start_linked(&mut self, received: &str) {
        let fragment = &salvage(received).fragment;
        if Address::read(fragment).is_some_and(|it| it.parameters.is_empty()) {
            self.begin_story();
        }
        self.show_linked_recap(fragment);
        self.show_linked_finding(fragment);
        self.present_linked(fragment);
    }
}

/// Whether a fragment says no more than which scenario the tab showed. Then a reload continues where the tab was.
fn only_names(fragment: &str, tab: &Entry) -> bool {
    let (Some(mut linked), Ok(shown)) = (loading::read(fragment), format::decode(&tab.value))
    else {
        return false;
    };
    // A tab is saved as its scenario prints, and the text behind a short address may be spelled otherwise.
    let text = &mut linked.panes[0].scenario;
    if let (Some(_), Ok(scenario)) =
        (Address::read(fragment), Scenario::parse(text, catalogue::loaded()))
    {
        *text = scenario.to_text();
    }
    for pane in &mut linked.panes {
        pane.scenario = entry::with_own_base(&pane.scenario, std::slice::from_ref(tab));
    }

    salvage(fragment).loss.is_none()
        && linked.at_us == 0
        && linked.is_same_work(&shown)
        && !scenario::link::is_presented(fragment)
}

/// Whether a stored value is a scenario, of any version of the page.
fn is_work(entry: &Entry) -> bool {
    [PREFIX, crashed::PREFIX].iter().any(|it| entry.key.starts_with(it))
        || EARLIER.contains(&entry.key.as_str())
}

/// Turns what the page has crashed on since its last start into saved scenarios; true if there is any.
fn adopt_crashed(stored: &mut Vec<Entry>, browser: &Browser, effects: &mut Vec<Effect>) -> bool {
    let left: Vec<Entry> =
        stored.extract_if(.., |it| it.key.starts_with(crashed::PREFIX)).collect();
    for entry in &left {
        let Some(saving) = crashed::adopt(entry, stored, browser.new_key(), browser.now_ms())
        else {
            continue;
        };
        stored.retain(|it| it.key != saving.entry.key);
        stored.push(saving.entry.clone());
        effects.push(Effect::Save(saving));
    }
    !left.is_empty()
}

/// Whether a link or a stored value has a scenario that the page has crashed on.
fn would_crash(crashed: &Crashed, text: &str) -> bool {
    !crashed.is_empty() && loading::read(text).is_some_and(|it| crashed.is_in(&it))
}

fn crash_notice() -> Notice {
    Notice {
        action: Some(("Show", Command::Storage(StorageCommand::Recent(true)))),
        ..Notice::alert(
            "A scenario made Faultline crash or hang, so it was not opened again; it is saved in the list of recent \
             scenarios",
        )
    }
}

/// Converts a stored value to the current key and format. Unreadable values stay as they are, and
/// so does everything if the browser refuses to store the result.
fn migrated(entry: Entry, browser: &Browser, effects: &mut Vec<Effect>) -> Entry {
    let earlier = EARLIER.iter().zip(0..).find(|it| *it.0 == entry.key);
    let moved = earlier.map(|(_, after)| {
        let value = format!("{}# kept {}\n", entry.value, browser.now_ms() + after);
        Entry { key: browser.new_key(), value }
    });
    let known = moved.as_ref().unwrap_or(&entry);
    let rewritten = known.key.starts_with(PREFIX).then(|| known.migrated()).flatten();
    let Some(new) = rewritten.or(moved) else { return entry };
    let in_place_of = Some(entry.key).filter(|key| *key != new.key);
    effects.push(Effect::Save(Saving { in_place_of, ..Saving::optional(new.clone()) }));
    new
}

/// What [`Model::remember_tab`] has stored.
pub fn entry_of_tab(text: &str) -> Option<Entry> {
    let (key, value) = text.strip_prefix(UNSAVED).unwrap_or(text).split_once('\n')?;
    Some(Entry { key: key.into(), value: value.into() })
}

/// What this tab showed before it was reloaded, or left.
pub fn from_tab(tab: Entry, saved: &[Entry]) -> Option<Startup> {
    let shown = format::decode(&tab.value).ok()?;
    // If another tab has changed the saved value since, it belongs to that tab.
    let same = |it: &&Entry| format::decode(&it.value).is_ok_and(|it| it.is_same_work(&shown));
    let entry = saved.iter().find(|it| it.key == tab.key).filter(same).cloned();
    let startup = startup::from_entry(tab).ok()?;
    Some(Startup { entry: startup.entry.and(entry), ..startup })
}

/// The latest saved scenario. Unreadable values are kept, because another version of the page may
/// have written them.
fn latest(saved: &[Entry], notices: &mut Vec<Notice>) -> Option<Startup> {
    for entry in saved {
        match startup::from_entry(entry.clone()) {
            Ok(startup) => return Some(startup),
            Err(_) if notices.is_empty() => notices.push(Notice {
                action: Some(("Show", Command::Storage(StorageCommand::Recent(true)))),
                ..Notice::alert(
                    "The scenario that you worked on last cannot be read by this page; it stays in the \
                     list of recent scenarios",
                )
            }),
            Err(_) => {}
        }
    }
    None
}

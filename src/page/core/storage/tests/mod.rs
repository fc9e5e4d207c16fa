//! Tests saved scenarios with several tabs of a simulated browser, which consists of its storage
//! only.

mod drafts;
mod imports;
mod openings;
mod refusals;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::atomic::{AtomicU64, Ordering};

use crate::command::{Command, Edit};
use crate::effect::Effect;
use crate::model::{Browser, Model};
use crate::session::journal;
use crate::startup::update::StartupSources;
use crate::storage::command::StorageCommand;
use crate::storage::entry::{Entry, PREFIX};
use crate::storage::{crashed, file, format};
use crate::update::update;

const RAFT: &str = "faultline 1\ntitle A link\npattern raft\nseed 7\nuntil 3s\n";

/// A clock that advances with each reading.
static CLOCK: AtomicU64 = AtomicU64::new(1_900_000_000_000);

/// The storage that all tabs share.
#[derive(Clone, Default)]
struct Storage {
    values: Rc<RefCell<BTreeMap<String, String>>>,
    is_full: Rc<Cell<bool>>,
}

impl Storage {
    fn with(values: &[(&str, &str)]) -> Storage {
        let values = values.iter().map(|(key, value)| (key.to_string(), value.to_string()));
        Storage { values: Rc::new(RefCell::new(values.collect())), ..Storage::default() }
    }

    fn all(&self) -> Vec<Entry> {
        let values = self.values.borrow();
        let entry =
            |(key, value): (&String, &String)| Entry { key: key.clone(), value: value.clone() };
        values.iter().map(entry).collect()
    }

    fn write(&self, key: &str, value: &str) -> bool {
        let fits = !self.is_full.get() || self.get(key).is_some_and(|old| value.len() <= old.len());
        if fits {
            self.values.borrow_mut().insert(key.into(), value.into());
        }
        fits
    }

    fn get(&self, key: &str) -> Option<String> {
        self.values.borrow().get(key).cloned()
    }

    /// The titles of the saved scenarios.
    fn titles(&self) -> Vec<String> {
        let saved = self.all().into_iter().filter(|it| it.key.starts_with(PREFIX));
        let mut titles: Vec<String> =
            saved.map(|it| it.scenario().map_or("?".into(), |it| it.title.clone())).collect();
        titles.sort();
        titles
    }
}

/// A tab of the page.
struct Tab {
    model: Model,
    storage: Storage,
    /// The text that survives a reload of the tab.
    remembered: Option<String>,
    /// What the tab showed at earlier entries of the browser's history.
    visits: Vec<String>,
    /// Whether the browser asks the user before closing the tab.
    asks: bool,
    /// The fragment that the page has last written to the address bar.
    fragment: Option<String>,
    /// The contents of the files that it has downloaded.
    downloads: Vec<String>,
}

impl Tab {
    fn open(storage: &Storage) -> Tab {
        Tab::load(storage, None, None)
    }

    fn load(storage: &Storage, remembered: Option<String>, link: Option<&str>) -> Tab {
        let fragment =
            link.map(|text| format!("#{}", text.replace(' ', "%20").replace('\n', "%0A")));
        Tab::at(storage, remembered, fragment)
    }

    fn reloaded(&mut self) -> Tab {
        self.keep(StorageCommand::Leave);
        Tab::at(&self.storage, self.remembered.clone(), self.fragment.clone())
    }

    fn at(storage: &Storage, remembered: Option<String>, fragment: Option<String>) -> Tab {
        let browser = Browser {
            clock: || CLOCK.fetch_add(1, Ordering::Relaxed) as f64,
            random: || CLOCK.fetch_add(1, Ordering::Relaxed) % 1_000,
            ..Browser::still()
        };
        let found = StartupSources {
            fragment: fragment.clone(),
            stored: storage.all(),
            tab: remembered.clone(),
        };
        let mut model = Model::open(&found, browser);
        model.finish_opening();
        let effects = std::mem::take(&mut model.effects);
        let mut tab = Tab {
            model,
            storage: storage.clone(),
            remembered,
            visits: Vec::new(),
            asks: false,
            fragment,
            downloads: Vec::new(),
        };
        tab.carry_out(effects);
        tab
    }

    fn run(&mut self, command: Command) {
        let effects = update(&mut self.model, command);
        self.carry_out(effects);
    }

    fn keep(&mut self, command: StorageCommand) {
        self.run(Command::Storage(command));
    }

    fn carry_out(&mut self, effects: Vec<Effect>) {
        for effect in effects {
            match effect {
                Effect::ReadStored(command) => {
                    self.keep(StorageCommand::Stored(self.storage.all(), Box::new(command)));
                }
                Effect::Save(saving) => {
                    let stored = self.storage.write(&saving.entry.key, &saving.entry.value);
                    if stored {
                        let mut values = self.storage.values.borrow_mut();
                        saving.in_place_of.iter().for_each(|key| drop(values.remove(key)));
                    }
                    self.keep(StorageCommand::Saved(saving, stored));
                }
                Effect::Store(key, text) => drop(self.storage.write(key, &text)),
                Effect::RemoveStored(key) => drop(self.storage.values.borrow_mut().remove(&key)),
                Effect::RememberTab(text) => self.remembered = Some(text),
                Effect::SetFragment(fragment) => self.fragment = fragment,
                Effect::PushHistory => self.visits.extend(self.remembered.clone()),
                Effect::AskBeforeLeaving(asks) => self.asks = asks,
                Effect::Download(_, text) => self.downloads.push(text),
                Effect::DownloadArchive(_, bytes) => {
                    self.downloads.push(String::from_utf8_lossy(&bytes).into())
                }
                // Effects for rendering are ignored.
                _ => {}
            }
        }
    }

    fn name(&mut self, title: &str) {
        self.run(Command::Edit(Edit::Title(title.into())));
    }

    fn title(&self) -> &str {
        &self.model.panes.active().session.document().title
    }

    /// Opens saved work from the list of recent scenarios.
    fn reopen(&mut self, title: &str) {
        self.keep(StorageCommand::Recent(true));
        let key = self.listed(title).key;
        self.keep(StorageCommand::Open(key));
    }

    /// The entry with this title in the list of recent scenarios.
    fn listed(&self, title: &str) -> Entry {
        let items = &self.model.saved.recent.as_ref().expect("an open list").items;
        let called = |it: &&crate::storage::recent::Item| {
            it.read.as_ref().is_ok_and(|scenario| scenario.title == title)
        };
        items.iter().find(called).expect("it is listed").entry.clone()
    }
}

/// A new storage, and a tab that has saved work with this title there.
fn working_on(title: &str) -> (Storage, Tab) {
    let storage = Storage::default();
    let mut tab = Tab::open(&storage);
    tab.name(title);
    (storage, tab)
}

#[test]
fn changes_are_saved_at_once_but_unchanged_stories_are_not() {
    let storage = Storage::default();
    let mut tab = Tab::open(&storage);
    assert_eq!(storage.titles(), [""; 0]);
    tab.name("Mine");
    assert_eq!(storage.titles(), ["Mine"]);
    tab.run(Command::OpenPattern("saga-orchestration", 0));
    assert_eq!(storage.titles(), ["Mine"]);
    assert_eq!(*tab.model.notices, []);
    tab.reopen("Mine");
    assert_eq!(tab.title(), "Mine");
    tab.name("Still mine");
    assert_eq!(storage.titles(), ["Still mine"]);
}

#[test]
fn undo_returns_to_the_previous_document_and_its_saved_value() {
    let (storage, mut tab) = working_on("Mine");
    tab.keep(StorageCommand::Paste(RAFT.into()));
    assert_eq!(tab.title(), "A link");
    tab.run(Command::Undo);
    assert_eq!(tab.title(), "Mine");
    assert_eq!(storage.titles(), ["Mine"]);
}

#[test]
fn two_tabs_that_go_on_with_one_work_keep_two() {
    let (storage, mut here) = working_on("Shared");
    let mut there = Tab::open(&storage);
    assert_eq!(there.title(), "Shared");
    here.name("Here");
    there.name("There");
    here.name("Here again");
    there.name("There again");
    assert_eq!(storage.titles(), ["Here again", "There again"]);
    // Closing a scenario does not overwrite the changes of another tab either.
    let mut late = Tab::load(&storage, here.remembered.clone(), None);
    here.name("Here for good");
    late.run(Command::OpenPattern("saga-orchestration", 0));
    assert_eq!(storage.titles(), ["Here for good", "There again"]);
}

#[test]
fn a_full_storage_loses_nothing_and_is_reported_once() {
    let (storage, mut tab) = working_on("Before");
    storage.is_full.set(true);
    let messages = |tab: &Tab| {
        tab.model.notices.iter().filter(|it| it.text.contains("storage is full")).count()
    };
    tab.name("In vain");
    assert_eq!((storage.titles(), tab.asks, messages(&tab)), (vec!["Before".to_string()], true, 1));
    tab.name("Again in vain");
    assert_eq!((storage.titles(), tab.asks, messages(&tab)), (vec!["Before".to_string()], true, 0));
    storage.is_full.set(false);
    tab.name("After");
    assert_eq!((storage.titles(), tab.asks), (vec!["After".to_string()], false));
}

#[test]
fn unreadable_values_are_reported_and_kept() {
    let newer = "{\"faultline_saved\":4,\"edited_ms\":99999999999999,\"panes\":{}}";
    let damaged = "{\"faultline_saved\":1,\"edited_ms\":99999999999998,\"pan";
    let older = format!("{RAFT}# at 1.5s in trunk\n# kept 17\n");
    let storage = Storage::with(&[
        ("faultline.work.9-9", newer),
        ("faultline.work.8-8", damaged),
        ("faultline.work.1-1", &older),
    ]);
    let mut tab = Tab::open(&storage);
    assert_eq!(tab.title(), "A link");
    assert_eq!(tab.model.notices.len(), 1);
    tab.name("Mine");
    assert_eq!(storage.get("faultline.work.9-9").as_deref(), Some(newer));
    assert_eq!(storage.get("faultline.work.8-8").as_deref(), Some(damaged));

    for value in [newer, damaged, "faultline 9 from the future\n# kept 9"] {
        tab.keep(StorageCommand::DownloadValue(Entry { key: PREFIX.into(), value: value.into() }));
        assert_eq!(tab.downloads.pop().as_deref(), Some(value));
    }
}

#[test]
fn work_of_a_newer_release_survives_a_visit_to_this_one() {
    let unknown = format::encode(&file::read("faultline 1\npattern raft\nteleport n0\n"));
    let newer = [
        ("faultline.work.9-9", "{\"faultline_saved\":4,\"edited_ms\":99999999999999,\"grid\":[]}"),
        ("faultline.work.8-8", unknown.as_str()),
    ];
    let storage = Storage::with(&newer);
    // The newer release has shown its work in the same tab.
    let remembered = format!("{}\n{}", newer[0].0, newer[0].1);
    let mut tab = Tab::load(&storage, Some(remembered), Some(RAFT));
    tab.name("Mine");
    newer.iter().for_each(|(key, _)| tab.keep(StorageCommand::Open(key.to_string())));
    tab.name("Still mine");
    tab.run(Command::OpenPattern("raft", 0));
    tab.keep(StorageCommand::Leave);
    assert_eq!(storage.titles(), ["?", "?", "Still mine"]);
    for (key, value) in newer {
        assert_eq!(storage.get(key).as_deref(), Some(value));
    }
}

#[test]
fn however_many_scenarios_there_are_none_is_removed_and_all_are_listed() {
    let value = |at: usize| (format!("{PREFIX}{at}-1"), format!("{RAFT}# kept {at}\n"));
    let many: Vec<_> = (0..250).map(value).collect();
    let many: Vec<_> = many.iter().map(|(key, value)| (key.as_str(), value.as_str())).collect();
    let storage = Storage::with(&many);
    let mut tab = Tab::open(&storage);
    tab.run(Command::OpenPattern("raft", 0));
    tab.name("One more");
    assert_eq!(storage.titles().len(), 251);
    tab.keep(StorageCommand::Recent(true));
    for listed in [100, 200, 251] {
        let recent = tab.model.saved.recent.as_ref().expect("an open list");
        assert_eq!((recent.items.len(), recent.older), (listed, 251 - listed));
        tab.keep(StorageCommand::Older);
    }
}

#[test]
fn the_browser_returns_to_what_was_open_before_and_to_its_saved_value() {
    let (storage, mut tab) = working_on("Mine");
    tab.run(Command::OpenPattern("saga-orchestration", 0));
    tab.run(Command::OpenPattern("raft", 0));
    assert_eq!(tab.visits.len(), 2);
    tab.keep(StorageCommand::Return(tab.visits[0].clone()));
    assert_eq!((tab.title(), tab.visits.len()), ("Mine", 2));
    tab.name("Still mine");
    assert_eq!(storage.titles(), ["Still mine"]);
}

#[test]
fn one_error_is_shown_at_a_time() {
    let (storage, mut tab) = working_on("Mine");
    let linked = Tab::load(&storage, None, Some(&format!("{RAFT}&with=nonsense")));
    assert!(linked.model.notices.iter().any(|it| it.alert));
    tab.run(Command::OpenPattern("saga-orchestration", 0));
    for at in 0..7 {
        let unreadable = StorageCommand::OpenFile(format!("{at}\u{202e}"), Ok("nothing".into()));
        tab.keep(unreadable);
    }
    let shown: Vec<_> = tab.model.notices.iter().map(|it| it.text.as_str()).collect();
    let [error] = shown[..] else { panic!("{shown:?}") };
    assert!(error.starts_with("“6\u{fffd}” cannot be opened: "), "{error}");
}

#[test]
fn values_of_earlier_pages_move_to_todays_keys_and_format_or_stay() {
    let old = format!("{RAFT}# at 1.5s\n");
    let plain = include_str!("../corpus/plain.faultline");
    for is_full in [true, false] {
        let storage = Storage::with(&[("faultline.work", &old), ("faultline.work.1-1", plain)]);
        storage.is_full.set(is_full);
        let mut tab = Tab::open(&storage);
        assert_eq!(tab.title(), "A link");
        assert_eq!(storage.get("faultline.work").is_some(), is_full);
        let value = storage.get("faultline.work.1-1").expect("still there");
        assert_eq!(format::is_encoded(&value), !is_full);
        storage.is_full.set(false);
        tab.name("Years later");
        assert!(storage.titles().contains(&"Years later".into()));
        assert_eq!(storage.titles().len(), 2);
    }
}

#[test]
fn a_link_is_opened_beside_the_work_that_it_finds() {
    let (storage, _) = working_on("Mine");
    let linked = Tab::load(&storage, None, Some(RAFT));
    assert_eq!(linked.title(), "A link");
    assert_eq!(*linked.model.notices, []);
    assert_eq!(storage.titles(), ["Mine"]);
}

#[test]
fn a_tab_that_is_loaded_anew_shows_what_it_showed() {
    let (storage, mut tab) = working_on("Mine");
    tab.run(Command::OpenPattern("saga-orchestration", 0));
    let story = tab.title().to_string();
    tab.keep(StorageCommand::Leave);
    let mut again = Tab::load(&storage, tab.remembered, None);
    assert_eq!(again.title(), story);
    again.name("Another");
    assert_eq!(storage.titles(), ["Another", "Mine"]);
}

#[test]
fn the_list_removes_puts_back_and_renames() {
    let (storage, mut tab) = working_on("One");
    tab.run(Command::OpenPattern("saga-orchestration", 0));
    tab.name("Two");
    tab.keep(StorageCommand::Recent(true));
    let one = tab.listed("One");
    tab.keep(StorageCommand::Remove(one.clone()));
    assert_eq!(storage.titles(), ["Two"]);
    storage.is_full.set(true);
    tab.keep(StorageCommand::Remove(tab.listed("One")));
    let refused = |tab: &Tab| tab.model.saved.recent.as_ref().and_then(|it| it.refused.clone());
    assert_eq!(refused(&tab).as_deref(), Some("The browser’s storage is full"));
    storage.is_full.set(false);
    tab.keep(StorageCommand::Remove(tab.listed("One")));
    assert_eq!((storage.titles(), refused(&tab)), (vec!["One".to_string(), "Two".into()], None));

    let mut rename = |title: &str, to: &str| {
        let key = tab.listed(title).key;
        tab.keep(StorageCommand::EditTitle(key.clone()));
        tab.keep(StorageCommand::Rename(key.clone(), to.into()));
        // This happens when the removed field loses the focus.
        tab.keep(StorageCommand::Rename(key, "Nothing".into()));
        (tab.title().to_string(), refused(&tab).is_some())
    };
    assert_eq!(rename("One", "Uno"), ("Two".into(), false));
    assert_eq!(rename("Two", "Due"), ("Due".into(), false));
    assert_eq!(rename("Uno", "turned \u{202e} around"), ("Due".into(), true));
    assert_eq!(storage.titles(), ["Due", "Uno"]);
    tab.run(Command::Undo);
    assert_eq!(storage.titles(), ["Two", "Uno"]);
}

#[test]
fn a_value_of_format_1_opens_and_is_rewritten_only_when_it_changes() {
    let first = "{\"faultline_saved\":1,\"edited_ms\":17,\"at_us\":500000,\"panes\":[{\"scenario\":\"faultline \
                 1\\ntitle Old\\npattern raft\\nuntil 2s\\n\",\"branch\":\"trunk\"}],\"active\":0,\"faults_to_both\":true}";
    let storage = Storage::with(&[("faultline.work.1-1", first)]);
    let mut tab = Tab::open(&storage);
    assert_eq!((tab.title(), tab.model.notices.len()), ("Old", 0));
    assert_eq!(storage.get("faultline.work.1-1").as_deref(), Some(first));
    tab.name("New");
    let value = storage.get("faultline.work.1-1").expect("the same key");
    assert!(value.starts_with("{\"faultline_saved\":2,"), "{value}");
    let saved = format::decode(&value).expect("it can be read");
    assert_eq!(
        (saved.at_us, saved.panes[0].stamp.map(|it| it.engine)),
        (500_000, Some(kernel::REVISION))
    );
}

#[test]
fn a_run_of_another_engine_is_reported_when_its_distant_time_is_reached() {
    let stamp = format!("# engine {} digest 1\n", kernel::REVISION - 1);
    let mut tab = Tab::open(&Storage::default());
    tab.keep(StorageCommand::Paste(format!("{RAFT}# at 200s\n{stamp}")));
    let warns =
        |tab: &Tab| tab.model.notices.iter().any(|it| it.text.contains("saved with engine"));
    assert!(!warns(&tab));
    while tab.model.panes.active().session.goal().is_some() {
        tab.run(Command::Frame(0.0));
    }
    assert!(warns(&tab));
}

thread_local! {
    /// The scenarios that were announced before they were run.
    static JOURNAL: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

fn keep_journal() {
    journal::install(|scenario, _, _| JOURNAL.with_borrow_mut(|it| it.push(scenario.to_text())));
}

/// Leaves what `static/boot.js` leaves after a crash on the scenario that was announced last.
fn crash(storage: &Storage) {
    let last = JOURNAL.take().pop().expect("a scenario");
    storage.write(&format!("{}tab", crashed::PREFIX), &last);
}

fn reports_crash(tab: &Tab) -> bool {
    tab.model.notices.iter().any(|it| it.text.contains("crash or hang"))
}

#[test]
fn an_edit_that_crashes_is_saved_and_the_version_before_it_opens() {
    keep_journal();
    let (storage, mut tab) = working_on("Before");
    // No effect is carried out after a crash.
    drop(update(&mut tab.model, Command::Edit(Edit::Title("Fatal".into()))));
    crash(&storage);
    let again = Tab::load(&storage, tab.remembered, None);
    assert_eq!((again.title(), reports_crash(&again)), ("Before", true));
    assert_eq!(storage.titles(), ["Before", "Fatal"]);
    assert_eq!(storage.all().len(), 2);
}

#[test]
fn work_that_has_crashed_is_only_run_again_when_the_user_opens_it() {
    keep_journal();
    let (storage, mut tab) = working_on("Fatal");
    crash(&storage);
    for remembered in [tab.remembered.take(), None] {
        tab = Tab::load(&storage, remembered, None);
        assert!(reports_crash(&tab));
        tab.keep(StorageCommand::Recent(true));
        (0..10).for_each(|_| tab.run(Command::Frame(0.0)));
        assert!(JOURNAL.take().iter().all(|it| !it.contains("Fatal")));
        assert_eq!(storage.titles(), ["Fatal"]);
    }
    tab.keep(StorageCommand::Open(tab.listed("Fatal").key));
    let again = Tab::open(&storage);
    assert_eq!((again.title(), reports_crash(&again)), ("Fatal", false));
}

#[test]
fn work_is_recognised_however_it_is_written() {
    keep_journal();
    let value = format::encode(&file::read("faultline 1\ntitle Fatal\npattern   raft\n"));
    let storage = Storage::with(&[("faultline.work.1-1", &value)]);
    assert_eq!(Tab::open(&storage).title(), "Fatal");
    crash(&storage);
    let found = StartupSources { fragment: None, stored: storage.all(), tab: None };
    assert!(found.first_choice().is_err(), "the opening scenario is next");
    assert_ne!(Tab::open(&storage).title(), "Fatal");
}

#[test]
fn a_link_that_has_crashed_is_passed_over_and_others_are_not() {
    keep_journal();
    let storage = Storage::default();
    let by_hand = RAFT.replace("seed 7", "seed   7");
    Tab::load(&storage, None, Some(&by_hand));
    crash(&storage);
    for _ in 0..2 {
        let tab = Tab::load(&storage, None, Some(&by_hand));
        assert!(reports_crash(&tab) && tab.title() != "A link");
    }
    let other = Tab::load(&storage, None, Some(&RAFT.replace("seed 7", "seed 8")));
    assert_eq!((other.title(), reports_crash(&other)), ("A link", false));
}

//! An import is saved at once. Its base stays with the saved work, and out of the address bar.

use super::*;
use crate::comparison::command::{CompareWith, ComparisonCommand};
use crate::importing::command::{ImportCommand, Origin};
use crate::importing::draft::{IMPORTER, Source};
use crate::shared::Declared;
use kernel::time::Time;
use scenario::import_base;
use scenario::link::{ComparedScenario, Link};

const COMPOSE: &str = "services:\n  shop:\n    build: .\n    ports: ['80:80']\n    depends_on: [db]\n  \
                       db:\n    image: postgres\n";
const DIAGRAM: &str = "flowchart LR\n  web --> ledger\n  web --> pay\n";

impl Tab {
    pub(super) fn import(&mut self, text: &str) {
        let sources = vec![Source { name: String::new(), text: Ok(text.into()) }];
        let add = ImportCommand::AddWith(Declared(&IMPORTER), sources, Origin::Page);
        self.run(Command::Import(add));
        self.run(Command::Import(ImportCommand::Open));
    }

    /// How many panes have the base of an import.
    pub(super) fn bases(&self) -> usize {
        let panes = self.model.as_saved(0).panes;
        panes.iter().filter(|pane| pane.scenario.contains(import_base::PREFIX)).count()
    }

    pub(super) fn address_has_base(&self) -> bool {
        let fragment = self.fragment.as_deref().unwrap_or_default();
        let left = Link::decode(fragment).ok().map(|link| link.text);
        let right = ComparedScenario::read(fragment).ok().flatten().map(|second| second.text);
        left.iter().chain(&right).any(|text| text.contains(import_base::PREFIX))
    }
}

#[test]
fn an_import_is_saved_without_an_edit() {
    for text in [COMPOSE, DIAGRAM] {
        let storage = Storage::default();
        let mut tab = Tab::open(&storage);
        tab.import(text);
        assert_eq!(storage.titles(), [tab.title()]);

        let restarted = Tab::open(&storage);
        assert_eq!((restarted.title(), restarted.bases()), (tab.title(), 1));
    }
}

#[test]
fn saved_work_keeps_its_base_however_the_page_returns_to_it() {
    for (is_shared, panes) in [(false, 1), (true, 1), (false, 2), (true, 2)] {
        for is_restart in [false, true] {
            let storage = Storage::default();
            let mut tab = Tab::open(&storage);
            tab.import(COMPOSE);
            if panes == 2 {
                tab.run(Command::Comparison(ComparisonCommand::Open(CompareWith::Copy)));
            }
            tab.run(Command::Seek(Time(300_000)));
            if is_shared {
                tab.run(Command::Share);
            }
            let case = format!("shared: {is_shared}, panes: {panes}, restart: {is_restart}");
            assert!(!tab.address_has_base(), "{case}");

            let remembered = if is_restart { None } else { tab.remembered.clone() };
            let mut again = Tab::at(&storage, remembered, tab.fragment.clone());
            again.name("Mine");
            assert_eq!((storage.titles().len(), Tab::open(&storage).bases()), (1, panes), "{case}");
            assert_eq!(Tab::at(&Storage::default(), None, tab.fragment).bases(), 0, "{case}");
        }
    }
}

#[test]
fn a_file_has_the_bases_of_both_panes() {
    let mut tab = Tab::open(&Storage::default());
    tab.import(COMPOSE);
    tab.run(Command::Comparison(ComparisonCommand::Open(CompareWith::Copy)));
    tab.keep(StorageCommand::Download);

    let mut elsewhere = Tab::open(&Storage::default());
    elsewhere.keep(StorageCommand::Paste(tab.downloads.remove(0)));
    assert_eq!(elsewhere.bases(), 2);
}

#[test]
fn an_old_link_opens_with_its_base_and_is_passed_on_without() {
    let mut author = Tab::open(&Storage::default());
    author.import(COMPOSE);
    let text = author.model.as_saved(0).panes.remove(0).scenario;
    let old = Link { text, moment: None }.encode_for_file().ok();

    let mut tab = Tab::at(&Storage::default(), None, old);
    tab.run(Command::Share);
    assert_eq!((tab.bases(), tab.address_has_base()), (1, false));
    assert_eq!(tab.reloaded().bases(), 1);
}

#[test]
fn an_earlier_link_does_not_overwrite_later_comments() {
    let storage = Storage::default();
    let mut tab = Tab::open(&storage);
    tab.import(COMPOSE);
    let earlier = tab.fragment.clone();
    let text = format!("# Ask the owner\n{}", tab.text());
    tab.type_valid(&text);

    Tab::at(&storage, None, earlier).name("From the link");
    assert!(storage.all().iter().any(|entry| entry.value.contains("# Ask the owner")));
}

//! Walks through the gallery and the path for beginners in a tab that has a history, as a browser's does.

use crate::command::{Command, Edit};
use crate::comparison::command::ComparisonCommand;
use crate::effect::Effect;
use crate::gallery::address::{self, PROBLEMS_PAGE};
use crate::gallery::advice::{self, FIRST_STEPS};
use crate::model::{Browser, Model};
use crate::startup::update::StartupSources;
use crate::storage::command::StorageCommand;
use crate::tables::command::TablesCommand;
use crate::testing::visit;
use crate::update::update;
use crate::workers::pool::Job;

#[derive(Clone, Default)]
struct HistoryEntry {
    fragment: String,
    visit: Option<String>,
}

struct Tab {
    model: Model,
    entries: Vec<HistoryEntry>,
    current: usize,
    title: String,
    remembered: Option<String>,
    is_measuring: bool,
}

impl Tab {
    fn load(fragment: &str, remembered: Option<String>) -> Tab {
        let sources = StartupSources { tab: remembered, ..visit(fragment) };
        let mut model = Model::open(&sources, Browser::still());
        let gallery = model.finish_opening();
        let effects = std::mem::take(&mut model.effects);

        let entries = vec![HistoryEntry { fragment: fragment.into(), visit: None }];
        let title = String::new();
        let mut tab =
            Tab { model, entries, current: 0, title, remembered: None, is_measuring: false };
        tab.carry_out(effects);
        gallery.into_iter().for_each(|command| tab.run(command));
        tab
    }

    /// A tab with the user's own work.
    fn working() -> Tab {
        let mut tab = Tab::load("#fencing", None);
        tab.run(Command::Edit(Edit::Title("Mine".into())));
        tab
    }

    fn run(&mut self, command: Command) {
        let effects = update(&mut self.model, command);
        self.carry_out(effects);
    }

    fn carry_out(&mut self, effects: Vec<Effect>) {
        for effect in effects {
            match effect {
                Effect::SetFragment(fragment) => {
                    self.entries[self.current].fragment = fragment.unwrap_or_default();
                }
                Effect::RememberTab(text) => {
                    self.entries[self.current].visit = Some(text.clone());
                    self.remembered = Some(text);
                }
                Effect::PushHistory => {
                    self.current += 1;
                    self.entries.truncate(self.current);
                    self.entries.push(HistoryEntry::default());
                }
                Effect::GoBack(count) => self.current -= usize::from(count),
                Effect::SetTitle(title) => self.title = title,
                Effect::StartWorkers(Job::Tables, _) => self.is_measuring = true,
                Effect::ReadStored(command) => {
                    self.run(Command::Storage(StorageCommand::Stored(Vec::new(), command.into())));
                }
                Effect::Save(saving) => {
                    self.run(Command::Storage(StorageCommand::Saved(saving, true)));
                }
                _ => {}
            }
        }
    }

    /// Presses the browser's Back or Forward.
    fn go(&mut self, by: isize) {
        self.current = self.current.checked_add_signed(by).expect("an entry");
        let HistoryEntry { fragment, visit } = self.entries[self.current].clone();
        self.run(match visit.filter(|_| !address::is_address(&fragment)) {
            Some(visit) => Command::Storage(StorageCommand::Return(visit)),
            None => Command::FragmentChanged(fragment),
        });
    }

    fn address(&self) -> &str {
        &self.entries[self.current].fragment
    }

    fn scenario(&self) -> &str {
        &self.model.panes.active().session.document().title
    }

    fn seek_end(&mut self) {
        self.run(Command::SeekEnd);
        while self.model.is_seeking() {
            self.run(Command::Frame(0.0));
        }
    }
}

const OPEN_PROBLEMS: Command = Command::Tables(TablesCommand::Open(PROBLEMS_PAGE));

#[test]
fn back_closes_a_guide_and_then_the_gallery_and_the_work_stays() {
    let mut tab = Tab::working();
    let (link, document) = (tab.address().to_string(), tab.model.documents());
    tab.run(Command::Gallery(true));
    assert_eq!((tab.address(), &*tab.title), ("#gallery", "Patterns · Faultline"));
    tab.run(OPEN_PROBLEMS);
    assert_eq!(tab.address(), "#guide/problems");

    tab.go(-1);
    assert_eq!(tab.model.gallery.as_ref().map(|gallery| gallery.table), Some(None));
    tab.go(-1);
    assert!(tab.model.gallery.is_none() && tab.title.starts_with("Mine"));
    assert_eq!((tab.address(), tab.model.documents()), (&*link, document));

    tab.go(2);
    assert_eq!((&*tab.title, tab.scenario()), ("Patterns by problem · Faultline", "Mine"));
}

#[test]
fn the_pages_own_ways_out_leave_no_entries_behind() {
    let close_page = Command::Tables(TablesCommand::Close);
    for walk in [
        vec![Command::Gallery(true), Command::Gallery(true)],
        vec![Command::Gallery(true), OPEN_PROBLEMS],
        vec![Command::Gallery(true), OPEN_PROBLEMS, close_page.clone()],
        vec![OPEN_PROBLEMS],
        vec![OPEN_PROBLEMS, close_page],
    ] {
        let mut tab = Tab::load("#fencing&t=1s", None);
        walk.iter().for_each(|command| tab.run(command.clone()));
        tab.run(Command::Escape);
        assert_eq!((tab.current, tab.address()), (0, "#fencing&t=1s"), "{walk:?}");
    }
}

#[test]
fn back_returns_from_a_story_to_the_search_and_then_to_the_work() {
    let mut tab = Tab::working();
    tab.run(Command::Gallery(true));
    tab.run(Command::FindPattern("dogpile".into()));
    tab.run(Command::OpenStoryById("cache-invalidation", "stampede"));
    assert_eq!(tab.address(), "#cache-invalidation/stampede");

    tab.go(-1);
    assert_eq!(tab.model.gallery.as_ref().map(|gallery| &*gallery.query), Some("dogpile"));
    tab.go(-1);
    assert_eq!((tab.scenario(), tab.model.gallery.is_none()), ("Mine", true));
}

#[test]
fn an_address_opens_its_page_over_the_work_of_the_tab() {
    let work = Tab::working();
    let mut tab = Tab::load("#table/elections", work.remembered.clone());
    assert_eq!((&*tab.title, tab.scenario()), ("Elections compared · Faultline", "Mine"));
    assert!(tab.is_measuring && tab.model.notices.is_empty());
    assert_eq!((tab.entries.len(), tab.address()), (1, "#table/elections"));

    tab.run(Command::Tables(TablesCommand::Close));
    assert_eq!(tab.address(), "#gallery");
    tab.run(Command::Escape);
    assert_eq!((tab.entries.len(), tab.address()), (1, work.address()));
}

#[test]
fn an_unknown_page_gets_a_sentence_and_its_address_stays() {
    let tab = Tab::load("#guide/consistancy", None);
    let sentence = "There is no guide “consistancy”; did you mean “consistency”?";
    assert_eq!((&*tab.model.notices[0].text, tab.address()), (sentence, "#guide/consistancy"));
    assert!(tab.model.gallery.is_none());
}

#[test]
fn the_first_steps_lead_from_one_to_the_next_also_after_a_fix() {
    let mut tab = Tab::working();
    tab.run(advice::open(&FIRST_STEPS[0]));
    for (index, step) in FIRST_STEPS.iter().enumerate() {
        assert_eq!(tab.address(), format!("#{}/{}", step.pattern, step.story));
        assert_eq!(tab.model.panes.active().narration.caption().finished_step, None);
        tab.seek_end();
        let caption = tab.model.panes.active().narration.caption();
        assert_eq!(caption.finished_step, Some(index));

        if caption.has_remedy {
            tab.run(Command::Comparison(ComparisonCommand::Remedy));
            assert!(tab.model.panes.are_two());
        }
        tab.run(Command::OpenFirstStep(index + 1));
        assert!(!tab.model.panes.are_two());
    }
}

//! What is on the screen is saved, or the page says that it is not.

use super::*;
use kernel::ids::{NodeId, Seed};
use kernel::rng::{Purpose, Rng};
use pattern::editor::Change;

/// A tab whose work “New work” was refused, beside older work that is saved.
fn refused(storage: &Storage) -> Tab {
    let mut tab = Tab::open(storage);
    tab.name("Old work with a rather long title");
    storage.is_full.set(true);
    tab.run(Command::OpenPattern("raft", 1));
    tab.name("New work");
    tab
}

#[test]
fn refused_work_outlasts_other_work_and_is_stored_once_there_is_room() {
    let storage = Storage::default();
    let mut tab = refused(&storage);
    tab.reopen("Old work with a rather long title");
    tab.name("Old");
    assert_eq!((storage.titles(), tab.asks), (vec!["Old".to_string()], true));

    tab.reopen("New work");
    assert_eq!((tab.title(), tab.asks), ("New work", true));
    storage.is_full.set(false);
    tab.keep(StorageCommand::Recent(true));
    tab.keep(StorageCommand::Remove(tab.listed("Old")));
    assert_eq!((storage.titles(), tab.asks), (vec!["New work".to_string()], false));
    tab.name("Newer work");
    assert_eq!(storage.titles(), ["Newer work"]);
}

#[test]
fn a_download_only_settles_the_work_that_it_has() {
    let mut tab = refused(&Storage::default());
    tab.run(Command::OpenPattern("raft", 2));
    tab.name("Third work");
    tab.keep(StorageCommand::Download);
    assert!(tab.asks);

    tab.keep(StorageCommand::DownloadAll);
    let archive = tab.downloads.pop().expect("an archive");
    for title in ["Old work with a rather long title", "New work", "Third work"] {
        assert!(archive.contains(&format!("title {title}\n")), "{title}");
    }
    assert!(!tab.asks);
    tab.name("Changed again");
    assert!(tab.asks);
}

#[test]
fn refused_work_does_not_overwrite_that_of_another_tab() {
    let (storage, mut here) = working_on("Shared");
    let mut there = Tab::open(&storage);
    storage.is_full.set(true);
    here.name("Changed here");
    storage.is_full.set(false);
    there.name("Changed there");
    here.keep(StorageCommand::Recent(true));
    assert_eq!(
        (storage.titles(), here.asks),
        (vec!["Changed here".into(), "Changed there".into()], false)
    );
}

#[test]
fn a_refused_draft_counts_as_work_and_leaves_no_older_one_behind() {
    let storage = Storage::default();
    let mut tab = Tab::open(&storage);
    tab.run(Command::NewDesign(0));
    tab.type_in("first");
    storage.is_full.set(true);
    tab.type_in("second");
    tab.type_in("third");
    assert!(tab.asks);

    storage.is_full.set(false);
    tab.type_in("fourth");
    assert_eq!((tab.asks, drafts::stored_drafts(&storage)), (false, 1));
    tab.type_in(&"x".repeat(scenario::limits::TEXT_BYTES + 1));
    assert!(tab.asks);
    tab.run(Command::Editor(crate::editor::command::EditorCommand::Revert));
    assert_eq!((tab.asks, drafts::stored_drafts(&storage)), (false, 0));
}

/// A user at a browser whose storage is full at times.
struct Visitor {
    tab: Tab,
    rng: Rng,
    /// The number of titles that they have given.
    titles: u64,
    /// The last title of each work. Titles begin with the work's number.
    latest: BTreeMap<String, String>,
}

impl Visitor {
    /// The number of the open work; `None` for a story.
    fn work(&self) -> Option<String> {
        Some(self.tab.title().strip_prefix("Work ")?.split(' ').next()?.into())
    }

    /// Titles differ in length, because a full storage still takes a shorter value.
    fn retitle(&mut self) {
        self.titles += 1;
        let work = self.work().unwrap_or_else(|| self.titles.to_string());
        let padding = "x".repeat(self.rng.below(40) as usize);
        self.tab.name(&format!("Work {work} {padding}{}", self.titles));
        self.note_edit();
    }

    fn note_edit(&mut self) {
        self.latest.extend(self.work().map(|work| (work, self.tab.title().into())));
    }

    /// Undoing the first title of a work leaves a story.
    fn undo(&mut self) {
        let work = self.work();
        let documents = self.tab.model.documents();
        self.tab.run(Command::Undo);
        if let Some(work) = work
            && documents == self.tab.model.documents()
        {
            self.latest.remove(&work);
        }
        self.note_edit();
    }

    /// Whoever confirms the browser's question gives up the unsaved work that is not on the screen.
    fn reload(&mut self) {
        let shown = self.tab.model.as_saved(0);
        let stored = self.tab.storage.titles();
        let title = self.tab.title().to_string();
        self.latest.retain(|_, latest| stored.contains(latest) || *latest == title);
        self.tab = self.tab.reloaded();
        assert!(self.tab.model.as_saved(0).is_same_work(&shown));
    }

    fn act(&mut self) {
        let is_design = self.tab.model.panes.active().stage().is_design();
        match self.rng.below(14) {
            0..=2 => self.retitle(),
            3 | 4 => self.tab.storage.is_full.set(self.rng.below(2) == 0),
            5 => self.tab.run(Command::OpenPattern("fencing", 0)),
            6 => {
                self.tab.import(&format!("flowchart LR\n  web{0} --> pay{0}\n", self.titles));
                assert!(self.tab.asks || self.is_shown_stored());
                self.retitle();
            }
            7 => self.reload(),
            8 if !self.latest.is_empty() => {
                let index = self.rng.below(self.latest.len() as u64) as usize;
                self.tab.reopen(self.latest.values().nth(index).expect("in range"));
            }
            9 => self.undo(),
            10 => {
                self.tab.run(Command::Share);
                self.tab.run(Command::Escape);
            }
            11 if is_design => {
                let text = format!("typo{}\n{}", self.rng.below(1_000), self.tab.text());
                self.tab.type_in(&text);
            }
            12 if is_design => self.tab.run(Command::Design(Change::Add("cache".into(), None))),
            _ => self.tab.keep(StorageCommand::Leave),
        }
    }

    fn is_shown_stored(&self) -> bool {
        let shown = self.tab.model.as_saved(0);
        let is_same = |entry: &Entry| {
            format::decode(&entry.value).is_ok_and(|saved| saved.is_same_work(&shown))
        };
        self.tab.storage.all().iter().any(is_same)
    }

    fn check(&mut self) {
        let is_design = self.tab.model.panes.active().stage().is_design();
        assert_eq!(
            (self.tab.bases(), self.tab.address_has_base()),
            (usize::from(is_design), false)
        );
        let draft = is_design.then(|| self.tab.editor()).filter(|shown| shown.is_pending);
        if self.tab.asks {
            return;
        }

        let stored = self.tab.storage.titles();
        assert!(
            self.latest.values().all(|title| stored.contains(title)),
            "{:?} {stored:?}",
            self.latest
        );
        assert!(self.work().is_none() || self.is_shown_stored(), "{}", self.tab.title());
        let has =
            |text: &str| self.tab.storage.all().iter().any(|entry| entry.value.ends_with(text));
        assert!(draft.is_none_or(|draft| has(&draft.text)));
    }
}

#[test]
fn after_any_edits_reloads_and_refusals_the_work_is_stored_or_the_page_asks() {
    for seed in 0..24 {
        println!("seed {seed}");
        let storage = Storage::default();
        let tab = Tab::open(&storage);
        let mut visitor = Visitor {
            tab,
            rng: Rng::stream(Seed(seed), Purpose::Node(NodeId(0))),
            titles: 0,
            latest: BTreeMap::new(),
        };
        for _ in 0..40 {
            visitor.act();
            visitor.check();
        }

        // With room again, the next look at the storage saves everything.
        storage.is_full.set(false);
        visitor.tab.keep(StorageCommand::Recent(true));
        assert!(!visitor.tab.asks);
        visitor.check();
    }
}

//! Texts of designs that do not run: each scenario keeps its own.

use super::*;
use crate::editor::Shown;
use crate::editor::command::EditorCommand;
use crate::panels::tab::Tab as PanelTab;
use crate::storage::settings::DRAFT;
use crate::testing::{link_to, setting};
use pattern::editor::Change;

const DESIGN: &str = "load users open 6/s\n  do web.show\nservice web\n  on show: work 3ms";

fn scenario(title: &str) -> String {
    format!("faultline 3\ntitle {title}\npattern design\n{DESIGN}\nseed 1\nuntil 1s\n")
}

fn visit(storage: &Storage, title: &str) -> Tab {
    Tab::load(storage, None, Some(&scenario(title)))
}

pub(super) fn stored_drafts(storage: &Storage) -> usize {
    storage.all().iter().filter(|entry| entry.key.starts_with(DRAFT)).count()
}

impl Tab {
    pub(super) fn editor(&mut self) -> Shown {
        self.run(Command::Editor(EditorCommand::Open));
        self.model.snapshot.editor.clone().expect("a design")
    }

    pub(super) fn text(&mut self) -> String {
        self.editor().text.to_string()
    }

    pub(super) fn type_in(&mut self, text: &str) {
        self.editor();
        self.run(Command::Editor(EditorCommand::Typed(text.into())));
    }

    pub(super) fn type_valid(&mut self, text: &str) {
        self.type_in(text);
        self.run(Command::Editor(EditorCommand::Paused { is_valid: true, part: None }));
    }

    fn follow(&mut self, text: String, parameters: &str) {
        self.run(Command::FragmentChanged(link_to(&text) + parameters));
    }
}

#[test]
fn each_scenario_keeps_its_draft_through_switches_and_visits() {
    let storage = Storage::default();
    let mut tab = visit(&storage, "A");
    tab.type_in("for A\u{c}");
    tab.follow(scenario("B"), "");
    assert_eq!(tab.text(), DESIGN);
    tab.type_in("for B");
    tab.run(Command::OpenPattern("raft", 0));

    for (title, text) in [("A", "for A\u{c}"), ("B", "for B"), ("C", DESIGN)] {
        tab.follow(scenario(title), "");
        assert_eq!(tab.text(), text);
        assert_eq!(visit(&storage, title).text(), text);
    }
    assert_eq!(stored_drafts(&storage), 2);
}

#[test]
fn a_draft_ends_when_it_runs_or_is_reverted_or_discarded() {
    let storage = Storage::default();
    for title in ["A", "B", "C"] {
        visit(&storage, title).type_in("unfinished");
    }
    let mut tab = visit(&storage, "A");
    tab.type_valid(&DESIGN.replace("3ms", "4ms"));
    tab.follow(scenario("B"), "");
    tab.run(Command::Editor(EditorCommand::Revert));
    assert_eq!((tab.text().as_str(), stored_drafts(&storage)), (DESIGN, 1));

    let other = tab.editor().others.remove(0);
    assert_eq!(other.title(), Some("C"));
    tab.run(Command::Editor(EditorCommand::Discard(other.key)));
    assert_eq!((tab.editor().others.len(), stored_drafts(&storage)), (0, 0));
}

#[test]
fn a_draft_follows_edits_while_the_editor_is_hidden() {
    let storage = Storage::default();
    visit(&storage, "A").type_in("unfinished");
    let mut tab = visit(&storage, "A");
    tab.run(Command::Tab(PanelTab::Inspect));
    tab.name("Renamed");
    assert_eq!(Tab::open(&storage).text(), "unfinished");
    assert_eq!(visit(&storage, "A").text(), DESIGN);
}

#[test]
fn a_typo_loses_neither_the_canvas_edits_nor_what_was_typed() {
    let design = "load users open 6/s\n  do web.show\nservice web\n  on show: work 3ms; read db\nstore db\n\
                  service mail\n  on send: work 1ms";
    let cached =
        vec![setting("web", "replicas", "3"), Change::Add("cache".into(), Some("web".into()))];
    let renamed = vec![
        Change::Rename("db".into(), "orders".into()),
        Change::Connect("web".into(), "mail".into()),
    ];
    let removed = vec![Change::Remove("mail".into()), setting("db", "replicas", "2")];

    for changes in [cached, renamed, removed] {
        for (right, wrong) in
            [("do web.show", "do wbe.show"), ("service web", "servce web"), ("work 9", "wrok 9")]
        {
            for reloads in [false, true] {
                let open = |design: &str| {
                    Tab::load(
                        &Storage::default(),
                        None,
                        Some(&scenario("A").replace(DESIGN, design)),
                    )
                };
                let typed = design.replace("3ms", "9ms");
                let mut without_typo = open(&typed);
                let mut tab = open(design);
                tab.type_in(&typed.replace(right, wrong));
                tab.run(Command::Tab(PanelTab::Inspect));
                for change in &changes {
                    without_typo.run(Command::Design(change.clone()));
                    tab.run(Command::Design(change.clone()));
                    if reloads {
                        tab = tab.reloaded();
                        tab.run(Command::Tab(PanelTab::Inspect));
                    }
                }

                let corrected = tab.text().replace(wrong, right);
                tab.type_valid(&corrected);
                let [design, expected] = [&tab, &without_typo].map(|tab| {
                    scenario::pins::unpinned(
                        &tab.model.panes.active().session.scenario().setup.statements,
                    )
                });
                assert_eq!(design, expected, "{wrong}, {changes:?}: {corrected}");
            }
        }
    }
}

#[test]
fn a_draft_stays_with_its_watched_file() {
    let storage = Storage::default();
    let mut tab = Tab::load(&storage, None, Some(&(scenario("A") + "&file=a1")));
    tab.type_in("unfinished");
    tab.follow(scenario("A").replace("3ms", "9ms"), "&file=a1");
    assert_eq!((tab.text().as_str(), tab.editor().is_outdated), ("unfinished", true));

    tab.follow(scenario("Other"), "");
    tab.type_in("other");
    tab.follow(scenario("Renamed"), "&file=a1");
    assert_eq!(tab.text(), "unfinished");

    let text_of = |title, file| Tab::load(&storage, None, Some(&(scenario(title) + file))).text();
    assert_eq!(text_of("Renamed", "&file=b2"), DESIGN);
    assert_eq!(text_of("Changed overnight", "&file=a1"), "unfinished");
}

#[test]
fn two_tabs_that_continue_a_draft_keep_both_texts() {
    let storage = Storage::default();
    visit(&storage, "A").type_in("begun");
    let mut tabs = [visit(&storage, "A"), visit(&storage, "A")];
    tabs[0].type_in("first");
    tabs[1].type_in("second");

    let Shown { text, others, .. } = visit(&storage, "A").editor();
    assert_eq!((&*text, &*others[0].text, others.len()), ("second", "first", 1));
}

#[test]
fn the_draft_of_0_3_0_is_converted_once_there_is_room() {
    let values = serde_json::from_str(include_str!("../corpus/draft-0.3.0.json")).expect("JSON");
    let storage = Storage { values: Rc::new(RefCell::new(values)), ..Storage::default() };
    let released = storage.get(DRAFT).expect("a draft");
    let (_, text) = released.split_once('\u{c}').expect("two fields");
    let text = text.replace("retries=2", "retries=2 late=accept  # defaults of version 2");
    let text = text.replace(
        "mode=majority",
        "mode=majority election=unilateral write-lock=instant  # defaults of version 2",
    );
    storage.write("faultline.draft.newer", "3\nunknown");

    visit(&storage, "Unrelated").type_in("other");
    storage.is_full.set(true);
    assert_eq!(Tab::open(&storage).text(), text);
    assert_eq!(storage.get(DRAFT).as_ref(), Some(&released));

    storage.is_full.set(false);
    for _visit in 0..2 {
        assert_eq!(Tab::open(&storage).text(), text);
        assert_eq!((storage.get(DRAFT), stored_drafts(&storage)), (None, 3));
    }
}

#[test]
fn a_draft_of_version_2_finds_its_scenario() {
    let storage = Storage::default();
    let old = scenario("A").replace("faultline 3", "faultline 2").replace("until 1s\n", "");
    storage.write("faultline.draft.1-1", &format!("2\n\u{c}{old}\u{c}unfinished"));
    assert_eq!(visit(&storage, "B").text(), DESIGN);
    assert_eq!(visit(&storage, "A").text(), "unfinished");
}

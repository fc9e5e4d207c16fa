//! Tests the dialog of the import, with the real import.

use super::command::{ImportCommand, Origin};
use super::draft::{Change, Draft, IMPORTER, Source};
use super::update::{for_files, for_paste, for_paste_in_editor};
use crate::command::{Command, Edit};
use crate::model::Model;
use crate::shared::Declared;
use crate::startup::update::StartupSources;
use crate::storage::command::StorageCommand;
use crate::testing::open_from;
use crate::update::update;
use import::{ArrowKind, Connection, Kind};
use language::assumptions::Answer;

const RAFT: &str = "faultline 1\npattern raft\n";
const SHOP: &str = "flowchart LR\n  web --> ledger\n  web --> pay\n";
const COMPOSE: &str = "services:
  web:
    build: .
    depends_on: [db]
  db:
    image: postgres
  reports:
    build: .
    profiles: [extra]
    depends_on: [db]
";

struct Page(Model);

impl Page {
    fn new() -> Page {
        Page(open_from(&StartupSources::default()))
    }

    fn with(files: &[(&str, &str)]) -> Page {
        let mut page = Page::new();
        page.add(files);
        page
    }

    /// Carries out a command as if the importer had been loaded for it.
    fn run(&mut self, command: Command) {
        let command = match command {
            Command::Import(ImportCommand::Add(sources, origin)) => {
                Command::Import(ImportCommand::AddWith(Declared(&IMPORTER), sources, origin))
            }
            command => command,
        };
        update(&mut self.0, command);
    }

    fn add(&mut self, files: &[(&str, &str)]) {
        self.run(for_files(files.iter().map(|(name, text)| source(name, text)).collect()));
    }

    fn change(&mut self, change: Change) {
        self.run(Command::Import(ImportCommand::Change(change)));
    }

    fn draft(&self) -> &Draft {
        &self.0.importing.as_ref().expect("the dialog is open").draft
    }

    fn arrow(&self, from: &str, to: &str) -> Connection {
        let mut arrows = self.draft().report.arrows.iter();
        arrows.find(|arrow| arrow.from == from && arrow.to == to).expect("an arrow").clone()
    }

    fn kind(&self, name: &str) -> Option<Kind> {
        self.draft().report.parts.iter().find(|it| it.name == name).map(|it| it.kind)
    }

    fn text(&self) -> String {
        self.0.panes.active().session.document().to_text()
    }
}

fn source(name: &str, text: &str) -> Source {
    Source { name: name.into(), text: Ok(text.into()) }
}

#[test]
fn only_scenarios_bypass_the_import() {
    let opens = |name, text| {
        matches!(
            for_files(vec![source(name, text)]),
            Command::Storage(StorageCommand::OpenFile(..))
        )
    };
    assert!(opens("notes.txt", RAFT) && opens("damaged.faultline", "nothing"));
    assert!(!opens("shop.mmd", SHOP) && !opens("unknown", "nothing"));
    assert!(!opens("README.md", "Run this:\n\n    faultline import README.md\n"));
    assert!(matches!(for_paste(RAFT.into()), Command::Storage(StorageCommand::Paste(_))));
    assert!(matches!(for_paste(SHOP.into()), Command::Import(ImportCommand::Add(_, Origin::Page))));
    assert_eq!(for_paste_in_editor("store orders\n".into()), None);
}

#[test]
fn a_corrected_kind_reaches_the_design_and_can_be_taken_back() {
    let mut page = Page::with(&[("shop.mmd", SHOP)]);
    let guessed = page.draft().report.clone();
    assert_eq!(page.kind("pay"), Some(Kind::Service));
    page.change(Change::Kind("pay".into(), Kind::External));
    page.change(Change::Kind("pay".into(), Kind::Service));
    assert_eq!(page.draft().report, guessed);
    page.change(Change::Kind("pay".into(), Kind::External));
    page.run(Command::Import(ImportCommand::Open));
    assert!(page.0.importing.is_none() && page.0.notices.is_empty());
    assert!(page.text().contains("external pay"), "{}", page.text());
}

#[test]
fn cancelling_keeps_the_scenario_and_resumes_it() {
    let mut page = Page::new();
    page.0.set_playing(true);
    let before = page.text();
    page.add(&[("shop.mmd", SHOP)]);
    page.add(&[("compose.yaml", COMPOSE)]);
    assert!(!page.0.playback.is_playing());
    page.run(Command::Escape);
    assert!(page.0.importing.is_none() && page.0.playback.is_playing());
    assert_eq!(page.text(), before);
}

#[test]
fn a_correction_that_fails_keeps_the_table_and_opens_nothing() {
    let mut page = Page::with(&[("shop.mmd", SHOP)]);
    let before = page.text();
    for name in ["web", "ledger", "pay"] {
        page.change(Change::Kind(name.into(), Kind::Omitted));
    }
    assert!(page.draft().error.is_some() && page.draft().report.parts.len() == 3);
    page.run(Command::Import(ImportCommand::Open));
    assert_eq!(page.text(), before);
    page.change(Change::Kind("web".into(), Kind::Service));
    assert!(page.draft().scenario().is_some_and(|it| it.contains("service web")));
}

#[test]
fn choices_outlast_other_files_and_leave_with_their_parts() {
    let mut page = Page::with(&[("compose.yaml", COMPOSE)]);
    page.change(Change::Profile("extra".into(), true));
    page.change(Change::Kind("db".into(), Kind::Cache));
    page.add(&[("list.txt", "milk"), ("compose.yaml", COMPOSE)]);
    assert!(page.draft().scenario().is_none() && page.draft().sources.len() == 2);
    page.change(Change::Remove(1));
    assert_eq!([page.kind("db"), page.kind("reports")], [Some(Kind::Cache), Some(Kind::Service)]);
    page.add(&[("shop.mmd", SHOP)]);
    page.change(Change::Remove(0));
    assert_eq!((&page.draft().error, &page.draft().options), (&None, &Default::default()));
    page.change(Change::Remove(0));
    assert!(page.draft().error.is_none() && page.draft().report.parts.is_empty());
}

#[test]
fn another_diagram_is_chosen() {
    let text =
        format!("# A\n```mermaid\n{SHOP}```\n# B\n```mermaid\ngraph TD\n  app --> mail\n```\n");
    let mut page = Page::with(&[("README.md", &text)]);
    page.change(Change::Diagram(0));
    page.change(Change::Kind("pay".into(), Kind::External));
    page.change(Change::Diagram(1));
    assert!(page.draft().error.is_none() && page.kind("mail").is_some());
    assert_eq!(page.kind("pay"), None);
}

#[test]
fn a_refusal_is_the_imports_and_shows_where_the_text_came_from() {
    let refusal = |name| {
        let files = [import::File::new(name, "milk\neggs")];
        import::import_files(&files, &Default::default(), &|_| None).expect_err("no format")
    };
    assert_eq!(Page::with(&[("list", "milk\neggs")]).draft().error, Some(refusal("list")));
    let mut page = Page::new();
    page.run(for_paste_in_editor("milk\neggs".into()).expect("two lines"));
    assert!(page.0.importing.is_none() && page.0.notices.is_empty());
    page.run(for_paste("milk\neggs".into()));
    assert!(page.0.importing.is_none() && page.0.notices[0].text.contains(&refusal("")));
}

#[test]
fn an_arrow_is_corrected_and_the_guess_takes_that_back() {
    let mut page = Page::with(&[("shop.mmd", SHOP)]);
    let guessed = page.draft().report.clone();
    for kind in [ArrowKind::Optional, ArrowKind::Omitted, ArrowKind::Async] {
        page.change(Change::Arrow(page.arrow("web", "pay"), kind));
        assert_eq!((page.arrow("web", "pay").kind, page.draft().options.arrows.len()), (kind, 1));
        assert_ne!(page.draft().report.scenario, guessed.scenario);
    }
    page.change(Change::Arrow(page.arrow("web", "pay"), ArrowKind::Required));
    assert_eq!(page.draft().report, guessed);
}

#[test]
fn an_added_arrow_goes_with_its_part_and_a_refused_one_changes_nothing() {
    let mut page = Page::with(&[("compose.yaml", COMPOSE), ("shop.mmd", SHOP)]);
    page.change(Change::Connect("pay".into(), "db".into()));
    assert!(page.draft().has_corrected(&page.arrow("pay", "db")));

    let before = page.draft().report.scenario.clone();
    page.change(Change::Connect("db".into(), "db".into()));
    assert!(page.draft().refusal.is_some() && page.draft().scenario() == Some(&before));

    page.change(Change::Remove(1));
    assert!(page.draft().scenario().is_some() && page.draft().options.arrows.is_empty());
}

#[test]
fn an_answer_survives_an_import_of_the_same_system() {
    let mut page = Page::with(&[("shop.mmd", SHOP)]);
    page.run(Command::Import(ImportCommand::Open));
    for answer in ["web:pay.timeout=123ms", "web:ledger.call=optional"] {
        page.run(Command::Edit(Edit::Answer(answer.parse::<Answer>().expect("an answer"))));
    }

    page.add(&[("shop.mmd", &format!("{SHOP}  web --> mail\n"))]);
    assert!(page.draft().report.scenario.contains("timeout=123ms"));
    assert_eq!(page.arrow("web", "ledger").kind, ArrowKind::Optional);
    page.change(Change::Update(false));
    assert!(!page.draft().report.scenario.contains("timeout=123ms"));

    page.run(Command::Import(ImportCommand::Show(false)));
    page.add(&[("compose.yaml", COMPOSE)]);
    assert!(!page.draft().is_update);
}

#[test]
fn an_update_keeps_edits_and_a_corrected_arrow_replaces_an_answer() {
    let mut page = Page::with(&[("compose.yaml", COMPOSE)]);
    page.run(Command::Import(ImportCommand::Open));
    let edited = page.text().replace("2..5ms", "30ms");
    page.run(for_files(vec![source("shop.faultline", &edited)]));
    page.run(Command::Edit(Edit::Answer("web:db.call=optional".parse().expect("an answer"))));

    page.add(&[("compose.yaml", &COMPOSE.replacen("build: .", "build: .\n    scale: 5", 1))]);
    assert_eq!(page.arrow("web", "db").kind, ArrowKind::Optional);
    page.change(Change::Arrow(page.arrow("web", "db"), ArrowKind::Required));
    assert_eq!(page.arrow("web", "db").kind, ArrowKind::Required);
    page.run(Command::Import(ImportCommand::Open));
    let text = page.text();
    assert!(text.contains("web replicas=5") && text.contains("work 30ms"), "{text}");
    assert!(!text.contains("Conflict"), "{text}");
}

#[test]
fn compose_overlays_follow_their_base_in_any_order_of_the_file_dialog() {
    let scaled = |replicas: u8| format!("services:\n  web: {{build: ., scale: {replicas}}}");
    let page = Page::with(&[
        ("compose.override.yaml", &scaled(3)),
        ("compose.prod.yaml", &scaled(4)),
        ("compose.yaml", &scaled(2)),
    ]);
    let design = page.draft().scenario().expect("a design");
    assert!(design.contains("service web replicas=4"), "{design}");
}

//! Questions and options in the page, with workers that answer in turn.

use kernel::time::Time;
use review::Work;

use super::Decision;
use super::command::DecisionCommand::{self, *};
use crate::command::Command;
use crate::effect::Effect;
use crate::panels::tab::Tab;
use crate::present::command::PresentCommand;
use crate::review::command::ReviewCommand;
use crate::review::crew::Status;
use crate::review::tests::Page;
use crate::update::update;
use crate::workers::pool::Job;

/// While pay is slow, the retry charges again.
const DESIGN: &str = "faultline 3\npattern design\nload users every 500ms\n  do api.order
service api\n  on order: pay.charge\nservice pay\n  on charge: fact charged; work 10ms
edge users -> api timeout=2s\nedge api -> pay timeout=100ms retries=1
promise charged at most once\nuntil 3s\n";

impl Page {
    fn decision(&self) -> &Decision {
        self.model.decision.as_ref().expect("a table")
    }

    fn decide(&mut self, command: DecisionCommand) {
        self.review(ReviewCommand::Decision(command));
    }

    fn ask(&mut self, fault: &str) {
        self.press(Command::Seek(Time(1_000_000)));
        self.press(Command::ActFromText(fault.into()));
        self.decide(AddQuestion);
    }

    fn branches(&self) -> Vec<&str> {
        self.document().branches.iter().map(|branch| &*branch.name).collect()
    }

    /// The title of the headline, once the cursor has arrived.
    fn headline(&mut self) -> String {
        while self.model.panes.active().session.goal().is_some() {
            self.press(Command::Frame(0.0));
        }
        self.model.panes.active().account.headline.clone().expect("a headline").lead
    }
}

/// Two questions, and an option with more replicas.
fn filled() -> Page {
    let mut page = Page::with(DESIGN);
    page.ask("input pay latency 150ms");
    page.ask("crash api");
    page.decide(AddOption);
    page.set("api", "replicas", "2");
    page.work(usize::MAX);
    page
}

#[test]
fn faults_move_into_questions_and_edits_into_the_shown_option() {
    let page = filled();
    assert_eq!(page.branches()[1..], ["Question: api crashes", "Option: Option 2"]);
    let document = page.document();
    assert!(
        document.setup.actions.is_empty()
            && !document.setup.statements.concat().contains("replicas")
    );
    assert_eq!(document.branches[1].scenario.setup.actions.len(), 1);
    assert!(page.decision().table.is_done());
    assert_eq!((page.decision().row, page.decision().cell), (Some(1), Some(5)));
}

#[test]
fn each_cell_opens_the_run_that_it_reports_and_undo_returns() {
    let mut page = filled();
    for cell in 0..6 {
        page.decide(Open(cell));
        let outcome = page.decision().table.cells[cell].outcome.clone().expect("it has run");
        assert!(outcome.sentence.starts_with(&page.headline()), "{outcome:?}");
        assert_eq!(page.decision().cell, Some(cell));
        assert!(page.branches().len() <= 4);
    }
    page.press(Command::Undo);
    assert_eq!(page.decision().cell, Some(4));

    // An edit there changes the option, and only its row runs again.
    page.set("api", "replicas", "3");
    assert_eq!((page.decision().table.progress(), page.decision().row), ((3, 6), Some(1)));
}

#[test]
fn a_fault_in_a_cell_or_in_the_past_makes_another_question_and_leaves_no_branch() {
    let mut page = filled();
    page.decide(Open(1));
    page.press(Command::ActFromText("crash pay".into()));
    page.decide(AddQuestion);
    page.press(Command::Seek(Time(2_900_000)));
    page.ask("pause pay");
    assert_eq!(
        page.branches()[3..],
        ["Question: api crashes and pay crashes", "Question: pay pauses"]
    );

    // The faults of a cell are a question already.
    page.decide(Open(0));
    page.decide(AddQuestion);
    assert_eq!((page.branches().len(), page.decision().cell), (5, Some(4)));
    assert!(page.model.notices[0].text.starts_with("Break something first"));
}

#[test]
fn names_change_and_removals_are_undone_without_another_run() {
    let mut page = filled();
    page.decide(Open(4));
    page.decide(Rename(2, " Two | replicas".into()));
    page.decide(Rename(2, " ".into()));
    assert_eq!(page.model.notices[0].text, "Each option needs a name.");
    assert_eq!(page.decision().table.options[1].name, "Two | replicas");
    page.decide(Remove(0));
    assert_eq!(page.branches(), ["Question: api crashes", "Option: Two | replicas"]);
    assert!(page.decision().table.is_done());
    page.press(Command::Undo);
    assert_eq!(page.decision().cell, Some(4));
}

#[test]
fn the_links_of_the_markdown_open_their_cells_in_the_same_table() {
    let mut page = filled();
    let effects = update(&mut page.model, Command::Review(ReviewCommand::Decision(Copy)));
    let Some(Effect::Copy(markdown, _)) = effects.first() else { panic!("{effects:?}") };
    let links = markdown.split("(<https://here/").skip(1).map(|rest| rest.split('>').next());
    assert_eq!(links.clone().count(), 6);

    for (cell, fragment) in links.enumerate() {
        let mut reader = Page::at(fragment.map(String::from), vec![0]);
        assert!(markdown.contains(&reader.headline()) || cell % 3 == 2);
        assert_eq!((reader.decision().cell, &*reader.model.notices), (Some(cell), &[][..]));
        reader.decide(Open(2));
        assert_eq!(reader.branches(), page.branches());
    }
}

#[test]
fn a_full_table_says_so_and_its_work_can_be_stopped() {
    let mut page = Page::with(DESIGN);
    (0..16).for_each(|_| page.decide(AddOption));
    assert!(page.model.notices[0].text.starts_with("The table is full"));
    page.review(ReviewCommand::Stop(Job::Decision));
    page.work(usize::MAX);
    assert_eq!(
        (&page.decision().crew.status, page.decision().table.progress()),
        (&Status::Stopped, (0, 16))
    );
    page.review(ReviewCommand::Start(Job::Decision));
    page.work(usize::MAX);
    assert!(page.decision().table.is_done());
}

#[test]
fn a_repair_becomes_an_option_under_the_fault_that_it_repairs() {
    let mut page = Page::with(&format!("{DESIGN}at 1s input pay latency 150ms\n"));
    page.press(Command::Tab(Tab::Break));
    while page.model.fix(0).is_none() {
        page.work(1);
    }
    page.decide(AddFix(0));
    page.press(Command::Tab(Tab::Watch));
    while !page.decision().table.is_done() {
        page.work(1);
    }
    let is_harmed =
        |cell: usize| page.decision().table.cells[cell].words().unwrap().1 == observer::Tone::Harm;
    assert_eq!((page.branches().len(), is_harmed(0), is_harmed(2)), (2, true, false));
    let (unrepaired, _) = page.decision().table.cells[0].words().unwrap();
    assert!(unrepaired.contains("twice") && unrepaired.contains("requests failed"), "{unrepaired}");
}

#[test]
fn a_presentation_goes_on_with_the_cell_that_is_pressed() {
    let mut page = filled();
    page.press(Command::Present(PresentCommand::Start));
    for cell in [0, 2] {
        page.decide(Open(cell));
        let present = page.model.present.as_ref().expect("it goes on");
        assert!(!present.is_aside() && page.decision().cell == Some(cell));
    }
}

//! Decisions about findings in the page, and what it says after an edit.

use crate::command::{Command, Edit};
use crate::review::command::ReviewCommand;
use crate::review::crew::Status;
use crate::review::tests::Page;
use crate::storage::{convert, format};
use crate::testing::{link_to, parse};
use language::decisions::{Decision, DecisionEdit, DecisionKind};
use pattern::editor::{Change, Part};
use review::findings::Changes;

const DESIGN: &str = "faultline 3\npattern design\nload users every 500ms\n  do pay.charge
service pay\n  on charge: fact charged; work 10ms\nedge users -> pay timeout=100ms retries=1
promise charged at most once\nuntil 3s\n";

fn drop_retries(callee: &str) -> Command {
    let part = Part::Edge("users".into(), callee.into());
    Command::Design(crate::design::set(part, "retries", "0".into()))
}

fn changes_after(page: &mut Page, command: Command) -> Changes {
    page.press(command);
    page.finish_findings();
    page.table().findings.changes.clone()
}

#[test]
fn a_returned_comment_is_signed_and_leads_the_summary() {
    let mut page = Page::reviewed(DESIGN);
    for (text, author) in [("Is \"twice\" # rare?", " Ana "), ("\"No\"", ""), (" ", "Ana")] {
        let ids = page.table().findings.cards[0].ids.clone();
        page.review(ReviewCommand::Comment { ids, text: text.into(), author: author.into() });
    }

    let returned = page.shared();
    let notes = &returned.model.received().expect("a summary").notes;
    assert_eq!(
        Vec::from_iter(notes.iter().map(|note| note.text.as_str())),
        ["Is \"twice\" # rare? — Ana, 1 Jan 1970", "\"No\" — 1 Jan 1970"]
    );
}

#[test]
fn decisions_keep_the_review_and_follow_a_rename() {
    let mut page = Page::reviewed(DESIGN);
    let text = "a \"b\" # c \\ pin=1,2 <i> 5 ms {x} 日本 \"";
    page.review(ReviewCommand::Open(page.table().findings.cards[0].cell.unwrap()));
    for kind in [DecisionKind::Comment, DecisionKind::Accept] {
        let ids = page.table().findings.cards[0].ids.clone();
        page.review(ReviewCommand::Decide(DecisionEdit::Add(Decision {
            kind,
            ids,
            text: format!("{text}\n"),
        })));
        assert_eq!(page.table().status, Status::Done);
    }
    assert_eq!(scenario::pins::decisions(&page.document().setup.statements).count(), 2);
    assert_eq!(page.shared().document().setup, page.document().setup);

    let rename = Command::Design(Change::Rename("pay".into(), "bank".into()));
    assert_eq!(changes_after(&mut page, rename), Changes::default());
    let ruling = page.table().findings.cards[0].ruling.clone();
    assert!(ruling.is_accepted && ruling.reasons == [text] && ruling.notes == [text], "{ruling:?}");

    changes_after(&mut page, drop_retries("bank"));
    assert_eq!(page.table().findings.unmatched, ruling.decisions);
    page.review(ReviewCommand::Decide(DecisionEdit::Withdraw(ruling.decisions)));
    assert_eq!(scenario::pins::decisions(&page.document().setup.statements).count(), 0);
}

#[test]
fn only_what_was_tried_again_is_resolved() {
    let mut page = Page::reviewed(DESIGN);
    let title = vec![page.table().findings.cards[0].title.clone()];
    page.press(drop_retries("pay"));
    while page.panel().faults.as_ref().is_none_or(|table| table.status != Status::Done) {
        assert!(page.panel().faults.iter().all(|table| table.findings.changes.resolved.is_empty()));
        page.work(1);
    }
    assert_eq!(page.table().findings.changes.resolved, title);
    assert_eq!(changes_after(&mut page, Command::Undo).new, [1]);

    let unpromise = Command::Design(Change::Promise("charged at most once".into(), String::new()));
    // Without its promise, the duplicate is a new remark.
    assert_eq!(
        changes_after(&mut page, unpromise),
        Changes { unconfirmed: title, new: vec![1], ..Changes::default() }
    );
}

#[test]
fn a_finding_opens_the_run_that_has_its_notes() {
    let mut page = Page::reviewed(DESIGN);
    let open = ReviewCommand::Open(page.table().findings.cards[0].cell.unwrap());
    page.review(open.clone());
    let shown =
        page.model.panes.active().session.scenario().to_text() + "at 1s note pay Ask the bank\n";
    let noted = parse(&shown);
    page.press(Command::Edit(Edit::Typed(noted.into())));

    page.press(Command::ShowBranch(scenario::BranchId::Trunk));
    page.review(open);
    assert_eq!(page.model.panes.active().session.scenario().notes.len(), 1);
    assert_eq!(page.document().proposal.trials.len(), 1);
}

#[test]
fn an_injected_fault_is_not_part_of_the_story_after_a_reload() {
    let mut page = Page::with(&format!("{DESIGN}at 2s crash pay\n"));
    page.press(Command::Edit(Edit::ActFromText("input pay latency 1s".into())));
    let value = format::encode(&page.model.as_saved(0));
    assert!(value.starts_with("{\"faultline_saved\":4,"));

    let session = convert::open(&format::decode(&value).unwrap()).unwrap().session;
    assert_eq!(session.document().setup.actions.len(), 2);
    assert_eq!(session.written().setup.actions.len(), 1);
}

#[test]
fn a_received_document_lists_its_findings_before_any_run() {
    let author = Page::reviewed(DESIGN);
    let study = author.model.review.study.as_ref().unwrap();
    let findings = study.findings().unwrap();
    let recalled = findings.entries().iter().map(review::report::Recalled::of).collect();
    let recap = export::report::recap::Recap::new(&study.scenario, "2 Jan 2027".into(), recalled);
    let title = author.table().findings.cards[0].title.clone();
    let link = link_to(DESIGN);
    let open = |packed: &str| Page::at(Some(format!("{link}&reviewed={packed}")), vec![0]);

    let mut reader = open(&recap.pack().unwrap());
    let list = reader.panel().recalled.as_ref().expect("the findings");
    assert!(list.cards[0].title == title && list.cards[0].is_final);
    assert!(list.headline.starts_with("These findings are from the review of 2 Jan 2027"));

    reader.press(drop_retries("pay"));
    assert!(reader.panel().recalled.as_ref().unwrap().headline.contains("out of date"));
    reader.finish_findings();
    assert!(reader.panel().recalled.is_none());
    assert!(open("1damaged").panel().recalled.is_none());
}

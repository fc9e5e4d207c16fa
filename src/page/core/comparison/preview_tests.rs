//! The preview of a fix leaves the user's work and its history alone.

use crate::command::{Command, Edit, Selection};
use crate::comparison::command::ComparisonCommand;
use crate::panels::tab::Tab;
use crate::review::command::ReviewCommand;
use crate::review::tests::Page;
use compare::Side;
use kernel::ids::NodeId;

const DESIGN: &str = "faultline 3
title Draft
pattern design
load users every 200ms
  do pay.charge
service pay
  on charge: fact charged; work 10ms
edge users -> pay timeout=100ms retries=1
promise charged at most once
until 3s
";

/// Previews the fix of the first finding, and points at its pane.
fn preview(page: &mut Page) {
    page.work(usize::MAX);
    let table = page.model.review.panel().unwrap().faults.as_ref().unwrap();
    page.review(ReviewCommand::CompareFinding(table.findings.cards[0].cell.unwrap()));
    for command in
        [Command::Mark(Vec::new()), Command::Select(Selection::Node(NodeId(0))), Command::SeekEnd]
    {
        page.press(Command::On(Side::B, command.into()));
    }
    assert!(page.model.preview().is_some() && page.model.panes.side() == Side::A);
}

#[test]
fn only_apply_changes_the_work_and_one_undo_takes_that_back() {
    let mut page = Page::with(DESIGN);
    page.press(Command::Edit(Edit::Title("Mine".into())));
    page.press(Command::Tab(Tab::Break));
    let work = page.document().to_text();

    let ends = [ComparisonCommand::End, ComparisonCommand::Keep(Side::B)].map(Command::Comparison);
    for end in ends.into_iter().chain([Command::Escape, Command::Undo]) {
        preview(&mut page);
        let saved = page.model.as_saved(0).panes;
        assert!(saved.len() == 1 && saved[0].scenario == work);
        page.press(end.clone());
        assert_eq!(page.document().to_text(), work, "{end:?}");
        assert!(!page.model.panes.are_two());
    }

    preview(&mut page);
    let fixed = page.model.panes.other().unwrap().session.scenario().setup.statements.clone();
    page.review(ReviewCommand::ApplyPreview);
    let applied = page.document();
    assert_eq!((&*applied.title, &applied.setup.statements), ("Mine", &fixed));
    assert!(applied.branches.is_empty() && applied.setup.actions.is_empty());

    page.press(Command::Undo);
    assert_eq!(page.document().to_text(), work);
    page.press(Command::Undo);
    assert_eq!(page.document().title, "Draft");
}

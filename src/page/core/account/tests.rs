//! What the page says about a run, as a user plays and edits it.

use crate::account::{Headline, Tone};
use crate::command::{Command, Edit};
use crate::comparison::command::{CompareWith, ComparisonCommand};
use crate::effect::Effect;
use crate::model::Model;
use crate::testing::{act, seek};
use crate::update::{settle, update};
use kernel::time::Time;
use observer::Kind;

fn open(fragment: &str) -> Model {
    let mut model = crate::testing::open(fragment);
    settle(&mut model, true, false);
    model
}

fn headline(model: &Model) -> &Headline {
    model.panes.active().account.headline.as_ref().expect("the cursor has arrived")
}

/// A leader that is cut off has just acknowledged a record, which no other broker has.
fn doomed_record() -> Model {
    let mut model = open("#kafka/sandbox");
    update(&mut model, Command::Edit(Edit::Param("acks", "1".into())));
    act(&mut model, "partition b0 p0 | b1 b2 k0 c0 g0");
    act(&mut model, "input p0 send");
    model
}

#[test]
fn a_loss_leads_the_headline_and_the_summary_until_the_cursor_goes_back() {
    let mut model = doomed_record();
    seek(&mut model, Time(1_300_000));
    assert_eq!(headline(&model).tone, Tone::Harm);
    assert!(model.snapshot.situation[1].starts_with("1 acknowledged record was lost"));

    seek(&mut model, Time(100_000));
    assert_ne!(headline(&model).kind, Kind::Data);
}

#[test]
fn the_observer_may_lag_while_the_run_plays_but_not_on_pause() {
    let mut model = doomed_record();
    model.panes.active_mut().account.next_report_ms = f64::INFINITY;
    let report = model.panes.active().account.report.clone();
    update(&mut model, Command::TogglePlay);
    model.panes.active_mut().session.seek(Time(1_300_000)).unwrap();
    model.take_snapshot();
    assert_eq!(model.panes.active().account.report, report);

    update(&mut model, Command::TogglePlay);
    assert_eq!(headline(&model).kind, Kind::Data);
}

#[test]
fn each_side_of_a_comparison_has_its_own_headline() {
    let mut model = doomed_record();
    let healthy = CompareWith::Text("faultline 1\npattern kafka\n".into());
    update(&mut model, Command::Comparison(ComparisonCommand::Open(healthy)));
    seek(&mut model, Time(2_000_000));

    let headlines = model.panes.iter().filter_map(|pane| pane.account.headline.as_ref());
    let kinds: Vec<Kind> = headlines.map(|headline| headline.kind).collect();
    assert_eq!(kinds, [Kind::Data, Kind::Well]);
}

#[test]
fn nothing_is_claimed_on_the_way_to_a_distant_time() {
    let mut model = open("#raft&t=1s");
    update(&mut model, Command::Seek(Time(600_000_000)));
    assert_eq!(model.panes.active().account.headline, None);

    update(&mut model, Command::CancelSeek);
    assert!(model.panes.active().account.headline.is_some());
}

#[test]
fn a_blocked_property_says_by_what_and_for_how_long() {
    let mut model = open("#raft/sandbox");
    assert!(model.snapshot.blockages.iter().all(Option::is_none));

    act(&mut model, "crash n0 n1 n2");
    act(&mut model, "input c0 put x=1");
    seek(&mut model, Time(20_000_000));
    let blockage = model.snapshot.blockages.iter().flatten().next().expect("no majority is up");
    assert!(blockage.starts_with("for ") && blockage.contains("down"), "{blockage}");
}

#[test]
fn the_title_of_an_edited_story_is_its_origin_until_the_edit_is_undone() {
    let mut model = open("#kafka/acks-1&t=0.52s");
    let title = model.panes.active().session.document().title.clone();

    let effects = update(&mut model, Command::Heal);
    let origin = format!("from: {title}");
    assert_eq!(model.panes.active().title(), origin);
    let names_tab =
        |effect: &Effect| matches!(effect, Effect::SetTitle(tab) if tab.starts_with(&origin));
    assert!(effects.iter().any(names_tab));

    update(&mut model, Command::Undo);
    assert_eq!(model.panes.active().title(), title);
}

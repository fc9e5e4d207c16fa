//! How the faults of a question reach the options, and what cells say.

use super::*;
use crate::work::perform_round;

const DESIGN: &str =
    "load users every 100ms\n  do api.put\nservice api\n  on put: write db; mail.send
store db\nexternal mail\n  on send: work 5ms; fact mailed\nedge users -> api timeout=500ms\n";

fn open(option: &str, question: &str) -> DecisionTable {
    let indented = |lines: &str| String::from_iter(lines.lines().map(|line| format!("  {line}\n")));
    let text = format!(
        "faultline 8\npattern design\n{DESIGN}option B\n{}question A\n{}",
        indented(option),
        indented(question)
    );
    DecisionTable::of(&Scenario::parse(&text, catalogue::ALL).unwrap())
}

/// The finished table of one option and one question. Its cells are A and B under the question, and then without faults.
fn table(option: &str, question: &str) -> DecisionTable {
    let mut table = open(option, question);
    perform_round(&mut table, true);
    assert!(table.is_done() && table.cells.len() == 4);
    table
}

#[test]
fn faults_follow_their_targets_into_an_option() {
    let queued =
        "remove external mail\nbroker out\nservice api\n  on put: write db; publish out.sent";
    let renamed = "remove store db\nstore orders\nservice api\n  on put: write orders; mail.send\norder users api orders mail";
    for (option, question, expected) in [
        ("store db replicas=2", "at 1s crash db", [Some("crash db"), Some("crash db0")]),
        ("store db replicas=2", "with B\nat 1s crash db0", [Some("crash db"), Some("crash db0")]),
        ("store db replicas=2", "with B\nat 1s crash db1", [None, Some("crash db1")]),
        (renamed, "at 1s isolate db", [Some("isolate db"), Some("isolate orders")]),
        (queued, "at 1s input mail errors 50%", [Some("input mail errors 50%"), None]),
        (queued, "at 1s crash mail", [Some("crash mail"), None]),
        (queued, "at 1s crash db", [Some("crash db"), Some("crash db")]),
    ] {
        for (cell, expected) in open(option, question).cells.iter().zip(expected) {
            let written =
                cell.run.as_ref().map(|run| run.write_actions(&run.setup.actions).remove(0).1);
            assert_eq!(written.as_deref().ok(), expected, "{question}");
            assert_eq!(cell.words().is_some(), expected.is_none());
        }
    }
}

#[test]
fn a_price_does_not_hide_that_an_option_fails_without_faults() {
    let table = table("edge users -> api timeout=1ms", "at 1s crash db");
    let [healthy, failing] = [2, 3].map(|cell| table.cells[cell].words().unwrap());
    assert!(healthy.text.ends_with(" ms") && healthy.tone == Tone::Neutral, "{healthy:?}");
    assert!(failing.text.contains("failed") && failing.tone <= Tone::Warning, "{failing:?}");
}

#[test]
fn an_edit_of_one_option_keeps_the_outcomes_of_the_others() {
    let earlier = table("edge users -> api timeout=400ms", "at 1s crash db");
    let mut later = open("edge users -> api timeout=300ms", "at 1s crash db");
    assert!(!later.take_over(&earlier));
    later.remember(&earlier.cells);
    assert_eq!(std::iter::from_fn(|| later.next()).count(), 2 * SEEDS);
}

#[test]
fn the_network_of_a_question_counts_for_every_option() {
    let table = table("network latency=20ms", "network loss=40%");
    for cell in &table.cells[..2] {
        assert!(cell.words().unwrap().tone <= Tone::Warning, "{:?}", cell.words());
    }
    let [asked, calm] = [1, 3].map(|cell| table.cells[cell].run.as_ref().unwrap().setup.network);
    assert!(asked.latency == calm.latency && asked.loss > calm.loss);
}

#[test]
fn a_long_question_comes_last() {
    let mut table = open("", "at 1s crash db for 30min");
    let ends =
        Vec::from_iter(std::iter::from_fn(|| table.next()).map(|trial| trial.scenario.until));
    assert!(ends.is_sorted() && ends.first() < ends.last());
    assert_eq!(table.rows[0].detail, "for 30 min");
}

#[test]
fn a_cell_opens_the_run_that_it_tells_of() {
    let option = "edge api -> mail timeout=50ms retries=1\npromise mailed at most once";
    let table = table(option, "at 1s input mail latency 80ms for 2s");
    let words = table.cells[1].words().unwrap();
    assert!(words.is_broken && words.text.contains("mailed twice"), "{words:?}");
    assert_eq!(words.caveat.as_ref().unwrap(), "data damaged in 5 of 5 runs");
    assert_eq!(
        [0, 1].map(|column| table.promises_kept(column).unwrap().text),
        ["None made", "0 of 1"]
    );

    let Opened { document, trial, at } = table.opened(1, &table.document).unwrap();
    let run = document.branch(trial).unwrap();
    let early = Outcome::of(&Scenario { until: at, ..run.clone() }, 0).unwrap();
    assert!(at < run.until && words.text.starts_with(&early.tally.size.to_string()), "{early:?}");
}

#[test]
fn a_cell_is_the_median_unless_data_is_damaged() {
    let mut table = table("", "at 1s crash db for 1s");
    let failed = table.cells[0].shown().unwrap().1.clone();
    for (outcome, size) in table.cells[0].outcomes.iter_mut().zip([4, 9, 1, 5, 2]) {
        let tally = observer::Summary { size, ..failed.tally.clone() };
        *outcome = Some(Ok(Outcome { tally, ..failed.clone() }));
    }
    assert_eq!(table.cells[0].shown().unwrap().0, 0);

    let Some(Ok(rare)) = &mut table.cells[0].outcomes[2] else { unreachable!() };
    rare.tally.has_damaged_data = true;
    assert_eq!(table.cells[0].shown().unwrap().0, 2);
    assert!(table.cells[0].words().unwrap().line().ends_with("data damaged in 1 of 5 runs"));
}

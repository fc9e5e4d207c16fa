//! How the faults of a question reach other designs, and what cells say.

use super::*;
use crate::work::perform_round;

const DESIGN: &str =
    "load users every 100ms\n  do api.put\nservice api\n  on put: write db; mail.send
store db\nexternal mail\nedge users -> api timeout=500ms\n";

/// The finished table of a question about a design, and of one option.
fn table(asked_of: &str, faults: &str, option: &str) -> DecisionTable {
    let text = format!(
        "faultline 3\npattern design\n{asked_of}until 3s\nbranch Other from 0s\nat 1s crash api
branch Option: B from 0s\n{option}branch Question: A from 0s\n{faults}\n"
    );
    let mut table = DecisionTable::of(&Scenario::parse(&text, catalogue::ALL).unwrap());
    perform_round(&mut table, true);
    assert!(table.is_done() && table.cells.len() == 4);
    table
}

#[test]
fn faults_follow_their_targets_into_an_option() {
    let replicated = DESIGN.replace("store db", "store db replicas=2");
    let queued =
        DESIGN.replace("mail.send", "publish out.sent").replace("external mail", "broker out");
    for (asked_of, faults, option, expected) in [
        (DESIGN, "crash db", &*replicated, Some("crash db0")),
        (&replicated, "crash db0", DESIGN, Some("crash db")),
        (&replicated, "crash db1", DESIGN, None),
        (DESIGN, "isolate db", &DESIGN.replace("db", "orders"), Some("isolate orders")),
        (DESIGN, "input mail errors 50%", &queued, None),
        (DESIGN, "input api deploy", &DESIGN.replace("service api", "external api"), None),
        (DESIGN, "crash mail", &queued, None),
        (DESIGN, "crash db", &queued, Some("crash db")),
    ] {
        let cell = &table(asked_of, &format!("at 1s {faults}"), option).cells[2];
        let written =
            cell.run.as_ref().map(|run| run.write_actions(&run.setup.actions).remove(0).1);
        assert_eq!(written.as_deref(), expected, "{faults}");
        assert_eq!(cell.words().unwrap().0.starts_with("Lacks"), expected.is_none());
    }
}

#[test]
fn a_price_does_not_hide_that_an_option_fails_without_faults() {
    let table = table(DESIGN, "at 1s crash db", &DESIGN.replace("500ms", "1ms"));
    let [(healthy, calm), (failing, alarm)] = [1, 3].map(|cell| table.cells[cell].words().unwrap());
    assert!(healthy.ends_with(" ms") && calm == Tone::Neutral, "{healthy}");
    assert!(failing.contains("failed") && alarm <= Tone::Warning, "{failing}");
}

#[test]
fn an_edit_of_one_option_keeps_the_outcomes_of_the_others() {
    let earlier = table(DESIGN, "at 1s crash db", &DESIGN.replace("500ms", "400ms"));
    let edited = earlier.document.to_text().replace("400ms", "300ms");
    let mut later = DecisionTable::of(&Scenario::parse(&edited, catalogue::ALL).unwrap());
    assert!(!later.succeed(&earlier));
    assert_eq!(later.progress(), (2, 4));
}

#[test]
fn the_network_of_a_question_counts_for_every_option() {
    let table = table(DESIGN, "network loss=40%", &format!("{DESIGN}network latency=20ms\n"));
    for cell in [0, 2] {
        let (said, tone) = table.cells[cell].words().unwrap();
        assert!(said.contains("failed") && tone <= Tone::Warning, "{said}");
    }
    let [asked, calm] = [2, 3].map(|cell| table.cells[cell].run.as_ref().unwrap().setup.network);
    assert!(asked.latency == calm.latency && asked.loss > calm.loss);
}

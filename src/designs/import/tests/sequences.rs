//! Tests of sequence diagrams: their branches, their responses, and their runs with and without faults.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;

use super::guarantees::{breach, config};
use super::{assert_phrases, code, imported, sound, survives, unmarked};
use crate::{Options, Report};

/// Imports statements that are separated by `|`. The design, without comments and work, must have each phrase.
#[track_caller]
fn drawn(statements: &str, phrases: &[&str]) -> Report {
    let text = format!("sequenceDiagram\n{}", statements.replace('|', "\n"));
    let report = sound(&text, &Options::default());
    let design = unmarked(&report.scenario).replace("work 2..5ms", "").replace(';', " ");
    let code = code(&design).replace("try:", "try").replace("else:", "else");
    assert_phrases(&Report { scenario: code, ..report.clone() }, phrases);
    report
}

#[test]
fn a_client_that_gets_a_response_has_asked() {
    drawn("Shop->>DB: load|Shop-->>Client: 200", &["do shop.handle", "request is added", "!send"]);
}

#[test]
fn a_browser_and_its_user_are_one_load() {
    let login = "Browser->>Idp: open|Idp-->>User: form|User->>Idp: log in|Browser->>App: callback";
    drawn(login, &["do idp.open idp.log-in app.callback", "!inbox", "!load user"]);
}

/// Each line has statements that follow `User->>Shop: buy` in line 2, and then the phrases of their import.
/// `survives db` and `needs db` say what a run without that block does.
const SHAPES: &str = include_str!("shapes.txt");

#[test]
fn each_shape_is_modelled_or_named_in_a_remark() {
    for parts in SHAPES.lines().map(|line| Vec::from_iter(line.split(" => "))) {
        let is_run = |part: &&str| part.starts_with("survives ") || part.starts_with("needs ");
        let (runs, phrases): (Vec<_>, Vec<_>) = parts[1..].iter().copied().partition(is_run);
        let report = drawn(&format!("User->>Shop: buy|{}", parts[0]), &phrases);
        for (verb, block) in runs.iter().filter_map(|run| run.split_once(' ')) {
            assert_eq!(survives(&report, block), verb == "survives", "{block}: {}", parts[0]);
        }
    }
}

fn statement() -> impl Strategy<Value = String> {
    let words = |list: &'static str| select(Vec::from_iter(list.split('|')));
    let participant = || words("User|Web|Shop|Shop|Pay|Pay|Stripe|DB|Redis|Kafka|SQS|Grafana");
    let text =
        words("get|save|ok|error|404|503|refund|timeout 100ms|ack|consume|enqueue|retry it|");
    let message = (participant(), words("->>|->>|-->>|-)|--x"), participant(), text);
    let fragment = (
        words("alt|alt|opt|else|else|loop|par|break|critical"),
        words("ok|timeout|failed|invalid|retry|5 times|"),
    );
    prop_oneof![
        8 => message.prop_map(|(from, arrow, to, text)| format!("{from}{arrow}{to}: {text}")),
        3 => fragment.prop_map(|(keyword, label)| format!("{keyword} {label}")),
        1 => Just("end".to_string()),
    ]
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn any_sequence_keeps_its_promises(statements in vec(statement(), 0..50)) {
        let text = format!("sequenceDiagram\nUser->>Shop: buy\n{}", statements.join("\n"));
        match imported(&[&text], &Options::default()) {
            Ok(report) => prop_assert_eq!(breach(&report, &[]), None, "{}\n{}", text, report.scenario),
            Err(sentence) => prop_assert!(sentence.contains("no service"), "{text}\n{sentence}"),
        }
    }
}

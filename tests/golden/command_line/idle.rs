//! Actions without effect: `run` and `check` tell them, and `check --strict` fails.

use crate::common::program::{out, printed};
use serde_json::Value;

/// Two actions that find nothing to act on, one that does, and one after the end.
const IDLE: &str = "\
faultline 1
pattern raft nodes=3 clients=0
seed 1
at 0.5s crash n1
at 0.7s crash n1
at 0.8s heal n0-n2
at 2s restart n1
until 1s
";

const TOLD: [&str; 3] = [
    "no effect: at 0.7s crash n1: n1 is already down",
    "no effect: at 0.8s heal n0-n2: n0-n2 is not cut",
    "no effect: at 2s restart n1: the run ends at 1s",
];

/// Every action has an effect.
const BUSY: &str = "\
faultline 1
pattern raft nodes=3 clients=0
seed 1
at 0.5s crash n1
at 0.7s restart n1
at 0.8s cut n0-n2
at 0.9s heal n0-n2
until 1s
";

#[test]
fn run_and_check_tell_actions_without_effect() {
    let lines = out(&["run", "-"], IDLE);
    assert!(lines.ends_with(&format!("\n{}\n", TOLD.join("\n"))), "{lines}");
    let lines = out(&["check", "-"], IDLE);
    assert!(lines.contains(&TOLD.map(|it| format!("-: {it}\n")).concat()), "{lines}");
    assert!(!out(&["run", "-"], BUSY).contains("no effect"));
    assert!(!out(&["check", "-"], BUSY).contains("no effect"));
}

#[test]
fn only_a_strict_check_fails_on_them() {
    let (status, lines, _) = printed(&["check", "-", "--strict"], IDLE);
    assert_eq!(status, Some(1));
    assert!(lines.contains(TOLD[0]) && !lines.contains("no violation"), "{lines}");
    out(&["check", "-", "--strict"], BUSY);
}

#[test]
fn programs_read_them_in_json() {
    let last = |text: String| -> Value {
        serde_json::from_str(text.lines().last().expect("a line")).expect("an object")
    };
    let wanted = serde_json::json!({
        "at": 700_000, "action": "crash n1", "why": "n1 is already down"
    });
    for command in ["run", "check"] {
        let row = last(out(&[command, "-", "--json"], IDLE));
        assert_eq!((&row["idle"][0], row["idle"].as_array().map(Vec::len)), (&wanted, Some(3)));
    }
}

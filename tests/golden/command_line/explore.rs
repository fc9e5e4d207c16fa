//! The command `explore` as users and build servers use it.

use crate::common::has;
use crate::common::program::{Printed, out, printed, refusal};

const FORGETFUL: &str = "\
faultline 1
pattern raft nodes=3 clients=0
without durable-vote
at 1s crash n0
";

fn explore(args: &[&str], input: &str) -> Printed {
    printed(&[&["explore"], args].concat(), input)
}

/// The object that `--json` prints.
fn row(args: &[&str], input: &str) -> serde_json::Value {
    serde_json::from_str(&explore(args, input).1).expect("one object")
}

#[test]
fn what_is_broken_is_printed_as_a_scenario_that_breaks_it() {
    let (status, text, err) = explore(&["-", "--crashes", "1", "--timers=2"], FORGETFUL);
    assert_eq!(status, Some(1), "{text}");
    assert!(text.starts_with("# election-safety is violated after 8 steps: n"), "{text}");
    assert!(text.contains("\nat 0.04s crash n"), "{text}");
    // The faults come from the options instead.
    assert_eq!(err, "-: 1 action is not an input and is ignored\n");

    let (status, checked, _) = printed(&["check", "-"], &text);
    assert_eq!(status, Some(1), "{text}");
    let broken = text.lines().next().and_then(|line| line.split_once(": ")).expect("a reason").1;
    assert!(checked.contains(broken.trim_end_matches('.')), "{checked}\n{broken}");
}

#[test]
fn the_result_without_violations_names_the_limits() {
    let text = out(&["explore", "raft", "--depth", "4"], "");
    assert!(text.starts_with("no violation within 4 steps\n"), "{text}");
    has(&text, " distinct states, ");
    has(&text, "depth 5; the chance that a state was missed is 1 in ");

    let (status, text, _) = explore(&["raft", "--states", "100"], "");
    assert!(text.contains("where the state limit was reached"), "{text}");
    assert_eq!(status, Some(1));
    assert_eq!(explore(&["raft", "--depth", "0"], "").0, Some(1));

    let [one, two] = ["1", "2"].map(|threads| {
        let (_, text, _) = explore(&["isolation", "--states", "3000", "--threads", threads], "");
        text.lines().find_map(|it| Some(it.split_once(" generated")?.0.to_string()))
    });
    assert!(one.is_some() && one == two, "the limit depends on the threads: {one:?}, {two:?}");

    let (_, text, _) = explore(&["raft", "--timers", "0"], "");
    assert!(text.starts_with("no violation on any path; the longest has 3 steps\n"), "{text}");
}

#[test]
fn json_says_the_same_in_one_object() {
    let holds = row(&["raft", "--json", "--depth=3"], "");
    assert_eq!((&holds["type"], &holds["verdict"]), (&"explored".into(), &"depth".into()));
    assert_eq!((&holds["depth"], &holds["scenario"]), (&4.into(), &serde_json::Value::Null));
    let broken = row(&["raft", "--json", "--without=majority"], "");
    assert_eq!(broken["verdict"], "violated");
    assert_eq!((&broken["property"], &broken["steps"]), (&"election-safety".into(), &6.into()));
    assert!(broken["scenario"].as_str().is_some_and(|text| text.starts_with("faultline 1\n")));
}

/// A client counts its lease from the response, which takes long. `check` finds two holders.
const LATE_LEASE: &str = "\
faultline 1
pattern lease
without count-from-request
seed 3
at 0s link s0>c0 latency=1.5s
at 0.05s cut c0>s0
until 3s
";

#[test]
fn there_is_no_all_clear_where_clocks_matter() {
    assert_eq!(printed(&["check", "-"], LATE_LEASE).0, Some(1));
    let (status, text, _) = explore(&["-", "--timers", "3"], LATE_LEASE);
    assert!(text.starts_with("inconclusive: this pattern reads clocks"), "{text}");
    assert_eq!(status, Some(1));
    for omitted in ["more than 3 expired timers", "the scenario's 2 actions other than inputs"] {
        assert!(text.contains(omitted), "{text}");
    }
    let row = row(&["-", "--timers", "3", "--json"], LATE_LEASE);
    assert_eq!((&row["inconclusive"], &row["depends_on_time"]), (&true.into(), &true.into()));
}

#[test]
fn a_property_that_cannot_be_explored_is_not_said_to_hold() {
    let row = row(&["raft", "--depth", "2", "--json"], "");
    assert_eq!(row["inconclusive"], false);
    assert!(row["checked"].as_array().expect("a list").contains(&"election-safety".into()));
    for reason in ["liveness", "history"] {
        let mut unchecked = row["unchecked"].as_array().expect("a list").iter();
        let id = unchecked.find(|it| it["reason"] == reason).and_then(|it| it["id"].as_str());
        let (status, text, _) =
            explore(&["raft", "--depth", "2", "--property", id.expect(reason)], "");
        assert!(text.starts_with("inconclusive: no property was checked"), "{text}");
        assert_eq!(status, Some(1));
    }
}

#[test]
fn errors_are_single_sentences() {
    for (args, sentence) in [
        (&["raft", "--depth", "many"][..], "--depth: “many” is not a number up to 4294967295"),
        (&["raft", "--property", "speed"], "There is no property “speed”"),
        (&["raft", "--without", "luck"], "There is no safeguard “luck”"),
        (&["raft", "--threads", "0"], "--threads: “0” is not a number from 1 to 1024"),
    ] {
        assert_eq!(refusal(&[&["explore"], args].concat(), ""), sentence);
    }
}

//! `faultline check` as build servers use it, and the output of other commands for programs.

use super::repository::Folder;
use crate::common::program::{BROKEN, json_rows, out, printed};
use crate::common::{has, starts};
use serde_json::Value;

/// A network that loses all messages: all nodes run, but no leader is elected.
const STUCK: &str = "\
faultline 1
pattern raft nodes=3 clients=0
network loss=100%
seed 1
until 60s
";

const SOUND: &str = "faultline 1\npattern raft\nseed 1\nuntil 2s\n";

#[test]
fn all_scenarios_are_checked_also_after_one_that_fails() {
    let folder = Folder::with(&[]);
    let broken = folder.save("broken.faultline", BROKEN);
    let mistaken = folder.save("mistaken.faultline", "faultline 1\npattern rift\n");
    let sound = folder.save("sound.faultline", SOUND);
    let (status, out, err) = printed(&["check", &broken, &sound], "");
    assert_eq!((status, err.as_str()), (Some(1), ""));
    has(&out, &format!("\n{broken}: violated at 0.6"));
    has(&out, &format!("\n{sound}: no violation of "));
    let (status, out, err) = printed(&["check", &mistaken, &broken, "no/such", &sound], "");
    assert_eq!(status, Some(2));
    assert_eq!(err.lines().count(), 2, "{err}");
    starts(&err, &format!("{mistaken}:2:9: There is no pattern “rift”"));
    assert!(out.contains("violated at") && out.contains(": no violation of "), "{out}");
}

#[test]
fn what_is_stuck_fails_only_where_progress_is_asked_for() {
    let (status, lax, _) = printed(&["check", "-"], STUCK);
    assert_eq!(status, Some(0), "{lax}");
    has(&lax, "-: outside the fault model, stuck since 0s: A leader is elected: ");
    let (status, live, _) = printed(&["check", "-", "--live"], STUCK);
    assert_eq!(status, Some(1));
    assert!(lax.starts_with(&live) && !lax.contains("no violation"), "{lax}");
    assert_eq!(printed(&["check", "-", "--live"], SOUND).0, Some(0));
    let early = ["check", "-", "--until", "any is Leader or 1ms"];
    assert_eq!(printed(&early, SOUND).0, Some(0));
    assert_eq!(printed(&[&early[..], &["--live"]].concat(), SOUND).0, Some(1));
}

#[test]
fn json_of_check_has_a_line_for_each_branch() {
    let branched = format!("{BROKEN}branch With a disk from 0s\npattern raft nodes=3 clients=0\n");
    let (status, printed, _) = printed(&["check", "-", "--json"], &branched);
    assert_eq!(status, Some(1));
    let rows = json_rows(&printed);
    let short = |row: &Value| (row["branch"].clone(), row["passed"].clone());
    assert_eq!(short(&rows[0]), (Value::Null, false.into()));
    assert_eq!(short(&rows[1]).0, "With a disk");
    let safety = |row: &Value| row["properties"][0].clone();
    assert_eq!(safety(&rows[0])["id"], "election-safety");
    assert_eq!(safety(&rows[0])["standing"], "violated");
    assert!(safety(&rows[0])["blame"].as_array().is_some_and(|it| !it.is_empty()), "{printed}");
    assert_eq!(rows[0]["at"], 700_000);
    assert_eq!(rows[0]["digest"], out(&["digest", "-"], BROKEN).trim_end());
}

#[test]
fn patterns_and_digests_have_json_output() {
    let listed = json_rows(&out(&["list", "--json"], ""));
    let raft = listed.iter().find(|row| row["id"] == "raft").expect("Raft is listed");
    let shown = &json_rows(&out(&["show", "raft", "--json"], ""))[0];
    for field in ["id", "name", "family", "summary"] {
        assert_eq!(raft[field], shown[field]);
    }
    let first = |list: &str, field: &str| shown[list][0][field].clone();
    assert_eq!(
        (first("parameters", "key"), first("parameters", "default")),
        ("nodes".into(), "5".into())
    );
    assert_eq!(first("safeguards", "breaks"), "election-safety");
    assert_eq!(first("messages", "name"), "RequestVote");
    let states = serde_json::json!(["Follower", "Candidate", "Leader", "PreCandidate"]);
    assert_eq!(shown["roles"][0]["states"], states);
    let digest = &json_rows(&out(&["digest", "-", "--json"], SOUND))[0];
    assert_eq!(digest["digest"], out(&["digest", "-"], SOUND).trim_end());
    assert_eq!((&digest["at"], &digest["file"]), (&2_000_000.into(), &"-".into()));
}

#[test]
fn results_are_in_the_order_of_the_scenarios_whichever_ends_first() {
    let lasting = |seconds: u32| format!("faultline 1\npattern raft\nuntil {seconds}s\n");
    let scenarios = [60, 1, 30, 1, 2].map(lasting);
    let each = scenarios.iter().map(|scenario| out(&["digest", "-"], scenario));
    let all = out(&["digest", "--batch", "-"], &scenarios.join("---\n"));
    assert_eq!(all, each.collect::<String>());
}

#[test]
fn errors_in_a_design_and_in_an_action_are_reported_together() {
    let scenario = "faultline 3\npattern design\nload users open 10/s\n  do read orders\n\
                    store orders replicsa=2\nat 1s crahs orders\n";
    let document = format!("# Orders\n\n> ```faultline\n> {}```\n", scenario.replace('\n', "\n> "));

    for (text, expected) in [(scenario, ["-:5:14:", "-:6:7:"]), (&document, ["-:8:16:", "-:9:9:"])]
    {
        let (status, _, errors) = printed(&["check", "-"], text);
        let places: Vec<&str> = errors.lines().filter_map(|line| line.split(' ').next()).collect();
        assert_eq!((status, places), (Some(2), expected.to_vec()), "{errors}");
    }
}

#[test]
fn json_and_pictures_tell_a_weak_configuration_from_a_fault() {
    for (lines, is_weak) in
        [("election_timeout=40..50ms\nnetwork latency=90ms", true), ("\nnetwork loss=100%", false)]
    {
        let text = format!("faultline 1\npattern raft nodes=3 {lines}\nuntil 30s\n");
        for command in ["check", "run"] {
            let said = out(&[command, "-", "--json"], &text);
            has(&said, r#""result":"outside the fault model""#);
            assert_eq!(said.contains(r#""weak_configuration":true"#), is_weak);
        }

        let picture = out(&["export", "-", "--as", "svg"], &text).to_lowercase();
        assert_eq!(picture.contains("· weak configuration"), is_weak);
        assert_eq!(picture.contains("· outside the fault model"), !is_weak);
    }
}

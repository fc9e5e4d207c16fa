//! What commands print only for designs: metrics, warnings, several errors at once, and removed parts.

use serde_json::Value;

use super::many_runs::rows;
use crate::common::program::{BROKEN, out, printed, refusal};

/// The bank is slower than the timeout, so each request is charged twice.
const SHOP: &str = "\
faultline 3
pattern design
load users every 100ms
  do api.order
service api
  on order: price.quote; pay.charge
service price
  on quote: work 1ms
service pay
  on charge: fact charged; work 30ms
edge api -> pay timeout=20ms retries=1
promise charged at most once
until 2s
";

#[test]
fn metrics_are_the_same_alone_and_with_the_records() {
    let tables = out(&["run", "-", "--metrics"], SHOP);
    assert!(tables.starts_with("load ") && tables.contains("\napi -> pay "), "{tables}");
    assert!(out(&["run", "-"], SHOP).contains(&tables));
    let parts = rows(&["run", "-", "--metrics", "--json"], SHOP);
    let end = rows(&["run", "-", "--json"], SHOP).pop().expect("the end");
    assert_eq!(end["metrics"].as_array(), Some(&parts));
    let sentence = "--metrics: the pattern raft has no loads, blocks and edges";
    assert_eq!(refusal(&["run", "-", "--metrics"], BROKEN), sentence);
}

#[test]
fn metrics_of_many_seeds_add_up_on_any_number_of_threads() {
    let run = |threads| rows(&["run", "-", "--seeds", "6", "--json", "--threads", threads], SHOP);
    let mut all = run("1");
    assert_eq!(all, run("3"));
    all.retain(|row| row["type"] == "metrics");
    assert!(!all.is_empty() && all.iter().all(|row| row["time"] == 12_000_000), "{all:?}");
    assert_eq!(rows(&["run", "-", "--seeds", "6", "--json", "--metrics"], SHOP), all);
    let tables = out(&["run", "-", "--seeds", "6", "--metrics"], SHOP);
    assert!(out(&["run", "-", "--seeds", "6"], SHOP).contains(&tables));
}

#[test]
fn all_errors_are_printed_with_their_positions() {
    let text = SHOP.replace("work 1ms", "work soon").replace("timeout=20ms", "timeout=never");
    for command in ["run", "check"] {
        let (status, _, errors) = printed(&[command, "-"], &text);
        let starts: Vec<&str> = errors.lines().filter_map(|it| it.split(':').nth(1)).collect();
        assert_eq!((status, starts), (Some(2), vec!["8", "11"]), "{errors}");
    }
}

#[test]
fn warnings_are_printed_with_every_output() {
    let mailer = "broker events\nservice mailer\n  on events.placed: work 1ms\nedge ";
    let text = SHOP.replace("edge ", mailer);
    let has_warning = |text: &str| text.contains("warning: ") && text.contains("events.placed");
    assert!(has_warning(&printed(&["run", "-"], &text).1));
    assert!(has_warning(&printed(&["check", "-"], &text).1));
    assert!(has_warning(&printed(&["run", "-", "--metrics"], &text).2));
    assert!(has_warning(&printed(&["run", "-", "--seeds", "1"], &text).2));
}

#[test]
fn a_design_is_shrunk_only_on_request() {
    let kept = out(&["shrink", "-"], SHOP);
    assert!(kept.contains("service price") && !kept.contains("# Removed"), "{kept}");
    let small = out(&["shrink", "-", "--shrink-design"], SHOP);
    assert!(
        small.contains("# Removed: block price\n") && !small.contains("service price"),
        "{small}"
    );

    let search = ["search", "-", "--property", "promise-1", "--shrink-design", "--json"];
    let (status, found, notice) = printed(&search, SHOP);
    assert!(status == Some(1) && notice.ends_with("; shrinking\n"), "{notice}");
    let found: Value = serde_json::from_str(&found).expect("one finding");
    assert!(found["removed"].as_array().is_some_and(|it| !it.is_empty()), "{found}");
}

#[test]
fn a_finding_keeps_the_comments_of_its_design_and_not_those_of_the_search() {
    let design = "# Ours\nfaultline 3\npattern design\nload users every 1s\n  do pay.charge\nservice pay\n  \
                  on charge: fact paid\nedge users -> pay timeout=100ms retries=2\npromise paid at most once\n# Last\n";
    let (status, found, errors) = printed(&["search", "-", "--property", "promise-1"], design);
    assert_eq!(status, Some(1), "{found}{errors}");
    let shrunk = out(&["shrink", "-"], &found);
    let opened = out(&["unlink", out(&["link", "-"], &shrunk).trim()], "");
    let (_, scenario) = opened.split_once("faultline 3\n").expect("a scenario");
    let comments: Vec<&str> = scenario.lines().filter(|line| line.starts_with('#')).collect();
    assert_eq!(comments, ["# Ours", "#", "# Last"]);
}

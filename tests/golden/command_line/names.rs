//! The names that users give to nodes, in the output of commands.

use crate::common::program::{out, printed};

const NAMED: &str = "\
faultline 1
pattern raft nodes=3 clients=0
name n0 web shop
until 1s
branch Crash from 0.5s
at 0.6s crash n0
";

#[test]
fn a_run_prints_given_names_and_its_json_keeps_the_ids() {
    let text = out(&["run", "-"], NAMED);
    assert!(text.contains("web shop → n1") || text.contains("web shop → n2"), "{text}");
    assert!(!text.contains("n0"), "{text}");
    let json = out(&["run", "-", "--json"], NAMED);
    let mut records = json.lines().filter(|line| line.contains(r#""type":"record""#));
    assert!(records.clone().any(|line| line.contains("n0 → ")));
    assert!(records.all(|line| !line.contains("web shop")));
}

#[test]
fn a_comparison_prints_given_names_and_its_json_keeps_the_ids() {
    let (_, text, _) = printed(&["compare", "-", "--branch", "Crash"], NAMED);
    assert!(text.contains("web shop: first difference at 0.6s"), "{text}");
    assert!(!text.contains("n0"), "{text}");
    let (_, json, _) = printed(&["compare", "-", "--branch", "Crash", "--json"], NAMED);
    assert!(json.contains(r#""node":"n0""#) && !json.contains("web shop"), "{json}");
}

#[test]
fn perfetto_and_shiviz_have_given_names() {
    let trace = out(&["export", "-", "--as", "perfetto"], NAMED);
    assert!(trace.contains(r#""name":"web shop (n0)""#) && trace.contains("web shop → "));
    let log = out(&["export", "-", "--as", "shiviz"], NAMED);
    assert!(log.contains("\nweb_shop_(n0) {\"web_shop_(n0)\":1}\n"), "{log}");
    assert!(log.contains("web shop → "), "{log}");
}

#[test]
fn bare_carriage_returns_change_neither_names_nor_errors() {
    for text in [NAMED, "faultline 1\npattern raft\n\nname n9 shop\n"] {
        assert_eq!(printed(&["run", "-"], &text.replace('\n', "\r")), printed(&["run", "-"], text));
    }
}

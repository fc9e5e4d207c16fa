//! Statements of versions 1 and 2.

use super::{EVERYTHING, canonical};
use crate::text::upgrade::{from_version_1, from_version_2};

fn upgraded(text: &str) -> String {
    let lines: Vec<&str> = text.lines().collect();
    let upgraded = from_version_1(&lines);
    assert_eq!(upgraded.len(), lines.len());
    upgraded.join("\n")
}

#[test]
fn the_defaults_of_version_1_are_spelled_out() {
    for (text, expected) in [
        ("load u open 1/s   # keys=5", "load u open 1/s keys=1   # keys=5"),
        ("load u 80rps;", "load u 80rps; keys=1"),
        ("load keys closed 5 label=\"keys=5 #\"", "load keys closed 5 label=\"keys=5 #\" keys=1"),
        ("db s instances: 3", "db s instances: 3 reads=any  # version 1 had reads=any"),
        (
            "store s replicas=3 mode=quorum mode=sync",
            "store s replicas=3 mode=sync reads=any  # version 1 had reads=any",
        ),
        (
            "store s\nload u once keys=2\n do s.lock",
            "store s transaction-timeout=5s  # version 1 had transaction-timeout=5s\nload u once keys=2\n do s.lock",
        ),
        ("edge a>b retry=1 hedge=1s retry=2 retries=0 # x", "edge a>b hedge=1s retries=0 # x"),
        (
            "promise recovers within 1s # x\npromise recovers within 2s",
            " # x\npromise recovers within 2s",
        ),
    ] {
        assert_eq!(upgraded(text), expected);
        assert_eq!(upgraded(expected), expected);
        canonical(expected);
    }
}

#[test]
fn what_is_stated_or_wrong_stays() {
    for text in [
        "load u open 1/s keys = 1000",
        "load u open 1/s keys=",
        "cron c every 1s",
        "store s replicas=3 reads=primary",
        "store s replicas=3 mode=quorum",
        "store s replicas=1",
        "store s transaction_timeout=60s\nservice a\n on go: lock s",
        "  # nothing\n\n?",
    ] {
        assert_eq!(upgraded(text), text);
    }
}

#[test]
fn the_designs_of_the_stories_of_version_1_can_be_read() {
    for text in include_str!("version-1.txt").split("\n\n").chain([EVERYTHING]) {
        assert_eq!(canonical(&upgraded(text)).lines().count(), text.lines().count(), "{text}");
    }
}

#[test]
fn version_1_has_any_indentation_and_needs_no_colons() {
    let text = "\
load users closed 50 think=0ms
do api.ask
   service api
edge users>api retry=2 backoff=fixed(1ms)
on ask limit.check; rows.read via cache; rows.write undo read rows if 5%
    on other:: lock rows; write rows
      store rows";
    let expected = "\
load users closed 50 keys=1
  do api.ask
service api
  on ask: limit.check; read rows via cache; write rows undo read rows if 5%
  on other: lock rows; write rows
store rows transaction-timeout=5s  # version 1 had transaction-timeout=5s
edge users -> api retries=2 backoff=fixed(1ms)";
    assert_eq!(canonical(&upgraded(text)), expected);
}

const CALLS: &str =
    "load u open 1/s\n  do a.get; b.get\nservice a\n  on get: skip\nservice b\n  on get: skip";

fn of_version_2(statements: &str, actions: &[&str]) -> String {
    let text = format!("{CALLS}\n{statements}");
    from_version_2(&text.lines().collect::<Vec<_>>(), actions).join("\n")
}

fn warnings(text: &str) -> Vec<String> {
    let design = crate::read(&canonical(text).lines().collect::<Vec<_>>(), &[]).unwrap();
    design.model.remarks.iter().map(|remark| remark.message.to_string()).collect()
}

#[test]
fn a_default_of_version_2_is_spelled_out_only_where_it_matters() {
    for edge in [
        "edge u -> a timeout=1s",
        "edge u -> a retries=0",
        "edge u -> a retries=1 late=drop",
        "edge u -> a retries=1\nedge u -> a late=drop",
        "edge u -> a retries=1 timeout=",
    ] {
        assert_eq!(of_version_2(edge, &[]), format!("{CALLS}\n{edge}"));
    }

    let upgraded = of_version_2("edge u -> a retry: 1; # why", &[]);
    assert!(
        upgraded.ends_with("retry: 1; late=accept # why  # defaults of version 2"),
        "{upgraded}"
    );

    for (action, count) in [("crash a deploy", 0), ("deploy a", 1), ("input all deploy", 2)] {
        let upgraded = of_version_2("", &[&format!("at 1s {action}")]);
        assert_eq!(upgraded.matches("rollout=timed").count(), count, "{action}");
    }
}

#[test]
fn only_a_default_that_was_kept_gets_a_warning() {
    let upgraded = of_version_2("edge u -> a retries=1\nedge u -> b retries=1", &[]);
    let found = warnings(&upgraded);
    assert!(
        matches!(&found[..], [only] if only.starts_with("u -> a and 1 more keep “late=accept”")),
        "{found:?}"
    );

    for removed in ["late=accept", "retries=1", "# defaults of version 2"] {
        assert_eq!(warnings(&upgraded.replace(removed, "")), [""; 0], "{removed}");
    }
    assert_eq!(warnings(&of_version_2("edge u -> a retries=1 late=accept", &[])), [""; 0]);
}

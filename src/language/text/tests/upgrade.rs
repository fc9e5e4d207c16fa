//! Statements of version 1.

use super::{EVERYTHING, canonical};
use crate::text::upgrade;

fn upgraded(text: &str) -> String {
    let lines: Vec<&str> = text.lines().collect();
    let upgraded = upgrade(&lines);
    assert_eq!(upgraded.len(), lines.len());
    upgraded.join("\n")
}

#[test]
fn the_defaults_of_version_1_are_spelled_out() {
    for (text, expected) in [
        ("load u open 1/s   # keys=5", "load u open 1/s keys=1   # keys=5"),
        ("load u 80rps;", "load u 80rps; keys=1"),
        ("load keys closed 5 label=\"keys=5 #\"", "load keys closed 5 label=\"keys=5 #\" keys=1"),
        ("db s instances: 3", "db s instances: 3 reads=any"),
        ("store s replicas=3 mode=quorum mode=sync", "store s replicas=3 mode=sync reads=any"),
        (
            "store s\nload u once keys=2\n do s.lock",
            "store s transaction-timeout=5s\nload u once keys=2\n do s.lock",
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
store rows transaction-timeout=5s
edge users -> api retries=2 backoff=fixed(1ms)";
    assert_eq!(canonical(&upgraded(text)), expected);
}

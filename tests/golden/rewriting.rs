//! An edit of a design changes only its own lines in the user's text.

use catalogue::ALL;
use operations::save::rewrite;

use crate::common;

const TYPED: &str = "\
# Our shop, under faultline 3

faultline 3
pattern design

store db   replicas=1     #no failover yet
edge users -> api timeout=2000ms

load users every 200ms
\tdo api.order

service api
    on order:
        work 5 ms;  read db   # cheap

        # The bank is slow.
        try ads.get else skip
        bank.charge

        write db
edge api -> bank timeout=1s retries=0

external bank
    on charge: wait 20ms; fact paid
external ads
edge api -> ads

promise 99% of users succeed
at 1s    crash db
until 5s
";

#[test]
fn only_the_lines_concerned_change() {
    for (old, new) in [
        ("", ""),
        ("retries=0", "retries=2"),
        ("1s retries=0", "3s retries=0"),
        ("timeout=2000ms", "timeout=2000ms retries=1"),
        ("edge api -> bank timeout=1s retries=0\n", ""),
        ("api -> ads", "api -> ads timeout=50ms"),
        ("service api", "service api replicas=2"),
        ("wait 20ms; fact paid", "fact paid"),
        ("do api.order", "do api.order; work 1ms"),
        ("        bank.charge\n", "        bank.refund\n        bank.charge\n"),
        ("        write db\n", "        write db\n        work 1ms\n"),
        ("        write db\n", "        transaction:\n            write db\n"),
        ("succeed\n", "succeed\naccept single-node/db/users \"Fine\"\n"),
    ] {
        let typed = TYPED.replace("fact paid\n", "fact paid\n    on refund: wait 1ms\n");
        let expected = typed.replacen(old, new, 1);
        assert_eq!(rewrite(&typed, &common::scenario(&expected), ALL), expected, "{new}");
    }
}

#[test]
fn the_version_the_line_ends_and_an_expected_output_stay() {
    let edit = |text: &str| text.replace("service api", "service api replicas=2");
    let edited = common::scenario(&edit(TYPED));
    for typed in [
        format!("\u{feff}{}", TYPED.replace('\n', "\r\n")),
        TYPED.replacen('\n', "\r\n", 14),
        TYPED.trim_end().into(),
        TYPED.replace("\nfaultline 3", "\nfaultline 4"),
        format!("{TYPED}---\nThe output\n"),
    ] {
        assert_eq!(rewrite(&typed, &edited, ALL), edit(&typed));
    }

    let older = TYPED.replace("\nfaultline 3", "\nfaultline 2");
    assert_eq!(rewrite(&older, &common::scenario(&edit(&older)), ALL), edit(&older));
}

#[test]
fn what_cannot_be_merged_is_printed() {
    let edited = common::scenario(&TYPED.replace("at 1s", "at 2s"));
    assert_eq!(rewrite(TYPED, &edited, ALL), edited.to_text());
}

#[test]
fn the_comment_of_a_changed_line_stays_as_typed() {
    for comment in [
        "  # from: replicas=1 compose.yaml:3; ask Ana before scaling",
        "\t#mine; from: replicas=1 compose.yaml:3; also mine ",
        "     #ask Ana",
    ] {
        let typed = TYPED.replace("service api", &format!("service api{comment}"));
        let expected = typed.replace("service api", "service api workers=8");
        assert_eq!(rewrite(&typed, &common::scenario(&expected), ALL), expected);
    }
}

#[test]
fn an_edge_that_is_declared_twice_stays() {
    let typed = TYPED.replace("external ads\n", "external ads\nedge users -> api retries=1\n");
    let expected = typed.replace("service api", "service api workers=8");
    assert_eq!(rewrite(&typed, &common::scenario(&expected), ALL), expected);
}

//! The ids of findings, and what accepting them does to `review` and to `review --base`.

use super::repository::Repository;
use crate::common::program::{json_rows, printed, refusal};

const DESIGN: &str = "\
faultline 4
pattern design
load users every 200ms
  do api.buy
service api
  on buy: bank.charge
external bank latency=10ms
  on charge: fact charged
edge users -> api timeout=1s
edge api -> bank timeout=100ms
promise charged at most once
promise 99% of users succeed
until 3s
";
const SINGLE: &str = "accept single-node/api/users \"An \"\"internal\"\" tool # 1\"\n";
const TWICE: &str = "accept duplicate/api/bank:charged \"We <b>refund</b>\"\n";

fn review(design: &str, seeds: &str, flags: &[&str]) -> (Option<i32>, String) {
    let (status, out, err) =
        printed(&[&["review", "-", "--no-capacity", "--seeds", seeds], flags].concat(), design);
    (status, out + &err)
}

fn retrying(design: &str) -> String {
    design.replace("100ms", "100ms retries=1")
}

#[test]
fn ids_outlast_other_seeds_and_unrelated_edits() {
    let design = retrying(DESIGN);
    let grown = design.replace("load users", "store logs\ncron job every 1s\n  do write logs\nedge job -> logs timeout=1s\npromise logs >= 0\nload users");
    for (design, seeds) in [(&design, "1"), (&design, "7..8"), (&grown, "3..4")] {
        let (_, out) = review(design, seeds, &["--json", "--findings"]);
        let rows = json_rows(&out).into_iter();
        let ids = Vec::from_iter(rows.filter_map(|row| row["ids"].as_array().cloned()).flatten());
        assert_eq!(ids, ["duplicate/api/bank:charged", "single-node/api/users"]);
    }
}

#[test]
fn an_acceptance_covers_only_its_own_blocks_and_harm() {
    let accepted = format!("{DESIGN}{SINGLE}");
    assert_eq!(review(&accepted, "1", &[]).0, Some(1));
    for (design, status, words) in [
        (DESIGN.into(), 1, "Id: single-node/api/users"),
        (accepted.clone(), 0, "failure\n   Accepted: An \"internal\" tool # 1\n"),
        (accepted.replace("accept", "comment"), 1, "Note: An"),
        (
            accepted.replace("buy: ", "buy: read db; ") + "store db\n",
            1,
            "Still open: single-node/db/users",
        ),
        (accepted.replace("node/", "node-latency/"), 1, "matches no finding"),
        (accepted.clone() + TWICE, 0, "duplicate/api/bank:charged matches no finding"),
    ] {
        let (found, out) = review(&design, "1", &["--fail-on-open"]);
        assert!(found == Some(status) && out.contains(words), "{words}: {out}");
    }

    let untried = accepted + "accept overloaded/api \"Until May\"\n";
    assert!(!review(&untried, "1", &[]).1.contains("matches no"));
    assert!(!review(&(untried + TWICE), "1", &["--shard", "1/2"]).1.contains("matches no"));
}

#[test]
fn a_wrong_decision_says_what_is_expected() {
    for (line, words) in [
        ("accept", "the id of a finding"),
        ("accept 1 \"a\"", "not a name"),
        ("accept hang/ \"a\"", "Expected a block"),
        ("accept hang/api fine", "quotation marks"),
        ("accept hang/api \" \"", "1 to 2000 characters"),
        ("comment hang/api \"a \"b\" c\"", "inside it"),
    ] {
        let error = refusal(&["check", "-"], &format!("{DESIGN}{line}\n"));
        assert!(error.contains(words), "{line}: {error}");
    }
}

#[test]
fn an_accepted_finding_fails_a_change_only_if_it_gets_worse() {
    let safe = DESIGN.replace("promise 99% of users succeed\n", "");
    let hasty = retrying(&safe) + TWICE;
    // Only lost messages and errors outlast this timeout, and a slow bank does not.
    let patient = hasty.replace("100ms", "4s");
    for (before, after, status, words) in [
        (&safe, retrying(&safe), 1, "(`duplicate/api/bank:charged`)"),
        (&safe, hasty.clone(), 0, "**Accepted:**"),
        (&patient, hasty.clone(), 1, "has got worse"),
        (&patient, hasty.replace("We", "We still"), 0, "**Broken as accepted:**"),
        (&hasty, safe.clone() + TWICE, 0, "**Resolved:**"),
        (&safe, safe.clone() + TWICE, 0, "matches no finding"),
    ] {
        let repository = Repository::changed("shop.faultline", before, &after);
        let (found, comment, _) = repository.review(&["--seeds", "2"]);
        assert!(found == Some(status) && comment.contains(words), "{words}: {comment}");
        assert!(!comment.contains(" <b>"), "{comment}");
    }
}

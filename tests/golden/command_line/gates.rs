//! A gate passes only what it has checked, and raises no false alarm.

use faultline::{Scenario, Search};

use crate::common::program::{fenced, printed};

/// Retries keep the server overloaded after any short outage.
const STORM: &str = "\
faultline 3
pattern design
load users open 80/s
  do api.get
service api workers=1 queue=10000
  on get: work 10ms
edge users -> api timeout=300ms retries=3 backoff=none
";

/// Nobody is charged while the shop is down.
const SHOP: &str = "\
faultline 3
pattern design
load users open 20/s
  do shop.order
service shop
  on order: bank.charge
external bank
  on charge: fact charged
promise charged at most once
";

/// One row takes 20 writes a second.
const HOT_ROW: &str = "\
faultline 1
pattern design
load users open 30/s keys=1
  do write stock 1
store stock write=50ms
promise p99 of users < 500ms
until 10s
";

/// Every response comes after its timeout.
const LATE: &str = "\
faultline 2
pattern design
load users open 10/s
  do api.get
service api
  on get: wait 150ms
edge users -> api timeout=100ms retries=2
promise 99% of users succeed
until 5s
";

#[track_caller]
fn check(text: &str, status: i32) -> String {
    let (found, out, err) = printed(&["check", "-"], text);
    assert_eq!(found, Some(status), "{text}\n{out}{err}");
    if let Ok(scenario) = text.parse::<Scenario>() {
        let report = scenario.check().unwrap();
        assert_eq!(
            (report.passed, report.failures.is_empty()),
            (status == 0, status == 0),
            "{text}"
        );
    }
    out
}

#[test]
fn a_design_fails_if_it_stays_stuck_after_its_faults() {
    let pause = "at 2s pause api\nat 4s resume api\n";
    check(&format!("{STORM}{pause}until 20s\n"), 1);
    check(&format!("{STORM}at 2s input api latency 1s\nat 3s input api reset\nuntil 20s\n"), 1);
    check(
        &format!(
            "{}{pause}until 20s\n",
            STORM.replace("retries=3", "retries=0").replace("10000", "10")
        ),
        0,
    );

    // Ending the run before the allowance has passed does not hide it.
    let out = check(&format!("{STORM}{pause}until 6s\n"), 1);
    assert!(out.contains("found by running on from 6s"), "{out}");

    for lasting in ["pause api", "input api errors 100%", "input api latency 1s"] {
        check(&format!("{STORM}at 2s {lasting}\nuntil 15s\n"), 0);
    }

    let promised = format!("{STORM}promise 99% of users succeed\n{pause}until 20s\n");
    check(&fenced("expect=promise-1", &promised), 0);
}

#[test]
fn a_design_fails_if_no_run_exercises_a_promise() {
    let idle = format!("{SHOP}at 0s crash shop\nuntil 2s\n");
    let out = check(&idle, 1);
    assert!(out.contains("nothing was checked: no run exercises any promise"), "{out}");
    check(&(SHOP.replace("bank.charge", "fail if 100%; bank.charge") + "until 2s\n"), 1);

    // One promise in one run is enough.
    check(&idle.replace("at 0s", "promise queue of shop < 500\nat 0s crash bank\nat 1s"), 0);
    let branched = format!("{idle}branch Repaired from 1s\nat 1s restart shop\n");
    check(&branched, 0);
    assert_eq!(printed(&["check", "-", "--branch", "trunk"], &branched).0, Some(0));

    let healthy = format!("{SHOP}until 2s\n");
    check(&(fenced("", &idle) + &fenced("", &healthy)), 0);
    check(&(fenced("", &idle) + &fenced("", &healthy.replace("20/s", "10/s"))), 1);

    // Without promises, recovery is all there is to check, and a lasting fault excuses it.
    check(&format!("{}until 1s\n", STORM.replace("80/s", "8/s priority=low")), 1);
    check(&format!("{STORM}at 0s crash api\nuntil 1s\n"), 0);

    check("faultline 3\npattern raft clients=0\nrequire linearizable\nuntil 1s\n", 1);
    check("faultline 3\npattern raft clients=0\nuntil 1s\n", 0);
}

#[test]
fn a_search_fails_if_no_schedule_exercises_a_promise() {
    let unreached = SHOP
        .replace("bank.charge", "reject if 100%; bank.charge")
        .replace("20/s", "2/s priority=low");
    for (design, is_inconclusive) in [(&*unreached, true), ("faultline 1\npattern raft\n", false)] {
        let text = format!("{design}until 2s\n");
        let (status, out, err) = printed(&["search", "-", "--seeds", "2"], &text);
        assert_eq!(status, Some(is_inconclusive.into()), "{out}{err}");

        let report = Search::new(&text.parse().unwrap()).seeds(0..2).run().unwrap();
        assert_eq!((report.inconclusive, report.counterexample.is_none()), (is_inconclusive, true));
    }
}

#[test]
fn a_design_that_needs_an_old_default_fails_until_its_author_states_it() {
    const ALWAYS_HITS: &str = "faultline 1\npattern design\nload users open 50/s\n  do read db via hot\n\
                               cache hot\nstore db read=100ms\npromise p50 of users < 80ms\nuntil 3s\n";
    for (text, keyword, setting) in [
        (HOT_ROW, "store", "write-lock=instant"),
        (LATE, "edge", "late=accept"),
        (ALWAYS_HITS, "load", "keys=1"),
    ] {
        let out = check(text, 1);
        assert!(out.contains(&format!("passes only with “{setting}”")), "{out}");
        check(&text.parse::<Scenario>().unwrap().to_string(), 1);

        let (_, line) = out.trim_end().split_once("without a comment: ").expect(&out);
        let old = text.lines().find(|line| line.starts_with(keyword)).unwrap();
        check(&text.replace(old, line), 0);
    }

    check(&HOT_ROW.replace("30/s", "2/s"), 0);
    // The upgrade marks this line for another default, which the design does not need.
    check(&HOT_ROW.replace("write=50ms", "write=50ms replicas=2 write-lock=instant"), 0);

    let (_, json, _) = printed(&["check", "-", "--json"], HOT_ROW);
    assert!(json.contains(r#""passed":false,"objections":["passes only with"#), "{json}");
}

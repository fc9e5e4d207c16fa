//! The command `why`.

use serde_json::Value;

use crate::common::program::{finding, printed};

/// While `my_pay` is slow, requests fail, and their retries charge again.
const DESIGN: &str = "\
faultline 3
pattern design
load users every 100ms
  do my_pay.charge
service my_pay
  on charge: fact charged; work 10ms
edge users -> my_pay timeout=100ms retries=1
promise charged at most once
promise 99% of users succeed
at 1s input my_pay latency 400ms
at 3s input my_pay reset
until 5s
";

fn why(flags: &[&str]) -> String {
    finding(&[&["why", "-"], flags].concat(), DESIGN)
}

#[test]
fn threads_and_shards_give_the_same_chains() {
    let whole = why(&["--json", "--threads", "1"]);
    assert_eq!(whole, why(&["--json", "--threads", "3"]));
    assert_eq!(whole, ["1/2", "2/2"].map(|it| why(&["--json", "--shard", it])).concat());
    assert_eq!(whole.lines().count(), 2);
}

#[test]
fn json_has_the_steps_the_test_and_the_spans() {
    let out = why(&["--json", "--trace", "--property", "promise-1"]);
    let chain: Value = serde_json::from_str(&out).expect("one line");
    let steps = chain["steps"].as_array().expect("steps");
    let retry = steps.iter().find(|it| it["mechanism"] == "repetition").expect("a retry");
    assert_eq!(retry["edge"], serde_json::json!(["users", "my_pay"]));
    assert_eq!(chain["faults"][0], "at 1s input my_pay latency 400ms");
    assert!(chain["test"]["broken"][0].is_null() && chain["spans"][2]["attempt"] == 2, "{chain}");

    let cause = &steps[chain["cause_step"].as_u64().expect("a cause") as usize];
    let tested = serde_json::json!([{
        "mechanism": "in-doubt",
        "block": "users",
        "change": "with retries=0 on users → my_pay",
        "broken": null,
    }]);
    assert!(cause["mechanism"] == "in-doubt" && chain["cause_tests"] == tested, "{chain}");
}

#[test]
fn text_and_markdown_name_the_cause() {
    assert!(why(&[]).contains(", because users retries a call to my_pay that timed out"));
    assert!(why(&["--markdown"]).contains("| 1 | 1.00 s | my\\_pay |"));
}

#[test]
fn a_run_that_breaks_nothing_passes_and_other_patterns_are_refused() {
    let (status, out, _) = printed(&["why", "-"], &DESIGN.replace("400ms", "50ms"));
    assert!(status == Some(0) && out.starts_with("No promise breaks"), "{out}");
    let (status, _, err) = printed(&["why", "-"], "faultline 1\npattern raft\n");
    assert!(status == Some(2) && err.contains("Only designs can be explained"), "{err}");
}

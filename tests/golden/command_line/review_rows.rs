//! Each row of a review agrees with `check` of its run, for the designs in `review_rows.cases`.

use serde_json::Value;

use crate::common::program::{json_rows, printed};

fn designs() -> impl Iterator<Item = &'static str> {
    include_str!("review_rows.cases").split("\n\n").skip(1)
}

fn json_lines(args: &[&str], scenario: &str) -> Vec<Value> {
    let (status, out, err) = printed(&[args, &["--json", "-"]].concat(), scenario);
    assert!(matches!(status, Some(0 | 1)), "{err}{scenario}");
    json_rows(&out)
}

/// Compares a broken promise of a row, and the row's other promises, with `check` of its run.
fn assert_check_agrees(broken: &Value, promises: &[Value]) {
    let scenario = broken["scenario"].as_str().unwrap();
    let check = &json_lines(&["check"], scenario)[0];
    let is_broken = |promise: &Value| {
        let mut results = check["properties"].as_array().unwrap().iter();
        let own = results.find(|result| result["id"] == promise["property"]).unwrap();
        own["result"] == "violated" || own["result"] == "stuck"
    };

    assert!(is_broken(broken), "{} holds in\n{scenario}", broken["name"]);
    for held in promises.iter().filter(|other| other["judged"] == true && other["broken"] == 0) {
        assert!(!is_broken(held), "{} breaks in\n{scenario}", held["name"]);
    }

    let name = broken["name"].as_str().unwrap();
    let Some(size) = broken["size"]["requests"].as_u64() else { return };
    if name.starts_with("Acknowledged writes stay") {
        assert_eq!(check["headline"]["size"], size, "{scenario}");
    } else if name.ends_with("% succeed") {
        // `check` counts the requests of all loads, and stops before those that wait have failed.
        let unserved =
            ["failed", "rejected", "waiting"].map(|fate| check["clients"][fate].as_u64());
        assert!(size <= unserved.into_iter().flatten().sum(), "{size} in\n{scenario}");
    }
}

fn assert_rows_agree(designs: impl Iterator<Item = &'static str>) {
    let mut compared = 0;
    for row in designs.flat_map(|design| json_lines(&["review", "--seeds=1"], design)) {
        let promises = row["promises"].as_array().unwrap();
        for broken in promises.iter().filter(|promise| promise["broken"] != 0) {
            assert_check_agrees(broken, promises);
            compared += 1;
        }
    }
    assert!(compared > 0);
}

/// A pause of its primary fails requests, but is judged only by the promise about data.
#[test]
fn the_rows_of_a_lossy_failover_agree_with_check() {
    assert_rows_agree(designs().filter(|design| design.contains("title razorpay\n")));
}

#[test]
#[ignore = "takes minutes, so the soak runs it"]
fn the_rows_of_all_designs_agree_with_check() {
    assert_rows_agree(designs());
}

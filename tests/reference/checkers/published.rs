//! Histories of other systems with known results: the check gets the same results, and finds the
//! same operation as Knossos.

use check::history::Operation;
use check::import::{History, edn, jepsen_log, kv_log};
use check::linearizability::{CheckResult, check_history};
use check::model::{Mutex, Register, Registers};

use crate::corpora;

/// A history of the corpora with its expected result.
struct Labelled {
    path: String,
    linearizable: bool,
}

/// The histories that the manifest labels as linearizable or not.
fn labelled() -> Vec<Labelled> {
    let manifest = corpora::json("MANIFEST.json");
    let entries = manifest.as_array().expect("a list").iter();
    entries
        .filter_map(|entry| {
            let linearizable = match entry["expected"].as_str()? {
                "linearizable" => true,
                "NOT linearizable" => false,
                _ => return None,
            };
            Some(Labelled { path: entry["path"].as_str()?.into(), linearizable })
        })
        .collect()
}

/// Reads a file in the format of its folder.
fn read(path: &str) -> History {
    let text = corpora::text(path);
    let read = match path.split('/').next() {
        // Knossos's own tests start these registers with 0.
        Some("knossos") => {
            edn::read(&text).map(|history| History { initial: 0u32.into(), ..history })
        }
        Some("porcupine") if path.contains("/kv/") => kv_log::read(&text),
        _ => jepsen_log::read(&text),
    };
    read.unwrap_or_else(|reason| panic!("{path}: {reason}"))
}

fn verdict(path: &str, History { operations, initial, .. }: &History) -> CheckResult {
    let initial = initial.clone();
    if path.contains("/mutex/") {
        check_history(&Mutex, operations, u64::MAX)
    } else if path.contains("/multi-register/") {
        check_history(&Registers { initial }, operations, u64::MAX)
    } else {
        check_history(&Register { initial }, operations, u64::MAX)
    }
}

#[test]
#[ignore = "needs the corpora"]
fn every_history_gets_its_verdict() {
    let all = labelled();
    assert!(!all.is_empty(), "the manifest names no verdict");
    for Labelled { path, linearizable } in all {
        match verdict(&path, &read(&path)) {
            CheckResult::Linearizable => assert!(linearizable, "{path} is not linearizable"),
            CheckResult::NotLinearizable(_) => assert!(!linearizable, "{path} is linearizable"),
            CheckResult::GaveUp(_) => panic!("{path}: gave up with steps left"),
        }
    }
}

/// The order in a counterexample is a linearization itself: each operation fits after those before
/// it, and none comes before one that had returned when it was invoked.
#[test]
#[ignore = "needs the corpora"]
fn every_prefix_can_be_replayed() {
    for Labelled { path, .. } in labelled() {
        let history = read(&path);
        let CheckResult::NotLinearizable(found) = verdict(&path, &history) else { continue };
        let all = &history.operations;
        let placed = |number: usize| found.prefix.contains(&number);
        for (at, number) in found.prefix.iter().enumerate() {
            let late = |it: &usize| all[*it].returned < all[*number].invoked;
            assert!(!found.prefix[at..].iter().any(late), "{path}: {} is too late", all[*number]);
        }
        let culprit = &all[found.culprit];
        let same = |it: &Operation| it.matters() && it.key == culprit.key;
        let due = |it: &Operation| same(it) && it.returned < culprit.returned;
        let missing = all.iter().enumerate().find(|(number, it)| due(it) && !placed(*number));
        assert!(missing.is_none(), "{path}: {} is left out", missing.expect("one").1);
    }
}

/// The explanations in Knossos's own tests: the process, the operation and the number of its
/// return, and the write before it.
const EXPLAINED: &[(&str, u64, &str, u32, &str)] =
    &[("cas-failure", 70, "read 0", 491, "write 2"), ("rethink-fail", 12, "read 3", 217, "")];

#[test]
#[ignore = "needs the corpora"]
fn the_operation_to_blame_is_the_one_that_knossos_blames() {
    for (name, process, operation, returned, after) in EXPLAINED {
        let path = format!("knossos/data/cas-register/bad/{name}.edn");
        let history = read(&path);
        let CheckResult::NotLinearizable(found) = verdict(&path, &history) else {
            panic!("{path} is not linearizable");
        };
        let culprit = &history.operations[found.culprit];
        let printed = (culprit.process, culprit.to_string(), culprit.returned);
        assert_eq!(printed, (*process, operation.to_string(), *returned), "{path}");
        let last = found.last_change(&history.operations);
        let last = last.map(|number| history.operations[number].to_string());
        assert!(after.is_empty() || last.as_deref() == Some(after), "{path}: after {last:?}");
    }
}

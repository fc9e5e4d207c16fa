//! Tests the workload checkers on small histories, with each anomaly by its name.

use super::bank::Bank;
use super::isolation::ConsistencyModel;
use super::{Report, bank, counter, list_append, long_fork, rw_register, set};
use crate::import::edn;
use crate::import::pairing::Recorded;

type Checker = fn(&[Recorded]) -> Result<Report, String>;

/// A history of sequential transactions. Those marked with `!` failed, and those marked with `?`
/// have an unknown outcome.
fn transactions(values: &[&str]) -> Vec<Recorded> {
    let event = |kind: &str, value: &str| {
        format!("{{:process 0, :type :{kind}, :f :txn, :value [{value}]}}\n")
    };
    let both = |value: &&str| match value.split_at(1) {
        ("!", value) => event("invoke", value) + &event("fail", value),
        ("?", value) => event("invoke", value) + &event("info", value),
        _ => event("invoke", value) + &event("ok", value),
    };
    edn::recorded(&values.iter().map(both).collect::<String>()).expect("a history")
}

fn serializable() -> [ConsistencyModel; 1] {
    [ConsistencyModel::named("serializable").expect("a model")]
}

fn check_lists(history: &[Recorded]) -> Result<Report, String> {
    list_append::analyze(history, &serializable()).map(Report::from)
}

fn check_registers(history: &[Recorded]) -> Result<Report, String> {
    rw_register::analyze(history, &serializable()).map(Report::from)
}

fn names(report: &Report) -> Vec<&str> {
    report.anomalies.iter().map(|it| it.name).collect()
}

#[test]
fn anomalies_of_transactions_have_the_names_of_the_literature() {
    let lists: &[(&[&str], &[&str])] = &[
        (&["[:append :x 1]", "[:r :x [1]] [:append :x 2]", "[:r :x [1 2]]"], &[]),
        (
            &[
                "[:append :x 1] [:append :y 1]",
                "[:append :x 2] [:append :y 2]",
                "[:r :x [1 2]]",
                "[:r :y [2 1]]",
            ],
            &["G0"],
        ),
        (&["![:append :x 1]", "[:r :x [1]]"], &["G1a"]),
        (&["[:append :x 1] [:append :x 2]", "[:r :x [1]]"], &["G1b", "G-single"]),
        (&["[:append :x 1] [:r :y [1]]", "[:append :y 1] [:r :x [1]]"], &["G1c"]),
        (&["[:append :x 1] [:append :y 1]", "[:r :x [1]] [:r :y []]"], &["G-single"]),
        (&["[:r :x []] [:append :y 1]", "[:r :y []] [:append :x 1]"], &["G2-item"]),
        // A lost update.
        (&["[:r :x []] [:append :x 1]", "[:r :x []] [:append :x 2]"], &["G-single"]),
        (&["[:append :x 1] [:r :x []]"], &["internal"]),
        (
            &["[:append :x 1]", "[:append :x 2]", "[:r :x [1]]", "[:r :x [2]]"],
            &["incompatible-order"],
        ),
        (&["[:append :x 1]", "[:r :x [1 1]]"], &["duplicate-elements"]),
        (&["[:append :x 1]", "[:r :x [1 7]]"], &["garbage-read"]),
        (&["[:append :x 1]", "[:r :x [7 1]]"], &["garbage-read"]),
        (&["[:r :x [7]]"], &["garbage-read"]),
        (&["[:r :x [1]] [:append :x 1]"], &["future-read"]),
        (&["[:append :x 1] [:append :x 2]", "[:r :x [2]]"], &["incompatible-order", "G-single"]),
        (&["![:append :x 1]", "[:append :x 2]", "[:r :x [1 2]]"], &["dirty-update", "G1a"]),
        (&["?[:append :x 1] [:append :y 1]", "[:r :x [1]] [:r :y []]"], &["G-single"]),
        (&["?[:append :x 1] [:append :y 1]", "[:r :x []] [:r :y []]"], &[]),
        (
            &[
                "[:append :x 1]",
                "[:append :y 1]",
                "[:r :x [1]] [:r :y []]",
                "[:r :x []] [:r :y [1]]",
            ],
            &["G-nonadjacent"],
        ),
    ];
    let registers: &[(&[&str], &[&str])] = &[
        (&["[:w :x 1]", "[:r :x 1] [:w :x 2]", "[:r :x 2]", "[:r :y nil]"], &[]),
        (&["![:w :x 1]", "[:r :x 1]"], &["G1a"]),
        (&["[:w :x 1] [:w :x 2]", "[:r :x 1]"], &["G1b"]),
        (&["[:w :x 1] [:r :y 1]", "[:w :y 1] [:r :x 1]"], &["G1c"]),
        (&["[:w :x 1] [:w :y 1]", "[:r :x 1] [:r :y nil]"], &["G-single"]),
        (&["[:r :x nil] [:w :y 1]", "[:r :y nil] [:w :x 1]"], &["G2-item"]),
        (&["[:w :x 1]", "[:r :x 1] [:w :x 2]", "[:r :x 1] [:w :x 3]"], &["G-single"]),
        (&["[:w :x 1] [:r :x 2]", "[:w :x 2]"], &["internal"]),
        (&["[:r :x 7]", "[:r :x 8]"], &["garbage-read"]),
        (&["[:r :x 1] [:w :x 1]"], &["future-read"]),
        (&["?[:w :x 1] [:w :y 1]", "[:r :x 1] [:r :y nil]"], &["G-single"]),
        (&["[:w :x 1] [:w :y 1]", "[:w :x 2] [:w :y 2]", "[:r :x 1] [:r :y 2]"], &["G-single"]),
    ];
    let cases: [(Checker, _); 2] = [(check_lists, lists), (check_registers, registers)];
    for (check, cases) in cases {
        for (history, expected) in cases {
            let report = check(&transactions(history)).expect("it can be checked");
            assert_eq!(names(&report), *expected, "{history:?}: {report:#?}");
        }
    }
    let twice = transactions(&["[:append :x 1]", "[:append :x 1]"]);
    let sentence = "line 4 appends 1 to x, which duplicates line 2".to_string();
    assert_eq!(check_lists(&twice), Err(sentence));
}

#[test]
fn a_cycle_is_told_step_by_step() {
    let history = transactions(&["[:append :x 1] [:append :y 1]", "[:r :x [1]] [:r :y []]"]);
    let report = check_lists(&history).expect("it can be checked");
    let reason = "line 4 read y before line 2 appended 1 to it; line 4 read x with the 1 that line 2 \
               appended: so each of them would come before itself";
    assert_eq!(
        (report.anomalies[0].why.as_str(), &*report.anomalies[0].lines),
        (reason, &[4, 2][..])
    );
}

#[test]
fn a_proof_by_cases_explains_each_case() {
    let history = ["[:w :x 1] [:w :y 1]", "[:w :x 2] [:w :y 2]", "[:r :x 1] [:r :y 2]"];
    let report = check_registers(&transactions(&history)).expect("it can be checked");
    let reason = "every order of the writes has a cycle. \
               If line 2 wrote to x before line 4 did: line 6 read x before line 4 wrote 2 to it; \
               line 6 read y with the 2 that line 4 wrote. \
               If line 4 wrote to y before line 2 did: line 6 read y before line 2 wrote 1 to it; \
               line 6 read x with the 1 that line 2 wrote. \
               If line 4 wrote to x before line 2 did and line 2 wrote to y before line 4 did: \
               line 4 wrote 2 to y after line 2 wrote to it; \
               line 2 wrote 1 to x after line 4 wrote to it";
    assert_eq!(
        (report.anomalies[0].why.as_str(), &*report.anomalies[0].lines),
        (reason, &[2, 4, 6][..])
    );
}

/// This write skew has no cycle that snapshot isolation forbids, until one asks which of the two
/// appended to z first.
#[test]
fn snapshots_do_not_overlap_appends_that_nobody_read() {
    let models = [ConsistencyModel::named("snapshot-isolation").expect("a model")];
    for (key, violated) in [("z", &models[..]), ("w", &[])] {
        let second = format!("[:r :y []] [:append :x 1] [:append :{key} 2]");
        let history = transactions(&["[:r :x []] [:append :y 1] [:append :z 1]", &second]);
        let analysis = list_append::analyze(&history, &models).expect("it can be checked");
        assert_eq!(analysis.violated, violated);
    }
}

/// Events as `process type f value`, with `-` for a missing value.
fn events(text: &str) -> Vec<Recorded> {
    let event = |line: &str| {
        let mut words = line.trim().splitn(4, ' ');
        let mut word = || words.next().unwrap_or("nil");
        let (process, kind, f, value) = (word(), word(), word(), word());
        format!("{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n")
    };
    edn::recorded(&text.lines().map(event).collect::<String>()).expect("a history")
}

#[test]
fn other_workloads_accept_valid_histories_and_reject_invalid_ones() {
    let bank: Checker = |it| bank::check(Bank::default(), it);
    let cases: &[(Checker, &str, &[&str])] = &[
        (bank, "0 invoke read\n0 ok read {0 9, 1 1}\n0 invoke read\n0 ok read {0 5, 1 5}", &[]),
        (
            bank,
            "0 invoke read\n0 ok read {0 9, 1 1}\n0 invoke read\n0 ok read {0 12, 1 -1}",
            &["negative-balance", "wrong-total"],
        ),
        (counter::check, "0 invoke add 1\n1 invoke read\n1 ok read 0\n0 ok add 1", &[]),
        (counter::check, "0 invoke add 1\n1 invoke read\n1 ok read 1\n0 info add 1", &[]),
        (
            counter::check,
            "0 invoke add 1\n0 ok add 1\n1 invoke read\n1 ok read 0",
            &["wrong-count"],
        ),
        (
            counter::check,
            "0 invoke add 1\n0 fail add 1\n1 invoke read\n1 ok read 1",
            &["wrong-count"],
        ),
        (counter::check, "0 invoke add -1\n1 invoke read\n1 ok read -1\n0 ok add -1", &[]),
        (set::check_final_read, "0 invoke add 1\n0 ok add 1\n0 invoke read\n0 ok read [1]", &[]),
        (
            set::check_final_read,
            "0 invoke add 1\n0 ok add 1\n0 invoke read\n0 ok read [2]",
            &["lost", "unexpected"],
        ),
        (
            set::check_all_reads,
            "0 invoke add 1\n1 invoke read\n1 ok read []\n0 ok add 1\n1 invoke read\n1 ok read [1]",
            &[],
        ),
        (
            set::check_all_reads,
            "0 invoke add 1\n1 invoke read\n1 ok read [1]\n1 invoke read\n1 ok read []\n0 info add 1",
            &["lost"],
        ),
        (
            set::check_all_reads,
            "0 invoke add 1\n0 ok add 1\n1 invoke read\n1 ok read [1 1 2]",
            &["duplicated", "unexpected"],
        ),
        (
            long_fork::check,
            "0 invoke read [[:r 1 nil] [:r 2 nil]]\n0 ok read [[:r 1 1] [:r 2 nil]]
             1 invoke read [[:r 2 nil] [:r 1 nil]]\n1 ok read [[:r 2 1] [:r 1 1]]",
            &[],
        ),
        (
            long_fork::check,
            "0 invoke read [[:r 1 nil] [:r 2 nil]]\n0 ok read [[:r 1 1] [:r 2 nil]]
             1 invoke read [[:r 2 nil] [:r 1 nil]]\n1 ok read [[:r 2 1] [:r 1 nil]]",
            &["long-fork"],
        ),
    ];
    for (check, history, expected) in cases {
        let report = check(&events(history)).expect("it can be checked");
        assert_eq!((names(&report), &report.unknown), (expected.to_vec(), &None), "{history}");
    }
    let unread =
        set::check_final_read(&events("0 invoke add 1\n0 ok add 1")).expect("it can be checked");
    assert!(unread.unknown.is_some());
}

/// A ring of transactions, each of which overlooks the next: one component, and no shorter cycle.
#[test]
fn a_large_component_takes_little_time() {
    let count = 20_000;
    let one = |it: usize| format!("[:r {} []] [:append {it} 1]", (it + 1) % count);
    let history: Vec<String> = (0..count).map(one).collect();
    let history: Vec<&str> = history.iter().map(String::as_str).collect();
    let report = check_lists(&transactions(&history)).expect("it can be checked");
    assert_eq!(names(&report), ["G2-item"]);
    assert_eq!(report.anomalies[0].lines.len(), count);
}

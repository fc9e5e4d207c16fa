//! Histories of Jepsen's workloads with known verdicts, from the tests of elle-cli.

use check::import::edn;
use check::import::pairing::Recorded;
use check::workloads::isolation::ConsistencyModel;
use check::workloads::{Report, bank, counter, list_append, rw_register, set};

use crate::corpora;

type Judge = fn(&[Recorded]) -> Result<Report, String>;

fn bank(recorded: &[Recorded]) -> Result<Report, String> {
    bank::check(bank::Bank::default(), recorded)
}

fn lists(recorded: &[Recorded]) -> Result<Report, String> {
    list_append::analyze(recorded, &[ConsistencyModel::default()]).map(Report::from)
}

/// Elle accepts this history even as strictly serializable, because it ignores the read of a value that nobody wrote.
fn registers(recorded: &[Recorded]) -> Result<Report, String> {
    let serializable = ConsistencyModel::named("serializable").expect("a model");
    rw_register::analyze(recorded, &[serializable]).map(Report::from)
}

/// The file, its judge, and the anomalies that are expected: none if it is valid, and `any` if only
/// that it is not is known.
const HISTORIES: &[(&str, Judge, &[&str])] = &[
    ("elle-cli/histories/elle/paper-example.edn", lists, &["G-single"]),
    ("elle-cli/histories/elle/paper-example.json", lists, &["G-single"]),
    ("elle-cli/histories/elle/rw-register.edn", registers, &[]),
    ("elle-cli/histories/elle/rw-register.json", registers, &[]),
    ("elle-cli/histories/jepsen/bank.edn", bank, &[]),
    ("elle-cli/histories/jepsen/bank.json", bank, &[]),
    ("elle-cli/histories/jepsen/bank-neg.edn", bank, &[]),
    ("elle-cli/histories/jepsen/counter.edn", counter::check, &[]),
    ("elle-cli/histories/jepsen/set.edn", set::check_final_read, &[]),
    ("elle-cli/histories/jepsen/set_full.edn", set::check_all_reads, &["any"]),
];

#[test]
#[ignore = "needs the corpora"]
fn every_history_gets_its_verdict() {
    for (path, judge, expected) in HISTORIES {
        let text = corpora::text(path);
        let report = edn::recorded(&text).and_then(|recorded| judge(&recorded));
        let report = report.unwrap_or_else(|reason| panic!("{path}: {reason}"));
        let found: Vec<&str> = report.anomalies.iter().map(|it| it.name).collect();
        match expected {
            ["any"] => assert!(!found.is_empty(), "{path} is not valid"),
            expected => assert_eq!(found, *expected, "{path}"),
        }
    }
}

//! Isolation levels: the measured table equals the results that Hermitage publishes for PostgreSQL, and the
//! properties of each level hold under contention and faults.

use compare::measured::{ComparisonTable, TABLES};
use run::Sim;
use scenario::Scenario;

use crate::assert_holds_under_faults;
use crate::common::{pattern, run, scenario, seeds};

const ANOMALIES: [&str; 10] =
    ["G0", "G1a", "G1b", "G1c", "OTV", "PMP", "P4", "G-single", "G2-item", "G2"];

/// The anomalies that occur at each level, from the README of github.com/ept/hermitage at commit 000346ff: the rows
/// of PostgreSQL, and for two-phase locking the serializable level of MySQL.
const HERMITAGE: [(&str, &[&str]); 4] = [
    ("read-committed", &["PMP", "P4", "G-single", "G2-item", "G2"]),
    ("snapshot", &["G2-item", "G2"]),
    ("serializable", &[]),
    ("two-phase-locking", &[]),
];

pub fn table() -> &'static ComparisonTable {
    TABLES.iter().find(|it| it.id == "isolation").expect("there is such a table")
}

/// Whether the table says that an anomaly occurs, and the scenario of that cell.
fn cell(anomaly: &str, level: &str) -> (bool, Scenario) {
    let column = table().columns.iter().find(|it| it.name == format!("{anomaly}, {level}"));
    let cell = column.expect("there is such a column").cell(pattern("isolation"));
    cell.map(|it| (it.value.is_some(), it.scenario)).expect("it is measured")
}

/// The messages of all properties that are broken or pending.
fn violations(sim: &dyn Sim) -> String {
    sim.assess().into_iter().filter_map(|it| it.violation).map(|it| it.message).collect()
}

#[test]
fn the_table_equals_the_results_of_hermitage() {
    assert_eq!(table().columns.len(), ANOMALIES.len() * HERMITAGE.len());
    for (level, published) in HERMITAGE {
        let measured = Vec::from_iter(ANOMALIES.into_iter().filter(|it| cell(it, level).0));
        assert_eq!(measured, published, "{level}");
    }
}

/// “Prevented” would mean nothing if a transaction were simply left waiting.
#[test]
fn all_transactions_of_the_table_end() {
    for (level, _) in HERMITAGE {
        for anomaly in ANOMALIES {
            let sim = run(&cell(anomaly, level).1.to_text());
            for client in sim.names().ids().skip(1) {
                assert_eq!(sim.node(client).state, 0, "{anomaly}, {level}: a client is not idle");
            }
        }
    }
}

/// Nor would it if the interleaving could not show its anomaly.
#[test]
fn the_anomalies_that_no_level_allows_occur_without_safeguards() {
    for anomaly in ["G0", "G1a", "G1b", "G1c", "OTV"] {
        let safeguard = if anomaly == "G0" { "write-locks" } else { "committed-reads" };
        let mut scenario = cell(anomaly, "read-committed").1;
        scenario.set_safeguard(safeguard, false).expect("there is such a safeguard");
        let found = violations(run(&scenario.to_text()).as_ref());
        assert!(found.contains(&format!("({anomaly})")), "{anomaly}: {found}");
    }
}

#[test]
fn each_level_keeps_its_promises_under_contention_and_faults() {
    for (level, _) in HERMITAGE {
        let lines = format!(
            "pattern isolation level={level} clients=6 think_time=10ms idle_timeout=500ms \
             request_timeout=100ms every=100ms\nuntil 5s"
        );
        assert_holds_under_faults(&lines, seeds(60));
    }
}

#[test]
fn bad_inputs_are_rejected_with_a_reason() {
    let base = scenario("pattern isolation");
    for (input, reason) in [
        ("c0 get x, sleep, commit", "“sleep” is not a statement"),
        ("c0 put toolongname=1", "names of up to 8"),
        ("c0 put x=9999999999", "is not a statement"),
        ("c0 get where value≥5", "is not a statement"),
        ("c0 get x commit", "separate statements with commas"),
        ("c0 delete x rollback", "separate statements with commas"),
        ("c0 get x get y", "separate statements with commas"),
        ("c0 put x=1 commit", "separate statements with commas"),
        ("c0 load x=1", "into the database"),
        ("d0 get x", "for clients"),
    ] {
        let error = base.read_action(&format!("input {input}")).expect_err(input).message;
        assert!(error.contains(reason), "{input}: {error}");
    }
}

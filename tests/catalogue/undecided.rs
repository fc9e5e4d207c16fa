//! Linearizability is pending, and does not hold, when a history is beyond the limits of the checker.

use crate::common::{assessment, run};
use run::assessment::Assessment;
use run::assessment::PropertyResult::{Holds, Pending};

fn linearizability(lines: &str) -> Assessment {
    assessment(run(lines).as_ref(), "linearizable")
}

fn assert_pending(found: Assessment, reason: &str) {
    assert_eq!(found.result, Pending);
    let message = found.violation.expect("it has a reason").message;
    assert!(message.contains(reason), "{message}");
}

#[test]
fn appends_with_unknown_outcomes_have_too_many_orders() {
    let after_crashes = |count: u32| {
        let crash = |second| {
            format!(
                "at {second}s input c0 append {second} to a\nat {second}.001s crash c0\nat {second}.5s restart c0\n"
            )
        };
        let crashes: String = (2..2 + count).map(crash).collect();
        linearizability(&format!(
            "pattern raft-kv-shards every=0s\n{crashes}at 15s input c0 get a\nuntil 18s"
        ))
    };

    assert_eq!(after_crashes(2).result, Holds);
    assert_pending(after_crashes(10), "too many possible orders");
}

#[test]
fn a_read_can_return_too_late_to_be_checked() {
    let during_writes = |count: usize| {
        let writes = "at 2s input c1 append 1 to a\n".repeat(count);
        linearizability(&format!(
            "pattern raft-kv-shards every=0s\nat 1s input c0 get a\nat 1.001s pause c0\n{writes}at 15s resume c0\nuntil 18s"
        ))
    };

    assert_eq!(during_writes(60).result, Holds);
    assert_pending(during_writes(70), "outlasted more than 64 others");
}

//! A primary with replicas: what each mode costs, and which failures it survives.

use crate::common::{result, run};
use run::assessment::PropertyResult::{Holds, NotExercised, Pending};

/// A chain of t servers needs t + 1 messages in a row, and a primary that waits four, however many replicas it
/// has (van Renesse and Schneider 2004).
#[test]
fn a_write_takes_as_many_hops_as_its_mode_needs() {
    for (settings, hops) in [
        ("mode=async replicas=4", 2),
        ("mode=semi-sync replicas=4", 4),
        ("mode=sync replicas=4", 4),
        ("mode=chain replicas=1", 3),
        ("mode=chain replicas=4", 6),
    ] {
        let is_acknowledged = |at: u32| {
            let sim = run(&format!(
                "pattern replication {settings} every=0ms\nnetwork latency=10ms\nat 1s input c0 write\nuntil {at}ms"
            ));
            sim.history().iter().any(|it| it.answer.is_some())
        };
        let due = 1_000 + hops * 10;
        assert!(!is_acknowledged(due - 1) && is_acknowledged(due + 1), "{settings}");
    }
}

#[test]
fn a_failover_waits_while_the_only_copies_may_be_down() {
    for (settings, down, durability, progress) in [
        ("replicas=4", "n0", Holds, Holds),
        ("replicas=4", "n0 n1", NotExercised, Pending),
        ("replicas=4 acks=2", "n0 n1", Holds, Holds),
        ("mode=sync", "n0 n1", Holds, Holds),
        ("mode=chain", "n0 n2", Holds, Holds),
    ] {
        let lines = format!(
            "pattern replication {settings} every=0ms\nat 0.2s input c0 write\nat 1s crash {down}
at 1.1s input c0 write\nuntil 10s"
        );
        let results = (result(&lines, "acknowledged-stay"), result(&lines, "writes-finish"));
        assert_eq!(results, (durability, progress), "{settings} without {down}");
    }
}

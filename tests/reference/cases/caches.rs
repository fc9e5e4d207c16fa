//! Cache invalidation under faults that no story has, each with and without its remedy.

use crate::common;
use run::assessment::PropertyResult::{self, Holds, Violated};

#[track_caller]
fn result(header: &str, actions: &str, id: &str) -> PropertyResult {
    let pattern = format!("pattern cache-invalidation every=0ms{header}");
    common::result(&format!("{pattern}\nnetwork latency=10ms\n{actions}"), id)
}

#[test]
fn the_log_or_a_ttl_makes_up_for_a_writer_that_crashes_before_its_delete() {
    let crash = "at 0.1s input c0 read\nat 0.5s input c1 write\nat 0.515s crash c1\nuntil 4s";
    for (header, expected) in [
        ("", Holds),
        ("\nwithout invalidate-from-log", Violated),
        (" ttl=1s\nwithout invalidate-from-log", Holds),
    ] {
        assert_eq!(result(header, crash, "bounded-staleness"), expected, "{header}");
    }
}

#[test]
fn a_lease_from_before_a_restart_of_the_cache_is_not_valid() {
    let restart =
        "at 0.1s input c0 read\nat 0.15s pause c0\nat 0.3s input c1 write\nat 0.4s crash k0
at 0.5s restart k0\nat 0.6s input c1 read\nat 0.65s resume c0\nat 0.68s input c2 read\nuntil 2s";
    assert_eq!(result("", restart, "fresh-reads"), Holds);
    assert_eq!(result("\nwithout lease", restart, "fresh-reads"), Violated);
}

#[test]
fn write_through_needs_leases_for_its_misses() {
    let slow = "at 0.1s input c0 read\nat 0.15s pause c0\nat 0.3s input c1 write\nat 0.8s resume c0
at 1s input c1 read\nuntil 2s";
    assert_eq!(result(" mode=write-through", slow, "fresh-reads"), Holds);
    assert_eq!(result(" mode=write-through\nwithout lease", slow, "fresh-reads"), Violated);
}

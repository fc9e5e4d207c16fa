//! A request under a lock is one request, however many attempts it takes, and succeeds only when its work is done.

use super::report;
use observer::Harm;

const UPDATE: &str = "fencing every=0ms\nat 1s input w0 update";
const LOCK: &str = "redlock masters=3 every=0ms\nat 1s input c0 lock";

#[test]
fn a_request_ends_with_its_work() {
    // Succeeded, failed, rejected, waiting.
    for (request, actions, expected) in [
        (UPDATE, "", [1, 0, 0, 0]),
        (UPDATE, "at 1s crash s0", [0, 0, 0, 1]),
        (UPDATE, "at 1.35s crash s0", [0, 0, 0, 1]),
        (UPDATE, "at 1.1s input w0 update", [1, 0, 0, 0]),
        (UPDATE, "at 1.1s pause w0\nat 2s input w1 update\nat 4s resume w0", [1, 1, 0, 0]),
        (LOCK, "at 1.1s input c1 lock", [2, 0, 0, 0]),
        (LOCK, "at 1s crash r0 r1", [0, 0, 0, 1]),
        (LOCK, "at 1.1s pause c0\nat 4s resume c0", [0, 1, 0, 0]),
    ] {
        let service = report(8, &format!("{request}\n{actions}")).service;
        let outcomes = [service.succeeded, service.failed, service.rejected, service.waiting];
        assert_eq!(outcomes, expected, "{request}\n{actions}");
    }
}

#[test]
fn a_client_on_standby_waits_only_if_the_server_does_not_hear_it() {
    for (fault, expected) in
        [("", (0, 0)), ("at 2s cut c7-s0", (1, 0)), ("at 0s cut c7-s0", (0, 1))]
    {
        let service = report(8, &format!("lease clients=8\n{fault}")).service;
        assert_eq!((service.overdue, service.failed), expected, "{fault}");
    }
}

#[test]
fn zombies_and_split_brains_lose_acknowledged_writes() {
    let zombie = "at 1.1s pause w0\nat 2s input w1 update\nat 4s resume w0";
    let split = "at 1s partition n0 | n1 n2\nat 4s heal";
    for (pattern, safeguard, actions) in [
        ("fencing every=0ms", "token-check", &*format!("at 1s input w0 update\n{zombie}")),
        ("split-brain nodes=3", "quorum", split),
    ] {
        let lost = |without: &str| {
            let counts = report(8, &format!("{pattern}\n{without}{actions}")).counts;
            counts.iter().find(|count| count.harm == Harm::Lost).map(|count| count.count)
        };
        assert_eq!(lost(""), Some(0), "{pattern}");
        assert!(lost(&format!("without {safeguard}\n")) > Some(0), "{pattern}");
    }
}

#[test]
fn a_wipe_of_all_copies_is_a_loss() {
    for (request, copies) in
        [(UPDATE, "s0"), ("split-brain nodes=3 every=0ms\nat 1s input n0 write", "n0 n1 n2")]
    {
        for (fault, expected) in [("wipe", 1), ("crash", 0)] {
            let counts = report(8, &format!("{request}\nat 3s {fault} {copies}")).counts;
            let lost = counts.iter().filter(|count| count.harm == Harm::Lost);
            assert_eq!(lost.map(|count| count.count).sum::<u32>(), expected, "{request}: {fault}");
        }
    }
}

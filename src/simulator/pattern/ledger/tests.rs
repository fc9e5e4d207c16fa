//! The ledger on small sequences of events, each rule from both sides.

use super::requests::REMEMBERED_MAX;
use super::*;
use kernel::time::Duration;

fn second(count: u64) -> Time {
    Time(count * 1_000_000)
}

/// The ledger after one step of a client each second: `q` queues a request, `o1` opens the one with key 1, `s1` and `f1`
/// let it succeed and fail, `k` makes requests survive crashes, `#` is a crash, and `-` nothing.
fn after(steps: &str) -> Ledger {
    let mut ledger = Ledger::default();
    for (step, count) in steps.split(' ').zip(1..) {
        ledger.begin_event(Event { node: NodeId(0), at: second(count), record: RecordId(0) });
        match *step.as_bytes() {
            [b'q'] => ledger.enqueue(Class::Write),
            [b'o', key] => ledger.open(key.into(), Class::Write),
            [b's', key] => ledger.close(NodeId(0), key.into(), Outcome::Succeeded),
            [b'f', key] => ledger.close(NodeId(0), key.into(), Outcome::Failed),
            [b'k'] => ledger.survive_crashes(),
            [b'#'] => ledger.crash(),
            _ => assert_eq!(step, "-"),
        }
    }
    ledger
}

#[test]
fn retries_and_duplicate_responses_count_once() {
    let once = Outcomes { requests: 1, succeeded: 1, ..Outcomes::default() };
    assert_eq!(after("o1 o1 s1 s1 f1").outcomes(), once);
    assert_eq!(after("o1 s1 o1").outcomes().waiting(), 1);
}

#[test]
fn a_wait_begins_in_the_queue() {
    let ledger = after("o1 q s1 o2 - s2");
    assert_eq!(ledger.outcomes().requests, 2);
    assert_eq!(ledger.latency().max(), Duration::secs(4));
}

#[test]
fn a_crash_fails_the_requests_that_nobody_resumes() {
    assert_eq!(after("o1 q # s1").outcomes().failed, 2);
    let resumed = after("k o1 q # s1").outcomes();
    assert_eq!((resumed.succeeded, resumed.failed), (1, 1));
}

#[test]
fn a_gap_lasts_only_while_users_ask() {
    let longest = |steps| {
        let gaps = after(steps).gaps(Class::Write).up_to(second(20));
        gaps.longest.unwrap().length().0 / 1_000_000
    };
    assert_eq!(longest("o1 s1 - - - - o2 s2"), 1);
    assert_eq!(longest("o1 f1 - - - - o2 s2"), 1);
    assert_eq!(longest("o1 # - - - -"), 1);
    assert_eq!(longest("o1 s1 o2 f2 - o3 f3 - o4 f4 - - o5 s5"), 7);
    assert_eq!(longest("o1 f1 - o2"), 19);
    assert_eq!(longest("o1 o2 s1"), 17);
    assert_eq!(longest("o1 o2 s2"), 2);
}

#[test]
fn a_full_ledger_keeps_its_counts_and_its_longest_wait() {
    let mut ledger = after("o1 -");
    (100..100 + REMEMBERED_MAX + 9).for_each(|key| ledger.open(key, Class::Write));
    assert_eq!(ledger.outcomes().waiting(), REMEMBERED_MAX + 10);
    assert_eq!((ledger.waiting().count() as u64, ledger.forgotten()), (REMEMBERED_MAX, 10));
    assert_eq!(ledger.waiting().map(|request| request.since).min(), Some(second(1)));
}

#[test]
fn only_a_backlog_that_keeps_rising_is_growing() {
    let grows = |seconds: u64, size: fn(u64) -> u64| {
        let mut backlog = Backlog::of("message");
        (0..seconds * 10).for_each(|tenth| backlog.resize(Time(tenth * 100_000), size(tenth)));
        backlog.is_growing(second(seconds))
    };
    for seconds in 3..200 {
        assert!(grows(seconds, |tenth| tenth), "{seconds}");
        assert!(!grows(seconds, |tenth| 50 + tenth % 7), "{seconds}");
        assert!(!grows(seconds, |tenth| 5_000 - tenth), "{seconds}");
    }
    assert!(!grows(60, |tenth| tenth.min(200)));
    assert!(!grows(60, |tenth| if tenth < 590 { tenth } else { 3 }));
}

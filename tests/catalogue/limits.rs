//! Settings that cannot run are rejected, and runs that grow without bound are stopped.

use crate::common::scenario;
use catalogue::ALL;
use scenario::Scenario;

#[test]
fn parameters_that_contradict_each_other_are_refused_by_name() {
    let refused = [
        ("raft reads=lease dynatune=on", "reads=lease cannot be combined with dynatune=on"),
        ("swim ping_timeout=2s", "ping_timeout=2s is not shorter than period=1s"),
        ("db-lock-election renew=3s", "lease=3s is not longer than renew=3s"),
    ];
    for (line, sentence) in refused {
        let text = format!("faultline 1\npattern {line}");
        let mistake = Scenario::parse(&text, ALL).map(|it| it.to_text()).expect_err(line);
        assert!(mistake.to_string().contains(sentence), "{line}: {mistake}");
    }
    for line in ["raft nodes=9 cabinet=4", "raft nodes=9 voters=9", "circuit-breaker timeout=1s"] {
        scenario(&format!("pattern {line}"));
    }
}

#[test]
fn messages_that_pile_up_stop_a_run_at_the_same_record_on_every_way_there() {
    let text = "faultline 1\npattern heartbeat workers=10000 interval=10ms\nnetwork latency=60s\n";
    let scenario = Scenario::parse(text, ALL).expect("a scenario");
    let mut sim = scenario.start().expect("a run");
    let stopped = sim.seek(scenario.until).expect_err("there are too many messages");
    assert!(stopped.contains("at the limit of 160 MB of memory"), "{stopped}");
    let end = (sim.position(), sim.digest());
    assert!(end.0 < 1_000_000, "{end:?}");

    let mut portions = scenario.start().expect("a run");
    while portions.seek_bounded(scenario.until, 70_000) == Ok(false) {}
    assert!(!portions.step());
    assert_eq!((portions.position(), portions.digest()), end);
}

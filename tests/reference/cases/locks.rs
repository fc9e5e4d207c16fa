//! Locks, elections and failure detectors in runs that are easily judged wrongly, each from both sides.

use crate::common::{assessment, finished, pattern, run, stories, story};
use kernel::action::Action;
use kernel::record::EventKind;
use kernel::time::Time;
use run::assessment::Assessment;
use run::assessment::PropertyResult::{
    Holds, Limitation, NotApplicable, OutsideFaultModel, Pending, Violated,
};

#[track_caller]
fn assess(property: &str, lines: &str) -> Assessment {
    assessment(run(lines).as_ref(), property)
}

#[test]
fn a_job_that_runs_twice_is_reported_although_one_result_is_stored() {
    let cut_off = "pattern db-lock-election job_time=2s\nnetwork latency=10ms
at 1.5s partition i0 | d0 i1 i2\nat 12s heal\nuntil 14s";
    let twice = assess("job-runs-once", cut_off);
    assert_eq!((twice.result, twice.broken_at()), (Limitation, Some(Time(5_000_000))));
    assert_eq!(twice.violation.expect("it is broken").nodes.len(), 2);
    assert_eq!(assess("job-once", cut_off).result, Holds);
    assert_eq!(assess("job-runs-once", "pattern db-lock-election\nuntil 14s").result, Holds);
}

#[test]
fn a_repeated_insert_of_the_owner_is_no_failed_renewal() {
    for without in ["", "without rows-affected\n", "without expiry-condition\n"] {
        let sim = run(&format!(
            "pattern db-lock-election instances=1 renew=100ms\n{without}seed 4
at 0s swizzle d0 over 400ms\nuntil 0.5s"
        ));
        assert!(!sim.assess().iter().any(|it| it.result.is_broken()), "{without}");
    }
    let slow = "pattern db-lock-election instances=1 renew=100ms\nnetwork latency=80ms\nuntil 1s";
    assert_eq!(assess("leader-found", slow).result, Holds);
}

#[test]
fn a_leader_whose_database_is_down_only_believes_it_leads() {
    let down = "pattern db-lock-election\nnetwork latency=10ms\nat 2s crash d0\nuntil 30s";
    assert_eq!(assess("leader-found", down).result, Pending);
    assert_eq!(assess("jobs-finish", down).result, Pending);
    let back = down.replace("until", "at 20s restart d0\nuntil");
    assert_eq!(assess("leader-found", &back).result, Holds);
}

#[test]
fn a_lock_is_valid_by_the_clock_of_its_holder() {
    for clock in ["", "at 0s clock c0 drift=-9000ppm\n", "at 0s clock c1 offset=-100s\n"] {
        let split = format!(
            "pattern redlock work=1s every=0ms\nwithout majority\nnetwork latency=10ms\n{clock}\
             at 299s partition c0 r0 r1 | c1 r2 r3 r4\nat 300s input c0 lock\nat 300s input c1 lock\nuntil 303s"
        );
        let two = assess("one-holder", &split);
        assert_eq!((two.result, two.broken_at()), (Violated, Some(Time(300_020_000))), "{clock}");
    }
    // By true time, the lock of the paused client would last for another second.
    let fast =
        "pattern redlock ttl=1s every=0ms\nat 0s clock c0 drift=+9000ppm\nat 200s input c0 lock
at 200.2s pause c0\nat 201.1s input c1 lock\nuntil 202s";
    assert_eq!(assess("one-holder", fast).result, Holds);
}

#[test]
fn clocks_beyond_the_declared_bound_are_outside_the_fault_model() {
    let lease =
        "pattern lease max_drift=0.1%\nseed 15\nat 6s clock c1 drift=-110000ppm\nuntil 8.2s";
    let overlap = assess("leases-disjoint", lease);
    assert_eq!(overlap.result, OutsideFaultModel);
    assert_eq!(overlap.reason.as_deref(), Some("a drift of 11% is above max_drift=0.1%"));
    assert_eq!(assess("leases-disjoint", &lease.replace("=0.1%", "=11%")).result, Holds);

    let redlock = |master: &str| {
        let lines = format!(
            "pattern redlock ttl=20s work=30s drift=10% masters=1 every=0ms\nat 0s clock c0 drift=-90000ppm
at 0s clock r0 drift={master}\nat 1s input c0 lock\nat 2s input c1 lock\nuntil 25s"
        );
        assess("one-holder", &lines)
    };
    assert_eq!(redlock("+10000ppm").result, Holds);
    let apart = "the clocks of r0 and c0 drift apart by 18%, which is above drift=10%";
    assert_eq!(redlock("+90000ppm").reason.as_deref(), Some(apart));
}

#[test]
fn work_that_outlasts_every_lock_is_stuck() {
    for (lines, property) in [
        ("redis-lock work=2s ttl=", "increments-stored"),
        ("redlock work=2s ttl=", "work-finishes"),
        ("fencing work=1s writes=2 every=100ms lease=", "updates-finish"),
    ] {
        let with = |length| assess(property, &format!("pattern {lines}{length}\nuntil 60s"));
        let short = with("500ms");
        assert!(short.is_stuck(), "{short:?}");
        assert!(short.reason.is_some_and(|it| it.contains("=500ms is not longer than")), "{lines}");
        assert!(!with("3s").result.is_broken(), "{lines}");
    }
}

#[test]
fn a_counter_that_is_lost_with_its_disk_is_a_lost_update() {
    let wiped = "pattern redis-lock\nat 3s wipe s0\nuntil 4s";
    assert_eq!(assess("no-lost-update", wiped).result, OutsideFaultModel);
    assert_eq!(assess("no-lost-update", &wiped.replace("wipe", "crash")).result, Holds);
}

#[test]
fn a_busy_server_that_restarts_gives_no_fencing_token_again() {
    let busy = "pattern redis-lock workers=1 work=0ms rest=1..1ms fsync=no\nnetwork latency=100us
at 3s crash r0\nat 3s restart r0\nuntil 3.6s";
    let sim = run(busy);
    let rejected = coordination::redis_lock::Kind::Stale as u8;
    let is_rejected = |what| matches!(what, EventKind::Sent { kind, .. } if kind == rejected);
    assert!(!sim.records().iter().any(|record| is_rejected(record.what)));
}

#[test]
fn a_limitation_blames_no_fault_that_its_story_lacks() {
    let ids = "bully heartbeat phi-accrual swim redis-lock redlock split-brain fencing lease db-lock-election";
    for story in ids.split(' ').flat_map(|id| stories(pattern(id))) {
        let has = |is: fn(&Action) -> bool| story.setup.actions.iter().any(|it| is(&it.action));
        let causes = [
            ("paus", has(|it| matches!(it, Action::Pause(_)))),
            ("clock", has(|it| matches!(it, Action::Clock(..)))),
            ("partition", has(|it| matches!(it, Action::Partition(_)))),
            (" cut", has(|action| matches!(action, Action::Cut(_) | Action::Partition(_)))),
        ];
        let sim = finished(&story);
        for it in sim.assess().into_iter().filter(|it| it.result == Limitation) {
            // A worker's partitions of data are no fault.
            let reason = it.reason.expect("a reason").replace("its partitions", "");
            for (word, occurs) in causes {
                assert!(occurs || !reason.contains(word), "“{}”: {reason}", story.title);
            }
        }
    }
}

#[test]
fn timeouts_below_the_heartbeat_run_as_written() {
    let stalled = assess("writes-commit", "pattern split-brain beat=2s timeout=20ms\nuntil 30s");
    assert!(stalled.is_stuck());
    let reason = "timeout=20ms is not longer than beat plus a message delay (2.02s)";
    assert_eq!(stalled.reason.as_deref(), Some(reason));
    let moves = |lines| {
        let sim = run(lines);
        let late = sim.records().iter().filter(|it| it.at > Time(1_000_000));
        late.filter(|it| matches!(it.what, EventKind::Moved { .. })).count()
    };
    assert!(moves("pattern bully heartbeat=2s\nuntil 5s") > 0);
    assert_eq!(moves("pattern bully\nuntil 5s"), 0);
}

#[test]
fn a_crash_that_is_not_found_in_time_is_reported_at_its_deadline() {
    let silent = "pattern heartbeat workers=1\nnetwork latency=10ms\nat 1.2s crash r0 w0\nuntil 9s";
    let late = assess("found-in-time", silent);
    assert_eq!((late.result, late.broken_at()), (Limitation, Some(Time(3_210_050))));
    assert_eq!(assess("found-in-time", &silent.replace("r0 w0", "w0")).result, Holds);
}

/// Some of so many workers are heard just before or just after the end of a round.
#[test]
fn jitter_keeps_no_running_worker_dead() {
    let back = "pattern heartbeat workers=100 interval=50ms signs=20
at 1s clog r0\nat 1.5s unclog r0\nuntil 7s";
    assert_eq!(assess("no-false-death", back).result, Limitation);
    assert_eq!(assess("accurate", back).result, Holds);
}

#[test]
fn the_chart_of_the_slower_network_has_both_false_suspicions() {
    let story = story("phi-accrual", "Jitter");
    let mut sim = story.start().expect("it starts");
    // Nothing has crashed until then.
    sim.seek(Time(10_999_999)).expect("it arrives");
    let suspicions = |series: u8| {
        let dent =
            |what| matches!(what, EventKind::Measured { metric, value: 0 | 1 } if metric == series);
        sim.records().iter().filter(|record| dent(record.what)).count()
    };
    assert_eq!([suspicions(0), suspicions(1)], [2, 0]);
}

#[test]
fn properties_that_a_setting_makes_meaningless_are_not_applicable() {
    for (lines, property) in [
        ("phi-accrual distribution=exponential", "patient"),
        ("lease clients=1", "leases-disjoint"),
        ("redlock clients=1", "one-holder"),
    ] {
        assert_eq!(assess(property, &format!("pattern {lines}")).result, NotApplicable, "{lines}");
    }
}

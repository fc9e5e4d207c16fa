//! Designs and loads of unusual kinds, and the search itself.

use super::super::{Breach, Remark};
use super::*;

/// A service for 100 requests a second.
fn service(load: &str, rest: &str) -> String {
    format!("load users {load}\n  do api.get\nservice api workers=2\n  on get: work 20ms\n{rest}")
}

#[test]
fn an_overload_that_a_short_run_hides_does_not_hold() {
    let report = measure(
        "load users open 105/s\n  do publish jobs.added\nbroker jobs\nservice worker workers=2\n  \
         on jobs.added: work 20ms; fact done\npromise added => done within 1h\nuntil 10s",
        QUICK,
    );
    assert_eq!(report.holds_today(), Some(false));
    let limit = report.limit.unwrap();
    assert_limited(&limit, 100.0, "the workers of worker");
    assert!(matches!(limit.breach, Some(Breach::Backlog(_) | Breach::Saturation(_))));
}

#[test]
fn the_limit_does_not_depend_on_how_far_today_is_from_it() {
    for (today, holds) in [("1/min", true), ("90/s", true), ("1500/s", false)] {
        let report =
            measure(&service(&format!("open {today}"), "promise 99% of users succeed"), QUICK);
        assert_eq!(report.holds_today(), Some(holds));
        assert_limited(&report.limit.unwrap(), 100.0, "the workers of api");
    }
}

#[test]
fn promises_that_break_without_overload_are_named_and_left_out() {
    let report = measure(&service("open 20/s", "promise p99 of users < 10ms"), QUICK);
    assert_eq!((report.unrelated[0].property, report.holds_today()), ("promise-1", Some(false)));
    assert!(report.headline().unwrap().ends_with("/s, apart from a broken promise"));
    assert_near(report.limit.unwrap().holds, 100.0);

    let race = "load users open 20/s keys=50\n  do api.pay\nservice api workers=4\n  \
        on pay: x = read db; work 14ms; write db x + 1\nstore db\npromise no lost update in db";
    let report = measure(race, QUICK);
    assert_eq!(report.unrelated.len(), 1);
    assert_near(report.limit.unwrap().holds, 200.0);
}

#[test]
fn errors_that_load_does_not_cause_are_no_limit() {
    let design = service("open 20/s", "").replace("workers=2", "workers=2 errors=10%");
    assert_limited(&limit(&design), 100.0, "the workers of api");
}

#[test]
fn a_backlog_that_grows_at_any_load_leaves_no_capacity() {
    let report = measure(
        "load users open 20/s\n  do publish log.added\nbroker log partitions=1\nservice worker\n  on log.added: fail",
        QUICK,
    );
    assert_eq!(report.headline().unwrap(), "Capacity: no load holds");
    assert!(report.sentences()[0].ends_with(", the backlog of log keeps growing."), "{report:#?}");
}

#[test]
fn a_limit_that_is_not_reached_is_a_lower_bound() {
    let report = measure("load users open 20/s\n  do bank.pay\nexternal bank latency=5ms", BRIEF);
    assert!(report.headline().unwrap().starts_with("Capacity: at least "), "{report:#?}");
    assert_eq!(report.limited_by().unwrap(), "The requests use no resource that has a limit.");
}

const BRIEF: Options = Options { run_records: 20_000, outages: true, bursts: true, seed: 0 };

#[test]
fn jobs_are_not_scaled_and_one_that_no_run_sees_is_mentioned() {
    let jobs = "cron report every 40ms\n  do api.get\ncron backup every 24h\n  do api.get";
    let report = measure(&service("open 20/s", jobs), QUICK);
    assert_near(report.limit.unwrap().holds, 100.0 - 25.0);
    assert_eq!(report.remarks, [Remark::Unseen("backup".into()), Remark::AnyLatency]);
}

#[test]
fn today_is_the_peak_of_a_load_or_the_rate_that_is_set_at_the_start() {
    let today =
        |design: &str| Search::new(&parse(design), QUICK).unwrap().report().today.to_string();
    assert_eq!(today(&service("open 20/s daily=80/s over 10min", "")), "80/s");
    assert_eq!(
        today(&service("open 20/s", "at 0s input users rate 30/s\nat 5s input users rate 90/s")),
        "30/s"
    );
    assert_eq!(
        today(&service("every 50ms", "load staff closed 3\n  do api.get")),
        "20/s and 3 users"
    );

    let report = measure(&service("open 20/s ramp=150/s over 1h", ""), QUICK);
    assert_eq!(
        (report.holds_today(), &report.remarks[..]),
        (Some(false), &[Remark::Peak("users".into()), Remark::AnyLatency][..])
    );
}

#[test]
fn an_autoscaler_adds_only_the_replicas_that_its_signal_asks_for() {
    let design = |step: &str| {
        format!(
            "load users open 20/s\n  do api.get\nservice api workers=2 autoscale=1..5 at 70%\n  on get: {step}"
        )
    };
    let report = measure(&design("work 20ms"), QUICK);
    assert_near(report.limit.unwrap().holds, 5.0 * 100.0);
    assert_eq!(report.remarks, [Remark::Scaled("api".into(), 5), Remark::AnyLatency]);

    // Workers that wait use no CPU.
    assert_near(limit(&design("work 1ms; wait 19ms")).holds, 100.0);
}

#[test]
fn events_that_wait_in_a_broker_show_the_bottleneck_before_it_is_saturated() {
    let limit = limit(
        "load users open 5/s hot=70%\n  do publish log.taken\nbroker log partitions=6\nservice billing replicas=6\n  \
         on log.taken: work 70ms\npromise lag of log < 1s",
    );
    let bottleneck = limit.bottleneck.unwrap();
    assert!(
        bottleneck.name.starts_with("the hot partition ") && bottleneck.utilisation < 85,
        "{bottleneck:?}"
    );
}

#[test]
fn a_cache_is_warmed_first_or_else_mentioned() {
    let design = |keys: u32, size: u32| {
        format!(
            "load users open 50/s keys={keys}\n  do read db via copies\nstore db workers=2 read=20ms\n\
             cache copies size={size} ttl=1h"
        )
    };
    // Three of four requests are hits, so the store needs a longer run to get enough of them.
    let report = measure(&design(400, 300), Options { run_records: 300_000, ..QUICK });
    assert_limited(report.limit.as_ref().unwrap(), 4.0 * 100.0, "the connections of db");
    assert_eq!(report.remarks, [Remark::AnyLatency]);

    // Only a run can tell which entries a computed key leads to.
    let computed = design(10_000, 10_000).replace("read db", "read db[key + 1]");
    assert!(measure(&computed, QUICK).remarks.contains(&Remark::Cold("copies".into())));
}

#[test]
fn a_cache_that_no_run_could_fill_has_its_steady_hit_ratio() {
    let design = |keys: u32, cache: &str| {
        format!(
            "load readers open 80/s keys={keys}\n  do books.get\nservice books workers=8\n  \
             on get: work 10ms; read titles via shelf\ncache shelf like=redis {cache}\n\
             store titles workers=2 read=20ms\npromise p99 of readers < 500ms"
        )
    };
    assert_limited(
        &limit(&design(15_000, "ttl=1h latency=1ms")),
        8.0 / 0.0112,
        "the workers of books",
    );
    assert_near(limit(&design(100_000, "ttl=1h size=20000")).holds, 100.0 / 0.8);
}

#[test]
fn a_rare_race_is_not_a_limit() {
    let overwritten =
        "write seats request; work 14ms; x = read seats\n    if x != request: fact clash";
    for (steps, promise) in [
        ("x = read seats; work 14ms; write seats x + 1", "no lost update in seats"),
        (overwritten, "never clash"),
    ] {
        let design = format!(
            "load fans open 1/s keys=3000\n  do booking.buy\nservice booking workers=8\n  on buy:\n    {steps}\n\
             store seats\npromise {promise}"
        );
        let report = measure(&design, QUICK);
        assert!(report.sentences()[0].contains("so no rate is safe"), "{report:#?}");
        assert_limited(&report.limit.unwrap(), 8.0 / 0.020, "the workers of booking");
    }
}

#[test]
fn duplicates_that_only_an_overload_causes_are_a_limit() {
    let rest = "edge users -> api timeout=150ms retries=1\npromise paid at most once";
    let report = measure(&service("open 20/s", rest).replace("20ms", "20ms; fact paid"), QUICK);
    assert_eq!(report.holds_today(), Some(true));
    assert!(matches!(report.limit.unwrap().breach, Some(Breach::Promise { .. })));
}

#[test]
fn a_limit_far_below_saturation_is_put_down_to_peaks() {
    let report = measure(&service("open 2/s", "edge users -> api bulkhead=2"), QUICK);
    assert!(report.limited_by().unwrap().starts_with("Limited by peaks at the bulkhead"));
}

#[test]
fn a_rate_limit_with_a_fallback_is_not_the_bottleneck() {
    let design = service("open 20/s", "external ads latency=0ms limit=75/s");
    let design = design.replace("20ms", "20ms; try ads.get else skip");
    assert_limited(&limit(&design), 100.0, "the workers of api");
}

#[test]
fn a_limit_names_the_placeholders_that_it_rests_on() {
    for (assumed, blocks) in [("times", &["api"][..]), ("workers", &["api"]), ("replicas", &[])] {
        let design = service("open 20/s", "store idle assumed=times");
        let report =
            measure(&design.replace("workers=2", &format!("workers=2 assumed={assumed}")), BRIEF);
        assert_eq!(report.placeholders, blocks);
        assert_eq!(report.headline().unwrap().contains("placeholders"), !blocks.is_empty());
    }
}

#[test]
fn shed_requests_of_low_priority_are_no_failures() {
    let design = "load users open 20/s\n  do api.get\nload bots open 180/s priority=low\n  do api.get\n\
        service api workers=2 queue=20 order=priority\n  on get: work 20ms\npromise 99% of users succeed";
    assert_eq!(measure(design, QUICK).holds_today(), Some(true));
}

#[test]
fn what_has_no_capacity_gets_one_sentence() {
    let refusal = |scenario: &Scenario| Search::new(scenario, QUICK).err().unwrap();
    let raft = Scenario::parse("faultline 3\npattern raft", catalogue::ALL).unwrap();
    assert!(refusal(&raft).starts_with("Only a design has a capacity"));
    assert!(
        refusal(&parse("cron job every 1s\n  do read db\nstore db"))
            .starts_with("Capacity needs a load")
    );

    let error =
        measure("load users open 8/s\n  do api.get\nservice api\n  on get: fail", BRIEF).error;
    assert!(error.unwrap().starts_with("No request succeeds at 1/s"));
}

#[test]
fn the_order_of_results_changes_nothing() {
    let design = service("open 20/s", "").replace("workers=2", "workers=2 replicas=2");
    let mut search = Search::new(&parse(&design), BRIEF).unwrap();
    let mut waiting = Vec::new();
    while !search.is_done() {
        // The latest trial overtakes all that are waiting.
        waiting.extend(std::iter::from_fn(|| search.next()));
        let trial = waiting.pop().unwrap();
        let scenario = Scenario::parse(&trial.scenario.to_text(), catalogue::ALL).unwrap();
        search.accept(trial.id, Search::perform(&trial.order, &scenario).unwrap()).unwrap();
    }
    assert_eq!(*search.report(), measure(&design, BRIEF));
}

/// The warm-up has no poison event, so a long run is planned. Each then adds hundreds of records a second.
#[test]
fn a_growing_redelivery_loop_ends_its_run_early() {
    use crate::capacity::load::Level;
    use crate::capacity::order::{Order, Purpose, Symptom, perform};

    let design = "load users open 1/s\n  do publish jobs.run\nbroker jobs like=rabbitmq\n\
        service worker\n  on jobs.run: work 10ms; fail if request > 200";
    let order = Order {
        purpose: Purpose::Sample,
        level: Level(1_000),
        seed: 0,
        records: QUICK.run_records,
        down: Vec::new(),
        replicas: Vec::new(),
        ignored: Vec::new(),
        usual_failures: Vec::new(),
        residence: 0,
    };
    let measured = perform(&order, &parse(design)).unwrap();
    assert_eq!(measured.symptoms, [Symptom::Backlog(1)]);
    assert!(measured.records < 3 * u64::from(order.records), "{}", measured.records);
}

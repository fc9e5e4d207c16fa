//! Limits against closed forms, within 5 %.

use super::*;

/// The rate at which a rising share reaches a budget.
fn solve(most: f64, budget: f64, share: impl Fn(f64) -> f64) -> f64 {
    let halve = |(low, high): (f64, f64), _| {
        let middle = (low + high) / 2.0;
        if share(middle) > budget { (low, middle) } else { (middle, high) }
    };
    (0..40).fold((0.0, most), halve).0
}

/// Erlang B: the share of requests that find all servers busy, and leave.
fn erlang_b(servers: u32, offered: f64) -> f64 {
    (1..=servers).fold(1.0, |lost, count| offered * lost / (f64::from(count) + offered * lost))
}

/// M/M/c: the share of requests that take longer than so many mean service times.
fn late_in_mmc(servers: u32, offered: f64, time: f64) -> f64 {
    let (lost, count) = (erlang_b(servers, offered), f64::from(servers));
    let waiting = lost / (1.0 - offered / count * (1.0 - lost));
    let spare = count - 1.0 - offered;
    (-time).exp() * (1.0 + waiting * (1.0 - (-time * spare).exp()) / spare)
}

/// M/D/1: the share of requests that wait for longer than so many service times (Erlang 1909).
fn late_in_md1(offered: f64, wait: i32) -> f64 {
    let term = |k: i32| {
        let arrivals = offered * f64::from(k - wait);
        (-arrivals).exp() * arrivals.powi(k) / (1..=k).map(f64::from).product::<f64>()
    };
    1.0 - (1.0 - offered) * (0..=wait).map(term).sum::<f64>()
}

/// Each design with its limit and its bottleneck.
fn queues() -> Vec<(String, f64, &'static str)> {
    let design = |settings: &str, work: &str, rest: &str| {
        format!(
            "load users open 20/s\n  do api.get\nservice api {settings}\n  on get: work {work}\n{rest}"
        )
    };
    let workers = "the workers of api";
    vec![
        (
            design("workers=1", "exp(10ms)", "promise p99 of users < 200ms"),
            100.0 * solve(1.0, 0.01, |offered| late_in_mmc(1, offered, 20.0)),
            workers,
        ),
        (
            design("workers=10", "exp(50ms)", "promise p95 of users < 200ms"),
            20.0 * solve(10.0, 0.05, |offered| late_in_mmc(10, offered, 4.0)),
            workers,
        ),
        (
            design("workers=1", "10ms", "promise p95 of users < 50ms"),
            100.0 * solve(1.0, 0.05, |offered| late_in_md1(offered, 4)),
            workers,
        ),
        (
            design(
                "workers=100",
                "exp(50ms)",
                "edge users -> api bulkhead=10\npromise 99% of users succeed",
            ),
            20.0 * solve(10.0, 0.01, |offered| erlang_b(10, offered)),
            "the bulkhead of users -> api",
        ),
    ]
}

/// Designs without promises, whose limit is that of the utilisation law.
const SATURATED: [(&str, f64, &str); 9] = [
    (
        "load users open 20/s\n  do api.get\nservice api workers=200\n  on get: read db\nstore db read=exp(20ms)\n\
         edge api -> db pool=5",
        5.0 / 0.020,
        "the connection pool of api -> db",
    ),
    (
        "load users open 20/s hot=25% keys=100000\n  do write db\nstore db write=20ms workers=200",
        1.0 / 0.020 / 0.25,
        "the lock of the hot row 0 of db",
    ),
    (
        "load users open 5/s keys=1\n  do api.pay\nservice api workers=100\n  on pay:\n    transaction:\n      \
         lock db\n      work 14ms\n      write db\nstore db workers=100",
        1.0 / (0.001 + 0.014 + 0.005),
        "the lock of the hot row 0 of db",
    ),
    (
        "load users open 20/s hot=60%\n  do read db\nstore db shards=4 workers=2 read=10ms",
        2.0 / 0.010 / (0.6 + 0.4 / 4.0),
        "the connections of db",
    ),
    (
        "load users open 10/s hot=70%\n  do publish log.taken\nbroker log partitions=6\nservice billing replicas=6\n  \
         on log.taken: work 70ms",
        1.0 / 0.070 / (0.7 + 0.3 / 6.0),
        "the hot partition",
    ),
    (
        "load users open 10/s\n  do publish jobs.added\nbroker jobs\nservice worker replicas=3\n  \
         on jobs.added prefetch=2: work 100ms",
        3.0 * 2.0 / 0.100,
        "the consumers of jobs in worker",
    ),
    (
        "load users open 10/s\n  do bank.pay; bank.pay\nexternal bank latency=5ms limit=300/s",
        300.0 / 2.0,
        "the rate limit of bank",
    ),
    (
        "load users open 10/s\n  do api.get\nservice api workers=200 cores=2\n  on get: work 5ms; wait 50ms",
        2.0 / 0.005,
        "the cores of api",
    ),
    (
        "load buyers open 10/s\n  do api.buy\nload visitors every 25ms\n  do:\n    75%: api.list\n    25%: api.buy\n\
         service api workers=4\n  on buy: work 40ms\n  on list: work 5ms",
        4.0 / (0.4 * 0.040 + 0.6 * 0.005),
        "the workers of api",
    ),
];

fn check(design: &str, theory: f64, resource: &str, options: Options) {
    println!("{design}");
    let limit = measure(design, options).limit.unwrap();
    assert!(
        limit.bottleneck.as_ref().is_some_and(|found| found.name.starts_with(resource)),
        "{limit:#?}"
    );
    assert_near(limit.holds, theory);
}

#[test]
fn a_promise_about_latency_or_errors_holds_as_far_as_queueing_theory_says() {
    // M/M/1 is left to the longer test.
    for (design, theory, resource) in queues().into_iter().skip(1) {
        check(&design, theory, resource, Options { run_records: 400_000, ..QUICK });
    }
}

#[test]
fn each_kind_of_resource_is_saturated_where_the_utilisation_law_says() {
    for (design, theory, resource) in SATURATED {
        check(design, theory, resource, QUICK);
    }
}

#[test]
#[ignore = "takes minutes, so the soak runs it"]
fn all_closed_forms_hold_under_other_seeds() {
    let saturated =
        SATURATED.map(|(design, theory, resource)| (design.to_string(), theory, resource));
    for (design, theory, resource) in queues().into_iter().chain(saturated) {
        for seed in 1..3 {
            let run_records = Options::default().run_records;
            check(&design, theory, resource, Options { seed, run_records, ..QUICK });
        }
    }
}

#[test]
fn the_next_resource_has_the_limit_that_it_sets_once_the_first_is_gone() {
    let design = |connections: u32| {
        format!(
            "load users open 50/s\n  do api.get\nservice api workers=12\n  on get: work 20ms; read db\n\
             store db read=10ms workers={connections}"
        )
    };
    let first = limit(&design(2));
    assert_limited(&first, 2.0 / 0.010, "the connections of db");

    let (next, relieved) = (first.next.unwrap(), limit(&design(100)));
    assert_limited(&relieved, 12.0 / 0.030, &next.name);
    // The workers also wait for the connections, so the estimate is on the low side.
    assert!((320_000..=400_000).contains(&next.ceiling), "{next:?}");
}

/// With all workers busy, Little's law gives the latency of N users as N / X less their think time.
#[test]
fn closed_loads_are_counted_in_users() {
    let report = measure(
        "load users closed 20 think=1s\n  do api.get\nservice api workers=1\n  on get: work 10ms\n\
         promise p99 of users < 500ms",
        QUICK,
    );
    assert_limited(report.limit.as_ref().unwrap(), 100.0 * (1.0 + 0.5), "the workers of api");
    assert!(report.sentences()[0].contains(" users (100/s), "), "{:?}", report.sentences());
}

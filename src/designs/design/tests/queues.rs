//! Closed forms of queueing theory. Unless a test says otherwise, the mean service time is the unit: 1 ms.
//!
//! Successive requests wait similarly long, so a mean of n of them varies more than one of n independent values. Its
//! standard error is estimated by the method of batch means, and the tolerance is four standard errors.

use kernel::time::Duration;
use run::Sim;

use super::outcome::{Metrics, Outcome, binomial, millis, near, run, scaled};
use crate::Design;

/// A figure of a run, as the ratio of two sums so far.
type Ratio = fn(&Outcome) -> (f64, f64);

/// The number of batches after the first one, which is the warm-up.
const BATCHES: u64 = 20;

const TIME: Ratio = |it| time(it, "server");
const RESPONSE: Ratio = |it| time(it, "users");
const WAIT: Ratio = |it| {
    let server = it.metrics("server").0;
    (millis(Duration(server.queue.expect("it has one").integral)), server.requests as f64)
};
const WAITING: Ratio = |it| {
    let cluster = it.sim.cluster::<Design>().expect("it is a design");
    let server = it.sim.names().find("server").expect("it has one node");
    (cluster.disk(server).meters.0.own.usage.waited as f64, it.requests("server") as f64)
};
const LOST: Ratio = |it| (it.count("server", "queue full") as f64, it.requests("server") as f64);
const BUSY: Ratio = |it| {
    let (busy, available) = it.metrics("server").0.utilisation.expect("it has workers");
    (busy as f64, available as f64)
};
const THROUGHPUT: Ratio =
    |it| (it.successes("server") as f64, millis(it.metrics("server").0.time) / 1_000.0);

fn time(outcome: &Outcome, part: &str) -> (f64, f64) {
    let latency = outcome.metrics(part).0.latency;
    (millis(latency.sum()), latency.count() as f64)
}

/// The mean of independent values, and its standard error.
fn estimate(values: &[f64]) -> (f64, f64) {
    let n = values.len() as f64;
    let mean = values.iter().sum::<f64>() / n;
    let variance = values.iter().map(|it| (it - mean) * (it - mean)).sum::<f64>() / (n - 1.0);
    (mean, (variance / n).sqrt())
}

/// Measures figures of a design that gets `rate` requests a second, over about so many requests.
fn measure<const N: usize>(
    design: &str,
    (rate, requests): (u64, u64),
    figures: [Ratio; N],
) -> [(f64, f64); N] {
    let length = scaled(requests) * 1_000 / rate / BATCHES;
    let mut outcome = run(&format!("{design}\nuntil 1ms"));
    let sums: Vec<_> = (1..=BATCHES + 1)
        .map(|batch| {
            outcome.until(batch * length);
            figures.map(|figure| figure(&outcome))
        })
        .collect();
    std::array::from_fn(|nth| {
        let ratio =
            |it: &[[(f64, f64); N]]| (it[1][nth].0 - it[0][nth].0) / (it[1][nth].1 - it[0][nth].1);
        estimate(&sums.windows(2).map(ratio).collect::<Vec<f64>>())
    })
}

/// An estimate that is too vague would agree with anything, so its error has a bound too.
#[track_caller]
fn agrees(what: String, (mean, error): (f64, f64), exact: f64) {
    near(&what, mean, exact, 4.0 * error);
    assert!(error < 0.08 * exact, "{what}: the standard error is {error}");
}

fn server(rate: u64, settings: &str, work: &str) -> String {
    format!(
        "load users open {rate}/s\n  do server.ask\nservice server {settings}\n  on ask: work {work}"
    )
}

/// M/M/1: the mean time in the system is 1/(1 − ρ).
fn one_worker(rate: u64, requests: u64) {
    let (design, load) = (server(rate, "workers=1", "exp(1ms)"), rate as f64 / 1_000.0);
    let [time, busy] = measure(&design, (rate, requests), [TIME, BUSY]);
    agrees(format!("M/M/1 at {load}: time"), time, 1.0 / (1.0 - load));
    agrees(format!("M/M/1 at {load}: utilisation"), busy, load);
}

#[test]
fn one_worker_under_moderate_load() {
    one_worker(500, 50_000);
    one_worker(800, 150_000);
    one_worker(900, 300_000);
}

#[test]
fn one_worker_near_saturation() {
    one_worker(950, 700_000);
}

/// The time in an M/M/1 system is exponential, so its p99 is ln(100)/(1 − ρ). The error comes from the spread of ten runs.
#[test]
fn the_tail_of_one_worker() {
    for (rate, secs, exact) in [(800, 25, 23.03), (900, 60, 46.05)] {
        let design = server(rate, "workers=1", "exp(1ms)");
        let mut all = Metrics(Default::default());
        let tail = |seed| {
            let outcome = run(&format!("{design}\nseed {seed}\nuntil {}s", scaled(secs)));
            let users = outcome.metrics("users");
            all.0.merge(&users.0);
            users.quantile(990)
        };
        let (_, error) = estimate(&Vec::from_iter((1..=10).map(tail)));
        agrees(format!("M/M/1 at {rate}/s: p99"), (all.quantile(990), error), exact);
    }
}

/// M/M/c: the share of requests that wait (Erlang C), and the mean wait.
fn several_workers(workers: u64, load: u64, requests: u64, (share, wait): (f64, f64)) {
    let rate = workers * load * 10;
    let design = server(rate, &format!("workers={workers}"), "exp(1ms)");
    let found = measure(&design, (rate, requests), [WAITING, WAIT]);
    agrees(format!("M/M/{workers} at {load} %: share that waits"), found[0], share);
    agrees(format!("M/M/{workers} at {load} %: wait"), found[1], wait);
}

#[test]
fn a_few_workers() {
    several_workers(2, 80, 100_000, (0.7111, 1.7778));
    several_workers(10, 80, 150_000, (0.4092, 0.2046));
    several_workers(10, 90, 300_000, (0.6687, 0.6687));
}

#[test]
fn fifty_workers() {
    several_workers(50, 90, 400_000, (0.3639, 0.0728));
}

/// M/G/1: the mean wait is ρ(1 + c²)/2(1 − ρ), for a squared coefficient of variation c² (Pollaczek–Khinchine).
#[test]
fn variable_work() {
    for (work, requests, wait) in [("1ms", 100_000, 2.0), ("exp(1ms,4)", 400_000, 10.0)] {
        let [found] = measure(&server(800, "workers=1", work), (800, requests), [WAIT]);
        agrees(format!("M/G/1 with {work}: wait"), found, wait);
    }
}

/// M/M/1/10 and M/M/c/c (Erlang B): the share of requests that are rejected.
#[test]
fn bounded_queues() {
    let one = "workers=1 queue=9";
    for (rate, settings, share) in [
        (800, one, 0.0235),
        (1_000, one, 0.0909),
        (1_200, one, 0.1926),
        (2_000, one, 0.5002),
        (8_000, "workers=10 queue=0", 0.1217),
        (15_000, "workers=20 queue=0", 0.0456),
    ] {
        let [found] = measure(&server(rate, settings, "exp(1ms)"), (rate, 80_000), [LOST]);
        agrees(format!("{settings} at {rate}/s: rejected"), found, share);
    }
}

/// Users who think for 1 s, and work of 10 ms: throughput and time by mean value analysis.
#[test]
fn users_who_wait_for_responses() {
    for (users, rate, time) in [(50, 49.07, 18.96), (100, 92.43, 81.9), (200, 100.0, 1_000.0)] {
        let design = format!(
            "load users closed {users} think=exp(1s)\n  do server.ask\nservice server workers=1\n  \
             on ask: work exp(10ms)"
        );
        let found = measure(&design, (rate as u64, 120_000), [THROUGHPUT, TIME]);
        agrees(format!("{users} users: requests a second"), found[0], rate);
        agrees(format!("{users} users: time"), found[1], time);
    }
}

/// Once all requests have ended, the requests in a part, summed over the time, are the sum of their latencies.
#[test]
fn littles_law_is_exact() {
    let outcome = run("load users open 100/s keys=5
          do api.ask
        service api workers=3
          on ask: work exp(8ms); write rows; read rows; publish events.asked
        store rows workers=1 read=exp(2ms) write=exp(4ms)
        broker events
        service mailer workers=2
          on events.asked prefetch=5: work exp(15ms)
        edge api -> rows pool=2
        at 20s crash users
        until 30s");
    for part in ["api", "rows", "mailer", "api -> rows"] {
        let it = outcome.metrics(part).0;
        let (busy, queue) = (it.utilisation.unwrap().0, it.queue.unwrap().integral);
        assert!(it.requests > 1_500 && queue > 0, "{part}");
        assert_eq!(busy + queue, it.latency.sum().0, "{part}");
    }
    let lag = outcome.metrics("events").0.lag.unwrap().integral;
    assert_eq!(lag, outcome.metrics("events -> mailer").0.latency.sum().0);
}

/// The power of two choices (M. Mitzenmacher, 2001). The formula is the limit for many servers. With n of them, the
/// time is longer by about 1/n(1 − ρ), which even one queue for all would have near saturation.
fn choices(balance: &str, load: u64, requests: u64, exact: f64) {
    let rate = load * 100;
    let design = server(rate, "replicas=100 workers=1", "exp(10ms)");
    let design = format!("{design}\nedge users -> server balance={balance}");
    let [(time, error)] = measure(&design, (rate, requests), [TIME]);
    let tolerance = 4.0 * error / 10.0 + 1.0 / (100 - load) as f64;
    near(format!("{balance} at {load} %: time"), time / 10.0, exact, tolerance);
}

#[test]
fn the_better_of_two_servers() {
    choices("two-choices", 90, 100_000, 2.614);
    choices("two-choices", 95, 150_000, 3.383);
    choices("random", 80, 150_000, 5.0);
}

#[test]
fn the_better_of_two_servers_near_saturation() {
    choices("two-choices", 99, 400_000, 5.432);
}

/// A request that waits for n servers, each of which is slow with a probability p, is slow with 1 − (1 − p)ⁿ.
#[test]
fn fan_out() {
    for (roots, leaves, slow, requests, exact) in
        [(2, 50, "1%", 1_000, 0.634), (40, 50, "0.1%", 150, 0.865)]
    {
        let outcome = run(&format!(
            "load users every 2s
               do broadcast root.ask
             service root replicas={roots}
               on ask: broadcast leaf.ask
             service leaf replicas={leaves}
               on ask: wait 1s if {slow}
             until {}ms",
            requests * 2_000 + 1_500
        ));
        assert_eq!(outcome.requests("leaf"), requests * roots * leaves);
        let late = outcome.metrics("users").0.latency.sum().0 / 1_000_000;
        binomial(format!("fan-out to {}: slow", roots * leaves), late, requests, exact);
    }
}

/// The departures of an M/M/1 queue are a Poisson process (Burke), so the times 1/(μ − λ) add up.
#[test]
fn three_queues_in_tandem() {
    let design = "load users open 800/s\n  do first.ask; second.ask; third.ask\n\
                  service first workers=1\n  on ask: work exp(1ms)\n\
                  service second workers=1\n  on ask: work exp(0.5ms)\n\
                  service third workers=1\n  on ask: work exp(0.8ms)";
    let [found] = measure(design, (800, 150_000), [RESPONSE]);
    agrees("tandem: time".into(), found, 1.0 / 0.2 + 1.0 / 1.2 + 1.0 / 0.45);
}

/// Two M/M/1 queues that get the same requests: (12 − ρ)/8 times the time of one (R. Nelson, A. Tantawi, 1988).
#[test]
fn fork_and_join() {
    let design = "load users open 500/s\n  do left.ask & right.ask\n\
                  service left workers=1\n  on ask: work exp(1ms)\n\
                  service right workers=1\n  on ask: work exp(1ms)";
    let [found] = measure(design, (500, 150_000), [RESPONSE]);
    agrees("fork-join: time".into(), found, 11.5 / 8.0 * 2.0);
}

/// A cache of 100 entries for 1,000 keys with a Zipf distribution.
#[test]
fn hit_ratios() {
    let hits: Ratio = |it| {
        let (hits, lookups) = it.metrics("prices").hits();
        (hits as f64, lookups as f64)
    };
    for (evict, exact) in [("lru", 0.578), ("fifo", 0.522)] {
        let design = format!(
            "load users every 1ms keys=zipf(1000)\n  do read products via prices\nstore products read=0ms\n\
             cache prices size=100 ttl=1h latency=0ms evict={evict}"
        );
        let [found] = measure(&design, (1_000, 80_000), [hits]);
        agrees(format!("{evict}: hits"), found, exact);
    }
}

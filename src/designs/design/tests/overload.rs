//! Published results about retries, overload and tails, and failures that persist after their cause is gone: N. Bronson
//! and others, *Metastable Failures in Distributed Systems* (HotOS 2021).

use run::assessment::PropertyResult::{Holds, Stuck, Violated};

use super::outcome::{binomial, near, run, within};

/// With 3 retries, a share p of failures makes (1 − p⁴)/(1 − p) attempts a call, and 1 − p⁴ of the calls succeed. A
/// call has 1 to 4 attempts, so their standard deviation is at most 1.5.
#[test]
fn retries_multiply_the_work() {
    for (errors, work, succeed) in [(50, 1.875, 0.9375), (90, 3.439, 0.3439), (100, 4.0, 0.0)] {
        let outcome = run(&format!(
            "load users every 5ms
               do bank.pay
             external bank errors={errors}%
             edge users -> bank retries=3 backoff=fixed(1ms)
             until 100004ms"
        ));
        let attempts = outcome.metrics("users -> bank").attempts();
        assert_eq!((outcome.requests("users"), outcome.requests("bank")), (20_000, attempts));
        let tolerance = 4.0 * 1.5 / 20_000_f64.sqrt();
        near(format!("{errors} %: attempts"), attempts as f64 / 20_000.0, work, tolerance);
        binomial(format!("{errors} %: succeed"), outcome.successes("users"), 20_000, succeed);
    }
}

/// A tenth of 10,000 calls, and the reserve of 10, less the deposit that found the reserve full.
#[test]
fn a_budget_bounds_the_retries() {
    let outcome = run("load users every 5ms
          do bank.pay
        external bank errors=100%
        edge users -> bank retries=3 backoff=fixed(1ms) budget=10%
        until 50004ms");
    within("attempts", outcome.requests("bank"), 11_009..=11_010);
}

#[test]
fn layers_of_retries_multiply_each_other() {
    let outcome = run("load users once at 1s
          do web.ask
        service web
          on ask: api.ask
        service api
          on ask: bank.pay
        external bank errors=100%
        edge users -> web retries=3 backoff=fixed(1ms)
        edge web -> api retries=3 backoff=fixed(1ms)
        edge api -> bank retries=3 backoff=fixed(1ms)
        until 2s");
    assert_eq!(["web", "api", "bank"].map(|it| outcome.requests(it)), [4, 16, 64]);
}

/// Of n calls with a accepted, the next is held back with the probability max(0, (n − Ka)/(n + 1)). So a server that
/// accepts 100 of 1,000 calls a second gets K · 100. The tokens of its first second are 1 % of all that it accepts.
#[test]
fn adaptive_throttling() {
    for (policy, sent) in [("", 1_000.0), ("throttle=2", 200.0), ("throttle=4", 400.0)] {
        let mut outcome = run(&format!(
            "load users every 1ms
               do api.ask
             external api limit=100/s
             edge users -> api timeout=1s {policy}
             until 1s"
        ));
        let found = outcome.between(60_000, 120_000, |it| it.requests("api")) as f64 / 60.0;
        near(
            format!("{policy}: sent a second"),
            found,
            sent,
            0.02 * sent + 4.0 * (sent / 60.0).sqrt(),
        );
    }
}

/// While a value that needs almost 3 s is missing, ten requests a second ask for it.
#[test]
fn a_cache_stampede() {
    for (flight, computed) in [("", 30), ("single-flight", 1)] {
        let outcome = run(&format!(
            "load users every 100ms keys=1
               do report.compute via reports
             external report latency=2950ms
             cache reports latency=0ms {flight}
             until 20s"
        ));
        assert_eq!((outcome.requests("report"), outcome.failures("users")), (computed, 0));
    }
}

/// A request at a time t before the expiry refreshes the entry with the probability e^(−t/β). Here the entry of the
/// writer is 1 s old when the reader comes.
#[test]
fn early_refresh() {
    for (early, chance) in [("early=1s", 0.3679), ("early=500ms", 0.1353), ("", 0.0)] {
        let outcome = run(&format!(
            "load users every 3s keys=1
               do write products through prices; wait 1s; read products via prices
             store products
             cache prices ttl=2s latency=0ms {early}
             until 3599s"
        ));
        let (hits, lookups) = outcome.metrics("prices").hits();
        binomial(format!("{early}: refreshes"), lookups - hits, lookups, chance);
    }
}

/// One of two servers is unreachable for 7 s of 10 s, as in a simulation of palantir/dialogue. In turns, 3 s and half
/// of 7 s are answered. With checks, it loses its half only until the check of 4 s has timed out at 5 s.
#[test]
fn one_dead_server_of_two() {
    for (check, answered) in [("", 1_300), ("check=1s", 1_800)] {
        let outcome = run(&format!(
            "load users every 5ms
               do server.ask
             service server replicas=2 workers=1000
               on ask: work 600ms
             edge users -> server timeout=30s {check}
             at 3001ms cut users -> server1
             until 10601ms"
        ));
        within(check, outcome.successes("users"), answered - 1..=answered + 1);
    }
}

/// 2 % of the requests are slow. A second one after the p95 costs these 2 %, and leaves 0.04 % slow.
#[test]
fn hedged_requests_cut_the_tail() {
    for (hedge, p99, more, result) in
        [("", 510.0, 0.0, Violated), ("hedge=20ms", 30.0, 0.02, Holds)]
    {
        let outcome = run(&format!(
            "load users every 5ms
               do search.find
             service search replicas=10 workers=100
               on find: work 10ms; work 500ms if 2%
             edge users -> search timeout=5s {hedge}
             promise p99 of users < 100ms
             until 60000.5ms"
        ));
        near(format!("{hedge}: p99"), outcome.metrics("users").quantile(990), p99, p99 / 100.0);
        binomial("more load", outcome.requests("search") - outcome.requests("users"), 12_000, more);
        assert_eq!(outcome.promise(), result);
    }
}

/// With an exponential time, a request after the p95 costs 5 % more. It leaves 5 % · e^(−2(t − p95)) of the requests
/// later than t, so the p99.9 is p95 + ln(50)/2 = 4.95 instead of ln(1000) = 6.91 times the mean. Of 50,000 requests
/// 50 are later, so the standard error of that is 1/√50 of the tail's scale.
#[test]
fn hedging_after_the_p95_costs_a_twentieth() {
    for (hedge, more, tail, scale) in [("", 0.0, 69.1, 10.0), ("hedge=29.96ms", 0.05, 49.5, 5.0)] {
        let outcome = run(&format!(
            "load users every 1ms
               do search.find
             external search replicas=10 latency=exp(10ms)
             edge users -> search timeout=5s {hedge}
             until 50000.5ms"
        ));
        binomial("more load", outcome.requests("search") - outcome.requests("users"), 50_000, more);
        let found = outcome.metrics("users").quantile(999);
        near(format!("{hedge}: p99.9"), found, tail, 4.0 * scale / 50_f64.sqrt());
    }
}

/// At twice its capacity of 1,000 a second, a FIFO queue is soon longer than the timeout, and all work is wasted.
#[test]
fn controlled_delay_keeps_the_goodput() {
    for (order, goodput) in
        [("fifo", 0..=0), ("adaptive", 9_500..=10_010), ("lifo", 9_500..=10_010)]
    {
        let mut outcome = run(&format!(
            "load users open 2000/s
               do server.ask
             service server workers=10 queue=10000 order={order}
               on ask: work 10ms
             edge users -> server timeout=300ms
             until 1s"
        ));
        let found = outcome.between(2_000, 12_000, |it| it.successes("users"));
        println!("{order}: goodput {found}");
        within(order, found, goodput);
        assert!(outcome.metrics("server").utilisation() > 0.95, "{order}");
    }
}

/// A server gets twice its capacity, and the buyers alone need 90 % of it.
#[test]
fn requests_of_low_priority_are_shed_first() {
    for (order, rate, tolerance) in [("fifo", 0.5, 0.04), ("priority", 1.0, 0.01)] {
        let outcome = run(&format!(
            "load buyers open 90/s
               do shop.order
             load robots open 110/s priority=low
               do shop.order
             service shop workers=1 queue=20 order={order}
               on order: work 10ms
             until 60s"
        ));
        near(order, outcome.success_rate("buyers"), rate, tolerance);
    }
}

/// A pause of a second leaves a queue longer than the timeout. With retries it then gets 28 requests a second for
/// its 10; without, it drains by 3 a second.
#[test]
fn a_pause_is_never_over_with_retries() {
    for (retries, result) in [(3, Stuck), (0, Holds)] {
        let mut outcome = run(&format!(
            "load users open 7/s
               do server.ask
             service server workers=1
               on ask: work 100ms
             edge users -> server timeout=500ms retries={retries} backoff=fixed(1ms)
             promise recovers within 60s
             at 10s pause server
             at 11s resume server
             until 120s"
        ));
        assert_eq!(outcome.recovery(), result, "{retries}");
        let later = outcome.between(120_000, 150_000, |it| it.successes("users"));
        assert_eq!(later == 0, retries > 0, "{later}");
    }
}

/// A server for 10 requests a second gets 20 for ten seconds. With one retry, it recovers only below 5 a second.
#[test]
fn retries_keep_a_server_overloaded() {
    for (retries, rate, is_stuck) in [(1, 9, true), (1, 6, true), (1, 4, false), (0, 9, false)] {
        let mut outcome = run(&format!(
            "load users open {rate}/s
               do server.ask
             service server workers=1
               on ask: work 100ms
             edge users -> server timeout=1s retries={retries} backoff=fixed(1ms)
             promise recovers within 300s
             at 10s input users rate 20/s
             at 20s input users reset
             until 330s"
        ));
        assert_eq!(outcome.recovery() == Stuck, is_stuck, "{retries} retries, {rate}/s");
        let later = outcome.between(330_000, 400_000, |it| it.successes("users"));
        assert_eq!(later < 70 * rate / 2, is_stuck, "{retries} retries, {rate}/s: {later}");
    }
}

/// Each request in memory makes work 0.5 % slower. The 180 of a pause lower the capacity to 53 a second, of 60.
#[test]
fn garbage_collection_keeps_a_server_overloaded() {
    for (slowdown, result) in [("0.5%", Stuck), ("0%", Holds)] {
        let outcome = run(&format!(
            "load users open 60/s
               do server.ask
             service server workers=1 slowdown={slowdown}
               on ask: work 10ms
             edge users -> server timeout=1s
             at 10s pause server
             at 13s resume server
             until 60s"
        ));
        assert_eq!(outcome.recovery(), result, "{slowdown}");
    }
}

/// Only responses in time fill the cache. When it is lost, the store gets more requests than it can answer in time,
/// unless it rejects most of them.
#[test]
fn a_lost_cache_keeps_a_store_overloaded() {
    for (queue, result) in [("", Stuck), ("queue=3", Holds)] {
        let outcome = run(&format!(
            "load users open 40/s keys=100
               do read products via prices
             store products read=100ms workers=5 {queue}
             cache prices ttl=60s
             edge users -> products timeout=250ms
             at 20s input users rate 200/s
             at 30s flush prices
             until 50s"
        ));
        assert_eq!(outcome.recovery(), result, "{queue}");
    }
}

/// While their store is down, the leases of a fleet expire. Afterwards so many are to be set up again that none is
/// ready in time, until fewer are admitted: the outage of AWS in October 2025.
#[test]
fn a_fleet_without_leases_stays_down_until_admission_is_throttled() {
    for (action, result) in [("", Stuck), ("at 60s input setup limit 15/s", Holds)] {
        let outcome = run(&format!(
            "load hosts open 20/s keys=100
               do write states; setup.host via leases
             store states
             service setup workers=5 queue=50
               on host: work 200ms
             cache leases ttl=6s sliding
             edge hosts -> states timeout=300ms
             edge hosts -> setup timeout=500ms
             at 6s input hosts rate 60/s
             at 10s crash states
             at 18s restart states
             {action}
             until 120s"
        ));
        assert_eq!(outcome.recovery(), result, "{action}");
    }
}

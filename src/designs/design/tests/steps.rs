//! Loads, and the steps of operations.

use super::outcome::{Outcome, binomial, near, parse, poisson, run, start, text};

/// One request with these steps, whose lines are indented from the margin.
fn request(steps: &str) -> Outcome {
    run(&format!(
        "load users once at 1s keys=1\n  do:\n    {}\n\
         service cart\n  on total: return value + value + 1\n  on relay: x = tax.add; return x\n  \
         on slow: wait 30ms\n  on broken: wait 10ms; fail\n  on refused: reject\n\
         service tax\n  on add: return value + 100\n\
         external bank latency=20ms\nstore rows\nuntil 2s",
        steps.replace('\n', "\n    ")
    ))
}

#[test]
fn steps_compute_with_values() {
    for (steps, value) in [
        ("a = cart.total with 3; b = 10 - a + 1; fact got b", 4),
        ("a = cart.relay with 3; fact got a", 103),
        ("fact got other - key", 1),
        ("repeat 5: fact got index", 10),
        ("repeat 3:\n  repeat 4: fact got", 12),
        ("fact got; return; fact got", 1),
        ("repeat 9: fact got index if index > 2 and index < 5 or index = 8", 15),
        ("repeat 9: fact got index if index = 1 || index > 6 && 0%", 1),
        ("x = 3\nif x > 5: fact got 1\nelse if x > 2: fact got 2\nelse: fact got 4", 2),
        ("x = 1\nif x > 5: fact got 1\nelse if x > 2: fact got 2\nelse: fact got 4", 4),
    ] {
        assert_eq!(request(steps).fact("users", "got"), value, "{steps}");
    }
    for (sign, count) in [("<", 3), ("<=", 4), ("=", 1), ("!=", 8), (">=", 6), (">", 5)] {
        let outcome = request(&format!("repeat 9: fact got if index {sign} 3"));
        assert_eq!(outcome.fact("users", "got"), count, "{sign}");
    }
}

#[test]
fn each_request_takes_one_alternative_of_a_mix() {
    for mix in [
        "do 70%: fact a; 0%: fail; 20%: skip; fact b; 10%: fact c",
        "do:\n    70% fact a\n    20%:\n      50%: fact b\n      50%: fact b\n    10%: fact c",
    ] {
        let outcome = run(&format!("load users every 1ms\n  {mix}\nuntil 5s"));
        let counts = ["a", "b", "c"].map(|fact| outcome.fact("users", fact) as u64);
        assert_eq!(counts.iter().sum::<u64>(), 5_000);
        for (count, share) in counts.into_iter().zip([0.7, 0.2, 0.1]) {
            binomial(mix, count, 5_000, share);
        }
    }

    for (last, sum) in [("20%", "90%"), ("30.5%", "100.5%")] {
        let design = text(&format!("load users 1/s\n  do 70%: skip; {last}: skip\nuntil 1s"));
        assert!(parse(&design).is_err_and(|error| error.contains(&format!("add up to {sum},"))));
    }
}

#[test]
fn steps_take_their_time_and_pass_failures_on() {
    for (steps, latency, error) in [
        ("cart.slow; bank.pay", 50.0, None),
        ("cart.slow & bank.pay", 30.0, None),
        ("send cart.slow; bank.pay", 20.0, None),
        ("send cart.broken; bank.pay", 20.0, None),
        ("repeat 40: read rows", 40.1, None),
        ("cart.broken; bank.pay", 10.0, Some("failed")),
        ("cart.refused; bank.pay", 0.0, Some("rejected")),
        ("try cart.broken else bank.pay", 30.0, None),
        ("try cart.slow else bank.pay", 30.0, None),
        ("try cart.broken else skip", 10.0, None),
        ("try cart.broken else cart.refused", 10.0, Some("rejected")),
        ("try:\n  cart.broken\n  cart.slow\nbank.pay", 30.0, None),
    ] {
        let outcome = request(steps);
        assert_eq!(outcome.latency("users"), latency, "{steps}");
        assert_eq!(outcome.errors("users").first().map(|it| it.0), error, "{steps}");
    }
    assert_eq!(request("send cart.slow").successes("cart"), 1);
}

#[test]
fn each_step_draws_by_itself() {
    let outcome = run("load users every 1ms
          do:
            if 30%: fact first
            else: fact second
            if 50%: fact both if 50%
            for 50%: fact fixed for 50%
        until 10s");
    let count = |fact| outcome.fact("users", fact) as u64;
    assert_eq!(count("first") + count("second"), 10_000);
    for (fact, chance) in [("first", 0.3), ("both", 0.25), ("fixed", 0.25)] {
        binomial(fact, count(fact), 10_000, chance);
    }
}

/// Four attempts fail with 1/16 if each draws anew.
#[test]
fn retries_help_against_chance_only() {
    for (steps, chance, attempts) in
        [("fail if 50%", 0.9375, 1.875), ("fail for 50%", 0.5, 2.5), ("reject if 50%", 0.5, 1.0)]
    {
        let outcome = run(&format!(
            "load users every 5ms
               do api.get
             service api
               on get: {steps}
             edge users -> api retries=3 backoff=fixed(1ms)
             until 20004ms"
        ));
        binomial(steps, outcome.successes("users"), 4_000, chance);
        near(steps, outcome.requests("api") as f64 / 4_000.0, attempts, 6.0 / 4_000_f64.sqrt());
    }
}

/// Four requests come at once. The last ends after four times what they cannot share.
#[test]
fn requests_share_workers_and_cores() {
    for (settings, steps, latency) in [
        ("workers=4", "work 10ms", 10.0),
        ("workers=1", "wait 10ms", 40.0),
        ("workers=4 cores=1", "work 10ms", 40.0),
        ("workers=4 cores=1", "wait 10ms", 10.0),
        ("workers=1", "work 1ms; bank.pay", 44.0),
        ("workers=1 async", "work 1ms; bank.pay", 14.0),
    ] {
        let outcome = run(&format!(
            "load users once at 1s
               do api.get & api.get & api.get & api.get
             service api {settings}
               on get: {steps}
             external bank latency=10ms
             until 2s"
        ));
        assert_eq!(outcome.latency("users"), latency, "{settings}: {steps}");
    }
}

#[test]
fn a_broadcast_and_a_scan_wait_for_all() {
    for (steps, part, requests, latency) in [
        ("web.reload", "web", 1, 5.0),
        ("broadcast web.reload", "web", 4, 70.0),
        ("read rows", "rows", 1, 1.0),
        ("scan rows", "rows", 8, 90.0),
    ] {
        let slow = if requests > 1 { "at 0s input rows7 latency 90ms" } else { "" };
        let outcome = run(&format!(
            "load users once at 1s
               do {steps}
             service web replicas=4
               on reload: work 5ms
             store rows shards=8
             at 0s input web3 latency 70ms
             {slow}
             until 2s"
        ));
        assert_eq!((outcome.requests(part), outcome.latency("users")), (requests, latency));
    }
}

/// The quantiles of 20,000 values, whose error is below 2 % even at the p99, and 1 % of the histogram.
#[test]
fn random_times_have_their_distributions() {
    for (time, median, p99) in [
        ("5ms", 5.0, 5.0),
        ("2..6ms", 4.0, 5.96),
        ("exp(10ms)", 6.93, 46.05),
        ("p50=10ms p99=80ms", 10.0, 80.0),
    ] {
        let users =
            run(&format!("load users every 1ms\n  do wait {time}\nuntil 20s")).metrics("users");
        near(time, users.quantile(500), median, 0.05 * median);
        near(time, users.quantile(990), p99, 0.1 * p99);
    }
    let users = run("load users every 1ms\n  do wait 80ms~\nuntil 20s").metrics("users");
    near("80ms~", users.quantile(500), 80.0, 4.0);
    assert!((240.0..=320.0).contains(&users.max()), "{}", users.max());
}

#[test]
fn loads_send_what_they_declare() {
    for (load, steps, requests) in [
        ("load users every 300ms", "skip", 33),
        ("load users once at 3s", "skip", 1),
        ("load users closed 5 think=100ms", "wait 200ms", 5 * 34),
        ("cron users every 1s", "wait 2500ms", 10),
        ("cron users every 1s no-overlap", "wait 2500ms", 4),
    ] {
        let outcome = run(&format!("{load}\n  do {steps}\nuntil 10050ms"));
        assert_eq!(outcome.requests("users"), requests, "{load}");
    }
    let idle = run("load users closed 1\n  do skip\nuntil 999.5ms");
    assert_eq!(idle.requests("users"), 1_000);
}

/// The requests in each 5 s are the integral of the rate. That of smoothstep over its first half is 3/32.
#[test]
fn the_rate_of_an_open_load_can_change() {
    for (settings, action, counts) in [
        ("", "", [500.0; 4]),
        ("ramp=500/s over 10s", "", [1_000.0, 2_000.0, 2_500.0, 2_500.0]),
        ("burst=600/s for 2s every 10s", "", [500.0, 1_500.0, 500.0, 1_500.0]),
        ("daily=900/s over 20s", "", [1_250.0, 3_750.0, 3_750.0, 1_250.0]),
        ("", "at 5s input users rate 400/s\nat 15s input users reset", [500.0, 2e3, 2e3, 500.0]),
    ] {
        let mut outcome =
            start(&format!("load users open 100/s {settings}\n  do skip\n{action}\nuntil 20s"));
        for (nth, mean) in (0..).zip(counts) {
            let found = outcome.between(nth * 5_000, (nth + 1) * 5_000, |it| it.requests("users"));
            poisson(format!("{settings}{action}, {nth}"), found, mean);
        }
    }
}

/// Among ten Zipf keys the first has 1/H₁₀.
#[test]
fn keys_have_their_distributions() {
    for (keys, chance) in [("keys=10", 0.1), ("keys=zipf(10)", 0.3414), ("keys=10 hot=50%", 0.55)] {
        let outcome = run(&format!(
            "load users every 1ms {keys}
               do fact first if key = 0; fact wrong if key > 9; fact wrong if key = other
             until 10s"
        ));
        binomial(keys, outcome.fact("users", "first") as u64, 10_000, chance);
        assert_eq!(outcome.fact("users", "wrong"), 0);
    }
}

#[test]
fn a_step_knows_its_replica() {
    let outcome = run("load users once at 10ms
           do broadcast web.reload
         service web replicas=3
           on reload: fact got replica + 10
         until 1s");
    assert_eq!(["web0", "web1", "web2"].map(|it| outcome.fact(it, "got")), [10, 11, 12]);
}

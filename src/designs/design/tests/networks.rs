//! Networks that lose and duplicate messages.

use run::assessment::PropertyResult::{Holds, Violated};

use super::outcome::{binomial, run, scaled};

/// An attempt succeeds if its request and its response arrive: 81 % of the time with a loss of 10 %.
#[test]
fn retries_make_up_for_lost_messages() {
    for (loss, retries, share) in
        [("0%", 0, 1.0), ("10%", 0, 0.81), ("10%", 2, 1.0 - 0.19f64.powi(3))]
    {
        let outcome = run(&format!(
            "load users every 10ms
               do api.get
             service api
               on get: skip
             edge users -> api timeout=3ms retries={retries} backoff=none
             network latency=1ms loss={loss}
             until 50009.9ms"
        ));
        binomial(loss, outcome.successes("users"), outcome.requests("users"), share);
    }
}

#[test]
fn an_effect_is_repeated_unless_it_has_an_idempotency_key() {
    for (step, block) in [
        ("pay.charge", "service pay\n  on charge: work 5ms; fact charged"),
        ("pay.charge", "service pay replicas=3\n  on charge: work 5ms; fact charged"),
        ("add pay 1 fact charged", "store pay"),
        ("add pay 1 fact charged", "store pay replicas=3 mode=majority"),
    ] {
        for network in ["loss=5%", "duplication=5%"] {
            for (keys, result) in [("", Violated), ("idempotent", Holds)] {
                let outcome = run(&format!(
                    "load users every 20ms\n  do {step}\n{block}\n\
                     edge users -> pay timeout=100ms retries=20 backoff=fixed(10ms) {keys}\n\
                     promise charged exactly once within 5s\npromise 99% of users succeed\n\
                     network latency=0.2..2ms {network}\nuntil 20s"
                ));
                assert_eq!(outcome.promises(), [result, Holds], "{block}, {network} {keys}");
            }
        }
    }
}

#[test]
fn a_broker_delivers_at_least_once() {
    for broker in ["", "partitions=3"] {
        for (keys, results) in [("", [Holds, Violated]), ("idempotent", [Holds, Holds])] {
            let outcome = run(&format!(
                "load users every 20ms keys=10
                   do write orders fact placed publish events.placed
                 store orders
                 broker events {broker}
                 service mailer replicas=2
                   on events.placed: add mails 1 fact mailed
                 store mails
                 edge users -> orders timeout=100ms idempotent
                 edge orders -> events timeout=50ms backoff=fixed(10ms)
                 edge events -> mailer timeout=2s backoff=fixed(10ms)
                 edge mailer -> mails timeout=50ms {keys}
                 promise placed => mailed within 40s
                 promise mailed at most once
                 network latency=0.2..2ms loss=3% duplication=3%
                 at 10s crash users
                 until 60s"
            ));
            assert_eq!(outcome.promises(), results, "{broker} {keys}");
        }
    }
}

#[test]
fn transactions_and_replicas_keep_their_promises() {
    for seed in 1..=scaled(3) {
        for store in ["", "shards=3", "shards=2 replicas=3 mode=majority", "replicas=2 mode=sync"] {
            let outcome = run(&format!(
                "load users open 30/s keys=30
                   do api.move
                 service api replicas=2 workers=100
                   on move:
                     transaction: x = lock accounts; write accounts x - 10; add accounts[other] 10
                 store accounts lock-timeout=100ms {store}
                 edge users -> api timeout=2s retries=3
                 edge api -> accounts timeout=150ms retries=5
                 promise sum of accounts is constant
                 promise no lost update in accounts
                 promise acknowledged writes stay in accounts
                 network latency=0.2..2ms loss=2% duplication=5%
                 seed {seed}
                 until 20s"
            ));
            assert_eq!(outcome.promises(), [Holds; 3], "{store}, seed {seed}");
            assert!(outcome.success_rate("users") > 0.9, "{store}, seed {seed}");
        }
    }
}

/// Callers have to learn of each replica that a deploy has replaced, although some announcements are lost.
#[test]
fn a_lost_announcement_is_made_up_for() {
    for seed in 1..=scaled(10) {
        let mut outcome = super::outcome::start(&format!(
            "load users every 50ms
               do api.get
             service api replicas=4 start=1s drain=2s
               on get: fact served
             edge users -> api timeout=100ms
             network latency=1ms loss=30%
             seed {seed}
             at 1s deploy api
             until 300s"
        ));
        // A caller asks every 10 s, and gets an answer half of the time.
        let [before, after] = [290_000, 300_000].map(|at| {
            outcome.until(at);
            ["api0", "api1", "api2", "api3"].map(|node| outcome.fact(node, "served"))
        });
        assert!((0..4).all(|it| after[it] > before[it]), "seed {seed}: {before:?}, {after:?}");
    }
}

//! Effects that have to happen once or not at all: compensation, sagas, the outbox, and idempotency keys.

use run::assessment::PropertyResult::{Holds, Violated};

use super::outcome::{binomial, run, scaled};

#[test]
fn a_failed_step_is_compensated() {
    for (undo, result) in [("", Violated), ("undo stock.release", Holds)] {
        let outcome = run(&format!(
            "load users open 20/s
               do stock.reserve {undo}; bank.pay; fact sold
             service stock
               on reserve: fact held
               on release: fact held -1
             external bank latency=5ms errors=20%
             promise held = sold within 1s
             until 10s"
        ));
        assert_eq!(outcome.promise(), result, "{undo}");
    }
}

/// The compensations double a row and add 1 or 2, so its value shows their order.
#[test]
fn compensations_run_in_reverse_order_and_after_a_timeout() {
    for (second, order) in [("skip", 5), ("fail", 1), ("wait 1s", 5)] {
        let outcome = run(&format!(
            "load users once at 1s
               do shop.first undo shop.note with 1; shop.second undo shop.note with 2; fail
             service shop
               on first: skip
               on second: {second}
               on note: x = read notes; write notes x + x + value; fact order x + value
             store notes
             edge users -> shop timeout=100ms
             until 3s"
        ));
        assert_eq!(outcome.fact("shop", "order"), order, "{second}");
    }
}

/// An order takes 60 ms, so about three are open at each crash. Errors come after their effect.
#[test]
fn a_saga_survives_crashes_and_unknown_outcomes() {
    for seed in 1..=scaled(5) {
        for (saga, keys, results) in [
            ("", "idempotent", [Violated, Holds]),
            ("saga", "", [Violated, Violated]),
            ("saga", "idempotent", [Holds, Holds]),
        ] {
            let outcome = run(&format!(
                "load users open 50/s
                   do shop.order
                 service shop
                   on order {saga}:
                     add stock -1 fact held undo add stock 1 fact held -1
                     bank.pay
                     fact sold
                 store stock errors=5%
                 service bank errors=5%
                   on pay: work 50ms; reject for 20%; fact paid
                 edge users -> shop timeout=1s
                 edge shop -> stock timeout=200ms {keys}
                 edge shop -> bank timeout=200ms {keys}
                 promise held = sold within 8s
                 promise paid at most once
                 seed {seed}
                 at 2s crash shop
                 at 3s restart shop
                 at 5s crash stock
                 at 5500ms crash shop
                 at 6s restart stock
                 at 7s restart shop
                 until 20s"
            ));
            assert_eq!(outcome.promises(), results, "{saga} {keys}, seed {seed}");
        }
    }
}

/// The event is published 50 ms after the commit, or with it. The store responds as it commits, so its own crash
/// is harmless either way.
#[test]
fn only_an_outbox_publishes_each_commit() {
    for node in ["shop", "orders", "events"] {
        for (steps, result) in [
            ("write orders fact placed; wait 50ms; publish events.placed", Violated),
            ("write orders fact placed publish events.placed", Holds),
        ] {
            let from = if result == Holds { "orders" } else { "shop" };
            let result = if node == "orders" { Holds } else { result };
            let outcome = run(&format!(
                "load users every 10ms keys=5
                   do shop.order
                 service shop workers=1000
                   on order: {steps}
                 store orders
                 broker events partitions=2
                 service mailer
                   on events.placed: fact mailed
                 edge {from} -> events timeout=500ms
                 promise placed => mailed within 8s
                 promise mailed in order for each key
                 network latency=1ms
                 at 2007.5ms crash {node}
                 at 4s restart {node}
                 until 15s"
            ));
            assert_eq!(outcome.promises(), [result, Holds], "{node}: {steps}");
        }
    }
}

#[test]
fn an_outbox_publishes_nothing_that_is_rolled_back() {
    let outcome = run("load users every 10ms
          do:
            transaction: write orders; fail if 50%
        store orders outbox=events.placed
        broker events
        service mailer
          on events.placed: fact mailed
        until 5009ms");
    binomial("commits", outcome.successes("users"), 500, 0.5);
    assert_eq!(outcome.fact("mailer", "mailed") as u64, outcome.successes("users"));
}

/// The broker's response is an error half of the time, after it has stored the event.
#[test]
fn an_outbox_publishes_at_least_once() {
    for (keys, result) in [("", Violated), ("idempotent", Holds)] {
        let outcome = run(&format!(
            "load users every 100ms
               do write orders fact placed publish events.placed
             store orders
             broker events
             service mailer
               on events.placed: fact mailed
             edge orders -> events backoff=fixed(10ms) {keys}
             promise placed => mailed exactly once within 2s
             at 0s input events errors 50% after
             until 10s"
        ));
        assert_eq!(outcome.promise(), result, "{keys}");
    }
}

/// The first attempt times out at 100 ms, and the retry goes to the next replica.
#[test]
fn idempotency_keys_are_shared_among_replicas() {
    for replicas in [1, 3] {
        for (keys, charged, result) in
            [("", 2, Violated), ("idempotent=off", 2, Violated), ("idempotent", 1, Holds)]
        {
            let outcome = run(&format!(
                "load users once at 1s
                   do x = pay.charge; fact receipt x
                 service pay replicas={replicas}
                   on charge: bank.charge; wait 150ms; return 7
                 external bank
                   on charge: fact charged
                 edge users -> pay timeout=100ms retries=1 backoff=fixed(1ms) late=accept {keys}
                 promise charged at most once
                 until 2s"
            ));
            assert_eq!((outcome.requests("bank"), outcome.promise()), (charged, result));
            assert_eq!((outcome.fact("users", "receipt"), outcome.latency("users")), (7, 150.0));
        }
    }
}

/// Each response is an error, and the retry comes 2 s after the effect.
#[test]
fn an_idempotency_key_expires() {
    for (step, block) in [
        ("pay.charge", "service pay errors=100%\n  on charge: fact charged"),
        ("pay.charge", "service pay errors=100% replicas=2\n  on charge: fact charged"),
        ("add pay 1 fact charged", "store pay errors=100%"),
    ] {
        for (ttl, result) in [("1s", Violated), ("3s", Holds)] {
            let outcome = run(&format!(
                "load users once at 1s\n  do {step}\n{block}\n\
                 edge users -> pay retries=1 backoff=fixed(2s) idempotent key-ttl={ttl}\n\
                 promise charged at most once\nuntil 5s"
            ));
            assert_eq!((outcome.requests("pay"), outcome.promise()), (2, result), "{block}");
        }
    }
}

/// The service crashes after its effect, and before it has kept the key. A store commits the key with the effect.
#[test]
fn only_a_store_has_its_effect_exactly_once() {
    for (edge, result) in [("", Violated), ("edge pay -> ledger idempotent", Holds)] {
        for steps in ["add ledger 1 fact charged", "transaction: add ledger 1 fact charged"] {
            let outcome = run(&format!(
                "load users once at 1s
                   do pay.charge
                 service pay
                   on charge:
                     {steps}
                     wait 100ms
                 store ledger
                 edge users -> pay timeout=1s retries=1 idempotent
                 {edge}
                 promise charged exactly once
                 at 1050ms crash pay
                 at 1500ms restart pay
                 until 20s"
            ));
            assert_eq!((outcome.successes("users"), outcome.promise()), (1, result), "{steps}");
        }
    }
}

#[test]
fn the_idempotency_key_is_the_call() {
    for steps in [
        "ledger.post; ledger.post",
        "ledger.post & ledger.post",
        "api.post; api.post",
        "repeat 2: ledger.post",
    ] {
        let outcome = run(&format!(
            "load users open 20/s
               do:
                 ledger.open
                 {steps}
                 fact done 2
             service api
               on post: ledger.post
             service ledger
               on open: work 1ms
               on post: fact posted; work exp(20ms)
             edge users -> ledger timeout=50ms retries=9 idempotent
             edge api -> ledger timeout=50ms retries=9 idempotent
             promise done = posted within 4s
             until 20s"
        ));
        assert_eq!(outcome.promise(), Holds, "{steps}");
    }
}

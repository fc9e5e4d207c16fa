//! The verdicts of promises about facts, objectives and queues. Those about data are tested with their blocks.

use run::assessment::PropertyResult::{
    self, Holds, NotExercised, OutsideFaultModel, Pending, Violated,
};

use super::outcome::{run, scenario};

#[test]
fn promises_about_facts() {
    for (steps, promise, result) in [
        ("fact held; fact held", "held at most once", Violated),
        ("fact held; fact held -1; fact held", "held at most once", Holds),
        ("fact due; wait 900ms; fact paid", "due => paid within 1s", Holds),
        ("fact due; wait 1100ms; fact paid", "due => paid within 1s", Violated),
        ("fact paid; fact due", "due => paid within 1s", Holds),
        ("fact due; fact paid", "due => paid exactly once within 1s", Holds),
        ("fact due; fact paid; fact paid", "due => paid exactly once within 1s", Violated),
        ("fact due; fact paid if request = 0", "due => paid exactly once within 1s", Violated),
        ("fact paid", "paid exactly once", Holds),
        ("fact paid if request = 0", "paid exactly once", Violated),
        ("fail if request > 0; fact paid", "paid exactly once", Holds),
        (
            "fact due 2; wait 800ms; fact paid; wait 800ms; fact paid",
            "due = paid within 1s",
            Violated,
        ),
        ("fact due 2; wait 800ms; fact paid; wait 800ms; fact paid", "due = paid within 2s", Holds),
        ("fact paid; fact void if request = 2", "never paid and void", Violated),
        ("fact paid if request != 2; fact void if request = 2", "never paid and void", Holds),
        ("wait 4s if request = 1; fact paid", "paid in order for each key", Violated),
        ("wait 2s if request = 1; fact paid", "paid in order for each key", Holds),
    ] {
        let outcome =
            run(&format!("cron users every 3s keys=1\n  do {steps}\npromise {promise}\nuntil 20s"));
        assert_eq!(outcome.promise(), result, "{steps}: {promise}");
    }
}

#[test]
fn a_deadline_is_checked_when_it_passes() {
    for relation in ["=>", "="] {
        let outcome = run(&format!(
            "cron billing every 30s
               do fact started; fail; fact finished
             promise started {relation} finished within 1s
             until 59s"
        ));
        assert_eq!((outcome.promise(), outcome.broken_at()), (Violated, Some(31_000)));
    }
}

#[test]
fn a_redelivery_does_not_ask_again_for_what_is_done() {
    let outcome = run("load users once at 10s
          do publish jobs.ship
        broker jobs
        service worker
          on jobs.ship: fact received; courier.book
        service courier
          on book: fact shipped; work 10ms
        edge jobs -> worker timeout=3s
        edge worker -> courier idempotent
        promise received => shipped within 1s
        at 10005ms cut worker -> jobs
        at 12s heal
        until 25s");
    assert_eq!((outcome.fact("worker", "received"), outcome.fact("courier", "shipped")), (2, 1));
    assert_eq!(outcome.promise(), Holds);
}

#[test]
fn a_violation_marks_the_node_and_the_records_of_its_facts() {
    let scenario = scenario(
        "load users open 20/s
           do api.buy
         service api
           on buy: api-pay.charge
         service api-pay
           on charge: fact charged; work 300ms
         edge api -> api-pay timeout=100ms retries=2
         promise charged at most once
         until 2s",
    );
    let mut sim = scenario.start().expect("it starts");
    sim.seek(scenario.until).expect("it ends");
    let violation = sim.assess().swap_remove(1).violation.expect("it is violated");
    assert_eq!(violation.nodes, [sim.names().find("api-pay").unwrap()]);
    assert_eq!(violation.records.len(), 2);
}

#[test]
fn a_promise_whose_subject_never_occurs_is_not_exercised() {
    for promise in [
        "mailed at most once",
        "unknown at most once",
        "mailed => placed within 1s",
        "mailed = mailed2 within 1s",
        "never placed and mailed",
        "mailed in order for each key",
        "own writes are read from orders",
        "reads from orders are at most 1s stale",
        "no lost update in orders",
        "no old leader overwrites orders",
        "sum of orders is constant",
        "acknowledged writes stay in idle",
        "idle >= 0",
        "orders follows idle within 1s",
        "lag of quiet < 10",
        "lag of quiet < 1s",
        "queue of mail < 10",
        "99% of late succeed",
        "p99 of late < 1s",
    ] {
        let outcome = run(&format!(
            "load users open 20/s
               do fact placed; write orders; publish events.placed
             load late once at 1h
               do write idle
             store orders
             store idle
             broker events
             broker quiet
             service mail
               on events.plcaed: fact mailed
             promise {promise}
             until 5s"
        ));
        assert_eq!(outcome.promise(), NotExercised, "{promise}");
    }
}

/// The first request that gets no response is that of 2,020 ms.
#[test]
fn a_request_is_late_when_its_time_is_up() {
    for (share, broken) in [("100%", 2_220..=2_220), ("99%", 2_240..=2_400)] {
        let outcome = run(&format!(
            "load users every 20ms
               do api.get
             service api
               on get: work 5ms
             promise users answered within 200ms for {share}
             at 2010ms crash api
             until 30s"
        ));
        assert!(outcome.broken_at().is_some_and(|it| broken.contains(&it)), "{share}");
    }
}

#[test]
fn each_objective_counts_its_own_misses() {
    for (step, results) in [
        ("skip", [Holds, Holds, Holds]),
        ("reject", [Holds, Holds, Holds]),
        ("fail", [Violated, Violated, Holds]),
        ("wait 200ms", [Holds, Violated, Violated]),
        ("wait 2s", [Violated, Violated, Violated]),
    ] {
        let outcome = run(&format!(
            "load users every 10ms
               do api.get
             service api workers=100
               on get: {step} if 10%
             edge users -> api timeout=500ms
             promise 99% of users succeed
             promise users answered within 100ms for 99%
             promise p99 of users < 100ms
             until 10s"
        ));
        assert_eq!(outcome.promises(), results, "{step}");
    }
}

/// In how many of 40 seeds the promise has each result.
fn results(bank: &str, promise: &str, secs: u64) -> impl Fn(PropertyResult) -> usize + use<> {
    let result = |seed| {
        run(&format!(
            "load users open 200/s\n  do bank.get\nexternal bank {bank}\npromise {promise}\nseed {seed}\nuntil {secs}s"
        ))
        .promise()
    };
    let all: Vec<PropertyResult> = (1..=40).map(result).collect();
    move |wanted| all.iter().filter(|it| **it == wanted).count()
}

/// An exponential time of 10 ms has a p99 of 46 ms, and exceeds 53 ms in 0.5 % of the requests.
#[test]
fn a_service_that_is_better_than_its_promise_keeps_it() {
    for (bank, promise, secs) in [
        ("errors=0.5%", "users answered within 1s for 99%", 20),
        ("errors=16%", "80% of users succeed", 5),
        ("errors=0.5%", "99% of users succeed over 10s", 20),
        ("latency=exp(10ms)", "p99 of users < 53ms", 20),
    ] {
        let count = results(bank, promise, secs);
        assert!(count(Holds) >= 38, "{promise}: {} hold, {} pending", count(Holds), count(Pending));
    }
}

#[test]
fn a_service_that_is_worse_than_its_promise_does_not_keep_it() {
    assert_eq!(results("errors=3%", "99% of users succeed", 10)(Violated), 40);
    assert_eq!(results("latency=exp(10ms)", "p99 of users < 35ms", 10)(Violated), 40);
    // A short run cannot prove that a little worse is bad.
    let count = results("errors=25%", "80% of users succeed", 5);
    assert!(count(Holds) == 0 && count(Pending) > 0);
}

/// An outage of 2 s is 3 % of the first minute, 20 % of 10 s, and 7 % of 30 s.
#[test]
fn an_error_budget_can_have_a_window() {
    let outcome = run("load users every 10ms
          do bank.get
        external bank
        promise 90% of users succeed
        promise 90% of users succeed over 30s
        promise 90% of users succeed over 10s
        at 60s input bank errors 100%
        at 62s input bank reset
        until 100s");
    assert_eq!(outcome.promises(), [Holds, Holds, Violated]);
}

/// Ten requests come at once, and two have a worker.
#[test]
fn a_queue_has_a_bound() {
    let outcome = run("load users once at 1s
          do:
            repeat 10: send api.get
        service api workers=2
          on get: work 10ms
        promise queue of api < 8
        promise queue of api < 9
        until 2s");
    assert_eq!(outcome.promises(), [Violated, Holds]);
}

#[test]
fn the_changes_of_a_request_may_have_time_to_add_up() {
    let outcome = run("load users every 1s
          do add accounts -10; wait 300ms; add savings 10
        store accounts
        store savings
        promise sum of accounts and savings is constant
        promise sum of accounts and savings is constant within 200ms
        promise sum of accounts and savings is constant within 400ms
        promise sum of accounts is constant within 400ms
        until 5s");
    assert_eq!(outcome.promises(), [Violated, Violated, Holds, Violated]);
}

#[test]
fn a_lost_disk_loses_writes() {
    for (fault, result) in [("crash", Holds), ("wipe", OutsideFaultModel)] {
        let outcome = run(&format!(
            "load users every 1s
               do write posts; work 500ms; read posts
             store posts
             promise own writes are read from posts
             promise acknowledged writes stay in posts
             at 1200ms {fault} posts
             at 1300ms restart posts
             until 3s"
        ));
        assert_eq!(outcome.promises(), [result; 2], "{fault}");
    }
}

#[test]
fn the_requests_of_a_restarted_load_are_new_ones() {
    let outcome = run("load users open 30/s
          do fact charged
        promise charged at most once
        at 1s crash users
        at 2s restart users
        until 4s");
    assert_eq!(outcome.promise(), Holds);
}

#[test]
fn a_fact_can_be_forbidden() {
    use run::assessment::PropertyResult::{Holds, NotExercised, Violated};
    for (step, result) in [
        ("fact leaked if request = 7", Violated),
        ("fact leaked if key < 0", Holds),
        ("fact laeked", NotExercised),
    ] {
        let outcome =
            run(&format!("load users every 100ms\n  do {step}\npromise never leaked\nuntil 2s"));
        assert_eq!(outcome.promise(), result, "{step}");
    }
}

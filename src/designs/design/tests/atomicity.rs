//! Transactions together with compensation, sagas and failovers.

use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};
use run::assessment::PropertyResult::{Holds, Violated};

use super::outcome::{Outcome, run, scaled};

/// An order at 1 s with these steps. At 15 s an audit reads its row of the stock.
fn order(head: &str, steps: &str, rest: &str) -> Outcome {
    run(&format!(
        "load users once at 1s keys=1\n  do x = shop.order; fact receipt x\n\
         load audit once at 15s keys=1\n  do x = lock stock; fact left x\n\
         service shop\n  on order {head}:\n    {}\n\
         store stock initial=10\n{rest}\nnetwork latency=1ms\nuntil 16s",
        steps.replace('\n', "\n    ")
    ))
}

const RESERVE: &str = "add stock -1 undo add stock 1";

#[test]
fn only_a_committed_write_is_compensated() {
    let failing = "edge shop -> stock retries=1 backoff=fixed(100ms)\n\
                   at 1030ms input stock errors 100% before\nat 1100ms input stock reset";
    for head in ["", "saga"] {
        for (steps, rest, left) in [
            (format!("transaction: {RESERVE}"), "", 9),
            (format!("transaction: {RESERVE}\nreject"), "", 10),
            (format!("transaction: {RESERVE}; reject"), "", 10),
            (format!("lock stock; {RESERVE}\nreject"), "", 10),
            (format!("try:\n  transaction: {RESERVE}; reject"), "", 10),
            // The first attempt is rolled back, and the second commits.
            (format!("transaction: {RESERVE}; wait 50ms; read stock"), failing, 9),
            (format!("transaction: {RESERVE}; wait 50ms; read stock\nreject"), failing, 10),
        ] {
            assert_eq!(order(head, &steps, rest).fact("audit", "left"), left, "{head}: {steps}");
        }
    }
}

#[test]
fn a_rollback_does_not_undo_a_call_inside_the_transaction() {
    let bank = "service bank\n  on pay: fact paid\n  on refund: fact refunded";
    let outcome = order("", "transaction: add stock -1; bank.pay undo bank.refund; reject", bank);
    assert_eq!((outcome.fact("bank", "refunded"), outcome.fact("audit", "left")), (1, 10));
}

/// The commit is sent at 1.011 s. A fault comes at each millisecond around it.
#[test]
fn a_saga_goes_on_after_its_transaction_whenever_it_is_interrupted() {
    let transaction = format!("transaction:\n  x = lock stock\n  {RESERVE}\n");
    for (fault, repair) in [
        ("crash shop", "restart shop"),
        ("crash stock", "restart stock"),
        ("cut stock -> shop", "heal"),
    ] {
        for at in 1_001..1_016 {
            let rest = |keys: &str| {
                format!(
                    "edge shop -> stock timeout=200ms retries=20 backoff=fixed(100ms) {keys}\n\
                         at {at}.5ms {fault}\nat 2s {repair}"
                )
            };
            for (end, receipt, left) in [
                ("wait 10ms; return x", 10, 9),
                ("  return x\nreject", 10, 9),
                ("wait 10ms; reject", 0, 10),
            ] {
                let outcome = order("saga", &format!("{transaction}{end}"), &rest("idempotent"));
                let found = (outcome.fact("users", "receipt"), outcome.fact("audit", "left"));
                assert_eq!(found, (receipt, left), "{fault} at {at}: {end}");
            }
        }
    }
}

/// The commit arrives at 1.009 s, and its response is lost.
#[test]
fn a_saga_without_idempotency_keys_commits_twice() {
    for (keys, left) in [("", 8), ("idempotent", 9)] {
        let rest = format!(
            "edge shop -> stock timeout=200ms {keys}\nat 1008.7ms cut stock -> shop\nat 1100ms heal"
        );
        assert_eq!(order("saga", "transaction: add stock -1", &rest).fact("audit", "left"), left);
    }
}

/// Transfers from a store with three replicas to one without. At 35 s an audit locks and adds all rows.
fn transfers(mode: &str, rest: &str) -> (Outcome, i64) {
    let outcome = run(&format!(
        "load users every 20ms keys=20\n  do api.move\n\
         load audit once at 35s\n  do:\n\
         \x20   repeat 20: x = read savings[index]; y = read accounts[index]; fact total x + y\n\
         service api workers=200\n  on move:\n    transaction: add accounts -10; add savings 10\n\
         store accounts replicas=3 mode={mode} lock-timeout=100ms\nstore savings lock-timeout=100ms\n\
         edge api -> accounts timeout=200ms\nedge api -> savings timeout=200ms\n\
         edge audit -> accounts timeout=200ms retries=5\n\
         promise sum of accounts and savings is constant within 10s\n\
         network latency=1ms\n{rest}\nat 25s crash users\nuntil 38s"
    ));
    assert_eq!(outcome.successes("audit"), 1, "{mode}\n{rest}");
    let total = outcome.fact("audit", "total");
    (outcome, total)
}

#[test]
fn two_phase_commit_needs_replicas_that_have_its_votes() {
    for (mode, result) in [("async", Violated), ("sync", Holds), ("majority", Holds)] {
        for at in (2_100..2_120).step_by(3) {
            let (outcome, total) =
                transfers(mode, &format!("at {at}ms crash accounts0\nat 6s restart accounts0"));
            assert_eq!(
                (outcome.promise(), total == 0),
                (result, result == Holds),
                "{mode} at {at}"
            );
            assert!(outcome.successes("users") > 800, "{mode} at {at}");
        }
    }
}

/// The first primary is cut off from its replicas while all is quiet. The coordinator prepares at the second, decides,
/// crashes at one of these times, and after its restart asks the first again.
#[test]
fn a_replaced_primary_does_not_acknowledge_a_decision() {
    for at in 5_010..5_035 {
        let outcome = run(&format!(
            "load users once at 5s keys=1
               do api.move
             load audit once at 20s keys=1
               do x = lock accounts; y = lock savings; fact total x + y
             service api
               on move:
                 transaction: add accounts -10; add savings 10
             store accounts replicas=3 mode=majority
             store savings
             edge api -> accounts timeout=200ms
             network latency=1ms
             at 1s partition accounts0 | accounts1 accounts2
             at {at}.2ms cut api -> accounts1
             at {at}.4ms crash api
             at 6s restart api
             at 9s heal
             until 21s"
        ));
        assert_eq!((outcome.successes("audit"), outcome.fact("audit", "total")), (1, 0), "at {at}");
    }
}

/// The vote of accounts0 at 5.021 s has not reached its replicas, and is lost if it crashes before the next flush.
#[test]
fn the_promise_sees_a_transaction_whose_vote_was_lost() {
    let mut torn = 0;
    for at in 5_015..5_030 {
        let outcome = run(&format!(
            "load users once at 5001ms keys=1
               do api.move
             load audit once at 20s keys=1
               do x = lock accounts; y = lock savings; fact total x + y
             service api
               on move:
                 transaction: add accounts -10; add savings 10
             store accounts replicas=2 election=arbiter
             store savings
             edge api -> accounts timeout=200ms
             promise sum of accounts and savings is constant
             network latency=1ms
             at {at}.5ms crash accounts0
             until 21s"
        ));
        assert_eq!(outcome.successes("audit"), 1, "at {at}");
        assert_eq!(outcome.promise() == Violated, outcome.fact("audit", "total") != 0, "at {at}");
        torn += u32::from(outcome.promise() == Violated);
    }
    assert!((3..15).contains(&torn), "{torn}");
}

#[test]
fn no_failover_tears_a_transaction_that_a_majority_has_prepared() {
    let mut rng = Rng::stream(Seed(9), Purpose::Faults);
    for seed in 1..=scaled(10) {
        let kinds = [("crash NODE", "restart NODE"), ("partition NODE | OTHERS", "heal")];
        let crash = 2_000 + rng.below(18_000);
        let actions = super::replicas::faults("accounts", &mut rng, kinds)
            + &format!("at {crash}ms crash api\nat {}ms restart api\nseed {seed}", crash + 300);
        let (outcome, total) = transfers("majority", &actions);
        assert_eq!((outcome.promise(), total), (Holds, 0), "{actions}");
        for node in ["accounts0", "accounts1", "accounts2", "savings"] {
            assert_eq!(outcome.number(node, "prepared transactions"), 0, "{node}\n{actions}");
        }
    }
}

//! Rows, isolation levels, locks, and two-phase commit.

use run::assessment::PropertyResult::{Holds, Violated};

use super::outcome::{Outcome, run};

/// Two requests, `first` at 1 s and `second` 50 ms later, each with its steps. At 20 s the load `audit` reads the
/// rows 0 and 1 as its facts `zero` and `one`. `rest` goes on after `store rows`.
fn race(first: &str, second: &str, rest: &str) -> Outcome {
    run(&format!(
        "load first once at 1s keys=1\n  do:\n    {first}\n\
         load second once at 1050ms keys=1\n  do:\n    {second}\n\
         load audit once at 20s\n  do x = read rows[0]; y = read rows[1]; fact zero x; fact one y\n\
         store rows {rest}\nuntil 21s"
    ))
}

fn rows(outcome: &Outcome) -> [i64; 2] {
    ["zero", "one"].map(|fact| outcome.fact("audit", fact))
}

/// The errors of the two requests.
fn errors(outcome: &Outcome) -> Vec<&'static str> {
    ["first", "second"].iter().flat_map(|it| outcome.errors(it)).map(|it| it.0).collect()
}

#[test]
fn rows_hold_values() {
    for (first, second, values, error) in [
        ("skip", "skip", [7, 7], None),
        ("write rows 3", "write rows", [3, 7], None),
        ("add rows -10", "add rows[other] 5", [-3, 12], None),
        ("insert rows 1", "insert rows[other] 2", [1, 2], None),
        ("insert rows 1", "insert rows 2", [1, 7], Some("duplicate key")),
        ("write rows 1", "delete rows", [0, 7], None),
        ("insert rows 1; delete rows", "insert rows 2", [2, 7], None),
        ("x = read rows; write rows x + 1 if unchanged", "add rows 10", [18, 7], None),
        (
            "x = read rows; wait 100ms; write rows x + 1 if unchanged",
            "write rows",
            [7, 7],
            Some("write conflict"),
        ),
        ("transaction: add rows 1; x = read rows; write rows[1] x", "skip", [8, 8], None),
        ("transaction: add rows 1; add rows[1] 1; fail", "skip", [7, 7], Some("failed")),
    ] {
        let outcome = race(first, second, "initial=7");
        assert_eq!((rows(&outcome), errors(&outcome).pop()), (values, error), "{first}, {second}");
    }
}

#[test]
fn a_request_writes_a_unique_store_once() {
    for (unique, value) in [("", 3), ("unique", 2)] {
        assert_eq!(rows(&race("add rows 1; add rows 1", "add rows 1", unique))[0], value);
    }
}

#[test]
fn a_read_only_store_rejects_writes_until_it_is_reset() {
    let actions = "\nat 500ms input rows read-only\nat 1020ms input rows reset";
    let outcome = race("read rows; fact read; add rows 1", "add rows 10", actions);
    assert_eq!((rows(&outcome)[0], outcome.fact("first", "read")), (10, 1));
    assert_eq!(errors(&outcome), ["read-only"]);
}

/// Both requests read the row before either writes it.
#[test]
fn a_lost_update_needs_more_than_read_committed() {
    let update = "x = read rows; wait 100ms; write rows x + 1";
    for (steps, retries, value, error, result) in [
        (update.to_string(), 0, 1, None, Violated),
        (format!("transaction: {update}"), 0, 1, None, Violated),
        (format!("{update} if unchanged"), 0, 1, Some("write conflict"), Holds),
        (format!("transaction snapshot: {update}"), 0, 1, Some("write conflict"), Holds),
        (format!("transaction snapshot: {update}"), 1, 2, None, Holds),
        (format!("transaction serializable: {update}"), 0, 1, Some("deadlock"), Holds),
        (format!("transaction serializable: {update}"), 1, 2, None, Holds),
        (update.replace("read", "lock"), 0, 2, None, Holds),
    ] {
        let rest =
            format!("\nedge second -> rows retries={retries}\npromise no lost update in rows");
        let outcome = race(&steps, &steps, &rest);
        let found = (rows(&outcome)[0], errors(&outcome).pop(), outcome.promise());
        assert_eq!(found, (value, error, result), "{steps}, {retries} retries");
    }
}

/// Each of two doctors on call leaves if both are there.
#[test]
fn write_skew_needs_serializable() {
    let leave = |row| {
        format!(
            "transaction: x = read rows[0]; y = read rows[1]; wait 100ms; write rows[{row}] 0 if x + y > 1"
        )
    };
    for (isolation, on_call) in
        [("read-committed", [0, 0]), ("snapshot", [0, 0]), ("serializable", [0, 1])]
    {
        let rest = format!("initial=1 isolation={isolation}\nedge second -> rows retries=1");
        let outcome = race(&leave(0), &leave(1), &rest);
        assert_eq!((rows(&outcome), errors(&outcome)), (on_call, vec![]), "{isolation}");
    }
}

/// The reader commits at 1,102 ms.
#[test]
fn a_second_read_sees_a_commit_only_with_read_committed() {
    let reader = "transaction: x = read rows; wait 100ms; y = read rows; fact change y - x";
    for (isolation, change, writing) in
        [("read-committed", 5, 5.0), ("snapshot", 0, 5.0), ("serializable", 0, 57.0)]
    {
        let outcome = race(reader, "add rows 5", &format!("isolation={isolation}"));
        let found = (outcome.fact("first", "change"), outcome.latency("second"));
        assert_eq!(found, (change, writing), "{isolation}");
    }
}

#[test]
fn nobody_reads_what_is_not_committed() {
    for (end, seen) in [("wait 10ms", 5), ("wait 100ms", 0), ("fail", 0)] {
        let writer = format!("transaction: write rows 5; {end}");
        assert_eq!(race(&writer, "x = read rows; fact got x", "").fact("second", "got"), seen);
    }
}

/// The first holds its lock until 1,101 ms. A statement that waits for it ends 1 ms later.
#[test]
fn locks_exclude_each_other_by_their_modes() {
    for (held, wanted, waits) in [
        ("lock rows shared", "lock rows shared", false),
        ("lock rows shared", "lock rows", true),
        ("lock rows", "lock rows shared", true),
        ("lock rows", "lock rows", true),
        ("lock rows", "lock rows[other]", false),
        ("lock rows", "read rows", false),
        ("lock rows", "lock table rows", true),
        ("lock table rows", "read rows[other]", true),
    ] {
        let outcome = race(&format!("transaction: {held}; wait 100ms"), wanted, "");
        assert_eq!(outcome.latency("second"), if waits { 52.0 } else { 1.0 }, "{held}, {wanted}");
    }
}

/// A migration waits for a transaction that ends at 2,001 ms, and a read of 1,100 ms waits behind it.
#[test]
fn a_lock_timeout_frees_the_readers_behind_a_migration() {
    for (timeout, reading, failed) in
        [("", 903.0, vec![]), ("lock-timeout=200ms", 151.0, vec!["lock timeout"])]
    {
        let rest = format!("{timeout}\nload reader once at 1100ms\n  do read rows[5]");
        let outcome = race("transaction: read rows; wait 1s", "lock table rows", &rest);
        assert_eq!((outcome.latency("reader"), errors(&outcome)), (reading, failed));
    }
}

/// The first asks for its second lock at 1,101 ms, and the second closes the cycle at 1,151 ms.
#[test]
fn opposite_orders_of_locks_deadlock() {
    let both = |a, b| format!("transaction: lock rows[{a}]; wait 100ms; lock rows[{b}]");
    let outcome = race(&both(0, 1), &both(0, 1), "");
    assert_eq!((errors(&outcome), outcome.latency("first")), (vec![], 102.0));
    let outcome = race(&both(0, 1), &both(1, 0), "lock-timeout=2s");
    assert_eq!(outcome.errors("second"), [("deadlock", 1)]);
    assert_eq!((outcome.successes("first"), outcome.latency("first")), (1, 152.0));
    let outcome = race(&both(0, 1), &both(1, 0), "lock-timeout=2s shards=64");
    assert_eq!(outcome.errors("first"), [("lock timeout", 1)]);
    assert_eq!((outcome.successes("second"), outcome.latency("first")), (1, 2_101.0));
}

#[test]
fn a_store_rolls_back_a_transaction_that_takes_too_long() {
    for (timeout, value, waited, failed) in
        [("", 11, 4_960.0, vec![]), ("transaction-timeout=2s", 10, 1_955.0, vec!["rolled back"])]
    {
        let outcome = race("transaction: add rows 1; wait 5s", "add rows 10", timeout);
        let found = (rows(&outcome)[0], outcome.latency("second"), errors(&outcome));
        assert_eq!(found, (value, waited, failed));
    }
}

/// With a call of 100 ms inside, 10 s have 100 transactions for each row, and for each of two connections.
#[test]
fn a_transaction_keeps_its_row_and_its_connection() {
    let (inside, before) = ("lock rows; bank.pay; write rows", "bank.pay; lock rows; write rows");
    for (steps, keys, sold) in [(before, 1, 2_000), (inside, 1_000_000, 200), (inside, 1, 100)] {
        let outcome = run(&format!(
            "load users closed 20 keys={keys}
               do shop.buy
             service shop workers=100
               on buy: {steps}
             external bank latency=100ms
             store rows workers=2 read=0ms write=0ms
             until 10050ms"
        ));
        assert_eq!(outcome.successes("users"), sold, "{steps}, {keys} keys");
    }
}

/// A transfer between two stores begins at 1,000 ms. It writes until 1,010 ms, and is prepared at 1,015 ms. The
/// stores ask its coordinator each second, which responds again at 6 s.
#[test]
fn prepared_participants_block_while_their_coordinator_is_down() {
    for (crash, waited) in [(1_007, 5.0), (1_012, 2_505.0)] {
        let outcome = race(
            "transaction: add rows -10; add savings 10",
            "wait 2450ms; add rows 1",
            &format!(
                "transaction-timeout=2s\nstore savings\nat {crash}ms crash first\nat 5500ms restart first"
            ),
        );
        assert_eq!((rows(&outcome)[0], outcome.latency("second")), (1, 2_450.0 + waited));
    }
}

/// A node crashes at each millisecond of a transfer, which takes 26 ms. The sum is read from the stores.
#[test]
fn two_phase_commit_is_atomic_through_each_crash() {
    for (steps, is_atomic) in [("transaction: ", true), ("", false)] {
        let mut balances = std::collections::BTreeSet::new();
        for node in ["api", "accounts", "savings"] {
            for crash in 1_000..1_028 {
                let outcome = run(&format!(
                    "load users once at 1s keys=1
                       do api.move
                     load audit once at 15s keys=1
                       do x = lock accounts; y = lock savings; fact left x; fact right y
                     service api
                       on move:
                         {steps}add accounts -10; add savings 10
                     store accounts
                     store savings
                     edge api -> accounts timeout=1s
                     edge api -> savings timeout=1s
                     promise sum of accounts and savings is constant within 10s
                     network latency=1ms
                     at {crash}.5ms crash {node}
                     at 3500ms restart {node}
                     until 16s"
                ));
                let found = ["left", "right"].map(|fact| outcome.fact("audit", fact));
                assert_eq!(outcome.successes("audit"), 1, "{node} at {crash}: locks are left");
                assert_eq!(outcome.promise() == Violated, found[0] + found[1] != 0);
                assert!(outcome.successes("users") == 0 || found == [-10, 10]);
                balances.insert(found);
            }
        }
        assert_eq!(balances.remove(&[-10, 0]), !is_atomic);
        assert_eq!(Vec::from_iter(balances), [[-10, 10], [0, 0]]);
    }
}

/// Transfers among few rows of four shards, with deadlocks and timeouts. An audit reads all rows with locks.
#[test]
fn transfers_keep_the_sum_and_the_bound() {
    for (head, read, result) in [
        ("if 100%:", "read", [Violated, Violated]),
        ("transaction:", "read", [Holds, Violated]),
        ("transaction:", "lock", [Holds, Holds]),
        ("transaction snapshot:", "read", [Holds, Holds]),
        ("transaction serializable:", "read", [Holds, Holds]),
    ] {
        let outcome = run(&format!(
            "load users open 40/s keys=6
               do api.move
             load audit once at 30s
               do:
                 repeat 6: x = read accounts[index]; fact total x
             service api replicas=2
               on move:
                 {head}
                   x = {read} accounts
                   reject if x < 10
                   wait 10ms
                   add accounts -10
                   add accounts[other] 10
             store accounts shards=4 initial=10 lock-timeout=100ms
             edge api -> accounts retries=2
             promise sum of accounts is constant
             promise accounts >= 0
             at 20s crash users
             until 31s"
        ));
        assert_eq!(outcome.promises(), result, "{head} {read}");
        assert_eq!(outcome.fact("audit", "total"), 60, "{head} {read}");
        assert!(outcome.successes("users") > 100, "{head} {read}");
    }
}

/// Each of two requests holds a connection, and needs a second one.
#[test]
fn a_transaction_inside_another_can_exhaust_the_pool() {
    for (pool, failures, latency) in [(2, vec![("pool timeout", 1)], 1_012.0), (3, vec![], 13.0)] {
        let outcome = run(&format!(
            "load users once at 1s
               do api.get & api.get
             service api
               on get:
                 transaction:
                   read rows
                   wait 10ms
                   transaction: read rows[other]
             store rows
             edge api -> rows pool={pool} pool-timeout=1s
             until 3s"
        ));
        assert_eq!((outcome.errors("api"), outcome.metrics("api").max()), (failures, latency));
    }
}

/// The first holds a lease from 1,005 ms on, and writes at about 3 s.
#[test]
fn a_lease_needs_fencing() {
    for (length, fencing, value, failed, result) in [
        ("1s", "", 1, vec![], Some(Violated)),
        ("1s", "fencing", 2, vec!["stale fencing token"], None),
        ("5s", "", 1, vec!["lease held"], None),
    ] {
        let outcome = race(
            &format!("lease locks for {length}: wait 2s; write rows 1"),
            &format!("wait 1500ms\n    lease locks for {length}: write rows 2"),
            &format!("{fencing}\nstore locks\npromise no old leader overwrites rows"),
        );
        assert_eq!((rows(&outcome)[0], errors(&outcome)), (value, failed), "{length} {fencing}");
        assert_eq!(Some(outcome.promise()).filter(|it| it.is_broken()), result);
    }
    let released = "lease locks for 5s: add rows 1";
    assert_eq!(rows(&race(released, released, "fencing\nstore locks"))[0], 2);
}

/// The second request needs the row 10 ms after the first, which has 100 ms of other work.
#[test]
fn an_unlock_or_a_write_ends_the_transaction_of_a_lock() {
    for (steps, is_released, has_warning) in [
        ("lock rows", false, false),
        ("lock rows; unlock rows", true, false),
        ("lock rows; lock rows[5]; unlock rows", true, false),
        ("lock rows shared; lock rows; write rows", true, false),
        ("lock rows; lock rows[5]; write rows", false, false),
        ("lock rows; unlock rows if 100%", false, true),
        ("unlock rows", true, true),
    ] {
        let design = format!(
            "load first once at 1s keys=1\n  do {steps}; wait 100ms\n\
             load second once at 1010ms keys=1\n  do write rows\nstore rows\nuntil 2s"
        );
        assert_eq!(run(&design).latency("second") < 10.0, is_released, "{steps}");
        let warnings = super::outcome::scenario(&design).start().unwrap().remarks().len();
        assert_eq!(warnings, usize::from(has_warning), "{steps}");
    }
}

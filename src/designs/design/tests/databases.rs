//! How databases differ: in row locks, deadlocks, isolation and connections.

use run::assessment::PropertyResult::{Holds, Violated};

use super::outcome::run;

/// Ten users write for a second, and a write takes 50 ms: of work, or of a round trip to the standby.
#[test]
fn writes_of_one_row_take_turns() {
    let standby = "write=0ms replicas=2 mode=sync\nat 0s link rows0-rows1 latency=25ms";
    for (step, settings, writes) in [
        ("add rows 1", "write=50ms", 20),
        ("add rows[request] 1", "write=50ms", 200),
        ("add rows 1", "write=50ms write-lock=instant", 200),
        ("write rows 1", "write=50ms replicas=3 mode=quorum", 200),
        ("add rows 1", standby, 20),
        ("transaction: add rows 1", standby, 20),
    ] {
        let outcome = run(&format!(
            "load users closed 10 keys=1\n  do {step}\nstore rows {settings}\nuntil 1025ms"
        ));
        assert_eq!(outcome.successes("users"), writes, "{step}, {settings}");
    }
}

/// `first` waits from 100 ms on, and `second` closes the cycle at 150 ms. `third` only queues behind them.
#[test]
fn a_deadlock_lasts_until_a_waiter_looks_for_it() {
    for (settings, victim, latency) in
        [("", "second", 150.0), ("deadlock-timeout=1s", "first", 1_100.0)]
    {
        let outcome = run(&format!(
            "load first once at 1s
               do transaction: add rows[0] 1; wait 100ms; add rows[1] 1
             load second once at 1s
               do transaction: add rows[1] 1; wait 150ms; add rows[0] 1
             load third once at 1010ms
               do add rows[0] 1
             store rows write=0ms {settings}
             until 5s"
        ));
        assert_eq!(outcome.errors("rows"), [("deadlock", 1)], "{settings}");
        assert_eq!((outcome.failures(victim), outcome.latency(victim)), (1, latency), "{settings}");
    }
}

#[test]
fn every_deadlock_ends() {
    let outcome = run("load users open 50/s keys=4
           do transaction serializable: read rows; wait 0..20ms; add rows[other] 1; lock table rows if 10%; add rows 1
         load others open 20/s keys=4
           do add rows 1
         store rows deadlock-timeout=20ms
         at 3s input users stop
         at 3s input others stop
         until 20s");
    assert!(outcome.count("users", "deadlock") > 10);
    assert_eq!(
        outcome.successes("users") + outcome.count("users", "deadlock"),
        outcome.requests("users")
    );
}

#[test]
fn a_serializable_reader_blocks_writers_only_with_locking() {
    for (product, latency) in [("postgres", 5.0), ("mysql", 1_006.0)] {
        let outcome = run(&format!(
            "load report once at 1s
               do transaction: read rows[0]; wait 2s
             load writer once at 2s
               do transaction: add rows[0] 1
             store rows like={product} isolation=serializable
             until 5s"
        ));
        assert_eq!(
            (outcome.latency("writer"), outcome.failures("rows")),
            (latency, 0),
            "{product}"
        );
    }
}

/// A. Fekete and others (SIGMOD Record 2004): a report that sees the deposit, but not the withdrawal that has missed it.
#[test]
fn the_read_only_anomaly_is_prevented() {
    for (report, length, conflicts) in
        [(1_100, 0, 0), (1_100, 900, 0), (1_300, 0, 1), (1_300, 900, 1)]
    {
        let outcome = run(&format!(
            "load withdrawal once at 1s
               do transaction: read rows[0]; read rows[1]; wait 500ms; add rows[0] -11
             load deposit once at 1200ms
               do add rows[1] 20
             load report once at {report}ms
               do transaction: read rows[0]; read rows[1]; wait {length}ms
             store rows isolation=serializable serializable=ssi
             until 3s"
        ));
        assert_eq!(outcome.failures("rows"), conflicts, "{report}, {length}");
    }
}

#[test]
fn repeatable_read_loses_updates_only_if_it_overwrites() {
    for (product, read, result) in
        [("postgres", "read", Holds), ("mysql", "read", Violated), ("mysql", "lock", Holds)]
    {
        let outcome = run(&format!(
            "load users closed 3 keys=1
               do transaction snapshot: x = {read} rows; write rows x + 1
             store rows like={product}
             promise no lost update in rows
             until 200ms"
        ));
        assert_eq!(
            (outcome.promise(), outcome.failures("users") > 0),
            (result, product == "postgres")
        );
    }
}

/// 120 users ask at once for a read of 100 ms.
#[test]
fn connections_are_refused_or_wait() {
    for (settings, served, longest) in [
        ("like=postgres", 97, 100.0),
        ("like=postgres max-connections=200", 120, 100.0),
        ("like=pgbouncer", 100, 500.0),
        ("like=pgbouncer queue-timeout=150ms", 40, 200.0),
    ] {
        let requests = "at 1s input users request\n".repeat(120);
        let outcome = run(&format!(
            "load users once at 2s\n  do transaction: read rows\nstore rows read=100ms {settings}\n{requests}until 1900ms"
        ));
        assert_eq!(
            (outcome.successes("users"), outcome.metrics("users").max()),
            (served, longest),
            "{settings}"
        );
        assert_eq!(outcome.number("rows", "open connections"), 0, "{settings}");
    }
}

#[test]
fn idle_connections_of_a_pool_lock_others_out() {
    for (pool, action, served) in [
        ("timeout=1s", "", 1),
        ("pool=2", "", 1),
        ("pool=3", "", 0),
        ("pool=3", "at 2s crash api", 0),
        ("pool=3", "at 2s kill api", 1),
        ("pool=3", "at 2s deploy api", 1),
    ] {
        let outcome = run(&format!(
            "load users once at 1s
               do api.get
             service api rollout=replace
               on get: read rows[0] & read rows[1] & read rows[2]
             load job once at 30s
               do read rows
             store rows max-connections=3
             edge api -> rows {pool}
             {action}
             until 31s"
        ));
        assert_eq!(outcome.successes("job"), served, "{pool} {action}");
    }
}

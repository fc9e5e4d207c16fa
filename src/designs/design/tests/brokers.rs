//! Queues and logs.

use run::assessment::PropertyResult::{Holds, Violated};

use super::outcome::{Outcome, run, start, within};

const KINDS: [&str; 2] = ["", "partitions=4"];

/// So many events of one key at 2 s, with their numbers as values. `rest` has the consumers.
fn burst(events: u64, broker: &str, rest: &str) -> Outcome {
    run(&format!(
        "cron users once at 2s keys=1\n  do:\n    repeat {events}: publish jobs.run with index\n\
         broker jobs latency=0ms {broker}\n{rest}\nuntil 30s"
    ))
}

#[test]
fn each_group_gets_every_event_and_its_consumers_share_them() {
    for kind in KINDS {
        let outcome = run(&format!(
            "load users every 10ms
               do publish events.placed with 3
             broker events {kind}
             service mailer replicas=2
               on events.placed: fact got value
             service east
               on events.placed group=billing: fact got value
             service west
               on events.placed group=billing: fact got value
             until 4005ms"
        ));
        for pair in [["mailer0", "mailer1"], ["east", "west"]] {
            let [a, b] = pair.map(|node| outcome.fact(node, "got"));
            assert!(a + b == 1_200 && a.min(b) > 400, "{kind}: {a}, {b}");
        }
    }
}

/// The work takes 2.5 s. A queue delivers again 1.1 s and 2.2 s after the first time, whose success then counts.
#[test]
fn work_that_outlasts_the_visibility_timeout_is_repeated() {
    for (timeout, runs, result) in [("1s", 3, Violated), ("3s", 1, Holds)] {
        let rest = format!(
            "service worker\n  on jobs.run: wait 2500ms; fact done\n\
             edge jobs -> worker timeout={timeout} backoff=fixed(100ms)\npromise done at most once"
        );
        let outcome = burst(1, "", &rest);
        assert_eq!((outcome.requests("worker"), outcome.promise()), (runs, result));
    }
}

/// Twelve events of 100 ms each.
#[test]
fn prefetch_bounds_what_a_consumer_has() {
    for (prefetch, last, waiting) in [(1, 1_200.0, 0), (2, 600.0, 0), (4, 300.0, 0), (12, 300.0, 8)]
    {
        let rest =
            format!("service worker workers=4\n  on jobs.run prefetch={prefetch}: work 100ms");
        let outcome = burst(12, "", &rest);
        assert_eq!(outcome.metrics("jobs -> worker").max(), last, "{prefetch}");
        assert_eq!(outcome.metrics("worker").0.queue.unwrap().max, waiting, "{prefetch}");
        assert_eq!(outcome.metrics("jobs").max_lag(), 12);
    }
}

/// The second of five events always fails. It comes each second from 2 s to 30 s, and holds up a partition.
#[test]
fn a_poison_event_comes_again_until_it_is_dead() {
    for (kind, step, retries, attempts, done, dead) in [
        ("", "fail", "", 28, 4, 0),
        ("", "fail", "retries=2", 3, 4, 1),
        ("", "reject", "", 1, 4, 0),
        ("partitions=4", "fail", "", 28, 1, 0),
        ("partitions=4", "fail", "retries=2", 3, 4, 1),
        ("partitions=4", "reject", "", 1, 4, 0),
    ] {
        let rest = format!(
            "service worker\n  on jobs.run: work 1ms; {step} if value = 1; fact done\n\
             service morgue\n  on jobs.dead: fact buried value\n\
             edge jobs -> worker backoff=fixed(1s) {retries}"
        );
        let outcome = burst(5, kind, &rest);
        let found = (
            outcome.failures("worker"),
            outcome.fact("worker", "done"),
            outcome.fact("morgue", "buried"),
        );
        assert_eq!(found, (attempts, done, dead), "{kind} {step} {retries}");
        assert_eq!(outcome.number("jobs", "dead letters"), dead as u64);
    }
}

#[test]
fn only_a_log_keeps_the_order_of_a_key() {
    for (kind, result) in KINDS.into_iter().zip([Violated, Holds]) {
        let outcome = run(&format!(
            "load users open 100/s keys=8
               do publish events.placed
             broker events {kind}
             service mailer replicas=3
               on events.placed: work exp(10ms); fail if 5%; fact mailed
             edge events -> mailer backoff=fixed(10ms)
             promise mailed in order for each key
             promise placed => mailed exactly once within 5s
             until 10s"
        ));
        assert_eq!(outcome.promises(), [result, Holds], "{kind}");
    }
}

/// The consumer crashes between its two facts.
#[test]
fn a_commit_before_loses_an_event_and_one_after_repeats_it() {
    for kind in KINDS {
        for (commit, results) in [("before", [Holds, Violated]), ("after", [Violated, Holds])] {
            let rest = format!(
                "service worker\n  on jobs.run commit={commit}: fact begun; wait 1s; fact done\n\
                 edge jobs -> worker timeout=5s\npromise begun at most once\npromise run => done within 20s\n\
                 at 2500ms crash worker\nat 4s restart worker"
            );
            assert_eq!(burst(1, kind, &rest).promises(), results, "{kind} {commit}");
        }
    }
}

#[test]
fn a_broker_loses_no_event_in_a_crash() {
    for kind in KINDS {
        let outcome = run(&format!(
            "load users every 100ms
               do write rows fact placed
             store rows outbox=events.placed
             broker events {kind}
             service mail
               on events.placed: fact mailed
             edge events -> mail timeout=1s
             edge rows -> events timeout=1s
             promise placed => mailed exactly once within 10s
             at 5s crash events
             at 7s restart events
             at 9s crash mail
             at 11s restart mail
             until 30050ms"
        ));
        assert_eq!(outcome.promise(), Holds, "{kind}");
        assert_eq!(outcome.field("events", "lag").unwrap(), "mail 0");
        assert_eq!(outcome.number("rows", "events in the outbox"), 0);
    }
}

/// Each partition does 10 events a second, however many consumers there are.
#[test]
fn partitions_bound_the_throughput() {
    for (partitions, done) in [(1, 100), (2, 200), (4, 400)] {
        let mut outcome = start(&format!(
            "load users every 10ms
               do publish events.placed
             broker events partitions={partitions}
             service mailer replicas=8
               on events.placed: work 100ms
             until 20s"
        ));
        assert_eq!(outcome.between(5_000, 15_000, |it| it.successes("mailer")), done);
    }
}

/// A batch of ten takes 2 s. If that is more than the poll timeout, no commit is ever taken.
#[test]
fn a_batch_that_outlasts_the_poll_timeout_rebalances_forever() {
    for (prefetch, is_stuck) in [(10, true), (5, false)] {
        let rest = format!(
            "service worker\n  on jobs.run prefetch={prefetch}: work 200ms\n\
             edge jobs -> worker timeout=1500ms\npromise lag of jobs < 20s"
        );
        let outcome = burst(21, "partitions=1", &rest);
        let (rebalances, committed) =
            (outcome.number("jobs", "rebalances"), outcome.successes("jobs -> worker"));
        match is_stuck {
            true => assert!(rebalances >= 5 && committed <= 1, "{rebalances}, {committed}"),
            false => assert_eq!((rebalances, committed), (0, 21)),
        }
        assert_eq!(outcome.promise() == Violated, is_stuck);
    }
}

/// A consumer last polls at 5 s. Another one's poll shows that it is gone, within a second after the session timeout.
/// Its partitions wait for that and for the rebalance, and at most a second of back-off.
#[test]
fn the_partitions_of_a_dead_consumer_move_after_the_session_timeout() {
    for (session, rebalance) in [(3, 1), (8, 1), (3, 4)] {
        let outcome = run(&format!(
            "load users every 10ms
               do publish events.placed
             broker events partitions=4 session-timeout={session}s rebalance={rebalance}s
             service mailer replicas=2
               on events.placed: fact mailed
             promise placed => mailed within 15s
             at 5005ms crash mailer1
             until 30s"
        ));
        let (waited, least) = (outcome.metrics("events -> mailer").max(), session + rebalance);
        within("the longest wait", waited as u64, least * 1_000 - 100..=least * 1_000 + 1_000);
        assert_eq!((outcome.promise(), outcome.number("events", "rebalances")), (Holds, 1));
    }
}

/// The consumer is paused for 3 s, in which 300 events come.
#[test]
fn lag_has_a_length_and_an_age() {
    for kind in KINDS {
        let outcome = run(&format!(
            "load users every 10ms
               do publish events.placed
             broker events {kind}
             service mailer
               on events.placed: skip
             promise lag of events < 300
             promise lag of events < 301
             promise lag of events < 2900ms
             promise lag of events < 3100ms
             at 2005ms pause mailer
             at 5005ms resume mailer
             until 10s"
        ));
        assert_eq!(outcome.promises(), [Violated, Holds, Violated, Holds], "{kind}");
    }
}

/// A hundred events of 3 each go to one row. The projector's writes fail after their effect, or its store is rebuilt.
#[test]
fn a_projection_applies_each_event_once_and_can_be_rebuilt() {
    for (keys, action, is_exact, processed) in [
        ("", "", true, 100..=100),
        ("", "at 0s input totals errors 20% on write", false, 101..=200),
        ("idempotent", "at 0s input totals errors 20% on write", true, 101..=200),
        ("idempotent", "at 15s rebuild totals", true, 200..=200),
        ("idempotent", "at 5007ms rebuild totals", true, 149..=151),
    ] {
        let outcome = run(&format!(
            "cron users every 100ms keys=1
               do publish events.paid with 3
             cron audit once at 25s keys=1
               do x = read totals; fact total x
             broker events partitions=2 retain
             service projector
               on events.paid: add totals value
             store totals
             edge events -> projector backoff=fixed(10ms)
             edge projector -> totals timeout=1s {keys}
             promise totals follows events.paid within 2s
             {action}
             at 10050ms crash users
             until 26s"
        ));
        assert_eq!(outcome.fact("audit", "total") == 300, is_exact, "{keys} {action}");
        assert_eq!(outcome.promise(), if is_exact { Holds } else { Violated }, "{keys} {action}");
        within(action, outcome.requests("projector"), processed);
    }
}

#[test]
fn a_copy_follows_its_source_in_time() {
    for (within, result) in [("400ms", Violated), ("600ms", Holds)] {
        let outcome = run(&format!(
            "load users every 1s keys=3
               do add accounts 5 publish events.changed
             store accounts
             broker events
             service copier
               on events.changed: wait 500ms; x = read accounts; write copies x
             store copies
             promise copies follows accounts within {within}
             until 10s"
        ));
        assert_eq!(outcome.promise(), result, "{within}");
    }
}

#[test]
fn a_queue_that_restarts_while_its_events_fail_loses_none() {
    for seed in 0..20 {
        let outcome = run(&format!(
            "load users every 20ms
               do publish jobs.new
             broker jobs
             service worker
               on jobs.new prefetch=40: work 300ms; fail if 50%; fact done
             promise new => done within 2min
             seed {seed}
             at 1s crash jobs\nat 1100ms restart jobs\nat 1500ms crash jobs\nat 1520ms restart jobs
             at 3s crash users
             until 130s"
        ));
        assert_eq!(outcome.broken_at(), None, "seed {seed}");
    }
}

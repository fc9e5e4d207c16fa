//! How consumers get their events, and what becomes of those that they do not finish.

use run::assessment::PropertyResult::{Holds, Violated};

use super::outcome::{run, start, within};

/// Ten events take 1 s, and ten of each partition 12 s.
#[test]
fn the_limit_of_a_poll_counts_over_all_partitions() {
    for (poll, result) in [("", Holds), ("poll=serial", Holds), ("poll=per-partition", Violated)] {
        let outcome = run(&format!(
            "load feed open 100/s
               do publish stream.changed
             broker stream partitions=12 {poll}
             service indexer workers=1
               on stream.changed max-poll-records=10: work 100ms; fact indexed
             edge stream -> indexer poll-timeout=1050ms
             promise indexed at most once
             promise changed => indexed within 25s
             at 2s input feed stop
             until 30s"
        ));
        assert_eq!(outcome.promises(), [result; 2], "{poll}");
    }
}

#[test]
fn a_single_loop_has_no_use_for_further_workers() {
    for (poll, done) in [("parallel", 480..=520), ("serial", 99..=101)] {
        let mut outcome = start(&format!(
            "load users every 20ms
               do publish log.entry
             broker log partitions=12 poll={poll}
             service reader workers=16
               on log.entry: work 100ms
             until 20s"
        ));
        within(poll, outcome.between(5_000, 15_000, |now| now.successes("reader")), done);
    }
}

#[test]
fn utilisation_counts_the_workers_that_a_consumer_can_use() {
    for (rate, broker, rest, percent) in [
        (50, "like=kafka partitions=4", "", 95..=100),
        (10, "like=kafka partitions=4", "", 40..=60),
        (50, "partitions=1", "", 95..=100),
        (20, "partitions=5", "", 33..=47),
        (20, "partitions=4", "at 0s kill fanout1", 40..=60),
        (30, "prefetch=3", "", 42..=58),
        (50, "partitions=1", "on get: work 1ms\nload users every 1s\n  do fanout.get", 2..=4),
    ] {
        let outcome = run(&format!(
            "load phones open {rate}/s\n  do publish rooms.sent\nbroker rooms {broker}\n\
             service fanout replicas=2 workers=16\n  on rooms.sent: work 100ms\n{}{rest}\nuntil 40s",
            if rest.starts_with("on") { "  " } else { "" },
        ));
        within(broker, (100.0 * outcome.metrics("fanout").utilisation()) as u64, percent);
    }
}

/// The consumer never catches up, but each poll begins where the last one had no room.
#[test]
fn a_hot_partition_does_not_starve_the_others() {
    for poll in ["parallel", "serial"] {
        let outcome = run(&format!(
            "load flood every 10ms keys=1
               do publish log.entry
             load users every 500ms
               do publish log.entry with 1
             broker log partitions=64 poll={poll} prefetch=4
             service reader workers=1
               on log.entry: work 50ms; fact rare value
             until 20s"
        ));
        within(poll, outcome.fact("reader", "rare") as u64, 35..=40);
    }
}

/// The last periodic commit is at 5 s, and 30 events follow until the fault. A deploy commits them.
#[test]
fn events_since_the_last_periodic_commit_come_again() {
    for (interval, fault, repeated) in [
        ("", "kill reader", 0..=0),
        ("commit-interval=5s", "kill reader", 30..=31),
        ("commit-interval=5s", "crash reader0", 8..=22),
        ("commit-interval=5s", "deploy reader", 0..=0),
    ] {
        let outcome = run(&format!(
            "load users every 100ms
               do publish log.entry
             broker log partitions=4 {interval}
             service reader replicas=2
               on log.entry: skip
             at 8050ms {fault}
             at 40050ms input users stop
             at 41s restart reader
             at 41s start reader
             until 50s"
        ));
        within(format!("{interval} {fault}"), outcome.successes("reader") - 400, repeated);
        assert_eq!(outcome.field("log", "lag").unwrap(), "reader 0");
    }
}

/// The session of 45 s ends before the new process can join.
#[test]
fn a_restarted_consumer_waits_for_its_old_session_unless_it_is_static() {
    for (membership, longest) in [("", 45_000..=49_000), ("membership=static", 2_000..=4_000)] {
        let outcome = run(&format!(
            "load users every 100ms
               do publish log.entry
             broker log like=kafka partitions=4 {membership}
             service reader replicas=2
               on log.entry: skip
             at 5500ms crash reader1
             at 8s restart reader1
             until 60s"
        ));
        within(membership, outcome.metrics("log -> reader").max() as u64, longest);
    }
}

/// Four deliveries fit into the outage of 10 s, unless they are 30 s apart.
#[test]
fn a_failed_event_can_wait_for_its_visibility_timeout() {
    for (settings, dead, longest) in
        [("", 40..=50, 0..=2_000), ("like=sqs reorders=0%", 0..=0, 30_000..=30_100)]
    {
        let outcome = run(&format!(
            "load users every 200ms
               do publish jobs.joined
             broker jobs {settings}
             service mailer
               on jobs.joined: post.deliver
             external post latency=50ms
             edge jobs -> mailer retries=3
             at 5s input post errors 100%
             at 15s input post reset
             until 50s"
        ));
        within(settings, outcome.number("jobs", "dead letters"), dead);
        within(settings, outcome.metrics("jobs -> mailer").max() as u64, longest);
    }
}

#[test]
fn a_queue_takes_events_back_when_it_knows_that_their_consumer_is_gone() {
    for (settings, fault, longest) in [
        ("", "kill", 300..=1_000),
        ("", "crash", 30_000..=31_000),
        ("like=sqs duplicates=0% reorders=0%", "kill", 30_000..=31_000),
        ("like=rabbitmq", "kill", 300..=1_000),
        ("like=rabbitmq", "crash", 179_000..=182_000),
        ("like=rabbitmq", "pause", 179_000..=182_000),
    ] {
        // The fault comes with a poll, which the news of it can overtake.
        for seed in 0..4 {
            let outcome = run(&format!(
                "cron users once at 4900ms
                   do repeat 2: publish jobs.run
                 broker jobs {settings}
                 service worker replicas=2
                   on jobs.run prefetch=1: work 200ms
                 network latency=0.2..2ms
                 seed {seed}
                 at 5s {fault} worker1
                 until 190s"
            ));
            let waited = outcome.metrics("jobs -> worker").max() as u64;
            within(format!("{settings} {fault}"), waited, longest.clone());
        }
    }
}

/// A requeued event is the next to be delivered, so each one takes a consumer.
#[test]
fn as_many_poison_events_as_consumers_stop_a_queue_that_requeues() {
    for (poison, done) in [(1, 49..=51), (3, 0..=0)] {
        let mut outcome = start(&format!(
            "load users every 200ms
               do publish jobs.run
             cron poison once at 1s
               do repeat {poison}: publish jobs.run with 1
             broker jobs like=rabbitmq
             service worker replicas=3
               on jobs.run prefetch=1: work 50ms; fail if value = 1
             until 15s"
        ));
        within(poison, outcome.between(5_000, 15_000, |now| now.successes("worker")), done);
    }
}

/// Without a prefetch limit the slow consumer gets half of 40 events, and keeps them beyond its own queue.
#[test]
fn a_queue_pushes_in_turn_however_slow_a_consumer_is() {
    for (prefetch, longest) in [("", 19_900..=20_000), ("prefetch=1", 1_000..=1_000)] {
        let outcome = run(&format!(
            "cron users once at 1s
               do repeat 40: publish jobs.run
             broker jobs like=rabbitmq
             service worker replicas=2 workers=1 queue=0
               on jobs.run {prefetch}: work 10ms
             at 0s input worker1 latency 1s
             until 30s"
        ));
        within(prefetch, outcome.metrics("jobs -> worker").max() as u64, longest);
        assert_eq!((outcome.successes("worker"), outcome.failures("worker")), (40, 0));
    }
}

/// The consumer is away while the first 50 events come. The mail has consumers all the time.
#[test]
fn a_full_broker_blocks_rejects_or_drops() {
    for (bound, lag, rejected, dead, mail_waits) in [
        ("", 50, 0, 0, false),
        ("capacity=20", 20, 0, 0, true),
        ("capacity=20 replicas=3", 20, 0, 0, true),
        ("max-length=20", 20, 30, 0, false),
        ("max-length=20 overflow=drop-head", 20, 0, 30, false),
    ] {
        let outcome = run(&format!(
            "load users every 100ms
               do wait 3s; publish jobs.run
             cron report once at 7s
               do publish jobs.mail
             broker jobs {bound}
             service worker
               on jobs.run: skip
             service mailer
               on jobs.mail: skip
             at 0s crash worker
             at 8050ms restart worker
             until 13050ms"
        ));
        assert_eq!(outcome.metrics("jobs").max_lag(), lag, "{bound}");
        assert_eq!(outcome.count("users", "queue full"), rejected, "{bound}");
        assert_eq!(outcome.failures("jobs -> worker"), dead, "{bound}");
        assert_eq!(outcome.successes("worker"), 100 - rejected - dead, "{bound}");
        assert_eq!(outcome.latency("report") > 1_000.0, mail_waits, "{bound}");
    }
}

/// Errors come after the effect, and are retried.
#[test]
fn an_idempotent_producer_covers_only_its_own_retries() {
    for (settings, failing, result) in [
        ("", "events", Holds),
        ("idempotent-producers=off", "events", Violated),
        ("", "api", Violated),
    ] {
        let outcome = run(&format!(
            "load users every 100ms
               do api.order
             service api
               on order: publish events.placed
             broker events like=kafka {settings}
             edge users -> api retries=3
             promise placed at most once
             at 0s input {failing} errors 30%
             until 5s"
        ));
        assert_eq!(outcome.promise(), result, "{settings} {failing}");
    }
}

#[test]
fn an_outbox_outlasts_the_retries_of_a_profile() {
    for (edge, result) in [("", Holds), ("edge orders -> events retries=3", Violated)] {
        let outcome = run(&format!(
            "cron users once at 1s
               do write orders fact ordered publish events.placed
             store orders
             broker events like=kafka
             {edge}
             promise ordered => placed within 4min
             at 0s crash events
             at 3min restart events
             until 5min"
        ));
        assert_eq!(outcome.promise(), result, "{edge}");
    }
}

#[test]
fn a_pause_within_the_session_timeout_repeats_nothing() {
    for settings in ["like=rabbitmq", "like=kafka partitions=4", "partitions=4"] {
        for paused in ["worker1", "jobs"] {
            let outcome = run(&format!(
                "load users open 6/s
                   do publish jobs.run
                 broker jobs {settings}
                 service worker replicas=3
                   on jobs.run: work 200ms; fact done
                 promise run => done exactly once within 15s
                 at 5999ms pause {paused}
                 at 13s resume {paused}
                 until 30s"
            ));
            assert_eq!(outcome.promise(), Holds, "{settings}, {paused}");
        }
    }
}

//! Work that is given up, destroyed or left behind: each shows in the verdicts, the headline or the metrics.

use crate::common::{assessment, run, starts};
use compare::statistics::{RunStatistics, statistics};
use observer::Headline;
use run::assessment::PropertyResult::{Holds, Limitation, Pending};

fn headline(lines: &str) -> String {
    let sim = run(&format!("pattern {lines}\nuntil 20s"));
    Headline::of(sim.as_ref(), &sim.assess(), observer::observe(sim.as_ref()).as_ref()).to_string()
}

fn is_broken(property: &str, lines: &str) -> bool {
    assessment(run(&format!("pattern {lines}\nuntil 3s")).as_ref(), property).result.is_broken()
}

#[test]
fn a_dead_letter_leads_the_headline_and_counts_once() {
    for groups in [1, 2] {
        let publish = format!("delivery groups={groups} every=0ms\nat 1s input p0 publish");
        let said = headline(&format!("{publish} poison"));
        starts(&said, "1 message was left unprocessed in the dead-letter queue");
        assert!(!headline(&publish).contains("dead-letter"));
    }
}

#[test]
fn the_loss_of_a_commit_needs_no_election_to_break_a_property() {
    for (pattern, property) in [
        ("raft nodes=3", "leader-completeness"),
        ("raft nodes=3 snapshot_every=1 fsync=5ms", "leader-completeness"),
        ("multi-paxos servers=3", "one-command"),
    ] {
        let down =
            format!("{pattern} request_every=0ms\nat 1s input c0 put x=1\nat 2s crash n0 n1 n2");
        for (wiped, is_lost) in [("c0", false), ("n0 n1", false), ("n0 n1 n2", true)] {
            let lines = format!("{down}\nat 2s wipe {wiped}");
            assert_eq!(is_broken(property, &lines), is_lost, "{lines}");
        }
    }
}

#[test]
fn a_write_that_no_replica_will_send_breaks_convergence() {
    for (fault, with_anti_entropy, without_anti_entropy) in [
        ("0.5s cut n0-n2", false, true),
        ("0.5s pause n2", false, false),
        ("0.5s clog n2", false, false),
        ("1.1s pause n0", false, false),
        ("1.1s crash n0", false, true),
        ("1.1s wipe n0", true, true),
        ("1.201s wipe n0", false, true),
        ("2s crash n0 n1 n2", false, false),
        ("2s wipe n0 n1 n2", true, true),
    ] {
        for (without, is_lost) in
            [("", with_anti_entropy), ("without anti-entropy\n", without_anti_entropy)]
        {
            let lines = format!(
                "eventual write_every=0ms publish_delay=200ms\n{without}at 1s input n0 like\nat {fault}"
            );
            assert_eq!(is_broken("converges", &lines), is_lost, "{lines}");
        }
    }
}

#[test]
fn a_shard_behind_an_outdated_hub_is_a_known_limitation() {
    // The log of x1 falls behind, and then the others reach only x1.
    let hub = "at 0s cut x1-x0 x1-x2 x1-x3 x1-x4\nat 1s heal\nat 1s crash x0\nat 1s cut x2-x3 x2-x4 x3-x4";
    for (faults, expected) in
        [(hub, Limitation), ("at 1s crash x0 x1 x2", Pending), ("at 1s crash x0", Holds)]
    {
        let inputs = "at 2s input c0 get a\nat 2s input k0 move a to y";
        let sim = run(&format!(
            "pattern raft-kv-shards servers=5 every=0ms\n{faults}\n{inputs}\nuntil 30s"
        ));
        for property in ["answered", "moves-end"] {
            assert_eq!(assessment(sim.as_ref(), property).result, expected, "{property}: {faults}");
        }
    }
}

#[test]
fn a_quorum_register_needs_no_more_than_a_hub() {
    let hub = "at 1s crash n3 n4\nat 1s cut n1-n2\nat 2s input c0 put x=1";
    let sim = run(&format!("pattern cap nodes=5 every=0ms\n{hub}\nuntil 10s"));
    assert_eq!(assessment(sim.as_ref(), "majority-serves").result, Holds);
}

#[test]
fn a_replica_has_a_backlog_while_it_is_cut_off() {
    for (faults, lags) in [
        ("", false),
        ("at 2s cut n0-n1", true),
        ("at 2s cut n0-n1\nat 10s heal", false),
        ("at 2s cut n0-n1 n0-n2\nat 5s crash n0\nat 8s heal\nat 9s restart n0", false),
    ] {
        let said = headline(&format!("replication mode=async replicas=2\n{faults}"));
        assert_eq!(said.contains("n1 lags by"), lags, "{said}");
    }
}

#[test]
fn orders_and_pages_are_called_requests() {
    let said = headline("circuit-breaker fallback=no\nat 1s input d0 fail");
    assert!(said.contains("requests failed") && !said.contains("write"), "{said}");
}

#[test]
fn a_percentile_says_when_it_leaves_out_overdue_requests() {
    for (fault, caveat) in [("", ""), ("at 2s crash a0 a1", " (completed only)")] {
        let sides = ["", fault].map(|fault| {
            let sim = run(&format!("pattern strong\n{fault}\nuntil 8s"));
            let mut measured = RunStatistics::default();
            measured.extend(sim.as_ref());
            (sim.frame(), measured, sim)
        });
        let rows = statistics(
            sides.each_ref().map(|(frame, measured, sim)| (sim.as_ref(), frame, measured)),
        );

        let key = "Time of a transfer, p99";
        let row = rows.iter().find(|row| row.name.key == key).expect("the key stays");
        assert_eq!(row.name.title, format!("{key}{caveat}"));
    }
}

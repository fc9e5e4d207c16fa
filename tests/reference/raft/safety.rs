//! Raft under random faults: with all its safeguards, no property is violated, and it works again
//! when the faults end. Without any one of them, the safeguard's property is violated.

use std::collections::BTreeMap;
use std::hash::Hash;

use crate::common::{self, finished, pattern, seeds};
use crate::{assert_holds_under_faults, random_search};
use consensus::raft::Raft;
use consensus::raft::properties::Audit;
use kernel::digest::Digest;
use kernel::history::{Call, Key, Outcome};
use pattern::Pattern;
use pattern::declare::Check;
use run::entry::configure;
use run::{Run, Sim};

/// Two clients, so that sessions interleave.
const FIVE: &str = "pattern raft clients=2 request_every=100ms";
/// The smallest cluster and few commands: the rarer violations need pauses between commands.
const THREE: &str = "pattern raft nodes=3";
/// Commands go directly to servers, some of which are leaders and lose their role before the
/// commands are committed.
const DIRECT: &str = "pattern raft nodes=3 clients=0\nat 1s input n0 put x=1\n\
                      at 2s input n1 put x=2\nat 3s input n2 put x=3";
/// Servers use pre-votes.
const ASKING: &str = "pattern raft clients=2 request_every=100ms pre_vote=on";
/// Pre-votes, loyal followers, and leaders that check their quorum.
const COUNTING: &str = "pattern raft clients=2 request_every=100ms pre_vote=on check_quorum=on";
/// Logs are compacted as soon as possible.
const COMPACTING: &str = "pattern raft clients=2 request_every=60ms snapshot_every=2";
/// Leaders confirm their leadership before they answer reads.
const READING: &str = "pattern raft clients=3 request_every=60ms reads=read-index";
/// Leaders with a lease answer reads.
const LEASING: &str = "pattern raft clients=3 request_every=60ms reads=lease";
/// Membership changes: three of five, all, the other three, and so on.
const CHANGING: &str = "pattern raft clients=2 request_every=100ms voters=3\n\
                        at 0.6s input n0 reconfigure n0 n1 n2 n3 n4\n\
                        at 1.2s input n1 reconfigure n2 n3 n4\n\
                        at 1.8s input n3 reconfigure n0 n1 n2\n\
                        at 2.4s input n2 reconfigure n1\n\
                        at 3s input n1 reconfigure n1 n3 n4\n\
                        at 3.6s input n3 transfer n4\n\
                        at 4.2s input n4 reconfigure n0 n1 n2 n3 n4";

/// Weighted quorums: two servers and the leader, or the leader and the fastest one, can commit; an
/// election needs all but one.
const WEIGHING: &str = "pattern raft clients=2 request_every=100ms cabinet=1";
/// Election timeouts adapt to the network.
const TUNING: &str = "pattern raft clients=2 request_every=100ms pre_vote=on dynatune=on";

/// The same with all other options.
fn changing_with_everything() -> String {
    let more = "voters=3 pre_vote=on check_quorum=on snapshot_every=3 reads=read-index";
    CHANGING.replace("voters=3", more)
}

/// No seed violates a property of this cluster.
#[track_caller]
fn keeps_its_promises(cluster: &str) {
    assert_holds_under_faults(cluster, seeds(1_000));
}

#[test]
fn no_seed_violates_a_property_with_all_safeguards() {
    [FIVE, THREE, DIRECT].into_iter().for_each(keeps_its_promises);
}

#[test]
fn no_seed_violates_a_property_with_an_option_or_with_all() {
    [ASKING, COUNTING, COMPACTING, READING, CHANGING, TUNING]
        .into_iter()
        .for_each(keeps_its_promises);
    keeps_its_promises(&changing_with_everything());
}

/// Crashes then lose unsynced entries and tear the last one, and disks stall.
#[test]
fn no_seed_violates_a_property_with_slow_disks() {
    keeps_its_promises(&format!("{COMPACTING} nodes=3 fsync=40ms"));
    keeps_its_promises(&changing_with_everything().replace("voters=3", "voters=3 fsync=20ms"));
}

#[test]
fn no_seed_violates_a_property_with_weighted_quorums() {
    let seven = WEIGHING.replace("cabinet=1", "nodes=7 cabinet=2 voters=5");
    let seven = format!("{seven}\nat 1s input n0 reconfigure n0 n1 n2 n3 n4 n5 n6");
    [WEIGHING, &seven].into_iter().for_each(keeps_its_promises);
}

/// The membership does change in these runs.
#[test]
fn members_come_and_go_under_faults_too() {
    let mut changed = 0;
    let search = random_search(CHANGING, 50);
    for scenario in (0..50).map(|seed| search.scenario(seed)) {
        let mut sim = finished(&scenario);
        let lines = sim.lines(0..sim.position());
        changed += lines.iter().filter(|it| it.to_string().contains("puts members")).count();
    }
    assert!(changed > 50 * 3, "only {changed} entries of 50 runs change the members");
}

#[test]
fn a_removed_leader_that_is_added_again_does_not_follow_itself() {
    let mut sim = common::run(
        "pattern raft clients=0 request_every=0ms pre_vote=on\nseed 4\nat 0s cut n2>n1 n3>n1\n\
         at 1s input n1 reconfigure n2 n3 n4\nat 1.2s heal n3>n1\nat 1.2s input n1 transfer n2\n\
         at 1.3s input n3 reconfigure n0 n1 n2\nat 1.4s input n1 put x=1\nuntil 1.4s",
    );
    let lines: Vec<String> = sim.lines(0..sim.position()).iter().map(ToString::to_string).collect();
    assert!(lines.iter().any(|it| it.contains("hands over to n2")));
    assert!(!lines.iter().any(|it| it.contains("n1 → n1") || it.contains("invariant")));
}

/// A lease only needs clocks that drift by no more than `max_drift`.
#[test]
fn no_seed_makes_a_lease_stale() {
    let changing =
        CHANGING.replace("voters=3", "pre_vote=on snapshot_every=3 voters=3 reads=lease");
    [LEASING, &changing].into_iter().for_each(keeps_its_promises);
}

#[track_caller]
fn assert_found(cluster: &str, safeguard: &str, property: &str, seeds: u64) {
    let mut search = random_search(&format!("{cluster}\nwithout {safeguard}"), seeds);
    let hit = search.find(|trial| trial.found.iter().any(|found| found.property == property));
    let hit = hit.unwrap_or_else(|| panic!("{property} holds without {safeguard}"));
    println!("without {safeguard}, {property} breaks at seed {}", hit.seed);
}

/// Without a safeguard, its property is violated within this many seeds. The numbers are from
/// counting: two votes or two quorums in one term occur in every few runs. The situation of Figure
/// 8 occurs in about one of a thousand: two leaders in turn reach too few servers each, and the
/// first is elected again, without a new command in between.
#[test]
fn without_a_safeguard_its_property_is_violated() {
    for (safeguard, cluster, seeds) in [
        ("majority", FIVE, 20),
        ("durable-vote", FIVE, 200),
        ("up-to-date-check", FIVE, 20),
        ("log-matching", FIVE, 20),
        ("current-term-commit", THREE, 6_000),
        ("pre-vote", ASKING, 20),
        ("joint-consensus", CHANGING, 1_000),
        ("read-index", FIVE, 1_000),
        ("read-index", READING, 1_000),
        ("read-index", LEASING, 1_000),
    ] {
        let guard = (pattern("raft").safeguards)().into_iter().find(|guard| guard.id == safeguard);
        let breaks = guard.expect("the safeguard is declared").breaks;
        assert_found(cluster, safeguard, breaks, seeds);
    }
}

/// Compaction does not hide violations from the checks: without a safeguard, there are as many as
/// before.
#[test]
fn snapshots_hide_no_violation() {
    for (safeguard, breaks) in [
        ("majority", "leader-completeness"),
        ("up-to-date-check", "leader-completeness"),
        ("up-to-date-check", "state-machine-safety"),
        ("log-matching", "state-machine-safety"),
        ("log-matching", "log-matching"),
    ] {
        assert_found(COMPACTING, safeguard, breaks, 200);
    }
}

/// When the faults are over, new commands are answered. An election takes at most 300 ms of waiting
/// and two round trips, and with these delays about one in twenty is split. Another property says
/// that all earlier requests are answered.
#[test]
fn when_the_faults_end_new_commands_are_answered() {
    let search = random_search(&format!("{FIVE}\nat 5.1s input c0 put q=7"), 1);
    for scenario in (0..seeds(500)).map(|seed| search.scenario(seed)) {
        let sim = finished(&scenario);
        let history = sim.history();
        let new = history.iter().find(|it| it.call == Call::Write(Key(b'q'), 7));
        let answer = new.and_then(|it| it.answer.clone()).map(|(_, outcome)| outcome);
        assert_eq!(answer, Some(Outcome::Done(None)), "{scenario}");
    }
}

/// A fingerprint is of all that the checks look at: while that of a server stays the same, they find
/// nothing, and have nothing new to remember.
#[test]
fn a_server_with_the_same_fingerprint_needs_no_check() {
    let memory = |audit: &Audit| {
        let mut digest = Digest::EMPTY;
        audit.hash(&mut digest);
        digest
    };
    for cluster in [FIVE, COUNTING, &changing_with_everything()] {
        let search = random_search(cluster, 1);
        for scenario in (0..seeds(20)).map(|seed| search.scenario(seed)) {
            let raft: Raft = configure(&scenario.setup).expect("the parameters are valid");
            let mut run = Run::start(raft, &scenario.setup).expect("the actions are valid");
            let (mut audit, mut known, mut same) = (Audit::default(), BTreeMap::new(), 0);
            while run.now() < scenario.until && run.step() {
                let id = run.records().last().expect("every step has a record").node;
                let cluster = run.cluster::<Raft>().expect("it is Raft");
                let Some(node) = cluster.node(id) else { continue };
                let (now, before) = (raft.fingerprint(node, cluster.disk(id)), memory(&audit));
                let mut verdict = Ok(());
                for (property, scope) in Raft::PROPERTIES.iter().zip(Raft::SCOPES) {
                    if let (Check::Always(check), None) =
                        (&property.check, scope.inapplicable(&raft))
                    {
                        verdict = verdict.and(check(&raft, &mut audit, &cluster, id));
                    }
                }
                // A step can have several events, of which this audit sees the last: other verdicts mean nothing.
                if known.insert(id, now) == Some(now) {
                    assert_eq!(verdict, Ok(()), "{scenario}");
                    assert_eq!(memory(&audit), before, "{} at {}\n{scenario}", id.0, run.now());
                    same += 1;
                }
            }
            assert!(same > 500, "only {same} events leave a fingerprint as it was");
        }
    }
}

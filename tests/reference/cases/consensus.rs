//! Raft, and the services that replicate their logs with it: ZooKeeper, etcd and the groups of shards.

use crate::common::{assessment, pattern, result, run, seeds};
use crate::random_search;
use kernel::ids::NodeId;
use run::Sim;
use run::assessment::PropertyResult::{self, Holds, Limitation, NotExercised, Pending, Stuck};

/// The times of the events whose text has all these parts, in milliseconds.
fn times(sim: &mut dyn Sim, parts: &[&str]) -> Vec<u64> {
    let lines = sim.lines(0..sim.position());
    let matches = |text: String| parts.iter().all(|part| text.contains(part));
    lines.iter().filter(|it| matches(it.to_string())).map(|it| it.at.0 / 1_000).collect()
}

fn field(sim: &dyn Sim, node: u16, name: &str) -> String {
    let fields = sim.node(NodeId(node)).view.fields;
    fields.into_iter().find(|it| it.name == name).expect("it is shown").value
}

const ELECTIONS: [&str; 2] = ["etcd-election", "zookeeper-election"];

/// With election timeouts of one to two seconds, a real etcd needs 2.2 to 2.7 s.
#[test]
fn a_leading_server_that_hears_nobody_is_replaced_about_as_fast_as_in_etcd() {
    let took = |seed: u64| {
        let at = 5_000 + seed * 37;
        let mut sim = run(&format!(
            "pattern etcd-election heartbeat=500ms ttl=15s\nseed {seed}\n\
             at {at}ms cut s1>s0 s2>s0\nuntil 45s"
        ));
        assert_eq!(assessment(sim.as_ref(), "leader-found").result, Holds);
        assert_eq!(times(sim.as_mut(), &["s0", "Leader → Follower"]).len(), 1);
        times(sim.as_mut(), &["Candidate → Leader"])[1] - at
    };
    let mut all: Vec<u64> = (0..15).map(took).collect();
    all.sort();
    assert!((2_200..3_000).contains(&all[7]), "{all:?}");
}

#[test]
fn a_server_that_hears_nobody_deposes_no_leader() {
    for pattern in ELECTIONS {
        let mut sim =
            run(&format!("pattern {pattern}\nat 2s cut s0>s2 s1>s2\nat 15s heal\nuntil 20s"));
        assert_eq!(times(sim.as_mut(), &["Leader →"]), [0; 0], "{pattern}");
    }
}

#[test]
fn candidates_get_away_from_a_server_that_is_deaf_mute_or_cut_off() {
    let cuts = [
        "s1>s0 s2>s0",
        "s0>s1 s0>s2",
        "s0-s1 s0-s2",
        // The server keeps leading the others.
        "c1>s0 c2>s0",
        "s0>c1 s0>c2",
        "s0-c1 s0-c2 s0-s1",
    ];
    for (pattern, cut) in ELECTIONS.into_iter().flat_map(|it| cuts.map(|cut| (it, cut))) {
        for seed in 0..seeds(12) {
            let text = format!(
                "pattern {pattern}\nseed {seed}\nat 2s cut {cut}\nat 2s crash c0\nuntil 20s"
            );
            let mut sim = run(&text);
            assert_eq!(assessment(sim.as_ref(), "leader-found").result, Holds, "{text}");
            let last = times(sim.as_mut(), &["→ Joining"]).pop();
            assert!(last.is_none_or(|at| at < 8_000), "sessions keep ending: {text}");
        }
    }
}

#[test]
fn clients_of_shards_get_away_from_a_server_that_is_deaf_mute_or_cut_off() {
    let cuts = [
        "x1>x0 x2>x0",
        "x0>x1 x0>x2",
        "c0>x0 c1>x0 k0>x0",
        "x0>c0 x0>c1 x0>k0",
        "x0-c0 x0-k0 x0-x1",
    ];
    for cut in cuts {
        let sim = run(&format!(
            "pattern raft-kv-shards\nat 1s cut {cut}\nat 3s input k0 move a to y\n\
             at 3s input k0 move b to x\nuntil 15s"
        ));
        assert!(sim.assess().iter().all(|it| it.result == Holds), "{cut}: {:?}", sim.assess());
    }
}

#[test]
fn an_election_that_had_a_leader_once_is_stuck_without_one() {
    let sim = run("pattern etcd-election\nwithout keep-alive\nuntil 120s");
    assert_eq!(assessment(sim.as_ref(), "leader-found").result, Stuck);
    assert!(field(sim.as_ref(), 3, "leases") == "1");
}

#[test]
fn the_leader_notices_the_crash_of_a_server_only_if_the_failover_is_long_for_its_session() {
    let notices = |timeout: &str, seed: u64| {
        let mut sim = run(&format!(
            "pattern zookeeper-election session_timeout={timeout}\nseed {seed}\n\
             at {}ms crash s0\nuntil 10s",
            3_000 + seed * 23
        ));
        assert_eq!(assessment(sim.as_ref(), "leader-found").result, Holds);
        !times(sim.as_mut(), &["c0", "Leader → Joining"]).is_empty()
    };
    let count = |timeout| (1..=60).filter(|seed| notices(timeout, *seed)).count();
    assert!((1..12).contains(&count("3s")), "{} of 60", count("3s"));
    assert_eq!(count("6s"), 0);
}

#[test]
fn a_server_that_is_added_again_gets_the_whole_log() {
    let mut sim =
        run("pattern raft nodes=3 pre_vote=on\nat 0.05s input n0 timeout\nat 2s wipe n2\n\
         at 2.1s input n0 reconfigure n0 n1\nat 3s input n0 reconfigure n0 n1 n2\n\
         at 3.1s restart n2\nat 10s crash n1\nuntil 15s");
    let admitted = times(sim.as_mut(), &["puts members n0 n1 and n0 n1 n2"]);
    assert!(matches!(admitted[..], [3_100..3_500]), "{admitted:?}");
    // Without n1, nothing is committed that n2 does not have.
    let applied: u32 = field(sim.as_ref(), 2, "lastApplied").parse().expect("a number");
    assert!(applied > 35, "{applied}");
}

#[test]
fn raft_loses_committed_entries_with_all_its_disks() {
    let lines =
        "pattern raft nodes=3\nseed 1\nat 1s wipe n0 n1 n2\nat 1.1s restart n0 n1 n2\nuntil 4s";
    assert_eq!(result(lines, "state-machine-safety"), PropertyResult::OutsideFaultModel);
}

#[test]
fn raft_runs_with_more_voters_or_a_larger_cabinet_than_fit() {
    let cases = [
        ("voters=9", "voters=5", "voters=9 runs as voters=5"),
        ("cabinet=4", "cabinet=2", "cabinet=4 runs as cabinet=2"),
        ("voters=3 cabinet=2", "voters=3 cabinet=1", "cabinet=2 runs as cabinet=1"),
    ];
    for (written, meant, remark) in cases {
        let [written, meant] =
            [written, meant].map(|it| run(&format!("pattern raft {it}\nuntil 2s")));
        assert!(matches!(written.remarks(), [it] if it.starts_with(remark)), "{remark}");
        assert!(meant.remarks().is_empty());
        assert_eq!(written.digest(), meant.digest());
    }
}

#[test]
fn a_client_of_raft_gets_past_a_minority_that_sends_it_back_to_its_old_leader() {
    let lines = "pattern raft\nat 0.05s input n0 timeout
at 1s cut n0-n2 n0-n3 n0-n4 n1-n2 n1-n3 n1-n4\nuntil 10s";
    assert_eq!(result(lines, "commands-answered"), Holds);
}

#[test]
fn only_raft_with_pre_vote_and_check_quorum_promises_to_replace_a_deaf_leader() {
    let after = |options: &str, fault: &str| {
        let sim = run(&format!(
            "pattern raft nodes=3 {options}\nat 0.05s input n0 timeout\nat 1s {fault}\nuntil 10s"
        ));
        ["leader-elected", "commands-answered"].map(|id| assessment(sim.as_ref(), id).result)
    };
    for fault in ["crash n0", "pause n0", "cut n0>n1 n0>n2", "cut n0-n1 n0-n2"] {
        assert_eq!(after("", fault), [Holds; 2], "{fault}");
    }
    let deaf = "cut n1>n0 n2>n0";
    assert_eq!(after("", deaf), [Limitation; 2]);
    assert_eq!(after("pre_vote=on", deaf), [Limitation; 2]);
    assert_eq!(after("pre_vote=on check_quorum=on", deaf), [Holds; 2]);
    // The paper's clients talk only to the leader.
    assert_eq!(after("pre_vote=on check_quorum=on", "cut c0-n0"), [Holds, Limitation]);
    assert_eq!(after("", "crash n0 n1"), [Pending; 2]);
}

#[test]
fn a_clock_that_is_set_back_does_not_extend_a_lease() {
    let sim =
        run("pattern raft nodes=3 request_every=0ms reads=lease\nat 0.05s input n0 timeout\n\
         at 0.3s input c0 put x=1\nat 2s partition n0 c0 | n1 n2\nat 2s clock n0 offset=-1500ms\n\
         at 3s input n1 put x=2\nat 3.3s input c0 get x\nat 4s heal\nuntil 6s");
    assert_eq!(assessment(sim.as_ref(), "linearizable").result, Holds);
}

#[test]
fn most_trials_of_a_search_exercise_every_property_of_raft() {
    let trial = pattern("raft").info.trial;
    for (options, least) in [("", 20), (" pre_vote=on", 15)] {
        let search = random_search(&format!("{trial}{options}"), 0);
        let exercises_all = |seed: &u64| {
            let sim = run(&search.scenario(*seed).to_text());
            sim.assess().iter().all(|it| it.result != NotExercised)
        };
        let count = (0..40).filter(exercises_all).count();
        assert!(count > least, "{count} of 40 with “{options}”");
    }
}

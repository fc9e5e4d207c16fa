//! Deletes, repair and staleness of quorums, the modes of CAP, and the other options of the patterns of consistency.

use crate::common::{assessment, result, run, scenario, seeds};
use crate::random_search;
use kernel::history::Outcome;
use run::Sim;
use run::assessment::PropertyResult::{
    Holds, Limitation, NotApplicable, OutsideFaultModel, Violated,
};
use view::figure::{describe, draw};

/// What the nodes with these names store.
fn stored(sim: &dyn Sim, names: &[&str]) -> Vec<String> {
    let nodes = names.iter().map(|name| sim.node(sim.names().find(name).expect("it exists")));
    let fields = nodes.flat_map(|node| node.view.fields);
    fields.filter(|it| it.name == "stores").map(|it| it.value).collect()
}

fn last_outcome(sim: &dyn Sim) -> Outcome {
    sim.history().last().and_then(|it| it.answer.clone()).expect("it has a response").1
}

#[test]
fn no_fault_brings_a_deleted_value_back() {
    for options in ["", "quorums=sloppy", "read_repair=blocking", "read_quorum=1 write_quorum=3"] {
        let mut lines = format!(
            "pattern quorum {options} request_every=0ms repair_every=150ms gc_grace=400ms\n"
        );
        for round in 0..4 {
            let (at, client) = (1_000 * round, round % 2);
            lines += &format!("at {at}ms input c0 put x={}\n", round + 1);
            lines += &format!("at {}ms input c{client} get x\n", at + 100);
            lines += &format!("at {}ms input c{client} delete x\n", at + 200);
        }
        let search = random_search(&format!("{lines}until 6s"), 0);
        let mut exercised = 0;
        for seed in 0..seeds(200) {
            let trial = search.scenario(seed);
            let sim = run(&trial.to_text());
            assert!(sim.assess().iter().all(|it| it.result != Violated), "{trial}");
            exercised += u64::from(assessment(sim.as_ref(), "stays-deleted").result == Holds);
        }
        assert!(exercised * 2 > seeds(200), "{options}: {exercised}");
    }
}

#[test]
fn repair_does_not_pass_a_tombstone_back_and_forth() {
    for (without, seed) in ["", "without grace-period\n"].into_iter().cycle().zip(0..seeds(80)) {
        let sim = run(&format!(
            "pattern quorum request_every=0ms repair_every=50ms gc_grace=1s\n{without}seed {seed}\n\
             at 0.1s input c0 put x=1\nat 0.2s input c0 delete x\nuntil 2s"
        ));
        assert_eq!(stored(sim.as_ref(), &["n0", "n1", "n2"]), [""; 0], "{without}seed {seed}");
    }
}

#[test]
fn a_hint_on_a_node_that_is_down_keeps_the_tombstone() {
    // n3 is no replica of x, and holds x=1 for n2.
    let lines = |without| {
        format!(
            "pattern quorum clients=4 request_every=0ms gc_grace=1s\n{without}at 0s cut n3-n2\n\
             at 0.1s input c3 put x=1\nat 0.3s crash n3\nat 0.3s heal\nat 0.4s input c0 get x\n\
             at 0.6s input c0 delete x\nat 3s restart n3\nuntil 6s"
        )
    };
    assert_eq!(result(&lines(""), "stays-deleted"), Holds);
    assert_eq!(result(&lines("without grace-period\n"), "stays-deleted"), Violated);
}

#[test]
fn a_write_that_is_delayed_beyond_the_grace_period_is_outside_the_fault_model() {
    let sim = run("pattern quorum request_every=0ms gc_grace=1s
at 0s link n0>n2 latency=3s
at 0.1s input c0 put x=1
at 0.2s link n0>n2 latency=10ms
at 0.3s input c0 delete x
until 4s");
    assert_eq!(assessment(sim.as_ref(), "stays-deleted").result, OutsideFaultModel);
}

#[test]
fn a_delete_spares_a_write_that_its_client_has_not_seen() {
    let sim = run("pattern quorum request_every=0ms gc_grace=1s
at 0.1s input c0 put x=1
at 0.3s input c1 put x=2
at 0.5s input c0 delete x
at 0.7s input c1 get x
until 3s");
    assert_eq!(last_outcome(sim.as_ref()), Outcome::Done(Some(2)));
    assert_eq!(stored(sim.as_ref(), &["n0", "n1", "n2"]), ["x=2"; 3]);
}

#[test]
fn anti_entropy_refills_a_lost_disk_with_the_keys_of_its_node() {
    let sim = run("pattern quorum request_every=0ms repair_every=200ms
at 0.1s input c0 put x=1
at 0.1s input c0 put y=2
at 0.1s input c0 put z=3
at 1s wipe n1
at 1.1s restart n1
until 3s");
    assert_eq!(stored(sim.as_ref(), &["n1"]), ["x=1", "y=2"]);
}

#[test]
fn the_chart_of_staleness_falls_where_the_write_arrives() {
    // A read that starts 50 ms after the acknowledgement gets to n1 together with the write.
    let probe = scenario(
        "pattern quorum nodes=2 replicas=2 read_quorum=1 write_quorum=1 request_every=200ms workload=probe
network latency=1ms
at 0s link n0>n1 latency=52ms
until 8s",
    );
    let mut sim = probe.start().expect("it starts");
    sim.illustrate().and_then(|()| sim.seek(probe.until)).expect("it ends");
    let items = draw(&sim.figure().expect("it has a figure"), &sim.frame(), (480.0, 480.0));
    let shares: Vec<Option<bool>> = describe(&items)
        .filter(|it| it.contains("ms to "))
        .filter_map(|it| it.split_once(": ")?.1.split_once(" of "))
        .map(|(stale, all)| (stale == all || stale == "0").then_some(stale == all))
        .collect();
    assert_eq!(shares, [[Some(true); 5], [Some(false); 5]].concat());
}

#[test]
fn each_mode_of_cap_gives_up_one_thing_and_violates_nothing() {
    let ids = ["linearizable", "available", "ap-linearizable", "always-serves"];
    for (mode, expected) in [
        ("cp", [Holds, Limitation, NotApplicable, NotApplicable]),
        ("ap", [NotApplicable, NotApplicable, Limitation, Holds]),
    ] {
        let sim = run(&format!(
            "pattern cap every=0ms mode={mode}\nat 0.1s partition n0 n1 c0 | n2 c1\n\
             at 0.2s input c0 put x=1\nat 0.5s input c0 get x\nat 0.6s input c1 get x\nuntil 2s"
        ));
        assert_eq!(ids.map(|id| assessment(sim.as_ref(), id).result), expected, "{mode}");
    }
}

#[test]
fn a_cache_hides_the_writes_of_others_until_it_expires() {
    for (at, expected) in [(599, vec![1]), (601, vec![1, 2])] {
        let sim = run(&format!(
            "pattern session mechanism=cache request_every=0ms cache_ttl=600s\nwithout merged-cache\n\
             at 0.2s input c0 append 1 to t\nat 1s input c1 append 2 to t\n\
             at {at}s input c0 get t\nuntil 602s"
        ));
        assert_eq!(last_outcome(sim.as_ref()), Outcome::Listed(expected));
    }
}

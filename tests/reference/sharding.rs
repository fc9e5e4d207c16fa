//! Sharding: with every strategy, all properties hold while the membership changes under faults;
//! moves hardly delay clients; and the load of a shard follows its keys.

use crate::assert_holds_under_faults;
use crate::common::{self, finished, seeds};
use kernel::ids::NodeId;
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use run::Sim;
use scenario::Scenario;

fn story(title: &str) -> Scenario {
    common::story("sharding", title)
}

fn node(sim: &dyn Sim, name: &str) -> NodeId {
    sim.names().find(name).expect("there is such a node")
}

#[test]
fn no_strategy_violates_properties_while_shards_change_under_faults() {
    for strategy in ["ring", "modulo", "jump", "range", "directory"] {
        let lines = format!(
            "faultline 1\npattern sharding strategy={strategy} request_every=50ms\n\
             at 0.5s input k0 add s4\nat 1.5s input k0 remove s0\nat 2.5s input k0 remove s2\n\
             at 3.5s input k0 add s0\nuntil 10s"
        );
        assert_holds_under_faults(&lines, seeds(60));
    }
}

/// The duration of each operation in the history.
fn latencies(sim: &dyn Sim) -> Vec<Duration> {
    let at = |record: kernel::ids::RecordId| sim.records()[record.index()].at;
    let answered = sim.history().iter().filter_map(|it| Some((it.invoked, it.answer.as_ref()?.0)));
    answered.map(|(from, to)| at(to).since(at(from))).collect()
}

/// Four messages of 10 to 20 ms, and a longer way for a request that reaches the wrong shard or
/// waits for a key.
#[test]
fn clients_go_on_while_keys_move() {
    let sim = finished(&story("Hash ring"));
    let latencies = latencies(sim.as_ref());
    let longest = latencies.iter().max().expect("clients ask");
    assert!(latencies.len() > 25 && *longest < Duration::millis(200), "{longest}");
}

#[test]
fn a_scan_takes_as_long_as_the_slowest_shard() {
    let sim = finished(&story("Scatter-gather"));
    let ended = |name| {
        let client = node(sim.as_ref(), name);
        let moves = sim.records().iter().filter(|it| matches!(it.what, EventKind::Moved { .. }));
        moves.filter(|it| it.node == client).map(|it| it.at).next_back().expect("it was answered")
    };
    assert!(ended("c1") < Time(300_000), "{}", ended("c1"));
    assert!(ended("c0") > Time(600_000), "{}", ended("c0"));
}

/// The share of the requests that each shard gets, in per cent.
fn load(sim: &dyn Sim, from: Time) -> Vec<usize> {
    let request = 0;
    let shards = ["s0", "s1", "s2", "s3", "s4"].map(|name| node(sim, name));
    let got = |shard: &NodeId| {
        let delivered = |what| matches!(what, EventKind::Delivered { kind, .. } if kind == request);
        let records = sim.records().iter().filter(|it| it.at >= from && it.node == *shard);
        records.filter(|it| delivered(it.what)).count()
    };
    let counts: Vec<usize> = shards.iter().map(got).collect();
    let all: usize = counts.iter().sum();
    assert!(all > 25, "{counts:?}");
    counts.iter().map(|count| count * 100 / all).collect()
}

#[test]
fn a_hot_range_stays_hot_and_a_directory_spreads_it() {
    let range = load(finished(&story("Hot shard")).as_ref(), Time(2_200_000));
    assert!(range[0] > 70 && range[4] < 15, "{range:?}");
    let directory = load(finished(&story("Directory")).as_ref(), Time(2_200_000));
    assert!(directory.iter().all(|share| *share < 50), "{directory:?}");
}

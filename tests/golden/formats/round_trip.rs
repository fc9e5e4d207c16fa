//! The OpenTelemetry traces of a design import back as the same blocks, with their replicas and the rate of requests.

use std::collections::{BTreeMap, BTreeSet};

use catalogue::ALL;
use import::import;
use kernel::time::Time;
use pattern::architecture::Kind;
use scenario::Scenario;

use super::played::Played;
use crate::common::{run_to, scenario, stories};

const SHOP: &str = "faultline 3
pattern design
load users open 20/s
  do web.checkout
service web replicas=3
  on checkout: work 5ms; stock.reserve & price.quote; pay.call; write orders; events.placed
service stock replicas=2 max-replicas=6
  on reserve: work 10ms; read items
service price replicas=3 leader=2s
  on quote: work 8ms
external pay latency=80ms~ errors=5%
store orders write=5ms
store items read=2ms
broker events
service mail
  on events.placed: work 30ms
until 10s
";

/// What a run shows of a design.
struct Summary {
    /// The keyword and the running nodes of each block, except for the loads.
    blocks: BTreeMap<String, (&'static str, usize)>,
    /// The blocks that have had no request.
    idle: BTreeSet<String>,
    requests_per_second: f64,
}

fn summary(played: &Played) -> Summary {
    let design = played.scenario.architecture().expect("a design");
    let start = run_to(&played.scenario, Time::ZERO);
    let (mut blocks, mut idle, mut requests) = (BTreeMap::new(), BTreeSet::new(), 0);
    let metrics = played.sim.statistics().into_iter().zip(start.statistics());
    for (block, (metrics, at_start)) in design.blocks.iter().zip(metrics) {
        if block.kind == Kind::Load {
            requests += metrics.requests;
            continue;
        }
        if metrics.requests == 0 {
            idle.insert(block.name.clone());
        }
        let running = at_start.nodes.iter().filter(|it| it.phase != Default::default()).count();
        // Traces do not say how a store is sharded.
        let shards = if block.kind == Kind::Store { block.shards.into() } else { 1 };
        blocks.insert(block.name.clone(), (metrics.kind, running / shards));
    }
    let requests_per_second = requests as f64 * 1e6 / played.sim.now().0 as f64;
    Summary { blocks, idle, requests_per_second }
}

/// Runs a design for 10 s without its faults, and returns what the import of its traces gets wrong.
fn differences(scenario: Scenario) -> Vec<String> {
    let text = scenario.to_text();
    let is_kept = |line: &&str| !line.starts_with("at ") && !line.starts_with("until ");
    let lines = text.lines().take_while(|it| !it.starts_with("branch ")).filter(is_kept);
    let mut played = Played::of(&(lines.collect::<Vec<_>>().join("\n") + "\nuntil 10s\n"));
    let imported = import(&played.export("otlp", Time::ZERO)).expect("a design").scenario;
    let (mut before, mut after) = (summary(&played), summary(&Played::of(&imported)));
    for blocks in [&mut before.blocks, &mut after.blocks] {
        blocks.retain(|name, _| !before.idle.contains(name));
    }
    let mut differences = Vec::new();
    if before.blocks != after.blocks {
        differences.push(format!("{:?}\nbecame {:?}\n{imported}", before.blocks, after.blocks));
    }
    let rates = [before, after].map(|it| it.requests_per_second);
    if !(0.8..1.25).contains(&(rates[1] / rates[0])) {
        differences.push(format!("{}: the rates are {rates:?}\n{imported}", scenario.title));
    }
    differences
}

#[track_caller]
fn assert_round_trips(scenarios: impl Iterator<Item = Scenario>) {
    let differences: Vec<String> = scenarios.flat_map(differences).collect();
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn every_kind_of_block_comes_back() {
    assert_round_trips([scenario(SHOP)].into_iter());
}

#[test]
fn awkward_names_come_back() {
    assert_round_trips([scenario(include_str!("awkward.faultline"))].into_iter());
}

#[test]
fn the_rate_of_sampled_requests_comes_back() {
    assert_round_trips([scenario(super::omissions::BUSY)].into_iter());
}

#[test]
fn the_designs_of_the_gallery_come_back() {
    let first = ALL.iter().map(|entry| stories(entry).remove(0));
    let designs: Vec<Scenario> = first.filter(|it| it.architecture().is_some()).collect();
    assert!(designs.len() > 10);
    assert_round_trips(designs.into_iter());
}

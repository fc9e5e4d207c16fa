//! Compares partitioning strategies by balance, by the keys that move, and by whether neighbouring keys stay together.
//!
//! A client reads every key before and after a change, and the shard that responds is the owner.

use super::experiment::{Experiment, Strategy, sent};
use super::{Measure, Value, columns};
use crate::measured::conclusion::Results;
use crate::measured::{ComparisonTable, Unit};
use kernel::ids::NodeId;
use kernel::record::{EventKind, Record};

const PATTERN: &str = "sharding";

pub const TABLE: ComparisonTable = ComparisonTable {
    id: "partitioning",
    name: "Partitioning strategies",
    summary: "The same 26 keys are read before and after shards join or leave. With so few keys, \
              the balance of a hash is largely chance. The directory starts as ranges.",
    columns: &columns::<{ MEASURES.len() * STRATEGIES.len() }>(MEASURES, STRATEGIES),
    has: |pattern| pattern.info.id == PATTERN,
    conclude,
};

const STRATEGIES: &[Strategy] = &[
    Strategy::new(PATTERN, "Hash mod N", "strategy=modulo"),
    Strategy::new(PATTERN, "Ring, 1 virtual node", "strategy=ring virtual_nodes=1"),
    Strategy::new(PATTERN, "Ring, 32 virtual nodes", "strategy=ring virtual_nodes=32"),
    Strategy::new(PATTERN, "Jump hash", "strategy=jump"),
    Strategy::new(PATTERN, "Ranges", "strategy=range"),
    Strategy::new(PATTERN, "Directory", "strategy=directory"),
];

const MEASURES: &[Measure] = &[
    Measure {
        name: "Join: keys moved",
        help: "All moves while one shard grows to eight, one at a time. Even shares need about 45: fewer leave new \
               shards underused",
        unit: Unit::Count,
        run: growth,
    },
    Measure {
        name: "Leave: keys moved",
        help: "The keys that change their shard when a random one of four leaves",
        unit: Unit::Count,
        run: |experiment| Ok(Some(leave(experiment)?.moved())),
    },
    Measure {
        name: "Leave: largest shard",
        help: "The keys on the fullest shard afterwards; 9 is an even split",
        unit: Unit::Count,
        run: |experiment| Ok(largest_share(&leave(experiment)?.after)),
    },
    Measure {
        name: "Adjacent keys on one shard",
        help: "Of 6 consecutive keys, the most on one of four shards. More suits range scans, but makes a hot spot of \
               sequential keys",
        unit: Unit::Count,
        run: adjacent,
    },
];

const SETTINGS: &str = "shards=4 spares=1 routers=1 clients=1 keys=26 request_every=0ms";
const KEYS: &str = "abcdefghijklmnopqrstuvwxyz";
const ADJACENT: usize = 6;

/// The shard of each key.
struct Owners {
    before: Vec<NodeId>,
    after: Vec<NodeId>,
}

impl Owners {
    fn moved(&self) -> u64 {
        self.before.iter().zip(&self.after).filter(|(old, new)| old != new).count() as u64
    }
}

/// Adds up seven joins. Every seed has the same keys and hashes, so a single join would be one small sample.
fn growth(experiment: &mut Experiment) -> Value {
    // There can only be two spares, so five of the shards leave first.
    experiment.set("shards=6 spares=2 routers=1 clients=1 keys=26 request_every=0ms")?;
    for shard in 1..6 {
        experiment.at(&[(5 - shard) * 100], &format!("input k0 remove s{shard}"))?;
    }
    for shard in 1..8 {
        experiment.at(&[shard * 1_000 + 700], &format!("input k0 add s{shard}"))?;
    }

    let times: Vec<u64> = (1..=8).map(|shards| shards * 1_000).collect();
    let before = read(experiment, KEYS, &times)?;
    let after = before[KEYS.len()..].to_vec();
    Ok(Some(Owners { before, after }.moved()))
}

fn leave(experiment: &mut Experiment) -> Result<Owners, String> {
    let shard = experiment.rng.below(4);
    experiment.set(SETTINGS)?;
    experiment.at(&[700], &format!("input k0 remove s{shard}"))?;
    let mut before = read(experiment, KEYS, &[0, 1_000])?;
    let after = before.split_off(KEYS.len());
    Ok(Owners { before, after })
}

fn adjacent(experiment: &mut Experiment) -> Value {
    experiment.set(SETTINGS)?;
    let first = experiment.rng.below((KEYS.len() - ADJACENT + 1) as u64) as usize;
    Ok(largest_share(&read(experiment, &KEYS[first..first + ADJACENT], &[0])?))
}

/// Reads the keys one after the other from each of these times on, and returns the shards that respond.
fn read(experiment: &mut Experiment, keys: &str, times: &[u64]) -> Result<Vec<NodeId>, String> {
    for key in keys.chars() {
        experiment.at(times, &format!("input c0 get {key}"))?;
    }
    let sim = experiment.run(times[times.len() - 1] + 700)?;

    let router = sim.names().find("r0");
    let is_from_shard =
        |record: &&Record| matches!(record.what, EventKind::Sent { to, .. } if Some(to) == router);
    let responses = sent(&*sim, "Response")?;
    let shards: Vec<NodeId> =
        responses.iter().filter(is_from_shard).map(|record| record.node).collect();
    if shards.len() != keys.len() * times.len() {
        return Err("Not every read has exactly one response".into());
    }
    Ok(shards)
}

fn largest_share(owners: &[NodeId]) -> Option<u64> {
    owners.iter().map(|shard| owners.iter().filter(|other| *other == shard).count() as u64).max()
}

fn conclude(results: &Results) -> String {
    format!(
        "On the way to eight shards, the moves range {}. After one of four leaves, the largest holds {}.",
        results.spread_of("Join: keys moved"),
        results.spread_of("Leave: largest shard"),
    )
}

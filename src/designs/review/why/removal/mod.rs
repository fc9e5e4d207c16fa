//! How to take a suspected cause out of a design, for a run without it. These changes are experiments, not advice.
//!
//! `load` has those for the evidence about time and capacity, `state` those for effects and data, and `flaws` those for
//! what a design lacks. None removes the fault, which would confirm any suspect.
//!
//! | the suspect | the run has |
//! |---|---|
//! | retries, a timeout, a limit, a lagging replica | another setting |
//! | a full pool; slow work | ten times the pool, and at least 1,000; work that takes no time |
//! | a timeout below the present latency | four times that timeout |
//! | a hot key | keys that are spread evenly |
//! | many calls for one request | only the first of them |
//! | a lock that is held or awaited | no transactions and locks at its holder |
//! | a race; an early invalidation | one transaction; another invalidation after the write |
//! | a step `fail`, `reject` or `crash`, also if it ends an operation halfway | no such step |
//! | a single node, one zone, a failover | a replica that takes over immediately |
//! | too few replicas, a flushed cache | enough workers for the load that results |

mod flaws;
mod load;
mod state;

use language::edit::Alteration;
use language::keys::{self, key_name};
use language::model::Instruction;
use language::quantity::Keys;

use super::case::Case;
use super::evidence::{BlockId, Edge, Evidence, Finding, Flaw, Members};
use super::system::System;

/// A time that no run reaches.
const FOREVER: &str = "1h";
/// The shortest time.
const INSTANT: &str = "1us";

/// A change of a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Removal {
    /// Settings that a design could have, and that speak for themselves.
    Settings(Vec<Setting>),
    /// Settings that only stand for a premise.
    Supposing(Premise, Vec<Setting>),
    /// Altered steps of a block, which stand for a premise too.
    Altered(Premise, BlockId, Alteration),
    /// The work of a block, or of one of its operations, takes no time.
    Latency { block: BlockId, operation: Option<String> },
    /// A load sends nothing.
    Load(BlockId),
}

/// What an experiment supposes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Premise {
    AmplePool(Members),
    AmpleConnections(BlockId),
    AmpleMemory(BlockId),
    NoTimeout(Edge),
    NoWork(BlockId),
    SingleCall(Edge),
    SameRegion(Edge),
    EvenKeys,
    NoErrors(BlockId),
    /// A block lacks the steps with this keyword.
    NoStep(BlockId, &'static str),
    NoLocks(BlockId),
    /// A block accesses these stores in one transaction.
    Transaction(BlockId, [BlockId; 2]),
    /// The caller takes a replica out as soon as it fails.
    QuickEjection(Edge),
    NoEjection(Edge),
    Without(Flaw),
    /// The caller retries a slow or failed call at another replica.
    Bypass(Edge),
    /// The caller retries until the fault is over.
    Persistence(Edge),
    QuickRedelivery(Edge),
    AmpleConsumers(BlockId),
    /// The jobs that take most of a block's time have a queue and a worker to themselves.
    OwnQueue(BlockId),
    LongDrain(BlockId),
    NoProbe(BlockId),
    NoScaleIn(BlockId),
    OneRedelivery(Edge),
    NoEntries(BlockId),
    LastingEntries(BlockId),
    /// The caller invalidates the cache after its write.
    LateInvalidation(Edge),
    PrimaryReads(Edge),
    LastingLeases(BlockId),
}

/// A key with its new value. An empty one removes it, and `on` sets a flag.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Setting {
    pub owner: Owner,
    pub key: &'static str,
    pub value: String,
}

/// What has a setting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Owner {
    Block(BlockId),
    Edge(Edge),
    /// The operation of a block with this name.
    Operation(BlockId, String),
}

impl Owner {
    fn with(&self, key: impl Into<&'static str>, value: impl ToString) -> Setting {
        Setting { owner: self.clone(), key: key.into(), value: value.to_string() }
    }

    fn set(&self, key: impl Into<&'static str>, value: impl ToString) -> Option<Removal> {
        Some(Removal::Settings(vec![self.with(key, value)]))
    }

    fn suppose(
        &self,
        premise: Premise,
        key: impl Into<&'static str>,
        value: impl ToString,
    ) -> Option<Removal> {
        Some(Removal::Supposing(premise, vec![self.with(key, value)]))
    }

    /// Removes those of some keys that the design has.
    fn unset<const N: usize>(&self, keys: [(&'static str, bool); N]) -> Option<Removal> {
        settings(keys.into_iter().filter(|(_, is_set)| *is_set).map(|(key, _)| self.with(key, "")))
    }
}

/// The changes that would take away what one of some findings shows, in the order in which they are tried.
pub fn removals(evidence: &Evidence, all: &[Finding], case: &Case) -> Vec<Removal> {
    let options = match evidence {
        Evidence::Calls(calls) => load::of_calls(calls, case),
        Evidence::Pools(pools) => load::of_pools(pools, case),
        Evidence::Locks(locks) => load::of_locks(locks, case),
        Evidence::Demand(demand) => load::of_demand(demand, all, case),
        Evidence::Processes(processes) => load::of_processes(processes, all, case),
        Evidence::Events(events) => state::of_events(events, all, case),
        Evidence::Effects(effects) => state::of_effects(effects, all, case),
        Evidence::Data(data) => state::of_data(data, case),
        Evidence::Flaw(flaw) => vec![flaws::of_flaw(*flaw, case)],
        Evidence::Unknown(_) => Vec::new(),
    };
    options.into_iter().flatten().collect()
}

/// Removals in their order. One is `None` if this design or its faults have no use for it.
type Options = Vec<Option<Removal>>;

fn settings(settings: impl IntoIterator<Item = Setting>) -> Option<Removal> {
    let settings: Vec<Setting> = settings.into_iter().collect();
    (!settings.is_empty()).then_some(Removal::Settings(settings))
}

fn supposing(premise: Premise, settings: impl IntoIterator<Item = Setting>) -> Option<Removal> {
    let settings: Vec<Setting> = settings.into_iter().collect();
    (!settings.is_empty()).then_some(Removal::Supposing(premise, settings))
}

fn alter(block: BlockId, alteration: Alteration, premise: Premise) -> Option<Removal> {
    Some(Removal::Altered(premise, block, alteration))
}

/// What the statements call a block.
fn name(block: BlockId, system: &System) -> &str {
    &system.model.blocks[block].name
}

fn is_left_alone(block: BlockId, case: &Case) -> bool {
    case.faults.iter().all(|fault| !fault.touches(block, &case.system))
}

/// A fault of the block would undo this input, and recovery is judged differently while one is in force.
fn latency(block: BlockId, operation: Option<String>, case: &Case) -> Option<Removal> {
    let mut steps = case.system.model.blocks[block].steps();
    let only_works = !steps.any(|step| matches!(step, Instruction::Wait(_)));
    (is_left_alone(block, case)
        && only_works
        && case.system.load(block).is_none()
        && !case.symptom.is_recovery())
    .then_some(Removal::Latency { block, operation })
}

/// The same for a whole block, by changing the design where an input will not do.
fn no_work(block: BlockId, case: &Case) -> Option<Removal> {
    let (owner, premise) = (Owner::Block(block), Premise::NoWork(block));
    latency(block, None, case).or_else(|| match case.system.store(block) {
        Some(_) => supposing(
            premise,
            [key_name::READ, key_name::WRITE].map(|key| owner.with(key, INSTANT)),
        ),
        None => alter(block, Alteration::NoWork, premise),
    })
}

fn no_timeout(edge: Edge) -> Option<Removal> {
    Owner::Edge(edge).suppose(Premise::NoTimeout(edge), keys::TIMEOUT, FOREVER)
}

fn no_locks(block: BlockId) -> Option<Removal> {
    alter(block, Alteration::NoLocks, Premise::NoLocks(block))
}

fn no_crash(block: BlockId) -> Option<Removal> {
    alter(block, Alteration::NoCrash, Premise::NoStep(block, "crash"))
}

fn no_reject(block: BlockId) -> Option<Removal> {
    alter(block, Alteration::NoReject, Premise::NoStep(block, "reject"))
}

fn single_call(edge: Edge, system: &System) -> Option<Removal> {
    alter(
        edge.from,
        Alteration::SingleCall(name(edge.to, system).into()),
        Premise::SingleCall(edge),
    )
}

/// Lets a cache neither expire nor evict its entries.
fn lasting_entries(cache: BlockId) -> Option<Removal> {
    let owner = Owner::Block(cache);
    let settings = [owner.with(keys::TTL, FOREVER), owner.with(keys::SIZE, language::limits::KEYS)];
    supposing(Premise::LastingEntries(cache), settings)
}

/// Stops the retries and the hedged requests of some edges.
fn single_attempts(edges: impl IntoIterator<Item = Edge>, system: &System) -> Option<Removal> {
    settings(edges.into_iter().flat_map(|edge| {
        let (owner, policy) = (Owner::Edge(edge), system.policy(edge));
        let retries =
            policy.filter(|policy| policy.retries > 0).map(|_| owner.with(keys::RETRIES, 0));
        retries
            .into_iter()
            .chain(policy.and_then(|policy| policy.hedge).map(|_| owner.with(keys::HEDGE, "")))
    }))
}

/// The edges along which blocks make calls, and deliver no events.
fn call_edges(system: &System) -> impl Iterator<Item = Edge> {
    let edges = system.edges();
    edges.filter(|edge| system.broker(edge.from).is_none() && system.store(edge.from).is_none())
}

/// Spreads the requests of all loads evenly, over at least so many keys.
fn even_keys(least: u32, system: &System) -> Option<Removal> {
    let loads = system.loads().filter_map(|block| Some((Owner::Block(block), system.load(block)?)));
    let settings = loads.flat_map(|(owner, load)| {
        let is_even = matches!(load.keys, Keys::Uniform(count) if count >= least);
        let keys = (!is_even).then(|| owner.with(keys::KEYS, load.keys.count().max(least)));
        keys.into_iter().chain((load.hot.0 > 0).then(|| owner.with(keys::HOT, "0%")))
    });
    supposing(Premise::EvenKeys, settings)
}

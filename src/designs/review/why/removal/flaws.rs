//! Gives a design an ideal form of the defence that it lacks. The faults stay.

use kernel::time::Duration;
use language::keys::{self, key_name};
use language::model::{Election, Mode};

use super::*;
use crate::why::evidence::Flaw;

/// The interval of heartbeats and health checks that notice a silent replica before many calls have gone there.
pub const QUICK_CHECK: &str = "20ms";
/// A failover timeout of several such intervals.
pub const QUICK_FAILOVER: &str = "100ms";
/// Enough retries to outlast that failover.
const RETRIES: u16 = 10;
/// The most retries that an edge can have.
const MOST_RETRIES: u16 = 100;
/// How long a broker waits for a consumer that has gone.
const QUICK_REDELIVERY: Duration = Duration::millis(500);
/// A session has to outlast the polls of an idle consumer.
const SHORT_SESSION: &str = "2s";

pub fn of_flaw(flaw: Flaw, case: &Case) -> Option<Removal> {
    let (system, premise) = (&case.system, Premise::Without(flaw));
    let settings = match flaw {
        Flaw::SingleNode(block) | Flaw::OneZone(block) | Flaw::OneRegion(block) => {
            let (owner, regions) = (Owner::Block(block), &system.architecture.regions);
            let mut settings = vec![owner.with(keys::ZONE, "")];
            if system.model.blocks[block].replicas() == 1 {
                settings.push(owner.with(keys::REPLICAS, 3));
            } else if system.service(block).is_some_and(|service| service.replicas == 1) {
                settings.push(owner.with(keys::REPLICAS, 2));
            }
            if flaw == Flaw::OneRegion(block) {
                let names = Vec::from_iter(regions.iter().map(|region| region.whole.name.as_str()));
                settings.push(owner.with(keys::REGION, names.join(",")));
            }
            [settings, promotion(block, system), takeover(block, case)].concat()
        }
        Flaw::Colocated { block, node, is_zone, .. } => {
            let key = if is_zone { key_name::ZONE } else { key_name::REGION };
            return Owner::Block(block)
                .set(key, system.model.placement.alternatives(node, is_zone).join(","));
        }
        Flaw::NoFailover(block) => {
            let replicas = system.model.blocks[block].replicas();
            let votes = system.store(block).is_none_or(|store| store.mode == Mode::Majority);
            let more = votes.then(|| Owner::Block(block).with(keys::REPLICAS, (replicas + 1) | 1));
            [Vec::from_iter(more), promotion(block, system), takeover(block, case)].concat()
        }
        Flaw::SlowFailover(block) => takeover(block, case),
        Flaw::LongTimeout(edge) => {
            // Calls to the same block hang on all its edges, and hold the same workers further up.
            let is_alike = |other: &Edge| {
                let has_none = system.policy(*other).is_some_and(|own| own.has_default_timeout);
                *other != edge && other.to == edge.to && has_none
            };
            let edges = [edge].into_iter().chain(call_edges(system).filter(is_alike));
            return settings(edges.map(|edge| short_timeout(edge, case)));
        }
        Flaw::TightTimeout(edge) => {
            // A call that needs more than a few times its limit is one that the limit is there to end.
            let (key, limit) = system.time_limit(edge)?;
            return Owner::Edge(edge).set(key, limit * 4);
        }
        Flaw::NoQuota(_, load) => return Some(Removal::Load(load)),
        Flaw::NoRetry(edge) => return Owner::Edge(edge).set(keys::RETRIES, 3),
        Flaw::HardDependency(edge) => {
            vec![Owner::Edge(edge).with(keys::FALLBACK, "on"), short_timeout(edge, case)]
        }
        Flaw::VolatileStorage(block) => return Owner::Block(block).set(keys::STORAGE, "durable"),
        Flaw::SlowStart(block) => return Owner::Block(block).set(keys::START, "1s"),
        Flaw::Overlap(job) => return Owner::Block(job).set(keys::NO_OVERLAP, "on"),
        Flaw::DualWrite(edge) => return persistence(edge, case),
        Flaw::EarlyMarker(edge) => {
            return alter(edge.from, Alteration::NoMarker(name(edge.to, system).into()), premise);
        }
    };
    supposing(premise, settings)
}

fn short_timeout(edge: Edge, case: &Case) -> Setting {
    Owner::Edge(edge).with(keys::TIMEOUT, case.short_timeout(edge))
}

/// Lets any replica of a store take over, if possible without a majority.
fn promotion(block: BlockId, system: &System) -> Vec<Setting> {
    let Some(store) = system.store(block).filter(|store| store.mode != Mode::Quorum) else {
        return Vec::new();
    };
    let owner = Owner::Block(block);
    let is_free = store.election == Election::Majority && store.mode != Mode::Majority;
    let election = is_free.then(|| owner.with(keys::ELECTION, "unilateral"));
    election.into_iter().chain([owner.with(keys::PROMOTE, "any")]).collect()
}

/// Lets another replica of a block take over immediately, and sends its calls and events there.
fn takeover(block: BlockId, case: &Case) -> Vec<Setting> {
    let (system, owner) = (&case.system, Owner::Block(block));
    let mut settings = match system.service(block) {
        Some(service) => {
            Vec::from_iter(service.leader.map(|_| owner.with(keys::LEADER, QUICK_FAILOVER)))
        }
        None if system.store(block).is_some_and(|store| store.mode == Mode::Quorum) => Vec::new(),
        None => vec![owner.with(keys::FAILOVER, QUICK_FAILOVER)],
    };
    settings.extend(system.store(block).map(|_| owner.with(keys::LAG, QUICK_CHECK)));

    for edge in system.edges() {
        if system.broker(edge.from).is_some() && [edge.from, edge.to].contains(&block) {
            settings.extend(quick_redelivery(edge, case));
        } else if edge.to == block {
            settings.extend(quick_retries(edge, RETRIES, case));
            settings.extend(system.service(block).map(|_| Owner::Edge(edge).with(keys::EJECT, 1)));
        }
    }
    settings
}

/// Retries a call until the fault is over, without repeating its effect.
pub fn persistence(edge: Edge, case: &Case) -> Option<Removal> {
    let key = Owner::Edge(edge).with(keys::IDEMPOTENT, "on");
    supposing(
        Premise::Persistence(edge),
        quick_retries(edge, MOST_RETRIES, case).into_iter().chain([key]),
    )
}

/// Gives up early on an attempt, and tries another replica.
pub fn quick_retries(edge: Edge, retries: u16, case: &Case) -> Vec<Setting> {
    let owner = Owner::Edge(edge);
    vec![
        short_timeout(edge, case),
        owner.with(keys::RETRIES, retries),
        owner.with(keys::BACKOFF, "exponential(10ms..500ms)"),
        owner.with(keys::RETRY_ON, "refused,reset,timeout,overload,error"),
        owner.with(keys::RETRY_TO, "other"),
    ]
}

/// Lets a broker take its events back from a consumer soon after that has gone.
pub fn quick_redelivery(edge: Edge, case: &Case) -> Vec<Setting> {
    let broker = Owner::Block(edge.from);
    if case.system.broker(edge.from).is_some_and(|broker| broker.has_sessions()) {
        let rebalance =
            case.system.partitions(edge.from).map(|_| broker.with(keys::REBALANCE, QUICK_CHECK));
        rebalance.into_iter().chain([broker.with(keys::SESSION_TIMEOUT, SHORT_SESSION)]).collect()
    } else {
        vec![Owner::Edge(edge).with(keys::TIMEOUT, case.short_timeout(edge).max(QUICK_REDELIVERY))]
    }
}

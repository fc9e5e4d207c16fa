//! The weaknesses of a design that let a fault do harm.
//!
//! A trace shows that calls to a node get no response, but not what the design lacks. So where the path of a harmed
//! request meets a fault, the settings suggest flaws. Each is only a suspect until a run without it, under the same fault,
//! confirms it.

use kernel::ids::NodeId;
use kernel::time::Duration;
use language::model::{self, Mode, Promote, Storage};
use pattern::architecture::Kind as Block;
use pattern::statistics::Phase;
use pattern::telemetry::{Effect, Reason};

use super::evidence::*;
use super::ranking::{Rank, Ranking};
use super::recording::Run;
use super::rules::HOG;
use crate::need;
use crate::trial::MOMENT;

/// The flaws along the path of a request, the most likely first.
pub fn along(run: &Run, path: &[Finding], request: Option<u32>) -> Vec<Finding> {
    let mut flaws: Vec<Finding> = overlap(run, path, request).into_iter().collect();
    let mut suspect = |finding: Finding| {
        if flaws.iter().all(|known| known.evidence != finding.evidence) {
            flaws.push(finding);
        }
    };

    if !run.symptom.is_statistical() {
        for fault in run.case.causes.iter().filter(|fault| fault.is_loss()) {
            let blocks = fault.nodes.iter().map(|node| run.system.block_of(*node));
            let volatile = blocks.filter(|block| run.system.storage(*block) != Storage::Durable);
            volatile.for_each(|block| suspect(Flaw::VolatileStorage(block).at(fault.at)));
        }
        // More replicas would only make a lost or repeated effect rarer.
        if has_wrong_effect(run, path) {
            return flaws;
        }
    }

    // A request that only shares a pool or a broker with those that need a block does not suffer from its lack of replicas.
    let is_bystander = path.iter().any(|finding| {
        matches!(
            finding.evidence,
            Evidence::Pools(Pools::Bystander { .. }) | Evidence::Events(Events::Full { .. })
        )
    });
    for Finding { at, evidence } in path.iter().rev() {
        // A store that has lost its cache suffers from the misses, and not from its own lack of defences.
        let call = failing_call(run, evidence).filter(|edge| !has_lost_cache(run, *edge));
        if let Some(flaw) = call.and_then(|call| dual_write(run, path, call)) {
            suspect(flaw.at(*at));
        }
        let blocks = match *evidence {
            Evidence::Events(Events::Backlog { edge, .. } | Events::Stranded { edge, .. })
            | Evidence::Events(Events::Redelivered { edge, .. })
            | Evidence::Effects(Effects::StuckOutbox { edge, .. }) => vec![edge.to, edge.from],
            Evidence::Processes(Processes::Missing { block, .. }) => vec![block],
            Evidence::Processes(Processes::SteppedDown { node })
            | Evidence::Calls(Calls::Replication { node, .. }) => vec![run.system.block_of(node)],
            _ => call.iter().map(|edge| edge.to).collect(),
        };
        let is_replication = matches!(evidence, Evidence::Calls(Calls::Replication { .. }));
        let of_blocks = blocks
            .into_iter()
            .filter(|_| !is_bystander)
            .filter_map(|block| of_lost_nodes(run, block))
            .filter(|flaw| !is_replication || matches!(flaw, Flaw::Colocated { .. }));
        let of_calls = call.into_iter().flat_map(|edge| of_call(run, edge, evidence));
        let of_limits = tight_timeout(run, evidence).or_else(|| no_quota(run, evidence, request));
        let all = of_blocks.chain(of_calls).chain(of_limits);
        all.for_each(|flaw| suspect(flaw.at((*at).max(run.calm()))));
    }
    flaws
}

/// Why blocks on a path are gone for good, unless the path says so already.
pub fn lasting_outages(run: &Run, path: &[Finding]) -> Vec<Finding> {
    let mut outages: Vec<Finding> = Vec::new();
    // An operation that stops halfway leaves its earlier effects behind, whatever has stopped it.
    let is_halfway = path
        .iter()
        .any(|finding| matches!(finding.evidence, Evidence::Effects(Effects::Interrupted { .. })));
    let is_lasting = !is_halfway && run.case.causes.iter().all(|fault| fault.until().is_none());
    let calls = path.iter().filter_map(|finding| failing_call(run, &finding.evidence));
    for flaw in calls.filter(|_| is_lasting).filter_map(|edge| of_lost_nodes(run, edge.to)) {
        let outage = flaw.at(run.calm());
        if path.iter().chain(&outages).all(|known| known.evidence != outage.evidence) {
            outages.push(outage);
        }
    }
    outages
}

/// An operation has had an effect, and hangs in a publish that nothing will repeat.
fn dual_write(run: &Run, path: &[Finding], call: Edge) -> Option<Flaw> {
    run.system.broker(call.to)?;
    let is_halfway = |finding: &Finding| matches!(finding.evidence, Evidence::Effects(Effects::Unfinished { node, .. }) if run.system.block_of(node) == call.from);
    (path.iter().any(is_halfway) && run.system.policy(call)?.retries == 0)
        .then_some(Flaw::DualWrite(call))
}

/// Whether an effect is lost, repeated or wrong, and not just late.
fn has_wrong_effect(run: &Run, path: &[Finding]) -> bool {
    path.iter().any(|finding| match &finding.evidence {
        Evidence::Effects(Effects::Done { effect, .. }) => matches!(effect, Effect::Fact { .. }),
        Evidence::Events(Events::Redelivered { .. }) => false,
        evidence => Ranking::new(path, run.case).rank(evidence) >= Rank::Anomaly,
    })
}

/// A cron job on the path begins a run before its last one has ended.
fn overlap(run: &Run, path: &[Finding], request: Option<u32>) -> Option<Finding> {
    // Without an overlap, an old leader would only need a longer pause.
    if path.iter().any(|finding| matches!(finding.evidence, Evidence::Data(Data::OldLeader { .. })))
    {
        return None;
    }
    let load_of = |request: u32| run.load_of(run.traces.of(request)?);
    let rivals = path.iter().filter_map(|finding| match finding.evidence {
        Evidence::Pools(Pools::Neighbour { occupant: Occupant::Load(load), .. }) => Some(load),
        Evidence::Locks(Locks::Held { request, .. }) => load_of(request),
        _ => None,
    });
    request.and_then(load_of).into_iter().chain(rivals).find_map(|job| {
        run.system.load(job).filter(|load| load.is_job && !load.no_overlap)?;
        let window = Window::new(run.calm(), run.symptom.at);
        let (_, next) = (run.served(job).zip(run.served(job).skip(1)))
            .find(|(last, next)| window.contains(next.start) && last.is_open(next.start))?;
        Some(Flaw::Overlap(job).at(next.start))
    })
}

/// A call reaches a stated timeout or deadline while a fault slows it down.
fn tight_timeout(run: &Run, evidence: &Evidence) -> Option<Flaw> {
    let &Evidence::Calls(Calls::TimedOut { edge, after, .. }) = evidence else { return None };
    let mut faults = run.case.causes.iter();
    let is_slowed = faults.any(|fault| !fault.is_loss() && fault.impairment().is_some());
    let (_, limit) = run.system.time_limit(edge)?;
    // The timeout of a load is the patience of its users, which the design has to meet.
    let is_tight =
        run.system.load(edge.from).is_none() && after == limit && limit < run.system.model.recovery;
    (is_slowed && is_tight && !run.case.outlasts_faults()).then_some(Flaw::TightTimeout(edge))
}

/// Another load than that of the harmed request sends most of what reaches a limit, or busy consumers.
fn no_quota(run: &Run, evidence: &Evidence, request: Option<u32>) -> Option<Flaw> {
    let block = match *evidence {
        Evidence::Calls(Calls::Rejected { node, reason, is_injected: false, .. })
            if reason == Reason::RateLimited
                || reason == Reason::TooManyConnections && run.has_causes() =>
        {
            run.system.block_of(node)
        }
        Evidence::Events(Events::Consumers(ref busy)) if !busy.is_slower => busy.edge.to,
        _ => return None,
    };
    let victim = run.load_of(run.traces.of(request?)?)?;
    let window = run.around(run.symptom.at, Window::new(run.calm(), run.horizon));
    let is_hog = |load: BlockId| {
        let recent = run.served(block).filter(|span| window.contains(span.start));
        Share::of(recent.map(|span| run.load_of(span.trace) == Some(load)), window).percent() >= HOG
    };
    let hog = run.system.loads().find(|load| is_hog(*load))?;
    let is_to_blame = hog != victim && (run.case.is_hit(hog) || !run.has_causes());
    is_to_blame.then_some(Flaw::NoQuota(block, hog))
}

/// The edge whose calls the evidence shows to fail or wait because of a fault.
fn failing_call(run: &Run, evidence: &Evidence) -> Option<Edge> {
    let site = evidence.site(run.system);
    let edge = match evidence {
        Evidence::Calls(Calls::Many { .. }) => return None,
        Evidence::Calls(Calls::Rejected { is_injected: true, .. })
        | Evidence::Processes(Processes::CutShort { .. }) => {
            let mut edges = run.system.edges().filter(|edge| edge.to == site.block);
            edges.find(|edge| is_needed(run, &|other| edge.is(other)))?
        }
        Evidence::Calls(_) | Evidence::Processes(_) => site.edge?,
        _ => return None,
    };
    let is_network =
        matches!(evidence, Evidence::Calls(Calls::Silent { .. } | Calls::Network { .. }));
    (run.case.is_hit(edge.to) || is_network && run.case.is_hit(edge.from)).then_some(edge)
}

fn lost_nodes(run: &Run) -> Vec<NodeId> {
    let losses = run.case.causes.iter().filter(|fault| fault.is_loss());
    losses.flat_map(|fault| &fault.nodes).copied().collect()
}

/// Whether faults take away all nodes of a block for more than a moment. Retries would then only wait for its return.
fn is_away(run: &Run, block: BlockId) -> bool {
    let lasting = run.case.causes.iter().filter(|fault| {
        fault.is_loss() && fault.until().is_none_or(|until| until > fault.at + MOMENT)
    });
    let lost: Vec<NodeId> = lasting.flat_map(|fault| &fault.nodes).copied().collect();
    run.system.nodes(block).all(|node| lost.contains(&node))
}

/// Whether a fault takes away all of a cache that the caller of a store uses too.
fn has_lost_cache(run: &Run, edge: Edge) -> bool {
    let lost = lost_nodes(run);
    let is_lost_cache = |block: BlockId| {
        run.system.kind(block) == Block::Cache
            && run.system.nodes(block).all(|node| lost.contains(&node))
    };
    run.system.store(edge.to).is_some()
        && run.system.edges().any(|other| other.from == edge.from && is_lost_cache(other.to))
}

/// Whether the harmed requests fail if some calls do.
fn is_needed(run: &Run, is_failed: &dyn Fn(&model::Edge) -> bool) -> bool {
    run.symptom.load.is_none_or(|load| need::needing(&run.system.model, load, is_failed) > 0)
}

/// Why the other nodes of a block, if it has any, do not make up for those that the faults take away.
fn of_lost_nodes(run: &Run, block: BlockId) -> Option<Flaw> {
    let (system, before) = (run.system, run.calm() - Duration(1));
    let lost = lost_nodes(run);
    let own = system.nodes(block).filter(|node| lost.contains(node));
    let node = own.min_by_key(|node| !run.leads(*node, before))?;

    let start = system.service(block).map(|service| service.lifecycle.start.allowance());
    let is_starting = run.down_since(node, run.symptom.at).is_none();
    if run.symptom.is_recovery() && is_starting && start >= Some(system.model.recovery) {
        return Some(Flaw::SlowStart(block));
    }
    let can_replicate = !matches!(system.kind(block), Block::External | Block::Cache);
    if run.case.outlasts_faults()
        || !can_replicate
        || !is_needed(run, &|edge| usize::from(edge.to) == block)
    {
        return None;
    }

    let peers: Vec<NodeId> = system.peers(node).filter(|peer| run.has_run(*peer, before)).collect();
    let left: Vec<NodeId> = peers.iter().copied().filter(|peer| !lost.contains(peer)).collect();
    if !left.is_empty() {
        let region = |node| system.architecture.region_of(node);
        let has_heir = match system.store(block).map(|store| store.promote) {
            Some(Promote::Manual) => false,
            Some(Promote::Region) => left.iter().any(|peer| region(*peer) == region(node)),
            _ => true,
        };
        let has_votes = !system.needs_majority(block) || 2 * left.len() > peers.len();
        let flaw = if has_heir && has_votes { Flaw::SlowFailover } else { Flaw::NoFailover };
        let placement = if has_votes { None } else { colocated(run, node, &lost) };
        return placement.or(run.leads(node, before).then(|| flaw(block)));
    }

    let regions = &system.architecture.regions;
    let is_its_place = |nodes: &[NodeId]| {
        peers.iter().all(|peer| nodes.contains(peer))
            && nodes.iter().all(|node| lost.contains(node))
    };
    let mut zones = regions.iter().flat_map(|region| &region.zones);
    if lost.len() > 1 && regions.iter().any(|region| is_its_place(&region.whole.nodes)) {
        (regions.len() > 1).then_some(Flaw::OneRegion(block))
    } else if peers.len() == 1 {
        // A consumer that is back in time is late only because its event waits for a redelivery, as it would with replicas.
        let model = &system.model;
        let only_consumes =
            model.blocks[block].callers.iter().all(|edge| model.edge(*edge).call.is_none());
        let is_deadline = matches!(run.symptom.subject, pattern::language::Subject::Facts { .. });
        (!(only_consumes && is_deadline && is_starting)).then_some(Flaw::SingleNode(block))
    } else if is_starting && run.phase(node, run.symptom.at) == Phase::Starting {
        (start > Some(Duration::secs(1))).then_some(Flaw::SlowStart(block))
    } else {
        zones.any(|zone| is_its_place(&zone.nodes)).then_some(Flaw::OneZone(block))
    }
}

/// The region or the zone of a node is lost with the majority of its replicas.
fn colocated(run: &Run, node: NodeId, lost: &[NodeId]) -> Option<Flaw> {
    let regions = &run.system.architecture.regions;
    let region = regions.iter().find(|region| region.whole.nodes.contains(&node))?;
    let zones = region.zones.iter().map(|zone| (zone, true));
    [(&region.whole, false)].into_iter().chain(zones).find_map(|(place, is_zone)| {
        let is_lost =
            place.nodes.contains(&node) && place.nodes.iter().all(|node| lost.contains(node));
        let replicas = run.system.peers(node).filter(|peer| place.nodes.contains(peer)).count();
        let has_majority = 2 * replicas > run.system.peers(node).count();
        // Of two places, one always has at least half of the replicas. An election can do without them, but no write quorum.
        let store = run.system.store(run.system.block_of(node));
        let writes_to_majority =
            store.is_none_or(|store| matches!(store.mode, Mode::Majority | Mode::Quorum));
        let places = run.system.model.placement.alternatives(node, is_zone).len();
        (is_lost && has_majority && (places > 2 || places == 2 && writes_to_majority))
            .then(|| Flaw::Colocated { block: run.system.block_of(node), node, replicas, is_zone })
    })
}

/// The defences that an edge lacks against what the evidence shows.
fn of_call(run: &Run, edge: Edge, evidence: &Evidence) -> Vec<Flaw> {
    let Some(policy) = run.system.policy(edge) else { return Vec::new() };
    let (is_lost, is_slow, fails) = match evidence {
        Evidence::Calls(
            Calls::Silent { .. }
            | Calls::DownMidCall { .. }
            | Calls::Network { leg: Leg::NoResponse, .. }
            | Calls::Routed { state: Impairment::Down | Impairment::Unreached, .. },
        ) => (true, false, true),
        Evidence::Calls(
            Calls::WaitsFor { .. } | Calls::TimedOut { .. } | Calls::Network { .. },
        ) => (false, true, false),
        _ => (false, false, matches!(evidence, Evidence::Calls(Calls::Failed { .. }))),
    };

    let is_needed = is_needed(run, &|other| edge.is(other));
    // A call that a fault has slowed down can hang long after that fault, as a lost one does.
    let hangs = (is_lost || is_slow && run.case.outlasts_faults())
        && (policy.has_default_timeout || policy.timeout > run.system.model.recovery);
    let reaches_users = is_needed && !run.case.outlasts_faults();
    // Users cannot do without their own request, nor a balancer without its backend.
    let has_choice = run.system.model.blocks[edge.from].keyword == "service";
    let could_retry =
        fails && policy.retries == 0 && run.symptom.load.is_some() && !is_away(run, edge.to);
    let flaws = [
        (Flaw::LongTimeout(edge), hangs || (is_lost || is_slow) && !is_needed),
        (Flaw::NoRetry(edge), reaches_users && could_retry),
        (Flaw::HardDependency(edge), reaches_users && has_choice),
    ];
    flaws.into_iter().filter_map(|(flaw, applies)| applies.then_some(flaw)).collect()
}

//! Takes away what the evidence about calls, pools, locks, demand and processes shows.

use language::input::Input;
use language::keys::{self, key_name};
use language::limits;
use language::model::{AllUnhealthy, Balance, Rollout};
use pattern::telemetry::{Operation, Pool, Reason};

use super::flaws::{QUICK_CHECK, QUICK_FAILOVER, quick_retries};
use super::*;
use crate::why::evidence::*;

/// A pool gets this many times its members, and at least the second number.
pub const AMPLE: (usize, usize) = (10, 1_000);
/// Requests with fewer keys than this get this many, so that they seldom share one.
const KEYS: u32 = 1_000;

pub fn of_calls(calls: &Calls, case: &Case) -> Options {
    let system = &case.system;
    match *calls {
        Calls::Many { edge, .. } => vec![single_call(edge, system)],
        Calls::TimedOut { edge, is_deadline: false, .. } => vec![no_timeout(edge)],
        Calls::Errors { block, .. } => vec![no_errors(block, system)],
        Calls::Rejected { node, ref operation, reason, is_injected: false } => {
            vec![no_rejection(system.block_of(node), operation, reason, system)]
        }
        Calls::HeldBack { edge, reason } => vec![Owner::Edge(edge).unset([
            (key_name::BREAKER, reason == Reason::CircuitOpen),
            (key_name::BULKHEAD, reason == Reason::BulkheadFull),
            (key_name::THROTTLE, reason == Reason::Throttled),
            (key_name::LIMIT, reason == Reason::RateLimited),
        ])],
        Calls::Routed { edge, state, .. } => vec![quick_ejection(edge, state), bypass(edge, case)],
        Calls::Network { edge, crosses_regions: true, .. } => vec![same_region(edge, system)],
        Calls::Work { node, why, .. } => {
            let block = system.block_of(node);
            vec![match why {
                Slowness::Declared => no_work(block, case),
                Slowness::WarmUp(_) => Owner::Block(block).set(keys::WARMUP, ""),
                Slowness::Crowded(_) => Owner::Block(block).set(keys::SLOWDOWN, "0%"),
            }]
        }
        Calls::Replication { node, .. } => {
            let block = system.block_of(node);
            vec![match system.store(block).map(|store| store.arbiter) {
                Some(None) => Owner::Block(block).set(keys::MODE, "async"),
                Some(Some(_)) => Owner::Block(block).set(keys::SYNC_TIMEOUT, QUICK_FAILOVER),
                None => Owner::Block(block).set(keys::ACKS, "leader"),
            }]
        }
        Calls::TimedOut { .. }
        | Calls::Rejected { .. }
        | Calls::Silent { .. }
        | Calls::Failed { .. }
        | Calls::DownMidCall { .. }
        | Calls::Network { .. }
        | Calls::NoPrimary { .. }
        | Calls::WaitsFor { .. }
        | Calls::AwaitsOriginal { .. }
        | Calls::AwaitsFill { .. } => Vec::new(),
    }
}

/// Clears the error rates that a block and its operations declare.
fn no_errors(block: BlockId, system: &System) -> Option<Removal> {
    let declared = system.reliability(block)?;
    let operations = system.model.blocks[block].operations.iter();
    let failing = operations.filter(|operation| operation.reliability.errors.0 > 0);

    let owners = failing.map(|operation| Owner::Operation(block, operation.name.clone()));
    let owners = owners.chain((declared.errors.0 > 0).then_some(Owner::Block(block)));
    supposing(Premise::NoErrors(block), owners.map(|owner| owner.with(keys::ERRORS, "0%")))
}

/// Takes away the limit or the step by which a block turns requests away.
fn no_rejection(
    block: BlockId,
    operation: &Operation,
    reason: Reason,
    system: &System,
) -> Option<Removal> {
    match reason {
        Reason::Failed => alter(block, Alteration::NoFail, Premise::NoStep(block, "fail")),
        Reason::Rejected => no_reject(block),
        Reason::TooManyConnections => Owner::Block(block).suppose(
            Premise::AmpleConnections(block),
            key_name::MAX_CONNECTIONS,
            limits::COUNT,
        ),
        Reason::ReadOnly => settings(
            system
                .stuck_callers(block)
                .map(|edge| Owner::Edge(edge).with(key_name::NO_DISCOVERY, "")),
        ),
        Reason::RateLimited => {
            let declared = system.declared(block, operation)?;
            let own = [
                (key_name::LIMIT, declared.reliability.limit.is_some()),
                (key_name::CONCURRENCY, declared.concurrency.is_some()),
            ];
            let of_block = [(key_name::LIMIT, system.service(block)?.reliability.limit.is_some())];
            Owner::Operation(block, declared.name.clone())
                .unset(own)
                .or(Owner::Block(block).unset(of_block))
        }
        _ => None,
    }
}

fn bypass(edge: Edge, case: &Case) -> Option<Removal> {
    let ejection = Owner::Edge(edge).with(keys::EJECT, 1);
    supposing(Premise::Bypass(edge), quick_retries(edge, 3, case).into_iter().chain([ejection]))
}

/// Lets a deploy of a block start each new process before it stops an old one.
fn surge(block: BlockId, case: &Case) -> Option<Removal> {
    let (owner, service) = (Owner::Block(block), case.system.service(block)?);
    case.causes.iter().find(|fault| fault.input == Some(Input::Deploy))?;
    match service.lifecycle.rollout {
        Rollout::Surge => owner.set(keys::UNAVAILABLE, 0),
        _ => owner.set(keys::ROLLOUT, "surge"),
    }
}

/// Enlarges the pool of a block that some findings show to be full.
fn headroom(block: BlockId, all: &[Finding], system: &System) -> Option<Removal> {
    all.iter().rev().find_map(|finding| match &finding.evidence {
        Evidence::Pools(Pools::Full(full)) if system.block_of(full.members.node) == block => {
            enlarge(full.members, system)
        }
        _ => None,
    })
}

/// Neither errors nor health checks give a slow replica away.
fn quick_ejection(edge: Edge, state: Impairment) -> Option<Removal> {
    let (owner, premise) = (Owner::Edge(edge), Premise::QuickEjection(edge));
    match state {
        Impairment::Slow => None,
        Impairment::Failing | Impairment::Dead => owner.suppose(premise, keys::EJECT, 1),
        Impairment::Down | Impairment::Paused | Impairment::Unreached => {
            supposing(premise, [owner.with(keys::CHECK, QUICK_CHECK), owner.with(keys::FALL, 1)])
        }
    }
}

/// Moves the callee of an edge to the region of its caller, if that is in only one.
fn same_region(edge: Edge, system: &System) -> Option<Removal> {
    let architecture = &system.architecture;
    let mut regions = system.nodes(edge.from).map(|node| architecture.region_of(node).unwrap_or(0));
    let region = regions.next().filter(|first| regions.all(|other| other == *first))?;
    let region = &architecture.regions.get(region)?.whole.name;
    Owner::Block(edge.to).suppose(Premise::SameRegion(edge), keys::REGION, region)
}

pub fn of_pools(pools: &Pools, case: &Case) -> Options {
    match pools {
        Pools::Full(full) => match full.state {
            Saturation::Held { last, is_plain: true } => {
                vec![latency(last, None, case), enlarge(full.members, &case.system)]
            }
            _ => vec![enlarge(full.members, &case.system)],
        },
        Pools::Neighbour { occupant: Occupant::Load(load), .. } => vec![Some(Removal::Load(*load))],
        Pools::Neighbour { members, occupant: Occupant::Operation(operation), .. } => {
            let block = case.system.block_of(members.node);
            let declared = case.system.declared(block, operation);
            let free =
                declared.and_then(|declared| latency(block, Some(declared.name.clone()), case));
            vec![free.or_else(|| enlarge(*members, &case.system))]
        }
        Pools::Bystander { .. } => Vec::new(),
    }
}

/// Gives a pool more members than it is likely to need.
fn enlarge(members: Members, system: &System) -> Option<Removal> {
    let (block, premise) = (system.block_of(members.node), Premise::AmplePool(members));
    let size =
        (system.pool_size(block, members.pool) * AMPLE.0).clamp(AMPLE.1, limits::COUNT.into());
    match members.pool {
        Pool::Connections(role) => {
            Owner::Edge(Edge { from: block, to: role.into() }).suppose(premise, keys::POOL, size)
        }
        Pool::Cores => Owner::Block(block).suppose(premise, keys::CORES, size),
        Pool::Workers => {
            let is_capped =
                system.store(block).is_some_and(|store| store.max_connections.is_some());
            let keys = [key_name::WORKERS]
                .into_iter()
                .chain(is_capped.then_some(key_name::MAX_CONNECTIONS));
            supposing(premise, keys.map(|key| Owner::Block(block).with(key, size)))
        }
    }
}

pub fn of_locks(locks: &Locks, case: &Case) -> Options {
    match *locks {
        Locks::Held { edge, holding: Holding::Calling(callee), .. } => {
            vec![latency(callee, None, case), no_locks(edge.from)]
        }
        Locks::Held { edge, holding: Holding::Write(_), .. } => {
            vec![
                no_work(edge.to, case).filter(|_| is_left_alone(edge.to, case)),
                even_keys(limits::KEYS, &case.system).filter(|_| case.is_hit(edge.to)),
            ]
        }
        Locks::Held { edge: Edge { from: holder, .. }, .. }
        | Locks::Leased { edge: Edge { from: holder, .. }, .. }
        | Locks::Waits { holder, .. }
        | Locks::Behind { ahead: holder, .. } => vec![no_locks(holder)],
        Locks::Deadlock { store, .. } => {
            let callers = call_edges(&case.system).filter(|edge| edge.to == store);
            let unlocked = callers.map(|edge| no_locks(edge.from));
            [even_keys(limits::KEYS, &case.system)].into_iter().chain(unlocked).collect()
        }
    }
}

pub fn of_demand(demand: &Demand, all: &[Finding], case: &Case) -> Options {
    let system = &case.system;
    match *demand {
        // Retries at several layers multiply, and each layer can keep up an overload by itself.
        Demand::Retries { .. } => {
            let edges = all.iter().filter_map(|finding| match finding.evidence {
                Evidence::Demand(Demand::Retries { edge, .. }) => Some(edge),
                _ => None,
            });
            vec![single_attempts(edges, system)]
        }
        Demand::Redeliveries { edge, .. } => vec![no_timeout(edge)],
        Demand::Misses(ref misses) => {
            // A cache that keeps all it gets is still empty at first, or after its fault. Then its misses have to be free.
            let (source, is_emptied) = (misses.edge.to, case.is_hit(misses.cache));
            let absorbed = |loaded| {
                headroom(loaded, all, system).or_else(|| {
                    Owner::Block(loaded).unset([(
                        key_name::LIMIT,
                        system.service(loaded)?.reliability.limit.is_some(),
                    )])
                })
            };
            vec![
                if is_emptied {
                    misses.loaded.and_then(absorbed)
                } else {
                    lasting_entries(misses.cache)
                },
                no_work(source, case).filter(|_| !case.is_hit(source)),
            ]
        }
        Demand::Stampede { cache, .. } => vec![Owner::Block(cache).set(keys::SINGLE_FLIGHT, "on")],
        Demand::Conflicts { edge, .. } => vec![no_locks(edge.from)],
        Demand::Surge { edge, .. } => {
            let steady = system.load(edge.from).and_then(|load| {
                Owner::Block(edge.from).unset([
                    (key_name::RAMP, load.ramp.is_some()),
                    (key_name::BURST, load.burst.is_some()),
                    (key_name::DAILY, load.daily.is_some()),
                ])
            });
            vec![steady]
        }
        Demand::HotKey { is_of_requests, .. } => {
            vec![even_keys(KEYS, system).filter(|_| is_of_requests)]
        }
        Demand::Uneven { node, .. } => {
            let is_uneven = |edge: &Edge| {
                edge.to == system.block_of(node)
                    && system
                        .policy(*edge)
                        .is_some_and(|policy| policy.balance != Balance::RoundRobin)
            };
            let edges = call_edges(system).filter(is_uneven);
            vec![settings(edges.map(|edge| Owner::Edge(edge).with(keys::BALANCE, "round-robin")))]
        }
    }
}

pub fn of_processes(processes: &Processes, all: &[Finding], case: &Case) -> Options {
    let system = &case.system;
    match *processes {
        Processes::StaleEndpoint { edge, is_early: true, .. } => {
            let is_unchecked =
                system.service(edge.to).is_some_and(|service| !service.lifecycle.has_readiness);
            vec![
                Owner::Block(edge.to).unset([(key_name::NO_READINESS, is_unchecked)]),
                bypass(edge, case),
            ]
        }
        Processes::StaleEndpoint { node, .. } | Processes::CutShort { node } => {
            let block = system.block_of(node);
            vec![
                Owner::Block(block).suppose(Premise::LongDrain(block), keys::DRAIN, "1min"),
                surge(block, case),
            ]
        }
        Processes::SteppedDown { .. } | Processes::Refuses { .. } => Vec::new(),
        Processes::NoneReady { edge: Edge { to: block, .. } }
        | Processes::Missing { block, left: 0, .. } => vec![surge(block, case)],
        Processes::Missing { block, .. } => {
            vec![surge(block, case), headroom(block, all, system).or_else(|| no_work(block, case))]
        }
        Processes::Crashes { node, .. } => vec![no_crash(system.block_of(node))],
        Processes::Sent { load, .. } => vec![Some(Removal::Load(load))],
        Processes::OutOfMemory { node } => {
            let block = system.block_of(node);
            let settings = [key_name::MEMORY, key_name::REQUEST_MEMORY]
                .map(|key| Owner::Block(block).with(key, ""));
            vec![supposing(Premise::AmpleMemory(block), settings)]
        }
        Processes::Liveness { node, .. } => {
            let (block, declared) = (system.block_of(node), system.model.block_of(node));
            vec![declared.liveness().and_then(|(index, _)| {
                let probe =
                    Owner::Operation(block, declared.operations[usize::from(index)].name.clone());
                probe.suppose(Premise::NoProbe(block), keys::PROBE_PERIOD, FOREVER)
            })]
        }
        Processes::Startup { node, .. } => {
            let block = system.block_of(node);
            let operations = system.model.blocks[block].operations.iter();
            let owners = operations.filter(|operation| operation.is_startup);
            let owners = owners.map(|operation| Owner::Operation(block, operation.name.clone()));
            vec![settings(owners.map(|owner| owner.with(keys::STARTUP, "")))]
        }
        Processes::Ejected { edge, .. } => {
            let owner = Owner::Edge(edge);
            let fails = system
                .policy(edge)
                .is_some_and(|policy| policy.all_unhealthy == AllUnhealthy::Fail);
            let calls = fails.then(|| owner.with(keys::ALL_UNHEALTHY, "call"));
            vec![supposing(
                Premise::NoEjection(edge),
                calls.into_iter().chain([owner.with(keys::PANIC, "100%")]),
            )]
        }
        Processes::NotScaledOut { block, serving, workers_wait, .. } => {
            let most = system.scaling(block).map_or(0, |scaling| scaling.bounds.most);
            vec![match serving < most.into() {
                true => Owner::Block(block).set(keys::REPLICAS, most),
                false => headroom(block, all, system).filter(|_| !workers_wait),
            }]
        }
        Processes::ScaledIn { block, .. } => {
            vec![Owner::Block(block).suppose(Premise::NoScaleIn(block), keys::COOLDOWN, FOREVER)]
        }
    }
}

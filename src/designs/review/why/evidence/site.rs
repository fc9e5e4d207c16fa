//! Where in the design a piece of evidence lies, and which mechanism it shows.

use kernel::ids::NodeId;

use kernel::time::Time;
use pattern::telemetry::{Pool, Reason};

use super::*;
use crate::why::Mechanism;
use crate::why::system::System;

/// What a step says besides its words.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Site {
    pub mechanism: Mechanism,
    pub block: BlockId,
    pub edge: Option<Edge>,
    /// The replica of the block, if it is about one.
    pub node: Option<NodeId>,
}

fn at(mechanism: Mechanism, block: BlockId) -> Site {
    Site { mechanism, block, edge: None, node: None }
}

fn at_node(mechanism: Mechanism, node: NodeId, system: &System) -> Site {
    Site { node: Some(node), ..at(mechanism, system.block_of(node)) }
}

fn at_caller(mechanism: Mechanism, edge: Edge) -> Site {
    Site { mechanism, block: edge.from, edge: Some(edge), node: None }
}

fn at_callee(mechanism: Mechanism, edge: Edge) -> Site {
    Site { mechanism, block: edge.to, edge: Some(edge), node: None }
}

impl Evidence {
    /// Whether it is of the same kind and about the same place as other evidence, so that a chain needs only one.
    pub fn repeats(&self, other: &Evidence, system: &System) -> bool {
        use Evidence::*;
        use std::mem::discriminant as kind;

        let is_alike = match (self, other) {
            (Calls(one), Calls(other)) => kind(one) == kind(other),
            (
                Locks(self::Locks::Held { holding: one, .. }),
                Locks(self::Locks::Held { holding: other, .. }),
            ) => kind(one) == kind(other),
            (Locks(one), Locks(other)) => kind(one) == kind(other),
            (Demand(one), Demand(other)) => kind(one) == kind(other),
            (Processes(one), Processes(other)) => kind(one) == kind(other),
            (Events(one), Events(other)) => kind(one) == kind(other),
            _ => self == other,
        };
        is_alike && self.site(system) == other.site(system)
    }

    /// Whether it is a state, which also holds later than its time, and no single event.
    pub fn lasts(&self) -> bool {
        matches!(
            self,
            Evidence::Calls(Calls::Many { .. } | Calls::Work { .. } | Calls::WaitsFor { .. })
                | Evidence::Calls(Calls::Network { .. } | Calls::Replication { .. })
                | Evidence::Pools(_)
                | Evidence::Locks(_)
                | Evidence::Demand(_)
                | Evidence::Events(
                    Events::Backlog { .. } | Events::Consumers(_) | Events::Crowded(_)
                )
                | Evidence::Effects(Effects::StuckOutbox { .. })
                | Evidence::Data(Data::Lost { .. })
        )
    }

    /// From when on its figures were taken, if it is a state that has any.
    pub fn seen(&self) -> Option<Time> {
        match self {
            Evidence::Pools(Pools::Full(full)) => Some(full.seen),
            Evidence::Demand(Demand::Misses(misses)) => Some(misses.hits.window.from),
            Evidence::Demand(
                Demand::Retries { calls: tally, .. } | Demand::Conflicts { conflicts: tally, .. },
            ) => Some(tally.window.from),
            _ => None,
        }
    }

    pub fn site(&self, system: &System) -> Site {
        match self {
            Evidence::Calls(calls) => of_calls(calls, system),
            Evidence::Pools(pools) => of_pools(pools, system),
            Evidence::Locks(locks) => of_locks(locks),
            Evidence::Demand(demand) => of_demand(demand, system),
            Evidence::Processes(processes) => of_processes(processes, system),
            Evidence::Events(events) => of_events(events),
            Evidence::Effects(effects) => of_effects(effects, system),
            Evidence::Data(data) => of_data(data, system),
            Evidence::Flaw(flaw) => flaw.site(),
            Evidence::Unknown(block) => at(Mechanism::Unknown, *block),
        }
    }
}

impl Site {
    /// The block that is called, or else its own.
    pub fn target(self) -> BlockId {
        self.edge.map_or(self.block, |edge| edge.to)
    }
}

impl Holders {
    /// The edge whose calls or connections they wait for.
    pub fn edge(self, system: &System) -> Option<Edge> {
        let (Wait::Call(to) | Wait::Queue(Pool::Connections(to))) = self.wait else { return None };
        Some(Edge { from: self.block, to: system.block_of_role(to) })
    }
}

impl Flaw {
    pub fn site(self) -> Site {
        use Mechanism::*;

        match self {
            Flaw::SingleNode(block)
            | Flaw::OneZone(block)
            | Flaw::OneRegion(block)
            | Flaw::Colocated { block, .. } => at(SinglePoint, block),
            Flaw::SlowFailover(block) | Flaw::NoFailover(block) => at(Failover, block),
            Flaw::LongTimeout(edge) | Flaw::TightTimeout(edge) => at_caller(Timeout, edge),
            Flaw::NoQuota(block, _) => at(NoisyNeighbour, block),
            Flaw::NoRetry(edge) | Flaw::HardDependency(edge) => at_caller(Dependency, edge),
            Flaw::VolatileStorage(block) => at(LostWrites, block),
            Flaw::SlowStart(block) => at(SlowStart, block),
            Flaw::Overlap(job) => at(Overlap, job),
            Flaw::EarlyMarker(edge) => at_caller(SkippedRetry, edge),
            Flaw::DualWrite(edge) => at_caller(Interruption, edge),
        }
    }
}

fn of_calls(calls: &Calls, system: &System) -> Site {
    use Mechanism::*;

    match *calls {
        Calls::Many { edge, .. } => at_caller(FanOut, edge),
        Calls::TimedOut { edge, .. } => at_caller(Timeout, edge),
        Calls::Failed { edge, .. } => at_caller(Errors, edge),
        Calls::Errors { block, .. } => at(Errors, block),
        Calls::Rejected { node, .. } => at_node(Rejection, node, system),
        Calls::HeldBack { edge, reason: Reason::BulkheadFull } => at_caller(FullPool, edge),
        Calls::HeldBack { edge, .. } => at_caller(Rejection, edge),
        Calls::NoPrimary { edge } => at_callee(Failover, edge),
        Calls::Routed { edge, state: Impairment::Slow | Impairment::Failing, .. } => {
            at_caller(Imbalance, edge)
        }
        Calls::Silent { edge, .. } | Calls::Routed { edge, .. } => at_caller(Unreachable, edge),
        Calls::DownMidCall { edge, .. } => at_callee(Unreachable, edge),
        Calls::Network { edge, .. } => at_caller(Network, edge),
        Calls::Replication { node, .. } => at_node(Replication, node, system),
        Calls::Work { node, .. } => at_node(SlowWork, node, system),
        Calls::WaitsFor { ref path, .. } => match path[..] {
            [.., from, to] => at_caller(SlowWork, Edge { from, to }),
            _ => at(SlowWork, path.first().copied().unwrap_or(0)),
        },
        Calls::AwaitsOriginal { block, .. } => at(Repetition, block),
        Calls::AwaitsFill { cache, .. } => at(ColdCache, cache),
    }
}

fn of_pools(pools: &Pools, system: &System) -> Site {
    let full = match pools {
        Pools::Full(full) => full,
        Pools::Neighbour { members, .. } | Pools::Bystander { members, .. } => {
            return at(Mechanism::NoisyNeighbour, system.block_of(members.node));
        }
    };

    let mechanism = match full.state {
        Saturation::Held { .. } => Mechanism::FullPool,
        Saturation::Deadlocked => Mechanism::Deadlock,
        Saturation::Overloaded | Saturation::Draining | Saturation::SlowWork => Mechanism::Overload,
    };
    let edge = full.holders.edge(system).filter(|_| mechanism != Mechanism::Overload);
    Site { edge, ..at(mechanism, system.block_of(full.members.node)) }
}

fn of_locks(locks: &Locks) -> Site {
    match *locks {
        Locks::Waits { edge, .. }
        | Locks::Behind { edge, .. }
        | Locks::Held { edge, holding: Holding::Write(_), .. } => {
            at_callee(Mechanism::LockQueue, edge)
        }
        Locks::Held { edge, .. } | Locks::Leased { edge, .. } => {
            at_caller(Mechanism::LockQueue, edge)
        }
        Locks::Deadlock { store, .. } => at(Mechanism::Deadlock, store),
    }
}

fn of_demand(demand: &Demand, system: &System) -> Site {
    use Mechanism::*;

    match *demand {
        Demand::Retries { edge, .. } => at_caller(Retries, edge),
        Demand::Redeliveries { edge, .. } => at_caller(Redelivery, edge),
        Demand::Misses(ref misses) => {
            at_callee(ColdCache, Edge { from: misses.edge.from, to: misses.cache })
        }
        Demand::Stampede { edge, .. } => at_caller(Stampede, edge),
        Demand::Conflicts { edge, .. } => at_caller(Conflicts, edge),
        Demand::Surge { edge, .. } => at_caller(Surge, edge),
        Demand::HotKey { block, .. } => at(HotKey, block),
        Demand::Uneven { node, .. } => at_node(Imbalance, node, system),
    }
}

fn of_processes(processes: &Processes, system: &System) -> Site {
    use Mechanism::*;

    match *processes {
        Processes::StaleEndpoint { edge, .. } => at_callee(StaleEndpoint, edge),
        Processes::CutShort { node } => at_node(StaleEndpoint, node, system),
        Processes::SteppedDown { node } => at_node(Failover, node, system),
        Processes::Refuses { edge, .. } | Processes::NoneReady { edge } => {
            at_callee(Unreachable, edge)
        }
        Processes::Crashes { node, broker: Some(from), .. } => {
            at_callee(CrashLoop, Edge { from, to: system.block_of(node) })
        }
        Processes::Crashes { node, .. }
        | Processes::OutOfMemory { node }
        | Processes::Liveness { node, .. }
        | Processes::Startup { node, .. } => at_node(CrashLoop, node, system),
        Processes::Sent { load, .. } => at(Effect, load),
        Processes::Ejected { edge, .. } => at_callee(Ejection, edge),
        Processes::ScaledIn { block, .. } => at(ScaleIn, block),
        Processes::NotScaledOut { block, .. } | Processes::Missing { block, .. } => {
            at(FewReplicas, block)
        }
    }
}

fn of_events(events: &Events) -> Site {
    use Mechanism::*;

    match *events {
        Events::Backlog { edge, .. } | Events::Stranded { edge, .. } => at_caller(Backlog, edge),
        Events::Consumers(ref consumers) => match consumers.callee {
            Some(to) => at_caller(SlowWork, Edge { from: consumers.edge.to, to }),
            None => at_callee(SlowWork, consumers.edge),
        },
        Events::Crowded(ref crowding) => at_callee(NoisyNeighbour, crowding.edge),
        Events::Full { broker, .. } => at(Backlog, broker),
        Events::PollTimeout { edge, .. } => at_callee(PollTimeout, edge),
        Events::Rebalanced { edge, .. } | Events::Redelivered { edge, .. } => {
            at_caller(Redelivery, edge)
        }
        Events::DeadLetter { edge, .. } | Events::CommittedEarly { edge, .. } => {
            at_caller(Abandonment, edge)
        }
        Events::Discarded { edge, .. } => at_callee(Abandonment, edge),
        Events::LostInFailover { edge, .. } => at_caller(LostWrites, edge),
    }
}

fn of_effects(effects: &Effects, system: &System) -> Site {
    match *effects {
        Effects::Done { node, .. } | Effects::Unmatched { node, .. } => {
            at_node(Mechanism::Effect, node, system)
        }
        Effects::Repeated { edge, .. } => at_caller(Mechanism::Repetition, edge),
        Effects::InDoubt(ref attempt) => at_caller(Mechanism::LateTimeout, attempt.edge),
        Effects::Interrupted { node, by: Interruption::Call { callee, .. }, .. } => {
            at_caller(Mechanism::Interruption, Edge { from: system.block_of(node), to: callee })
        }
        Effects::Unfinished { node, .. } | Effects::Interrupted { node, .. } => {
            at_node(Mechanism::Interruption, node, system)
        }
        Effects::Dropped { edge, .. } | Effects::StuckOutbox { edge, .. } => {
            at_caller(Mechanism::Abandonment, edge)
        }
        Effects::Skipped { block, .. } => at(Mechanism::Abandonment, block),
        Effects::Recurs { .. } => at(Mechanism::Violation, 0),
    }
}

fn of_data(data: &Data, system: &System) -> Site {
    use Mechanism::*;

    match *data {
        Data::Read { edge, node, .. } => Site { node: Some(node), ..at_callee(Effect, edge) },
        Data::Overwrite(ref write) => at_caller(Race, write.edge),
        Data::Blind { edge, .. } | Data::SeparateCommits { edge, .. } => at_caller(Race, edge),
        Data::Lagging { edge, node, .. } => Site { node: Some(node), ..at_callee(StaleRead, edge) },
        Data::StaleEntry { node, .. } => at_node(StaleRead, node, system),
        Data::EarlyInvalidation { edge, .. } | Data::Expired { edge, .. } => {
            at_caller(StaleRead, edge)
        }
        Data::Branch(ref branch) => at_caller(StaleRead, branch.edge),
        Data::TakesOver { node, .. } => at_node(Failover, node, system),
        Data::Lost { new, .. } => at_node(LostWrites, new, system),
        Data::LeaseExpired { store, .. } => at(Failover, store),
        Data::OldLeader { node, store, .. } => Site {
            node: Some(node),
            ..at_caller(OldLeader, Edge { from: system.block_of(node), to: store })
        },
        Data::Overtakes { block, broker, .. } => {
            Site { edge: broker.map(|from| Edge { from, to: block }), ..at(Reordering, block) }
        }
        Data::LateWrite { store, .. } => at(Reordering, store),
    }
}

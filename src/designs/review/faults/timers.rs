//! The timers of a design that a fault may have to outlast, and the walks through its model that find them.

use std::collections::VecDeque;

use kernel::time::Duration;
use language::model::{
    Block, BlockId, Edge, Instruction, Kind, Model, Policy, Query, Request, Rollout, Service,
};
use language::text::tree::Verb;

/// The batches of a deploy that are watched. Later ones repeat them.
const BATCHES: u16 = 3;

/// The longest that a call or a delivery can go on, with all its retries.
pub fn patience(policy: &Policy) -> Duration {
    let retries = (1..=policy.retries).map(|retry| policy.backoff.longest(retry) + policy.timeout);
    let all = retries.fold(policy.timeout, |sum, retry| sum + retry);
    policy.deadline.map_or(all, |deadline| deadline.min(all))
}

/// The silence after which the leader of a block is replaced.
pub fn failover(block: &Block) -> Option<Duration> {
    let silence = match &block.kind {
        Kind::Service(service) => service.leader,
        Kind::Store(store) if store.has_backups() => Some(store.takeover().max(store.sync_timeout)),
        Kind::Broker(broker) => Some(broker.failover),
        _ => None,
    };
    silence.filter(|_| block.replicas() > 1)
}

/// The silence after which brokers give the events of a consumer to another.
pub fn session(model: &Model, block: &Block) -> Option<Duration> {
    let of_edge = |edge: &Edge| match &model.block(edge.from).kind {
        Kind::Broker(broker) if broker.has_sessions() => {
            Some(broker.session_timeout + broker.rebalance)
        }
        Kind::Broker(_) => Some(edge.policy.timeout),
        _ => None,
    };
    inbound(model, block).filter_map(of_edge).max()
}

/// The longest lease that a block takes. An entry that it inserts into a cache is one too, as with `SET NX`.
pub fn lease(model: &Model, block: &Block) -> Option<Duration> {
    let leases = block.steps().filter_map(|step| match step {
        Instruction::Acquire(_, _, length) => Some(*length),
        _ => None,
    });
    let entries = block.steps().flat_map(requests).filter_map(|request| {
        match (&request.query, &model.block(model.edge(request.edge).to).kind) {
            (Query::Set(Verb::Insert, _), Kind::Cache(cache)) => Some(cache.ttl.allowance()),
            _ => None,
        }
    });
    leases.chain(entries).max()
}

/// The operations of a block that are probes, each with the time after which its failures restart a replica or take it out.
pub fn probes(model: &Model, block: &Block) -> Vec<(u8, Duration)> {
    let liveness = block.liveness().map(|(operation, probe)| {
        (operation, probe.period.max(probe.timeout) * u64::from(probe.failures) + probe.timeout)
    });
    let checks = inbound(model, block).filter_map(|edge| {
        let check = edge.policy.check?;
        Some((edge.policy.probe?, (check.interval + check.timeout) * u64::from(check.fall)))
    });
    checks.chain(liveness).collect()
}

/// How long it takes to deploy the first batches of a service.
pub fn rollout(service: &Service) -> Duration {
    let lifecycle = &service.lifecycle;
    let batch = lifecycle.batch.ceil_of(service.replicas).max(1);
    let batches = u64::from(service.replicas.div_ceil(batch).min(BATCHES));
    let drain = lifecycle.drain.allowance();
    match lifecycle.rollout {
        Rollout::Surge => launch(service) * batches + drain,
        Rollout::Replace | Rollout::Timed => (drain + launch(service)) * batches,
    }
}

/// How long a new process needs until it gets requests.
pub fn launch(service: &Service) -> Duration {
    service.lifecycle.start.allowance() + service.lifecycle.discovery.allowance()
}

/// The blocks that an operation calls, directly or not.
pub fn callees(model: &Model, block: BlockId, operation: u8) -> Vec<BlockId> {
    let requests_of = |(block, index): (BlockId, u8)| {
        let operation = model.block(block).operations.get(usize::from(index));
        operation.into_iter().flat_map(|own| &own.program).flat_map(requests)
    };
    let callee = |request: &Request| model.edge(request.edge).to;
    let called = |request: &Request| match request.query {
        Query::Operation(index, _) | Query::Broadcast(index, _) => Some((callee(request), index)),
        _ => None,
    };
    let all = breadth_first(&[(block, operation)], |own| requests_of(own).filter_map(called));
    all.into_iter().flat_map(requests_of).map(callee).collect()
}

/// A block, and those that it reaches along some edges.
pub fn reached(model: &Model, from: BlockId, is_open: &dyn Fn(&Edge) -> bool) -> Vec<BlockId> {
    breadth_first(&[from], |block| {
        outbound(model, model.block(block)).filter(|edge| is_open(edge)).map(|edge| edge.to)
    })
}

/// The roots and all that they lead to, each once and the nearest first.
pub fn breadth_first<T: Copy + PartialEq, I: Iterator<Item = T>>(
    roots: &[T],
    successors: impl Fn(T) -> I,
) -> Vec<T> {
    let mut open = VecDeque::from(roots.to_vec());
    let mut found = Vec::new();
    while let Some(next) = open.pop_front() {
        if !found.contains(&next) {
            found.push(next);
            open.extend(successors(next));
        }
    }
    found
}

pub fn inbound<'a>(model: &'a Model, block: &'a Block) -> impl Iterator<Item = &'a Edge> {
    block.callers.iter().map(|edge| model.edge(*edge))
}

pub fn outbound<'a>(model: &'a Model, block: &'a Block) -> impl Iterator<Item = &'a Edge> {
    block.edges.iter().map(|edge| model.edge(*edge))
}

pub fn requests(step: &Instruction) -> &[Request] {
    match step {
        Instruction::Call(call) => &call.requests,
        Instruction::Send(request) => std::slice::from_ref(request),
        _ => &[],
    }
}

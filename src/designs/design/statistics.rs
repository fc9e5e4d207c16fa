//! Sums up the meters of all nodes to the metrics of each load, block and edge.

use common::quorum;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::declare::Cluster;
use pattern::statistics::{
    Counted, Gauges, Level, NodeStatus, Phase, Statistics, count, count_overdue, outcomes,
    set_failing_operation, set_mechanisms,
};

use crate::model::{Block, CallMode, Edge, Instruction, Kind, Mode, Model, Query, Request};
use crate::runtime::meter::{Meter, Meters};
use crate::{Design, mechanisms};

/// The metrics of the declared blocks, then of the edges between them.
pub fn collect(design: &Design, cluster: &Cluster<Design>) -> Vec<Statistics> {
    let Design { model, allowances, .. } = design;
    let blocks = model.declared_blocks().zip(allowances.iter()).map(|(block, allowance)| {
        let mut part = of_block(model, block, cluster);
        let waits = long_waits(block, &|meters| &meters.own, *allowance, cluster);
        count_overdue(&mut part, &waits, *allowance);
        set_failing_operation(&mut part, failing_operation(model, block, cluster));
        set_mechanisms(&mut part, mechanisms::of_block(model, block, cluster));
        part
    });
    let edges = model.declared_edges().map(|edge| {
        let mut part = of_edge(model, edge, cluster);
        let caller = model.block(edge.from);
        let allowance = allowances[usize::from(edge.to)];
        let waits = long_waits(caller, &|meters| &meters.edges[edge.slot], allowance, cluster);
        count_overdue(&mut part, &waits, allowance);
        if edge.call == Some(CallMode::Async) {
            let calls = outcomes(&part);
            count(&mut part, Counted::UnsuccessfulAsyncCalls, calls.failed + calls.overdue);
        }
        if matches!(caller.kind, Kind::Broker(_)) {
            let slowest = part.latency.max();
            count(&mut part, Counted::SlowestDelivery, slowest.0);
        }
        set_mechanisms(&mut part, mechanisms::of_edge(model, edge, cluster));
        part
    });
    blocks.chain(edges).collect()
}

/// The operation at which all failed requests of a load have ended, if it calls others too.
fn failing_operation(model: &Model, load: &Block, cluster: &Cluster<Design>) -> Option<String> {
    let called = |instruction: &Instruction| {
        let Instruction::Call(call) = instruction else { return None };
        let [Request { edge, query: Query::Operation(index, _), .. }] = call.requests[..] else {
            return None;
        };
        Some((model.edge(edge).to, index))
    };
    let program = &load.operations.first()?.program;
    let addresses = load.ids().flat_map(|node| &cluster.disk(node).meters.0.failed_at);
    let mut failures = addresses.map(|address| called(program.get(usize::from(*address))?));

    let first = failures.next()??;
    let has_others = program.iter().filter_map(called).any(|other| other != first);
    let (callee, index) = (model.block(first.0), usize::from(first.1));
    (has_others && failures.all(|other| other == Some(first)))
        .then(|| format!("{}.{}", callee.name, callee.operations[index].name))
}

/// The waits beyond an allowance, in one meter of each running node of a block.
fn long_waits(
    block: &Block,
    meter: &dyn Fn(&Meters) -> &Meter,
    allowance: Duration,
    cluster: &Cluster<Design>,
) -> Vec<Duration> {
    let mut waits = Vec::new();
    for node in block.ids().filter(|node| cluster.node(*node).is_some()) {
        let (meters, now) = meters(node, cluster);
        waits.extend(meter(meters).waits(now).take_while(|wait| *wait > allowance));
    }
    waits
}

/// The meters of a node, and the time up to which they count: a node that is down has no workers and no queue.
fn meters<'a>(node: NodeId, cluster: &'a Cluster<Design>) -> (&'a Meters, Time) {
    let meters = &cluster.disk(node).meters.0;
    (meters, if cluster.node(node).is_some() { cluster.monotonic(node) } else { meters.last })
}

fn of_block(model: &Model, block: &Block, cluster: &Cluster<Design>) -> Statistics {
    let kind = if block.keyword == "cron" { "load" } else { block.keyword };
    let mut it = Statistics::new(kind, block.name.clone(), Duration(cluster.now.0));
    let (has_workers, has_lag) = match &block.kind {
        Kind::Service(service) => (service.workers().workers > 0, false),
        Kind::Store(store) => (true, store.replicas > 1 && !store.is_leaderless()),
        kind => (false, matches!(kind, Kind::Broker(_))),
    };
    (it.utilisation, it.queue) = (has_workers.then_some((0, 0)), has_workers.then(Level::default));
    (it.lag, it.hits) =
        (has_lag.then(Level::default), matches!(block.kind, Kind::Cache(_)).then_some((0, 0)));
    for node in block.ids() {
        let (meters, until) = meters(node, cluster);
        meters.own.add_to(&mut it, until);
        it.lag = it.lag.map(|lag| lag.merge(meters.lag.level(until)));
        it.hits = it.hits.map(|(hits, lookups)| (hits + meters.hits.0, lookups + meters.hits.1));
        let mut status = NodeStatus::default();
        if let Some(running) = cluster.node(node) {
            status.gauges = Gauges { lag: meters.lag.value(), ..meters.own.gauges() };
            status.phase = Phase::Ready;
            running.state.status(block, &cluster.disk(node).kept, &mut status);
        }
        it.nodes.push(status);
    }
    if has_workers {
        count_work(model, block, cluster, &mut it);
    }
    if matches!(&block.kind, Kind::Store(store) if store.mode == Mode::Majority) {
        count_lost_majorities(block, &mut it);
    }
    it
}

fn count_lost_majorities(store: &Block, part: &mut Statistics) {
    let is_running = |replica: &&NodeStatus| replica.phase != Phase::Stopped;
    let majority = usize::from(quorum::majority(store.replicas()));
    let shards = part.nodes.chunks(store.replicas().into());
    let lost = shards.filter(|shard| shard.iter().filter(is_running).count() < majority).count();
    if lost > 0 {
        count(part, Counted::ShardsWithoutMajority, lost as u64);
    }
}

fn of_edge(model: &Model, edge: &Edge, cluster: &Cluster<Design>) -> Statistics {
    let (from, to) = (model.block(edge.from), model.block(edge.to));
    let mut it =
        Statistics::new("edge", format!("{} -> {}", from.name, to.name), Duration(cluster.now.0));
    let has_pool = edge.policy.pool.is_some();
    (it.attempts, it.utilisation, it.queue) =
        (Some(0), has_pool.then_some((0, 0)), has_pool.then(Level::default));
    for node in from.ids() {
        let (meters, until) = meters(node, cluster);
        let meter = meters.edges.get(edge.slot);
        meter.into_iter().for_each(|meter| meter.add_to(&mut it, until));
        let gauges = meter.filter(|_| cluster.node(node).is_some()).map(Meter::gauges);
        it.nodes.push(NodeStatus { gauges: gauges.unwrap_or_default(), ..NodeStatus::default() });
        let circuit =
            cluster.node(node).and_then(|running| running.state.calls()?.circuit(edge.slot));
        if circuit.is_some_and(|circuit| !circuit.is_closed()) {
            count(&mut it, Counted::OpenBreakers, 1);
        }
        if let Some(Meter { compensations: undone @ 1.., .. }) = meter {
            count(&mut it, Counted::Compensations, *undone);
        }
    }
    if spans_regions(model, from) || spans_regions(model, to) {
        count_destinations(model, edge, cluster, &mut it);
    }
    it
}

/// Counts the work of the parts of a block that get different traffic: the replicas of a store, or the regions of a
/// service. In their mean, an idle standby would hide that the primary is saturated.
fn count_work(model: &Model, block: &Block, cluster: &Cluster<Design>, part: &mut Statistics) {
    let has_backups = matches!(&block.kind, Kind::Store(store) if store.has_backups());
    if !has_backups && !spans_regions(model, block) {
        return;
    }
    for node in block.ids() {
        let first = match has_backups {
            true => block.node(block.index_of(node) % block.replicas()),
            false => first_in(model, block, model.placement.region(node)),
        };
        let (meters, until) = meters(node, cluster);
        count(part, Counted::Busy(first), meters.own.usage.busy.integral(until));
        count(part, Counted::Available(first), meters.own.usage.available.integral(until));
    }
}

/// Counts the attempts of an edge for each pair of regions.
fn count_destinations(
    model: &Model,
    edge: &Edge,
    cluster: &Cluster<Design>,
    part: &mut Statistics,
) {
    let (caller, callee) = (model.block(edge.from), model.block(edge.to));
    for node in caller.ids() {
        let Some(meter) = cluster.disk(node).meters.0.edges.get(edge.slot) else { continue };
        let from = first_in(model, caller, model.placement.region(node));
        for (region, attempts) in
            (0..).zip(&meter.destinations).filter(|(_, attempts)| **attempts > 0)
        {
            count(part, Counted::Attempts { from, to: first_in(model, callee, region) }, *attempts);
        }
    }
}

fn spans_regions(model: &Model, block: &Block) -> bool {
    let region = |node| model.placement.region(node);
    block.ids().any(|node| region(node) != region(block.node(0)))
}

/// The first node that a block has in a region.
fn first_in(model: &Model, block: &Block, region: u8) -> NodeId {
    block.ids().find(|node| model.placement.region(*node) == region).unwrap_or(block.node(0))
}

//! The replicas and zones that capacity is measured without, and how long a design needs to get over their loss.
//!
//! Their processes are killed at the start, before open loads begin, and stay dead. So a run shows what the rest can take, and not
//! the failover, which is the subject of [`crate::faults`].

use kernel::ids::{NodeId, Seed};
use kernel::rng::{Purpose, Rng};
use kernel::time::Duration;
use language::model::{Block, Kind, Model};

/// The longest time that a run waits for a failover.
const SETTLING_MAX: Duration = Duration::secs(300);

/// Some nodes that are down.
#[derive(Clone)]
pub(super) struct Outage {
    /// What actions call them: `api0`, `zone eu-a`.
    pub name: String,
    /// The index of their block, if they have only one.
    pub block: Option<usize>,
    pub nodes: Vec<u16>,
}

/// One replica of each block that has several, and of a store both the primary and another. `hot_node` gives the node
/// of a block that has more work than the others.
pub(super) fn replicas(
    model: &Model,
    name: &dyn Fn(NodeId) -> String,
    hot_node: &dyn Fn(usize) -> Option<u16>,
) -> Vec<Outage> {
    let mut outages = Vec::new();
    for (index, block) in model.declared_blocks().enumerate().filter(|(_, block)| is_own(block)) {
        let indexes = match &block.kind {
            Kind::Service(service) if service.replicas > 1 || service.autoscaler.is_some() => 0..1,
            Kind::Store(store) if store.replicas > 1 => {
                let hot = hot_node(index).map_or(0, |node| block.index_of(NodeId(node)));
                let primary = hot - hot % store.replicas;
                primary..primary + if store.has_backups() { 2 } else { 1 }
            }
            Kind::Cache(_) | Kind::Broker(_) if block.node_count() > 1 => 0..1,
            _ => continue,
        };
        outages.extend(indexes.map(|replica| block.node(replica)).map(|node| Outage {
            name: name(node),
            block: Some(index),
            nodes: vec![node.0],
        }));
    }
    outages
}

/// Each zone, unless it has all that can fail.
pub(super) fn zones(model: &Model) -> Vec<Outage> {
    let all = model.blocks.iter().filter(|block| is_own(block)).flat_map(Block::ids).count();
    let zones = model.placement.groups.iter().filter(|group| group.kind == "zone");
    let outages = zones.map(|zone| {
        let own = zone.nodes.iter().filter(|node| is_own(model.block_of(**node)));
        let nodes = own.map(|node| node.0).collect();
        Outage { name: format!("zone {}", zone.name), block: None, nodes }
    });
    outages.filter(|outage| (1..all).contains(&outage.nodes.len())).collect()
}

/// Whether the design runs a block itself.
fn is_own(block: &Block) -> bool {
    !block.is_implied()
        && !block.is_invented()
        && !matches!(block.kind, Kind::Load(_))
        && block.keyword != "external"
}

/// The time after which failovers, health checks and consumer groups have dealt with the loss of some nodes.
pub(super) fn settling(model: &Model, nodes: &[u16]) -> Duration {
    let times = nodes.iter().map(|node| settling_of(model, model.block_of(NodeId(*node))));
    times.max().map_or(Duration::ZERO, |time| (time + Duration::secs(1)).min(SETTLING_MAX))
}

fn settling_of(model: &Model, block: &Block) -> Duration {
    let own = match &block.kind {
        Kind::Service(service) => {
            let mut rng = Rng::stream(Seed(0), Purpose::Faults);
            let discoveries = (0..100).map(|_| service.lifecycle.discovery.draw(&mut rng));
            discoveries.max().unwrap_or_default().max(service.leader.unwrap_or_default() * 2)
        }
        // An election can take a second round.
        Kind::Store(store) if store.has_backups() => store.takeover().max(store.sync_timeout) * 3,
        Kind::Broker(broker) if broker.replicas > 1 => broker.failover * 3 + broker.rebalance,
        _ => Duration::ZERO,
    };

    let of_callers = block.callers.iter().map(|edge| {
        let edge = model.edge(*edge);
        match (&model.block(edge.from).kind, edge.policy.check) {
            (Kind::Broker(broker), _) if broker.has_sessions() => {
                broker.session_timeout + broker.rebalance * 2
            }
            (_, Some(check)) => (check.interval + check.timeout) * check.fall.into(),
            _ => Duration::ZERO,
        }
    });
    of_callers.fold(own, Duration::max)
}

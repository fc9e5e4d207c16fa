//! Describes the structure of a model to those who draw and review designs.

use kernel::ids::NodeId;
use pattern::architecture::{self, Architecture, Edge, Region};
use pattern::language::Group;

use crate::model::{Block, Kind, Model};

/// The declared blocks, and the edges between them.
pub fn describe(model: &Model) -> Architecture {
    let is_broker = |block| matches!(model.block(block).kind, Kind::Broker(_));
    let edges = model.declared_edges().map(|it| Edge {
        from: it.from.into(),
        to: it.to.into(),
        is_async: is_broker(it.from) || is_broker(it.to),
    });
    let groups = |kind| model.placement.groups.iter().filter(move |it| it.kind == kind);
    let region = |whole: &Group| Region {
        whole: whole.clone(),
        zones: groups("zone").filter(|it| whole.nodes.contains(&it.nodes[0])).cloned().collect(),
    };
    Architecture {
        blocks: model.declared_blocks().map(|it| block(model, it)).collect(),
        edges: edges.collect(),
        regions: groups("region").map(region).collect(),
    }
}

fn block(model: &Model, block: &Block) -> architecture::Block {
    let (kind, shards) = match &block.kind {
        Kind::Load(_) => (architecture::Kind::Load, 1),
        Kind::Store(it) => (architecture::Kind::Store, block.node_count() / it.replicas),
        Kind::Cache(_) => (architecture::Kind::Cache, block.node_count()),
        Kind::Broker(it) => (architecture::Kind::Broker, it.partitions.unwrap_or(1)),
        _ if block.keyword == "external" => (architecture::Kind::External, 1),
        _ => (architecture::Kind::Service, 1),
    };
    let callees = block.edges.iter().map(|edge| model.block(model.edge(*edge).to));
    let auxiliary: Vec<NodeId> =
        callees.filter(|it| it.is_implied()).flat_map(Block::ids).collect();
    let latency = block.latency().filter(|_| kind == architecture::Kind::External);
    architecture::Block {
        name: block.name.clone(),
        label: block.label.as_ref().unwrap_or(&block.name).clone(),
        kind,
        nodes: block.nodes.clone(),
        auxiliary,
        shards,
        latency: latency.map(|delay| delay.to_string()),
    }
}

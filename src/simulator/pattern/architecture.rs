//! The structure of a design as plain data, for pictures and reviews: its blocks, edges and regions.

use std::ops::Range;

use kernel::ids::NodeId;

use crate::language::Group;

/// The blocks and edges of a design. The [metrics](crate::statistics::Statistics) of its run are those of the blocks in
/// this order, followed by those of the edges.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Architecture {
    /// The blocks that the text declares. The index of one is its role.
    pub blocks: Vec<Block>,
    /// The pairs of blocks of which the first calls the second, or delivers events to it.
    pub edges: Vec<Edge>,
    /// The regions that have nodes.
    pub regions: Vec<Region>,
}

/// A part of a design, with one node or several that are alike.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Block {
    /// Its name in the text.
    pub name: String,
    /// What pictures call it.
    pub label: String,
    /// What it is.
    pub kind: Kind,
    /// Its nodes, with those that only run after it has scaled out.
    pub nodes: Range<u16>,
    /// The nodes that it implies: its autoscaler, and the store of its idempotency keys.
    pub auxiliary: Vec<NodeId>,
    /// Among how many shards or partitions its keys are divided.
    pub shards: u16,
    /// The latency that an external dependency declares, as it is written.
    pub latency: Option<String>,
}

/// The kinds of block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A source of requests: users, or a cron job.
    Load,
    /// A service with workers and a queue.
    Service,
    /// Somebody else's service.
    External,
    /// A database.
    Store,
    /// A cache.
    Cache,
    /// A broker: a log if it has several shards.
    Broker,
}

/// The calls from one block to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Edge {
    /// The index of the caller.
    pub from: usize,
    /// The index of the block that is called.
    pub to: usize,
    /// Whether it carries events, to a broker or from one.
    pub is_async: bool,
}

/// A region with its zones.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Region {
    /// Its name, and the nodes that fail with it.
    pub whole: Group,
    /// Its zones that have nodes.
    pub zones: Vec<Group>,
}

impl Architecture {
    /// The index of the block that a node belongs to, or that implies it.
    pub fn block_of(&self, node: NodeId) -> Option<usize> {
        self.blocks.iter().position(|it| it.nodes.contains(&node.0) || it.auxiliary.contains(&node))
    }

    /// The index of the region that a node fails with.
    pub fn region_of(&self, node: NodeId) -> Option<usize> {
        self.regions.iter().position(|it| it.whole.nodes.binary_search(&node).is_ok())
    }

    /// The index of the edge from one block to another.
    pub fn edge_between(&self, from: usize, to: usize) -> Option<usize> {
        self.edges.iter().position(|it| (it.from, it.to) == (from, to))
    }

    /// The index of an edge among the metrics.
    pub fn part_of_edge(&self, edge: usize) -> usize {
        self.blocks.len() + edge
    }
}

impl Block {
    /// Its nodes.
    pub fn ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        self.nodes.clone().map(NodeId)
    }
}

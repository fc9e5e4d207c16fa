//! The checked model of a design: every name is resolved, every default filled in, and every operation compiled.
//!
//! `build` makes it from the syntax tree, with `compile` for the steps, `claims` for the promises and `placement`
//! for zones and regions. It does not change during a run.

mod balancer;
mod build;
mod caveats;
mod claims;
mod compile;
mod damage;
mod glossary;
mod ineffective;
mod kinds;
mod mix;
mod placement;
mod program;
mod remarks;
mod scope;
mod subscriptions;

pub use crate::text::calls::CallMode;
pub use caveats::Caveat;
pub use claims::{Claim, Facts, Objective, Projection, Promise};
pub use compile::steps_under_lock;
pub use kinds::*;
pub use mix::mix;
pub use placement::{Placement, zone_names};
pub use program::*;

use std::ops::Range;

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::diagnostic::Located;

use crate::assumptions::{Aspect, Aspects};
use crate::decisions::Decision;
use crate::origins::Origins;
use crate::promises::PromiseId;
use crate::quantity::{Delay, Pin};
use crate::text::tree::Tree;

/// The index of a block, which is also its role in the run.
pub type BlockId = u8;
/// The index of an edge.
pub type EdgeId = u16;
/// The index of a fact.
pub type FactId = u16;
/// The key of a request, a row or a cache entry.
pub type Key = u32;

/// A whole design.
#[derive(Debug)]
pub struct Model {
    /// The declared blocks in order, then the autoscalers, key stores and arbiters that they imply.
    pub blocks: Vec<Block>,
    pub edges: Vec<Edge>,
    /// How many of them come first, and carry the calls and events of the text.
    declared_edge_count: usize,
    /// The blocks that send requests. They number them in turn.
    pub loads: Vec<BlockId>,
    /// The block of each node.
    pub node_blocks: Vec<BlockId>,
    pub placement: Placement,
    pub facts: Vec<String>,
    /// Those that only promises name.
    pub unstated: Vec<FactId>,
    pub promises: Vec<Promise>,
    /// How long after the last action the success rate has to be back.
    pub recovery: Duration,
    /// Whether a promise says so.
    pub states_recovery: bool,
    /// What the text says and the run does not do.
    pub remarks: Vec<Located>,
    /// Whether one of them is about a setting that deliveries ignore. Only that fails a strict check, because designs
    /// that have passed one must keep passing.
    pub ignores_setting: bool,
    pub caveats: Vec<Caveat>,
    pub origins: Origins,
    pub written: crate::written::WrittenKeys,
    pub decisions: Vec<Decision>,
}

/// A part of the design, with one node or several that are alike.
#[derive(Debug)]
pub struct Block {
    pub name: String,
    /// Where its author has put its cards, in the order of its regions.
    pub pins: Vec<Pin>,
    /// What it is called in pictures, if not by its name.
    pub label: Option<String>,
    /// The group that it folds into in a large diagram.
    pub group: Option<String>,
    /// The word for its kind.
    pub keyword: &'static str,
    /// The short name of the product whose settings it has, for pictures.
    pub product: Option<&'static str>,
    pub kind: Kind,
    pub nodes: Range<u16>,
    pub supervision: Supervision,
    /// What it can be asked to do. Those of a broker are its events.
    pub operations: Vec<Operation>,
    /// The edges from it.
    pub edges: Vec<EdgeId>,
    /// The edges to it.
    pub callers: Vec<EdgeId>,
    /// The facts that its commits state.
    pub facts: Vec<FactId>,
    /// Those among them with which only a sweep finishes a request, as when it has undone that.
    pub settling: Vec<FactId>,
    /// Whether a promise is about its data, its queue or its lag.
    pub is_watched: bool,
    /// What is only a guess about it.
    pub assumed: Aspects,
    /// The guesses that a person has settled.
    pub confirmed: Aspects,
}

/// A pair of blocks of which the first calls the second.
#[derive(Debug)]
pub struct Edge {
    pub from: BlockId,
    pub to: BlockId,
    /// Its index among the edges of the calling block.
    pub slot: usize,
    pub policy: Policy,
    /// The strictest mode of its calls. Deliveries and outboxes have none.
    pub call: Option<CallMode>,
    /// What is only a guess about it.
    pub assumed: Aspects,
}

impl Model {
    pub fn block(&self, block: BlockId) -> &Block {
        &self.blocks[usize::from(block)]
    }

    pub fn edge(&self, edge: EdgeId) -> &Edge {
        &self.edges[usize::from(edge)]
    }

    pub fn block_of(&self, node: NodeId) -> &Block {
        self.block(self.node_blocks[node.index()])
    }

    /// The promise with an id; `None` for recovery.
    pub fn promise(&self, id: PromiseId) -> Option<&Promise> {
        self.promises.get(id.0.checked_sub(1)?)
    }

    /// The ids of recovery and of all promises.
    pub fn promise_ids(&self) -> impl Iterator<Item = PromiseId> + use<> {
        (0..=self.promises.len()).map(PromiseId)
    }

    /// How long a promise gives something to happen, if it has a deadline.
    pub fn deadline(&self, id: PromiseId) -> Option<Duration> {
        match id {
            PromiseId::RECOVERY => Some(self.recovery),
            _ => self.promise(id)?.claim.deadline(),
        }
    }

    /// The blocks that the text declares.
    pub fn declared_blocks(&self) -> impl Iterator<Item = &Block> {
        self.blocks.iter().filter(|it| !it.is_implied())
    }

    /// The edges between them, without those over which a store only asks for a replay when it is rebuilt.
    pub fn declared_edges(&self) -> impl Iterator<Item = &Edge> {
        self.edges[..self.declared_edge_count].iter()
    }

    /// The aspects that are a guess in some block or edge.
    pub fn assumed(&self) -> Aspects {
        let of_blocks = self.blocks.iter().map(|block| block.assumed);
        of_blocks
            .chain(self.edges.iter().map(|edge| edge.assumed))
            .flat_map(Aspects::iter)
            .collect()
    }

    pub fn has_assumptions(&self) -> bool {
        !self.assumed().is_empty()
    }

    /// The edge between two blocks.
    pub fn edge_between(&self, from: BlockId, to: BlockId) -> Option<EdgeId> {
        self.block(from).edges.iter().copied().find(|edge| self.edge(*edge).to == to)
    }

    /// Whether a block is a cache whose entries can be known without a run: those of the loads' own keys, which are rows or
    /// results that no step uses.
    pub fn can_start_warm(&self, block: &Block) -> bool {
        block.can_start_warm(&self.blocks)
    }

    /// The times of the loads that send one request.
    pub fn single_requests(&self) -> impl Iterator<Item = Time> {
        self.loads.iter().filter_map(|load| match self.block(*load).kind {
            Kind::Load(Load { arrivals: Arrivals::Once(at), .. }) => Some(Time::ZERO + at),
            _ => None,
        })
    }

    /// Whether a request comes from a load of low priority.
    pub fn is_sheddable(&self, request: u32) -> bool {
        let load = self.loads[request as usize % self.loads.len()];
        matches!(&self.block(load).kind, Kind::Load(load) if load.is_sheddable)
    }

    /// All nodes that call a block.
    pub fn callers_of<'a>(&'a self, block: &'a Block) -> impl Iterator<Item = NodeId> + 'a {
        let callers = block.callers.iter().map(|edge| self.block(self.edge(*edge).from));
        callers.filter(|it| !matches!(it.kind, Kind::Broker(_))).flat_map(Block::ids)
    }
}

impl Block {
    /// The errors and the rate limit that it declares.
    pub fn reliability(&self) -> Reliability {
        match &self.kind {
            Kind::Service(service) => service.reliability,
            Kind::Store(store) => store.reliability,
            _ => Reliability::PERFECT,
        }
    }

    /// Whether it follows from the settings of another block.
    pub fn is_implied(&self) -> bool {
        matches!(self.kind, Kind::Autoscaler(..) | Kind::KeyStore | Kind::Arbiter(_))
    }

    /// Whether an import has made it up, so that its nodes stand for no known machines.
    pub fn is_invented(&self) -> bool {
        self.assumed.has(Aspect::Exists) && !matches!(self.kind, Kind::Load(_))
    }

    /// [`Model::can_start_warm`], given all blocks of the design.
    fn can_start_warm(&self, blocks: &[Block]) -> bool {
        let is_known = |call: &Call| {
            let request = &call.requests[0];
            matches!(request.key.operands[..], [(false, Operand::Key | Operand::Other)])
                && request.key.constant == 0
                && (call.into.is_none() || matches!(request.query, Query::Read(_)))
        };
        let mut lookups = self.lookups(blocks).peekable();
        lookups.peek().is_some() && lookups.all(is_known)
    }

    /// The calls of these blocks that ask it first, as their cache.
    fn lookups<'a>(&'a self, blocks: &'a [Block]) -> impl Iterator<Item = &'a Call> {
        let calls = blocks.iter().flat_map(Block::steps).filter_map(Instruction::call);
        calls.filter(|call| call.via.is_some_and(|edge| self.callers.contains(&edge)))
    }

    /// The steps of all its operations.
    pub fn steps(&self) -> impl Iterator<Item = &Instruction> {
        self.operations.iter().flat_map(|operation| &operation.program)
    }

    /// The time that it begins its first operation with, which is how an external declares its latency.
    pub fn latency(&self) -> Option<Delay> {
        match self.operations.first()?.program.first()? {
            Instruction::Work(delay) | Instruction::Wait(delay) => Some(*delay),
            _ => None,
        }
    }

    /// Its node with this index.
    pub fn node(&self, index: u16) -> NodeId {
        NodeId(self.nodes.start + index)
    }

    /// The index of one of its nodes.
    pub fn index_of(&self, node: NodeId) -> u16 {
        node.0 - self.nodes.start
    }

    pub fn node_count(&self) -> u16 {
        self.nodes.end - self.nodes.start
    }

    pub fn ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        self.nodes.clone().map(NodeId)
    }

    /// The number of its nodes that hold the same data, or do the same work.
    pub fn replicas(&self) -> u16 {
        match &self.kind {
            Kind::Store(store) => store.replicas,
            _ => self.node_count(),
        }
    }

    /// The nodes that hold the same data or do the same work as one of its nodes, with that.
    pub fn peers(&self, node: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        let first = node.0 - self.index_of(node) % self.replicas();
        (first..first + self.replicas()).map(NodeId)
    }

    /// The shard that has a key.
    pub fn shard_of(&self, key: Key) -> u16 {
        use common::placement::{hash, modulo};
        modulo(hash(key.into()), usize::from(self.node_count() / self.replicas())) as u16
    }

    /// Its liveness probe, with the index of that operation.
    pub fn liveness(&self) -> Option<(u8, Liveness)> {
        (0..)
            .zip(&self.operations)
            .find_map(|(index, operation)| Some((index, operation.liveness?)))
    }

    /// The index of its operation with this name.
    pub fn operation(&self, name: &str) -> Option<u8> {
        self.operations.iter().position(|it| it.name == name).map(|index| index as u8)
    }
}

/// Reads and checks the statements of a design. The errors are in the order of the text.
pub fn read(lines: &[&str], keywords: &[&str]) -> Result<(Tree, Model), Vec<Located>> {
    let (tree, mut errors) = crate::text::parse(lines, keywords);
    let model = build::build(lines, &tree, &mut errors);
    errors.sort_by_key(|error| (error.statement, error.at));
    errors.dedup();
    match model {
        Some(model) if errors.is_empty() => Ok((tree, model)),
        _ => Err(errors),
    }
}

/// Checks the statements of a design.
pub fn check(lines: &[String]) -> Result<(), Vec<Located>> {
    let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
    read(&lines, &[]).map(|_| ())
}

//! A model under construction: it resolves names, adds the edges, events and facts that steps imply, and collects
//! errors.

use pattern::diagnostic::{Located, Message};
use pattern::view::join;
use run::syntax::nearest;

use super::compile::requests;
use super::damage::Damage;
use super::{
    Block, BlockId, Edge, EdgeId, FactId, Kind, Operation, Policy, Query, Request, balancer,
};
use crate::assumptions::{ASSUMED, Aspects};
use crate::limits;
use crate::text::calls;
use crate::text::tree::{Name, Position, Tree};

pub struct Scope<'a> {
    pub tree: &'a Tree,
    pub damage: Damage<'a>,
    pub blocks: Vec<Block>,
    pub edges: Vec<Edge>,
    pub facts: Vec<String>,
    /// The requests that sweeps make, as they are printed.
    pub swept: Vec<String>,
    pub remarks: Vec<Located>,
    /// Whether one of them is about a setting that deliveries ignore.
    pub ignores_setting: bool,
    pub errors: &'a mut Vec<Located>,
}

impl Scope<'_> {
    /// Reports an error.
    pub fn report(&mut self, position: Position, message: impl Into<Message>) {
        self.errors.push(position.locate(message));
    }

    /// Reports an error, and returns nothing, for `?`.
    pub fn error<T>(&mut self, position: Position, message: impl Into<Message>) -> Option<T> {
        self.report(position, message);
        None
    }

    /// Reports a warning.
    pub fn remark(&mut self, position: Position, message: impl Into<Message>) {
        self.remarks.push(position.locate(message));
    }

    /// Reports an error unless something is so.
    pub fn require(&mut self, is_so: bool, position: Position, message: impl FnOnce() -> String) {
        if !is_so {
            self.report(position, message());
        }
    }

    pub fn at(&self, block: BlockId) -> &Block {
        &self.blocks[usize::from(block)]
    }

    pub fn at_mut(&mut self, block: BlockId) -> &mut Block {
        &mut self.blocks[usize::from(block)]
    }

    /// The declared block with a name.
    pub fn block(&mut self, name: &Name) -> Option<BlockId> {
        let names = || self.tree.blocks.iter().map(|block| block.name.text.as_str());
        match names().position(|known| known == name.text) {
            Some(index) => Some(index as BlockId),
            None if self.tree.unread.contains(&name.text) => None,
            None => self.error(name.position, Message::unknown("block", &name.text, names())),
        }
    }

    /// The same if it has to be of one of these kinds.
    pub fn block_of(&mut self, keywords: &[&str], name: &Name) -> Option<BlockId> {
        let block = self.block(name)?;
        let keyword = self.at(block).keyword;
        if keywords.contains(&keyword) {
            return Some(block);
        }
        let article =
            |word: &&str| format!("{} {word}", if *word == "external" { "an" } else { "a" });
        // Who has named the wrong kind of block has hardly meant a balancer.
        let wanted = join(keywords.iter().filter(|word| **word != "balancer").map(article), " or ");
        self.error(name.position, format!("{name} is {}, not {wanted}", article(&keyword)))
    }

    /// The operation of a block. Brokers and external dependencies have any that is asked for, and balancers
    /// those of their backends.
    pub fn operation(&mut self, block: BlockId, name: &Name) -> Option<u8> {
        let called = &mut self.blocks[usize::from(block)];
        if let Some(known) = called.operation(&name.text) {
            return Some(known);
        }
        if !matches!(called.keyword, "broker" | "external" | "balancer") {
            if self.tree.unread.contains(&format!("{}.{name}", called.name)) {
                return None;
            }
            let known = called.operations.iter().filter(|it| !it.name.contains('.'));
            let message = unknown_operation(&called.name, name, known.map(|it| &*it.name));
            return self.error(name.position, message);
        }
        // Any operation of an external dependency can be called, but one that is nearly declared is a typo.
        let declared = self.tree.blocks.iter().filter(|it| it.name.text == called.name);
        let known: Vec<&str> =
            declared.flat_map(|it| &it.operations).map(|it| &*it.name.text).collect();
        if nearest(&name.text, &known).is_some() {
            let message = unknown_operation(&called.name, name, known.into_iter());
            self.remarks.push(name.position.locate(message));
        }
        if called.operations.len() >= limits::PARTS {
            let message = format!("A block has at most {} operations or events", limits::PARTS);
            return self.error(name.position, message);
        }
        let mut operation = Operation::implied(&name.text);
        if called.keyword == "balancer" {
            operation.program = balancer::forward(self, block, name)?;
        }
        let operations = &mut self.at_mut(block).operations;
        operations.push(operation);
        Some(operations.len() as u8 - 1)
    }

    /// The edge between two blocks, which exists from its first use on.
    pub fn edge(&mut self, from: BlockId, to: BlockId) -> EdgeId {
        let known = self.at(from).edges.iter().find(|it| self.edges[usize::from(**it)].to == to);
        if let Some(edge) = known {
            return *edge;
        }
        let (caller, callee) = (&self.at(from).name, &self.at(to).name);
        let settings = self.tree.edge_settings(caller, callee);
        let call = calls::mode(self.tree, caller, callee);
        let assumed = Aspects::of(&settings, ASSUMED);
        let policy = Policy::of(&settings, &self.at(to).kind);

        let (edge, slot) = (self.edges.len() as EdgeId, self.at(from).edges.len());
        self.edges.push(Edge { from, to, slot, policy, call, assumed });
        self.at_mut(from).edges.push(edge);
        self.at_mut(to).callers.push(edge);
        edge
    }

    /// The fact with a name, which exists from its first use on.
    pub fn fact(&mut self, name: &Name) -> FactId {
        let known = self.facts.iter().position(|fact| *fact == name.text);
        known.unwrap_or_else(|| {
            self.facts.push(name.text.clone());
            self.facts.len() - 1
        }) as FactId
    }

    /// The operations that write to a store.
    pub fn writers(&self, store: BlockId) -> impl Iterator<Item = &Operation> {
        let writes = move |it: &Request| {
            self.edges[usize::from(it.edge)].to == store && matches!(it.query, Query::Write(_))
        };
        let operations = self.blocks.iter().flat_map(|block| &block.operations);
        operations.filter(move |it| requests(&it.program).any(writes))
    }

    /// Adds a block after the others.
    pub fn add(&mut self, name: String, keyword: &'static str, kind: Kind, nodes: u16) -> BlockId {
        let first = self.blocks.last().map_or(0, |block| block.nodes.end);
        self.blocks.push(Block {
            name,
            pins: Vec::new(),
            label: None,
            group: None,
            keyword,
            product: None,
            kind,
            nodes: first..first + nodes,
            supervision: super::Supervision::default(),
            operations: Vec::new(),
            edges: Vec::new(),
            callers: Vec::new(),
            facts: Vec::new(),
            settling: Vec::new(),
            is_watched: false,
            assumed: Aspects::default(),
            confirmed: Aspects::default(),
        });
        (self.blocks.len() - 1) as BlockId
    }
}

pub fn unknown_operation<'k>(
    block: &str,
    name: &Name,
    known: impl Iterator<Item = &'k str>,
) -> Message {
    Message::unknown(&format!("operation of {block} called"), &name.text, known)
}

//! Clogged nodes, the messages that are held because of them, and the remaining steps of swizzles.
//!
//! A clog loses no messages: they travel as usual and wait at their destination. A swizzle
//! (swizzle-clogging in FoundationDB) clogs a few nodes one by one and unclogs them in another
//! order, so that some nodes communicate while others are still clogged. Messages are referred to
//! by their slots.

use crate::ids::{NodeId, RecordId, Seed};
use crate::queue::Rank;
use crate::rng::{Purpose, Rng};
use crate::time::{Duration, Time};

/// The current clogs.
#[derive(Clone, Debug)]
pub struct Clogs {
    seed: Seed,
    clogged: Vec<bool>,
    /// The number of clogged nodes. Usually it is 0, and then messages are not checked.
    count: usize,
    /// The slots of the held messages with their links, in the order of their arrival.
    held: Vec<(u32, NodeId, NodeId)>,
    /// The remaining steps of swizzles.
    steps: Vec<Step>,
}

/// A step of a swizzle: clogging or unclogging a node.
#[derive(Clone, Copy, Debug)]
pub struct Step {
    /// The time of the step.
    pub at: Time,
    /// The rank of its entry in the event queue.
    pub rank: Rank,
    /// The node.
    pub node: NodeId,
    /// Whether the node is clogged, instead of unclogged.
    pub clogs: bool,
    /// The record of the swizzle.
    pub cause: RecordId,
}

impl Clogs {
    /// No clogs.
    pub fn none(nodes: usize, seed: Seed) -> Clogs {
        Clogs { seed, clogged: vec![false; nodes], count: 0, held: Vec::new(), steps: Vec::new() }
    }

    /// Whether no node is clogged, and no swizzle is in progress.
    pub fn is_none(&self) -> bool {
        !self.any() && self.steps.is_empty()
    }

    /// Whether any node is clogged.
    #[inline]
    pub fn any(&self) -> bool {
        self.count > 0
    }

    /// Whether messages from one node to another are held.
    #[inline]
    pub fn between(&self, from: NodeId, to: NodeId) -> bool {
        self.any() && (self.clogged[from.index()] || self.clogged[to.index()])
    }

    /// Clogs or unclogs a node; false if that changes nothing.
    pub fn set(&mut self, node: NodeId, clogged: bool) -> bool {
        let changes = std::mem::replace(&mut self.clogged[node.index()], clogged) != clogged;
        match (changes, clogged) {
            (true, true) => self.count += 1,
            (true, false) => self.count -= 1,
            (false, _) => {}
        }
        changes
    }

    /// The nodes that are clogged.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> {
        let nodes = self.clogged.iter().zip(0..);
        nodes.filter_map(|(clogged, id)| clogged.then_some(NodeId(id)))
    }

    /// Holds the message in a slot.
    pub fn hold(&mut self, slot: u32, from: NodeId, to: NodeId) {
        self.held.push((slot, from, to));
    }

    /// Removes a message from the held ones.
    pub fn forget(&mut self, slot: u32) {
        self.held.retain(|(held, ..)| *held != slot);
    }

    /// Removes the messages that no clog holds any more, and returns their slots in the order of their
    /// arrival.
    pub fn release(&mut self) -> Vec<u32> {
        let held = std::mem::take(&mut self.held);
        let (held, free): (Vec<_>, Vec<_>) =
            held.into_iter().partition(|(_, from, to)| self.between(*from, *to));
        self.held = held;
        free.into_iter().map(|(slot, ..)| slot).collect()
    }

    /// Draws the times of future swizzles from another seed.
    pub fn reseed(&mut self, seed: Seed) {
        self.seed = seed;
    }

    /// Draws the times of a swizzle: two steps for each node, returned in the order of the nodes.
    /// `rank` is the rank of the first queue entry.
    pub fn swizzle(
        &mut self,
        nodes: &[NodeId],
        (now, over): (Time, Duration),
        cause: RecordId,
        rank: Rank,
    ) -> &[Step] {
        let first = nodes.first().copied().unwrap_or(NodeId(0));
        let mut rng = Rng::stream(self.seed, Purpose::Swizzle(now, first));
        let (half, before) = (Duration(over.0 / 2), self.steps.len());
        for node in nodes {
            let rank = rank + (self.steps.len() - before) as Rank;
            let clog = now + rng.between(Duration::ZERO, half);
            let unclog = now + half + rng.between(Duration::ZERO, Duration(over.0 - half.0));
            let step = Step { at: clog, rank, node: *node, clogs: true, cause };
            self.steps.extend([step, Step { at: unclog, rank: rank + 1, clogs: false, ..step }]);
        }
        &self.steps[before..]
    }

    /// Whether a step with this rank remains.
    pub fn awaits(&self, rank: Rank) -> bool {
        self.steps.iter().any(|step| step.rank == rank)
    }

    /// Removes the step with this rank.
    pub fn take(&mut self, rank: Rank) -> Option<Step> {
        let index = self.steps.iter().position(|step| step.rank == rank)?;
        Some(self.steps.swap_remove(index))
    }

    /// Ends all swizzles.
    pub fn calm(&mut self) {
        self.steps.clear();
    }
}

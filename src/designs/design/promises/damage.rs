//! Counts the damage to data, for the headline and for pictures.
//!
//! A verdict is about the first violation of a promise. Its monitor then keeps running outside the checker, where it
//! can neither add a record nor set a timer, and counts each further one.

use kernel::ids::NodeId;
use pattern::statistics::DamageClass::{Duplicated, Lost, Other};
use pattern::statistics::{self, Counted, Damage, Statistics};

use crate::model::{BlockId, Model};
use crate::runtime::statement::Version;

pub const LOST_WRITE: &Damage = &Damage { one: "write lost", many: "writes lost", class: Lost };
pub const LOST_UPDATE: &Damage = &Damage { one: "lost update", many: "lost updates", class: Lost };
pub const STALE_WRITE: &Damage = &Damage { one: "stale write", many: "stale writes", class: Other };
pub const OUT_OF_BOUNDS: &Damage =
    &Damage { one: "invalid write", many: "invalid writes", class: Other };
pub const IMBALANCE: &Damage = &Damage { one: "imbalance", many: "imbalances", class: Other };
pub const STALE_READ: &Damage = &Damage { one: "stale read", many: "stale reads", class: Other };
pub const DIVERGED_KEY: &Damage =
    &Damage { one: "key diverged", many: "keys diverged", class: Other };
pub const DUPLICATE: &Damage = &Damage { one: "duplicate", many: "duplicates", class: Duplicated };
pub const FORBIDDEN: &Damage =
    &Damage { one: "forbidden effect", many: "forbidden effects", class: Other };
pub const MISMATCH: &Damage = &Damage { one: "mismatch", many: "mismatches", class: Other };
pub const OVERDUE: &Damage = &Damage { one: "lost or late", many: "lost or late", class: Other };
pub const REORDERED: &Damage = &Damage { one: "out of order", many: "out of order", class: Other };

/// The damage that the monitor of one promise has seen.
#[derive(Clone, Debug, Default)]
pub struct Tally(Vec<Count>);

/// One kind of damage in one block.
#[derive(Clone, Copy, Debug)]
struct Count {
    kind: &'static Damage,
    block: BlockId,
    /// Where it occurred first, which is the node that the violation names.
    node: NodeId,
    total: u64,
}

impl Tally {
    pub fn add(&mut self, kind: &'static Damage, node: NodeId, added: u64, model: &Model) {
        if added > 0 {
            let block = model.node_blocks[node.index()];
            *self.total_of(Count { kind, block, node, total: 0 }) += added;
        }
    }

    pub fn total(&self) -> u64 {
        self.0.iter().map(|count| count.total).sum()
    }

    fn total_of(&mut self, new: Count) -> &mut u64 {
        let known =
            self.0.iter().position(|count| (count.kind, count.block) == (new.kind, new.block));
        let index = known.unwrap_or(self.0.len());
        self.0.extend(known.is_none().then_some(new));
        &mut self.0[index].total
    }
}

/// Adds tallies to the metrics of their blocks. Two promises can see the same damage, so the higher count is taken.
pub fn report<'a>(tallies: impl Iterator<Item = &'a Tally>, parts: &mut [Statistics]) {
    let mut highest = Tally::default();
    for count in tallies.flat_map(|tally| &tally.0) {
        let total = highest.total_of(*count);
        *total = count.total.max(*total);
    }
    for Count { kind, block, node, total } in highest.0 {
        statistics::count(&mut parts[usize::from(block)], Counted::Damage(node, kind), total);
    }
}

/// The commits of a log that were acknowledged, as runs of consecutive versions.
#[derive(Clone, Debug, Default)]
pub struct Acknowledged(Vec<Run>);

#[derive(Clone, Copy, Debug)]
struct Run {
    last: Version,
    length: u64,
}

impl Acknowledged {
    pub fn add(&mut self, version: Version) {
        match self.0.last_mut() {
            Some(run) if Version::new(run.last.term(), run.last.index() + 1) == version => {
                *run = Run { last: version, length: run.length + 1 };
            }
            _ => self.0.push(Run { last: version, length: 1 }),
        }
    }

    /// Forgets those after the last entry of a new primary, and returns their number.
    pub fn truncate(&mut self, kept: Version) -> u64 {
        let mut lost = 0;
        for run in self.0.iter_mut().filter(|run| run.last > kept) {
            let beyond = match run.last.term() == kept.term() {
                true => run.length.min(run.last.index() - kept.index()),
                false => run.length,
            };
            *run = Run { last: kept, length: run.length - beyond };
            lost += beyond;
        }
        self.0.retain(|run| run.length > 0);
        lost
    }

    pub fn size(&self) -> u64 {
        16 * self.0.len() as u64
    }
}

//! What liveness properties wait for, and since when.
//!
//! The checker polls each of them on a timer of its own and after each action. A poll lists the work
//! that is outstanding, by keys. Work that stays on the list for its whole allowance is stuck.
//! An action restarts the allowance, but a wait still knows when it began.

use crate::config::Config;
use crate::ids::{NodeId, RecordId};
use crate::order::by_key;
use crate::time::{Duration, Time};
use crate::verdicts::{Violation, ViolationEvent};
use crate::world::World;

/// Outstanding work, or a condition that is not met.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Wait {
    /// What identifies it.
    pub key: u64,
    /// The first poll that found it since the last action.
    pub since: Time,
    /// How long it may take from then on. It is fixed at that poll, because a backlog that builds up
    /// later is no excuse for older work.
    pub allowance: Duration,
    /// The first poll that found it, whatever actions have come since.
    began: Time,
    /// From when on it is no longer merely in flight.
    overdue_at: Time,
}

impl Wait {
    /// When it is stuck.
    pub fn deadline(&self) -> Time {
        self.since + self.allowance
    }
}

/// When a wait began, if it has lasted longer than it could without a fault.
pub fn overdue_since(wait: Wait, now: Time) -> Option<Time> {
    (wait.overdue_at <= now).then_some(wait.began)
}

/// Violates a property because of a loss that is final after the event of this record. A record of its own would
/// change the digest, so the violation shares that of the event. For the same reason its other checks go on.
#[cold]
pub fn lose(
    world: &mut World,
    config: &Config,
    node: NodeId,
    record: RecordId,
    index: usize,
    loss: Violation,
) {
    let Violation { mut nodes, records: mut blame, message: why } = loss;
    if nodes.is_empty() {
        nodes.push(node);
    }
    if !blame.contains(&record) {
        blame.push(record);
    }

    let beyond = config.is_beyond(world.acted) || world.verdicts.is_excused(index);
    let violation = ViolationEvent { at: world.now, record, node, why, beyond, blame };
    world.verdicts.store(index, violation, nodes, world.acted);
}

/// Whether a violation comes from [`lose`]. Any other has its own record, which follows all its causes.
pub fn is_loss(violation: &ViolationEvent) -> bool {
    violation.blame.contains(&violation.record)
}

/// The waits of one property, in the order of their keys.
#[derive(Clone, Debug, Default)]
pub struct Waits {
    current: Vec<Wait>,
    /// Those whose allowance starts again at the next poll.
    restarted: Vec<Wait>,
}

impl Waits {
    /// Replaces the outstanding work. Work that was outstanding before keeps its age.
    pub fn update(&mut self, keys: &[u64], since: Time, allowance: Duration) {
        let start = |key| match find(&self.restarted, key) {
            Some(earlier) => Wait { since, allowance, ..earlier },
            None => Wait { key, since, allowance, began: since, overdue_at: since + allowance },
        };
        let wait = |key: &u64| self.get(*key).unwrap_or_else(|| start(*key));
        let mut waits: Vec<Wait> = keys.iter().map(wait).collect();
        by_key(&mut waits, |wait| wait.key);
        self.current = waits;
        self.restarted.clear();
    }

    /// The wait with a key.
    pub fn get(&self, key: u64) -> Option<Wait> {
        find(&self.current, key)
    }

    pub(crate) fn all(&self) -> &[Wait] {
        &self.current
    }

    /// Lets all allowances start again at the next poll.
    pub(crate) fn restart(&mut self) {
        // Only a poll fills `current`, and it empties `restarted`, so the keys stay in order.
        self.restarted.append(&mut self.current);
    }
}

fn find(waits: &[Wait], key: u64) -> Option<Wait> {
    waits.binary_search_by_key(&key, |wait| wait.key).ok().map(|index| waits[index])
}

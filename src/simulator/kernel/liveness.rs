//! What liveness properties wait for, and since when.
//!
//! The checker polls each of them on a timer of its own and after each action. A poll lists the work
//! that is outstanding, by keys. Work that stays on the list for its whole allowance is stuck.
//! An action restarts the allowance, but a wait still knows when it began.
//!
//! Behind a lasting fault, overdue work piles up, and listing all of it at every poll would take quadratic time. So such a
//! backlog is listed less often the longer it is. New work may be found late then, but the property is waiting anyway.

use crate::config::Config;
use crate::ids::{NodeId, RecordId};
use crate::lists::PushNew;
use crate::order::by_key;
use crate::time::{Duration, Time};
use crate::verdicts::{Violation, ViolationEvent};
use crate::world::World;

/// Each time this many pieces of work are overdue, the next listing is put off by a share of the allowance.
const OVERDUE_PER_DELAY: usize = 16;
/// That share. It is the usual time between two polls.
const DELAYS_PER_ALLOWANCE: u64 = 16;

/// Outstanding work, or a condition that is not met.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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

    /// When it began, if it has lasted longer than it could without a fault.
    pub fn overdue_since(&self, now: Time) -> Option<Time> {
        (self.overdue_at <= now).then_some(self.began)
    }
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
    blame.push_new(record);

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
    /// Polls before this time leave the waits as they are.
    pub(crate) next_listing: Time,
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

        let overdue = waits.iter().filter(|wait| wait.deadline() <= since).count();
        let delays = (overdue / OVERDUE_PER_DELAY) as u64;
        self.next_listing = since + Duration(allowance.0 / DELAYS_PER_ALLOWANCE) * delays;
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
        self.next_listing = Time::ZERO;
    }
}

fn find(waits: &[Wait], key: u64) -> Option<Wait> {
    waits.binary_search_by_key(&key, |wait| wait.key).ok().map(|index| waits[index])
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALLOWANCE: Duration = Duration::secs(16);

    fn at(seconds: u64) -> Time {
        Time::ZERO + Duration::secs(seconds)
    }

    #[test]
    fn only_a_backlog_of_overdue_work_puts_off_the_next_listing() {
        let keys: Vec<u64> = (0..160).collect();
        let mut waits = Waits::default();
        for (now, outstanding, next) in [(0, 160, 0), (15, 160, 15), (16, 160, 26), (26, 15, 26)] {
            waits.update(&keys[..outstanding], at(now), ALLOWANCE);
            assert_eq!(waits.next_listing, at(next), "{outstanding} pieces at {now} s");
        }
    }

    #[test]
    fn a_backlog_is_listed_at_every_poll_while_its_allowance_runs_again() {
        let keys: Vec<u64> = (0..160).collect();
        let mut waits = Waits::default();
        waits.update(&keys, at(0), ALLOWANCE);
        waits.update(&keys, at(16), ALLOWANCE);
        waits.restart();
        assert!(waits.next_listing <= at(17));
        waits.update(&keys, at(17), ALLOWANCE);
        assert_eq!(waits.next_listing, at(17));
    }
}

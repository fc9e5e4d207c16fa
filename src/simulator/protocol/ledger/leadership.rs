//! For how long a run has had no leader, one, or several. That is the service of an election, which has no requests.

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};

/// A leader that resigns is replaced within a few round trips of the default network.
pub const HANDOVER: Duration = Duration::millis(200);

/// Only this many of the latest tenures are kept, since each snapshot of a run copies them.
const TENURES_MAX: usize = 16;

/// The nodes in a state that the pattern declares as leading, over time.
#[derive(Clone, Debug, Default)]
pub struct Leadership {
    leaders: Vec<NodeId>,
    /// When they last changed; `None` before the first election, which is not counted.
    changed_at: Option<Time>,
    /// The totals up to that change.
    totals: LeaderTimes,
    /// The start and the length of the longest time without a leader that has ended.
    vacancy: (Time, Duration),
    /// In the order of their beginning.
    tenures: Vec<Tenure>,
}

/// A time for which one node has led.
#[derive(Clone, Copy, Debug)]
pub struct Tenure {
    pub leader: NodeId,
    pub from: Time,
    until: Time,
}

/// The time since the first election, by the number of nodes that believed they led.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LeaderTimes {
    pub none: Duration,
    pub one: Duration,
    pub several: Duration,
}

impl LeaderTimes {
    pub fn total(&self) -> Duration {
        self.none + self.one + self.several
    }
}

impl Leadership {
    pub fn leaders(&self) -> &[NodeId] {
        &self.leaders
    }

    pub fn up_to(&self, now: Time) -> LeaderTimes {
        let mut totals = self.totals;
        let current = match self.leaders.len() {
            0 => &mut totals.none,
            1 => &mut totals.one,
            _ => &mut totals.several,
        };
        *current = *current + now.since(self.changed_at.unwrap_or(now));
        totals
    }

    /// When the longest time without a leader began, if it was longer than a handover.
    pub fn vacant_from(&self, now: Time) -> Option<Time> {
        let (from, length) = self.longest_vacancy(now);
        (length >= HANDOVER).then_some(from)
    }

    /// When the last leader stopped leading, if none has followed.
    pub fn vacant_since(&self) -> Option<Time> {
        self.changed_at.filter(|_| self.leaders.is_empty())
    }

    /// The only leader right before a time, and the first tenure that began after it.
    pub fn succession(&self, at: Time) -> Option<(NodeId, Tenure)> {
        let (earlier, later) =
            self.tenures.split_at(self.tenures.partition_point(|tenure| tenure.from < at));
        let mut current = earlier.iter().filter(|tenure| at <= tenure.until);
        let leader = current.next().filter(|_| current.next().is_none())?.leader;
        Some((leader, *later.first()?))
    }

    fn longest_vacancy(&self, now: Time) -> (Time, Duration) {
        let current = self.vacant_since().map(|from| (from, now.since(from)));
        current.filter(|(_, length)| *length > self.vacancy.1).unwrap_or(self.vacancy)
    }

    #[inline(never)]
    pub(crate) fn set(&mut self, now: Time, node: NodeId, leads: bool) {
        if self.leaders.contains(&node) == leads {
            return;
        }
        self.totals = self.up_to(now);
        self.vacancy = self.longest_vacancy(now);
        self.changed_at = Some(now);
        self.leaders.retain(|leader| *leader != node);
        self.leaders.extend(leads.then_some(node));

        if leads {
            self.tenures.drain(..self.tenures.len().saturating_sub(TENURES_MAX - 1));
            self.tenures.push(Tenure { leader: node, from: now, until: Time::NEVER });
        } else if let Some(tenure) = self.tenures.iter_mut().rfind(|tenure| tenure.leader == node) {
            tenure.until = now;
        }
    }
}

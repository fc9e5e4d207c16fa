//! For how long a run has had no leader, one, or several. That is the service of an election, which has no requests.

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};

/// A leader that resigns is replaced within a few round trips of the default network.
pub const HANDOVER: Duration = Duration::millis(200);

/// The nodes in a state that the pattern declares as leading, over time.
#[derive(Clone, Debug, Default)]
pub struct Leadership {
    leaders: Vec<NodeId>,
    /// When they last changed; `None` before the first election, which is not counted.
    changed_at: Option<Time>,
    /// The totals up to that change.
    totals: LeaderTimes,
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

    /// When the last leader stopped leading, if none has followed.
    pub fn vacant_since(&self) -> Option<Time> {
        self.changed_at.filter(|_| self.leaders.is_empty())
    }

    #[inline(never)]
    pub(crate) fn set(&mut self, now: Time, node: NodeId, leads: bool) {
        if self.leaders.contains(&node) == leads {
            return;
        }
        self.totals = self.up_to(now);
        self.changed_at = Some(now);
        self.leaders.retain(|leader| *leader != node);
        self.leaders.extend(leads.then_some(node));
    }
}

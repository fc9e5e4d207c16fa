//! The epoch of a run: what all its clocks show at the start.
//!
//! Times are never negative, so a clock that is set back by a minute after a second would stand at zero for 59
//! seconds. If a node would read it meanwhile, all clocks start at 59s instead. In every other run the epoch is
//! zero, so that timestamps can be compared with the times of the scenario.

use crate::action::Action;
use crate::clock::Clock;
use crate::config::Config;
use crate::ids::NodeId;
use crate::time::{Duration, Time};
use crate::vec_map::VecMap;
use crate::world::World;

/// How the actions of a run take clocks below zero.
pub struct Deficit {
    /// The epoch that prevents it, in whole seconds.
    pub epoch: Duration,
    /// When all clocks have reached zero again without it.
    pub until: Time,
}

/// The deficit of a run, if it has one.
pub fn deficit(config: &Config) -> Option<Deficit> {
    let mut clocks: VecMap<NodeId, Clock> = VecMap::default();
    let mut deepest = Duration::ZERO;
    let mut until = Time::ZERO;
    for timed in &config.actions {
        let Action::Clock(node, change) = timed.action else { continue };
        let clock = clocks.get_or_insert_with(node, || Clock::TRUE);
        clock.change(change, timed.at);

        let depth = clock.deficit(timed.at);
        if depth > Duration::ZERO {
            deepest = deepest.max(depth);
            until = until.max(clock.after(timed.at, depth));
        }
    }
    let epoch = Duration(deepest.0.next_multiple_of(Duration::secs(1).0));
    (epoch > Duration::ZERO).then_some(Deficit { epoch, until })
}

impl World {
    /// A handler has read the clock of its node.
    pub fn note_clock_reading(&mut self, node: NodeId) {
        let clock = &self.hosts[node.index()].clock;
        self.needs_epoch |= clock.offset().0 < 0 && clock.deficit(self.now) > Duration::ZERO;
    }
}

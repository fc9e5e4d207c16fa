//! Actions that had no effect: a message that is not in flight, a node that is down already, an input that its node
//! drops, a time after the end. They are most often a mistake in the scenario, or the run has changed before them.

use kernel::order::by_key;
use kernel::time::Time;

use crate::Sim;
use crate::syntax;

/// An action that had no effect, or none on some of its nodes or links.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IdleAction {
    /// Its index in the run's actions.
    pub index: usize,
    /// The reason: `n0 is down already`.
    pub why: String,
}

/// The number of reasons that are told for one action.
const REASONS: usize = 3;

/// The actions that had no effect in a run that ends at a time, in order, as far as the run was computed.
pub fn idle(sim: &dyn Sim, end: Time) -> Vec<IdleAction> {
    let mut idle = Vec::new();
    for misses in sim.misses().chunk_by(|a, b| a.action == b.action) {
        let told: Vec<&str> = misses.iter().take(REASONS).map(|miss| miss.why.as_str()).collect();
        let more = match misses.len().saturating_sub(REASONS) {
            0 => String::new(),
            more => format!(", and {more} more"),
        };
        let reason = format!("{}{more}", told.join(", "));
        idle.push(IdleAction { index: misses[0].action as usize, why: reason });
    }
    // An input that waits at its node is handled after later actions.
    by_key(&mut idle, |action| action.index as u64);
    let late = sim.actions().partition_point(|timed| timed.at <= end);
    idle.retain(|it| it.index < late);
    let reason = || format!("the run ends at {end}");
    idle.extend((late..sim.actions().len()).map(|index| IdleAction { index, why: reason() }));
    idle
}

impl IdleAction {
    /// The action and the reason: `at 2s restart n0: n0 is not down`.
    pub fn sentence(&self, sim: &dyn Sim) -> String {
        let timed = &sim.actions()[self.index];
        format!("at {} {}: {}", timed.at, syntax::write(&timed.action, sim.names()), self.why)
    }
}

//! Exploration: the explorer gets the same counts as TLC for published specifications, and finds
//! the known violations in Raft.

mod atomic_commit;
mod chang_roberts;
mod designs;
mod ewd840;
mod miniatures;
mod paxos;
mod raft;
mod safeguards;
mod transaction_commit;
mod two_phase;

use crate::common::{self, pattern};
use run::exploration::{Bounds, Budget, Exploration, ExplorationOptions};
use scenario::{Scenario, VERSION};

/// The smallest cluster, with some safeguards switched off.
fn miniature(id: &str, without: &[&str]) -> Scenario {
    let text = format!("faultline {VERSION}\n{}\n", pattern(id).info.miniature);
    let mut scenario = common::scenario(&text);
    for guard in without {
        scenario.set_safeguard(guard, false).expect("there is such a safeguard");
    }
    scenario
}

fn explore(scenario: &Scenario, budget: Budget, bounds: Bounds) -> Exploration {
    let explore = catalogue::explorer(scenario.pattern.info.id).expect("it can be explored");
    let question = ExplorationOptions { budget, bounds, only: None };
    explore(&scenario.setup, &question, &mut |_| {}).expect("the setup is in order").0
}

fn steps(steps: u32) -> Bounds {
    Bounds { steps, threads: 2, ..Bounds::default() }
}

//! Where to look for a violation, and which promises a repair then has to keep.

use kernel::action::Action;
use kernel::time::Time;
use pattern::tactics::Concern;
use run::faults::{Kind, Target, episodes};
use scenario::Scenario;
use search::repair::ActiveFaults;

use super::case::{Case, Faults};
use super::job::Goal;
use super::restate::{lines, tactics};

/// A kind of runs, and the properties that are checked in them.
#[derive(Clone, Debug, Default)]
pub struct Hunt {
    pub goal: Goal,
    /// Whether a violation after the end of the scenario is none.
    pub ends_in_time: bool,
}

impl Hunt {
    /// Whether its runs have random faults.
    pub fn is_scheduled(&self) -> bool {
        !self.goal.scheduled.is_empty()
    }

    /// Its run with a seed.
    pub fn case(&self, seed: u64) -> Case {
        let faults = if self.is_scheduled() { Faults::Random } else { Faults::Written };
        Case { faults, ..Case::written(seed) }
    }

    /// The same for a repair, which must not depend on the moment of the fault.
    pub fn fresh_case(&self, seed: u64) -> Case {
        let faults = if self.is_scheduled() { Faults::Random } else { Faults::Delayed };
        Case { faults, ..Case::written(seed) }
    }
}

/// The hunts for a scenario, in order: as it is written, then under random faults.
///
/// Nobody expects recovery from a fault that never ends, unless it is promised or nothing else is wrong. Enough random
/// faults break any service level, so they are judged by the promises about correctness, and then by recovery.
pub fn hunts(scenario: &Scenario) -> Result<Vec<Hunt>, String> {
    let concerns = tactics(scenario)?.concerns(&lines(scenario));
    let those = |counts: &dyn Fn(Concern) -> bool| -> Vec<usize> {
        (0..concerns.len()).filter(|it| counts(concerns[*it])).collect()
    };
    let is_lasting = !repairs(scenario)?.is_empty();
    let written = those(&|it| !is_lasting || it != Concern::Recovery { is_stated: false });
    let hunt = |written: &[usize], scheduled: Vec<usize>, ends_in_time| Hunt {
        goal: Goal { written: written.into(), scheduled },
        ends_in_time,
    };
    let (all, correctness) = (those(&|_| true), those(&|it| it == Concern::Correctness));
    let hunts = [
        (!written.is_empty()).then(|| hunt(&written, Vec::new(), false)),
        (written != all).then(|| hunt(&all, Vec::new(), true)),
        (!correctness.is_empty()).then(|| hunt(&written, correctness, false)),
        Some(hunt(&written, those(&|it| it != Concern::ServiceLevel), false)),
    ];
    Ok(hunts.into_iter().flatten().collect())
}

/// The actions that would end the faults that are still in force at the end. Another rate of a load is no fault.
pub fn repairs(scenario: &Scenario) -> Result<Vec<Action>, String> {
    let (sim, actions) = (scenario.start()?, &scenario.setup.actions);
    let model = sim.fault_model();
    let mut lasting = episodes(actions, &model, Time::NEVER);
    lasting.retain(|episode| episode.until.is_none());

    // A search also heals clogs that may be over.
    let mut active = ActiveFaults::after(actions, scenario.setup.network);
    active.clocks.clear();
    active.clogged.retain(|node| {
        lasting
            .iter()
            .any(|episode| (episode.kind, episode.target) == (Kind::Clogged, Target::Node(*node)))
    });

    let resets = lasting.iter().filter_map(|episode| {
        let Action::Input(node, text) = &actions[episode.action].action else { return None };
        let can_fail = sim.info().roles[usize::from(sim.roles()[node.index()])].fails;
        Some(Action::Input(*node, model.undo(*node, text).filter(|_| can_fail)?))
    });
    Ok(active.repairs().into_iter().chain(resets).collect())
}

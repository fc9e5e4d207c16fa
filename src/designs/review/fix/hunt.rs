//! Where to look for a violation, and which promises a repair then has to keep.

use kernel::action::Action;
use kernel::time::Time;
use language::edit::Concern;
use language::model::Claim;
use language::promises::PromiseId;
use run::faults::{Kind, Target, episodes};
use scenario::Scenario;
use scenario::repair::ActiveFaults;
use serde::{Deserialize, Serialize};

use super::case::{Axis, Case, Faults, Variation, fails_all_requests};
use crate::findings::Harm;
use crate::restate::{lines, toolkit};

/// A kind of runs, and what is asked of them. Properties are named by their index.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Goal {
    /// Whether the runs have random faults.
    pub is_random: bool,
    /// The harm of breaking each property. Without a finding, any missed service level counts as a single point of failure.
    pub harms: Vec<Harm>,
    /// The properties that a design can be expected to keep under these faults.
    pub judged: Vec<usize>,
    /// The one to repair; `None` while any will do.
    pub aim: Option<usize>,
    /// The name of the load whose success or latency that is about.
    pub load: Option<String>,
    /// The others that the design is known to break as it is.
    pub broken_anyway: Vec<usize>,
}

impl Goal {
    /// Its run with a seed.
    pub fn case(&self, seed: u64) -> Case {
        let faults = if self.is_random { Faults::Random } else { Faults::Written };
        Case { faults, ..Case::written(seed) }
    }

    /// The same for a repair, which must not depend on the moment of the fault.
    pub fn fresh_case(&self, seed: u64) -> Case {
        let faults = if self.is_random { Faults::Random } else { Faults::Delayed };
        Case { faults, ..Case::written(seed) }
    }

    /// The variants of a violation that expose a change which only fits its fault.
    pub fn harder_cases(&self, case: Case, run: &Scenario, is_single_point: bool) -> Vec<Case> {
        // Waiting until the only node is back leaves it a single point of failure.
        let lasting = (is_single_point && self.load.is_some())
            .then_some(Case { faults: Faults::Lasting, ..case });
        // In a total outage, a retry cannot rely on the failed attempt having had its effect.
        let variation = Some(Variation { axis: Axis::Effect, percent: 100 });
        let ineffective = fails_all_requests(run).then_some(Case { variation, ..case });
        lasting.into_iter().chain(ineffective).collect()
    }

    /// The violation with a fault that lasts four times as long, which retries that merely wait for its end do not survive.
    pub fn longer_case(&self, case: Case) -> Option<Case> {
        let variation = Some(Variation { axis: Axis::Length, percent: 400 });
        // The deadline of a promise about data can pass in any design.
        (!self.is_random && !self.is_about_data()).then_some(Case { variation, ..case })
    }

    pub fn aim_at(&mut self, property: usize, scenario: &Scenario) {
        self.aim = Some(property);
        self.load = language::model_of(scenario.pattern, &scenario.setup).and_then(|model| {
            let claim = &model.promise(PromiseId(property))?.claim;
            let Claim::Objective(objective) = claim else { return None };
            Some(model.blocks[usize::from(objective.load)].name.clone())
        });
    }

    pub fn is_aim(&self, property: usize) -> bool {
        self.aim == Some(property)
    }

    pub fn is_about_data(&self) -> bool {
        self.aim.is_some_and(|aim| self.harms[aim] == Harm::Data)
    }

    /// What a repair of the aim resolves.
    pub fn harm(&self) -> Harm {
        self.aim.map_or(Harm::Data, |aim| self.harms[aim])
    }

    /// Whether breaking another property is too high a price for the aim.
    pub fn is_worse(&self, property: usize) -> bool {
        self.harms[property].outweighs(self.harm())
    }
}

/// Where to hunt for a violation of a property or of any, in order: as the scenario is written, then under random faults.
///
/// Nobody expects recovery from a fault that never ends, unless it is promised or nothing else is wrong. Enough random
/// faults break any service level, so they are judged by the promises about correctness, and then by recovery.
pub fn goals(scenario: &Scenario, aim: Option<usize>) -> Result<Vec<Goal>, String> {
    let concerns = (toolkit(scenario)?.adviser.concerns)(&lines(scenario));
    let harms = concerns.iter().map(|concern| match concern {
        Concern::ServiceLevel => Harm::SinglePoint,
        Concern::Recovery { .. } => Harm::NoRecovery,
        Concern::Correctness => Harm::Data,
    });
    let goal = |is_random, counts: &dyn Fn(Concern) -> bool| Goal {
        is_random,
        harms: harms.clone().collect(),
        judged: (0..concerns.len()).filter(|index| counts(concerns[*index])).collect(),
        aim,
        ..Goal::default()
    };

    let is_lasting = !repairs(scenario)?.is_empty();
    let mut goals = vec![
        goal(false, &|concern| !is_lasting || concern != Concern::Recovery { is_stated: false }),
        goal(false, &|_| true),
        goal(true, &|concern| concern == Concern::Correctness),
        goal(true, &|concern| concern != Concern::ServiceLevel),
    ];
    goals.retain(|goal| goal.judged.iter().any(|judged| aim.is_none_or(|aim| aim == *judged)));
    goals.dedup_by(|later, earlier| {
        later.is_random == earlier.is_random && (aim.is_some() || later.judged == earlier.judged)
    });
    if goals.is_empty() { Err("There is no such property".into()) } else { Ok(goals) }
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

//! The result of one run of a review: which promises broke, and what was measured.

use kernel::time::Time;
use pattern::statistics::{DamageClass, Statistics, damaged};
use run::Sim;
use run::assessment::Assessment;
use scenario::{Scenario, drain};
use serde::{Deserialize, Serialize};

use super::meter::{Impact, Strain};
use super::toll::Toll;
use crate::trial::Verdict;

/// The result of one seed. Times are in microseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    /// The seed.
    pub seed: u64,
    /// When its loads were stopped.
    pub end: u64,
    /// The properties that it broke, each with the time at which that was seen. That is after the end if it
    /// took draining.
    pub broken: Vec<(usize, u64)>,
    /// The properties that were undecided at its end.
    pub undecided: Vec<usize>,
    /// Whether a fault was still in force at its end.
    pub(crate) is_unrepaired: bool,
    /// When no part had any work left after its end, if that was seen.
    pub(crate) idle: Option<u64>,
    /// Those of the broken properties whose error budget is only exceeded among the requests up to the end of the fault.
    pub(crate) in_window: Vec<usize>,
    /// Those that draining may end too early for: it waits for obligations, but not for a retry that repeats an effect.
    pub(crate) after_draining: Vec<usize>,
    /// What the check of each broken property has said.
    pub(crate) messages: Vec<(usize, String)>,
    /// The requests that failed or were late.
    pub(crate) impacts: Vec<Impact>,
    /// The parts that were worse off than without a fault, if a promise broke.
    pub(crate) strains: Vec<Strain>,
    /// The requests that broke promises about data. Only the first run that breaks one counts them.
    pub(crate) tolls: Vec<Toll>,
    /// What it has done to data, whether or not that breaks a promise.
    pub(crate) damage: Vec<Damaged>,
}

/// The writes or events that a block has lost, or the requests whose effect it has repeated or lacks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Damaged {
    pub block: usize,
    pub flaw: Flaw,
    pub count: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Flaw {
    Lost,
    Repeated,
    HalfDone,
}

fn damage_of((block, part): (usize, &Statistics)) -> impl Iterator<Item = Damaged> {
    let all = [
        (Flaw::Lost, damaged(part, |class| matches!(class, DamageClass::Lost(_)))),
        (Flaw::Repeated, part.repeats.as_ref().map_or(0, |repeats| repeats.requests)),
        (Flaw::HalfDone, damaged(part, |class| class == DamageClass::HalfDone)),
    ];
    all.into_iter().filter(|it| it.1 > 0).map(move |(flaw, count)| Damaged { block, flaw, count })
}

impl Run {
    /// When a property was seen to be broken.
    pub(crate) fn broke(&self, property: usize) -> Option<Time> {
        self.broken.iter().find(|(broken, _)| *broken == property).map(|&(_, at)| Time(at))
    }

    /// How a block or an edge has fared, if worse than without a fault.
    pub(crate) fn strain(&self, part: usize) -> Option<&Strain> {
        self.strains.iter().find(|strain| strain.part == part)
    }

    /// The requests that broke a promise about data, if they were counted.
    pub(crate) fn toll(&self, property: usize) -> Option<&Toll> {
        self.tolls.iter().find(|toll| toll.property == property)
    }

    /// Takes in the verdicts at the cursor of its simulation, of the properties that count. Under load some obligation
    /// is nearly always open, so those are left to [`Run::conclude`].
    pub(super) fn observe(&mut self, sim: &dyn Sim, counts: &dyn Fn(usize) -> bool) {
        let results = sim.assess();
        self.end = sim.now().0;
        self.undecided.clear();
        self.take(&results, &|property| counts(property) && results[property].obligation.is_none());
    }

    /// Takes in the final results of its simulation, and returns them.
    pub(super) fn conclude(
        &mut self,
        scenario: &Scenario,
        sim: &dyn Sim,
        counts: &dyn Fn(usize) -> bool,
    ) -> Vec<Assessment> {
        let results = drain::obligations(&Scenario { until: sim.now(), ..scenario.clone() }, sim);
        self.undecided.retain(|property| !counts(*property));
        self.take(&results, counts);
        self.damage = sim.statistics().iter().enumerate().flat_map(damage_of).collect();
        results
    }

    fn take(&mut self, results: &[Assessment], counts: &dyn Fn(usize) -> bool) {
        for (property, result) in results.iter().enumerate() {
            match Verdict::of(result) {
                _ if !counts(property) || self.broke(property).is_some() => {}
                Verdict::Broken(at) => self.add_breach(property, Time(self.end).max(at), result),
                Verdict::Pending => self.undecided.push(property),
                Verdict::Holds | Verdict::NotExercised => {}
            }
        }
    }

    pub(super) fn add_breach(&mut self, property: usize, at: Time, result: &Assessment) {
        let message = result.violation.as_ref().map(|violation| violation.message.clone());
        self.broken.push((property, at.0));
        self.messages.extend(message.map(|message| (property, message)));
        self.undecided.retain(|undecided| *undecided != property);
    }
}

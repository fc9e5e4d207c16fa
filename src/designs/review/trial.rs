//! A trial: one run of a design under one seed, and the verdict of each promise.
//!
//! Properties are numbered as in the run: recovery first, then the promises in the order of the text.

use kernel::ids::Seed;
use kernel::time::{Duration, Time};
use language::promises::PromiseId;
use run::Sim;
use run::assessment::{Assessment, PropertyResult};
use scenario::{Scenario, drain};
use search::violation::run_until_decided;

/// How often a trial looks whether it can stop.
const POLL: Duration = Duration::millis(250);

/// An outage up to this length is one that callers can be expected to wait out.
pub(crate) const MOMENT: Duration = Duration::secs(1);

/// What a run says about a promise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// It was exercised, and nothing was wrong.
    Holds,
    /// What it is about did not happen, or it does not apply.
    NotExercised,
    /// The run ended before it was decided.
    Pending,
    /// It was violated at this time, or has been stuck since then.
    Broken(Time),
}

impl Verdict {
    /// The verdict of a property at the cursor of its run.
    pub fn of(assessment: &Assessment) -> Verdict {
        match (assessment.broken_at(), assessment.result) {
            (Some(at), _) => Verdict::Broken(at),
            (None, PropertyResult::Holds) => Verdict::Holds,
            (None, PropertyResult::Pending) => Verdict::Pending,
            (None, _) => Verdict::NotExercised,
        }
    }

    /// Whether the promise is violated or stuck.
    pub fn is_broken(self) -> bool {
        matches!(self, Verdict::Broken(_))
    }
}

/// The verdict of each property at the cursor of a run.
pub fn verdicts(sim: &dyn Sim) -> Vec<Verdict> {
    sim.assess().iter().map(Verdict::of).collect()
}

/// The broken properties in the order in which they are explained: the earliest first, but recovery last, since it is
/// stuck from before the time at which that is known.
pub fn broken_in_order(verdicts: &[Verdict]) -> Vec<usize> {
    let mut broken: Vec<usize> =
        (0..verdicts.len()).filter(|&index| verdicts[index].is_broken()).collect();
    kernel::order::by_key(&mut broken, |&index| match verdicts[index] {
        Verdict::Broken(at) if PromiseId(index) != PromiseId::RECOVERY => at.micros(),
        _ => u64::MAX,
    });
    broken
}

/// A run that has ended.
pub struct Trial {
    /// The verdict of each property.
    pub verdicts: Vec<Verdict>,
    /// Whether the run reached a limit of records or memory, and was only checked up to there.
    pub is_cut_short: bool,
    /// The run at its end, for its time and its metrics. It has no records.
    pub sim: Box<dyn Sim>,
}

/// Starts the run of a scenario under a seed, without records and checkpoints.
pub fn start(scenario: &Scenario, seed: Seed) -> Result<Box<dyn Sim>, String> {
    let mut setup = scenario.setup.clone();
    setup.seed = seed;
    let mut sim = (scenario.pattern.start)(&setup)?;
    sim.check_only();
    Ok(sim)
}

/// Runs a scenario under a seed to its end, and [concludes](conclude) it. It stops early as soon as
/// `is_decided` accepts the verdicts so far. The error says why the run cannot start.
pub fn run(
    scenario: &Scenario,
    seed: Seed,
    is_decided: &dyn Fn(&[Verdict]) -> bool,
) -> Result<Trial, String> {
    let mut sim = start(scenario, seed)?;
    let mut is_cut_short = false;
    while !is_cut_short && !is_decided(&verdicts(sim.as_ref())) {
        if sim.now() >= scenario.until {
            let Conclusion { results, limit } = conclude(scenario, sim.as_mut());
            let verdicts = results.iter().map(Verdict::of).collect();
            return Ok(Trial { verdicts, is_cut_short: limit.is_some(), sim });
        }
        is_cut_short = sim.seek((sim.now() + POLL).min(scenario.until)).is_err();
    }
    Ok(Trial { verdicts: verdicts(sim.as_ref()), is_cut_short, sim })
}

/// The final results of a run.
pub struct Conclusion {
    /// The result of each property.
    pub results: Vec<Assessment>,
    /// The limit that the run has reached while it waited for recovery, if any.
    pub limit: Option<String>,
}

/// Decides what is open at the end of a run: obligations in a drained copy, and recovery in the run itself, which goes on
/// under its load.
pub fn conclude(scenario: &Scenario, sim: &mut dyn Sim) -> Conclusion {
    let drained = drain::obligations(scenario, sim);
    let limit = run_until_decided(sim, scenario.until).err();

    let mut results = sim.assess();
    for (result, drained) in results.iter_mut().zip(drained) {
        let is_violated = drained.result.is_broken() && !drained.is_stuck();
        if result.obligation.is_some() || is_violated && !result.result.is_broken() {
            *result = drained;
        }
    }
    Conclusion { results, limit }
}

//! Carries out the job of a trial, and counts its runs and records.

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use language::edit::{Cure, Evidence};
use language::promises::PromiseId;
use pattern::statistics::Statistics;
use run::Sim;
use run::assessment::Assessment;
use scenario::{Scenario, drain};
use search::shrink::Shrink;
use search::violation::{find_violations, up_to};

use super::case::{Case, faults, targets, without_faults};
use super::hunt::{Goal, repairs};
use super::job::{Checked, Diagnosis, Failure, Finding, Job, Order, Outcome};
use super::price::{Figures, Measurement};
use super::side_effects::Seeds;
use crate::faults::{Fault, Options, Plan};
use crate::findings::Harm;
use crate::restate::{lines, restate, toolkit};
use crate::trial::{self, Verdict};
use crate::why::Mechanism;
use crate::{cures, why};

/// How often a run looks whether it can stop.
const POLL: Duration = Duration::millis(250);
const RECOVERY: usize = PromiseId::RECOVERY.0;
/// With how many seeds the original has to keep a promise before a change is blamed for breaking it.
const ORIGINAL_SEEDS: u64 = 4;

pub fn perform(order: &Order, original: &Scenario) -> Outcome {
    let Order { job, edits, goal, limit } = order;
    let edits = match job {
        Job::Survey { version, .. } | Job::Inject(version, ..) => version.select(edits),
        _ => edits,
    };
    let scenario = &match restate(original, edits) {
        Ok(changed) => changed,
        Err(reason) => return Outcome { finding: Err(reason), runs: 0, records: 0 },
    };
    let expects_storms = goal.is_random || matches!(job, Job::Vary(_));
    let mut worker =
        Worker { original, scenario, goal, limit: *limit, expects_storms, runs: 0, records: 0 };

    let finding = match job {
        Job::Check(cases) => worker.check(cases).map(Finding::Checked),
        Job::Measure(cases) => worker.measure(cases).map(Finding::Measured),
        Job::Diagnose(case, property) => {
            let failing = case.of(scenario);
            failing.and_then(|run| worker.diagnose(&run, *property)).map(Finding::Diagnosed)
        }
        Job::Shrink(failure, records) => worker.shrink(failure.case, failure.property, *records),
        Job::Vary(first) => worker.range(*first).map(Finding::Varied),
        Job::Survey { version, seeds, outage } => {
            Plan::new(scenario, &Options { seeds: seeds.clone(), outage: outage.map(Duration) })
                .map(|plan| {
                    plan.baseline()
                        .iter()
                        .for_each(|run| worker.count_run(plan.survey.records_of(run)));
                    Finding::Surveyed(*version, plan.survey)
                })
        }
        Job::Inject(version, seeds, survey, faults) => Plan::from_survey(scenario, survey.clone())
            .and_then(|plan| {
                let run = |&fault: &Fault| -> Result<_, String> {
                    let runs = match seeds {
                        Seeds::First => plan.measure(&[fault], plan.seeds().start)?,
                        Seeds::Usual => plan.run_sparingly(&[fault])?,
                        Seeds::All => plan.run_until(&[fault], plan.seeds(), &|_| false)?,
                    };
                    runs.iter().for_each(|run| worker.count_run(survey.records_of(run)));
                    Ok((fault, runs))
                };
                Ok(Finding::Injected(*version, faults.iter().map(run).collect::<Result<_, _>>()?))
            }),
    };
    Outcome { finding, runs: worker.runs, records: worker.records }
}

/// The cures for a property that a scenario breaks, the standard one first. None of them has been tried.
pub(crate) fn cures(scenario: &Scenario, property: usize) -> Result<Vec<Cure>, String> {
    let (goal, limit) = (&Goal::default(), u32::MAX);
    let mut worker = Worker {
        original: scenario,
        scenario,
        goal,
        limit,
        expects_storms: true,
        runs: 0,
        records: 0,
    };
    Ok(worker.diagnose(scenario, property)?.cures)
}

/// Runs a scenario, and counts the work.
pub struct Worker<'a> {
    original: &'a Scenario,
    /// The same with the edits.
    pub scenario: &'a Scenario,
    goal: &'a Goal,
    /// The most records of a run.
    limit: u32,
    /// Whether the job makes the scenario harder, so that a run may well reach that limit. It is then checked as far as it goes.
    expects_storms: bool,
    runs: u64,
    records: u64,
}

/// A run that has ended.
struct Ended {
    sim: Box<dyn Sim>,
    /// The final result of each property.
    results: Vec<Assessment>,
    /// Whether it has reached the limit of records or of memory.
    is_cut_short: bool,
}

impl Ended {
    fn failure(&self, case: Case, property: usize) -> Option<Failure> {
        let result = self.results.get(property)?;
        let since = result.broken_at()?;
        let reason = result.violation.as_ref().map(|violation| violation.message.clone());
        Some(Failure {
            case,
            property,
            name: result.property.name.into(),
            reason: reason.unwrap_or_default(),
            at: if result.is_stuck() { since.max(self.sim.now()).0 } else { since.0 },
        })
    }

    fn is_undecided(&self, property: usize) -> bool {
        let result = &self.results[property];
        // Nothing has to recover from a fault that lasts.
        let is_due = property != RECOVERY || result.deadline.is_some();
        self.is_cut_short || is_due && Verdict::of(result) == Verdict::Pending
    }
}

impl Worker<'_> {
    fn count_run(&mut self, records: u64) {
        self.runs += 1;
        self.records += records;
    }

    /// Runs a scenario as `check` does, but only until the `watched` property breaks. If that is recovery, the run goes
    /// on until it is decided, as if the design promised it.
    fn run(&mut self, scenario: &Scenario, watched: Option<usize>) -> Result<Ended, String> {
        let mut sim = trial::start(scenario, scenario.setup.seed)?;
        sim.limit(self.limit);

        // Recovery looks stuck during a long fault, but its allowance begins again when that ends.
        let last_fault = faults(scenario).map(|timed| timed.at).filter(|at| *at <= scenario.until);
        let due = last_fault.max().filter(|_| watched == Some(RECOVERY)).unwrap_or(Time::ZERO);
        let (mut is_cut_short, mut is_broken) = (false, false);
        while !is_cut_short && !is_broken && sim.now() < scenario.until {
            is_cut_short = sim.seek((sim.now() + POLL).min(scenario.until)).is_err();
            is_broken = sim.now() > due
                && watched.is_some_and(|watched| sim.assess()[watched].broken_at().is_some());
        }

        let results = if is_cut_short || is_broken {
            sim.assess()
        } else if watched == Some(RECOVERY) {
            let conclusion = trial::conclude(scenario, sim.as_mut());
            is_cut_short = conclusion.limit.is_some();
            conclusion.results
        } else {
            drain::results(scenario, sim.as_ref())
        };

        // Starting a run is work too.
        let start = 100 * (scenario.setup.statements.len() + scenario.setup.actions.len()) as u64;
        self.count_run(start + u64::from(sim.position()));

        // A violation stays one, however the storm after it would have ended.
        let has_verdict = results.iter().any(|result| result.broken_at().is_some());
        if is_cut_short && !has_verdict && !self.expects_storms {
            let now = sim.now();
            return Err(match self.scenario.setup.statements == self.original.setup.statements {
                true => format!(
                    "A run reaches a limit at {now}: let the scenario end before that, or raise the budget"
                ),
                false => format!("it causes so much work that a run is cut off at {now}"),
            });
        }
        Ok(Ended { sim, results, is_cut_short })
    }

    /// Runs cases until one breaks the aim, or something worse that the original keeps.
    pub fn check(&mut self, cases: &[Case]) -> Result<Checked, String> {
        let (goal, mut checked) = (self.goal, Checked::default());
        for case in cases.iter().copied() {
            let ended = self.run(&case.of(self.scenario)?, goal.aim)?;
            let failures = goal.judged.iter().filter_map(|judged| ended.failure(case, *judged));
            let (aimed, others): (Vec<_>, Vec<_>) =
                failures.partition(|failure| goal.aim.is_none_or(|aim| aim == failure.property));
            checked.failure = aimed.into_iter().min_by_key(|&Failure { property, at, .. }| {
                (goal.harms[property] != Harm::Data, property == RECOVERY, at)
            });

            for other in others {
                let property = other.property;
                let mut seen = checked.still_broken.iter().chain(&checked.traded);
                if checked.failure.is_some() || seen.any(|seen| *seen == property) {
                    continue;
                }
                if self.breaks_anyway(case, property)? {
                    checked.still_broken.extend(case.has_own_faults().then_some(property));
                } else if goal.is_worse(property) {
                    checked.failure = Some(other);
                } else {
                    checked.traded.extend(case.has_own_faults().then_some(property));
                }
            }
            if checked.failure.is_some() {
                break;
            }
            checked.passed += 1;
            checked.undecided += u64::from(goal.aim.is_some_and(|aim| ended.is_undecided(aim)));
        }
        Ok(checked)
    }

    /// Whether the design without the edits breaks a property in a case, or in one like it.
    fn breaks_anyway(&mut self, case: Case, property: usize) -> Result<bool, String> {
        let mut breaks = self.goal.broken_anyway.contains(&property);
        for seed in (0..ORIGINAL_SEEDS).map(|nth| case.seed.wrapping_add(nth)) {
            if !breaks {
                let ended = self.run(&Case { seed, ..case }.of(self.original)?, Some(property))?;
                breaks = ended.results[property].broken_at().is_some();
            }
        }
        Ok(breaks)
    }

    fn measure(&mut self, cases: &[Case]) -> Result<Measurement, String> {
        let (original, calm) = (self.scenario, without_faults(self.scenario));
        let design = original.architecture().unwrap_or_default();
        let mut measurement = Measurement::default();
        let mut sum = |scenarios: Vec<Scenario>, is_calm: bool| -> Result<Figures, String> {
            let mut total: Vec<Statistics> = Vec::new();
            for scenario in &scenarios {
                let Ended { sim, results, .. } = self.run(scenario, None)?;
                for (index, assessment) in results.iter().enumerate() {
                    let (verdict, name) = (Verdict::of(assessment), assessment.property.name);
                    if verdict != Verdict::NotExercised {
                        measurement.exercised.insert(index, name.into());
                    }
                    measurement.broken.extend(verdict.is_broken().then_some(index));
                    if is_calm && verdict.is_broken() {
                        measurement.broken_without_faults.insert(index, name.into());
                    }
                }
                measurement.records = measurement.records.max(sim.position().into());
                let parts = sim.statistics();
                total.iter_mut().zip(&parts).for_each(|(sum, part)| sum.merge(part));
                if total.is_empty() {
                    total = parts;
                }
            }
            Ok(Figures::of(&design, &total))
        };

        let faulty: Vec<Scenario> =
            cases.iter().map(|case| case.of(original)).collect::<Result<_, _>>()?;
        let has_faults = faulty.iter().any(|it| it.setup.actions.len() > calm.setup.actions.len());
        let calm = cases.iter().map(|case| Case::written(case.seed).of(&calm));
        let calm = sum(calm.collect::<Result<_, _>>()?, true)?;
        let faulty = if has_faults { Some(sum(faulty, false)?) } else { None };
        Ok(Measurement { calm, faulty, ..measurement })
    }

    /// Finds why a scenario breaks a property, and the cures. The metrics of two runs give these their sizes.
    fn diagnose(&mut self, scenario: &Scenario, property: usize) -> Result<Diagnosis, String> {
        let sim = self.run(scenario, Some(property))?.sim;
        let healthy = self.run(&without_faults(scenario), None)?.sim.statistics();
        let actions = faults(scenario).filter(|timed| timed.at <= sim.now());
        let sides = scenario::sides::of(scenario);
        let faulty: Vec<NodeId> = actions.flat_map(|timed| targets(timed, &sides)).collect();
        let evidence =
            Evidence { property, faulty: &faulty, failing: &sim.statistics(), healthy: &healthy };

        let causes = match why::causes(scenario, property)? {
            // A recovery that comes too late no longer shows at the end.
            None => why::causes(&up_to(scenario, sim.now()), property)?,
            found => found,
        };
        let Some(causes) = causes else { return Ok(Diagnosis::default()) };
        let troubles = cures::troubles(&causes);
        let site = causes.suspects.first().map(|suspect| suspect.evidence.site(&causes.system));
        let cures = (toolkit(scenario)?.adviser.cures)(&lines(scenario), &troubles, &evidence);
        Ok(Diagnosis {
            cause: (causes.is_tested || !troubles.is_empty()).then_some(causes.headline),
            is_tested: causes.is_tested,
            is_single_point: site.is_some_and(|site| site.mechanism == Mechanism::SinglePoint),
            shortfall: causes.shortfall,
            persistence: causes.persistence,
            troubles,
            cures,
        })
    }

    fn shrink(&mut self, case: Case, property: usize, records: u64) -> Result<Finding, String> {
        let scenario = case.of(self.scenario)?;
        let Ended { sim, results, .. } = self.run(&scenario, Some(property))?;
        let broken_at = results.get(property).and_then(Assessment::broken_at);
        let failing = match broken_at.filter(|at| *at > sim.now()) {
            Some(at) => drain::spelled_out(&scenario, at),
            None => up_to(&scenario, sim.now()),
        };
        let known = (scenario.pattern.properties)(&scenario.setup);
        let (id, _) = known.get(property).ok_or("There is no such property")?;
        let mut shrink = Shrink::new(&failing, id)?.limited_to_records(records);
        self.runs += shrink.by_ref().count() as u64;
        self.records += records;

        // No design survives every fault forever. Those of a schedule end half-way, so these have to as well.
        let (mut smallest, calm) = (shrink.best(), Time(self.scenario.until.0 / 2));
        if smallest.until > calm {
            let at = faults(&smallest).map(|timed| timed.at).fold(calm, Time::max);
            repairs(&smallest)?.into_iter().try_for_each(|repair| smallest.act(at, repair))?;
        }
        let violation =
            find_violations(&smallest, Some(id)).pop().ok_or("It needs a lasting fault")?;
        Ok(Finding::Shrunk(smallest.to_text(), violation.at.0, violation.why))
    }
}

//! Carries out the job of a trial, and counts its runs and records.

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use language::Toolkit;
use language::edit::{Advice, Proposal};
use language::promises::PromiseId;
use pattern::statistics::Statistics;
use pattern::tactics::{Concern, Evidence};
use run::Sim;
use run::assessment::Assessment;
use scenario::{Scenario, drain};
use search::shrink::Shrink;
use search::violation::{find_violations, up_to};

use super::case::{Case, Faults, faults, targets, without_faults};
use super::hunt::repairs;
use super::job::{Checked, Diagnosis, Failure, Finding, Goal, Job, Order, Outcome};
use super::price::{Figures, Measurement};
use super::restate::{lines, tactics};
use crate::trial::{self, Verdict};

/// How often a run looks whether it can stop.
const POLL: Duration = Duration::millis(250);

pub fn perform(Order { job, limit }: &Order, scenario: &Scenario) -> Outcome {
    let expects_storms = matches!(job, Job::Vary { .. } | Job::Compare { .. });
    let mut worker = Worker { scenario, limit: *limit, expects_storms, runs: 0, records: 0 };
    let finding = worker.work(job);
    Outcome { finding, runs: worker.runs, records: worker.records }
}

/// Runs a scenario, and counts the work.
pub struct Worker<'a> {
    pub scenario: &'a Scenario,
    /// The most records of a run.
    limit: u32,
    /// Whether the job makes the scenario harder, so that a run may well reach that limit.
    expects_storms: bool,
    runs: u64,
    records: u64,
}

/// A run that has ended.
pub struct Ended {
    sim: Box<dyn Sim>,
    /// The final result of each property.
    pub results: Vec<Assessment>,
    /// Whether it has reached the limit of records or of memory.
    is_cut_short: bool,
}

/// Ends a run as soon as one of these properties is broken.
fn any_broken(properties: &[usize]) -> impl Fn(&[Verdict]) -> bool {
    |verdicts| properties.iter().any(|index| verdicts.get(*index).is_some_and(|it| it.is_broken()))
}

impl Worker<'_> {
    fn work(&mut self, job: &Job) -> Result<Finding, String> {
        match job {
            Job::Check { cases, goal, aim } => self.check(cases, goal, *aim).map(Finding::Checked),
            Job::Measure(cases) => self.measure(cases).map(Finding::Measured),
            Job::Diagnose(case, property) => {
                self.diagnose(&case.of(self.scenario)?, *property).map(Finding::Diagnosed)
            }
            Job::Shrink(case, property, records) => self.shrink(*case, *property, *records),
            Job::Vary { first, runs, goal } => self.range(*first, *runs, goal).map(Finding::Varied),
            Job::Compare { edits, property } => {
                self.side_effects(edits, *property).map(Finding::Compared)
            }
        }
    }

    /// Runs until `is_decided` accepts the verdicts, or else to the end. With `awaits_recovery`, it goes on there until
    /// recovery is decided.
    pub fn run(
        &mut self,
        scenario: &Scenario,
        is_decided: &dyn Fn(&[Verdict]) -> bool,
        awaits_recovery: bool,
    ) -> Result<Ended, String> {
        let mut sim = trial::start(scenario, scenario.setup.seed)?;
        sim.limit(self.limit);
        let is_decided = |sim: &dyn Sim| is_decided(&trial::verdicts(sim));
        let mut is_cut_short = false;
        while !is_cut_short && sim.now() < scenario.until && !is_decided(sim.as_ref()) {
            is_cut_short = sim.seek((sim.now() + POLL).min(scenario.until)).is_err();
        }

        let results = if is_cut_short || is_decided(sim.as_ref()) {
            sim.assess()
        } else if awaits_recovery {
            let conclusion = trial::conclude(scenario, sim.as_mut());
            is_cut_short = conclusion.limit.is_some();
            conclusion.results
        } else {
            drain::obligations(scenario, sim.as_ref())
        };

        // Starting a run is work too.
        let start = 100 * (scenario.setup.statements.len() + scenario.setup.actions.len()) as u64;
        self.runs += 1;
        self.records += start + u64::from(sim.position());

        // Further faults can cause a storm, which is then checked as far as it goes.
        let has_more_faults = scenario.setup.actions.len() > self.scenario.setup.actions.len();
        if is_cut_short && !has_more_faults && !self.expects_storms {
            let now = sim.now();
            return Err(format!(
                "A run reaches a limit at {now}: let the scenario end before that, or raise the budget"
            ));
        }
        Ok(Ended { sim, results, is_cut_short })
    }

    /// Runs cases until one fails.
    pub fn check(
        &mut self,
        cases: &[Case],
        goal: &Goal,
        aim: Option<usize>,
    ) -> Result<Checked, String> {
        let mut checked = Checked::default();
        for case in cases.iter().copied() {
            let is_random = case.faults == Faults::Random;
            let judged = if is_random { &goal.scheduled } else { &goal.written };
            let watched =
                aim.filter(|it| judged.contains(it)).map_or(judged.clone(), |it| vec![it]);
            let awaits_recovery = is_random || judged.contains(&PromiseId::RECOVERY.0);
            let Ended { sim, results, is_cut_short } =
                self.run(&case.of(self.scenario)?, &any_broken(&watched), awaits_recovery)?;

            let judged = || results.iter().enumerate().filter(|(index, _)| judged.contains(index));
            let broken = judged().filter_map(|(index, result)| {
                Some((if result.is_stuck() { sim.now() } else { result.broken_at()? }, index))
            });
            if let Some((at, property)) = broken.min() {
                let result = &results[property];
                let aimed_at = aim.and_then(|aim| results.get(aim));
                checked.failure = Some(Failure {
                    case,
                    property,
                    name: result.property.name.into(),
                    reason: result
                        .violation
                        .as_ref()
                        .map(|it| it.message.clone())
                        .unwrap_or_default(),
                    at: at.0,
                    keeps_aim: aimed_at.is_some_and(|aim| aim.broken_at().is_none()),
                    is_invariant: self.is_invariant(property)?,
                });
                break;
            }

            let is_undecided = judged().any(|(index, result)| {
                // Nothing has to recover from a fault that lasts.
                let is_due = PromiseId(index) != PromiseId::RECOVERY || result.deadline.is_some();
                is_due && Verdict::of(result) == Verdict::Pending
            });
            checked.passed += 1;
            checked.undecided += u64::from(is_undecided || is_cut_short);
        }
        Ok(checked)
    }

    fn is_invariant(&self, property: usize) -> Result<bool, String> {
        let scenario = self.scenario;
        let model = language::model_of(scenario.pattern, &scenario.setup);
        let has_deadline = model.is_some_and(|model| model.deadline(PromiseId(property)).is_some());
        let concerns = tactics(scenario)?.concerns(&lines(scenario));
        Ok(!has_deadline && concerns.get(property) == Some(&Concern::Correctness))
    }

    fn measure(&mut self, cases: &[Case]) -> Result<Measurement, String> {
        let (original, calm) = (self.scenario, without_faults(self.scenario));
        let design = original.architecture().unwrap_or_default();
        let mut measurement = Measurement::default();
        let mut sum = |scenarios: Vec<Scenario>, is_calm: bool| -> Result<Figures, String> {
            let mut total: Vec<Statistics> = Vec::new();
            for scenario in &scenarios {
                let Ended { sim, results, .. } = self.run(scenario, &|_| false, false)?;
                for (index, assessment) in results.iter().enumerate() {
                    let (verdict, name) = (Verdict::of(assessment), assessment.property.name);
                    if verdict != Verdict::NotExercised {
                        measurement.exercised.insert(index, name.into());
                    }
                    if is_calm && verdict.is_broken() {
                        measurement.broken_without_faults.insert(index, name.into());
                    }
                }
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
        let calm = cases.iter().take(3).map(|case| Case::written(case.seed).of(&calm));
        let calm = sum(calm.collect::<Result<_, _>>()?, true)?;
        let faulty = if has_faults { Some(sum(faulty, false)?) } else { None };
        Ok(Measurement { calm, faulty, ..measurement })
    }

    /// Asks the tactics about a scenario that breaks a property.
    pub fn diagnose(&mut self, scenario: &Scenario, property: usize) -> Result<Diagnosis, String> {
        let sim = self.run(scenario, &any_broken(&[property]), true)?.sim;
        let healthy = self.run(&without_faults(scenario), &|_| false, false)?.sim.statistics();
        let actions = faults(scenario).filter(|timed| timed.at <= sim.now());
        let faulty: Vec<NodeId> = actions.flat_map(|timed| targets(&timed.action)).collect();
        let evidence =
            Evidence { property, faulty: &faulty, failing: &sim.statistics(), healthy: &healthy };

        let lines = lines(scenario);
        let Some(Toolkit { adviser, .. }) = Toolkit::of(scenario.pattern) else {
            // A program's own language only has the released tactics.
            let proposals = tactics(scenario)?.propose(&lines, &evidence).into_iter();
            let suggestions = proposals.map(Proposal::from).collect();
            return Ok(Diagnosis { suggestions, ..Diagnosis::default() });
        };

        let suggestions = (adviser.propose)(&lines, &evidence);
        let mut diagnosis = Diagnosis { suggestions, ..Diagnosis::default() };
        for Advice { text, is_last_resort } in (adviser.advise)(&lines, &evidence) {
            if is_last_resort { &mut diagnosis.last_resorts } else { &mut diagnosis.advice }
                .push(text);
        }
        Ok(diagnosis)
    }

    fn shrink(&mut self, case: Case, property: usize, records: u64) -> Result<Finding, String> {
        let scenario = case.of(self.scenario)?;
        let Ended { sim, results, .. } = self.run(&scenario, &any_broken(&[property]), true)?;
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

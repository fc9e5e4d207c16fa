//! The state machine of a repair: find a violation, try changes, review the best, and confirm them with fresh seeds.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::sync::Arc;

use kernel::time::Time;
use language::Toolkit;
use language::edit::{Edit, Proposal};
use scenario::Scenario;

use super::candidate::{Candidate, Dossier, State, distinct};
use super::candidates::{Candidates, MENDING, REPAIRS};
use super::case::{Case, fails_all_requests, stopped};
use super::hunt::{Hunt, hunts};
use super::job::{Checked, Diagnosis, Failure, Finding, Goal, Job, Order, Outcome};
use super::price::Measurement;
use super::range::Range;
use super::repair::Repair;
use super::report::{self, Broken, Report};
use super::restate::{lines, restate};
use super::side_effects::SideEffects;
use super::{Options, Progress, worker};
use crate::work::{Trial, Work};

/// The most trials of a round. It does not follow the number of threads, because the next round depends on what this one finds.
const ROUND: usize = 8;
/// The most runs of a trial that looks for a violation.
const CHUNK: u64 = 25;
/// With how many seeds the scenario is run as it is written, before random faults are added.
const WRITTEN: u64 = 20;
/// The first of the seeds that have not been used to find a violation.
const FRESH: u64 = 1_000_000;
/// How many failed cases each change has to pass first.
const KNOWN: usize = 8;
/// The most changes that are tried.
const CHANGES: u64 = 300;
/// The most that are tried after the first repair or advice, for something better.
const FURTHER_CHANGES: u64 = 50;
/// How many times as many seeds confirm a repair under random faults, which differ with each. Twice that many look for them.
const RANDOM_SEEDS: u64 = 5;
/// The first of the seeds of variations.
const VARIED: u64 = 2_000_500;
/// The most changes in words that are listed.
const ADVICE_MAX: usize = 3;

/// A search for repairs of one scenario.
pub struct Search {
    original: Scenario,
    options: Options,
    /// The hunts that have not ended. The first stays once it has found a violation.
    hunts: Vec<Hunt>,
    /// The seeds that it has tried.
    hunted: u64,
    /// The cases that have failed, the latest first.
    known: Vec<Case>,
    candidates: Candidates,
    /// The figures of the design as it is.
    baseline: Option<Measurement>,
    /// All of the report but its repairs.
    report: Report,
    /// The id of a trial is its index.
    round: Vec<Slot>,
    /// The records of a run, as far as known.
    run_cost: u64,
    /// How many changes may be tried.
    changes_max: u64,
    /// The advice for when there is no repair.
    last_resorts: Vec<String>,
    progress: Progress,
}

/// A trial of the current round.
struct Slot {
    purpose: Purpose,
    candidate: usize,
    /// `None` once it is handed out.
    trial: Option<Trial<Order>>,
    outcome: Option<Outcome>,
}

#[derive(Clone, Copy, PartialEq)]
enum Purpose {
    Hunt,
    Shrink,
    /// With the number of known cases.
    Screen(u64),
    Measure,
    Diagnose,
    Vary,
    Compare,
    Example,
    Confirm,
}

impl Work for Search {
    type Order = Order;
    type Outcome = Outcome;
    /// A failed trial rejects its change, or is the error of the report.
    type Error = Infallible;

    fn next(&mut self) -> Option<Trial<Order>> {
        self.round.iter_mut().find_map(|slot| slot.trial.take())
    }

    fn perform(order: &Order, scenario: &Scenario) -> Result<Outcome, Infallible> {
        Ok(worker::perform(order, scenario))
    }

    fn accept(&mut self, id: usize, outcome: Outcome) -> Result<(), Infallible> {
        self.progress.runs += outcome.runs;
        self.round[id].outcome = Some(outcome);
        if self.round.iter().any(|slot| slot.outcome.is_none()) {
            return Ok(());
        }

        for Slot { purpose, candidate, outcome, .. } in std::mem::take(&mut self.round) {
            outcome.into_iter().for_each(|outcome| self.learn(purpose, candidate, outcome));
        }
        for index in self.candidates.best() {
            self.candidates.0[index].was_listed = true;
        }
        self.plan();
        Ok(())
    }

    fn is_done(&self) -> bool {
        self.round.is_empty()
    }
}

impl Search {
    /// Begins a search. The error says why the scenario cannot be repaired.
    pub fn new(scenario: &Scenario, options: Options) -> Result<Search, String> {
        let mut search = Search {
            hunts: hunts(scenario)?,
            original: scenario.clone(),
            options,
            hunted: 0,
            known: Vec::new(),
            candidates: Candidates(vec![Candidate::default()]),
            baseline: None,
            report: Report::default(),
            round: Vec::new(),
            run_cost: 1,
            changes_max: CHANGES,
            last_resorts: Vec::new(),
            progress: Progress { stage: "", runs: 0, permille: 0 },
        };
        search.plan();
        Ok(search)
    }

    /// Whether no trial of the next round is handed out yet. The report only changes when a round ends.
    pub fn is_between_rounds(&self) -> bool {
        self.round.iter().all(|slot| slot.trial.is_some())
    }

    /// How far it is.
    pub fn progress(&self) -> Progress {
        self.progress
    }

    /// What it has found so far.
    pub fn report(&self) -> Report {
        let mut report = Report { is_complete: self.is_done(), ..self.report.clone() };
        if let (Some(broken), Some(baseline)) = (&report.broken, &self.baseline) {
            let Candidates(all) = &self.candidates;
            let repair = |index: usize| Repair::of(&all[index], &self.original, broken, baseline);
            report.repairs = self.candidates.best().into_iter().filter_map(repair).collect();
            report.unhelpful = report::attempts(all, broken, report.repairs.is_empty());
            let listed: Vec<Vec<String>> = report.repairs.iter().map(Repair::lines).collect();
            report.unhelpful.retain(|attempt| !listed.contains(&attempt.lines));
            report.questions = report::questions(all);
            if self.candidates.best().first().is_some_and(|best| all[*best].is_cure()) {
                report.advice.clear();
            }
        }
        if report.is_complete && report.repairs.is_empty() {
            report.advice.extend(self.last_resorts.iter().cloned());
        }
        report.advice.truncate(ADVICE_MAX);
        report
    }

    /// With how many fresh seeds each repair is confirmed.
    fn wanted_runs(&self) -> u64 {
        let factor = if self.hunts[0].is_scheduled() { RANDOM_SEEDS } else { 1 };
        self.options.runs.saturating_mul(factor)
    }

    /// Whether less than this percentage of the budget is spent.
    fn has_spent_less(&self, percent: u64) -> bool {
        self.report.records < self.options.budget / 100 * percent
    }

    /// How many of the wanted runs one trial can afford.
    fn affordable(&self, wanted: u64) -> u64 {
        (self.options.budget / 100 / self.run_cost).min(wanted).max(1)
    }

    /// Plans the next round, which is empty at the end.
    fn plan(&mut self) {
        while self.round.is_empty() && self.report.error.is_none() && !self.hunts.is_empty() {
            let goes_on = match self.report.broken {
                None => self.plan_hunt(),
                Some(_) => self.plan_changes() || self.plan_confirmations(),
            };
            if !goes_on {
                break;
            }
        }
        if self.is_done() {
            self.advance("done", 1_000);
        }
    }

    fn advance(&mut self, stage: &'static str, permille: u64) {
        self.progress.stage = stage;
        self.progress.permille = self.progress.permille.max(permille.min(1_000) as u32);
    }

    /// Adds a trial of a candidate to the round, or refuses a candidate whose edits do not fit.
    fn order(&mut self, purpose: Purpose, candidate: usize, job: Job) {
        let base = match (&self.report.broken, purpose) {
            (Some(broken), Purpose::Example) => &broken.scenario,
            _ => &self.original,
        };
        // A comparison needs both designs, and makes the changed one itself.
        let edits = self.candidates.0[candidate].edits();
        match restate(base, if purpose == Purpose::Compare { &[] } else { &edits }) {
            Ok(scenario) => {
                let bare =
                    Scenario { notes: Vec::new(), branches: Vec::new(), goal: None, ..scenario };
                let limit = u32::try_from(self.options.budget / 4).unwrap_or(u32::MAX);
                let order = Order { job, limit };
                let trial = Some(Trial { id: self.round.len(), order, scenario: Arc::new(bare) });
                self.round.push(Slot { purpose, candidate, trial, outcome: None });
            }
            Err(reason) => self.refuse(candidate, reason),
        }
    }

    fn refuse(&mut self, candidate: usize, reason: String) {
        match candidate {
            0 => self.report.error = Some(reason),
            _ => self.candidates.0[candidate].state = State::Refused(reason),
        }
    }

    fn check(&self, cases: impl IntoIterator<Item = Case>, aim: Option<usize>) -> Job {
        Job::Check { cases: cases.into_iter().collect(), goal: self.hunts[0].goal.clone(), aim }
    }

    /// The run that the scenario itself describes.
    fn own_case(&self) -> Case {
        Case::written(self.original.setup.seed.0)
    }

    fn cases(&self, first: u64, count: u64) -> Vec<Case> {
        (first..first + count).map(|seed| self.hunts[0].case(seed)).collect()
    }

    fn fresh_cases(&self, first: u64, count: u64) -> Vec<Case> {
        (first..first + count).map(|index| self.hunts[0].fresh_case(FRESH + index)).collect()
    }

    fn plan_hunt(&mut self) -> bool {
        let is_scheduled = self.hunts[0].is_scheduled();
        let most = if is_scheduled {
            self.wanted_runs().saturating_mul(2)
        } else {
            WRITTEN.min(self.options.runs)
        };
        self.advance(
            if is_scheduled { "looking for faults that break it" } else { "running it as written" },
            0,
        );
        if self.hunted == 0 && !is_scheduled {
            self.hunted = 1;
            self.order(Purpose::Hunt, 0, self.check([self.own_case()], None));
        } else if self.hunted >= most
            || self.hunted > 0 && !self.has_spent_less(if is_scheduled { 40 } else { 10 })
        {
            self.hunts.remove(0);
            self.hunted = 0;
        } else {
            // Many violations show in the first few runs.
            let chunk = self.affordable((self.hunted / 2).clamp(2, CHUNK));
            let trials = (self.options.budget / 10 / self.run_cost).clamp(1, ROUND as u64) as usize;
            while self.round.len() < trials && self.hunted < most && self.report.error.is_none() {
                let count = chunk.min(most - self.hunted);
                self.order(Purpose::Hunt, 0, self.check(self.cases(self.hunted, count), None));
                self.hunted += count;
            }
        }
        true
    }

    fn plan_changes(&mut self) -> bool {
        let is_scheduled = self.hunts[0].is_scheduled();
        let priced = self.cases(FRESH, self.affordable(if is_scheduled { 12 } else { 3 }));
        if self.baseline.is_none() {
            self.order(Purpose::Measure, 0, Job::Measure(priced));
            if let (State::Failed(it), true) = (&self.candidates.0[0].state, is_scheduled) {
                self.order(
                    Purpose::Shrink,
                    0,
                    Job::Shrink(it.case, it.property, self.options.budget / 30),
                );
            }
            return true;
        }

        let has_repair = !self.candidates.best().is_empty();
        // If the only repair fails its confirmation, the search goes on as if there had been none.
        self.changes_max = match has_repair || !self.report.advice.is_empty() {
            true => self.changes_max.min(self.report.changes + FURTHER_CHANGES),
            false => CHANGES,
        };
        let explores = self.report.changes == 0
            || self.has_spent_less(if has_repair { 50 } else { 85 })
                && self.report.changes < self.changes_max;
        let most = (self.options.budget / 20 / self.run_cost).clamp(2, ROUND as u64);
        let due = self.candidates.due(most as usize, explores);

        // The best change is reviewed without delay, so that there is a result early. The alternatives can wait.
        let reviews_all = due.is_empty() && self.has_spent_less(80);
        let unreviewed = self.candidates.unreviewed(if reviews_all { REPAIRS } else { 1 });
        unreviewed.iter().for_each(|index| self.plan_review(*index));

        for index in due.iter().copied() {
            let candidate = &self.candidates.0[index];
            let (purpose, job) = match (&candidate.state, candidate.damage()) {
                (State::Failed(failure), _) | (_, Some(failure)) => {
                    (Purpose::Diagnose, Job::Diagnose(failure.case, failure.property))
                }
                (State::Screened, _) => (Purpose::Measure, Job::Measure(priced.clone())),
                _ => self.screening(candidate),
            };
            self.order(purpose, index, job);
        }

        let has_planned = !due.is_empty() || !unreviewed.is_empty();
        if has_planned {
            let stage = if unreviewed.is_empty() { "trying changes" } else { "varying the fault" };
            self.advance(
                stage,
                100 + 900 * self.report.changes / (self.report.changes + 40) * 2 / 3,
            );
        }
        has_planned
    }

    /// The first runs of a change: the failure that it aims at, those of other changes, and a few fresh seeds.
    fn screening(&self, candidate: &Candidate) -> (Purpose, Job) {
        let aim = candidate.aim.as_ref();
        let known = aim.map(|aim| aim.case).into_iter().chain(self.known.iter().copied());
        let mut cases = distinct(known.chain([self.own_case()]));
        let purpose = Purpose::Screen(cases.len() as u64);

        let fresh = self.affordable(if self.hunts[0].is_scheduled() { 50 } else { 4 });
        cases.extend(self.fresh_cases(0, fresh.min(self.wanted_runs())));
        (purpose, self.check(cases, aim.map(|aim| aim.property)))
    }

    fn plan_review(&mut self, index: usize) {
        let hunt = &self.hunts[0];
        let wanted = if hunt.is_scheduled() { 8 } else { 2 };
        let runs = self.affordable(wanted).min(self.wanted_runs().div_ceil(10));
        let vary = Job::Vary { first: hunt.fresh_case(VARIED), runs, goal: hunt.goal.clone() };

        let edits = self.candidates.0[index].edits();
        let property = self.report.broken.as_ref().map_or(0, |broken| broken.property);
        self.order(Purpose::Compare, index, Job::Compare { edits, property });
        self.order(Purpose::Vary, index, vary);
    }

    fn plan_confirmations(&mut self) -> bool {
        let (best, wanted) = (self.candidates.best(), self.wanted_runs());
        let passed: Vec<u64> = best.iter().map(|index| self.candidates.0[*index].passed).collect();
        let done =
            passed.iter().sum::<u64>() * 290 / wanted.saturating_mul(best.len() as u64).max(1);
        self.advance("confirming with fresh seeds", 700 + done.min(290));

        let mut has_planned = false;
        for (index, mut next) in best.iter().copied().zip(passed) {
            let meets_example = self.hunts[0].is_scheduled()
                && !std::mem::replace(&mut self.candidates.0[index].has_met_example, true);
            if meets_example {
                let seed = self.report.broken.as_ref().map_or(0, |it| it.scenario.setup.seed.0);
                // The example ends at the violation, and has random faults.
                let goal =
                    Goal { written: self.hunts[0].goal.scheduled.clone(), scheduled: Vec::new() };
                let cases = vec![Case::written(seed)];
                self.order(Purpose::Example, index, Job::Check { cases, goal, aim: None });
                has_planned = true;
            }

            let trials = ROUND.div_ceil(best.len()) as u64;
            let chunk = self.affordable(wanted.div_ceil(trials).min(CHUNK));
            for _ in 0..if self.has_spent_less(100) { trials } else { 0 } {
                let count = chunk.min(wanted.saturating_sub(next));
                if count > 0 {
                    self.order(
                        Purpose::Confirm,
                        index,
                        self.check(self.fresh_cases(next, count), None),
                    );
                    has_planned = true;
                }
                next += count;
            }
        }
        has_planned
    }

    fn learn(
        &mut self,
        purpose: Purpose,
        index: usize,
        Outcome { finding, runs, records }: Outcome,
    ) {
        self.report.runs += runs;
        self.report.records += records;
        if index == 0 && matches!(purpose, Purpose::Hunt | Purpose::Measure) {
            self.run_cost = self.run_cost.max(records / runs.max(1));
        }
        match (purpose, finding) {
            (Purpose::Hunt, _) if self.report.broken.is_some() => {}
            (Purpose::Hunt, Ok(Finding::Checked(checked))) => self.learn_of_hunt(checked),
            (_, Ok(Finding::Shrunk(text, at, reason))) => {
                // A catalogue has to be static, and this one is made once for a search.
                let smallest = Scenario::parse(&text, Vec::leak(vec![self.original.pattern]));
                if let (Some(broken), Ok(scenario)) = (&mut self.report.broken, smallest) {
                    (broken.scenario, broken.at, broken.reason) = (scenario, Time(at), reason);
                }
            }
            // The counter-example stays as it was found.
            (Purpose::Shrink, Err(_)) => {}
            (_, Ok(Finding::Measured(it))) => self.learn_price(index, it),
            (_, Ok(Finding::Diagnosed(Diagnosis { suggestions, advice, last_resorts }))) => {
                if index == 0 {
                    (self.report.advice, self.last_resorts) = (advice, last_resorts);
                }
                self.extend(index, suggestions);
            }
            (_, Ok(Finding::Varied(range))) => self.learn_range(index, range),
            (_, Ok(Finding::Compared(effects))) => self.learn_side_effects(index, effects),
            (_, Ok(Finding::Checked(checked))) => self.learn_of_change(purpose, index, checked),
            (_, Err(reason)) => self.refuse(index, reason),
        }
    }

    fn learn_of_hunt(&mut self, Checked { passed, failure, .. }: Checked) {
        let hunt = &self.hunts[0];
        let count =
            if hunt.is_scheduled() { &mut self.report.schedules } else { &mut self.report.seeds };
        *count += passed;
        let Some(failure) =
            failure.filter(|it| !hunt.ends_in_time || it.at <= self.original.until.0)
        else {
            return;
        };
        let (Failure { case, name, reason, .. }, at) = (failure.clone(), Time(failure.at));
        let scenario = match case.of(&self.original) {
            Ok(scenario) => Scenario { until: scenario.until.max(at), ..scenario },
            Err(reason) => return self.refuse(0, reason),
        };
        let all = (self.original.pattern.properties)(&self.original.setup).into_iter().enumerate();
        let judged = if hunt.is_scheduled() { &hunt.goal.scheduled } else { &hunt.goal.written };
        self.report.unjudged =
            all.filter(|it| !judged.contains(&it.0)).map(|it| it.1.1.into()).collect();
        self.report.broken = Some(Broken {
            property: failure.property,
            name,
            reason,
            at,
            scenario,
            is_as_written: !hunt.is_scheduled(),
        });
        self.known.push(case);
        self.candidates.0[0] =
            Candidate { state: State::Failed(failure), priority: 100, ..Candidate::default() };
    }

    fn learn_of_change(&mut self, purpose: Purpose, index: usize, checked: Checked) {
        let candidate = &mut self.candidates.0[index];
        if matches!(candidate.state, State::Failed(_) | State::Refused(_)) {
            return;
        }
        if purpose == Purpose::Example {
            let reason =
                checked.failure.map(|it| format!("“{}” breaks in the counter-example", it.name));
            return reason.into_iter().for_each(|it| self.refuse(index, it));
        }
        // Only the scenario as it is written is required of every change.
        if let Some(failure) = checked.failure.as_ref().filter(|it| it.case.variation.is_none()) {
            self.known.retain(|it| *it != failure.case);
            self.known.insert(0, failure.case);
            self.known.truncate(KNOWN);
        }
        if let Purpose::Screen(known) = purpose {
            self.report.changes += 1;
            if candidate.count(checked, known) {
                candidate.state = State::Screened;
            }
        } else {
            candidate.count(checked, 0);
        }
    }

    fn learn_price(&mut self, index: usize, measurement: Measurement) {
        let Some(baseline) = &self.baseline else {
            self.report.calm = measurement.calm.clone();
            self.report.faulty = measurement.faulty.clone();
            self.baseline = Some(measurement);
            return;
        };
        match measurement.objection(baseline) {
            Some(reason) => self.refuse(index, reason),
            None if self.candidates.0[index].skip().is_some() => {
                self.candidates.0[index].state = State::Question;
                self.candidates.reduce(index);
            }
            None => {
                let cost = measurement.cost(baseline);
                let dossier = Dossier { measurement, cost, range: None, side_effects: None };
                self.candidates.0[index].state = State::Holds(Box::new(dossier));
                self.candidates.reduce(index);
            }
        }
    }

    fn learn_range(&mut self, index: usize, range: Range) {
        // In a total outage, that cannot be relied on.
        if let Some(limit) = range.needs_effect().filter(|_| fails_all_requests(&self.original)) {
            return self.refuse(index, limit.clause());
        }
        let candidate = &mut self.candidates.0[index];
        candidate.priority =
            if range.damage().is_some() && candidate.can_grow() { MENDING } else { 0 };
        if let State::Holds(dossier) = &mut candidate.state {
            dossier.range = Some(range);
        }
    }

    fn learn_side_effects(&mut self, index: usize, effects: SideEffects) {
        let candidate = &mut self.candidates.0[index];
        if let Some(worse) = effects.findings.iter().find(|finding| finding.is_worse) {
            candidate.state = State::Refused(worse.clause());
            (candidate.is_obvious, candidate.priority) = (true, MENDING);
            if candidate.can_grow() {
                self.extend(index, effects.remedies);
            }
        } else if let State::Holds(dossier) = &mut candidate.state {
            dossier.side_effects = Some(effects);
        }
    }

    /// Makes new candidates of one that has been diagnosed.
    fn extend(&mut self, index: usize, mut proposals: Vec<Proposal>) {
        if index == 0 {
            self.keep_own_shard(&mut proposals);
        }

        let edits: Vec<Edit> = proposals.iter().flat_map(|it| it.edits.iter().cloned()).collect();
        let stopped =
            self.report.broken.as_ref().map(|it| stopped(&it.scenario)).unwrap_or_default();
        let appraisals = match Toolkit::of(self.original.pattern) {
            Some(Toolkit { adviser, .. }) => {
                (adviser.appraise)(&lines(&self.original), &stopped, &edits)
            }
            None => vec![Default::default(); edits.len()],
        };
        self.candidates.extend(index, proposals, appraisals);
    }

    /// Deals the tactics to the shards in turn, so that each gets some of the best.
    fn keep_own_shard(&self, proposals: &mut Vec<Proposal>) {
        let (shard, mut seen) = (self.options.shard, BTreeSet::new());
        let tactics =
            proposals.iter().map(|it| it.tactic.clone()).filter(|it| seen.insert(it.clone()));
        let own = (0..).zip(tactics).filter(|it: &(u64, _)| it.0 % shard.count == shard.number - 1);
        let own: Vec<String> = own.map(|it| it.1).collect();
        proposals.retain(|it| own.contains(&it.tactic));
    }
}

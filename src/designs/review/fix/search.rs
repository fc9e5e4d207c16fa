//! The state machine of a repair: find the violation, diagnose it, and take the edits of its cures through their stages.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::mem::take;
use std::sync::Arc;

use kernel::time::Time;
use language::edit::{Cure, Edit, Trouble};
use language::promises::PromiseId;
use scenario::{Scenario, drain};
use search::shard::Shard;

use super::candidate::Candidate;
use super::case::Case;
use super::hunt::{Goal, goals};
use super::job::{Diagnosis, Failure, Finding, Job, Order, Outcome};
use super::price::Measurement;
use super::range::Range;
use super::repair::Repair;
use super::report::{Broken, Report};
use super::side_effects::{Comparison, Reviewed, Version, adopt, record};
use super::{Options, Progress, Stage, worker};
use crate::faults::{Plan, Table};
use crate::restate::restate;
use crate::work::{Trial, Work};

/// Into how many trials a round's runs are divided. The number of threads has no say, so that it changes no result.
const ROUND: u64 = 8;
/// With fewer fresh seeds than this, the user wants a quick answer, so reviews get one seed.
const THOROUGH: u64 = 10;
/// A change that multiplies the records of a run by this has made a busy loop, such as a breaker with instant redelivery.
const STORM: u64 = 20;
/// With how many seeds the scenario is run as it is written, before random faults are added.
const WRITTEN: u64 = 20;
/// How many times as many seeds confirm a repair under random faults, which differ with each. Twice that many look for them.
const RANDOM_SEEDS: u64 = 5;
/// The first seeds for sizing a cure, for confirming it, and for its variations.
const SIZING: u64 = 900_000;
const FRESH: u64 = 1_000_000;
const VARIED: u64 = 2_000_500;
/// A run with fewer records has too few requests to be priced alone.
const SMALL_RUN: u64 = 50_000;

/// The most repairs.
const REPAIRS: usize = 3;

/// A search for repairs of one promise of a scenario.
pub struct Search {
    original: Scenario,
    /// The review from whose finding that scenario comes, if the repair is for the user's own design.
    reviewed: Option<Reviewed>,
    options: Options,
    /// The goals that are still hunted for. The first stays once it has a violation.
    goals: Vec<Goal>,
    /// The seeds that its hunt has tried.
    hunted: u64,
    /// The cases that each candidate has to pass, beginning with the violation.
    known: Vec<Case>,
    /// The figures of the design as it is.
    baseline: Measurement,
    stage: Stage,
    /// What the trials of this round are about.
    current: Candidate,
    diagnosis: Diagnosis,
    /// The trouble that the cures are for.
    cause: Option<Trouble>,
    /// The size of the current cure that has come closest.
    closest: Option<Candidate>,
    /// The cures that have not been tried.
    waiting: VecDeque<Cure>,
    /// The review of each [`Version`].
    reviews: [Option<Table>; 2],

    /// The trials of this round that are not handed out yet. The id of each is the index of its outcome.
    trials: VecDeque<Trial<Order>>,
    outcomes: Vec<Option<Outcome>>,
    /// Whether it is done once it has a repair, whose range is then still unknown. It can be resumed.
    pub pauses_at_first: bool,
    /// Whether it is done once it has the cure in words, before it has tried any edit. It can be resumed.
    pub pauses_at_advice: bool,
    /// The records of a run, as far as known.
    run_cost: u64,
    /// What its complete rounds have found.
    pub report: Report,
    /// The runs of all trials that have ended, also in this round.
    runs: u64,
}

impl Work for Search {
    type Order = Order;
    type Outcome = Outcome;
    /// A failed trial rejects its change, or is the error of the report.
    type Error = Infallible;

    fn next(&mut self) -> Option<Trial<Order>> {
        if self.is_done() { None } else { self.trials.pop_front() }
    }

    fn perform(order: &Order, scenario: &Scenario) -> Result<Outcome, Infallible> {
        Ok(worker::perform(order, scenario))
    }

    fn accept(&mut self, id: usize, outcome: Outcome) -> Result<(), Infallible> {
        self.runs += outcome.runs;
        self.outcomes[id] = Some(outcome);
        if self.outcomes.iter().all(Option::is_some) {
            take(&mut self.outcomes).into_iter().flatten().for_each(|outcome| self.learn(outcome));
            self.advance();
        }
        Ok(())
    }

    fn is_done(&self) -> bool {
        let has_enough = self.pauses_at_first && !self.report.repairs.is_empty()
            || self.pauses_at_advice && self.report.is_diagnosed;
        self.report.is_complete || has_enough && self.is_between_rounds()
    }
}

impl Search {
    /// Begins a search. The error says why the scenario cannot be repaired.
    pub fn new(scenario: &Scenario, options: Options) -> Result<Search, String> {
        if options.runs == 0 {
            return Err("A search for repairs needs at least one run".into());
        }
        let mut search = Search {
            goals: goals(scenario, options.property)?,
            original: scenario.clone(),
            reviewed: None,
            options,
            hunted: 0,
            known: Vec::new(),
            baseline: Measurement::default(),
            stage: Stage::Hunt,
            current: Candidate::default(),
            diagnosis: Diagnosis::default(),
            cause: None,
            closest: None,
            waiting: VecDeque::new(),
            reviews: [None, None],
            trials: VecDeque::new(),
            outcomes: Vec::new(),
            pauses_at_first: false,
            pauses_at_advice: false,
            run_cost: 1,
            report: Report::default(),
            runs: 0,
        };
        search.report.asked = options.property.map(|property| search.property(property).1);
        search.advance();
        Ok(search)
    }

    /// Begins a search for the finding of a broken cell, in a table that may lack other faults. Its repairs are of the
    /// reviewed design, and each gets a review like that one.
    pub fn for_finding(
        reviewed: Reviewed,
        table: Table,
        options: Options,
    ) -> Result<Search, String> {
        let (run, _) = table.example(&reviewed.cell).ok_or("The finding has no run")?;
        let search = Search::new(&run, Options { property: reviewed.cell.property, ..options })?;
        Ok(Search { reviewed: Some(reviewed), reviews: [Some(table), None], ..search })
    }

    /// Takes over the runs of a review of the same design. Any other review is ignored.
    pub fn with_review(self, review: &Table) -> Search {
        Search { reviews: [adopt(review, &self.original), None], ..self }
    }

    /// Whether no trial of the next round is handed out yet. The report only changes when a round ends.
    pub fn is_between_rounds(&self) -> bool {
        self.trials.len() == self.outcomes.len()
    }

    /// How far it is.
    pub fn progress(&self) -> Progress {
        let stage =
            if self.report.is_complete { "done" } else { self.stage.words(self.goal().is_random) };
        Progress { stage, runs: self.runs }
    }

    /// The scenario that gets the repair.
    pub fn design(&self) -> &Scenario {
        self.reviewed.as_ref().map_or(&self.original, |reviewed| &reviewed.design)
    }

    fn goal(&self) -> &Goal {
        &self.goals[0]
    }

    /// The id and the name of a property.
    fn property(&self, index: usize) -> (String, String) {
        let (id, name) = (self.original.pattern.properties)(&self.original.setup)[index];
        (id.into(), name.into())
    }

    /// With how many fresh seeds each repair is confirmed.
    fn wanted_runs(&self) -> u64 {
        self.options.runs.saturating_mul(if self.goal().is_random { RANDOM_SEEDS } else { 1 })
    }

    /// How many more runs fit into this percentage of the budget.
    fn affordable(&self, percent: u64) -> u64 {
        (self.options.budget / 100 * percent).saturating_sub(self.report.records) / self.run_cost
    }

    /// Adds a trial of the current candidate to the round.
    fn order(&mut self, stage: Stage, job: Job) {
        let is_review = matches!(job, Job::Survey { .. } | Job::Inject(..));
        let scenario = if is_review { self.design() } else { &self.original };
        self.order_for(scenario.clone(), self.current.edits().into(), stage, job);
    }

    fn order_for(&mut self, scenario: Scenario, edits: Vec<Edit>, stage: Stage, job: Job) {
        let bare = Scenario { notes: Vec::new(), goal: None, ..scenario.alone() };
        let is_guarded = stage == Stage::Size && !self.goal().is_random;
        let storm =
            if is_guarded { STORM * self.baseline.records.max(SMALL_RUN) } else { u64::MAX };
        let limit = u32::try_from(storm.min(self.options.budget / 4)).unwrap_or(u32::MAX);
        let order = Order { job, edits, goal: self.goal().clone(), limit };
        self.trials.push_back(Trial { id: self.outcomes.len(), order, scenario: Arc::new(bare) });
        self.outcomes.push(None);
        self.stage = stage;
    }

    fn order_checks(&mut self, stage: Stage, cases: Vec<Case>) {
        for chunk in cases.chunks(cases.len().div_ceil(ROUND as usize).max(1)) {
            self.order(stage, Job::Check(chunk.into()));
        }
    }

    fn order_measurement(&mut self, stage: Stage) {
        let further = if self.run_cost < SMALL_RUN { 2 } else { 0 };
        let cases = (SIZING..SIZING + further).map(|seed| self.goal().case(seed));
        self.order(stage, Job::Measure([self.known[0]].into_iter().chain(cases).collect()));
    }

    /// Asks for the cause in a run that needs no edits.
    fn order_diagnosis(&mut self, stage: Stage, (run, property): (Scenario, usize)) {
        let job = Job::Diagnose(Case::written(run.setup.seed.0), property);
        self.order_for(run, Vec::new(), stage, job);
    }

    fn learn(&mut self, Outcome { finding, runs, records }: Outcome) {
        self.report.runs += runs;
        self.report.records += records;
        if self.stage == Stage::Hunt {
            self.run_cost = self.run_cost.max(records / runs.max(1));
        }

        let results = &mut self.current.results;
        match (self.stage, finding) {
            (Stage::Confirm, Ok(Finding::Checked(checked))) => results.fresh.merge(checked),
            (_, Ok(Finding::Checked(checked))) => results.known.merge(checked),
            (_, Ok(Finding::Measured(measurement))) => results.measurement = measurement,
            (_, Ok(Finding::Surveyed(version, survey))) => {
                let design = restate(self.design(), version.select(self.current.edits()));
                match design.and_then(|design| Plan::from_survey(&design, survey)) {
                    Ok(plan) => self.reviews[version as usize] = Some(Table::new(plan)),
                    Err(reason) => self.current.results.objection = Some(reason),
                }
            }
            (_, Ok(Finding::Injected(version, faults))) => {
                let Some(table) = &mut self.reviews[version as usize] else { return };
                faults.into_iter().for_each(|(fault, runs)| record(table, fault, runs));
            }
            (_, Ok(Finding::Varied(range))) => self.report.finish_repair(range),
            (Stage::Vary, Err(_)) => self.report.finish_repair(Range::default()),
            (_, Ok(Finding::Diagnosed(diagnosis))) => self.diagnosis = diagnosis,
            (_, Ok(Finding::Shrunk(text, at, reason))) => {
                // A catalogue has to be static, and this one is made once for a search.
                let smallest = Scenario::parse(&text, Vec::leak(vec![self.original.pattern]));
                if let (Some(broken), Ok(scenario)) = (&mut self.report.broken, smallest) {
                    (broken.scenario, broken.at, broken.reason) = (scenario, Time(at), reason);
                }
            }
            (Stage::Hunt | Stage::Diagnose, Err(reason)) => self.report.error = Some(reason),
            (Stage::Size | Stage::Confirm | Stage::Review | Stage::DiagnoseRest, Err(reason)) => {
                results.objection = Some(reason)
            }
            // The violation stays as it was found.
            (Stage::Shrink, Err(_)) => {}
        }
    }

    /// Draws the conclusion of a round and plans the next, which is empty at the end.
    fn advance(&mut self) {
        match self.stage {
            _ if self.report.error.is_some() => {}
            Stage::Hunt => self.after_hunt(),
            Stage::Shrink => self.diagnose(),
            Stage::Diagnose => self.after_diagnosis(),
            Stage::Size => self.after_sizing(),
            Stage::Confirm | Stage::Review => self.review(),
            Stage::DiagnoseRest => self.after_second_diagnosis(),
            Stage::Vary => self.next_cure(),
        }

        self.report.is_complete = self.outcomes.is_empty();
        self.report.is_cure_named |= self.report.is_complete;
    }

    fn after_hunt(&mut self) {
        let is_random = self.goal().is_random;
        let count = if is_random { &mut self.report.schedules } else { &mut self.report.seeds };
        *count += take(&mut self.current.results.known.passed);
        if let Some(failure) = self.current.results.known.failure.clone() {
            return self.aim_at(failure);
        }

        let (most, affordable) = match is_random {
            true => (self.wanted_runs().saturating_mul(2), self.affordable(40)),
            false => (WRITTEN.min(self.options.runs), self.affordable(10)),
        };
        // Many violations show in the first few runs.
        let count = most.saturating_sub(self.hunted).min(affordable).min(self.hunted + ROUND);
        let seeds: Vec<u64> = match self.hunted {
            0 => vec![if is_random { 0 } else { self.original.setup.seed.0 }],
            first => (first..first + count).collect(),
        };
        self.hunted += seeds.len() as u64;
        self.order_checks(Stage::Hunt, seeds.iter().map(|seed| self.goal().case(*seed)).collect());

        if seeds.is_empty() && self.goals.len() > 1 {
            self.goals.remove(0);
            self.hunted = 0;
            self.after_hunt();
        }
    }

    fn aim_at(&mut self, failure: Failure) {
        let Failure { case, property, name, reason, at } = failure.clone();
        let at = Time(at);
        let scenario = match case.of(&self.original) {
            // Recovery is about new requests, so the loads go on for it.
            Ok(run) if PromiseId(property) == PromiseId::RECOVERY => {
                Scenario { until: run.until.max(at), ..run }
            }
            Ok(run) => drain::spelled_out(&run, at),
            Err(reason) => return self.report.error = Some(reason),
        };
        let is_as_written = !self.goal().is_random;
        self.report.broken = Some(Broken { property, name, reason, at, scenario, is_as_written });

        self.goals[0].aim_at(property, &self.original);
        let Goal { harms, judged, .. } = self.goal();
        let unjudged = (0..harms.len()).filter(|index| !judged.contains(index));
        self.report.unjudged = unjudged.map(|index| self.property(index).1).collect();
        self.known = vec![case, Case::written(self.original.setup.seed.0)];
        self.known.dedup();

        match is_as_written {
            true => self.diagnose(),
            false => self.order(Stage::Shrink, Job::Shrink(failure, self.options.budget / 30)),
        }
    }

    fn diagnose(&mut self) {
        let Some(failure) = self.current.results.known.failure.take() else { return };
        match self.report.broken.clone().filter(|broken| !broken.is_as_written) {
            Some(shrunk) => {
                self.order_diagnosis(Stage::Diagnose, (shrunk.scenario, shrunk.property))
            }
            None => self.order(Stage::Diagnose, Job::Diagnose(failure.case, failure.property)),
        }
        self.order_measurement(Stage::Diagnose);
    }

    fn after_diagnosis(&mut self) {
        let Diagnosis { cause, is_single_point, troubles, cures, persistence, shortfall, .. } =
            take(&mut self.diagnosis);
        self.baseline = take(&mut self.current.results.measurement);
        let mut others = self.goal().judged.clone();
        others.retain(|other| self.baseline.broken.contains(other) && !self.goal().is_aim(*other));

        self.report.cause = cause;
        self.report.persistence = persistence;
        self.report.shortfall = shortfall;
        self.report.also_broken = others.iter().map(|other| self.property(*other)).collect();
        self.report.calm = self.baseline.calm.clone();
        self.report.faulty = self.baseline.faulty.clone();
        self.report.is_diagnosed = true;
        self.goals[0].broken_anyway = others;

        self.known.extend(self.goal().harder_cases(self.known[0], &self.original, is_single_point));
        self.known.push(self.goal().fresh_case(SIZING));

        let (questions, mut cures): (Vec<Cure>, Vec<Cure>) =
            cures.into_iter().partition(|cure| cure.is_question);
        self.report.questions = questions.iter().map(Cure::advice).collect();
        self.report.cure = cures.first().cloned();
        self.cause = troubles.into_iter().next();

        // The cures after one that has no edit are worse than it, however well their edits would do.
        let in_words = cures.iter().position(|cure| cure.sizes.is_empty());
        self.report.next_cure =
            in_words.filter(|index| *index > 0).map(|index| cures[index].clone());
        cures.truncate(in_words.unwrap_or(cures.len()));

        let Shard { number, count } = self.options.shard;
        self.waiting =
            cures.into_iter().skip(number as usize - 1).step_by(count as usize).collect();
        self.next_cure();
    }

    fn next_cure(&mut self) {
        self.closest = None;
        let Some(cure) = self.waiting.pop_front().filter(|_| self.report.repairs.len() < REPAIRS)
        else {
            return;
        };
        if self.report.changes > 0 && self.affordable(100) == 0 {
            self.report.is_cut_short = true;
        } else {
            self.size(Candidate::of(cure));
        }
    }

    fn size(&mut self, candidate: Candidate) {
        let longer = self.goal().longer_case(self.known[0]).filter(|_| candidate.changes_retries());
        self.current = candidate;
        self.report.changes += 1;
        self.order_measurement(Stage::Size);
        self.order(Stage::Size, Job::Check(self.known.iter().copied().chain(longer).collect()));
    }

    fn after_sizing(&mut self) {
        let results = &mut self.current.results;
        if results.objection.is_none() {
            results.objection = results.measurement.objection(&self.baseline, &self.goals[0]);
        }
        if !results.are_good() {
            return self.next_size();
        }
        if self.report.repairs.is_empty() {
            (self.report.cure, self.report.is_cure_named) = (Some(self.current.cure.clone()), true);
        }

        let earlier =
            self.reviews[Version::Original as usize].as_ref().map(|table| table.plan.seeds());
        let (seeds, outage) = match &self.reviewed {
            Some(Reviewed { options, .. }) => {
                (options.seeds.clone(), options.outage.map(|outage| outage.0))
            }
            None if self.options.runs < THOROUGH => (Some(0..1), None),
            None => (earlier.clone(), None),
        };
        // The longest trials go first, so that the others fill the time beside them.
        let versions =
            [Version::Repaired].into_iter().chain(earlier.is_none().then_some(Version::Original));
        for version in versions {
            self.order(Stage::Confirm, Job::Survey { version, seeds: seeds.clone(), outage });
        }
        let runs = self.wanted_runs().min(self.affordable(100)).max(1);
        let cases = (FRESH..FRESH + runs).map(|seed| self.goal().fresh_case(seed));
        self.order_checks(Stage::Confirm, cases.collect());
    }

    /// Plans the next round of the reviews, or else compares them.
    fn review(&mut self) {
        let results = &self.current.results;
        self.known.extend(results.fresh.failure.as_ref().map(|failure| failure.case));
        let ([Some(before), Some(after)], true) = (&self.reviews, results.are_good()) else {
            return self.next_size();
        };

        let (original, reviewed) = (&self.original, self.reviewed.as_ref());
        let comparison = Comparison { original, reviewed, goal: &self.goals[0], before, after };
        let Some((version, seeds, faults)) = comparison.open_faults(self.current.edits()) else {
            let results = &mut self.current.results;
            results.objection = comparison.objection();
            results.side_effects = comparison.side_effects();
            return match comparison.remaining_damage() {
                _ if results.objection.is_some() => self.next_size(),
                Some(run) => self.order_diagnosis(Stage::DiagnoseRest, run),
                None => self.list(),
            };
        };
        let survey = [before, after][version as usize].plan.survey.clone();
        for batch in faults.chunks(faults.len().div_ceil(ROUND as usize)) {
            self.order(Stage::Review, Job::Inject(version, seeds, survey.clone(), batch.into()));
        }
    }

    /// Another fault still damages the same data. That is another finding only if it has another cause.
    fn after_second_diagnosis(&mut self) {
        let Diagnosis { cause, is_tested, troubles, .. } = take(&mut self.diagnosis);
        let results = &mut self.current.results;
        if troubles.first() == self.cause.as_ref() {
            results
                .objection
                .get_or_insert("a review still finds the same cause with another fault".into());
        }
        if results.side_effects.keeps_id && !is_tested {
            results.objection.get_or_insert("a review still has the finding".into());
        }
        results.side_effects.other_cause = cause.filter(|_| is_tested);
        if results.are_good() { self.list() } else { self.next_size() }
    }

    /// Goes on after a size has failed. If it was the last, the closest one is reported as an attempt.
    fn next_size(&mut self) {
        let earlier = self.closest.take();
        let nearness = |Candidate { results, .. }: &Candidate| {
            let has_helped = results.measurement.relief(&self.baseline, self.goal()).is_some();
            (results.checked().passed, results.objection.is_none(), has_helped)
        };
        let closest = match earlier {
            Some(closest) if nearness(&closest) >= nearness(&self.current) => closest,
            _ => self.current.clone(),
        };
        match self.current.resized() {
            Some(next) => {
                self.closest = Some(closest);
                self.size(next);
            }
            None => {
                self.report.reject(&closest, self.waiting.front(), &self.baseline, &self.goals[0]);
                self.next_cure();
            }
        }
    }

    /// Reports the current candidate as a repair.
    fn list(&mut self) {
        let broken = self.report.broken.as_ref();
        let repair = broken
            .and_then(|broken| Repair::of(&self.current, self.design(), broken, &self.baseline));
        let Some(repair) = repair else { return self.next_cure() };
        self.report.repairs.push(repair);
        self.order(Stage::Vary, Job::Vary(self.goal().fresh_case(VARIED)));
    }
}

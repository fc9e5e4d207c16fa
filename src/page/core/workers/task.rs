//! Carries out the requests to a worker in portions, and reports progress in between. If there are
//! no web workers, the page does the same on its own thread and stays responsive.

use crate::review::work::perform;
use crate::workers::messages::{CounterExample, Request, Response};
use crate::workers::pool::Job;

use compare::measured::{CellMeasurement, Measurement, TABLES};
use kernel::time::Time;
use scenario::Scenario;
use search::Counterexample;
use search::campaign::Campaign;
use search::coverage::Coverage;
use search::random::Options;
use search::recovery::{Recoveries, Recovery, recovery};
use search::reruns::RerunAnalysis;
use search::shrink::Shrink;
use search::whatif::Study;
use std::ops::Range;
use view::charts::bands::{ChartedRun, ChartedSeed};

/// A request in progress.
pub struct Task {
    kind: Kind,
    done: bool,
}

enum Kind {
    /// Seeds are being tried.
    Trying(Box<Campaign>, Range<u64>),
    /// The counter-example of a seed is being shrunk.
    Shrinking(u64, Box<Shrink>),
    /// A cell of a table is being measured.
    Measuring(Box<CellMeasurement>),
    /// A run is being repeated with other seeds.
    Rerunning(Rerunning),
    /// A scenario is run under several seeds for its charts.
    Charting(Box<Charting>),
    /// The same faults are run with each change.
    Changing(Box<Study>),
    /// A trial of a review is carried out, without a pause.
    Reviewing(Job, String, Box<Scenario>),
}

/// The seeds that are left, and the run in progress.
struct Charting {
    scenario: Scenario,
    seeds: Range<u64>,
    run: Option<ChartedRun>,
}

/// The number of records after which a run can be interrupted: some milliseconds of work.
const PORTION: u32 = 8_192;

/// The remaining seeds, the results so far, and the function that runs one seed.
struct Rerunning {
    seeds: Range<u64>,
    runs: Recoveries,
    run: Box<dyn Fn(u64) -> Result<Recovery, String>>,
}

impl Task {
    /// Starts a request; the error says why it is invalid.
    pub fn begin(request: Request) -> Result<Task, String> {
        let read = |text: &str| {
            Scenario::parse(text, catalogue::loaded()).map_err(|mistake| mistake.to_string())
        };
        let kind = match request {
            Request::Try { seeds, property, is_length_fixed, text } => {
                let scenario = read(&text)?;
                let length = is_length_fixed.then_some(scenario.until);
                let options = Options { property, length, ..Options::default() };
                Kind::Trying(Box::new(Campaign::new(scenario, options)?), seeds)
            }
            Request::Shrink(CounterExample { seed, property, text, .. }) => {
                Kind::Shrinking(seed, Box::new(Shrink::new(&read(&text)?, &property)?))
            }
            Request::Measure { table, column, pattern } => {
                let table = TABLES.get(table as usize).ok_or("There is no such table")?;
                let column = table.columns.get(column as usize).ok_or("There is no such column")?;
                let known = catalogue::loaded().iter().find(|entry| entry.info.id == pattern);
                let entry = known.ok_or_else(|| format!("There is no pattern “{pattern}”"))?;
                Kind::Measuring(Box::new(column.begin(entry)))
            }
            Request::Futures { at, seeds, property, text } => {
                let futures = RerunAnalysis::new(&read(&text)?, Some(&property))?;
                let futures = futures.ok_or("This property is not violated")?;
                let run = move |seed| {
                    let share = futures.rate_at(at, seed..seed + 1)?;
                    Ok(if share.broken == 0 { Recovery::Unharmed } else { Recovery::Down })
                };
                Kind::Rerunning(Rerunning::new(seeds, run))
            }
            Request::Recover { seeds, text } => {
                let scenario = read(&text)?;
                Kind::Rerunning(Rerunning::new(seeds, move |seed| recovery(&scenario, seed)))
            }
            Request::Charts { seeds, text } => {
                Kind::Charting(Box::new(Charting { scenario: read(&text)?, seeds, run: None }))
            }
            Request::WhatIf { text, .. } => {
                Kind::Changing(Box::new(review::whatif::study(&read(&text)?, catalogue::loaded())?))
            }
            Request::Review { job, order, text } => {
                Kind::Reviewing(job, order, Box::new(read(&text)?))
            }
        };
        Ok(Task { kind, done: false })
    }

    /// Whether the request is finished.
    pub fn is_done(&self) -> bool {
        self.done
    }

    /// Works until `time_is_up` returns true, but for at least one run or a part of a long one. Returns an answer.
    pub fn work(&mut self, time_is_up: &dyn Fn() -> bool) -> Response {
        let (response, done) = match &mut self.kind {
            Kind::Trying(campaign, seeds) => continue_search(campaign, seeds, time_is_up),
            Kind::Shrinking(seed, shrink) => shrink_on(*seed, shrink, time_is_up),
            Kind::Measuring(cell) => measure_on(cell, time_is_up),
            Kind::Rerunning(rerunning) => rerunning.resume(time_is_up),
            Kind::Charting(charting) => charting.resume(time_is_up),
            Kind::Changing(study) => change_on(study, time_is_up),
            Kind::Reviewing(job, order, scenario) => {
                let outcome = perform(*job, order, scenario);
                (outcome.map_or_else(Response::Refused, Response::Reviewed), true)
            }
        };
        self.done = done;
        response
    }
}

fn continue_search(
    campaign: &Campaign,
    seeds: &mut Range<u64>,
    time_is_up: &dyn Fn() -> bool,
) -> (Response, bool) {
    let (mut count, mut simulated, mut found) = (0, Time::ZERO, None);
    let mut coverage = Box::<Coverage>::default();
    for seed in &mut *seeds {
        let (trial, covered) = campaign.trial(seed);
        count += 1;
        simulated = Time(simulated.0 + trial.simulated.0);
        coverage.merge(covered);
        found = trial.found.into_iter().next().map(in_words);
        if found.is_some() || time_is_up() {
            break;
        }
    }
    let done = found.is_some() || seeds.is_empty();
    (Response::Tried { count, simulated, coverage, found }, done)
}

fn shrink_on(seed: u64, shrink: &mut Shrink, time_is_up: &dyn Fn() -> bool) -> (Response, bool) {
    let mut progress = shrink.next();
    while progress.is_some() && !time_is_up() {
        progress = shrink.next();
    }
    let done = progress.is_none();
    let (attempts, limit) = progress.map_or((0, 0), |it| (it.attempts.into(), it.limit.into()));
    let violation = shrink.violation();
    let smallest = CounterExample {
        seed,
        property: violation.property.into(),
        name: violation.name.into(),
        at: violation.at,
        reason: violation.why.clone(),
        text: shrink.best().to_text(),
    };
    (Response::Smaller { attempts, limit, done, smallest }, done)
}

fn measure_on(cell: &mut CellMeasurement, time_is_up: &dyn Fn() -> bool) -> (Response, bool) {
    loop {
        match cell.measure_next() {
            Ok(Some(Measurement { scenario, .. })) => {
                return (
                    Response::Measured { summary: cell.summary(), text: scenario.to_text() },
                    true,
                );
            }
            Ok(None) if time_is_up() => return (Response::Working, false),
            Ok(None) => {}
            Err(sentence) => return (Response::Refused(sentence), true),
        }
    }
}

fn change_on(study: &mut Study, time_is_up: &dyn Fn() -> bool) -> (Response, bool) {
    while study.try_next() {
        if time_is_up() {
            let (tried, total) = study.progress();
            return (Response::Changed { tried, total }, false);
        }
    }
    (Response::WhatIf(Box::new(study.table())), true)
}

impl Rerunning {
    fn new(
        seeds: Range<u64>,
        run: impl Fn(u64) -> Result<Recovery, String> + 'static,
    ) -> Rerunning {
        Rerunning { seeds, runs: Recoveries::default(), run: Box::new(run) }
    }

    fn resume(&mut self, time_is_up: &dyn Fn() -> bool) -> (Response, bool) {
        for seed in &mut self.seeds {
            match (self.run)(seed) {
                Ok(run) => self.runs.count(run),
                Err(sentence) => return (Response::Refused(sentence), true),
            }
            if time_is_up() {
                break;
            }
        }
        let done = self.seeds.is_empty();
        (if done { Response::Reran(self.runs) } else { Response::Working }, done)
    }
}

impl Charting {
    fn resume(&mut self, time_is_up: &dyn Fn() -> bool) -> (Response, bool) {
        let mut runs = Vec::new();
        loop {
            match self.next() {
                Ok(run) => runs.extend(run),
                Err(sentence) => return (Response::Refused(sentence), true),
            }
            let done = self.run.is_none() && self.seeds.is_empty();
            if done || time_is_up() {
                return (Response::Charted { runs }, done);
            }
        }
    }

    /// Continues the run in progress, or begins the next one. Returns it if it is finished.
    fn next(&mut self) -> Result<Option<ChartedSeed>, String> {
        let mut run = match self.run.take() {
            Some(run) => run,
            None => match self.seeds.next() {
                Some(seed) => ChartedRun::start(&self.scenario, seed, None)?,
                None => return Ok(None),
            },
        };
        let finished = run.resume(PORTION)?;
        self.run = finished.is_none().then_some(run);
        Ok(finished)
    }
}

fn in_words(finding: Counterexample) -> CounterExample {
    let Counterexample { seed, property, name, at, why: reason, scenario } = finding;
    let text = scenario.to_text();
    CounterExample { seed, property: property.into(), name: name.into(), at, reason, text }
}

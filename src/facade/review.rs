//! What breaks a design, as the facade offers it.

use std::ops::Range;

use super::error::from_operation;
use crate::{Duration, Error, Scenario};
use operations::review::{self, Options, Request, Settings};

/// Fails each block, replica, edge, zone and region of a design in turn, like `faultline review`.
///
/// The scenario's own faults are one more experiment. See the [example](crate#review-a-design).
#[derive(Clone, Debug)]
#[must_use]
pub struct Review {
    scenario: Scenario,
    options: Options,
    pairs: bool,
    threads: usize,
}

/// The result of a [`Review`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ReviewReport {
    /// Whether no request reached a part that could fail. The lack of findings then says nothing.
    pub nothing_ran: bool,
    /// The weaknesses of the design: those that rest on no guess first, and then the most harmful.
    pub findings: Vec<Finding>,
    /// What the design can lose for good, in sentences.
    pub survives: Vec<String>,
    /// The runs without any fault, then those with each single fault, then those with each pair. A promise that breaks
    /// without any fault is reported only in the first.
    pub experiments: Vec<Experiment>,
    /// The names of the single nodes and zones whose failure breaks a promise, whatever the design guesses.
    pub single_points_of_failure: Vec<String>,
    /// Sentences that say what the runs leave out, such as a promise that is not exercised, which faults the design only
    /// rides out, what is wrong with its settings, and which acceptances match nothing.
    pub remarks: Vec<String>,
}

/// A weakness of a design: the faults that break a promise for the same cause.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Finding {
    /// An id for each of its places, as the statement `accept` takes them: `single-node/db/users`.
    pub ids: Vec<String>,
    /// The reason, if the design accepts all of its ids.
    pub accepted: Option<String>,
    /// The design's comments on it.
    pub notes: Vec<String>,
    /// Its kind: `without-fault`, `data`, `story`, `no-recovery`, `single-point`, `deploy`, `spreads` or `capacity`.
    pub harm: &'static str,
    /// `stated` in a design without guesses; otherwise `follows` from the files, `depends` on a guess, or `untested`.
    pub basis: &'static str,
    /// The guesses that it depends on or was not tested against, such as `api fails without db`.
    pub guesses: Vec<String>,
    /// What happens, and when.
    pub title: String,
    /// The number of requests that suffer in its run, if they can be counted.
    pub requests: Option<u64>,
    /// The time from the first of them to the last, to the second.
    pub duration: Option<Duration>,
    /// One sentence of why.
    pub why: String,
    /// The id of the promise that its run breaks.
    pub property: &'static str,
    /// Its faults as `faultline review --show` names them. The first is that of its run.
    pub faults: Vec<String>,
    /// Its run, for [`Why`](crate::Why) and [`Fix`](crate::Fix).
    pub scenario: Scenario,
}

/// The runs of a design with the same faults, under different seeds.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Experiment {
    /// The faults as `faultline review --show` names them, such as `db down` or `api -> pay slow`.
    pub faults: Vec<String>,
    /// The number of runs.
    pub runs: u64,
    /// The promises that broke in at least one of them.
    pub broken: Vec<BrokenPromise>,
    /// The ids of the promises that never broke, but were undecided when a run ended.
    pub undecided: Vec<&'static str>,
}

/// A promise that an [`Experiment`] has broken.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct BrokenPromise {
    /// Its id: `recovers`, or `promise-1` for the first promise.
    pub property: &'static str,
    /// The number of runs that broke it.
    pub runs: u64,
    /// The first of them, for [`Why`](crate::Why) and [`Fix`](crate::Fix).
    pub scenario: Scenario,
}

impl Review {
    /// A review of the single faults, on one thread, with the defaults of the command.
    pub fn new(scenario: &Scenario) -> Review {
        Review { scenario: scenario.clone(), options: Options::default(), pairs: false, threads: 1 }
    }

    /// Sets the seeds under which each fault runs.
    pub fn seeds(mut self, seeds: Range<u64>) -> Review {
        self.options.seeds = Some(seeds);
        self
    }

    /// Sets how long each fault lasts.
    pub fn outage(mut self, duration: Duration) -> Review {
        self.options.outage = Some(duration);
        self
    }

    /// Sets whether it also tries pairs of faults that are harmless alone.
    pub fn pairs(self, pairs: bool) -> Review {
        Review { pairs, ..self }
    }

    /// Sets the number of threads, on which the result does not depend.
    pub fn threads(self, threads: usize) -> Review {
        Review { threads, ..self }
    }

    /// Runs all experiments.
    ///
    /// # Errors
    ///
    /// [`Error::Invalid`] if the scenario is not a design or cannot run, if there is no seed, or if the outage is zero
    /// or too long.
    pub fn run(self) -> Result<ReviewReport, Error> {
        let Review { scenario, options, pairs, threads } = self;
        let settings = Settings { options, pairs, ..Settings::default() };
        let request = Request { scenario: &scenario.inner, settings };
        let environment = scenario.environment(threads);
        let report = review::run(&request, &environment).map_err(from_operation)?;

        let points = match report.findings.caveat {
            Some(_) => report.findings.single_points_of_failure(&report.table),
            None => report.table.single_points_of_failure(),
        };
        Ok(ReviewReport {
            nothing_ran: report.findings.nothing_ran,
            findings: findings(&report, &scenario),
            survives: report.findings.survives.clone(),
            experiments: report.experiments().map(|found| experiment(found, &scenario)).collect(),
            single_points_of_failure: points.into_iter().map(String::from).collect(),
            remarks: report
                .findings
                .caveat
                .iter()
                .chain(&report.findings.rides_out)
                .chain(&report.findings.unchecked)
                .cloned()
                .chain(
                    report
                        .findings
                        .settings
                        .iter()
                        .chain(&report.findings.losses)
                        .map(|found| format!("{}.", found.title)),
                )
                .chain(report.findings.unmatched())
                .chain(report.table.plan.remarks())
                .collect(),
        })
    }
}

fn findings(report: &review::Report, design: &Scenario) -> Vec<Finding> {
    let findings = report.findings.unfolded().into_iter().filter_map(|found| {
        let ruling = report.findings.ruling(&found.ids);
        Some(Finding {
            ids: found.ids.iter().map(ToString::to_string).collect(),
            accepted: ruling.is_accepted.then(|| ruling.reasons.join("; ")),
            notes: ruling.notes,
            harm: found.harm.name(),
            basis: found.basis.name(),
            guesses: found.guesses.clone(),
            title: found.title.clone(),
            requests: found.size.as_ref().map(|size| size.requests),
            duration: found.size.as_ref().and_then(|size| size.duration),
            why: found.why.clone().unwrap_or_default(),
            property: report.table.plan.properties[found.property].0,
            faults: [
                vec![report.fault_name(&found.cell)],
                review::fault_names(&report.table, &found.others),
            ]
            .concat(),
            scenario: design.with(report.table.example(&found.cell)?.0),
        })
    });
    findings.collect()
}

fn experiment(found: review::Experiment, design: &Scenario) -> Experiment {
    let mut broken = Vec::new();
    let mut undecided = Vec::new();
    for promise in found.promises {
        match promise.scenario {
            Some(run) if promise.broken > 0 => broken.push(BrokenPromise {
                property: promise.property,
                runs: promise.broken as u64,
                scenario: design.with(run),
            }),
            _ if promise.undecided > 0 => undecided.push(promise.property),
            _ => {}
        }
    }

    let faults = found.faults.into_iter().map(|fault| fault.name).collect();
    Experiment { faults, runs: found.runs as u64, broken, undecided }
}

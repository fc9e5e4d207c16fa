//! Runs a scenario once, as it is written, and decides whether it passes.

use std::ops::ControlFlow;

use crate::document::Expected;
use crate::environment::Environment;
use crate::problems::Problems;
use crate::progress::Task;
use crate::source::{Origin, Source};
use crate::{crash, parallel, runs, verdicts};
use export::rows::{IdleRow, PropertyRow, StateRow};
use run::Sim;
use run::assessment::{Assessment, PropertyResult, loss};
use run::requirements::is_required;
use scenario::{BranchId, End, Ending, Scenario, drain};
use serde::{Serialize, Serializer};

/// One run to check.
pub struct Request<'a> {
    source: &'a Source,
    branch: BranchId,
    options: Options<'a>,
}

/// How far a run goes, and what makes it fail. By default, only a violation does, a stuck promise of the scenario, or a
/// missing violation that its block expects.
#[derive(Clone, Copy, Default)]
pub struct Options<'a> {
    /// Also fails if a property is stuck, or the run misses the condition that should end it.
    pub live: bool,
    /// Also fails if a property is broken outside the fault model, a setting or an action has no effect, or a promise is
    /// pending or not exercised.
    pub strict: bool,
    /// A time or a condition that replaces the scenario's end.
    pub until: Option<&'a str>,
    /// Replaces the default limit of records.
    pub records: Option<u32>,
    /// Also finds the pattern's own result and its cause, which takes a replay and reruns.
    pub with_story: bool,
}

/// Why a run has no report.
pub enum Error {
    /// [`Options::until`] is not an end of this scenario.
    InvalidEnd(String),
    /// It is certain to exceed its limit of records.
    TooLong(String),
    /// It cannot start, or has panicked.
    Failed(Problems),
}

/// The result of a run.
#[derive(Serialize)]
#[serde(tag = "type", rename = "check")]
pub struct Report {
    #[serde(flatten)]
    origin: Origin,
    /// Whether it has reached its end, and nothing has failed.
    pub passed: bool,
    /// Where it has ended.
    #[serde(flatten)]
    pub state: StateRow,
    /// Only for a block of a document.
    #[serde(flatten)]
    pub expectation: Option<Expectation>,
    /// The condition that was to end it.
    awaited: Option<String>,
    /// The record with which that became true.
    reached: Option<u32>,
    remarks: Vec<String>,
    idle: Vec<IdleRow>,
    pub headline: observer::Headline,
    /// The pattern's own result and the faults that it needs, if [`Options::with_story`] asks for them.
    pub story: Option<String>,
    /// What its clients have seen, if it has any.
    pub clients: Option<observer::Report>,
    /// All its properties.
    pub properties: Vec<Property>,
    /// The limit that has stopped it before its end, if any.
    #[serde(skip)]
    pub stopped: Option<String>,
    /// The same results for readers.
    #[serde(skip)]
    pub sentences: Sentences,
}

/// The violations that a block expects.
#[derive(Serialize)]
pub struct Expectation {
    expected: Vec<String>,
    /// A sentence for each that did not occur.
    pub unmet: Vec<String>,
}

/// A property at the end of the run.
#[derive(Serialize)]
pub struct Property {
    #[serde(flatten)]
    status: PropertyRow,
    /// Its result.
    #[serde(serialize_with = "result_name")]
    pub result: PropertyResult,
    reason: Option<String>,
    nodes: Vec<String>,
    weak_configuration: bool,
    blocked_since: Option<u64>,
    /// Whether it is broken as its block expects.
    #[serde(skip)]
    pub is_expected: bool,
    /// The property and its result, with the names that the scenario gives to nodes.
    #[serde(skip)]
    pub sentence: String,
    /// The same in parts.
    #[serde(skip)]
    pub wording: verdicts::Wording,
}

/// What there is to say about a run besides the result of each property.
pub struct Sentences {
    /// Whether the condition that should end it became true.
    pub ending: Option<String>,
    /// Adjusted parameters, or warnings about a design.
    pub remarks: Vec<String>,
    /// The actions without effect.
    pub idle: Vec<String>,
    /// How many properties have each result, if nothing has failed as far as the run got.
    pub summary: Option<String>,
}

/// Checks one run.
pub fn run(request: &Request, task: &Task) -> Result<Report, Error> {
    let (name, scenario) = request.source.scenario(request.branch);
    let end = match request.options.until {
        Some(text) => scenario.read_end(text).map_err(|error| Error::InvalidEnd(error.message))?,
        None => scenario.end(),
    };

    let mut sim = runs::start(scenario, request.options.records, end.goal.is_none())
        .map_err(|reason| Error::Failed(Problems::from(reason).about(&name)))?;
    runs::refuse_if_too_long(&end, sim.as_ref()).map_err(Error::TooLong)?;
    let ending = runs::reach(&end, sim.as_mut(), task);

    let assessments = drain::results(scenario, sim.as_ref());
    Ok(FinishedRun { request, scenario, sim: sim.as_ref(), assessments, end, ending }.report())
}

/// Checks runs in parallel, and goes on after one has failed or panicked. `present` gets the name and the result of
/// each, in order, as soon as it is known.
pub fn run_all<E>(
    requests: &[Request],
    environment: &Environment,
    mut present: impl FnMut(&str, Result<Report, Error>) -> Result<(), E>,
) -> Result<(), E> {
    let task = environment.progress.bar("checking", requests.len() as u64, "runs");
    let check = |index: u64| {
        let request = &requests[index as usize];
        let (name, _) = request.source.scenario(request.branch);
        let result = crash::catch(|| run(request, &task))
            .unwrap_or_else(|reason| Err(Error::Failed(crash::problem(&name, &reason))));
        task.advance();
        (name, result)
    };

    parallel::for_each(0..requests.len() as u64, environment.threads, check, |(name, result)| {
        present(&name, result).map(ControlFlow::Continue)
    })
}

impl<'a> Request<'a> {
    /// The request for the branch with this name or number, or else those for the trunk and all branches.
    pub fn for_branches(
        source: &'a Source,
        only: Option<&str>,
        options: Options<'a>,
    ) -> Result<Vec<Request<'a>>, Problems> {
        let request = |branch| Request { source, branch, options };
        Ok(match only {
            Some(word) => vec![request(source.find_branch(word)?)],
            None => source.scenario.branch_ids().map(request).collect(),
        })
    }
}

/// A run at its end, or at the limit that has stopped it.
struct FinishedRun<'a> {
    request: &'a Request<'a>,
    scenario: &'a Scenario,
    sim: &'a dyn Sim,
    assessments: Vec<Assessment>,
    end: End,
    ending: Result<Ending, String>,
}

impl FinishedRun<'_> {
    fn report(&self) -> Report {
        let FinishedRun { request, scenario, sim, end, .. } = *self;
        let ending = self.ending.as_ref().ok();
        let fails = self.fails();

        let expected = request.source.expected().map_or_else(Vec::new, Expected::words);
        let expectation = request.source.block.is_some().then(|| Expectation {
            expected: expected.into_iter().map(String::from).collect(),
            unmet: self.unmet(),
        });

        let clients = observer::observe(sim);
        Report {
            origin: request.source.origin(request.branch),
            passed: !fails && ending.is_some(),
            state: StateRow::of(sim),
            expectation,
            awaited: end.goal.map(|goal| scenario.condition_in_words(&goal)),
            reached: match ending {
                Some(Ending::Reached(record)) => Some(record.0),
                _ => None,
            },
            remarks: [sim.remarks(), &verdicts::caveats(sim, scenario)].concat(),
            idle: IdleRow::all(sim, scenario),
            headline: verdicts::headline(scenario, sim, &self.assessments, clients.as_ref()),
            story: request.options.with_story.then(|| self.story()).flatten(),
            clients,
            properties: self
                .assessments
                .iter()
                .map(|assessment| self.property(assessment))
                .collect(),
            stopped: self.ending.as_ref().err().cloned(),
            sentences: Sentences {
                ending: ending.and_then(|ending| verdicts::ending(scenario, &end, ending)),
                remarks: verdicts::remarks(sim, scenario).collect(),
                idle: verdicts::idle(sim, scenario),
                summary: (!fails).then(|| verdicts::summary(&self.assessments, sim.now())),
            },
        }
    }

    /// The run has discarded the records that a story needs, so a short one with faults is replayed.
    fn story(&self) -> Option<String> {
        const RECORDS_MAX: u32 = 200_000;
        if self.sim.position() > RECORDS_MAX || run::faults::of(self.sim).is_empty() {
            return None;
        }
        // A chain of causes would take further runs, so it is left to `why`.
        let replay =
            export::list::replay(self.scenario, self.sim, RECORDS_MAX, |scenario, sim, story| {
                export::list::with_chain(scenario, sim, story, None)
            })
            .ok()?;
        let result = replay.result.map(|headline| headline.title.sentence);
        Some(Vec::from_iter(result.into_iter().chain(replay.cause)).join(". "))
    }

    fn fails(&self) -> bool {
        let unexpected = || self.assessments.iter().filter(|assessment| !self.expects(assessment));
        let has = |result| unexpected().any(|assessment| assessment.result == result);

        let is_required_in_vain = |assessment: &Assessment| {
            assessment.result == PropertyResult::NotApplicable
                && is_required(&self.scenario.setup, assessment.property.id)
        };
        let fails_live = self.ending == Ok(Ending::Missed)
            || unexpected().any(|found| found.is_stuck() || loss(&found.property).is_some());
        let fails_strict = has(PropertyResult::OutsideFaultModel)
            || self.has_promise(&[PropertyResult::NotExercised, PropertyResult::Pending])
            || self.ignores_setting()
            || !run::idle::idle(self.sim, self.scenario.until).is_empty();

        let Options { live, strict, .. } = self.request.options;
        has(PropertyResult::Violated)
            || self.has_promise(&[PropertyResult::Stuck])
            || unexpected().any(is_required_in_vain)
            || !self.unmet().is_empty()
            || live && fails_live
            || strict && fails_strict
    }

    fn ignores_setting(&self) -> bool {
        let design = language::model_of(self.scenario.pattern, &self.scenario.setup);
        !self.sim.warnings().is_empty() || design.is_some_and(|model| model.ignores_setting)
    }

    /// Whether a property that the scenario itself promises or requires unexpectedly has one of these results.
    fn has_promise(&self, results: &[PropertyResult]) -> bool {
        let Scenario { pattern, setup, .. } = &self.scenario;
        let is_design = language::model_of(pattern, setup).is_some();
        let built_in = (pattern.properties)(&Default::default());
        let is_declared = |index: usize, id: &str| match is_design {
            true => drain::states(self.scenario, index),
            false => built_in.iter().all(|(known, _)| *known != id) || is_required(setup, id),
        };

        self.assessments.iter().enumerate().any(|(index, assessment)| {
            results.contains(&assessment.result)
                && !self.expects(assessment)
                && is_declared(index, assessment.property.id)
        })
    }

    fn expects(&self, assessment: &Assessment) -> bool {
        self.request.source.expected().is_some_and(|expected| expected.covers(assessment))
    }

    fn unmet(&self) -> Vec<String> {
        // A branch may show the remedy, and a run that was stopped may not have got that far.
        let is_required = self.request.branch == BranchId::Trunk && self.ending.is_ok();
        let required = self.request.source.expected().filter(|_| is_required);
        required.map_or_else(Vec::new, |expected| expected.unmet(&self.assessments))
    }

    fn property(&self, assessment: &Assessment) -> Property {
        let nodes = assessment.violation.iter().flat_map(|violation| &violation.nodes);
        Property {
            status: PropertyRow::of(&assessment.property),
            result: assessment.result,
            reason: assessment.reason.clone(),
            weak_configuration: assessment.is_weak_configuration,
            blocked_since: assessment.blocked_since.map(|since| since.0),
            nodes: nodes.map(|id| self.sim.names().of(*id).into()).collect(),
            is_expected: self.expects(assessment),
            wording: verdicts::Wording::of(assessment, self.sim, self.scenario),
            sentence: verdicts::named_result(assessment, self.sim, self.scenario),
        }
    }
}

fn result_name<S: Serializer>(result: &PropertyResult, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(result.name())
}

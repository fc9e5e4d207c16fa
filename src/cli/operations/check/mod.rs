//! Runs a scenario as it is written, and decides whether it passes.
//!
//! A run passes only on evidence. Two rules therefore look beyond it, and take further runs where they may apply: some
//! run of the file has to exercise a promise, and the pass must not depend on `old_defaults`.

mod old_defaults;

use std::ops::ControlFlow;
use std::sync::{Arc, OnceLock};

use crate::document::Expected;
use crate::environment::Environment;
use crate::problems::Problems;
use crate::progress::Task;
use crate::source::{Origin, Source};
use crate::{crash, parallel, runs, verdicts};
use export::list::{self, Replay};
use export::rows::{IdleRow, PropertyRow, StateRow};
use run::Sim;
use run::assessment::{Assessment, PropertyResult, loss};
use run::requirements::is_required;
use scenario::{BranchId, End, Ending, Scenario, drain, places, requirements};
use serde::{Serialize, Serializer};

/// One run to check.
pub struct Request<'a> {
    source: &'a Source,
    branch: BranchId,
    options: Options<'a>,
    /// Its own source, and the other fences of its document that have the same design.
    relatives: Vec<&'a Source>,
    /// Whether any run of the relatives exercises a promise. The branches of a source share the answer.
    is_exercised: Arc<OnceLock<bool>>,
}

/// How far a run goes, and what makes it fail. By default, these do: a violation, a stuck promise, a design that stays stuck
/// after its faults, a missing violation that its block expects, and [`Report::objections`].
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
    /// Why it fails although none of its properties has to be broken: it shows nothing, or needs an old default.
    pub objections: Vec<String>,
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
    /// What the system has done, and a line for each fault, if [`Options::with_story`] asks for them.
    #[serde(serialize_with = "as_one_text")]
    pub story: Vec<String>,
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

fn as_one_text<S: serde::Serializer>(lines: &[String], to: S) -> Result<S::Ok, S::Error> {
    (!lines.is_empty()).then(|| lines.join(". ")).serialize(to)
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
    let (_, scenario) = request.source.scenario(request.branch);
    let finished = request.finish(scenario, task)?;
    Ok(finished.report(finished.objections(task)))
}

/// Only the [`Report::objections`] of a run; none if it cannot be run.
pub(crate) fn objections(request: &Request, task: &Task) -> Vec<String> {
    let (_, scenario) = request.source.scenario(request.branch);
    request.finish(scenario, task).map(|finished| finished.objections(task)).unwrap_or_default()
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
    /// The request for the branch with this name or number, or else those for the trunk and all branches. `others` are the
    /// sources that are checked together with this one.
    pub fn for_branches(
        source: &'a Source,
        others: impl IntoIterator<Item = &'a Source>,
        only: Option<&str>,
        options: Options<'a>,
    ) -> Result<Vec<Request<'a>>, Problems> {
        let is_relative = |other: &&Source| {
            other.block.is_some()
                && other.file == source.file
                && other.name != source.name
                && other.scenario.pattern.info.id == source.scenario.pattern.info.id
                && places::without(&other.scenario) == places::without(&source.scenario)
        };
        let mut relatives = vec![source];
        relatives.extend(others.into_iter().filter(is_relative));

        let is_exercised = Arc::new(OnceLock::new());
        let request = |branch| Request {
            source,
            branch,
            options,
            relatives: relatives.clone(),
            is_exercised: Arc::clone(&is_exercised),
        };
        Ok(match only {
            Some(word) => vec![request(source.find_branch(word)?)],
            None => {
                source.check_proposal()?;
                source.scenario.run_ids().map(request).collect()
            }
        })
    }

    /// Runs a scenario with the options of this request.
    fn finish(&'a self, scenario: &'a Scenario, task: &Task) -> Result<FinishedRun<'a>, Error> {
        let end = match self.options.until {
            Some(text) => {
                scenario.read_end(text).map_err(|error| Error::InvalidEnd(error.message))?
            }
            None => scenario.end(),
        };

        let (name, _) = self.source.scenario(self.branch);
        let mut sim = runs::start(scenario, self.options.records, end.goal.is_none())
            .map_err(|reason| Error::Failed(Problems::from(reason).about(&name)))?;
        runs::refuse_if_too_long(&end, sim.as_ref()).map_err(Error::TooLong)?;
        let ending = runs::reach(&end, sim.as_mut(), task);

        let assessments = drain::results(scenario, sim.as_ref());
        Ok(FinishedRun { request: self, scenario, sim, assessments, end, ending })
    }
}

/// A run at its end, or at the limit that has stopped it.
struct FinishedRun<'a> {
    request: &'a Request<'a>,
    scenario: &'a Scenario,
    sim: Box<dyn Sim>,
    assessments: Vec<Assessment>,
    end: End,
    ending: Result<Ending, String>,
}

impl FinishedRun<'_> {
    fn report(&self, objections: Vec<String>) -> Report {
        let FinishedRun { request, scenario, end, .. } = *self;
        let sim = self.sim.as_ref();
        let ending = self.ending.as_ref().ok();
        let fails = self.fails() || !objections.is_empty();

        let expected = request.source.expected().map_or_else(Vec::new, Expected::words);
        let expectation = request.source.block.is_some().then(|| Expectation {
            expected: expected.into_iter().map(String::from).collect(),
            unmet: self.unmet(),
        });

        let clients = observer::observe(sim);
        let (headline, story) = match self.replay() {
            Some(replay) => (replay.headline, replay.below),
            None => (observer::Headline::of(sim, &self.assessments, clients.as_ref()), Vec::new()),
        };
        Report {
            origin: request.source.origin(request.branch),
            passed: !fails && ending.is_some(),
            objections,
            state: StateRow::of(sim),
            expectation,
            awaited: end.goal.map(|goal| scenario.condition_in_words(&goal)),
            reached: match ending {
                Some(Ending::Reached(record)) => Some(record.0),
                _ => None,
            },
            remarks: [sim.remarks(), &verdicts::caveats(sim, scenario)].concat(),
            idle: IdleRow::all(sim, scenario),
            story,
            headline,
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
    fn replay(&self) -> Option<Replay> {
        const RECORDS_MAX: u32 = 200_000;
        let sim = self.sim.as_ref();
        let is_wanted = self.request.options.with_story && !run::faults::of(sim).is_empty();
        if !is_wanted || sim.position() > RECORDS_MAX {
            return None;
        }
        // A chain of causes would take further runs, so it is left to `why`.
        list::replay(self.scenario, sim, &self.assessments, RECORDS_MAX, |scenario, sim, story| {
            list::with_chain(scenario, sim, story, None)
        })
        .ok()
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
            || !run::idle::idle(self.sim.as_ref(), self.scenario.until).is_empty();

        let Options { live, strict, .. } = self.request.options;
        self.first_broken().is_some()
            || unexpected().any(is_required_in_vain)
            || !self.unmet().is_empty()
            || live && fails_live
            || strict && fails_strict
    }

    /// The first property that is broken in a way that fails without any option.
    fn first_broken(&self) -> Option<&Assessment> {
        // A document that shows a violation need not also list the outage that comes with it.
        let must_recover = drain::must_recover(self.scenario, self.sim.as_ref())
            && !self.assessments.iter().any(|assessment| self.expects(assessment));

        let fails = |(index, assessment): &(usize, &Assessment)| match assessment.result {
            _ if self.expects(assessment) => false,
            PropertyResult::Violated => true,
            PropertyResult::Stuck if must_recover && !assessment.property.over => true,
            PropertyResult::Stuck => self.is_promise(*index),
            _ => false,
        };
        self.assessments.iter().enumerate().find(fails).map(|(_, assessment)| assessment)
    }

    fn objections(&self, task: &Task) -> Vec<String> {
        let FinishedRun { request, scenario, .. } = *self;
        if self.ending.is_err() {
            return Vec::new();
        }

        // A fence that expects a violation is exercised by it, or fails for the lack of it.
        if request.source.expected().is_none()
            && !self.exercises_a_promise()
            && !request.is_exercised.get_or_init(|| self.another_run_exercises_a_promise(task))
        {
            let subject =
                if requirements::own(scenario).is_empty() { "property" } else { "promise" };
            return vec![format!(
                "nothing was checked: no run exercises any {subject} of this scenario"
            )];
        }

        if self.first_broken().is_some() {
            return Vec::new();
        }
        old_defaults::objections(scenario, |changed| match request.finish(changed, task) {
            Ok(rerun) => match rerun.first_broken() {
                Some(broken) => Some(verdicts::named_result(broken, rerun.sim.as_ref(), changed)),
                None => rerun.ending.err(),
            },
            Err(Error::InvalidEnd(reason) | Error::TooLong(reason)) => Some(reason),
            Err(Error::Failed(problems)) => Some(problems.to_string()),
        })
    }

    /// Whether the subject of one of the scenario's own promises has occurred. A scenario without any has to show
    /// something only if it must recover.
    fn exercises_a_promise(&self) -> bool {
        let own = requirements::own(self.scenario);
        if own.is_empty() && !drain::must_recover(self.scenario, self.sim.as_ref()) {
            return true;
        }
        self.assessments.iter().any(|Assessment { property, result, .. }| {
            !matches!(result, PropertyResult::NotExercised | PropertyResult::NotApplicable)
                && (own.is_empty() || own.contains(&property.id))
        })
    }

    fn another_run_exercises_a_promise(&self, task: &Task) -> bool {
        let has_promises = |scenario| !requirements::own(scenario).is_empty();
        let runs =
            self.request.relatives.iter().flat_map(|source| {
                source.scenario.run_ids().map(|branch| source.scenario(branch).1)
            });
        runs.filter(|scenario| !std::ptr::eq(*scenario, self.scenario)).any(|scenario| {
            // A branch that drops the promises says nothing about them.
            (has_promises(scenario) || !has_promises(&self.request.source.scenario))
                && self.request.finish(scenario, task).is_ok_and(|run| run.exercises_a_promise())
        })
    }

    fn ignores_setting(&self) -> bool {
        let design = language::model_of(self.scenario.pattern, &self.scenario.setup);
        !self.sim.warnings().is_empty() || design.is_some_and(|model| model.ignores_setting)
    }

    /// Whether a property that the scenario itself promises or requires unexpectedly has one of these results.
    fn has_promise(&self, results: &[PropertyResult]) -> bool {
        self.assessments.iter().enumerate().any(|(index, assessment)| {
            results.contains(&assessment.result)
                && !self.expects(assessment)
                && self.is_promise(index)
        })
    }

    fn is_promise(&self, index: usize) -> bool {
        let Scenario { pattern, setup, .. } = &self.scenario;
        if language::model_of(pattern, setup).is_some() {
            return drain::states(self.scenario, index);
        }
        let id = self.assessments[index].property.id;
        let built_in = (pattern.properties)(&Default::default());
        built_in.iter().all(|(known, _)| *known != id) || is_required(setup, id)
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
            wording: verdicts::Wording::of(assessment, self.sim.as_ref(), self.scenario),
            sentence: verdicts::named_result(assessment, self.sim.as_ref(), self.scenario),
        }
    }
}

fn result_name<S: Serializer>(result: &PropertyResult, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(result.name())
}

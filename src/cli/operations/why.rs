//! Why a design breaks its promises: the chain of causes for each, with blocks and nodes by their names.

use crate::environment::Environment;
use crate::error::{Error, UnknownName};
use crate::parallel;
use kernel::ids::Names;
use kernel::time::{Duration, Time};
use language::promises::PromiseId;
use pattern::architecture::Architecture;
use review::sequence::Follower;
use review::why;
use review::why::waterfall::Row;
use scenario::Scenario;
use search::shard::Shard;
use serde::{Serialize, Serializer};

/// A run to explain.
pub struct Request<'a> {
    /// A design with its faults.
    pub scenario: &'a Scenario,
    /// The id of the only property to explain.
    pub property: Option<&'a str>,
    /// Also lists the spans of the request that each chain follows.
    pub trace: bool,
    /// Which part of the broken promises is explained.
    pub shard: Shard,
}

/// The explanations of a run.
pub struct Report {
    /// How many of the requested promises break, in all shards together.
    pub broken: usize,
    /// In the order in which the promises break, with recovery last.
    pub chains: Vec<Chain>,
}

/// Why one promise breaks.
#[derive(Serialize)]
#[serde(tag = "type", rename = "chain")]
pub struct Chain {
    /// The id of the promise.
    pub property: &'static str,
    /// The promise in words.
    pub name: String,
    /// Whether it is stuck, and not violated.
    #[serde(skip)]
    pub is_stuck: bool,
    /// When it was violated, or since when it is stuck.
    #[serde(serialize_with = "micros")]
    pub at: Time,
    /// The violation as a clause.
    #[serde(rename = "why")]
    pub symptom: String,
    /// A clause that can follow “because”.
    pub cause: String,
    request: Option<u32>,
    /// From the fault to the violation.
    pub steps: Vec<Step>,
    /// The actions that are needed together.
    faults: Vec<String>,
    test: Option<Counterfactual>,
    /// The index of the step that the cause is about.
    cause_step: Option<usize>,
    cause_tests: Vec<CauseTest>,
    /// Whether the cause keeps the failure going after the faults have ended.
    sustained: bool,
    /// The request that it follows, if there is one and it was asked for.
    #[serde(flatten)]
    pub trace: Option<Trace>,
}

/// A step of a chain.
#[derive(Serialize)]
pub struct Step {
    /// When it began.
    #[serde(serialize_with = "micros")]
    pub at: Time,
    mechanism: &'static str,
    /// The block at which it happened.
    pub block: String,
    edge: Option<[String; 2]>,
    /// What happened, in one sentence.
    pub text: String,
    /// What made it possible; it may be empty.
    pub detail: String,
}

/// The runs without the first step, and when the promise broke in each.
#[derive(Serialize)]
struct Counterfactual {
    without: String,
    broken: Vec<Option<u64>>,
}

/// A run without a suspected cause, and when the promise broke all the same.
#[derive(Serialize)]
struct CauseTest {
    mechanism: &'static str,
    block: String,
    change: String,
    broken: Option<u64>,
}

/// The calls of one request.
#[derive(Serialize)]
pub struct Trace {
    /// The number of the request.
    #[serde(skip)]
    pub request: u32,
    /// When it was sent.
    #[serde(skip)]
    pub start: Time,
    /// In the order of their tree.
    pub spans: Vec<Span>,
    /// The number of further spans.
    #[serde(skip)]
    pub hidden: usize,
}

/// An attempt of a call, or the processing of an event.
#[derive(Serialize)]
pub struct Span {
    /// The number of spans above it in the tree.
    pub depth: usize,
    block: String,
    /// Its node, unless the caller has held the attempt back.
    pub node: Option<String>,
    edge: Option<[String; 2]>,
    operation: String,
    attempt: u16,
    /// When it began.
    #[serde(serialize_with = "micros")]
    pub start: Time,
    end: Option<u64>,
    error: Option<&'static str>,
    queued: u64,
    notes: Vec<String>,
    /// Its operation, with the number of a repeated attempt.
    #[serde(skip)]
    pub title: String,
    /// How long it took, or was followed.
    #[serde(skip)]
    pub duration: Duration,
    /// Its outcome and its waits, in words.
    #[serde(skip)]
    pub remarks: Vec<String>,
}

/// The index of the property with this id, if one is given.
pub fn find_property(scenario: &Scenario, id: Option<&str>) -> Result<Option<usize>, UnknownName> {
    let Some(id) = id else { return Ok(None) };
    let properties = (scenario.pattern.properties)(&scenario.setup);
    let known: Vec<String> = properties.into_iter().map(|(id, _)| id.into()).collect();
    let index = known.iter().position(|known| known == id);
    index.map(Some).ok_or(UnknownName { kind: "property", name: id.into(), known })
}

/// Explains the promises that a run breaks.
pub fn run(request: &Request, environment: &Environment) -> Result<Report, Error> {
    let scenario = request.scenario;
    let properties = (scenario.pattern.properties)(&scenario.setup);
    let ids: Vec<&str> = properties.into_iter().map(|(id, _)| id).collect();
    find_property(scenario, request.property).map_err(Error::UnknownName)?;

    let task = environment.progress.spinner("running");
    let mut broken = why::broken(scenario)?;
    broken.retain(|property| request.property.is_none_or(|id| id == ids[*property]));
    drop(task);

    let architecture = scenario.architecture().unwrap_or_default();
    let explainer = Explainer { request, ids, architecture, names: scenario.names()? };
    let own = request.shard.of(0..broken.len() as u64);
    let task = environment.progress.bar("explaining", own.end - own.start, "promises");
    let chains = parallel::collect(own, environment.threads, |index| {
        explainer.chain(broken[index as usize]).inspect(|_| task.advance())
    })?;

    Ok(Report { broken: broken.len(), chains: chains.into_iter().flatten().collect() })
}

/// A request, and the names for the indices in its explanations.
struct Explainer<'a> {
    request: &'a Request<'a>,
    ids: Vec<&'static str>,
    architecture: Architecture,
    names: Names,
}

impl Explainer<'_> {
    fn chain(&self, property: usize) -> Result<Option<Chain>, String> {
        let Some(explanation) = why::explanation(self.request.scenario, property)? else {
            return Ok(None);
        };

        let end = explanation.chain.steps.last().map_or(explanation.at, |step| step.at);
        let followed = explanation.request.filter(|_| self.request.trace);
        let trace =
            followed.map(|request| self.trace(&explanation.scenario, request, end)).transpose()?;

        let steps = explanation.chain.steps.into_iter().zip(explanation.mechanisms);
        let steps = steps.map(|(step, mechanism)| Step {
            at: step.at,
            mechanism: mechanism.name(),
            block: self.block(step.block),
            edge: self.edge(step.edge),
            text: step.text,
            detail: step.detail,
        });
        let cause_tests = explanation.cause_tests.into_iter().map(|test| CauseTest {
            mechanism: test.mechanism.name(),
            block: self.block(test.block),
            change: test.change,
            broken: test.broken.map(Time::micros),
        });
        Ok(Some(Chain {
            property: self.ids[property],
            name: explanation.broken,
            is_stuck: PromiseId(property) == PromiseId::RECOVERY,
            at: explanation.at,
            symptom: explanation.symptom,
            cause: explanation.chain.cause,
            request: explanation.request,
            steps: steps.collect(),
            faults: explanation.faults,
            test: explanation.test.map(|test| Counterfactual {
                without: test.without,
                broken: test.broken.iter().map(|at| at.map(Time::micros)).collect(),
            }),
            cause_step: explanation.cause_step,
            cause_tests: cause_tests.collect(),
            sustained: explanation.is_sustained,
            trace,
        }))
    }

    /// Follows a request that was sent before a time.
    fn trace(&self, scenario: &Scenario, request: u32, before: Time) -> Result<Trace, String> {
        let mut sim = scenario.start()?;
        sim.forget();
        // A run that has reached a limit is followed up to there.
        let _ = sim.seek(before);
        let waterfall = Follower::waterfall(scenario, sim.as_ref(), request)?;

        let spans = waterfall.rows.iter().map(|row| self.span(row, waterfall.end)).collect();
        Ok(Trace { request, start: waterfall.start, spans, hidden: waterfall.hidden })
    }

    fn span(&self, row: &Row, followed_until: Time) -> Span {
        Span {
            depth: row.depth,
            block: self.block(row.block),
            node: row.node.map(|id| self.names.of(id).into()),
            edge: self.edge(row.edge),
            operation: row.operation.clone(),
            attempt: row.attempt,
            start: row.start,
            end: row.end.map(Time::micros),
            error: row.error,
            queued: row.queued().0,
            notes: row.notes.clone(),
            title: row.title(),
            duration: row.end.unwrap_or(followed_until).since(row.start),
            remarks: row.remarks(),
        }
    }

    fn block(&self, index: usize) -> String {
        self.architecture.blocks[index].name.clone()
    }

    fn edge(&self, index: Option<usize>) -> Option<[String; 2]> {
        let edge = self.architecture.edges[index?];
        Some([self.block(edge.from), self.block(edge.to)])
    }
}

fn micros<S: Serializer>(time: &Time, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_u64(time.micros())
}

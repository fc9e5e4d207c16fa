//! Why a promise broke: the chain of causes from the fault to the violation.
//!
//! The run is replayed with a tracer, and `traces` builds the tree of spans of each request. An inquiry (`findings`)
//! starts at the violation (`symptoms`), and follows the critical path of a request back: down its `calls`, to the
//! holders of full `pools`, up to the `demand` on them, to missing `replicas`, through `events`, and to the `effects`
//! and `rows` that promises about data are about. `causes` runs the scenario again without its faults, to find those
//! that are needed, and `actions` words them. `follow` chooses one request, and `waterfall` shows its calls.

mod actions;
mod calls;
mod causes;
mod demand;
mod effects;
mod events;
mod findings;
pub mod follow;
mod pools;
mod replicas;
mod rows;
mod symptoms;
mod system;
#[cfg(test)]
mod tests;
mod traces;
mod waits;
pub mod waterfall;
pub mod words;

use kernel::time::{Duration, Time};
use pattern::tracing::Subject;
use run::Sim;
use scenario::Scenario;
use scenario::limits;

use crate::trial::{self, Verdict};
use causes::{Fault, Reruns};
use findings::{Evidence, Finding, Inquiry};
use symptoms::Symptom;
use system::System;
use traces::Traces;
pub use waterfall::Path;

/// The most steps of a chain.
const STEPS: usize = 6;
/// How long after the violation the run is traced, to see how waits end and what recurs.
const AFTERMATH: Duration = Duration::secs(15);
/// The most spans that are kept, of about 400 bytes each.
const SPANS: usize = 150_000;
/// The number of runs without the first step, for a run of up to so many records.
const TESTS: [(u32, u64); 3] = [(500_000, 5), (2_000_000, 3), (u32::MAX, 1)];

/// The causes of a broken promise, in order. The last step is the violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chain {
    /// The index of the property that is broken.
    pub property: usize,
    /// At most six steps.
    pub steps: Vec<Step>,
    /// The cause as a clause that can follow “because”.
    pub cause: String,
}

/// A step of a chain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// When it began.
    pub at: Time,
    /// The index of the block at which it happened.
    pub block: usize,
    /// The index of the edge that it is about, if any.
    pub edge: Option<usize>,
    /// What happened, with its figure, in one sentence.
    pub text: String,
    /// A second sentence with what made it possible; it may be empty.
    pub detail: String,
}

/// Declares the mechanisms with their names in JSON.
macro_rules! mechanisms {
    ($($(#[$help:meta])* $variant:ident = $name:literal;)+) => {
        /// What a step is about.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Mechanism { $($(#[$help])* $variant,)+ }

        impl Mechanism {
            /// Its name in JSON.
            pub fn name(self) -> &'static str {
                match self { $(Mechanism::$variant => $name,)+ }
            }
        }
    };
}

mechanisms! {
    /// An injected fault.
    Fault = "fault";
    /// A load sends more requests than before.
    Surge = "surge";
    /// Work takes long.
    SlowWork = "slow-work";
    /// Messages take long, or are lost.
    Network = "network";
    /// A block fails by its error rate.
    Errors = "errors";
    /// A limit, a circuit breaker or a step turns a request away.
    Rejection = "rejection";
    /// Attempts time out or fail.
    Timeout = "timeout";
    /// Calls go to a node that does not get them.
    Unreachable = "unreachable";
    /// The holders of a pool wait for something else.
    FullPool = "full-pool";
    /// A pool has more work than it can do.
    Overload = "overload";
    /// Requests wait for each other.
    Deadlock = "deadlock";
    /// Statements wait for a lock.
    LockQueue = "lock-queue";
    /// A statement waits for replicas.
    Replication = "replication";
    /// Retries multiply the load.
    Retries = "retries";
    /// One request makes many calls.
    FanOut = "fan-out";
    /// Misses of a cache multiply the load.
    ColdCache = "cold-cache";
    /// Writes conflict.
    Conflicts = "conflicts";
    /// An autoscaler removes replicas.
    ScaleIn = "scale-in";
    /// A caller takes replicas out.
    Ejection = "ejection";
    /// A process stops before its callers or its requests are done with it.
    StaleEndpoint = "stale-endpoint";
    /// A step crashes a process.
    CrashLoop = "crash";
    /// Events wait in a broker.
    Backlog = "backlog";
    /// A batch outlasts the poll timeout.
    PollTimeout = "poll-timeout";
    /// An event is delivered again.
    Redelivery = "redelivery";
    /// A request reads, writes, or has a fact.
    Effect = "effect";
    /// An attempt fails for its caller, and takes effect.
    LateTimeout = "in-doubt";
    /// A call or a step is made again.
    Repetition = "repetition";
    /// An operation ends halfway.
    Interruption = "interruption";
    /// A call or an event is given up.
    Abandonment = "abandonment";
    /// Reads and writes are not isolated.
    Race = "race";
    /// One request overtakes another.
    Reordering = "reordering";
    /// A replica or a cache lacks a write.
    StaleRead = "stale-read";
    /// Another node takes over.
    Failover = "failover";
    /// A primary lacks acknowledged writes.
    LostWrites = "lost-writes";
    /// A node writes after its leadership or its lease has ended.
    OldLeader = "old-leader";
    /// The promise breaks.
    Violation = "violation";
}

/// A chain with its evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Explanation {
    /// The chain.
    pub chain: Chain,
    /// What each of its steps is about.
    pub mechanisms: Vec<Mechanism>,
    /// The property, with its status.
    pub broken: String,
    /// When it was violated, or since when it is stuck.
    pub at: Time,
    /// The violation as a clause.
    pub symptom: String,
    /// The number of the request that was followed.
    pub request: Option<u32>,
    /// The faults that are needed together, as the scenario writes them.
    pub faults: Vec<String>,
    /// The runs without the first step, unless the scenario has nothing to leave out.
    pub test: Option<Test>,
}

/// Runs without something.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Test {
    /// What they leave out.
    pub without: String,
    /// When the promise broke in each: under the scenario's seed, then under the next ones.
    pub broken: Vec<Option<Time>>,
}

impl Test {
    /// What they show, as a clause.
    pub fn outcome(&self) -> String {
        let (runs, broken) = (self.broken.len(), self.broken.iter().flatten().count());
        let result = match self.broken.first().copied().flatten() {
            Some(at) if runs == 1 => format!("still breaks, at {}", words::time(at)),
            Some(at) => {
                format!("still breaks, at {} and in {broken} of {runs} seeds", words::time(at))
            }
            None if runs == 1 => "does not break in this run".into(),
            None if broken == 0 => format!("broke in none of {runs} runs"),
            None => {
                format!("does not break under this seed, but under {broken} of {} others", runs - 1)
            }
        };
        format!("without {}, the promise {result}", self.without)
    }
}

/// The properties that a scenario breaks, the earliest first. The error says why it cannot be explained.
pub fn broken(scenario: &Scenario) -> Result<Vec<usize>, String> {
    let trial = trial::run(scenario, scenario.setup.seed, &|_| false)?;
    let declared = System::of(scenario, trial.sim.roles())?.subjects.len();
    let time = |(index, it): (usize, &Verdict)| {
        if let Verdict::Broken(at) = it { Some((*at, index)) } else { None }
    };
    let mut broken: Vec<(Time, usize)> =
        trial.verdicts.iter().enumerate().take(declared).filter_map(time).collect();
    // Recovery is stuck from before the time at which that is known.
    kernel::order::by_key(&mut broken, |it| if it.1 == 0 { u64::MAX } else { it.0.0 });
    Ok(broken.into_iter().map(|it| it.1).collect())
}

/// The chain for a property, or else for the first one that the scenario breaks. `None` if that does not break.
pub fn explain(scenario: &Scenario, property: Option<usize>) -> Result<Option<Chain>, String> {
    let property = match property {
        Some(property) => Some(property),
        None => broken(scenario)?.first().copied(),
    };
    let explanation = property.map(|it| explanation(scenario, it)).transpose()?;
    Ok(explanation.flatten().map(|it| it.chain))
}

/// Explains why a scenario breaks a property, if it does.
pub fn explanation(scenario: &Scenario, property: usize) -> Result<Option<Explanation>, String> {
    let is_violated =
        |it: &[Verdict]| property > 0 && it.get(property).is_none_or(|it| it.is_broken());
    let sim = trial::run(scenario, scenario.setup.seed, &is_violated)?.sim;
    let (system, assessments) = (System::of(scenario, sim.roles())?, sim.assess());
    let known = assessments.get(property).zip(system.subjects.get(property));
    let Some((assessment, symptom)) = known.and_then(|it| Some((it.0, Symptom::of(it.0, it.1)?)))
    else {
        return Ok(None);
    };
    let since = assessment.broken_at().unwrap_or(symptom.at);
    // A violation can be found after the end, while a run waits for recovery.
    let until = if property == 0 { scenario.until } else { scenario.until.max(symptom.at) };
    let scenario = &Scenario { until, ..scenario.clone() };
    let reruns = Reruns { scenario, property };
    let mut faults = Fault::all(scenario, &system);
    let later = faults.split_off(faults.partition_point(|it| it.at <= symptom.at));
    // With fewer faults, the same violation can come a little later.
    let margin = symptom.at + Duration(symptom.at.0 / 4) + Duration::secs(1);
    let until = if property == 0 {
        scenario.until.max(symptom.at)
    } else {
        margin.min(scenario.until.max(symptom.at))
    };
    let causes = reruns.needed(&faults, &later, until)?;
    let evidence = gather(scenario, &symptom, system, causes)?;
    let diagnosis = symptoms::diagnose(&evidence, &symptom);
    let (system, causes) = (&evidence.system, &evidence.causes);

    let mut inquiry = Inquiry { findings: diagnosis.findings.clone(), ..Inquiry::new(&evidence) };
    causes.iter().take(2).for_each(|it| inquiry.fault(it, scenario));
    let mut injected = inquiry.findings.split_off(diagnosis.findings.len());
    let heaviest = inquiry
        .findings
        .iter()
        .rev()
        .max_by_key(|it| it.weight)
        .filter(|it| it.weight > 2 || injected.is_empty());
    let cause =
        heaviest.or(injected.first()).map(|it| it.cause.as_ref().unwrap_or(&it.text).clone());
    let bounds = (causes.first().map_or(Time::ZERO, |it| it.at), symptom.at);
    let mut steps = findings::select(inquiry.findings, STEPS - 1 - injected.len(), bounds);

    let runs = TESTS.iter().find(|it| sim.position() <= it.0).map_or(1, |it| it.1);
    let trigger = steps
        .first()
        .and_then(|it| Some((it.trigger?, it.at)))
        .filter(|it| it.0 != diagnosis.block);
    let test = match (causes.first(), trigger) {
        (Some(first), _) => {
            let removed: Vec<&Fault> = later.iter().chain([first]).collect();
            let without = if later.is_empty() { "it" } else { "it and those after the violation" };
            Some(Test { without: without.into(), broken: reruns.test(&removed, None, runs)? })
        }
        (None, Some((load, _))) => {
            let node = system.architecture.blocks[load].ids().next().map(|it| (it, Time::ZERO));
            let without = format!("the requests of {}", system.block(load));
            Some(Test { without, broken: reruns.test(&[], node, runs)? })
        }
        (None, None) if faults.is_empty() => None,
        (None, None) => {
            let removed: Vec<&Fault> = faults.iter().chain(&later).collect();
            Some(Test { without: "any fault".into(), broken: reruns.test(&removed, None, runs)? })
        }
    };
    if let [_, second] = &mut injected[..] {
        second.detail = match causes.len() - 2 {
            0 => "this injected fault is needed as well".into(),
            more => format!(
                "this injected fault is needed as well, with {}",
                words::count(more, "later one")
            ),
        };
    }
    steps.splice(0..0, injected);
    kernel::order::by_key(&mut steps, |it| it.at.0);
    let last = Finding {
        detail: diagnosis.remark.or_else(|| aftermath(&symptom, scenario)).unwrap_or_default(),
        ..Inquiry::new(&evidence)
            .find(Mechanism::Violation, symptom.at, diagnosis.block, symptom.message.clone())
            .clone()
    };
    steps.push(last);
    let mut chain: Vec<Step> = steps.iter().map(|it| it.step(system)).collect();
    let tested = steps.iter().position(|it| it.mechanism == Mechanism::Fault).unwrap_or(0);
    let origin = match (causes.len(), &test) {
        (0, None) => "No fault is needed: the design breaks under its load alone.".into(),
        (0, Some(test)) => format!("No fault is needed. {}", system.sentence(&test.outcome())),
        (count, test) => {
            let which = if count == 1 {
                "the injected fault".into()
            } else {
                format!("one of {count} faults that are needed together")
            };
            format!(
                "This is {which}. {}",
                system.sentence(&test.as_ref().map(Test::outcome).unwrap_or_default())
            )
        }
    };
    chain[tested].detail = format!("{} {origin}", chain[tested].detail).trim().into();
    let written = causes.iter().flat_map(|it| scenario.write_actions(&it.actions));
    Ok(Some(Explanation {
        chain: Chain {
            property,
            steps: chain,
            cause: cause.unwrap_or_else(|| "the design allows it without any fault".into()),
        },
        mechanisms: steps.iter().map(|it| it.mechanism).collect(),
        broken: assessment.property.name.into(),
        at: since,
        symptom: symptom.message,
        request: diagnosis.request,
        faults: written.map(|(at, text)| format!("at {at} {text}")).collect(),
        test,
    }))
}

/// How long a load has failed to recover.
fn aftermath(symptom: &Symptom, scenario: &Scenario) -> Option<String> {
    let Subject::Recovery { .. } = symptom.subject else { return None };
    let last = scenario.setup.actions.iter().rfind(|it| it.at <= symptom.at)?;
    Some(format!("that is {} after the last action", words::duration(symptom.at.since(last.at))))
}

/// Runs a scenario for its metrics, and again for its traces.
fn gather(
    scenario: &Scenario,
    symptom: &Symptom,
    system: System,
    causes: Vec<Fault>,
) -> Result<Evidence, String> {
    let mut sim: Box<dyn Sim> = trial::start(scenario, scenario.setup.seed)?;
    sim.monitor()?;
    let mut replay = sim.replay(Time::ZERO).ok_or("This pattern cannot be traced")?;
    let end = (symptom.at + AFTERMATH)
        .min(scenario.until.max(symptom.at + Duration::secs(1)))
        .min(limits::UNTIL);
    let (mut traces, concerns, mut kept, mut room) =
        (Traces::default(), symptom.concerns(), Time::ZERO, SPANS);
    let mut horizon = end;
    while !replay.advance(end, 20_000, &mut |at, node, event| traces.add(at, node, event)) {
        if traces.size > room && replay.now() > symptom.at {
            horizon = replay.now();
            break;
        } else if traces.size > room {
            kept = Time(kept.0.midpoint(replay.now().0));
            traces.forget(kept, &concerns);
            room = SPANS.max(traces.size + SPANS / 4);
        }
    }
    // A run that reaches a limit has its samples up to there.
    let _ = sim.seek(horizon.min(symptom.at + Duration::secs(2)));
    Ok(Evidence { system, traces, samples: sim.samples().to_vec(), causes, horizon })
}

//! Why a promise broke: the chain of causes from the fault to the violation.
//!
//! ```text
//! case ──► recording ──► graph ◄── rules ──► evidence ──► ranking ──► diagnosis ──► chain ◄── words
//!   ▲                                                                     ▲
//!   └───────────────────────────── experiments ◄── removal ───────────────┘
//! ```
//!
//! A `case` is a violation with the `faults` that it needs. Its run is replayed with a tracer, `traces` builds the tree of
//! spans of each request, and the `recording` answers queries about them. From the violation grows a `graph` of questions:
//! what does this span wait for, where does this error come from, which write has this read missed? The first of the
//! `rules` that can answer one returns `evidence` and further questions. The `ranking` orders the evidence, and the
//! `diagnosis` tests the best in `experiments`: runs with a `removal` of the suspect. Where the path meets a fault, the `flaws` of the
//! design are suspects too. Only then do `words` come in.
//!
//! For example, a request times out. Its time goes to a call of api, and there to the queue. The holders of those workers
//! wait for pay, whose workers wait for bank, which a fault has slowed down. That is two full pools. The one of api
//! ranks higher, since the request never calls pay, and it is the cause, since with 1,000 workers the promise holds.
//!
//! Rules decide by typed spans and by the model of the design (`system`), never by a name. `waterfall` lists the calls of
//! one request.

mod case;
mod chain;
mod diagnosis;
pub(crate) mod evidence;
mod experiments;
mod faults;
mod flaws;
mod graph;
mod mechanism;
mod ranking;
mod recording;
mod removal;
mod rules;
mod symptom;
mod system;
#[cfg(test)]
mod tests;
pub mod traces;
pub mod waterfall;
pub mod words;

use kernel::time::Time;
use scenario::Scenario;
use serde::{Deserialize, Serialize};

use crate::trial;
use case::Case;
use diagnosis::Diagnosis;
use experiments::Outcome;
pub use mechanism::Mechanism;
use removal::{Premise, Removal};
pub(crate) use system::System;

/// The causes of a broken promise, in order. The last step is the violation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chain {
    /// The index of the property that is broken.
    pub property: usize,
    /// At most five steps.
    pub steps: Vec<Step>,
    /// The cause as a clause that can follow “because”.
    pub cause: String,
}

/// A step of a chain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// When it began.
    #[serde(with = "TimeDef")]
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

/// Serde's remote definition of a time, since the kernel does not depend on serde.
#[derive(Serialize, Deserialize)]
#[serde(remote = "Time")]
#[repr(C, packed(4))] // Like `Time`, whose field cannot be borrowed.
pub struct TimeDef(u64);

/// A chain with its evidence.
#[derive(Clone, Debug, PartialEq)]
pub struct Explanation {
    /// The scenario whose run it is about. It goes on to the violation, if that comes after the original's end.
    pub scenario: Scenario,
    /// The chain.
    pub chain: Chain,
    /// Whether its cause says no more than the injected fault, as “api is down” after a crash of api.
    pub restates_fault: bool,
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
    /// The index of the step that the cause is about, unless the cause is unknown.
    pub cause_step: Option<usize>,
    /// The runs without suspected causes, in the order in which they were made.
    pub cause_tests: Vec<CauseTest>,
    /// Whether the faults were over before the violation, and a run shows that the cause has kept the failure going.
    pub is_sustained: bool,
}

/// A run without a suspected cause, under the scenario's seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CauseTest {
    /// What was suspected.
    pub mechanism: Mechanism,
    /// The block at which it was.
    pub block: usize,
    /// The change, as a clause: `with retries=0 on phones → proxy`.
    pub change: String,
    /// When the promise broke all the same.
    pub broken: Option<Time>,
}

/// Runs without something.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Test {
    /// What they leave out.
    pub without: String,
    /// When the promise broke in each: under the scenario's seed, then under the next ones.
    pub broken: Vec<Option<Time>>,
}

/// The typed causes of a broken promise, from which its reason and its repairs both come.
pub(crate) struct Causes {
    pub system: System,
    /// As [`Chain::cause`].
    pub headline: String,
    /// Whether that names the first suspect, and not just the fault.
    pub is_tested: bool,
    pub has_fault: bool,
    pub shortfall: Option<Shortfall>,
    /// The retries with which the promise has held, as a clause: `if api → db keeps retrying with an idempotency key`.
    pub persistence: Option<String>,
    /// All evidence on the path of the harmed requests, the best supported first.
    pub suspects: Vec<Suspect>,
}

/// Why the promise may break even with the right cure, so that it cannot show a cure to be wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Shortfall {
    /// The fault outlasts the deadline, so that without the cause an effect is late instead of lost.
    DeadlineLost,
    /// The fault of a zone or region also strikes other blocks, which a cure for one does not protect.
    OtherBlocks,
}

pub(crate) struct Suspect {
    pub evidence: evidence::Evidence,
    pub support: Support,
}

/// What the runs without a suspect say.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Support {
    Confirmed,
    Untested,
    /// Taking it away alone has not helped.
    Refuted,
}

/// The causes for which a scenario breaks a property, if it does.
pub(crate) fn causes(scenario: &Scenario, property: usize) -> Result<Option<Causes>, String> {
    let Some(case) = Case::of(scenario, property)? else { return Ok(None) };
    let diagnosis = Diagnosis::of(&case)?;
    let writer = words::Writer { system: &case.system };
    // The other experiments only take a suspect away, and are no advice.
    let persistence = diagnosis.experiments.iter().find(|run| {
        run.outcome == Outcome::Holds
            && matches!(run.removal, Removal::Supposing(Premise::Persistence(_), _))
    });
    Ok(Some(Causes {
        headline: writer.headline(&case, &diagnosis),
        shortfall: diagnosis.shortfall(),
        persistence: persistence.map(|run| writer.change(run).to_string()),
        has_fault: !case.causes.is_empty(),
        is_tested: matches!(diagnosis.cause, diagnosis::Cause::Finding(_)),
        suspects: diagnosis.suspects(&case),
        system: case.system,
    }))
}

/// The properties that a scenario breaks, the earliest first. The error says why it cannot be explained.
pub fn broken(scenario: &Scenario) -> Result<Vec<usize>, String> {
    let trial = trial::run(scenario, scenario.setup.seed, &|_| false)?;
    let declared = System::of(scenario, trial.sim.roles())?.subjects.len();
    let mut broken = trial::broken_in_order(&trial.verdicts);
    broken.retain(|&property| property < declared);
    Ok(broken)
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
    let Some(case) = Case::of(scenario, property)? else { return Ok(None) };
    let diagnosis = Diagnosis::of(&case)?;
    let test = chain::test_origin(&case, &diagnosis)?;
    Ok(Some(chain::explanation(&case, &diagnosis, test)))
}

/// The same without the runs under further seeds, which take most of the time. Only the detail of the first step differs,
/// and there is no [`Explanation::test`].
pub fn quick_explanation(
    scenario: &Scenario,
    property: usize,
) -> Result<Option<Explanation>, String> {
    let Some(case) = Case::of(scenario, property)? else { return Ok(None) };
    Ok(Some(chain::explanation(&case, &Diagnosis::of(&case)?, None)))
}

/// The chain of an explanation, for the line below a headline. Its cause is empty unless the promise holds in a run without
/// that cause. A single point of failure is left to the steps, because it would not say what has failed.
pub fn confirmed_chain(explanation: Explanation) -> Chain {
    let is_confirmed = (explanation.cause_tests.iter())
        .any(|test| test.broken.is_none() && test.mechanism != Mechanism::SinglePoint);
    let cause = if is_confirmed { explanation.chain.cause } else { String::new() };
    Chain { cause, ..explanation.chain }
}

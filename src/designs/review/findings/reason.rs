//! What the experiments of `why` say about one run of a finding.

use language::model::Claim;
use language::promises::PromiseId;
use pattern::ledger::{self, Outcomes};
use run::Sim;
use scenario::Scenario;
use serde::{Deserialize, Serialize};

use crate::faults;
use crate::why::evidence::{Calls, Evidence, Flaw, Impairment};
use crate::why::{self, Mechanism};

/// The mechanism that `why` has established, and its place. It has names, which outlast edits of the design.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TestedCause {
    /// How the harm comes about.
    pub mechanism: Mechanism,
    /// The block at which it does.
    pub block: String,
    /// The caller and the callee, if it is about an edge.
    pub edge: Option<[String; 2]>,
}

/// The flaws that tend to be all over a design. Each is one finding, whose title lists the places.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Topic {
    SingleNodes,
    SlowStarts,
    MissingTimeouts,
    /// The time that a failover or a health check takes.
    Gaps,
}

/// Why a run breaks its promise. The default says that this was not found.
#[derive(Default, Serialize, Deserialize)]
pub struct Reason {
    pub(super) clause: Option<String>,
    pub(super) cause: Option<TestedCause>,
    pub(super) topic: Option<Topic>,
    /// What has become of all requests of the run, unless the promise is about that anyway.
    pub(super) failures: Option<Failures>,
    /// For each block, the requests that have failed and those that still wait at the end of the run.
    pub(super) unserved: Vec<(u64, u64)>,
}

/// How many of a run's requests have failed, as `check` counts them.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct Failures {
    pub failed: u64,
    pub requests: u64,
}

impl Failures {
    fn of(sim: &dyn Sim) -> Option<Failures> {
        let Outcomes { failed, requests, .. } = ledger::of(&sim.testimony()).outcomes();
        (failed > 0).then_some(Failures { failed, requests })
    }

    pub fn are_most(self) -> bool {
        2 * self.failed > self.requests
    }
}

impl TestedCause {
    /// Whether another has the same mechanism. Too few replicas and too few workers are one lack of capacity.
    pub(super) fn is_like(&self, other: &TestedCause) -> bool {
        let lacks_capacity = |cause: &TestedCause| {
            matches!(cause.mechanism, Mechanism::FewReplicas | Mechanism::Overload)
        };
        self.mechanism == other.mechanism || lacks_capacity(self) && lacks_capacity(other)
    }

    /// `api -> db`, or `api`.
    pub(super) fn place(&self) -> String {
        self.edge.as_ref().map_or(self.block.clone(), |ends| ends.join(" -> "))
    }
}

/// The trial for a finding: why the [example](crate::faults::Table::example) of a cell breaks its property.
pub fn explain(example: &Scenario, property: usize) -> Reason {
    let Ok(Some(causes)) = why::causes(example, property) else { return Reason::default() };
    let system = &causes.system;
    let name = |block: usize| system.architecture.blocks[block].name.clone();

    let tested = causes.suspects.first().filter(|_| causes.is_tested);
    let cause = tested.map(|suspect| suspect.evidence.site(system)).map(|site| TestedCause {
        mechanism: site.mechanism,
        block: name(site.block),
        edge: site.edge.map(|edge| [edge.from, edge.to].map(name)),
    });
    let topic = tested.and_then(|suspect| match suspect.evidence {
        Evidence::Flaw(Flaw::SlowStart(_)) => Some(Topic::SlowStarts),
        Evidence::Flaw(Flaw::LongTimeout(edge)) => {
            system.policy(edge)?.has_default_timeout.then_some(Topic::MissingTimeouts)
        }
        Evidence::Flaw(Flaw::SlowFailover(_)) => Some(Topic::Gaps),
        Evidence::Calls(Calls::Routed {
            edge,
            state: Impairment::Down | Impairment::Unreached,
            ..
        }) => system.policy(edge)?.check.map(|_| Topic::Gaps),
        _ => None,
    });
    let claim = system.model.promise(PromiseId(property));
    let counts_requests = claim.is_none_or(|promise| matches!(promise.claim, Claim::Objective(_)));
    let ended = run_to_end(example);
    let failures = ended.as_deref().filter(|_| !counts_requests).and_then(Failures::of);
    let parts = ended.iter().flat_map(|sim| sim.statistics());
    let unserved =
        parts.map(|part| (faults::failures(&part), part.gauges().in_flight.into())).collect();

    // Without a tested cause, the headline only repeats the fault, or says that none was found.
    Reason { clause: causes.is_tested.then_some(causes.headline), cause, topic, failures, unserved }
}

fn run_to_end(example: &Scenario) -> Option<Box<dyn Sim>> {
    let mut sim = example.start().ok()?;
    sim.check_only();
    sim.seek(example.until).ok()?;
    Some(sim)
}

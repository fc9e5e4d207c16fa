//! Tactics: the changes that engineers make against each kind of failure, as edits of the syntax tree.
//!
//! A tactic looks at the kind of promise, the structure of the design and the metrics of a failing run, never at names.
//! It only proposes: whether a change helps is decided by running it. [`appraisal`] says what an edit means for the real
//! system, and [`advice`] has the changes that no edit can express.
//!
//! | what the run shows | what is tried |
//! |---|---|
//! | slow or failing calls | timeout, deadline, retries, budget, back-off, breaker, bulkhead, throttle, pool, outbox |
//! | a bad replica or zone | health checks, ejection, hedging, load balancing, slow start, more replicas or zones, failover |
//! | a deploy or a restart | drain, readiness, surge, a supervisor, a shallow or more tolerant liveness probe |
//! | a full queue | queue order and length, priority, concurrency limit, workers, replicas, shards, the autoscaler, single flight, TTL |
//! | waiting for locks | a call before or after the transaction, lock order, an atomic write, lock and transaction timeouts |
//! | a consumer in trouble | prefetch, partitions, visibility timeout, dead letters, an error instead of a crash |
//! | a repeated effect | idempotency keys, no retries, a unique constraint |
//! | a missing effect | outbox, commit order, compensations, saga, transaction, the write before the call |
//! | a race | lock, reservation, isolation level, conditional or atomic write, fencing |
//! | lost writes, stale reads | replication mode, promotion, reads from the primary, invalidation, write-through |
//!
//! Retries, hedging and ejection are not tried on calls that lead to an exhausted block: one that refuses connections,
//! or whose requests queue, and not only at a replica with a fault. They can be added to a change that has made room.
//!
//! Some edits bring their safeguard, even if no promise needs it. Retries of a call with an effect get an idempotency
//! key, a shorter queue gets a budget for the retries in front of it, and a store that begins to fail over gets
//! synchronous replication.

mod advice;
mod appraisal;
mod assumptions;
mod calls;
mod capacity;
mod correctness;
mod effects;
mod survey;

use language::edit::{self, Adviser};
use pattern::statistics::Statistics;
use pattern::tactics::{Concern, Edit, Evidence, Proposal, Tactics};

use crate::text::tree::{Claim, Tree};
use crate::{model, text};
use survey::Survey;

/// The tactics of designs for programs, with edits in their printed form. The workspace uses [`ADVISER`].
pub struct DesignTactics;

/// The promises in the order of their properties, which follow that of recovery.
fn claims(tree: &Tree) -> impl Iterator<Item = &Claim> {
    tree.promises.iter().map(|it| &it.claim).filter(|it| !matches!(it, Claim::Recovers(_)))
}

fn concern(claim: &Claim) -> Concern {
    match claim {
        Claim::Answered { .. }
        | Claim::Succeeds { .. }
        | Claim::Percentile { .. }
        | Claim::LagBelow(..)
        | Claim::AgeBelow(..)
        | Claim::QueueBelow(..) => Concern::ServiceLevel,
        _ => Concern::Correctness,
    }
}

/// How much availability has to do with a promise, in percent. What comes too late, or happens again after a timeout, can be
/// a matter of availability too.
fn relevance(claim: Option<&Claim>) -> u64 {
    match claim {
        Some(Claim::LeadsTo(..) | Claim::ExactlyOnce { .. } | Claim::Follows { .. }) => 65,
        Some(Claim::Equal(..) | Claim::ConstantSum(_, Some(_))) => 50,
        Some(Claim::AtMostOnce(_)) => 30,
        Some(claim) if concern(claim) == Concern::Correctness => 0,
        _ => 100,
    }
}

/// Asks a question about a failing run. A design with errors has no answers.
fn with_survey<T>(statements: &[&str], evidence: &Evidence, ask: fn(Survey) -> Vec<T>) -> Vec<T> {
    let Ok((tree, model)) = model::read(statements, &[]) else { return Vec::new() };
    let claim = evidence.property.checked_sub(1).and_then(|index| claims(&tree).nth(index));
    ask(Survey::new(&tree, &model, claim, evidence, &Statistics::default()))
}

pub const ADVISER: Adviser = Adviser {
    propose: |statements, evidence| {
        with_survey(statements, evidence, |survey| {
            let relevance = relevance(survey.claim);
            survey.claim.into_iter().for_each(|claim| correctness::propose(&survey, claim));
            calls::propose(&survey, relevance);
            capacity::propose(&survey, relevance);
            survey.into_proposals()
        })
    },
    appraise: appraisal::appraise,
    advise: |statements, evidence| {
        with_survey(statements, evidence, |survey| {
            advice::advise(&survey, relevance(survey.claim) > 50)
        })
    },
};

impl Tactics for DesignTactics {
    fn concerns(&self, statements: &[&str]) -> Vec<Concern> {
        let (tree, _) = text::parse(statements, &[]);
        let is_stated = claims(&tree).count() < tree.promises.len();
        [Concern::Recovery { is_stated }].into_iter().chain(claims(&tree).map(concern)).collect()
    }

    fn propose(&self, statements: &[&str], evidence: &Evidence) -> Vec<Proposal> {
        (ADVISER.propose)(statements, evidence).into_iter().map(Proposal::from).collect()
    }

    fn apply(&self, statements: &[&str], edits: &[Edit]) -> Result<Vec<String>, String> {
        edit::apply(statements, &edits.iter().cloned().map(edit::Edit::from).collect::<Vec<_>>())
    }
}

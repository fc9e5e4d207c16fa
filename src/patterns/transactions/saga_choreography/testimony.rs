//! Counts the harm to clients: sagas in which a service has executed its step more than once.
//! The simulator's observer compares the clients' history with the data given here. Each `count` names what is counted,
//! the rule with its data, and the properties that forbid the harm.

use super::SagaChoreography;
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};

/// The set in the history to which clients add their sagas.
const SAGAS: Key = Key(b's');

pub(super) fn give(
    _: &SagaChoreography,
    evidence: &Evidence<SagaChoreography>,
    testimony: &mut Testimony,
) {
    let cluster = evidence.cluster;

    // Each attempt at a saga may take each step once. So there is a list for each service and attempt, which names the
    // saga once for each execution.
    let mut executions = Vec::new();
    for service in cluster.ids() {
        for (attempt, effect) in cluster.disk(service).effects.iter() {
            executions.push(vec![(SAGAS, attempt.saga); effect.done.into()]);
        }
    }
    testimony
        .count("saga", Rule::Duplicated(executions), &["exactly-once"])
        .verb("with a duplicated step");
}

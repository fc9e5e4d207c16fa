//! For the observer: the steps in the services' ledgers, so that it can count duplicates.

use super::SagaOrchestration;
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(
    params: &SagaOrchestration,
    evidence: &Evidence<SagaOrchestration>,
    testimony: &mut Testimony,
) {
    let cluster = evidence.cluster;
    let steps = |id| {
        let taken = cluster.disk(id).ledger.iter().filter(|(_, undoes)| !undoes);
        collect(taken.map(|(saga, _)| (Key(params.model.key()), saga.0)))
    };
    testimony
        .count("saga", Rule::Duplicated(collect(cluster.ids().map(steps))), &["exactly-once"])
        .verb("with a duplicated step");
}

//! Counts the harm to clients: sagas in which a service has executed its step more than once.
//! The simulator's observer compares the clients' history with the data given here. Each `count` names what is counted,
//! the rule with its data, and the properties that forbid the harm.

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
    let set_of_sagas = Key(params.model.key());

    // A service's ledger has an entry for each step and each compensation. Other nodes have empty ledgers.
    let executed_by = |id| {
        let steps = cluster.disk(id).ledger.iter().filter(|(_, is_compensation)| !is_compensation);
        collect(steps.map(|(saga, _)| (set_of_sagas, saga.0)))
    };
    let executions = collect(cluster.ids().map(executed_by));
    testimony
        .count("saga", Rule::Duplicated(executions), &["exactly-once"])
        .verb("with a duplicated step");
}

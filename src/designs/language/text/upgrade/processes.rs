//! Decides whether the old defaults of a service's life cycle can matter to a run.

use super::version_2::Subject;
use crate::keys;
use crate::text::tree::{Act, Operation, Request, Step};

pub fn is_autoscaled(service: &Subject) -> bool {
    service.settings.find(keys::AUTOSCALE).is_some()
}

/// Whether a process may exit while it holds something at a broker, a store or a cache.
pub fn may_exit_holding(service: &Subject) -> bool {
    let operations = || service.block.operations.iter();
    let steps = || operations().flat_map(Operation::all_steps);

    let may_exit = is_autoscaled(service)
        || service.gets_command("deploy")
        || service.gets_command("scale")
        || operations().any(|operation| operation.settings.flag(keys::STARTUP))
        || steps().any(|step| matches!(step.act, Act::Crash));

    let has_flights = |(from, to): &(String, String)| {
        *from == service.block.name.text
            && service
                .tree
                .block(to)
                .is_some_and(|callee| callee.settings.flag(keys::SINGLE_FLIGHT))
    };
    let may_hold = operations().any(|operation| operation.broker.is_some())
        || steps().any(begins_transaction)
        || service.edges.iter().any(has_flights);

    may_exit && may_hold
}

fn begins_transaction(step: &Step) -> bool {
    matches!(step.act, Act::Transaction(..))
        || step.act.requests().into_iter().any(Request::is_lock)
}

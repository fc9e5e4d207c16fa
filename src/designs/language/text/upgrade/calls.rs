//! Where the old defaults of calls can change a run.

use super::version_2::Subject;
use crate::keys;
use crate::text::tree::{Act, Kind, Operation, Request, Step};
use kernel::lists::PushNew;

/// Whether an edge retries calls. Deliveries of a broker are none.
pub fn is_retried(edge: &Subject) -> bool {
    edge.settings.find(keys::RETRIES).is_some()
        && edge.caller.is_some_and(|caller| caller.kind != Kind::Broker)
}

/// Whether an outbox, a saga or a two-phase commit repeats calls on an edge that has no retries.
pub fn is_repeated_without_retries(edge: &Subject) -> bool {
    let Some(caller) = edge.caller.filter(|_| !is_retried(edge)) else { return false };
    let repeats = |operation: &Operation| {
        operation.settings.flag(keys::SAGA) || may_commit_in_two_phases(operation, edge)
    };
    caller.kind == Kind::Store || caller.operations.iter().any(repeats)
}

fn may_commit_in_two_phases(operation: &Operation, edge: &Subject) -> bool {
    let steps = operation.all_steps();
    let requests = || steps.iter().flat_map(|step| step.act.requests());
    let has_transaction = steps.iter().any(|Step { act, .. }| matches!(act, Act::Transaction(..)));
    let locks = requests().any(Request::is_lock);

    let blocks = requests().filter_map(|request| edge.tree.block(&request.block().text));
    let stores = blocks.filter(|block| block.kind == Kind::Store);
    let (own, others): (Vec<_>, Vec<_>) =
        stores.partition(|store| store.name.text == edge.block.name.text);
    match edge.block.settings.find(keys::SHARDS) {
        _ if own.is_empty() => false,
        Some(_) => has_transaction || locks,
        None => has_transaction && !others.is_empty(),
    }
}

/// Whether a chain of calls brings a deadline to a block. Events carry none.
pub fn gets_deadlines(subject: &Subject) -> bool {
    let tree = subject.tree;
    let mut reached = vec![&subject.block.name.text];
    let mut next = 0;
    while let Some(&callee) = reached.get(next) {
        for (caller, _) in subject.edges.iter().filter(|(_, to)| to == callee) {
            if tree.block(caller).is_some_and(|block| block.kind == Kind::Broker) {
                continue;
            }
            let edge = tree.edge(caller, callee);
            if edge.is_some_and(|edge| edge.settings.find(keys::DEADLINE).is_some()) {
                return true;
            }
            reached.push_new(caller);
        }
        next += 1;
    }
    false
}

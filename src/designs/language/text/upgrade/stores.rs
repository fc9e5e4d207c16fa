//! Which stores of an old text depend on a changed default.

use super::version_2::Subject;
use crate::keys;
use crate::quantity::Keys;
use crate::text::tables::{Mode, Promote};
use crate::text::tree::{Act, Request, Step, Write};

/// Among so many keys or fewer, writes often meet at a row.
const FEW_KEYS: u32 = 10;

/// How it replicates, if it does.
fn mode(store: &Subject) -> Option<Mode> {
    (store.settings.optional(keys::REPLICAS) > Some(1)).then(|| store.settings.choice(keys::MODE))
}

pub fn fails_over(store: &Subject) -> bool {
    mode(store).is_some_and(|mode| mode != Mode::Quorum)
        && store.settings.choice(keys::PROMOTE) != Promote::Manual
}

pub fn votes(store: &Subject) -> bool {
    mode(store) == Some(Mode::Majority)
}

/// Whether a lock would now be held during the work of a write, or while a commit is replicated.
pub fn locks_longer(store: &Subject) -> bool {
    match mode(store) {
        Some(Mode::Quorum) => false,
        Some(Mode::Sync | Mode::Majority) => true,
        Some(Mode::Async) | None => !autocommits(store).is_empty(),
    }
}

/// Whether a write names a fixed row, or that of the key while a load prefers some keys.
pub fn has_hot_row(store: &Subject) -> bool {
    let mut loads = store.tree.blocks.iter().filter(|block| block.kind.is_load());
    let has_hot_key = loads.any(|load| {
        load.settings.find(keys::HOT).is_some()
            || !matches!(load.settings.get(keys::KEYS), Keys::Uniform(count) if count > FEW_KEYS)
    });
    let is_hot =
        |write: &Write| write.row.key.as_ref().map_or(has_hot_key, |key| key.variables.is_empty());
    autocommits(store).into_iter().any(is_hot)
}

/// The writes of the store that may run outside a transaction.
fn autocommits<'a>(store: &Subject<'a>) -> Vec<&'a Write> {
    let mut requests = Vec::new();
    for operation in store.tree.blocks.iter().flat_map(|block| &block.operations) {
        collect(&operation.steps, false, &mut requests);
    }
    let own = |request: &'a Request| match request {
        Request::Write(write) if write.row.block.text == store.block.name.text => Some(write),
        _ => None,
    };
    requests.into_iter().filter_map(own).collect()
}

fn collect<'a>(steps: &'a [Step], in_transaction: bool, found: &mut Vec<&'a Request>) {
    for step in steps {
        match &step.act {
            Act::Call { requests, undo, .. } => {
                found.extend(requests.iter().filter(|_| !in_transaction).chain(undo.as_deref()));
            }
            Act::Send(request) => found.push(request),
            Act::If(_, first, second) | Act::Try(first, second) => {
                collect(first, in_transaction, found);
                collect(second, in_transaction, found);
            }
            Act::Alternative(_, body) | Act::Repeat(_, body) | Act::Lease(_, _, body) => {
                collect(body, in_transaction, found)
            }
            Act::Transaction(_, body) => collect(body, true, found),
            _ => {}
        }
    }
}

//! Checks the four session guarantees (Terry et al. 1994).
//!
//! Terry et al. define them by the writes that a server must have, and their order, when it serves
//! a session's read. A read shows which writes its server has, so each guarantee amounts to a list
//! of writes that a read must not miss. Each read is checked by its own result only: one value does
//! not show what else the server lacks, unless the read covers several keys or a list.
//!
//! [`check_history`] checks a complete history of registers or lists. The caller defines the
//! version order of registers. [`SessionChecker`] checks a run incrementally, for lists only.

mod incremental;

use super::unique_writes::{Observation, UniqueWrites, WriteId};

pub use incremental::SessionChecker;

/// A session guarantee.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Guarantee {
    /// A read does not miss what its own session wrote before.
    ReadYourWrites,
    /// A read does not miss what its own session read before.
    MonotonicReads,
    /// A read that sees a write also sees the earlier writes of the writer's session.
    MonotonicWrites,
    /// A read that sees a write also sees what the writer's session had read before it.
    WritesFollowReads,
}

/// All four guarantees.
pub const GUARANTEES: [Guarantee; 4] = [
    Guarantee::ReadYourWrites,
    Guarantee::MonotonicReads,
    Guarantee::MonotonicWrites,
    Guarantee::WritesFollowReads,
];

/// Checks a history. The error has the operations of the first anomaly: the missed write, those that link it to the read,
/// and the read. `older` says whether the first of two writes to a key precedes the second in the version order.
pub fn check_history(
    guarantee: Guarantee,
    history: &UniqueWrites,
    older: impl Fn(WriteId, WriteId) -> bool,
) -> Result<(), Vec<usize>> {
    for (index, views) in history.shown.iter().enumerate() {
        for shown in views {
            for (write, mut blame) in required_writes(guarantee, history, index) {
                if history.lacks(shown, write, &older)
                    || is_out_of_order(history, shown, write, &blame)
                {
                    blame.insert(0, history.writes[write].operation);
                    blame.push(index);
                    return Err(blame);
                }
            }
        }
    }
    Ok(())
}

/// The writes that a read must see, each with the operations that link it to the read.
fn required_writes(
    guarantee: Guarantee,
    history: &UniqueWrites,
    read: usize,
) -> Vec<(WriteId, Vec<usize>)> {
    match guarantee {
        Guarantee::ReadYourWrites => {
            own_writes(history, read).into_iter().map(|write| (write, Vec::new())).collect()
        }
        Guarantee::MonotonicReads => observed_writes(history, read),
        Guarantee::MonotonicWrites => observed_writers(history, read)
            .flat_map(|later| {
                own_writes(history, later).into_iter().map(move |it| (it, vec![later]))
            })
            .collect(),
        Guarantee::WritesFollowReads => observed_writers(history, read)
            .flat_map(|later| {
                observed_writes(history, later)
                    .into_iter()
                    .map(move |(write, by)| (write, [by, vec![later]].concat()))
            })
            .collect(),
    }
}

/// Whether a list contains a write after one that it should precede.
fn is_out_of_order(
    history: &UniqueWrites,
    shown: &Observation,
    write: WriteId,
    blame: &[usize],
) -> bool {
    let position = |id: &WriteId| shown.writes.iter().position(|it| it == id);
    let later = blame.last().map_or(&[][..], |operation| &history.written[*operation]);
    shown.whole
        && later
            .iter()
            .any(|later| position(&write).zip(position(later)).is_some_and(|(a, b)| a > b))
}

/// The operations whose writes a read observes.
fn observed_writers(history: &UniqueWrites, read: usize) -> impl Iterator<Item = usize> {
    let writes = history.shown[read].iter().flat_map(|shown| &shown.writes);
    writes.map(|write| history.writes[*write].operation)
}

/// The acknowledged writes of a session before one of its operations.
fn own_writes(history: &UniqueWrites, operation: usize) -> Vec<WriteId> {
    let writes =
        earlier_operations(history, operation).flat_map(|earlier| &history.written[earlier]);
    writes.copied().filter(|write| history.is_acknowledged(*write)).collect()
}

/// The writes that a session observed before one of its operations, each with the read that did.
fn observed_writes(history: &UniqueWrites, operation: usize) -> Vec<(WriteId, Vec<usize>)> {
    let reads = earlier_operations(history, operation);
    reads
        .flat_map(|read| {
            let writes = history.shown[read].iter().flat_map(|shown| &shown.writes);
            writes.map(move |write| (*write, vec![read]))
        })
        .collect()
}

/// The operations of a session that precede one of them.
fn earlier_operations(history: &UniqueWrites, operation: usize) -> impl Iterator<Item = usize> {
    let process = history.operations[operation].process;
    (0..operation).filter(move |earlier| history.operations[*earlier].process == process)
}

//! Checks the four session guarantees (Terry et al. 1994).
//!
//! Terry et al. define them by the writes that a server must have, and their order, when it serves
//! a session's read. A read shows which writes its server has, so each guarantee amounts to a list
//! of writes that a read must not miss. Each read is checked by its own result only: one value does
//! not show what else the server lacks, unless it is a list.
//!
//! [`check_history`] checks a complete history of registers or lists. The caller defines the
//! version order of registers. [`SessionChecker`] checks a run incrementally, for lists only.

mod incremental;

use super::unique_writes::UniqueWrites;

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
    older: impl Fn(usize, usize) -> bool,
) -> Result<(), Vec<usize>> {
    for (read, shown) in history.shown.iter().enumerate() {
        let position = |write: &usize| shown.iter().position(|other| other == write);
        for (write, links) in required_writes(guarantee, history, read) {
            // A list must also have it ahead of the write that depends on it.
            let later = links.last().and_then(position);
            let is_out_of_order = later.is_some() && position(&write) > later;
            if is_out_of_order || history.lacks(read, write, &older) {
                return Err([vec![write], links, vec![read]].concat());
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
) -> Vec<(usize, Vec<usize>)> {
    let earlier = |operation: usize| {
        let process = history.operations[operation].process;
        (0..operation).filter(move |other| history.operations[*other].process == process)
    };
    let written = |operation| earlier(operation).filter(|write| history.is_acknowledged(*write));
    let observed = |operation| {
        earlier(operation).flat_map(|by| history.shown[by].iter().map(move |write| (*write, by)))
    };

    let shown = history.shown[read].iter().copied();
    match guarantee {
        Guarantee::ReadYourWrites => written(read).map(|write| (write, Vec::new())).collect(),
        Guarantee::MonotonicReads => observed(read).map(|(write, by)| (write, vec![by])).collect(),
        Guarantee::MonotonicWrites => {
            shown.flat_map(|later| written(later).map(move |write| (write, vec![later]))).collect()
        }
        Guarantee::WritesFollowReads => shown
            .flat_map(|later| observed(later).map(move |(write, by)| (write, vec![by, later])))
            .collect(),
    }
}

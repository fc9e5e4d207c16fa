//! What handlers enter in the ledger. An exploration has no ledger, and ignores these calls.

use kernel::history::Call;
use kernel::ids::{NodeId, OpId};
use kernel::time::Duration;

use super::{Class, Ledger, Outcome};
use crate::{Cx, Pattern};

/// Changes the ledger, after the operations that the handler has begun or ended so far.
fn enter<P: Pattern>(cx: &mut Cx<P>, change: impl FnOnce(&mut Ledger)) {
    if let Some(journal) = &mut cx.journal {
        journal.ledger.read_operations(&cx.effects.reports);
        change(&mut journal.ledger);
    }
}

/// Begins a request of this node under a key of its choice. If that key is open already, this is a retry, and changes
/// nothing.
pub fn open<P: Pattern>(cx: &mut Cx<P>, key: impl Into<u64>, class: Class) {
    enter(cx, |ledger| ledger.open(key.into(), class));
}

/// [`open`] for a client that never retries, and whose keys may be equal. Each [`close`] ends one such request.
pub fn open_another<P: Pattern>(cx: &mut Cx<P>, key: impl Into<u64>, class: Class) {
    enter(cx, |ledger| ledger.open_another(key.into(), class));
}

/// Ends the request of this node with a key. A late or duplicate response finds none, and changes nothing.
pub fn close<P: Pattern>(cx: &mut Cx<P>, key: impl Into<u64>, outcome: Outcome) {
    close_for(cx, cx.me, key, outcome);
}

/// Ends a request that another node has opened.
pub fn close_for<P: Pattern>(
    cx: &mut Cx<P>,
    client: NodeId,
    key: impl Into<u64>,
    outcome: Outcome,
) {
    enter(cx, |ledger| ledger.close(client, key.into(), outcome));
}

/// Enters a request that ends in the event in which it begins.
pub fn immediate<P: Pattern>(cx: &mut Cx<P>, class: Class, outcome: Outcome) {
    enter(cx, |ledger| ledger.immediate(class, outcome));
}

/// Enters a request that waits in this node's queue. The node's next [`Cx::invoke`], [`open`] or [`immediate`] begins
/// the oldest queued request, which keeps this class, instead of a new one.
pub fn enqueue<P: Pattern>(cx: &mut Cx<P>, class: Class) {
    enter(cx, |ledger| ledger.enqueue(class));
}

/// [`Cx::invoke`] for an operation that is not a user's request.
pub fn internal<P: Pattern>(cx: &mut Cx<P>, call: Call) -> OpId {
    enter(cx, Ledger::skip_next_report);
    cx.invoke(call)
}

/// Ends the request of an operation. A later [`Cx::complete`] then only changes the history.
pub fn close_operation<P: Pattern>(cx: &mut Cx<P>, operation: OpId, outcome: Outcome) {
    enter(cx, |ledger| ledger.close_operation(operation, outcome));
}

/// Lets the begun requests of this node wait on when it crashes, because it or another node will finish them. Those of
/// other nodes fail with their node, as all queued ones do.
pub fn survive_crashes<P: Pattern>(cx: &mut Cx<P>) {
    enter(cx, Ledger::survive_crashes);
}

/// Fails the requests of this node that have waited this long. A client without a timeout of its own calls it with each
/// new request, so that a lost one does not wait forever.
pub fn time_out<P: Pattern>(cx: &mut Cx<P>, deadline: Duration) {
    enter(cx, |ledger| ledger.time_out(deadline));
}

/// Declares that requests can take this long by design, so that no shorter wait is overdue.
pub fn allow<P: Pattern>(cx: &mut Cx<P>, latency: Duration) {
    enter(cx, |ledger| ledger.allow(latency));
}

/// Reports how much accepted work is not done. `noun` names one piece, such as `unprocessed message`. A backlog is the
/// sum of its lanes, such as partitions.
pub fn backlog<P: Pattern>(cx: &mut Cx<P>, noun: &'static str, lane: u32, size: u64) {
    let (now, holder) = (cx.at, cx.me);
    enter(cx, |ledger| ledger.backlog_mut(noun).set_held(now, lane, holder, size));
}

/// Reports how much work a lane has accepted in all, where no single node knows the size of a [`backlog`].
pub fn accepted<P: Pattern>(cx: &mut Cx<P>, noun: &'static str, lane: u32, total: u64) {
    let now = cx.at;
    enter(cx, |ledger| ledger.backlog_mut(noun).set_accepted(now, lane, total));
}

/// Reports how much of the [`accepted`] work is done.
pub fn processed<P: Pattern>(cx: &mut Cx<P>, noun: &'static str, lane: u32, total: u64) {
    let now = cx.at;
    enter(cx, |ledger| ledger.backlog_mut(noun).set_processed(now, lane, total));
}

//! Reports to the observer, which counts the harm that a run does to clients, how many queued orders were lost.
//!
//! With `fallback=queued`, the caller stores the orders that it cannot deliver on its disk. An order is certainly lost
//! if that disk is lost before the order's first call. Whether the other orders were executed is unknown, so a count of
//! zero is not reported. The caller notes the two events below in the run's journal, which survives the disk.

use super::CircuitBreaker as Params;
use super::Fallback;
use super::protocol::THE_CALLER;
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::prelude::*;

/// The journal's key for an order that was queued without a call.
pub(super) const QUEUED_UNSENT: Key = Key(b'q');
/// The journal's key for the first call of such an order.
pub(super) const FIRST_SENT: Key = Key(b's');

pub(super) fn give(params: &Params, evidence: &Evidence<Params>, testimony: &mut Testimony) {
    if params.fallback != Fallback::Queued {
        return;
    }
    let [queued, sent] = [QUEUED_UNSENT, FIRST_SENT].map(|key| evidence.journal.effects(key).len());
    let orders = &evidence.cluster.disk(THE_CALLER).deferred.orders;
    let kept = orders.iter().filter(|first_call| first_call.is_none()).count();

    // An order that was neither sent nor kept is lost. Only their count matters, so they get arbitrary numbers.
    let due = collect((sent + kept..queued).map(|number| (QUEUED_UNSENT, number as u32)));
    testimony.count("queued order", Rule::Skipped { due, done: Vec::new() }, &[]).is_loss = true;
}

//! Counts the queued orders that were lost with the caller's disk before their first call. Whether the other orders
//! were executed is unknown, so a count of zero is not reported.

use super::CircuitBreaker as Params;
use super::options::Substitute;
use super::protocol::THE_CALLER;
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony, count_as_loss};
use pattern::prelude::*;

/// The journal's key for an order that was queued without a call.
pub(super) const QUEUED_UNSENT: Key = Key(b'q');
/// The journal's key for the first call of such an order.
pub(super) const FIRST_SENT: Key = Key(b's');

pub(super) fn give(_: &Params, evidence: &Evidence<Params>, testimony: &mut Testimony) {
    if evidence.cluster.options().fallback != Substitute::Queued {
        return;
    }
    let [queued, sent] = [QUEUED_UNSENT, FIRST_SENT].map(|key| evidence.journal.effects(key).len());
    let orders = &evidence.cluster.disk(THE_CALLER).deferred.orders;
    let kept = orders.iter().filter(|first_call| first_call.is_none()).count();
    let due = collect((sent + kept..queued).map(|number| (QUEUED_UNSENT, number as u32)));
    count_as_loss(testimony.count("queued order", Rule::Skipped { due, done: Vec::new() }, &[]));
}

//! What the caller does about an order that the dependency cannot serve.
//!
//! A queued order is kept on disk and sent later through the breaker, one at a time. A call that has timed out may have
//! been executed, so the order keeps the number of its first call as its id, and the dependency executes each id once.

use super::message::Answer;
use super::options::Substitute;
use super::{CircuitBreaker, Context, THE_CALLER};
use common::queue::Queue;
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Sighting, Testimony, count_as_loss, witness};
use pattern::prelude::*;

/// How long the caller waits before it sends a queued order again.
pub(super) const REPLAY_PAUSE: Duration = ms(100);

/// In the journal: an order was queued without a call, and such an order got its first call.
const QUEUED_UNSENT: Key = Key(b'q');
pub(super) const FIRST_SENT: Key = Key(b's');

/// The orders that the caller has promised to process, the oldest first.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Deferred {
    /// The number of the first call for each, if there was one.
    pub(super) orders: Queue<Option<u32>>,
    /// How many have left the queue.
    pub(super) done: u32,
}

impl Deferred {
    /// Shows its length, once it has been used.
    pub(super) fn show(&self, view: &mut NodeView) {
        if self.done > 0 || !self.orders.is_empty() {
            view.field("queued orders", self.orders.len());
        }
    }
}

/// A set of request ids.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Ids(Vec<u64>);

impl Ids {
    pub(super) fn contains(&self, id: u32) -> bool {
        self.0.get(id as usize / 64).is_some_and(|word| word >> (id % 64) & 1 == 1)
    }

    pub(super) fn insert(&mut self, id: u32) {
        let word = id as usize / 64;
        self.0.resize(self.0.len().max(word + 1), 0);
        self.0[word] |= 1 << (id % 64);
    }
}

/// The response to an order whose call has failed, or was not made. `cached` is the time of the last good response.
pub(super) fn fall_back(ctx: &mut Context, call: Option<u32>, cached: Option<Time>) -> Answer {
    let options = ctx.cx.options();
    let has_fallback = match options.fallback {
        Substitute::No | Substitute::Default => return ctx.rules.fallback_response(),
        Substitute::Cached => cached.is_some_and(|at| ctx.cx.monotonic() < at + options.cache_ttl),
        Substitute::Queued => {
            let orders = &mut ctx.disk.deferred.orders;
            let has_room = orders.len() < options.fallback_queue.into();
            if has_room {
                orders.push(call);
                if call.is_none() {
                    witness(ctx.cx, Sighting::Effect(QUEUED_UNSENT, 0));
                }
            }
            has_room
        }
    };
    if has_fallback { Answer::Fallback } else { Answer::Failed }
}

/// Counts the queued orders that went with the caller's disk before their first call. Whether the others were executed
/// is unknown, so a count of zero is not reported.
pub(super) fn testify(evidence: &Evidence<CircuitBreaker>, testimony: &mut Testimony) {
    if evidence.cluster.options().fallback != Substitute::Queued {
        return;
    }
    let [queued, sent] = [QUEUED_UNSENT, FIRST_SENT].map(|key| evidence.journal.effects(key).len());
    let orders = &evidence.cluster.disk(THE_CALLER).deferred.orders;
    let kept = orders.iter().filter(|call| call.is_none()).count();
    let due = collect((sent + kept..queued).map(|number| (QUEUED_UNSENT, number as u32)));
    count_as_loss(testimony.count("queued order", Rule::Skipped { due, done: Vec::new() }, &[]));
}

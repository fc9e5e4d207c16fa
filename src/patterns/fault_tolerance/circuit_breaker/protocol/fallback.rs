//! What the caller does about an order that the dependency cannot serve.
//!
//! A queued order is kept on disk and *replayed* later through the breaker, one at a time. A call that has timed out
//! may have been executed, so the order keeps the number of its first call as its id, and the dependency executes each
//! id once.

use super::caller::{Ending, Job};
use super::*;
use crate::circuit_breaker::testimony::{FIRST_SENT, QUEUED_UNSENT};
use common::queue::Queue;
use pattern::clients::{Sighting, witness};

/// How long the caller waits before it resends a queued order that has failed.
pub(crate) const REPLAY_PAUSE: Duration = ms(100);

/// The fallback queue: the orders that the caller has promised to process.
#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Deferred {
    /// For each order, oldest first, the number of its first call if it has had one.
    pub orders: Queue<Option<u32>>,
    /// How many orders have left the queue.
    pub done: u32,
}

impl Caller {
    /// The response to an order whose call has failed, or was not made.
    pub(super) fn fall_back(&self, call: Option<u32>, cx: &mut Context) -> Answer {
        let params = cx.params();
        let has_fallback = match params.fallback {
            Fallback::No => false,
            Fallback::Default => true,
            Fallback::Cached => {
                self.cached_at.is_some_and(|at| cx.monotonic() < at + params.cache_ttl)
            }
            Fallback::Queued if cx.disk.deferred.orders.len() >= params.fallback_queue.into() => {
                false
            }
            Fallback::Queued => {
                cx.disk.deferred.orders.push(call);
                if call.is_none() {
                    witness(cx, Sighting::Effect(QUEUED_UNSENT, 0));
                }
                true
            }
        };
        if has_fallback { Answer::Fallback } else { Answer::Failed }
    }

    /// Sends the oldest queued order, if a thread is free and the breaker permits it.
    pub(super) fn replay(&mut self, cx: &mut Context) {
        if self.is_replaying || cx.disk.deferred.orders.is_empty() {
            return;
        }
        let free = (0..self.pool.size()).find(|thread| self.pool.is_free(*thread));
        let Some(thread) = free else { return };
        let permit = self.ask_breaker(cx);
        if permit.is_none() && cx.params().breaker {
            return;
        }

        self.is_replaying = true;
        let number = cx.disk.deferred.done;
        let context = SpanContext::default();
        let job = Job { user: cx.me(), number, is_order: true, context, call: None };
        let call = self.begin_call(thread, job, permit, cx);
        if cx.disk.deferred.orders[0].is_none() {
            witness(cx, Sighting::Effect(FIRST_SENT, 0));
        }

        // Without the safeguard each replay has a new key, so the dependency cannot recognise a duplicate.
        let first_call = *cx.disk.deferred.orders[0].get_or_insert(call);
        let key = if cx.params().request_id { first_call } else { call };
        let id = RequestId { key, first_call: Unhashed(first_call) };
        cx.send(THE_DEPENDENCY, Message::Replay(call, id));
    }

    /// An order stays in the queue until the dependency has executed or declined it.
    pub(super) fn end_replay(&mut self, ending: Ending, cx: &mut Context) {
        match ending {
            Ending::Reply | Ending::Declined => {
                cx.disk.deferred.orders.pop();
                cx.disk.deferred.done += 1;
                self.is_replaying = false;
            }
            Ending::Error | Ending::Timeout => cx.set_timer(Timer::Replay, REPLAY_PAUSE),
        }
    }
}

//! Single flight: one caller fills a missing entry, and the others wait for it.
//!
//! A flight ends with the fill. If that fails, or its caller dies or runs out of time, one of the others takes over. That
//! is the one that came last: under a deadline the first has hardly any time left, and would fail in turn.
//!
//! The timeout of the edge is there to detect a cache that does not respond, and waiting for a fill is no sign of that.
//! So a caller whose timeout is shorter than the wait gets regular notices, each of which extends it.

use kernel::ids::NodeId;
use kernel::lists::PushNew;
use kernel::time::{Duration, Time};

use super::{Cache, Pending, Slot};
use crate::runtime::context::Context;
use crate::runtime::message::{Caller, Message};
use crate::runtime::slots::Handle;
use crate::runtime::timers::Timer;

const LONGEST: Duration = crate::model::Cache::LONGEST_FLIGHT;
/// The interval of those notices, and so how much later than its timeout a waiting caller detects a dead cache.
const NOTICE: Duration = Duration::millis(250);

/// A caller has missed an entry, and will not fill it.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Unfilled {
    pub slot: Slot,
    pub request: u32,
}

#[derive(Clone, Debug, Hash)]
pub struct Flight {
    /// The lookup whose caller fills the entry, and until when.
    filler: Pending,
    until: Time,
    waiting: Vec<Handle>,
}

impl Flight {
    fn new(filler: Pending, waiting: Vec<Handle>, now: Time) -> Flight {
        Flight { filler, until: filler.deadline.min(now + LONGEST), waiting }
    }

    pub fn is_open(&self, now: Time) -> bool {
        now < self.until
    }
}

impl Cache {
    /// Lets a lookup that has missed wait, if another caller is filling its entry. Returns whether it waits.
    pub(super) fn joins_flight(&mut self, slot: Slot, handle: Handle, cx: &mut Context) -> bool {
        let now = cx.now;
        if self.flights.get(&slot).is_some_and(|flight| !flight.is_open(now)) {
            self.hand_over(slot, Some(handle), cx);
        }

        let Some(&lookup) = self.requests.get(handle) else { return false };
        if lookup.expiry <= now || lookup.since + LONGEST <= now {
            return false;
        }
        let flight =
            self.flights.entry(slot).or_insert_with(|| Flight::new(lookup, Vec::new(), now));
        // The filler repeats its lookup if the miss was lost.
        let filler = flight.filler.caller;
        if (filler.node, filler.call) == (lookup.caller.node, lookup.caller.call) {
            return false;
        }

        flight.waiting.push_new(handle);
        let mut wait = flight.until.min(lookup.since + LONGEST).since(now);
        if lookup.timeout < LONGEST {
            wait = wait.min(NOTICE);
            let Caller { node, call, attempt } = lookup.caller;
            cx.send(node, Message::Filling { call, attempt, within: wait });
            if let Some(lookup) = self.requests.get_mut(handle) {
                lookup.expiry = lookup.deadline.min(now + wait + lookup.timeout);
            }
        }
        cx.add_timer(Timer::Work(handle), wait);
        true
    }

    /// Those that wait for an entry look it up again.
    pub(super) fn end_flight(&mut self, slot: Slot, cx: &mut Context) {
        let waiting = self.flights.remove(&slot).into_iter().flat_map(|flight| flight.waiting);
        for handle in waiting.filter(|handle| self.requests.get(*handle).is_some()) {
            cx.set_timer(Timer::Work(handle), Duration::ZERO);
        }
    }

    pub(super) fn on_unfilled(&mut self, from: NodeId, fill: Unfilled, cx: &mut Context) {
        let Some(Flight { filler, .. }) = self.flights.get(&fill.slot) else { return };
        if (filler.caller.node, filler.request) == (from, fill.request) {
            self.hand_over(fill.slot, None, cx);
        }
    }

    /// The process of a caller has died.
    pub(super) fn on_disconnected(&mut self, node: NodeId, cx: &mut Context) {
        let waiting = self.requests.iter().filter(|(_, lookup)| lookup.caller.node == node);
        for handle in waiting.map(|(handle, _)| handle).collect::<Vec<_>>() {
            self.requests.get_mut(handle).into_iter().for_each(|lookup| lookup.expiry = cx.now);
        }

        let orphans = self.flights.iter().filter(|(_, flight)| flight.filler.caller.node == node);
        for slot in orphans.map(|(slot, _)| *slot).collect::<Vec<_>>() {
            self.hand_over(slot, None, cx);
        }
    }

    /// Finds another filler among those that wait, and dismisses those that have given up. `current` is being served.
    fn hand_over(&mut self, slot: Slot, current: Option<Handle>, cx: &mut Context) {
        let Some(Flight { mut waiting, .. }) = self.flights.remove(&slot) else { return };
        waiting.retain(|handle| self.requests.get(*handle).is_some());
        let has_given_up = |handle: &mut Handle| {
            self.requests.get(*handle).is_some_and(|lookup| lookup.expiry <= cx.now)
        };
        let dismissed: Vec<_> = waiting.extract_if(.., has_given_up).collect();

        let heir = waiting.pop();
        if let Some(filler) = heir.and_then(|handle| self.requests.get(handle)) {
            self.flights.insert(slot, Flight::new(*filler, waiting, cx.now));
        }
        for handle in dismissed.into_iter().chain(heir).filter(|handle| Some(*handle) != current) {
            cx.set_timer(Timer::Work(handle), Duration::ZERO);
        }
    }
}

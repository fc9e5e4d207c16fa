//! Messages that a cut has lost, and that their transport sends again, as TCP does on Linux.
//!
//! The sender tries 0.2 s, 0.4 s, 0.8 s and so on after the first sending: a tail loss probe, and then a retransmission
//! timeout that starts at 200 ms and doubles. Attempts into the cut change nothing, so they are not simulated: only when the
//! link is whole again is the next attempt scheduled. A message that is sent 1 s into a cut of 5 s thus leaves again
//! after 6.4 s. [`Protocol::retransmits`](crate::protocol::Protocol::retransmits) says which messages are kept, and for how long.

use std::collections::VecDeque;

use crate::flights::{Flights, InFlight};
use crate::host::Status;
use crate::ids::{MessageId, NodeId};
use crate::messages::Launch;
use crate::queue::Owner;
use crate::time::{Duration, Time};
use crate::world::{Env, World};

/// `TCP_RTO_MIN` in Linux's include/net/tcp.h.
const SHORTEST_WAIT: Duration = Duration::millis(200);
/// `TCP_RTO_MAX`, in the same file.
const LONGEST_WAIT: Duration = Duration::secs(120);
/// When Linux gives up with the default `tcp_retries2` of 15, according to its documentation of the IP sysctls.
const GIVES_UP_AFTER: Duration = Duration::millis(924_600);

#[derive(Clone, Default)]
pub(crate) struct Retransmissions {
    /// The lost messages whose links are still cut, each with the time at which its sender gives up.
    cut_off: VecDeque<(InFlight, Time)>,
    /// Those whose next attempt is in the event queue.
    pub(crate) scheduled: Flights,
}

/// The first attempt that is not before `now`.
fn next_attempt(sent: Time, now: Time) -> Time {
    let mut attempt = sent + SHORTEST_WAIT;
    while attempt < now {
        attempt += attempt.since(sent).min(LONGEST_WAIT);
    }
    attempt
}

impl World {
    /// Keeps a message that a cut has lost if its sender tries again, and else deletes it.
    pub(crate) fn keep_for_retransmission(&mut self, env: &mut Env, message: InFlight) {
        let now = self.now;
        let cut_off = &mut self.retransmissions.cut_off;
        while let Some((old, _)) = cut_off.pop_front_if(|(_, given_up)| *given_up < now) {
            env.protocol.discard(old.parcel);
        }

        let MessageId { from, to, .. } = message.flight.id;
        match env.protocol.retransmits(from, to, message.parcel) {
            Some(timeout) if self.hosts[from.index()].status != Status::Down => {
                cut_off.push_back((message, message.flight.sent + timeout.min(GIVES_UP_AFTER)));
            }
            _ => env.protocol.discard(message.parcel),
        }
    }

    /// Schedules the next attempts of the kept messages whose links are whole again.
    pub(crate) fn schedule_retransmissions(&mut self, env: &mut Env) {
        for (message, given_up) in std::mem::take(&mut self.retransmissions.cut_off) {
            let flight = message.flight;
            let attempt = next_attempt(flight.sent, self.now);
            if attempt >= given_up || message.copies == u8::MAX {
                env.protocol.discard(message.parcel);
            } else if self.cuts.blocks(flight.id.from, flight.id.to) {
                self.retransmissions.cut_off.push_back((message, given_up));
            } else {
                let ticket = self.draw();
                let slot = self.retransmissions.scheduled.launch(InFlight { ticket, ..message });
                self.queue.push(attempt, ticket, Owner::Retransmission(slot));
            }
        }
    }

    /// Makes a scheduled attempt, unless the link has been cut again.
    #[cold]
    pub(crate) fn retransmit(&mut self, env: &mut Env, slot: u32) {
        let Some(message) = self.retransmissions.scheduled.land(slot) else { return };
        let InFlight { flight, copies, parcel, .. } = message;
        if self.cuts.blocks(flight.id.from, flight.id.to) {
            return self.keep_for_retransmission(env, message);
        }

        let copy = copies + 1;
        let id = MessageId { copy, ..flight.id };
        let due = self.now + flight.due.since(flight.since);
        let launch = Launch { id, kind: flight.kind, due, lost: false, copies: copy, parcel };
        let slot = self.launch_again(env, flight.record, launch);

        // If the copy is lost as well, its back-off and its timeout still count from the first sending.
        if let Some(launched) = self.flights.get_mut(slot) {
            launched.flight.sent = flight.sent;
        }
    }

    /// A machine that crashes loses its connections.
    pub(crate) fn forget_retransmissions(&mut self, env: &mut Env, node: NodeId) {
        let Retransmissions { cut_off, scheduled } = &mut self.retransmissions;
        let mut survives = |message: &InFlight| {
            let is_lost = message.flight.id.from == node || message.flight.id.to == node;
            if is_lost {
                env.protocol.discard(message.parcel);
            }
            !is_lost
        };
        cut_off.retain(|(message, _)| survives(message));
        let lost = scheduled.iter().filter(|(_, message)| !survives(message));
        for slot in Vec::from_iter(lost.map(|(slot, _)| slot)) {
            scheduled.land(slot);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_waits_between_attempts_double_up_to_two_minutes() {
        let after = |millis: u64| next_attempt(Time::ZERO, Time(millis * 1_000)).0 / 1_000;
        assert_eq!([0, 200, 201, 1_000, 4_000].map(after), [200, 200, 400, 1_600, 6_400]);
        assert_eq!([200_000, 214_000, 325_000].map(after), [204_800, 324_800, 444_800]);
    }
}

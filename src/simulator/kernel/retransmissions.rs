//! Messages that a cut has lost, and that their transport sends again, as TCP does.
//!
//! The sender tries after 200 ms, and then doubles each wait. Attempts into the cut change nothing, so they are not
//! simulated: when the link is whole again, a copy leaves that arrives with the next attempt. A message that is sent
//! 1 s into a cut of 5 s thus arrives after 6.2 s. [`Protocol::retransmits`](crate::protocol::Protocol::retransmits) says
//! which messages are kept, and for how long.

use std::collections::VecDeque;

use crate::flights::InFlight;
use crate::ids::{MessageId, NodeId};
use crate::messages::Launch;
use crate::time::{Duration, Time};
use crate::world::{Env, World};

/// The least retransmission timeout of Linux.
const FIRST_WAIT: Duration = Duration::millis(200);

/// The lost messages, oldest first, each with the time at which its sender gives up.
#[derive(Clone, Default)]
pub(crate) struct Retransmissions(VecDeque<(InFlight, Time)>);

/// The first attempt that is not before `now`.
fn next_attempt(sent: Time, now: Time) -> Time {
    let (mut attempt, mut wait) = (sent + FIRST_WAIT, FIRST_WAIT);
    while attempt < now {
        wait = wait * 2;
        attempt += wait;
    }
    attempt
}

impl World {
    /// Keeps a message that a cut has lost if its sender tries again, and else deletes it.
    pub(crate) fn keep_for_retransmission(&mut self, env: &mut Env, message: InFlight) {
        let (now, waiting) = (self.now, &mut self.retransmissions.0);
        while let Some((old, _)) = waiting.pop_front_if(|(_, given_up)| *given_up < now) {
            env.protocol.discard(old.parcel);
        }

        let MessageId { from, to, .. } = message.flight.id;
        match env.protocol.retransmits(from, to, message.parcel) {
            Some(patience) => waiting.push_back((message, message.flight.sent + patience)),
            None => env.protocol.discard(message.parcel),
        }
    }

    /// Sends the kept messages whose links are whole again.
    pub(crate) fn retransmit(&mut self, env: &mut Env) {
        for (message, given_up) in std::mem::take(&mut self.retransmissions.0) {
            let InFlight { flight, copies, parcel, .. } = message;
            let attempt = next_attempt(flight.sent, self.now);
            let copy = copies.checked_add(1).filter(|_| attempt < given_up);
            match copy {
                None => env.protocol.discard(parcel),
                Some(_) if self.cuts.blocks(flight.id.from, flight.id.to) => {
                    self.retransmissions.0.push_back((message, given_up));
                }
                Some(copy) => {
                    let id = MessageId { copy, ..flight.id };
                    let due = attempt + flight.due.since(flight.sent);
                    let launch =
                        Launch { id, kind: flight.kind, due, lost: false, copies: copy, parcel };
                    self.launch_again(env, flight.record, launch);
                }
            }
        }
    }

    /// A machine that crashes loses its connections.
    pub(crate) fn forget_retransmissions(&mut self, env: &mut Env, node: NodeId) {
        self.retransmissions.0.retain(|(message, _)| {
            let is_lost = message.flight.id.from == node || message.flight.id.to == node;
            if is_lost {
                env.protocol.discard(message.parcel);
            }
            !is_lost
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_waits_between_attempts_double() {
        let after = |millis: u64| next_attempt(Time::ZERO, Time(millis * 1_000)).0 / 1_000;
        assert_eq!([0, 200, 201, 1_000, 4_000].map(after), [200, 200, 600, 1_400, 6_200]);
    }
}

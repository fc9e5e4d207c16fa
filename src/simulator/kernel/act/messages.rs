//! Actions on messages in flight: dropping, delaying, duplicating and delivering them.

use crate::action::Order;
use crate::flights::InFlight;
use crate::ids::{MessageId, RecordId};
use crate::messages::Launch;
use crate::order::by_key;
use crate::record::Loss;
use crate::time::{Duration, Time};
use crate::world::{Env, World};

const GONE: &str = "has no such message in flight";

impl World {
    pub(crate) fn drop_message(&mut self, env: &mut Env, acted: RecordId, id: MessageId) {
        let Some((slot, _)) = self.flights.find(id) else {
            return self.miss(&mut env.scribe, id.from, acted, GONE);
        };
        self.clogs.forget(slot);
        if let Some(flight) = self.flights.land(slot) {
            self.lose(env, flight, Loss::Dropped);
        }
    }

    pub(crate) fn delay_message(
        &mut self,
        env: &mut Env,
        acted: RecordId,
        id: MessageId,
        span: Duration,
    ) {
        let Some((slot, InFlight { flight, .. })) = self.flights.find(id) else {
            return self.miss(&mut env.scribe, id.from, acted, GONE);
        };
        // A held message has already arrived, and arrives again later.
        let (sent, due) = (flight.record, flight.due.max(self.now) + span);
        self.put_off(slot, due);
        if self.links.order(id.from, id.to) == Order::Fifo {
            self.put_off_followers(id, sent, due);
        }
    }

    /// On a link that keeps the order, delays the messages that were sent after this one.
    fn put_off_followers(&mut self, id: MessageId, sent: RecordId, due: Time) {
        let same_link = |it: MessageId| (it.from, it.to) == (id.from, id.to);
        let mut followers: Vec<(RecordId, u32, Time)> = (self.flights.iter())
            .map(|(slot, it)| (slot, &it.flight))
            .filter(|(_, flight)| same_link(flight.id) && flight.record > sent)
            .map(|(slot, flight)| (flight.record, slot, flight.due))
            .collect();
        by_key(&mut followers, |(record, ..)| u64::from(record.0));
        let mut last = due;
        for (_, slot, due) in followers {
            if due <= last {
                last += Duration(1);
                self.put_off(slot, last);
            } else {
                last = due;
            }
        }
        self.links.line_up(id.from, id.to, last);
    }

    /// Changes the arrival time of a message.
    fn put_off(&mut self, slot: u32, due: Time) {
        let Some(InFlight { flight, .. }) = self.flights.get_mut(slot) else { return };
        if flight.held {
            flight.held = false;
            self.clogs.forget(slot);
        }
        flight.done = flight.progress(self.now);
        flight.since = self.now;
        flight.due = due;
        let half_way = flight.half_way();
        flight.doom = flight.doom.map(|(_, reason)| (half_way, reason));
        self.reticket(slot);
    }

    pub(crate) fn duplicate_message(&mut self, env: &mut Env, acted: RecordId, id: MessageId) {
        let Some((_, InFlight { flight, parcel, .. })) = self.flights.find(id) else {
            return self.miss(&mut env.scribe, id.from, acted, GONE);
        };
        let Some(copy) = self.flights.copy(id) else {
            return self.miss(
                &mut env.scribe,
                id.from,
                acted,
                "has duplicated that message too often",
            );
        };
        let due = self.links.line_up(id.from, id.to, self.now + flight.due.since(flight.sent));
        let id = MessageId { copy, ..id };
        let launch = Launch { id, kind: flight.kind, due, lost: false, copies: copy, parcel };
        self.launch_copy(env, acted, launch);
    }

    pub(crate) fn deliver_message(&mut self, env: &mut Env, acted: RecordId, id: MessageId) {
        let Some((slot, InFlight { flight, .. })) = self.flights.find(id) else {
            return self.miss(&mut env.scribe, id.from, acted, GONE);
        };
        let sent = flight.record;
        let earlier = self.flights.iter().map(|(_, it)| it.flight).any(|it| {
            (it.id.from, it.id.to) == (id.from, id.to) && it.record < sent && it.doom.is_none()
        });
        if earlier && self.links.order(id.from, id.to) == Order::Fifo {
            return self.miss(&mut env.scribe, id.from, acted, AHEAD);
        }
        self.clogs.forget(slot);
        if let Some(it) = self.flights.get_mut(slot) {
            it.flight.doom = None;
        }
        self.arrive(env, slot);
    }
}

const AHEAD: &str = "has an earlier message on that link, which is FIFO";

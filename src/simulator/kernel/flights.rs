//! The messages in flight: where each is, when it arrives, and whether it will be lost.

use slab::Slab;

use crate::action::Ppm;
use crate::ids::{MessageId, RecordId};
use crate::protocol::MessageHandle;
use crate::queue::Rank;
use crate::record::Loss;
use crate::time::{Duration, Time};

/// A message in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Flight {
    /// Its link, and its number there.
    pub id: MessageId,
    /// The index of its kind.
    pub kind: u8,
    /// The record of its sending.
    pub record: RecordId,
    /// When it was sent. A retransmission has the time of the original.
    pub sent: Time,
    /// When it was sent, or when its arrival time last changed.
    pub since: Time,
    /// The share of the path that it had covered at `since`. From there it moves evenly until
    /// `due`.
    pub done: Ppm,
    /// When it arrives, or would arrive if it was not lost.
    pub due: Time,
    /// When and why it will be lost, according to the current cuts.
    pub doom: Option<(Time, Loss)>,
    /// Whether it has arrived and is held, because its sender or receiver is clogged.
    pub held: bool,
}

/// All messages in flight, in reusable slots.
#[derive(Clone, Debug, Default)]
pub struct Flights(Slab<InFlight>);

/// A message in flight.
#[derive(Clone, Copy, Debug)]
pub struct InFlight {
    /// The data that frames show.
    pub flight: Flight,
    /// The number of its last copy. All copies in flight have the same value.
    pub copies: u8,
    /// The rank of its entry in the event queue.
    pub ticket: Rank,
    /// The index of its content in the pattern's instance.
    pub parcel: MessageHandle,
}

impl Flight {
    /// When it is half-way, which is where it is lost if the link is cut.
    #[cold]
    pub fn half_way(&self) -> Time {
        let left = Ppm::ONE.0 - self.done.0;
        let to_half = (Ppm::ONE.0 / 2).saturating_sub(self.done.0);
        let leg = self.due.since(self.since).0;
        self.since + Duration(leg.saturating_mul(to_half.into()) / u64::from(left.max(1)))
    }

    /// The share of the path that it has covered.
    pub fn progress(&self, now: Time) -> Ppm {
        let leg = self.due.since(self.since).0.max(1);
        let gone = now.since(self.since).0.min(leg);
        let left = u64::from(Ppm::ONE.0 - self.done.0);
        Ppm(self.done.0 + (left.saturating_mul(gone) / leg) as u32)
    }

    /// When it will be lost or arrive.
    #[inline]
    pub fn end(&self) -> Time {
        self.doom.map_or(self.due, |(at, _)| at)
    }
}

impl Flights {
    /// Adds a message and returns its slot.
    #[inline]
    pub fn launch(&mut self, flight: InFlight) -> u32 {
        self.0.insert(flight) as u32
    }

    /// Removes a message from its slot.
    #[inline]
    pub fn land(&mut self, slot: u32) -> Option<InFlight> {
        self.0.try_remove(slot as usize)
    }

    /// The message in a slot.
    #[inline]
    pub fn get(&self, slot: u32) -> Option<&InFlight> {
        self.0.get(slot as usize)
    }

    /// The message in a slot, to be changed.
    #[inline]
    pub fn get_mut(&mut self, slot: u32) -> Option<&mut InFlight> {
        self.0.get_mut(slot as usize)
    }

    /// Whether the queue entry with this rank is still valid for the message in a slot.
    #[inline]
    pub fn holds(&self, slot: u32, event: Rank) -> bool {
        self.get(slot).is_some_and(|flight| flight.ticket == event)
    }

    /// All messages in flight with their slots, in the order of the slots.
    pub fn iter(&self) -> impl Iterator<Item = (u32, &InFlight)> {
        self.0.iter().map(|(slot, flight)| (slot as u32, flight))
    }

    /// Counts a new copy of a message and returns its number; `None` if the maximum is reached.
    pub fn copy(&mut self, id: MessageId) -> Option<u8> {
        let same = |flight: &InFlight| {
            let of = flight.flight.id;
            (of.from, of.to, of.nth) == (id.from, id.to, id.nth)
        };
        let copies = self.iter().filter(|(_, it)| same(it)).map(|(_, it)| it.copies).max()?;
        let number = copies.checked_add(1)?;
        for (_, flight) in self.0.iter_mut().filter(|(_, flight)| same(flight)) {
            flight.copies = number;
        }
        Some(number)
    }

    /// A message with its slot.
    pub fn find(&self, id: MessageId) -> Option<(u32, InFlight)> {
        self.iter().find(|(_, it)| it.flight.id == id).map(|(slot, it)| (slot, *it))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{NodeId, RecordId};

    fn flight(due: u64) -> Flight {
        Flight {
            id: MessageId { from: NodeId(0), to: NodeId(1), nth: 1, copy: 0 },
            kind: 0,
            record: RecordId(0),
            sent: Time(100),
            since: Time(100),
            done: Ppm(0),
            due: Time(due),
            doom: None,
            held: false,
        }
    }

    #[test]
    fn a_message_is_half_way_at_half_its_time() {
        let message = flight(300);
        assert_eq!(message.half_way(), Time(200));
        assert_eq!(message.progress(Time(150)), Ppm(250_000));
        assert_eq!(message.progress(Time(900)), Ppm::ONE);
    }

    #[test]
    fn a_delayed_message_goes_on_from_where_it_was() {
        let mut message = flight(300);
        message.done = message.progress(Time(150));
        message.since = Time(150);
        message.due = Time(450);
        assert_eq!(message.progress(Time(150)), Ppm(250_000));
        assert_eq!(message.half_way(), Time(250));
    }

    #[test]
    fn slots_are_used_again() {
        let mut flights = Flights::default();
        let launched = InFlight { flight: flight(300), copies: 0, ticket: 1, parcel: 0 };
        let first = flights.launch(launched);
        assert!(flights.land(first).is_some() && flights.land(first).is_none());
        assert_eq!(flights.launch(launched), first);
        assert!(flights.holds(first, 1) && !flights.holds(first, 2));
    }
}

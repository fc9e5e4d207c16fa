//! A consumer group of a queue. Each event goes to whichever consumer asks first, or is pushed to the next in turn. It
//! stays invisible to the others until it is acknowledged, its consumer is gone, or its visibility timeout expires.
//!
//! A queue such as standard SQS also duplicates and reorders events by itself. Their offsets decide which, so every
//! run has some, whatever its seed.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use kernel::action::Ppm;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::statistics::mechanisms::MessageState;

use super::push::Connections;
use super::reader::Reader;
use super::topics::{Move, Stored};
use super::{Acknowledgement, News, POLL, Poll, Receipt};
use crate::model::{Commit, EdgeId, Overflow, Redelivery};
use crate::runtime::failure::Reason;
use crate::runtime::message::Event;
use crate::runtime::timers::Timer;

/// An event that fails faster than this is not requeued immediately, or the clock would hardly advance.
const SHORTEST_DELIVERY: Duration = Duration::micros(500);
/// By how much the end of a connection may overtake the last poll over it.
const LINGER: Duration = Duration::millis(250);
/// How long a reordered event is held back. A second or more would break the usual deadlines of promises.
const HOLD: Duration = Duration::millis(500);
/// The fractional part of the golden ratio, in millionths.
const GOLDEN: u64 = 618_033;

/// The events that a group has got and not acknowledged, by offset.
pub type Taken = BTreeMap<u32, Pending>;

#[derive(Clone, Copy, Debug, Hash)]
pub struct Pending {
    pub stored: Stored,
    deliveries: u16,
    /// The edge of its last delivery.
    edge: EdgeId,
    /// Who has it, unless that delivery has failed.
    holder: Option<Holder>,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Holder {
    node: NodeId,
    serial: u32,
    since: Time,
}

impl Pending {
    pub fn new(stored: Stored, edge: EdgeId) -> Pending {
        Pending { stored, deliveries: 0, edge, holder: None }
    }

    pub fn is_held(&self) -> bool {
        self.holder.is_some()
    }
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Group {
    /// The polls that wait for an event, each with the time at which it is forgotten.
    polls: VecDeque<(NodeId, Poll, Time)>,
    connections: Connections,
    /// Until when the polls of a consumer are taken for those of its ended process.
    closed: BTreeMap<NodeId, Time>,
    /// The taken events that can be delivered again.
    visible: BTreeSet<u32>,
    /// The duplicates that are not delivered yet, with their offsets. Each can commit its event, but does not hold it.
    copies: VecDeque<(u32, Event)>,
}

impl Group {
    pub fn new(taken: &Taken) -> Group {
        Group { visible: taken.keys().copied().collect(), ..Group::default() }
    }

    pub(super) fn on(&mut self, news: News, reader: &mut Reader) {
        match news {
            News::Poll(from, poll) => self.on_poll(from, poll, reader),
            News::Acknowledged(acknowledgement) => self.on_acknowledged(acknowledgement, reader),
            News::Disconnected(node) => {
                self.closed.insert(node, reader.cx.now + LINGER);
                self.disconnect(node, Reason::Reset, reader);
            }
            News::Expired(offset) => match reader.taken().get(&offset) {
                Some(Pending { holder: Some(_), .. }) => self.fail(offset, Reason::Timeout, reader),
                Some(_) => _ = self.visible.insert(offset),
                None => {}
            },
            News::Published(_) | News::Rebalance | News::Rewind => {}
        }
        self.serve_polls(reader);
        self.push(reader);
        self.drop_excess(reader);
    }

    fn on_poll(&mut self, from: NodeId, poll: Poll, reader: &mut Reader) {
        let now = reader.cx.now;
        if self.closed.get(&from).is_some_and(|until| now < *until) {
            return;
        }

        if reader.declared.pushes {
            for receipt in self.connections.on_heartbeat(from, &poll, now) {
                self.give_back(receipt, Reason::Reset, reader);
            }
            while let Some(node) = self.connections.silent(reader.declared.session_timeout, now) {
                self.disconnect(node, Reason::Timeout, reader);
            }
        } else {
            let until = now + POLL + POLL;
            match self.polls.iter_mut().find(|(node, ..)| *node == from) {
                Some(known) => *known = (from, poll, until),
                None => self.polls.push_back((from, poll, until)),
            }
        }
    }

    /// A consumer is gone.
    fn disconnect(&mut self, node: NodeId, reason: Reason, reader: &mut Reader) {
        self.polls.retain(|(known, ..)| *known != node);
        self.connections.close(node);

        let held = reader.taken().iter().filter_map(|(offset, pending)| {
            let holder = pending.holder.filter(|holder| holder.node == node)?;
            Some(Receipt { slot: *offset, serial: holder.serial })
        });
        for receipt in held.collect::<Vec<_>>() {
            self.give_back(receipt, reason, reader);
        }
    }

    /// A success counts also after the visibility timeout.
    fn on_acknowledged(
        &mut self,
        Acknowledgement { receipt, failure, .. }: Acknowledgement,
        reader: &mut Reader,
    ) {
        self.connections.on_acknowledged(receipt);
        match failure {
            None => self.remove(receipt.slot, None, reader),
            Some(reason) => self.give_back(receipt, reason, reader),
        }
    }

    /// A delivery has failed before its visibility timeout.
    fn give_back(&mut self, receipt: Receipt, reason: Reason, reader: &mut Reader) {
        let holder = reader.taken().get(&receipt.slot).and_then(|pending| pending.holder);
        let is_current = holder.is_some_and(|holder| holder.serial == receipt.serial);
        if is_current && reader.declared.redelivery == Redelivery::Backoff {
            self.fail(receipt.slot, reason, reader);
        }
    }

    fn fail(&mut self, offset: u32, reason: Reason, reader: &mut Reader) {
        let Some(pending) = reader.taken().get_mut(&offset) else { return };
        let Some(holder) = pending.holder.take() else { return };
        let Pending { edge, deliveries, .. } = *pending;
        // A consumer can report a failure from before the broker's restart, which has made the event visible.
        self.visible.remove(&offset);
        let Some(wait) = reader.back_off(edge, deliveries) else {
            return self.remove(offset, Some(reason), reader);
        };

        let is_requeued = reader.declared.pushes
            && reader.cx.policy(edge).retries_immediately()
            && reader.cx.now.since(holder.since) >= SHORTEST_DELIVERY;
        let timer = Timer::Redelivery(reader.id, offset);
        if is_requeued || reader.declared.redelivery == Redelivery::Timeout {
            reader.cx.cancel_timer(timer);
            self.visible.insert(offset);
        } else {
            reader.cx.set_timer(timer, wait);
        }
    }

    fn remove(&mut self, offset: u32, error: Option<Reason>, reader: &mut Reader) {
        let Some(&Pending { stored, edge, .. }) = reader.taken().get(&offset) else { return };
        self.visible.remove(&offset);
        reader.cx.cancel_timer(Timer::Redelivery(reader.id, offset));
        reader.count(&stored, edge, error);
        reader.record(Move::Remove { offset, is_dead: error.is_some() });
    }

    /// Gives up the oldest events that wait for their first delivery, while there are too many.
    fn drop_excess(&mut self, reader: &mut Reader) {
        let Some((most, Overflow::DropHead)) = reader.declared.max_length else { return };
        while reader.unread(0).len() > most as usize
            && let Some(offset) = reader.take_next(reader.subscription.edges[0])
        {
            self.remove(offset, Some(Reason::QueueFull), reader);
            reader.note_setback(MessageState::Published, MessageState::DeadLettered);
        }
    }

    /// Responds to the polls in order, while there are events.
    fn serve_polls(&mut self, reader: &mut Reader) {
        while let Some(&(to, Poll { edge, room, .. }, until)) = self.polls.front() {
            let room = if until > reader.cx.now { room } else { 0 };
            let batches: Vec<_> = (0..room).map_while(|_| self.take(to, edge, reader)).collect();
            if batches.is_empty() && room > 0 {
                return;
            }
            self.polls.pop_front();
            if room > 0 {
                reader.deliver(to, batches, true, None);
            }
        }
    }

    /// What a consumer gets at one time is one message, and so stays in order.
    fn push(&mut self, reader: &mut Reader) {
        let mut deliveries: BTreeMap<NodeId, Vec<_>> = BTreeMap::new();
        while let Some((to, edge)) = self.connections.next_with_room()
            && let Some((receipt, events)) = self.take(to, edge, reader)
        {
            self.connections.on_delivered(to, receipt);
            deliveries.entry(to).or_default().push((receipt, events));
        }
        deliveries.into_iter().for_each(|(to, batches)| reader.deliver(to, batches, false, None));
    }

    /// The next event for a consumer: a duplicate, one that is delivered again, or else a new one.
    fn take(
        &mut self,
        node: NodeId,
        edge: EdgeId,
        reader: &mut Reader,
    ) -> Option<(Receipt, Vec<Event>)> {
        if let Some((offset, event)) = self.copies.pop_front() {
            reader.cx.count_attempts(edge, node, 1);
            return Some((reader.receipt(offset), vec![event]));
        }

        let offset = self.visible.pop_first().or_else(|| take_new(edge, reader))?;
        let receipt = reader.receipt(offset);
        let holder = Some(Holder { node, serial: receipt.serial, since: reader.cx.now });
        let pending = reader.taken().get_mut(&offset)?;
        let deliveries = pending.deliveries.saturating_add(1);
        *pending = Pending { deliveries, edge, holder, ..*pending };
        let event = pending.stored.event;
        if deliveries == 1 && is_among(reader.declared.duplicates, offset) {
            self.copies.push_back((offset, event));
        }

        reader.cx.count_attempts(edge, node, 1);
        let timeout = reader.cx.policy(edge).timeout;
        match reader.subscription.commit {
            Commit::Before => self.remove(offset, None, reader),
            Commit::After => reader.cx.add_timer(Timer::Redelivery(reader.id, offset), timeout),
        }
        Some((receipt, vec![event]))
    }
}

/// Takes the next new event that is not held back, and returns its offset.
fn take_new(edge: EdgeId, reader: &mut Reader) -> Option<u32> {
    loop {
        let offset = reader.take_next(edge)?;
        if !is_among(reader.declared.reorders, offset) {
            return Some(offset);
        }
        reader.cx.add_timer(Timer::Redelivery(reader.id, offset), HOLD);
    }
}

/// Whether an event is among a share of all, which includes the first. Multiples of the golden ratio spread the share
/// evenly, and without a short period that could match that of a load.
fn is_among(share: Ppm, offset: u32) -> bool {
    u64::from(offset) * GOLDEN % u64::from(Ppm::ONE.0) < u64::from(share.0)
}

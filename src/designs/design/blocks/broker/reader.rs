//! What the consumer groups of queues and logs share: their part of the disk, their meters, and deliveries.

use common::unhashed::Unhashed;
use kernel::ids::NodeId;
use kernel::time::Duration;
use pattern::statistics::mechanisms::MessageState;
use pattern::telemetry::Effect;

use super::cluster::Role;
use super::queue::Taken;
use super::topics::{Change, Move, Stored, Topics};
use super::{Delivery, Receipt};
use crate::model::{self, EdgeId};
use crate::runtime::context::{Context, MIN_DELAY};
use crate::runtime::failure::Reason;
use crate::runtime::message::{Event, Message};
use crate::runtime::meter::{Meter, Transition};
use crate::runtime::observation::{EventKey, Stage};

/// A consumer group while its broker handles an event.
pub struct Reader<'a, 'b, 'w> {
    pub id: u16,
    pub declared: &'a model::Broker,
    pub subscription: &'a model::Subscription,
    pub disk: &'a mut Topics,
    pub role: &'a mut Role,
    /// The events that it gives up.
    pub dead: Vec<Event>,
    pub cx: &'a mut Context<'b, 'w>,
}

impl Reader<'_, '_, '_> {
    pub fn unread(&self, partition: u16) -> &[Stored] {
        self.disk.unread(self.subscription, partition)
    }

    /// The offset of the first of these.
    pub fn offset(&self, partition: u16) -> u32 {
        self.disk.offset(self.subscription, partition)
    }

    pub fn taken(&mut self) -> &mut Taken {
        &mut self.disk.groups[usize::from(self.id)].taken
    }

    /// Takes the next event of a queue for the consumers at the end of an edge, and returns its offset.
    pub fn take_next(&mut self, edge: EdgeId) -> Option<u32> {
        let topic = &mut self.disk.topics[self.subscription.topic];
        let offset = self.disk.groups[usize::from(self.id)].take_next(topic, self.subscription)?;
        self.meter(edge).requests += 1;
        Some(offset)
    }

    pub fn record(&mut self, step: Move) {
        self.role.append(Change::Moved(self.id, step), self.disk, self.declared);
    }

    pub fn meter(&mut self, edge: EdgeId) -> &mut Meter {
        &mut self.cx.meters.edges[self.cx.model.edge(edge).slot]
    }

    /// Counts an event that was processed, or is given up for this reason.
    pub fn count(&mut self, stored: &Stored, edge: EdgeId, error: Option<Reason>) {
        let now = self.cx.now;
        self.meter(edge).end(stored.published, now, error);
        self.cx.trace_effect(stored.event.origin.request, None, || Effect::Committed {
            consumer: self.cx.model.edge(edge).to,
            error: error.map(|reason| reason.word()),
        });
        self.dead.extend(error.map(|_| stored.event));

        // Otherwise its consumer has said that it is done.
        if error.is_some() || self.subscription.commit == model::Commit::Before {
            let key = EventKey::of(self.cx.block_id(), self.id, &stored.event);
            self.cx.advance_event(key, error.map_or(Stage::HandedOver, |_| Stage::Done));
        }
    }

    /// The back-off after so many failed deliveries of an event; none if it is given up. Without a number of retries,
    /// it never is.
    pub fn back_off(&mut self, edge: EdgeId, failures: u16) -> Option<Duration> {
        let policy = self.cx.policy(edge);
        let is_retried = policy.retries == 0 || failures <= policy.retries;
        let next = if is_retried { MessageState::Published } else { MessageState::DeadLettered };
        self.note_setback(MessageState::Delivered, next);
        is_retried.then(|| {
            policy.backoff.wait(failures, policy.backoff.base, self.cx.rng()).max(MIN_DELAY)
        })
    }

    pub fn note_setback(&mut self, from: MessageState, to: MessageState) {
        self.cx.meters.setback = Some(Transition::new(from as u8, to as u8, self.cx.now));
    }

    /// A receipt whose serial number no other node of the broker uses.
    pub fn receipt(&mut self, slot: u32) -> Receipt {
        let serial = self.cx.next_serial().wrapping_mul(self.declared.replicas.into());
        Receipt { slot, serial: serial.wrapping_add(self.cx.index().into()) }
    }

    pub fn deliver(
        &mut self,
        to: NodeId,
        batches: Vec<(Receipt, Vec<Event>)>,
        ends_poll: bool,
        partitions: Option<u16>,
    ) {
        for event in batches.iter().flat_map(|(_, events)| events) {
            self.cx.trace_effect(event.origin.request, None, || Effect::Delivered(to));
        }
        let lag = self.disk.groups[usize::from(self.id)].lag;
        let partitions = Unhashed(partitions);
        let delivery = Delivery { subscription: self.id, lag, batches, ends_poll, partitions };
        self.cx.send(to, Message::Deliver(delivery));
    }
}

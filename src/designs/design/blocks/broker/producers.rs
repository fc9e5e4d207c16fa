//! The way of a producer's request: it waits while the broker is full, its events are staged until enough nodes have
//! them, and then they are published and acknowledged.

use std::collections::VecDeque;

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::telemetry::{Activity, Effect};

use super::topics::{Change, Staged, Version};
use super::{Handler, News};
use crate::model::{Fails, Overflow, Reliability};
use crate::runtime::failure::Reason;
use crate::runtime::keys::IdempotencyKey;
use crate::runtime::message::{Body, Caller, Event, Origin, Reply, Request};
use crate::runtime::observation::{EventKey, Fact, Observation, Stage};
use crate::runtime::slots::{Handle, Slots};
use crate::runtime::timers::Timer;

/// How long the retries of an idempotent producer are recognised.
const CALL_MEMORY: Duration = Duration::secs(300);

#[derive(Clone, Debug, Default, Hash)]
pub struct Producers {
    requests: Slots<Open>,
    /// The requests that wait for room.
    pub blocked: VecDeque<Handle>,
    /// Those that wait for followers, each with the index of its last change.
    replicating: VecDeque<(u64, Handle)>,
}

#[derive(Clone, Debug, Hash)]
struct Open {
    from: NodeId,
    request: Request,
    since: Time,
}

impl Producers {
    pub fn callers(&self) -> impl Iterator<Item = (Caller, Time)> {
        self.requests.iter().map(|(_, open)| (open.request.caller(open.from), open.since))
    }

    pub fn size(&self) -> u64 {
        self.requests.size()
    }
}

impl Handler<'_, '_, '_> {
    pub(super) fn receive(&mut self, from: NodeId, request: &Request) {
        let caller = request.caller(from);
        if !self.broker.role.leads() {
            let leader = self.presumed_leader();
            return self.cx.redirect(caller, leader);
        }

        let cx = &mut *self.cx;
        let injected = self.broker.faults.latency(topic_of(request));
        let latency = injected.unwrap_or(self.declared.latency).draw(cx.rng());
        let (origin, kind) = (request.origin, request.body.kind());
        let open = Open { from, request: request.clone(), since: cx.now };
        let handle = self.broker.producers.requests.insert(cx.next_serial(), open);
        cx.trace_received(handle, (&origin, origin.key), kind, "publish", caller);
        if self.declared.waits_for_followers() {
            cx.trace_activity(handle, Activity::Working);
        }
        cx.meters.own.begin(cx.now);
        cx.add_timer(Timer::Work(handle), latency);
    }

    /// A request has taken its latency.
    pub(super) fn admit(&mut self, handle: Handle) {
        let Some(open) = self.broker.producers.requests.get(handle) else { return };
        let Some(topic) = topic_of(&open.request) else { return self.store(handle) };
        match self.broker.faults.admit(&Reliability::PERFECT, topic, self.cx) {
            Err(reason) => self.respond(handle, Err(reason)),
            Ok(()) if self.is_full() => self.broker.producers.blocked.push_back(handle),
            Ok(()) => self.store(handle),
        }
    }

    fn is_full(&self) -> bool {
        self.declared.capacity.is_some_and(|most| self.disk.backlog(self.declared) >= most)
    }

    /// Whether a queue of this topic has its maximum length, and rejects further events.
    fn overflows(&self, topic: u8) -> bool {
        let Some((most, Overflow::Reject)) = self.declared.max_length else { return false };
        self.declared.groups_of(topic).any(|id| {
            let subscription = &self.declared.subscriptions[usize::from(id)];
            let is_its = |staged: &&Staged| subscription.events.contains(&staged.event.topic);
            let staged = self.disk.staged.iter().filter(is_its).count();
            staged + self.disk.unread(subscription, 0).len() >= most as usize
        })
    }

    /// The key by which a repetition of an event is recognised, and until when.
    fn key_of(&self, event: &Event, open: &Open) -> Option<(IdempotencyKey, Time)> {
        let (origin, ttl) = match self.cx.policy(open.request.edge).key_ttl {
            Some(ttl) => (event.origin, ttl),
            None if self.declared.has_idempotent_producers => {
                let of_producer = event.origin.then(open.from.0.into());
                (of_producer.then(open.request.call.serial.into()), CALL_MEMORY)
            }
            None => return None,
        };
        Some((origin.idempotency_key(), self.cx.now + ttl))
    }

    fn is_new(&self, event: &Event, open: &Open) -> bool {
        self.key_of(event, open)
            .is_none_or(|(key, _)| self.disk.keys.get(key, self.cx.now).is_none())
    }

    fn store(&mut self, handle: Handle) {
        let Some(open) = self.broker.producers.requests.get(handle).cloned() else { return };
        match &open.request.body {
            Body::Publish(events) => {
                // The batch of an outbox is taken as a whole, because it is repeated as a whole.
                if events
                    .iter()
                    .any(|event| self.overflows(event.topic) && self.is_new(event, &open))
                {
                    return self.respond(handle, Err(Reason::QueueFull));
                }
                for event in events.iter() {
                    if self.is_new(event, &open) {
                        self.accept(*event, self.key_of(event, &open));
                    }
                }
            }
            Body::Rewind(subscription) => self.tell(*subscription, News::Rewind),
            _ => {}
        }
        if self.declared.waits_for_followers() {
            self.cx.trace_activity(handle, Activity::Replicating);
        }
        self.broker.producers.replicating.push_back((self.disk.version.index, handle));
    }

    pub(super) fn accept(&mut self, event: Event, key: Option<(IdempotencyKey, Time)>) {
        let version = Version { index: self.disk.version.index + 1, ..self.disk.version };
        let staged = Staged { event, leader: self.cx.me(), version, accepted: self.cx.now };
        self.broker.role.append(Change::Accepted(staged, key), self.disk, self.declared);
        self.publish_durable();
    }

    /// Lets all requests go on that can.
    pub(super) fn serve_producers(&mut self) {
        self.publish_durable();
        while !self.is_full()
            && let Some(handle) = self.broker.producers.blocked.pop_front()
        {
            self.store(handle);
        }
        while let Some(&(index, handle)) = self.broker.producers.replicating.front()
            && self.is_durable(index)
        {
            self.broker.producers.replicating.pop_front();
            self.respond(handle, Ok(()));
        }
    }

    fn publish_durable(&mut self) {
        while let Some(&staged) = self.disk.staged.front()
            && self.is_durable(staged.version.index)
        {
            self.observe(&staged);
            self.broker.role.append(Change::Published, self.disk, self.declared);

            let partition = self.declared.partition_of(staged.event.origin.key);
            for subscription in self.declared.groups_of(staged.event.topic) {
                self.tell(subscription, News::Published(partition));
            }
        }
    }

    /// Tells the checks of the event that is published next.
    fn observe(&mut self, staged: &Staged) {
        let Event { topic, value, origin: Origin { request, key, .. } } = staged.event;
        let cx = &mut *self.cx;
        let declared = &cx.block.operations[usize::from(topic)];
        cx.trace_effect(request, None, || Effect::Published { topic: declared.name.clone(), key });
        declared.fact.into_iter().for_each(|fact| cx.trace_fact(request, None, fact, 1));
        for subscription in self.declared.groups_of(topic) {
            let key = EventKey::of(cx.block_id(), subscription, &staged.event);
            cx.advance_event(key, Stage::Accepted(self.disk.term));
        }

        let order = self.disk.next_order(topic, self.declared);
        let fact = |fact| Observation::Fact(Fact { fact, amount: 1, request, key, order });
        let published = cx.block.is_watched.then_some(Observation::Published { topic, key, value });
        let news = declared.fact.map(fact).into_iter().chain(published);
        if self.declared.waits_for_followers() {
            let Version { term, index } = staged.version;
            let news = news.collect();
            cx.observe(Observation::Replicated { leader: staged.leader, term, index, news });
        } else {
            news.for_each(|observation| cx.observe(observation));
        }
    }

    fn respond(&mut self, handle: Handle, mut result: Result<(), Reason>) {
        let Some(open) = self.broker.producers.requests.remove(handle) else { return };
        let cx = &mut *self.cx;
        let strikes =
            |topic| self.broker.faults.strikes(&Reliability::PERFECT, topic, Fails::After, cx);
        if result.is_ok() && topic_of(&open.request).is_some_and(strikes) {
            result = Err(Reason::Error);
        }

        cx.meters.own.end(open.since, cx.now, result.err());
        let result = result.map(|()| Reply::default()).map_err(Into::into);
        cx.trace_end(handle, &result);
        cx.respond(open.request.caller(open.from), result);
    }

    /// The node closes the connections of all producers.
    pub(super) fn reset_producers(&mut self) {
        let open: Vec<_> =
            self.broker.producers.requests.iter().map(|(handle, _)| handle).collect();
        open.into_iter().for_each(|handle| self.respond(handle, Err(Reason::Reset)));
        self.broker.producers = Producers::default();
    }
}

/// The topic of the first event that a request publishes.
fn topic_of(request: &Request) -> Option<u8> {
    let Body::Publish(events) = &request.body else { return None };
    events.first().map(|event| event.topic)
}

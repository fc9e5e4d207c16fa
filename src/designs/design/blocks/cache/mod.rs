//! A node of a cache. It has one entry for each source and key, in memory only.

mod flights;
mod past;

pub use flights::Unfilled;

use std::collections::BTreeMap;

use common::unhashed::Unhashed;
use kernel::time::{Duration, Time};
use pattern::view::NodeView;

use super::{Boot, Event};
use crate::input::Input;
use crate::model::{self, BlockId, Evict, Fails, Key};
use crate::runtime::context::Context;
use crate::runtime::failure::Reason;
use crate::runtime::faults::Faults;
use crate::runtime::message::{Body, Caller, Message, Outcome, Reply, Status};
use crate::runtime::observation::Observation;
use crate::runtime::slots::{Handle, Slots};
use crate::runtime::timers::Timer;

/// A request to a cache.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Query {
    pub key: Key,
    pub source: Source,
    pub verb: Verb,
}

/// What an entry is a copy of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Source {
    /// Nothing: steps read and write it themselves.
    Own,
    Row(BlockId),
    Scan(BlockId),
    Operation(BlockId, u8),
}

#[derive(Clone, Copy, Debug, Hash)]
pub enum Verb {
    /// A read after whose miss the caller fills the entry.
    LookUp,
    Get,
    Put(Reply),
    Add(i64),
    Insert(i64),
    /// Removes the entries of the key, from all sources.
    Invalidate,
}

type Slot = (Key, Source);

#[derive(Clone, Debug, Default, Hash)]
pub struct Cache {
    entries: BTreeMap<Slot, Entry>,
    /// The entries in the order of their eviction.
    victims: BTreeMap<u64, Slot>,
    /// The missing entries that a caller is about to fill.
    flights: BTreeMap<Slot, flights::Flight>,
    requests: Slots<Pending>,
    /// Only with the setting or the input `warm`.
    past: Unhashed<Option<past::Past>>,
    pub(super) faults: Faults,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Entry {
    reply: Reply,
    expiry: Time,
    /// Its place among the victims.
    rank: u64,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Pending {
    caller: Caller,
    request: u32,
    query: Query,
    since: Time,
    /// The deadline of its request, and when its caller stops waiting for this attempt.
    deadline: Time,
    expiry: Time,
    /// The timeout of its edge.
    timeout: Duration,
}

impl Cache {
    pub fn boot(declared: &model::Cache, boot: Boot, cx: &Context) -> Cache {
        let is_start = boot == Boot::Disk && cx.now == Time::ZERO;
        let is_warm = declared.is_warm && is_start && cx.model.can_start_warm(cx.block);
        Cache { past: Unhashed(is_warm.then(past::Past::default)), ..Cache::default() }
    }

    pub fn handle(&mut self, event: &Event, declared: &model::Cache, cx: &mut Context) {
        match *event {
            Event::Message(from, Message::Request(ref request)) => {
                let Body::Cache(query) = request.body else { return };
                let deadline = request.deadline(cx.now);
                let timeout = cx.policy(request.edge).timeout;
                let pending = Pending {
                    caller: request.caller(from),
                    request: request.origin.request,
                    query,
                    since: cx.now,
                    deadline,
                    expiry: deadline.min(cx.now + timeout),
                    timeout,
                };
                let handle = self.requests.insert(cx.next_serial(), pending);
                let name =
                    if matches!(query.verb, Verb::LookUp | Verb::Get) { "get" } else { "put" };
                let kind = request.body.kind();
                cx.trace_received(handle, (&request.origin, query.key), kind, name, pending.caller);
                let latency = self.faults.latency(None).unwrap_or(declared.latency).draw(cx.rng());
                cx.meters.own.begin(cx.now);
                cx.add_timer(Timer::Work(handle), latency);
            }
            Event::Message(from, Message::Unfilled(fill)) => self.on_unfilled(from, fill, cx),
            Event::Message(from, Message::Disconnected { .. }) => self.on_disconnected(from, cx),
            Event::Timer(Timer::Work(handle)) => self.serve(handle, declared, cx),
            Event::Input(Input::Flush) => {
                (self.entries, self.victims, self.past) = Default::default()
            }
            Event::Input(Input::Warm) => self.past.0 = Some(past::Past::default()),
            Event::Input(input) => self.faults.apply(input, cx),
            _ => {}
        }
    }

    fn serve(&mut self, handle: Handle, declared: &model::Cache, cx: &mut Context) {
        let Some(&Pending { caller, request, query, since, .. }) = self.requests.get(handle) else {
            return;
        };
        if let Some(past) = &mut self.past.0
            && let Some((reply, expiry)) = past.recall(query, request, declared, cx)
            && !self.entries.contains_key(&(query.key, query.source))
        {
            self.store((query.key, query.source), reply, expiry, declared);
        }

        let result = match self.faults.strikes_node(Fails::Before, cx) {
            true => Some(Err(Reason::Error.into())),
            false => self.execute(handle, query, declared, cx),
        };
        let Some(mut result) = result else { return };
        if self.faults.strikes_node(Fails::After, cx) {
            result = Err(Reason::Error.into());
        }
        if let (Verb::LookUp | Verb::Get, Ok(reply)) = (query.verb, result) {
            let is_hit = reply.status == Status::Done;
            cx.meters.hits = (cx.meters.hits.0 + u64::from(is_hit), cx.meters.hits.1 + 1);
            if let Some(seen) =
                reply.seen.filter(|it| is_hit && cx.model.block(it.store).is_watched)
            {
                cx.observe(Observation::Read { request, seen, gathered: Duration::ZERO });
            }
        }
        self.requests.remove(handle);
        cx.meters.own.end(since, cx.now, result.err().map(|it| it.reason));
        cx.trace_end(handle, &result);
        cx.respond(caller, result);
    }

    /// There is no result yet if the request waits for another caller to fill the entry.
    fn execute(
        &mut self,
        handle: Handle,
        query: Query,
        declared: &model::Cache,
        cx: &mut Context,
    ) -> Option<Outcome> {
        let (slot, now) = ((query.key, query.source), cx.now);
        let entry = self.entries.get(&slot).copied();
        let fresh = entry.filter(|it| it.expiry > now);
        let miss = Reply { status: Status::Miss, ..Reply::default() };
        let (reply, expiry) = match (query.verb, fresh) {
            (Verb::LookUp | Verb::Get, Some(entry)) => {
                // Some callers refresh it before it expires, the more the less time is left: A. Vattani,
                // F. Chierichetti, K. Lowenstein, Optimal Probabilistic Cache Stampede Prevention (2015).
                let early = declared.early.filter(|_| matches!(query.verb, Verb::LookUp));
                let is_early =
                    early.is_some_and(|it| cx.rng().exponential(it.0) >= entry.expiry.since(now).0);
                let expiry = if declared.is_sliding {
                    now + declared.ttl.draw(cx.rng())
                } else {
                    entry.expiry
                };
                self.store(slot, entry.reply, expiry, declared);
                return Some(Ok(if is_early { miss } else { entry.reply }));
            }
            (Verb::Get, None) => return Some(Ok(miss)),
            (Verb::LookUp, None) => {
                if declared.is_single_flight && self.joins_flight(slot, handle, cx) {
                    return None;
                }
                let stale = entry.filter(|_| declared.is_stale_on_error);
                return Some(Ok(
                    stale.map_or(miss, |it| Reply { status: Status::Stale, ..it.reply })
                ));
            }
            (Verb::Invalidate, _) => {
                let all = self
                    .entries
                    .range((query.key, Source::Own)..)
                    .take_while(|(slot, _)| slot.0 == query.key);
                for (slot, rank) in all.map(|(slot, it)| (*slot, it.rank)).collect::<Vec<_>>() {
                    self.entries.remove(&slot);
                    self.victims.remove(&rank);
                }
                return Some(Ok(Reply::default()));
            }
            (Verb::Insert(_), Some(_)) => return Some(Err(Reason::Duplicate.into())),
            (Verb::Add(amount), Some(entry)) => {
                (Reply::of(entry.reply.value.saturating_add(amount)), Some(entry.expiry))
            }
            (Verb::Add(value) | Verb::Insert(value), None) => (Reply::of(value), None),
            (Verb::Put(reply), _) => (Reply { status: Status::Done, ..reply }, None),
        };
        let expiry = expiry.unwrap_or_else(|| now + declared.ttl.draw(cx.rng()));
        self.store(slot, reply, expiry, declared);
        self.end_flight(slot, cx);
        Some(Ok(Reply::of(reply.value)))
    }

    fn store(&mut self, slot: Slot, reply: Reply, expiry: Time, declared: &model::Cache) {
        let next = self.victims.last_key_value().map_or(0, |(rank, _)| rank + 1);
        let entry = self.entries.entry(slot).or_insert(Entry { reply, expiry, rank: next });
        (entry.reply, entry.expiry) = (reply, expiry);
        if declared.evict == Evict::Lru || entry.rank == next {
            self.victims.remove(&std::mem::replace(&mut entry.rank, next));
            self.victims.insert(next, slot);
        }
        if self.entries.len() > declared.size {
            // The entries of the past are older than any victim.
            self.past.0 = None;
            self.victims.pop_first().map(|(_, victim)| self.entries.remove(&victim));
        }
    }

    /// Who waits for a response, and since when.
    pub fn callers(&self) -> impl Iterator<Item = (Caller, Time)> {
        self.requests.iter().map(|(_, pending)| (pending.caller, pending.since))
    }

    pub fn view(&self, (hits, lookups): (u64, u64), now: Time, view: &mut NodeView) {
        if let Some(percent) = (hits * 100).checked_div(lookups) {
            view.badge(format_args!("{percent} %"), "its hit ratio");
            view.field("hits", format_args!("{hits} of {lookups}"));
        }
        view.field("entries", self.entries.len());
        if let filling @ 1.. = self.flights.values().filter(|flight| flight.is_open(now)).count() {
            view.field("entries being filled", filling);
        }
        self.faults.view(view);
    }

    pub fn size(&self) -> u64 {
        let past = self.past.0.as_ref().map_or(0, past::Past::size);
        150 * (self.entries.len() + self.flights.len()) as u64 + self.requests.size() + past
    }
}

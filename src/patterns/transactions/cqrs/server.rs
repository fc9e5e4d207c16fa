//! A server of the shop: the write model, or a read model. Both handle one request after the other.
//!
//! The write model decides on commands, and appends events to its log. A read model asks for new events
//! again and again, and counts them in its rows.

use super::shop::{Entry, Event, Rows};
use super::{BATCH, Cqrs, Message, Metric, Request, Timer};
use crate::shared::event_store::Recorded;
use common::context::Context;
use common::pool::{Admission, Pool};
use kernel::history::Key;
use pattern::ledger;
use pattern::prelude::*;

/// The backlog of the projections: one for each event and each read model that lacks it.
const UPDATE: &str = "pending read model update";

states! {
    /// What the write model is doing.
    pub enum Writing {
        Idle: Quiet at (20, 50);
        /// Works on a request.
        Busy: Leading at (80, 50);
    }
    moves {
        Idle -> Busy: "request"; Busy -> Idle: "queue empty";
    }
}

states! {
    /// What a read model is doing.
    pub enum Reading {
        /// Applies new events, and serves queries.
        Following: Good at (20, 50);
        /// Also replays the whole log into new rows.
        Rebuilding: Trying at (80, 50);
    }
    moves {
        Following -> Rebuilding: "rebuild"; Rebuilding -> Following: "new rows complete";
    }
}

/// What a server keeps in memory.
#[derive(Clone, Debug, Hash)]
pub struct Server {
    /// The request that it works on, and those that wait.
    pub(super) requests: Pool<(NodeId, Request)>,
    /// Read model: the position in the log from which it follows.
    position: u32,
    /// Read model: whether it makes new rows.
    pub(super) rebuilds: bool,
    /// Write model without [`Cqrs::follow`]: what is appended, and not published.
    unpublished: Vec<(u32, Key, Entry)>,
}

impl Server {
    pub(super) fn boot(ctx: &mut Context<Cqrs>) -> Server {
        report_backlog(ctx);
        let rows = ctx.disk.rows.last;
        let position = if ctx.rules.position { rows } else { ctx.disk.position };
        if ctx.cx.me() != ctx.rules.writer() && ctx.rules.follow {
            ctx.cx.set_timer(Timer::Follow, ctx.rules.lag);
        }
        Server {
            requests: Pool::new(1, 1_000),
            position,
            rebuilds: ctx.disk.rebuilt.is_some(),
            unpublished: Vec::new(),
        }
    }

    pub(super) fn is_busy(&self) -> bool {
        !self.requests.is_free(0)
    }

    /// How many requests wait behind the one that it works on.
    pub(super) fn queued(&self) -> usize {
        self.requests.waiting().len()
    }

    pub(super) fn on_message(&mut self, ctx: &mut Context<Cqrs>, from: NodeId, message: Message) {
        match message {
            Message::Request(request) => {
                let same = |it: &(NodeId, Request)| (it.0, it.1.id) == (from, request.id);
                if self.requests.find(same).is_some() || self.requests.waiting().iter().any(same) {
                    return;
                }
                // Otherwise it waits, or is lost if the queue is full. The client will ask again.
                if let Admission::Free(_, job) = self.requests.admit((from, request)) {
                    self.start(ctx, job);
                }
            }
            Message::Follow(position) => {
                let events = ctx.disk.log.after(position).take(BATCH).copied().collect();
                ctx.cx.send(from, Message::Events(position, events));
            }
            Message::Events(after, events) => self.on_events(ctx, after, &events),
            Message::Published(position, product, entry) => {
                count(ctx, position, product, entry);
            }
            // Answers are for clients.
            Message::Accepted(..) | Message::Refused(_) | Message::Row(..) => {}
        }
    }

    fn start(&mut self, ctx: &mut Context<Cqrs>, job: (NodeId, Request)) {
        self.requests.start(0, job);
        let (shortest, longest) = ctx.rules.work;
        let takes = ctx.cx.rng().between(shortest, longest);
        ctx.cx.set_timer(Timer::Work, takes);
    }

    /// The request is done.
    pub(super) fn finish(&mut self, ctx: &mut Context<Cqrs>) {
        if let Some((client, request)) = self.requests.finish(0) {
            let Request { id, product, event, .. } = request;
            let answer = match event {
                None => {
                    let rows = &ctx.disk.rows;
                    Message::Row(id, rows.last, rows.product(product))
                }
                Some(event) => match self.decide(ctx, client, request, event) {
                    Some(position) => Message::Accepted(id, position),
                    None => Message::Refused(id),
                },
            };
            ctx.cx.send(client, answer);
        }
        if let Some(next) = self.requests.dequeue() {
            self.start(ctx, next);
        }
    }

    /// Decides on a command, and appends its event. Returns the position, or `None` if it is refused.
    fn decide(
        &mut self,
        ctx: &mut Context<Cqrs>,
        client: NodeId,
        Request { id, product, op, .. }: Request,
        event: Event,
    ) -> Option<u32> {
        // The answer may have been lost, or the request was late.
        if let Some((last, result)) = ctx.disk.handled.get(&client)
            && *last >= id
        {
            return *result;
        }
        let left = ctx.disk.rows.product(product).left;
        let possible = !matches!(event, Event::Sold(count) if left < count.into());
        let entry = Entry { event, at: ctx.cx.now(), op };
        let position = possible.then(|| {
            // Nobody else appends, so there is no other version to expect.
            let _ = ctx.disk.log.append(product, None, entry);
            ctx.disk.log.position()
        });
        ctx.disk.handled.insert(client, (id, position));
        if let Some(position) = position {
            ctx.disk.rows.project(position, product, event);
            report_backlog(ctx);
            if !ctx.rules.follow {
                self.unpublished.push((position, product, entry));
                ctx.cx.set_timer(Timer::Publish, ms(5));
            }
        }
        position
    }

    /// Tells all read models what was appended, once.
    pub(super) fn publish(&mut self, ctx: &mut Context<Cqrs>) {
        for (position, product, entry) in std::mem::take(&mut self.unpublished) {
            for reader in ctx.rules.readers() {
                ctx.cx.send(reader, Message::Published(position, product, entry));
            }
        }
    }

    /// Asks for new events.
    pub(super) fn follow(&mut self, ctx: &mut Context<Cqrs>) {
        ctx.disk.position = self.position;
        ask(ctx, self.position);
        if let Some(position) = ctx.disk.rebuilt.as_ref().map(|it| it.last) {
            ask(ctx, position);
        }
        ctx.cx.set_timer(Timer::Follow, ctx.rules.lag);
    }

    fn on_events(&mut self, ctx: &mut Context<Cqrs>, after: u32, events: &[Recorded<Key, Entry>]) {
        let numbered = || (after + 1..).zip(events);
        let end = after + events.len() as u32;
        if ctx.rules.follow && self.position == after {
            for (position, it) in numbered() {
                count(ctx, position, it.stream, it.event);
            }
            self.position = end;
        }
        if let Some(rows) = ctx.disk.rebuilt.as_mut().filter(|it| it.last == after) {
            for (position, it) in numbered() {
                rows.project(position, it.stream, it.event.event);
            }
            if events.len() < BATCH && end >= self.position {
                ctx.disk.rows = ctx.disk.rebuilt.take().unwrap_or_default();
                (self.position, self.rebuilds) = (end, false);
                report_backlog(ctx);
            }
        }
        if events.len() == BATCH {
            ask(ctx, end);
        }
    }

    /// Makes new rows from all events. Queries are answered from the old ones until then.
    pub(super) fn rebuild(&mut self, ctx: &mut Context<Cqrs>) {
        if !ctx.rules.beside {
            (ctx.disk.rows, self.position) = (Rows::default(), 0);
            report_backlog(ctx);
        }
        ctx.disk.rebuilt = Some(Rows::default());
        self.rebuilds = true;
        ask(ctx, 0);
    }

    pub(super) fn show(&self, view: &mut NodeView) {
        view.list("requests waiting", Some(self.queued()).filter(|it| *it > 0));
    }
}

fn ask(ctx: &mut Context<Cqrs>, position: u32) {
    ctx.cx.send(ctx.rules.writer(), Message::Follow(position));
}

/// A read model counts an event in its rows.
fn count(ctx: &mut Context<Cqrs>, position: u32, product: Key, entry: Entry) {
    ctx.disk.rows.project(position, product, entry.event);
    report_backlog(ctx);
    ctx.cx.measure_since(Metric::Lag, entry.at);
}

fn report_backlog(ctx: &mut Context<Cqrs>) {
    let me = ctx.cx.me();
    if me == ctx.rules.writer() {
        for reader in ctx.rules.readers() {
            ledger::accepted(ctx.cx, UPDATE, reader.0.into(), ctx.disk.log.position().into());
        }
    } else {
        ledger::processed(ctx.cx, UPDATE, me.0.into(), ctx.disk.rows.events.into());
    }
}

//! The servers of the shop. Both kinds queue requests and serve one at a time. The write model validates commands and
//! appends events to its log; a read model polls that log and applies the events to its rows.

use super::*;
use common::pool::{Admission, Pool};
use pattern::ledger;

/// The most events in a message.
pub(crate) const BATCH: usize = 8;
/// A server has a single worker.
pub(crate) const WORKER: u16 = 0;
const QUEUE_CAPACITY: u16 = 1_000;
/// In a dual write, the time between committing an event and publishing it.
const PUBLISH_DELAY: Duration = ms(5);

states! {
    /// What the write model is doing.
    pub enum Writing {
        Idle: Quiet at (20, 50);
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

#[derive(Clone, Debug, Hash)]
pub struct Server {
    /// The request that is being served and those that wait, each with its client.
    pub(crate) requests: Pool<(NodeId, Request)>,
    /// At a read model: the log position after which it polls.
    position: u32,
    pub(crate) is_rebuilding: bool,
    /// At a write model without the safeguard `follow`: the committed events to publish, with their positions.
    unpublished: Vec<(u32, Key, Entry)>,
}

impl Server {
    pub(super) fn boot(cx: &mut Context) -> Server {
        let params = cx.params();
        report_backlog(cx);
        if cx.me() != params.writer() && params.follow {
            cx.set_timer(Timer::Follow, params.lag);
        }
        Server {
            requests: Pool::new(1, QUEUE_CAPACITY),
            // A separate checkpoint can be older than the rows. Then the events in between are applied twice.
            position: if params.position { cx.disk.rows.last } else { cx.disk.checkpoint },
            is_rebuilding: cx.disk.rebuilt.is_some(),
            unpublished: Vec::new(),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Request(request) => self.on_request(from, request, cx),
            Message::Follow(position) => {
                let events = cx.disk.log.after(position).take(BATCH).copied().collect();
                cx.send(from, Message::Events(position, events));
            }
            Message::Events(after, events) => self.on_events(after, &events, cx),
            // A pushed event is applied unchecked, even if it is a duplicate or follows a gap.
            Message::Published(position, product, entry) => apply(position, product, entry, cx),
            // Responses are for clients.
            Message::Accepted(..) | Message::Refused(_) | Message::Row(..) => {}
        }
    }

    fn on_request(&mut self, client: NodeId, request: Request, cx: &mut Context) {
        // A retry of a request that is still here would only add load.
        let is_same =
            |(sender, other): &(NodeId, Request)| *sender == client && other.id == request.id;
        if self.requests.find(is_same).is_some() || self.requests.waiting().iter().any(is_same) {
            return;
        }
        // A busy server queues the request. If the queue is full it drops the request, and the client retries.
        if let Admission::Free(_, job) = self.requests.admit((client, request)) {
            self.start(job, cx);
        }
    }

    fn start(&mut self, job: (NodeId, Request), cx: &mut Context) {
        self.requests.start(WORKER, job);
        let (shortest, longest) = cx.params().work;
        let service_time = cx.rng().between(shortest, longest);
        cx.set_timer(Timer::Work, service_time);
    }

    /// The service time is over: the current request takes effect, and the next one starts.
    pub(super) fn finish(&mut self, cx: &mut Context) {
        if let Some((client, request)) = self.requests.finish(WORKER) {
            let Request { id, product, event, .. } = request;
            let response = match event {
                None => Message::Row(id, cx.disk.rows.last, cx.disk.rows.product(product)),
                Some(event) => match self.execute(client, request, event, cx) {
                    Some(position) => Message::Accepted(id, position),
                    None => Message::Refused(id),
                },
            };
            cx.send(client, response);
        }
        if let Some(next) = self.requests.dequeue() {
            self.start(next, cx);
        }
    }
}

/// The write model.
impl Server {
    /// Validates a command and appends its event. Returns the event's position, or `None` if the command is rejected.
    fn execute(
        &mut self,
        client: NodeId,
        request: Request,
        event: Event,
        cx: &mut Context,
    ) -> Option<u32> {
        let Request { id, product, op, .. } = request;

        // A retry after a lost response, or a late duplicate, must not append a second event.
        if let Some(&(last_id, result)) = cx.disk.handled.get(&client)
            && last_id >= id
        {
            return result;
        }

        // The write model validates against its own rows, which are never stale.
        let entry = Entry { event, at: cx.now(), op };
        if matches!(event, Event::Sold(count) if cx.disk.rows.product(product).left < count.into())
        {
            cx.disk.handled.insert(client, (id, None));
            return None;
        }

        // There is a single writer, so the append expects no version and cannot fail.
        let _ = cx.disk.log.append(product, None, entry);
        let position = cx.disk.log.position();
        cx.disk.handled.insert(client, (id, Some(position)));
        cx.disk.rows.project(position, product, event);
        report_backlog(cx);

        // Without the safeguard this is a dual write: after a crash before publishing, no read model gets the event.
        if !cx.params().follow {
            self.unpublished.push((position, product, entry));
            cx.set_timer(Timer::Publish, PUBLISH_DELAY);
        }
        Some(position)
    }

    /// Pushes the new events to all read models, without acknowledgements or retries.
    pub(super) fn publish(&mut self, cx: &mut Context) {
        for (position, product, entry) in std::mem::take(&mut self.unpublished) {
            for reader in cx.params().readers() {
                cx.send(reader, Message::Published(position, product, entry));
            }
        }
    }
}

/// A read model.
impl Server {
    /// Asks for new events, also for a rebuild. This repeats every `lag`, so a lost message only delays them.
    pub(super) fn poll(&mut self, cx: &mut Context) {
        cx.disk.checkpoint = self.position;
        fetch_after(self.position, cx);
        if let Some(rebuilt) = &cx.disk.rebuilt {
            fetch_after(rebuilt.last, cx);
        }
        cx.set_timer(Timer::Follow, cx.params().lag);
    }

    /// Applies a batch to the rows, old or new, that end exactly where it begins. So a duplicate changes nothing.
    fn on_events(&mut self, after: u32, events: &[Recorded<Key, Entry>], cx: &mut Context) {
        let end = after + events.len() as u32;
        if cx.params().follow && self.position == after {
            for (position, recorded) in (after + 1..).zip(events) {
                apply(position, recorded.stream, recorded.event, cx);
            }
            self.position = end;
        }

        if let Some(rebuilt) = &mut cx.disk.rebuilt
            && rebuilt.last == after
        {
            for (position, recorded) in (after + 1..).zip(events) {
                rebuilt.project(position, recorded.stream, recorded.event.event);
            }
            // The new rows take over once they have reached the end of the log, and are not behind the old ones.
            if events.len() < BATCH && end >= self.position {
                cx.disk.rows = cx.disk.rebuilt.take().unwrap_or_default();
                self.position = end;
                self.is_rebuilding = false;
                report_backlog(cx);
            }
        }

        // After a full batch there may be more, so the read model does not wait for its next poll.
        if events.len() == BATCH {
            fetch_after(end, cx);
        }
    }

    /// Starts to replay the whole log into new rows.
    pub(super) fn rebuild(&mut self, cx: &mut Context) {
        // Without the safeguard the old rows are deleted first, and queries see incomplete data during the replay.
        if !cx.params().beside {
            cx.disk.rows = Rows::default();
            self.position = 0;
            report_backlog(cx);
        }
        cx.disk.rebuilt = Some(Rows::default());
        self.is_rebuilding = true;
        fetch_after(0, cx);
    }
}

fn fetch_after(position: u32, cx: &mut Context) {
    cx.send(cx.params().writer(), Message::Follow(position));
}

/// Applies an event to the rows that a read model serves.
fn apply(position: u32, product: Key, entry: Entry, cx: &mut Context) {
    cx.disk.rows.project(position, product, entry.event);
    report_backlog(cx);
    cx.measure_since(Metric::Lag, entry.at);
}

/// For the ledger: each event is one pending update for every read model that has not applied it.
fn report_backlog(cx: &mut Context) {
    const UPDATE: &str = "pending read model update";
    let params = cx.params();
    let me = cx.me();
    let Context { disk, cx, .. } = cx;
    if me == params.writer() {
        for reader in params.readers() {
            ledger::accepted(cx, UPDATE, reader.0.into(), disk.log.position().into());
        }
    } else {
        ledger::processed(cx, UPDATE, me.0.into(), disk.rows.events.into());
    }
}

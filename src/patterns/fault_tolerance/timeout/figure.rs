//! The figure of timeouts. A waterfall shows one request on its way through the services, against its user's deadline:
//! a bar for each node, in which time after the deadline is wasted. Below it are the threads of the services.
//!
//! The figure follows several requests at a time, and shows the one in which there is most to see. A `Trace` is
//! one request, and has a `Stay` for each node that it has reached. `Deadlines` updates the traces at each step and
//! chooses one, and `waterfall` draws it.

use super::Timeout;
use super::properties::begun;
use super::{Cluster, Input};
use crate::shared::blocking::figure::{self, Shown, ThreadPools};
use crate::shared::blocking::{Message, Node, Request, Timer};
use common::pool_figure::solid;
use kernel::ids::OpId;
use pattern::figure::waterfall::{Part, Span, Waterfall};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::handler::Event;
use pattern::prelude::*;

/// The most requests that are followed at a time.
const FOLLOWED: usize = 32;

#[derive(Clone, Default)]
pub(super) struct Deadlines {
    pools: ThreadPools,
    traces: Vec<Trace>,
    /// The request that is shown, and since when.
    shown: Option<OpId>,
    shown_since: Time,
}

/// A request: the stay at its user, and then those at the services.
#[derive(Clone)]
struct Trace {
    op: OpId,
    /// When the user times out, or has left.
    deadline: Time,
    /// How long after the deadline a service may stop, since messages take time: an eighth of the user's timeout.
    slack: Duration,
    stays: Vec<Stay>,
}

/// The time of a request at one node.
#[derive(Clone)]
struct Stay {
    node: NodeId,
    /// The caller, and its number for the request. A user is its own caller.
    caller: NodeId,
    id: u32,
    sent: Time,
    arrived: Time,
    /// When a thread began the request, called the next service, and was done.
    begun: Option<Time>,
    called: Option<Time>,
    ended: Option<Time>,
    end: Option<End>,
}

#[derive(Clone, Copy, PartialEq)]
enum End {
    Served,
    Failed,
    TimedOut,
    /// The user has left, or a cancellation has arrived.
    Cancelled,
    Crashed,
}

/// How much there is to see in a request.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Interest {
    Usual,
    Slow,
    /// Its user got no result.
    Failed,
    /// A service goes on after the deadline.
    Overdue,
    /// A service has begun after the deadline.
    Wasted,
}

impl Shown for Timeout {
    const LETTERS: &'static [&'static str] = &[""];

    fn services_shown(&self) -> u16 {
        self.services
    }
}

impl Illustrator<Timeout> for Deadlines {
    fn observe(&mut self, params: &Timeout, cluster: &Cluster, step: &Step<Timeout>) {
        self.pools.observe(params, cluster, step);
        self.observe_progress(params, cluster, step);
        self.observe_ends(cluster, step);
        self.choose(params, cluster.now);
    }

    fn figure(&self, params: &Timeout, cluster: &Cluster) -> Figure {
        let trace = self.shown();
        let caption = trace.and_then(|trace| trace.caption(cluster));
        let caption = caption.unwrap_or_else(|| figure::caption(params, cluster));
        Figure::new("One request and its deadline", waterfall(params, trace, cluster), caption)
            .and("Thread pools and queues", self.pools.pools(params, cluster))
    }
}

// What the figure remembers.
impl Deadlines {
    /// Notes the requests that arrive at a node, begin there, or are sent on.
    fn observe_progress(&mut self, params: &Timeout, cluster: &Cluster, step: &Step<Timeout>) {
        let Step { node, sent_at, .. } = *step;
        let now = cluster.now;
        // A duplicate of a request does not get a second stay.
        if let Some((from, Message::Request(request))) = step.received()
            && let Some(trace) = self.trace(request.origin.0.op)
            && trace.stays.iter().all(|stay| stay.node != node)
        {
            trace.stays.push(Stay { sent: sent_at, ..Stay::new(node, from, request, now) });
        }
        if let Some(origin) = begun(cluster, node)
            && let Some(stay) = self.stay(origin.op, node)
        {
            stay.begun.get_or_insert(now);
        }
        for (_, message) in step.sent() {
            let Message::Request(request) = message else { continue };
            let op = request.origin.0.op;
            if node == request.origin.0.user {
                let stay = Stay {
                    begun: Some(now),
                    called: Some(now),
                    ..Stay::new(node, node, request, now)
                };
                let deadline = cluster.after(node, params.patience);
                let slack = Duration(deadline.since(now).0 / 8);
                self.follow(Trace { op, deadline, slack, stays: vec![stay] });
            } else if let Some(stay) = self.stay(op, node) {
                stay.called = Some(now);
            }
        }
    }

    /// A stay at a service ends when the service responds. A user's ends when a response arrives or it times out.
    fn observe_ends(&mut self, cluster: &Cluster, step: &Step<Timeout>) {
        // Ends the matching stays at the node of this step.
        let mut end = |is_meant: &dyn Fn(&Stay) -> bool, end| {
            let stays = self.traces.iter_mut().flat_map(|trace| &mut trace.stays);
            for stay in stays.filter(|stay| stay.node == step.node && is_meant(stay)) {
                stay.finish(end, cluster.now);
            }
        };
        // An error that a service sends because its timer has expired counts as a timeout.
        let mut failure = End::Failed;
        if let Some(Timer::Timeout(id)) = step.expired() {
            failure = End::TimedOut;
            end(&|stay| stay.is_of(step.node, id), failure);
        }
        // A response names its request by the caller's number, and the caller is its receiver.
        let received = step.received().map(|(_, message)| (step.node, message));
        for (caller, message) in step.sent().chain(received) {
            match *message {
                Message::Response(id) => end(&|stay| stay.is_of(caller, id), End::Served),
                Message::Error(id) => end(&|stay| stay.is_of(caller, id), failure),
                Message::Request(_) | Message::Cancel(_) => {}
            }
        }
        // A cancellation, a departure or an action may drop a request without a response.
        let may_drop = matches!(
            step.event,
            None | Some(Event::Message(_, Message::Cancel(_)) | Event::Input(Input::Leave))
        );
        match cluster.node(step.node) {
            None => end(&|_| true, End::Crashed),
            Some(node) if may_drop => self.end_cancelled(step.node, node, cluster.now),
            Some(_) => {}
        }
    }

    /// Ends the stays of the requests that a node no longer has.
    fn end_cancelled(&mut self, id: NodeId, node: &Node, now: Time) {
        for Trace { op, deadline, stays, .. } in &mut self.traces {
            let open = stays.iter_mut().find(|stay| stay.node == id && stay.ended.is_none());
            let Some(stay) = open else { continue };
            match node {
                Node::User(user) if user.open.get(&stay.id).is_none() => {
                    stay.finish(End::Cancelled, now);
                    *deadline = now;
                }
                Node::User(_) => {}
                Node::Service(service) => {
                    let queued = service.pools.iter().flat_map(|pool| pool.waiting());
                    if service.running().chain(queued).all(|job| job.request.origin.0.op != *op) {
                        stay.finish(End::Cancelled, now);
                    }
                }
            }
        }
    }

    /// Follows a request, if there is room or another has ended.
    fn follow(&mut self, trace: Trace) {
        if self.traces.len() == FOLLOWED {
            let is_spare = |old: &Trace| old.ended().is_some() && Some(old.op) != self.shown;
            let Some(index) = self.traces.iter().position(is_spare) else { return };
            self.traces.remove(index);
        }
        self.traces.push(trace);
    }

    /// Shows the oldest of the most interesting requests. One that has ended lingers for a while.
    fn choose(&mut self, params: &Timeout, now: Time) {
        // Another request has to be more interesting than the shown one, unless that has lingered long enough.
        let mut best = self.shown().and_then(|trace| {
            let interest = trace.interest(now);
            let linger = if interest > Interest::Slow {
                params.patience
            } else {
                Duration(params.patience.0 / 2)
            };
            // Failed and wasted work is the point of this figure, so only more of it takes its place soon.
            let is_recent = |end: Time| now < end + params.patience * 10;
            match trace.ended() {
                Some(end) if now >= end.max(self.shown_since) + linger => {
                    (interest > Interest::Slow && is_recent(end)).then_some(Interest::Slow)
                }
                _ => Some(interest),
            }
        });
        for trace in self.traces.iter().filter(|trace| trace.ended().is_none_or(|end| end == now)) {
            if Some(trace.interest(now)) > best {
                best = Some(trace.interest(now));
                self.shown = Some(trace.op);
                self.shown_since = now;
            }
        }
    }

    fn trace(&mut self, op: OpId) -> Option<&mut Trace> {
        self.traces.iter_mut().find(|trace| trace.op == op)
    }

    fn stay(&mut self, op: OpId, node: NodeId) -> Option<&mut Stay> {
        self.trace(op)?.stays.iter_mut().find(|stay| stay.node == node)
    }

    fn shown(&self) -> Option<&Trace> {
        self.traces.iter().find(|trace| Some(trace.op) == self.shown)
    }
}

impl Stay {
    fn new(node: NodeId, caller: NodeId, request: &Request, now: Time) -> Stay {
        let (begun, called, ended, end) = Default::default();
        Stay { node, caller, id: request.id, sent: now, arrived: now, begun, called, ended, end }
    }

    fn is_of(&self, caller: NodeId, id: u32) -> bool {
        self.caller == caller && self.id == id
    }

    fn is_at_user(&self) -> bool {
        self.caller == self.node
    }

    /// Only the first end counts.
    fn finish(&mut self, end: End, now: Time) {
        self.ended.get_or_insert(now);
        self.end.get_or_insert(end);
    }

    fn until(&self, now: Time) -> Time {
        self.ended.unwrap_or(now)
    }
}

impl Trace {
    /// When the last stay has ended, if all have.
    fn ended(&self) -> Option<Time> {
        self.stays.iter().try_fold(Time::ZERO, |last, stay| Some(last.max(stay.ended?)))
    }

    /// Whether a service holds the request after the deadline, or has held it.
    fn is_overdue(&self, stay: &Stay, now: Time) -> bool {
        !stay.is_at_user() && stay.until(now) > self.deadline + self.slack
    }

    /// A request is slow once it has taken a quarter of the user's timeout.
    fn interest(&self, now: Time) -> Interest {
        let user = &self.stays[0];
        match self.stays.iter().rfind(|stay| self.is_overdue(stay, now)) {
            Some(stay) if stay.begun > Some(self.deadline) => Interest::Wasted,
            Some(_) => Interest::Overdue,
            None if user.end.is_some_and(|end| end != End::Served) => Interest::Failed,
            None if user.until(now) > user.arrived + self.slack * 2 => Interest::Slow,
            None => Interest::Usual,
        }
    }

    /// The bar of a stay: in transit if that was long, queued, working, waiting, and wasted.
    fn bar(&self, stay: &Stay, now: Time) -> Vec<Part> {
        let Stay { sent, arrived, .. } = *stay;
        let end = stay.until(now);
        let begun = stay.begun.unwrap_or(end);
        let called = stay.called.unwrap_or(end);
        let start = if arrived > sent + self.slack { sent } else { arrived };
        let wasted = if self.is_overdue(stay, now) { self.deadline.max(arrived) } else { end };
        let parts = [
            Part { from: start, to: arrived, hue: Hue::Quiet, fill: Fill::Dashed },
            Part { from: arrived, to: begun.min(wasted), hue: Hue::Trying, fill: Fill::Light },
            Part { from: begun, to: called.min(wasted), hue: Hue::Leading, fill: Fill::Solid },
            Part { from: called, to: wasted, hue: Hue::Leading, fill: Fill::Light },
            Part { from: wasted, to: end, hue: Hue::Violation, fill: Fill::Solid },
        ];
        collect(parts.into_iter().filter(|part| part.from < part.to))
    }

    /// The note beside that bar.
    fn note(&self, stay: &Stay, now: Time) -> Chip {
        let is_user = stay.is_at_user();
        let is_overdue = self.is_overdue(stay, now);
        let took = rounded(stay.until(now).since(stay.arrived));
        match stay.end {
            Some(End::Crashed) => solid("crashed", Hue::Bad),
            _ if is_overdue && stay.begun > Some(self.deadline) => {
                solid("started too late|too late", Hue::Violation)
            }
            None if is_overdue => solid("still blocked", Hue::Violation),
            Some(_) if is_overdue => solid("held too long|overdue", Hue::Violation),
            Some(End::TimedOut) if is_user => solid("gave up", Hue::Bad),
            Some(End::Cancelled) if is_user => solid("left", Hue::Bad),
            Some(End::TimedOut | End::Cancelled) => solid("cancelled", Hue::Good),
            Some(End::Failed) => solid("failed", Hue::Bad),
            Some(End::Served) | None => solid(took.to_string(), Hue::Quiet),
        }
    }

    /// Names the service that has held the request longest after the deadline, or else the last to get a cancellation.
    fn caption(&self, cluster: &Cluster) -> Option<String> {
        let now = cluster.now;
        let overdue = self.stays.iter().filter(|stay| self.is_overdue(stay, now));
        if let Some(stay) = overdue.max_by_key(|stay| stay.until(now)) {
            let [name, user] = [stay.node, self.stays[0].node].map(|id| cluster.name(id));
            let holds = if stay.ended.is_some() { "still held" } else { "still holds" };
            let delay = rounded(stay.until(now).since(self.deadline));
            return Some(format!("{name} {holds} a request {delay} after {user} gave up on it"));
        }
        let last = self.stays[1..].iter().rfind(|stay| stay.end == Some(End::Cancelled))?;
        let name = cluster.name(last.node);
        Some(format!("A cancellation has reached {name}, which has dropped the request"))
    }
}

fn waterfall(params: &Timeout, trace: Option<&Trace>, cluster: &Cluster) -> Content {
    let now = cluster.now;
    let legend = vec![
        solid("working", Hue::Leading),
        Chip::new("waiting", Hue::Leading, Fill::Light),
        Chip::new("queued", Hue::Trying, Fill::Light),
        solid("wasted", Hue::Violation),
    ];
    // The axis is half as long again as the user's timeout, so that work after the deadline is visible.
    let length = Duration(params.patience.0 / 2 * 3);
    let mut waterfall = Waterfall { spans: Vec::new(), from: now, length, deadline: None, legend };
    let mut add = |node, parts, note| {
        let depth = waterfall.spans.len() as u8;
        waterfall.spans.push(Span { node, label: cluster.name(node).into(), depth, parts, note });
    };

    if let Some(trace) = trace {
        for stay in &trace.stays {
            add(stay.node, trace.bar(stay, now), trace.note(stay, now));
        }
        let user = &trace.stays[0];
        let has_left = user.end == Some(End::Cancelled);
        let label = if has_left { "user left" } else { "user's deadline|deadline" };
        waterfall.from = user.arrived;
        waterfall.deadline = Some((trace.deadline, label.into()));
    }
    // The services that the request has not reached keep their rows.
    let reached = trace.map_or(0, |trace| trace.stays.len() - 1);
    for node in (0..params.services).map(NodeId).skip(reached) {
        add(node, Vec::new(), solid("not reached", Hue::Quiet));
    }
    Content::Waterfall(waterfall)
}

/// A duration in whole milliseconds, or in tenths of a second if it is long.
fn rounded(duration: Duration) -> Duration {
    let unit = if duration < secs(1) { ms(1) } else { ms(100) };
    Duration(duration.0 - duration.0 % unit.0)
}

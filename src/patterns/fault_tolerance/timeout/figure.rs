//! The figure of timeouts: one request on its way through the services, against its user's deadline, and the
//! threads of these services.

use super::Timeout;
use crate::shared::blocking::figure::{Shown, ThreadPools};
use crate::shared::blocking::{Message, Node, Service, Timer};
use common::pool_figure::solid;
use kernel::ids::OpId;
use pattern::figure::waterfall::{Part, Span, Waterfall};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The most requests that are followed at a time.
const FOLLOWED: usize = 32;

#[derive(Clone, Default)]
pub(super) struct Deadlines {
    pools: ThreadPools,
    traces: Vec<Trace>,
    /// The request that is shown, and since when.
    shown: Option<(OpId, Time)>,
}

/// A request: the stay at its user, and then those at the services.
#[derive(Clone)]
struct Trace {
    op: OpId,
    /// When the user times out, or has left.
    deadline: Time,
    /// How long after the deadline a service may stop, since messages take time.
    slack: Duration,
    stays: Vec<Stay>,
}

#[derive(Clone)]
struct Stay {
    node: NodeId,
    /// The caller, and its number for the request. A user is its own caller.
    caller: (NodeId, u32),
    sent: Time,
    arrived: Time,
    begun: Option<Time>,
    called: Option<Time>,
    ended: Option<(Time, End)>,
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
    /// A service goes on after the deadline.
    Overdue,
    /// A service has begun after the deadline.
    Wasted,
}

impl Shown for Timeout {
    const LETTERS: &'static [&'static str] = &[""];

    fn shown(&self) -> (u16, u16) {
        (self.services, self.users)
    }
}

impl Illustrator<Timeout> for Deadlines {
    fn observe(&mut self, it: &Timeout, cluster: &Cluster<Timeout>, step: &Step<Timeout>) {
        self.pools.observe(it, cluster, step);
        let (node, now) = (step.node, cluster.now);
        let stay = |caller, sent| Stay {
            node,
            caller,
            sent,
            arrived: now,
            begun: None,
            called: None,
            ended: None,
        };
        if let Some((from, Message::Request(request))) = step.received()
            && let Some(trace) = self.trace(request.origin.0.op)
            && trace.stays.iter().all(|it| it.node != node)
        {
            trace.stays.push(stay((from, request.id), step.sent_at));
        }
        if let Some(origin) = Service::of(cluster, node).and_then(|it| it.begun.0)
            && let Some(stay) = self.stay(origin.op, node)
        {
            stay.begun.get_or_insert(now);
        }
        let failure = if matches!(step.expired(), Some(Timer::Timeout(_))) {
            End::TimedOut
        } else {
            End::Failed
        };
        for (to, message) in step.sent() {
            match *message {
                Message::Request(request) if node.0 >= it.services => {
                    let user = Stay {
                        begun: Some(now),
                        called: Some(now),
                        ..stay((node, request.id), now)
                    };
                    let deadline = cluster.after(node, it.patience);
                    let (op, slack) = (request.origin.0.op, Duration(deadline.since(now).0 / 8));
                    self.follow(Trace { op, deadline, slack, stays: vec![user] });
                }
                Message::Request(request) => {
                    self.stay(request.origin.0.op, node)
                        .into_iter()
                        .for_each(|it| it.called = Some(now));
                }
                Message::Response(id) => self.end(node, Some((to, id)), (now, End::Served)),
                Message::Error(id) => self.end(node, Some((to, id)), (now, failure)),
            }
        }
        match (step.received(), step.expired()) {
            _ if cluster.node(node).is_none() => self.end(node, None, (now, End::Crashed)),
            (Some((_, &Message::Response(id))), _) => {
                self.end(node, Some((node, id)), (now, End::Served))
            }
            (Some((_, &Message::Error(id))), _) | (_, Some(Timer::Timeout(id))) => {
                self.end(node, Some((node, id)), (now, failure));
            }
            _ => {}
        }
        if let Some(state) = cluster.node(node).filter(|_| step.event.is_none()) {
            self.end_cancelled(node, state, now);
        }
        self.choose(it, now);
    }

    fn figure(&self, it: &Timeout, cluster: &Cluster<Timeout>) -> Figure {
        let (now, trace) = (cluster.now, self.shown());
        let stays =
            trace.iter().flat_map(|trace| trace.stays.iter().map(move |stay| (trace, stay)));
        let mut spans = collect((0..).zip(stays).map(|(depth, (trace, stay))| {
            let (parts, note) = stay.draw(trace.deadline, trace.slack, now);
            Span { node: stay.node, label: cluster.name(stay.node).into(), depth, parts, note }
        }));
        // The services that the request has not reached keep their rows.
        for node in (0..it.services).map(NodeId).skip(spans.len().saturating_sub(1)) {
            let (label, depth) = (cluster.name(node).into(), spans.len() as u8);
            spans.push(Span {
                node,
                label,
                depth,
                parts: Vec::new(),
                note: solid("not called", Hue::Quiet),
            });
        }
        let legend = vec![
            solid("working", Hue::Leading),
            Chip::new("waiting", Hue::Leading, Fill::Light),
            Chip::new("queued", Hue::Trying, Fill::Light),
            solid("wasted", Hue::Violation),
        ];
        let waterfall = Waterfall {
            spans,
            from: trace.map_or(now, |it| it.stays[0].arrived),
            length: Duration(it.patience.0 / 2 * 3),
            deadline: trace.map(|it| {
                let label =
                    if it.has_user_left() { "user left" } else { "user's deadline|deadline" };
                (it.deadline, label.into())
            }),
            legend,
        };
        let overdue = trace.and_then(|trace| {
            Some((
                trace,
                trace.stays[1..]
                    .iter()
                    .filter(|it| it.is_overdue(trace.deadline, trace.slack, now))
                    .max_by_key(|it| it.until(now))?,
            ))
        });
        let sentence = match overdue {
            Some((Trace { deadline, stays, .. }, stay)) => format!(
                "{} {} a request {} after {} gave up on it",
                cluster.name(stay.node),
                if stay.ended.is_some() { "still held" } else { "still holds" },
                rounded(stay.until(now).since(*deadline)),
                cluster.name(stays[0].node)
            ),
            None => match trace.and_then(Trace::last_cancelled) {
                Some(last) => format!(
                    "A cancellation has reached {}, which has dropped the request",
                    cluster.name(last)
                ),
                None => self.pools.sentence(it, cluster),
            },
        };
        Figure::new("One request and its deadline", Content::Waterfall(waterfall), sentence)
            .and("Thread pools and queues", self.pools.pools(it, cluster))
    }
}

impl Deadlines {
    fn trace(&mut self, op: OpId) -> Option<&mut Trace> {
        self.traces.iter_mut().find(|it| it.op == op)
    }

    fn stay(&mut self, op: OpId, node: NodeId) -> Option<&mut Stay> {
        self.trace(op)?.stays.iter_mut().find(|it| it.node == node)
    }

    fn shown(&self) -> Option<&Trace> {
        self.traces.iter().find(|it| Some(it.op) == self.shown.map(|it| it.0))
    }

    /// Follows a request, if there is room or another has ended.
    fn follow(&mut self, trace: Trace) {
        if self.traces.len() == FOLLOWED {
            let shown = self.shown.map(|it| it.0);
            let Some(index) =
                self.traces.iter().position(|it| it.ended().is_some() && Some(it.op) != shown)
            else {
                return;
            };
            self.traces.remove(index);
        }
        self.traces.push(trace);
    }

    /// Ends the stay of a caller's request at a node, or all stays there.
    fn end(&mut self, node: NodeId, caller: Option<(NodeId, u32)>, end: (Time, End)) {
        for stay in self.traces.iter_mut().flat_map(|it| &mut it.stays) {
            if stay.node == node && caller.is_none_or(|it| it == stay.caller) {
                stay.ended.get_or_insert(end);
            }
        }
    }

    /// Ends the stays of the requests that a node no longer has.
    fn end_cancelled(&mut self, node: NodeId, state: &Node, now: Time) {
        for Trace { op, deadline, stays, .. } in &mut self.traces {
            let Some(stay) = stays.iter_mut().find(|it| it.node == node && it.ended.is_none())
            else {
                continue;
            };
            let is_open = match state {
                Node::User(user) => user.awaits(stay.caller.1),
                Node::Service(service) => service.pools.iter().any(|pool| {
                    pool.busy()
                        .map(|it| it.1)
                        .chain(pool.waiting())
                        .any(|job| job.request.origin.0.op == *op)
                }),
            };
            if !is_open {
                stay.ended = Some((now, End::Cancelled));
                if let Node::User(_) = state {
                    *deadline = now;
                }
            }
        }
    }

    /// Shows the oldest of the most interesting requests. One that has ended stays for a while.
    fn choose(&mut self, it: &Timeout, now: Time) {
        let mut least = self.shown().zip(self.shown).and_then(|(trace, (_, since))| {
            let interest = trace.interest(now);
            let stays =
                if interest > Interest::Slow { it.patience } else { Duration(it.patience.0 / 2) };
            trace.ended().is_none_or(|end| now < end.max(since) + stays).then_some(interest)
        });
        for trace in self.traces.iter().filter(|it| it.ended().is_none_or(|end| end == now)) {
            if least < Some(trace.interest(now)) {
                (least, self.shown) = (Some(trace.interest(now)), Some((trace.op, now)));
            }
        }
    }
}

impl Trace {
    fn ended(&self) -> Option<Time> {
        self.stays.iter().try_fold(Time::ZERO, |last, it| Some(last.max(it.ended?.0)))
    }

    /// The last service that a cancellation has reached.
    fn last_cancelled(&self) -> Option<NodeId> {
        let stay =
            self.stays[1..].iter().rfind(|it| it.ended.is_some_and(|it| it.1 == End::Cancelled));
        stay.map(|it| it.node)
    }

    fn has_user_left(&self) -> bool {
        self.stays[0].ended.is_some_and(|it| it.1 == End::Cancelled)
    }

    fn interest(&self, now: Time) -> Interest {
        let (user, slack) = (&self.stays[0], self.slack);
        match self.stays[1..].iter().rfind(|it| it.is_overdue(self.deadline, slack, now)) {
            Some(stay) if stay.begun > Some(self.deadline) => Interest::Wasted,
            Some(_) => Interest::Overdue,
            None if user.until(now) > user.arrived + slack * 2 => Interest::Slow,
            None => Interest::Usual,
        }
    }
}

impl Stay {
    fn until(&self, now: Time) -> Time {
        self.ended.map_or(now, |it| it.0)
    }

    fn is_overdue(&self, deadline: Time, slack: Duration, now: Time) -> bool {
        self.until(now) > deadline + slack
    }

    /// Its bar and its note.
    fn draw(&self, deadline: Time, slack: Duration, now: Time) -> (Vec<Part>, Chip) {
        let (end, is_user) = (self.until(now), self.caller.0 == self.node);
        let is_overdue = self.is_overdue(deadline, slack, now) && !is_user;
        let (begun, called) = (self.begun.unwrap_or(end), self.called.unwrap_or(end));
        let transit = if self.arrived > self.sent + slack { self.sent } else { self.arrived };
        let last = if is_overdue { deadline.max(self.arrived) } else { end };
        let parts = [
            (transit, self.arrived, Hue::Quiet, Fill::Dashed),
            (self.arrived, begun.min(last), Hue::Trying, Fill::Light),
            (begun, called.min(last), Hue::Leading, Fill::Solid),
            (called, last, Hue::Leading, Fill::Light),
            (last, end, Hue::Violation, Fill::Solid),
        ];
        let parts = parts.into_iter().filter(|it| it.0 < it.1);
        let took = rounded(end.since(self.arrived));
        let note = match self.ended.map(|it| it.1) {
            Some(End::Crashed) => solid("crashed", Hue::Bad),
            _ if is_overdue && begun > deadline && self.begun.is_some() => {
                solid("started too late|too late", Hue::Violation)
            }
            None if is_overdue => solid("still blocked", Hue::Violation),
            Some(_) if is_overdue => solid("held too long|overdue", Hue::Violation),
            Some(End::TimedOut) if is_user => solid("gave up", Hue::Bad),
            Some(End::Cancelled) if is_user => solid("left", Hue::Bad),
            Some(End::TimedOut | End::Cancelled) => solid("cancelled", Hue::Good),
            Some(End::Failed) => solid("failed", Hue::Bad),
            Some(End::Served) | None => solid(took.to_string(), Hue::Quiet),
        };
        (collect(parts.map(|(from, to, hue, fill)| Part { from, to, hue, fill })), note)
    }
}

/// A duration in whole milliseconds, or in tenths of a second if it is long.
fn rounded(duration: Duration) -> Duration {
    Duration(duration.0 - duration.0 % if duration < secs(1) { 1_000 } else { 100_000 })
}

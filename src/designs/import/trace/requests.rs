//! Cuts the tree of spans into requests, and finds the calls of each.
//!
//! A request begins with a root, with a span whose parent belongs to another service, or with a consumer's span. What
//! lies below it in the same service is its own work. A call of something without spans is a request there too.

use std::collections::BTreeSet;

use super::batches::{self, Batch};
use super::components::Components;
use super::spans::{SpanKind, TraceSpan};
use super::tree::Tree;
use crate::kind::Kind;

/// By how many microseconds a span may outlast another because its times are rounded.
const ROUNDING: u64 = 1_000;
/// How many of a request's last calls are searched for an event.
const MAX_EVENTS: usize = 16;

/// What a component did for one request or event. Times are in microseconds.
#[derive(Default)]
pub struct Request<'a> {
    pub component: usize,
    pub name: &'a str,
    /// The broker whose event `name` it consumes, and the consumer group.
    pub source: Option<(usize, &'a str)>,
    /// The request that calls it.
    pub caller: Option<usize>,
    pub start: u64,
    pub took: u64,
    pub failed: bool,
    /// As in [`TraceSpan::is_unfinished`].
    pub is_unfinished: bool,
    /// Whether only the caller has a span, so that its time includes the network.
    pub is_leaf: bool,
    /// As in [`TraceSpan::trace`].
    pub trace: u64,
    /// As in [`TraceSpan::sampled`].
    pub sampled: u32,
    pub calls: Vec<ObservedCall>,
    /// Its index among the operations, once they are known.
    pub operation: usize,
}

impl<'a> Request<'a> {
    /// A request with the times and the outcome of a span.
    fn of(span: &TraceSpan, component: usize, name: &'a str) -> Request<'a> {
        let TraceSpan { start, failed, is_unfinished, .. } = *span;
        Request {
            component,
            name,
            start,
            took: span.took(),
            failed,
            is_unfinished,
            ..Request::default()
        }
    }
}

/// A call, with times by the caller's clock.
#[derive(Clone, Copy)]
pub struct ObservedCall {
    /// The callee's request.
    pub to: usize,
    pub start: u64,
    pub end: u64,
    pub failed: bool,
    /// As in [`TraceSpan::is_repeat`].
    pub is_repeat: bool,
    pub wait: Wait,
    /// How much longer it took for the caller than for the callee, if both have spans.
    pub overhead: Option<u64>,
}

/// Whether the caller waits for a call.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Wait {
    Yes,
    /// The trace says that it does not.
    No,
    /// The call outlasts the caller's request.
    Outlasts,
}

/// What a span has below it, in its own request.
#[derive(Clone, Copy, Default)]
struct Below {
    /// Whether a child, and whether any descendant, is a request of another service.
    has_callee: bool,
    reaches_callee: bool,
    /// The highest [`Cutter::rank`].
    rank: u8,
}

struct Cutter<'a, 'b> {
    tree: &'b Tree,
    components: &'b mut Components<'a>,
    requests: Vec<Request<'a>>,
    /// The components that call themselves.
    recursive: BTreeSet<usize>,
    batches: Vec<Batch>,
}

/// All requests, each after its caller.
pub fn of<'a>(tree: &mut Tree, components: &mut Components<'a>) -> Vec<Request<'a>> {
    settle_kinds(tree, components);
    let mut cutter = Cutter {
        tree,
        components,
        requests: Vec::new(),
        recursive: BTreeSet::new(),
        batches: Vec::new(),
    };
    let below = cutter.below();
    cutter.cut(&below);
    let head = "A block cannot call itself, so such calls are part of the request that makes them";
    super::remark_on(&mut cutter.components.graph, head, cutter.recursive);
    order_calls(&mut cutter.requests);
    batches::divide(&mut cutter.requests, &cutter.batches);
    batches::remark(cutter.components, cutter.tree, &cutter.requests, &cutter.batches);
    cutter.requests
}

/// Decides which spans consume events: those that fetch them only if no others process them.
fn settle_kinds(tree: &mut Tree, components: &Components) {
    let consumers = tree.spans.iter().filter(|it| it.kind == SpanKind::Consumer);
    let mut processes = vec![false; components.of_service.len()];
    consumers.for_each(|it| processes[it.service] = true);
    for at in 0..tree.spans.len() {
        let (span, parent) = (tree.spans[at], tree.parents[at].map(|it| tree.spans[it]));
        let own = parent.filter(|it| it.service == span.service).map(|it| it.kind);
        let is_passive = components.graph.kind(components.of_service[span.service]).is_passive();
        tree.spans[at].kind = match (span.kind, own) {
            _ if is_passive => SpanKind::Server,
            (_, None) if span.may_serve => SpanKind::Server,
            (SpanKind::Receiver, None | Some(SpanKind::Producer)) if processes[span.service] => {
                continue;
            }
            (SpanKind::Receiver, None | Some(SpanKind::Producer)) => SpanKind::Consumer,
            (SpanKind::Receiver, _) | (SpanKind::Consumer, Some(SpanKind::Consumer)) => {
                SpanKind::Internal
            }
            (SpanKind::Server | SpanKind::Internal, None)
                if parent.is_some_and(|it| it.kind == SpanKind::Producer) =>
            {
                SpanKind::Consumer
            }
            (kind, _) => kind,
        };
    }
}

/// Whether a span that took so long ends clearly after a time.
fn outlasts(end: u64, took: u64, limit: u64) -> bool {
    end > limit + ROUNDING.max(took / 10)
}

impl<'a> Cutter<'a, '_> {
    fn begins_request(&self, at: usize) -> bool {
        let span = &self.tree.spans[at];
        let parent = self.tree.parents[at].map(|it| &self.tree.spans[it]);
        span.kind == SpanKind::Consumer
            || parent.is_none_or(|it| it.service != span.service || it.kind == SpanKind::Receiver)
    }

    /// Of nested spans of one call, such as a driver's and its HTTP client's, the innermost of the highest rank counts.
    fn rank(&self, span: &TraceSpan) -> u8 {
        match span.kind {
            SpanKind::Producer => 3,
            SpanKind::Client => 1 + u8::from(self.components.spans.peers[span.peer].kind.is_some()),
            _ => 0,
        }
    }

    fn below(&mut self) -> Vec<Below> {
        let Tree { spans, parents, .. } = self.tree;
        let mut below = vec![Below::default(); spans.len()];
        for (at, span) in spans.iter().enumerate().rev() {
            let Some(parent) = parents[at] else { continue };
            let (own, component) = (below[at], self.components.of_service[span.service]);
            let is_call = spans[parent].kind == SpanKind::Client && span.kind != SpanKind::Consumer;
            let begins = self.begins_request(at);
            if is_call && !begins && span.kind == SpanKind::Server {
                self.recursive.insert(component);
                below[parent].reaches_callee = true;
            } else if is_call && begins {
                self.components.learn(spans[parent].peer, component);
            }
            let above = &mut below[parent];
            if begins {
                above.has_callee |= is_call;
                above.reaches_callee |=
                    !matches!(span.kind, SpanKind::Consumer | SpanKind::Receiver);
            } else {
                above.reaches_callee |= own.reaches_callee;
                above.rank = above.rank.max(own.rank).max(self.rank(span));
            }
        }
        below
    }

    fn cut(&mut self, below: &[Below]) {
        let Tree { spans, parents, .. } = self.tree;
        // For each span: its request, whether it is part of a call, and whether nobody waits for it.
        let mut states: Vec<(usize, bool, bool)> = Vec::with_capacity(spans.len());
        for (at, span) in spans.iter().enumerate() {
            let above = parents[at].map(|it| states[it]);
            let (request, is_inner, is_async) = match above.filter(|_| !self.begins_request(at)) {
                Some((request, is_inner, is_async)) => {
                    (request, is_inner, is_async || span.is_async)
                }
                None if span.kind == SpanKind::Receiver => (usize::MAX, true, false),
                None => {
                    let caller = above.map(|it| (it.0, it.2)).filter(|it| it.0 != usize::MAX);
                    (self.begin(at, caller), false, span.is_async && above.is_none())
                }
            };
            let (rank, below) = (self.rank(span), below[at]);
            let is_leaf = !is_inner
                && rank > below.rank
                && (span.kind == SpanKind::Producer || !below.reaches_callee);
            if is_leaf {
                let outer =
                    parents[at].map(|it| &spans[it]).filter(|it| it.service == span.service);
                let failed = span.failed || outer.is_some_and(|it| it.failed && self.rank(it) > 0);
                self.leaf(request, &TraceSpan { failed, ..*span }, is_async);
            }
            // Some libraries end the consumer's span before the listener begins.
            if let Some(it) = self.requests.get_mut(request)
                && it.source.is_some()
                && span.kind == SpanKind::Internal
                && !is_async
            {
                let is_listener =
                    |it: &TraceSpan| it.kind == SpanKind::Consumer && it.end < span.end;
                it.failed |= span.failed && parents[at].is_some_and(|it| is_listener(&spans[it]));
                it.took = it.took.max(span.end.saturating_sub(it.start));
            }
            states.push((request, is_inner || is_leaf || below.has_callee, is_async));
        }
    }

    /// Adds the request that begins with a span. `caller` is the request above it, and whether that has let go.
    fn begin(&mut self, at: usize, caller: Option<(usize, bool)>) -> usize {
        let (Tree { spans, parents, .. }, all) = (self.tree, self.components.spans);
        let (span, index) = (&spans[at], self.requests.len());
        let component = self.components.of_service[span.service];
        let name = match self.components.graph.kind(component) {
            Kind::Store | Kind::Cache => &all.peers[span.peer].operation,
            Kind::Load => "",
            _ => &all.names.texts[span.name],
        };
        let TraceSpan { start, failed, trace, sampled, .. } = *span;
        let took = span.took();
        self.requests.push(Request { trace, sampled, ..Request::of(span, component, name) });
        if span.kind == SpanKind::Consumer {
            // An exchange and its queue have different names, so the producer's counts.
            let messages = batches::messages(self.tree, at);
            let near =
                [messages.first().copied().flatten(), parents[at].and_then(|it| parents[it])];
            let producer = near
                .into_iter()
                .flatten()
                .map(|it| &spans[it])
                .find(|it| it.kind == SpanKind::Producer);
            let peer = producer.unwrap_or(span).peer;
            let (broker, event) = (self.components.peer(peer), &all.peers[peer].operation);
            self.requests[index].name = event;
            self.requests[index].source = Some((broker, &all.peers[span.peer].group));
            let is_foreign = parents[at].is_some_and(|it| spans[it].service != span.service);
            if let Some((caller, _)) = caller.filter(|_| producer.is_none() && is_foreign) {
                self.publish(caller, span, broker);
            }

            for message in messages.iter().skip(1) {
                let producer = message
                    .map(|linked| &spans[linked])
                    .filter(|linked| linked.kind == SpanKind::Producer);
                let peer = producer.map_or(peer, |producer| producer.peer);
                let source = Some((self.components.peer(peer), &*all.peers[span.peer].group));
                let request = Request::of(span, component, &all.peers[peer].operation);
                self.requests.push(Request { trace, sampled, source, ..request });
            }
            self.batches.extend(
                (messages.len() > 1).then_some(Batch { first: index, size: messages.len() }),
            );
        } else if let (Some((caller, is_async)), Some(parent)) = (caller, parents[at]) {
            let client = Some(&spans[parent]).filter(|it| it.kind == SpanKind::Client);
            // A span that starts before its parent has a wrong clock.
            let start = client.map_or(start.max(spans[parent].start), |it| it.start);
            let waited = client.map_or(took, TraceSpan::took);
            let wait = match () {
                () if is_async || span.is_async || spans[parent].kind == SpanKind::Producer => {
                    Wait::No
                }
                () if outlasts(took, took, waited) => Wait::Outlasts,
                () => Wait::Yes,
            };
            let failed = failed || client.is_some_and(|it| it.failed);
            let overhead = client.and_then(|_| waited.checked_sub(took));
            let (end, is_repeat) = (start + waited, client.is_some_and(|it| it.is_repeat));
            self.call(
                caller,
                ObservedCall { to: index, start, end, failed, is_repeat, wait, overhead },
            );
        }
        index
    }

    /// Adds the publication that a consumer's span implies, at the end of the request above it.
    fn publish(&mut self, above: usize, consumer: &TraceSpan, broker: usize) {
        let Request { component, caller, .. } = self.requests[above];
        // The event of an outbox is that of the service that wrote it.
        let is_outbox = self.components.graph.kind(component).is_passive();
        let from = caller.filter(|_| is_outbox).unwrap_or(above);
        let event = &self.components.spans.peers[consumer.peer].operation;
        let Request { start, took, calls, .. } = &self.requests[from];
        let mut callees = calls.iter().rev().take(MAX_EVENTS).map(|it| &self.requests[it.to]);
        if !callees.any(|it| it.component == broker && it.name == event) {
            let (start, end) = (start + took, start + took);
            let span = TraceSpan { start, end, failed: false, is_unfinished: false, ..*consumer };
            self.leaf(from, &span, false);
        }
    }

    /// Adds a call whose other side has no span.
    fn leaf(&mut self, caller: usize, span: &TraceSpan, is_async: bool) {
        let (component, all) = (self.components.peer(span.peer), self.components.spans);
        if component == self.requests[caller].component {
            self.recursive.insert(component);
            return;
        }
        let name = match self.components.graph.kind(component) {
            Kind::Broker if span.kind == SpanKind::Client => "message",
            Kind::External if component >= self.components.first_peer => "call",
            kind if kind.is_passive() => &all.peers[span.peer].operation,
            _ => &all.names.texts[span.name],
        };
        let (TraceSpan { start, end, failed, is_repeat, .. }, to) = (*span, self.requests.len());
        self.requests.push(Request { is_leaf: true, ..Request::of(span, component, name) });
        let wait = if is_async { Wait::No } else { Wait::Yes };
        self.call(caller, ObservedCall { to, start, end, failed, is_repeat, wait, overhead: None });
    }

    fn call(&mut self, caller: usize, call: ObservedCall) {
        self.requests[call.to].caller = Some(caller);
        self.requests[caller].calls.push(call);
    }
}

/// Orders the calls of each request, and marks those that outlast it.
fn order_calls(requests: &mut [Request]) {
    for request in requests {
        let end = request.start + request.took;
        kernel::order::by_key(&mut request.calls, |it| it.start);
        for call in request.calls.iter_mut().filter(|it| it.wait == Wait::Yes) {
            if call.start > end || outlasts(call.end, call.end - call.start, end) {
                call.wait = Wait::Outlasts;
            }
        }
    }
}

//! Builds the tree of spans of each request from what the nodes of a replay report.

use std::collections::BTreeMap;
use std::ops::Deref;

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::statistics::Phase;
use pattern::telemetry::{
    Activity, Change, DataFlow, Effect, Event, Operation, OperationKind, Pool, Reason, RowVersion,
    Source,
};

/// The traces of health checks have numbers from this one on, after those of requests.
const FIRST_CHECK: u64 = 1 << 32;

/// The work of a node on a request, or a call that it makes for one.
#[derive(Clone, Debug)]
pub struct Span {
    pub node: NodeId,
    serial: u32,
    pub kind: Kind,
    pub operation: Operation,
    /// The key of the request, the row or the entry. A call has none.
    pub key: Option<u32>,
    pub parent: Option<usize>,
    pub children: Vec<usize>,
    pub start: Time,
    /// [`Time::NEVER`] while it is open.
    pub end: Time,
    pub error: Option<Reason>,
    /// Whether a cache had no entry.
    pub is_miss: bool,
    /// What it has spent its time on, each from its time on.
    pub activities: Vec<(Time, Activity)>,
    /// The workers, cores and connections that it has got.
    pub slots: Vec<(Time, Pool, u16)>,
    pub attempts: Vec<Attempt>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A load makes a request.
    Request,
    /// A node calls the block of this role. Its parent may go on without the response.
    Call { callee: u8, is_awaited: bool },
    /// A node serves the attempt of its parent with this index.
    Service { attempt: usize },
    /// A consumer processes an event from the broker of this role.
    Consumption(u8),
}

/// An attempt of a call.
#[derive(Clone, Copy, Debug)]
pub struct Attempt {
    pub number: u16,
    /// `None` if the caller has held it back.
    pub to: Option<NodeId>,
    pub is_hedged: bool,
    pub start: Time,
    pub end: Time,
    pub error: Option<Reason>,
}

/// An effect of a request, with the span in which it has happened.
#[derive(Clone, Debug)]
pub struct Mark {
    pub at: Time,
    pub node: NodeId,
    pub span: Option<usize>,
    pub effect: Effect,
}

/// A result that a span has put into a variable.
#[derive(Clone, Copy, Debug)]
pub struct Loaded {
    pub at: Time,
    pub span: usize,
    pub variable: u8,
    pub value: i64,
    /// The row that it rests on, if any.
    pub row: Option<RowVersion>,
    /// When a condition first depended on it.
    pub branched: Option<Time>,
}

/// A write that the readers of a node see from a time on.
#[derive(Clone, Copy, Debug)]
pub struct Stored {
    pub at: Time,
    pub node: NodeId,
    pub key: u32,
    pub version: u64,
}

/// All that has happened for one request or health check. Parents come before their children.
#[derive(Clone, Debug, Default)]
pub struct Trace {
    /// `None` for a health check.
    pub request: Option<u32>,
    pub spans: Vec<Span>,
    pub marks: Vec<Mark>,
    pub loaded: Vec<Loaded>,
    pub stored: Vec<Stored>,
    /// A redelivery loop gives one request a million spans, which are too many to search for each new mark.
    latest: BTreeMap<NodeId, Latest>,
}

/// The indexes of the latest spans in which a node has worked on a request, calls aside.
#[derive(Clone, Copy, Debug, Default)]
struct Latest {
    begun: usize,
    ended: Option<(Time, usize)>,
}

/// A span with its trace.
#[derive(Clone, Copy)]
pub struct SpanRef<'a> {
    pub trace: &'a Trace,
    pub index: usize,
}

/// The traces of a replay, and the changes of its nodes.
#[derive(Debug, Default)]
pub struct Traces {
    traces: BTreeMap<u64, Trace>,
    /// The trace and the index of each open span, by its node and its number.
    open: BTreeMap<(NodeId, u32), (u64, usize)>,
    checks: u64,
    /// How many replicas of each block each caller takes for unhealthy.
    health: BTreeMap<(NodeId, u8), u16>,
    /// The number of spans.
    pub size: usize,
    pub changes: Vec<(Time, NodeId, Change)>,
}

impl Traces {
    /// Takes in an event. Those of spans whose beginning it has not seen are ignored.
    pub fn add(&mut self, at: Time, node: NodeId, event: Event) {
        match event {
            Event::Received { span, request, key, operation, source } => {
                let caller = match source {
                    Source::Call { node, span, .. } => self.open.get(&(node, span)),
                    _ => None,
                };
                let id = self.id(request, caller.map(|it| it.0));
                let (kind, parent) = self.trace(id, request).place(source);
                let span = Span::new(at, (node, span), kind, operation, parent);
                self.begin(id, Span { key: Some(key), ..span });
            }
            Event::Called { span, request, parent, operation } => {
                let owner = parent.and_then(|it| self.open.get(&(node, it))).copied();
                // What a sweep does for a request belongs to that, and not to the job.
                let owner = owner.filter(|(id, _)| request.is_none_or(|own| *id == u64::from(own)));
                let id = self.id(request, owner.map(|it| it.0));
                let trace = self.trace(id, request);
                owner.iter().for_each(|it| trace.spans[it.1].enter(at, Activity::Calling));
                let parent = owner.map(|it| it.1).or_else(|| trace.active_at(node, at));
                let kind = Kind::Call { callee: operation.block(), is_awaited: owner.is_some() };
                self.begin(id, Span::new(at, (node, span), kind, operation, parent));
            }
            Event::Sent { span, attempt: number, to, is_hedged } => {
                let Some(call) = self.span(node, span) else { return };
                if !is_hedged {
                    call.settle(at, Some(Reason::Redirected));
                }
                let (to, start, end) = (Some(to), at, Time::NEVER);
                call.attempts.push(Attempt { number, to, is_hedged, start, end, error: None });
                call.enter(at, Activity::Calling);
            }
            Event::Settled { span, error } => {
                let Some(call) = self.span(node, span) else { return };
                if !call.settle(at, error) && error.is_some() {
                    let number = call.attempts.last().map_or(1, |it| it.number.wrapping_add(1));
                    let (to, is_hedged, start, end) = (None, false, at, at);
                    call.attempts.push(Attempt { number, to, is_hedged, start, end, error });
                }
            }
            Event::Entered { span, activity } => {
                self.span(node, span).into_iter().for_each(|it| it.enter(at, activity));
            }
            Event::Took { span, pool, slot } => {
                self.span(node, span).into_iter().for_each(|it| it.slots.push((at, pool, slot)));
            }
            Event::Ended { span, error, is_miss } => self.end((node, span), at, error, is_miss),
            Event::Affected { request, span, effect } => {
                let known = span.and_then(|it| self.open.get(&(node, it))).copied();
                // A health check can crash a process, too.
                let trace = self.trace(known.map_or(request.into(), |it| it.0), Some(request));
                let span = known.map(|it| it.1).or_else(|| trace.active_at(node, at));
                trace.marks.push(Mark { at, node, span, effect });
            }
            Event::Changed(change) => self.change(at, node, change),
            Event::Data(flow) => self.flow(at, node, flow),
            Event::Violated { .. } | Event::Damaged { .. } => {}
        }
    }

    fn flow(&mut self, at: Time, node: NodeId, flow: DataFlow) {
        match flow {
            DataFlow::Stored { request, key, version } => {
                let Some(trace) = self.traces.get_mut(&request.into()) else { return };
                trace.stored.push(Stored { at, node, key, version });
            }
            DataFlow::Loaded { span, variable, value, row } => {
                let Some((trace, span)) = self.locate(node, span) else { return };
                trace.loaded.push(Loaded { at, span, variable, value, row, branched: None });
            }
            DataFlow::Branched { span, mut variables } => {
                let Some((trace, span)) = self.locate(node, span) else { return };
                // Only the last value of each variable counts.
                for loaded in trace.loaded.iter_mut().rev().filter(|loaded| loaded.span == span) {
                    let bit = 1_u64.wrapping_shl(loaded.variable.into());
                    if variables & bit != 0 {
                        loaded.branched.get_or_insert(at);
                    }
                    variables &= !bit;
                }
            }
        }
    }

    /// The trace of an open span, and its index there.
    fn locate(&mut self, node: NodeId, serial: u32) -> Option<(&mut Trace, usize)> {
        let (id, index) = self.open.get(&(node, serial))?;
        Some((self.traces.get_mut(id)?, *index))
    }

    fn id(&mut self, request: Option<u32>, inherited: Option<u64>) -> u64 {
        inherited.or(request.map(u64::from)).unwrap_or_else(|| {
            self.checks += 1;
            FIRST_CHECK + self.checks
        })
    }

    fn trace(&mut self, id: u64, request: Option<u32>) -> &mut Trace {
        self.traces.entry(id).or_insert_with(|| Trace { request, ..Trace::default() })
    }

    fn span(&mut self, node: NodeId, serial: u32) -> Option<&mut Span> {
        let (trace, index) = self.locate(node, serial)?;
        trace.spans.get_mut(index)
    }

    fn begin(&mut self, id: u64, span: Span) {
        let Some(Trace { spans, latest, .. }) = self.traces.get_mut(&id) else { return };
        let index = spans.len();
        self.open.insert((span.node, span.serial), (id, index));
        span.parent.into_iter().for_each(|parent| spans[parent].children.push(index));
        if span.callee().is_none() {
            latest.entry(span.node).or_default().begun = index;
        }
        spans.push(span);
        self.size += 1;
    }

    fn end(&mut self, id: (NodeId, u32), at: Time, error: Option<Reason>, is_miss: bool) {
        let Some((trace, index)) = self.locate(id.0, id.1) else { return };
        let span = &mut trace.spans[index];
        (span.end, span.error, span.is_miss) = (at, error, is_miss);
        span.settle(at, error);
        if span.callee().is_none() {
            let latest = trace.latest.entry(span.node).or_default();
            latest.ended = latest.ended.max(Some((at, index)));
        }
        self.open.remove(&id);
    }

    /// Ends all spans of a node.
    fn stop(&mut self, node: NodeId, at: Time, error: Reason) {
        let lost = self.open.range((node, 0)..=(node, u32::MAX)).map(|it| *it.0);
        let lost: Vec<(NodeId, u32)> = lost.collect();
        lost.into_iter().for_each(|it| self.end(it, at, Some(error), false));
    }

    fn change(&mut self, at: Time, node: NodeId, change: Change) {
        match change {
            Change::Down => self.stop(node, at, Reason::Crashed),
            Change::Process(Phase::Stopped | Phase::Starting | Phase::Crashed) => {
                self.stop(node, at, Reason::Reset);
            }
            // Every health check reports, and most find nothing new.
            Change::Health { callee, unhealthy, .. } => {
                let last = self.health.insert((node, callee), unhealthy);
                if last.unwrap_or(0) == unhealthy {
                    return;
                }
            }
            _ => {}
        }
        self.changes.push((at, node, change));
    }

    /// Forgets the traces that have ended before a time, except those to keep.
    pub fn forget(&mut self, before: Time, keeps: &dyn Fn(&Trace) -> bool) {
        self.retain(&|trace| trace.spans.iter().any(|span| span.end >= before) || keeps(trace));
    }

    pub fn retain(&mut self, keeps: &dyn Fn(&Trace) -> bool) {
        self.traces.retain(|_, trace| keeps(trace));
        self.size = self.traces.values().map(|it| it.spans.len()).sum();
    }

    /// The trace of a request.
    pub fn of(&self, request: u32) -> Option<&Trace> {
        self.traces.get(&request.into())
    }

    /// All traces: those of requests by their numbers, then those of health checks.
    pub fn all(&self) -> impl Iterator<Item = &Trace> {
        self.traces.values()
    }
}

impl Trace {
    /// The kind and the parent of the span for something that a node has received.
    fn place(&self, source: Source) -> (Kind, Option<usize>) {
        let root = (!self.spans.is_empty()).then_some(0);
        match source {
            Source::Load => (Kind::Request, root),
            Source::Call { node, span, attempt } => {
                let parent = self.spans.iter().rposition(|it| (it.node, it.serial) == (node, span));
                let attempts = parent.map_or(&[][..], |it| &self.spans[it].attempts);
                let attempt = attempts.iter().position(|it| it.number == attempt).unwrap_or(0);
                (Kind::Service { attempt }, parent.or(root))
            }
            Source::Broker(broker) => {
                let delivery =
                    self.marks.iter().rfind(|it| matches!(it.effect, Effect::Delivered(_)));
                (Kind::Consumption(broker), delivery.and_then(|it| it.span).or(root))
            }
        }
    }

    /// The span in which a node works on the request: one that ends now, or else the last one that has begun.
    fn active_at(&self, node: NodeId, now: Time) -> Option<usize> {
        let latest = self.latest.get(&node)?;
        Some(match latest.ended {
            Some((end, index)) if end == now => index,
            _ => latest.begun,
        })
    }

    /// Its span with an index.
    pub fn at(&self, index: usize) -> SpanRef<'_> {
        SpanRef { trace: self, index }
    }

    /// Its spans, in the order in which they began.
    pub fn refs(&self) -> impl DoubleEndedIterator<Item = SpanRef<'_>> {
        (0..self.spans.len()).map(|index| self.at(index))
    }

    /// The span of its load.
    pub fn root(&self) -> Option<SpanRef<'_>> {
        self.refs().next().filter(|it| it.kind == Kind::Request)
    }
}

impl Span {
    fn new(
        start: Time,
        (node, serial): (NodeId, u32),
        kind: Kind,
        operation: Operation,
        parent: Option<usize>,
    ) -> Span {
        let (children, activities, slots, attempts, error, is_miss) = Default::default();
        let end = Time::NEVER;
        Span {
            node,
            serial,
            kind,
            operation,
            key: None,
            parent,
            children,
            start,
            end,
            error,
            is_miss,
            activities,
            slots,
            attempts,
        }
    }

    fn enter(&mut self, at: Time, activity: Activity) {
        self.activities.pop_if(|it| it.0 == at);
        self.activities.push((at, activity));
    }

    /// Ends the attempts that are open. Returns whether there are any.
    fn settle(&mut self, at: Time, error: Option<Reason>) -> bool {
        let open = self.attempts.iter_mut().rev().take_while(|it| it.end == Time::NEVER);
        open.map(|it| (it.end, it.error) = (at, error)).count() > 0
    }

    /// The role of the block that it calls, if it is a call.
    pub fn callee(&self) -> Option<u8> {
        if let Kind::Call { callee, .. } = self.kind { Some(callee) } else { None }
    }

    pub fn is_consumption(&self) -> bool {
        matches!(self.kind, Kind::Consumption(_))
    }

    /// Whether it serves a call with this kind of operation.
    pub fn serves(&self, kind: OperationKind) -> bool {
        matches!(self.kind, Kind::Service { .. }) && self.operation.kind() == kind
    }

    /// Whether it has begun and not ended at a time.
    pub fn is_open(&self, at: Time) -> bool {
        self.start <= at && at < self.end
    }

    /// How long it has taken, up to a time at most.
    pub fn length(&self, until: Time) -> Duration {
        self.end.min(until).since(self.start)
    }

    /// Its activities, each with its beginning and its end.
    pub fn phases(&self) -> impl Iterator<Item = (Activity, Time, Time)> {
        let ends = self.activities.iter().skip(1).map(|it| it.0).chain([self.end]);
        self.activities.iter().zip(ends).map(|(it, end)| (it.1, it.0, end))
    }

    /// When it first got a member of a pool.
    pub fn took(&self, pool: Pool) -> Option<Time> {
        self.slots.iter().find(|(_, of, _)| *of == pool).map(|(since, ..)| *since)
    }

    /// Whether it has failed by a time.
    pub fn has_failed(&self, by: Time) -> bool {
        self.error.is_some() && self.end <= by
    }

    /// When an attempt of this call was first sent. Hedged and redirected requests share its timeout.
    pub fn began(&self, attempt: usize) -> Time {
        let number = self.attempts[attempt].number;
        let same = self.attempts[..=attempt].iter().rev().take_while(|sent| sent.number == number);
        same.last().map_or(self.start, |first| first.start)
    }
}

impl Deref for SpanRef<'_> {
    type Target = Span;

    fn deref(&self) -> &Span {
        &self.trace.spans[self.index]
    }
}

impl<'a> SpanRef<'a> {
    /// The span, for as long as its trace lives.
    pub fn get(self) -> &'a Span {
        &self.trace.spans[self.index]
    }

    /// The number of its request; 0 for a health check.
    pub fn request(self) -> u32 {
        self.trace.request.unwrap_or(0)
    }

    /// Whether it belongs to this trace.
    pub fn is_in(self, trace: &Trace) -> bool {
        std::ptr::eq(self.trace, trace)
    }

    pub fn parent(self) -> Option<SpanRef<'a>> {
        self.trace.spans[self.index].parent.map(|it| self.trace.at(it))
    }

    pub fn children(self) -> impl DoubleEndedIterator<Item = SpanRef<'a>> {
        self.trace.spans[self.index].children.iter().map(move |it| self.trace.at(*it))
    }

    /// The span itself, its parent, and so on.
    pub fn ancestors(self) -> impl Iterator<Item = SpanRef<'a>> {
        std::iter::successors(Some(self), |it| it.parent())
    }

    /// Whether it is another span, or works for it.
    pub fn is_within(self, top: SpanRef) -> bool {
        self.is_in(top.trace) && self.ancestors().any(|above| above.index == top.index)
    }

    /// The index of the attempt of its parent that it serves. A hedged or redirected one shares its number.
    pub fn attempt(self) -> Option<usize> {
        let Kind::Service { attempt } = self.kind else { return None };
        let attempts = &self.trace.spans[self.parent?].attempts;
        let number = attempts.get(attempt)?.number;
        attempts.iter().rposition(|it| it.number == number && it.to == Some(self.node))
    }

    /// The first span that serves an attempt of this call.
    pub fn served(self, attempt: usize) -> Option<SpanRef<'a>> {
        self.children().find(|it| it.attempt() == Some(attempt))
    }
}

//! OpenTelemetry traces in the JSON form of its protocol. Jaeger opens them as a file, and
//! collectors accept them by HTTP.
//!
//! A design has a trace for each request. If a pattern's nodes create spans themselves, these are exported, with the parents that the nodes knew.
//! Otherwise the operations of clients become traces: the root span is the operation, and each
//! message that it caused is a span below its cause. Effects of timers are left out, except for the
//! client's own timers, because otherwise heartbeats would never end.
//!
//! Virtual time begins at the start of the year 2020. Each node has the time from its own clock, so
//! that a wrong clock shows as it does in life: a call that begins before it was made.

mod requests;

use std::hash::Hasher;
use std::io::{self, Write};

use super::{Excerpt, json};
use kernel::action::Action;
use kernel::clock::Clock;
use kernel::digest::Digest;
use kernel::history::Outcome;
use kernel::ids::{NodeId, OpId, RecordId};
use kernel::narrate::Line;
use kernel::record::{EventKind, Record};
use kernel::span::SpanStatus;
use kernel::time::Time;
use pattern::declare::Role;
use run::Sim;
use serde::{Serialize, Serializer};

/// The microseconds from 1970 to 2020.
const EPOCH: i64 = 1_577_836_800_000_000;

/// Writes the traces of all operations that begin in the excerpt.
pub fn write(excerpt: &mut Excerpt, out: &mut dyn Write) -> io::Result<()> {
    let design = excerpt.scenario.architecture();
    let (spans, mut resources) = match &design {
        Some(design) => requests::collect(excerpt, design).map_err(io::Error::other)?,
        None => (pattern_spans(excerpt)?, node_resources(excerpt.sim)),
    };
    for (_, attributes) in &mut resources {
        attributes.extend(excerpt.omitted().map(|it| ("faultline.omitted", it)));
    }
    let mut run = Digest::EMPTY;
    run.write(excerpt.scenario.to_shared_text().as_bytes());
    let (end, clocks) = (excerpt.to(), clocks(excerpt.sim));
    let writer = SpanWriter { run, end, clocks, spans: &spans, is_open_an_error: design.is_none() };
    let resource_spans = Lazy(|| resources.iter().map(|(node, it)| writer.resource(*node, it)));
    json::value(out, &TracesData { resource_spans })?;
    writeln!(out)
}

/// Whether an excerpt contains a part of a trace.
pub fn has_traces(excerpt: &Excerpt) -> bool {
    if let Some(design) = excerpt.scenario.architecture() {
        return requests::any(excerpt, &design);
    }
    match excerpt.sim.spans() {
        [] => excerpt.has_operations(),
        _ => !node_spans(excerpt).is_empty(),
    }
}

/// Keys with their values.
type Attributes = Vec<(&'static str, String)>;

/// The nodes of an export, with their attributes.
type Resources = Vec<(NodeId, Attributes)>;

/// Each node as a service of its own.
fn node_resources(sim: &dyn Sim) -> Resources {
    let attributes = |node| {
        vec![
            ("service.name", sim.names().of(node).into()),
            ("service.namespace", sim.info().id.into()),
            ("faultline.role", role(sim, node).name.into()),
        ]
    };
    sim.names().ids().map(|node| (node, attributes(node))).collect()
}

/// The spans of a pattern's nodes, or else those of its clients' operations.
fn pattern_spans(excerpt: &mut Excerpt) -> io::Result<Vec<OtlpSpan>> {
    if !excerpt.sim.spans().is_empty() {
        excerpt.omit_untraced();
        return Ok(node_spans(excerpt));
    }
    let mut traces = Traces { first: excerpt.range().start, ..Traces::default() };
    excerpt.for_each_line(|sim, record, line| {
        traces.take(sim, record, line);
        Ok(())
    })?;
    set_kinds(excerpt.sim, &mut traces.spans);
    Ok(traces.spans)
}

/// The spans that nodes created and that overlap the excerpt.
fn node_spans(excerpt: &Excerpt) -> Vec<OtlpSpan> {
    let (from, to) = (excerpt.from, excerpt.to());
    let sim = &*excerpt.sim;
    let at = |record: RecordId| sim.records()[record.index()].at;
    let spans = sim.spans().iter().enumerate().map(|(index, work)| {
        let closed = work.closed.map(|(record, how)| (at(record), how));
        let failed = closed.is_some_and(|(_, how)| how == SpanStatus::Error);
        // What the node does in the same event, while the span is open.
        let event = sim.records()[work.opened.index()].cause;
        let records = sim.records().range(work.opened.index()..sim.position() as usize);
        let mut records = records
            .take_while(|it| it.cause == event && it.what != EventKind::Closed(index as u32));
        let calls = records.any(|it| matches!(it.what, EventKind::Sent { .. }));
        OtlpSpan {
            kind: if calls { Kind::Client } else { Kind::Internal },
            trace: work.trace.into(),
            index,
            node: work.node,
            name: work.name.clone(),
            parent: work.parent.map(|parent| parent.0 as usize),
            from: at(work.opened),
            // Spans that end later are still open.
            to: closed.map(|(at, _)| at).filter(|end| *end <= to),
            failure: failed.then(|| "it failed".into()),
            fields: Vec::new(),
            events: Vec::new(),
        }
    });
    let mut spans: Vec<OtlpSpan> = spans.collect();
    set_kinds(sim, &mut spans);
    spans.retain(|span| span.from <= to && span.to.is_none_or(|end| end >= from));
    spans
}

/// The role of a node.
fn role(sim: &dyn Sim, node: NodeId) -> &Role {
    &sim.info().roles[usize::from(sim.roles()[node.index()])]
}

/// The part that a span has in the communication between nodes, with the protocol's number for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// Work within a node.
    Internal = 1,
    /// Work for another node, for which somebody waits.
    Server = 2,
    /// A call, and the time until it is answered.
    Client = 3,
    /// A message for which nobody waits.
    Producer = 4,
    /// Work on such a message.
    Consumer = 5,
}

/// Sets the kind of each span. A caller waits for a span as long as the first span of its trace is open.
/// At first, spans that begin with a message are calls, and all others are internal. A span has its index
/// as number, and its parent before it.
fn set_kinds(sim: &dyn Sim, spans: &mut [OtlpSpan]) {
    let mut roots = Vec::new();
    for at in 0..spans.len() {
        let OtlpSpan { parent, node, from, kind, .. } = spans[at];
        let root = parent.map_or(at, |parent| roots[parent]);
        roots.push(root);
        let awaited = spans[root].to.is_none_or(|end| end > from);
        let for_another = parent.is_some_and(|parent| spans[parent].node != node);
        spans[at].kind = match kind {
            _ if parent.is_none() && !role(sim, node).fails => Kind::Client,
            _ if parent.is_none() || for_another && awaited => Kind::Server,
            Kind::Client if !awaited => Kind::Producer,
            _ if for_another => Kind::Consumer,
            kind => kind,
        };
    }
}

/// The clock of each node since each time at which it was changed.
fn clocks(sim: &dyn Sim) -> Vec<Vec<(Time, Clock)>> {
    let mut clocks = vec![vec![(Time::ZERO, Clock::TRUE)]; sim.roles().len()];
    for timed in sim.actions() {
        if let Action::Clock(node, change) = timed.action {
            let changes = &mut clocks[node.index()];
            let mut clock = changes[changes.len() - 1].1;
            clock.change(change, timed.at);
            changes.push((timed.at, clock));
        }
    }
    clocks
}

/// A span that is being created.
struct OtlpSpan {
    kind: Kind,
    /// The trace: the number of the operation, or the one that nodes use.
    trace: u64,
    index: usize,
    /// The client, the sender of the message, or the node that does the work.
    node: NodeId,
    name: String,
    /// The number of its parent.
    parent: Option<usize>,
    from: Time,
    to: Option<Time>,
    /// Why it failed.
    failure: Option<String>,
    /// Further attributes.
    fields: Attributes,
    events: Vec<(Time, String)>,
}

/// The spans, and the span of each record.
#[derive(Default)]
struct Traces {
    /// The id of the first record.
    first: u32,
    span_of_record: Vec<Option<usize>>,
    spans: Vec<OtlpSpan>,
    /// The spans of open operations.
    open: Vec<usize>,
}

impl Traces {
    fn take(&mut self, sim: &dyn Sim, record: &Record, line: &Line) {
        let cause = self.span_index(record.cause);
        let index = match record.what {
            EventKind::Invoked(op) => Some(self.begin(sim, record, OpId(op))),
            EventKind::Sent { to, kind, .. } => cause.map(|cause| {
                let name = sim.info().messages[usize::from(kind)].name;
                let mut span = self.span(self.spans[cause].trace, record, name, Some(cause));
                span.fields.push(("faultline.to", sim.names().of(to).into()));
                span.fields.push(("faultline.message", line.text.clone()));
                self.spans.push(span);
                self.spans.len() - 1
            }),
            EventKind::Delivered { .. } => cause.inspect(|at| self.spans[*at].to = Some(record.at)),
            EventKind::Lost { .. } => cause.inspect(|at| {
                self.spans[*at].to = Some(record.at);
                self.spans[*at].failure = Some(line.text.clone());
            }),
            EventKind::Completed(op) => {
                self.complete(sim, record, op);
                cause
            }
            EventKind::Expired { .. } => cause.filter(|at| self.is_awaited(sim, *at, record.node)),
            EventKind::Moved { .. } | EventKind::Noted(_) | EventKind::Violated(_) => {
                cause.inspect(|at| self.event(*at, record, line))
            }
            EventKind::Acted(_) => {
                self.add_to_open(record, line);
                None
            }
            EventKind::Measured { .. } | EventKind::Opened(_) | EventKind::Closed(_) => cause,
            // These are caused by actions, and do not belong to an operation.
            EventKind::Booted
            | EventKind::Crashed
            | EventKind::Paused
            | EventKind::Resumed
            | EventKind::Slowed(_)
            | EventKind::Wiped
            | EventKind::Clogged
            | EventKind::Unclogged => None,
        };
        self.span_of_record.push(index);
    }

    fn begin(&mut self, sim: &dyn Sim, record: &Record, op: OpId) -> usize {
        let call = sim.history()[op.0 as usize].call.to_string();
        let mut root = self.span(op.0.into(), record, &call, None);
        root.fields.push(("faultline.operation", op.0.to_string()));
        let index = self.spans.len();
        self.open.push(index);
        self.spans.push(root);
        // Whatever the client does in the rest of this event belongs to the operation.
        let event = record.cause.0.checked_sub(self.first);
        if let Some(event) = event.and_then(|at| self.span_of_record.get_mut(at as usize)) {
            *event = Some(index);
        }
        index
    }

    fn span(&self, trace: u64, record: &Record, name: &str, parent: Option<usize>) -> OtlpSpan {
        OtlpSpan {
            kind: Kind::Client,
            trace,
            index: self.spans.len(),
            node: record.node,
            name: name.into(),
            parent,
            from: record.at,
            to: None,
            failure: None,
            fields: Vec::new(),
            events: Vec::new(),
        }
    }

    fn complete(&mut self, sim: &dyn Sim, record: &Record, op: u32) {
        let operation = &sim.history()[op as usize];
        let Some(root) = self.span_index(operation.invoked) else { return };
        let Some((_, outcome)) = &operation.answer else { return };
        self.open.retain(|at| *at != root);
        self.spans[root].to.get_or_insert(record.at);
        if let Outcome::Failed | Outcome::Refused | Outcome::Unknown = outcome {
            self.spans[root].failure = Some(outcome.to_string());
        }
        self.spans[root].fields.push(("faultline.outcome", outcome.to_string()));
    }

    /// Whether a node is the client whose operation a span belongs to, and still waits for the
    /// answer. Servers that send requests have timers for other purposes too.
    fn is_awaited(&self, sim: &dyn Sim, at: usize, node: NodeId) -> bool {
        let operation = &sim.history()[self.spans[at].trace as usize];
        let root = self.span_index(operation.invoked);
        operation.client == node
            && !role(sim, node).fails
            && root.is_some_and(|root| self.spans[root].to.is_none())
    }

    fn event(&mut self, at: usize, record: &Record, line: &Line) {
        self.spans[at].events.push((record.at, format!("{}: {}", line.place, line.text)));
    }

    /// Adds an action to all open operations.
    fn add_to_open(&mut self, record: &Record, line: &Line) {
        for at in self.open.clone() {
            self.event(at, record, line);
        }
    }

    /// The span of a record.
    fn span_index(&self, id: RecordId) -> Option<usize> {
        let at = id.0.checked_sub(self.first)?;
        self.span_of_record.get(at as usize).copied().flatten()
    }
}

/// The data for writing spans.
struct SpanWriter<'a> {
    /// The digest of the scenario, from which all ids are derived.
    run: Digest,
    end: Time,
    clocks: Vec<Vec<(Time, Clock)>>,
    spans: &'a [OtlpSpan],
    /// Whether a span that has not ended has the status of an error. Otherwise it has none.
    is_open_an_error: bool,
}

impl SpanWriter<'_> {
    fn resource(&self, node: NodeId, attributes: &Attributes) -> impl Serialize {
        let attributes = attributes.iter().map(|(key, value)| attribute(key, value)).collect();
        let own = move || self.spans.iter().filter(move |span| span.node == node);
        let spans = Lazy(move || own().map(move |span| self.span(span)));
        let scope_spans = [ScopeSpans { scope: Scope { name: "faultline" }, spans }];
        ResourceSpans { resource: Resource { attributes }, scope_spans }
    }

    fn span<'a>(&self, span: &'a OtlpSpan) -> SpanData<'a> {
        let span_id = |index: usize| format!("{:016x}", self.id(3, index as u64));
        let event = |(at, name): &'a (Time, String)| SpanEvent {
            time_unix_nano: self.nanoseconds(span, *at),
            name,
        };
        let is_open = span.to.is_none();
        let running =
            (is_open && self.is_open_an_error).then_some("still running at the end of the export");
        let message = span.failure.as_deref().or(running);
        let code = if message.is_some() { 2 } else { u32::from(!is_open) };
        let fields = span.fields.iter().map(|(key, value)| attribute(key, value));
        let unfinished = (code == 0).then(|| attribute("faultline.unfinished", "true"));
        SpanData {
            trace_id: format!("{:016x}{:016x}", self.id(1, span.trace), self.id(2, span.trace)),
            span_id: span_id(span.index),
            parent_span_id: span.parent.map(span_id),
            name: &span.name,
            kind: span.kind as u32,
            start_time_unix_nano: self.nanoseconds(span, span.from),
            end_time_unix_nano: self.nanoseconds(span, span.to.unwrap_or(self.end)),
            attributes: fields.chain(unfinished).collect(),
            events: span.events.iter().map(event).collect(),
            status: Status { code, message },
        }
    }

    /// A time in a span, in the format of the protocol: nanoseconds as a string of digits. A node reads its
    /// clock when the span begins, and then measures how long it takes, so that no span ends before it
    /// begins.
    fn nanoseconds(&self, span: &OtlpSpan, at: Time) -> String {
        let changes = &self.clocks[span.node.index()];
        let clock = |at| changes[changes.partition_point(|(since, _)| *since < at).max(1) - 1].1;
        let begin = span.from.0 as i64 + clock(span.from).ahead(span.from).0;
        let took = clock(at).monotonic(at).since(clock(span.from).monotonic(span.from));
        ((EPOCH + begin + took.0 as i64) * 1_000).to_string()
    }

    /// An id that is the same in every export of the same run.
    fn id(&self, purpose: u64, number: u64) -> u64 {
        let mut digest = self.run;
        digest.word(purpose);
        digest.word(number);
        // An id of zeros would be invalid.
        digest.finish().max(1)
    }
}

fn attribute<'a>(key: &'a str, string_value: &'a str) -> KeyValue<'a> {
    KeyValue { key, value: AnyValue { string_value } }
}

/// An array whose items are created while they are written, so that they are never all in memory.
struct Lazy<F>(F);

impl<F: Fn() -> I, I: Iterator<Item: Serialize>> Serialize for Lazy<F> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq((self.0)())
    }
}

// The messages of the protocol.

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct TracesData<R> {
    resource_spans: R,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ResourceSpans<'a, S> {
    resource: Resource<'a>,
    scope_spans: [ScopeSpans<S>; 1],
}

#[derive(Serialize)]
struct Resource<'a> {
    attributes: Vec<KeyValue<'a>>,
}

#[derive(Serialize)]
struct ScopeSpans<S> {
    scope: Scope,
    spans: S,
}

#[derive(Serialize)]
struct Scope {
    name: &'static str,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct SpanData<'a> {
    trace_id: String,
    span_id: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    parent_span_id: Option<String>,
    name: &'a str,
    kind: u32,
    start_time_unix_nano: String,
    end_time_unix_nano: String,
    attributes: Vec<KeyValue<'a>>,
    events: Vec<SpanEvent<'a>>,
    status: Status<'a>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct SpanEvent<'a> {
    time_unix_nano: String,
    name: &'a str,
}

#[derive(Serialize)]
struct Status<'a> {
    /// 0 is unset, 1 success, and 2 an error.
    code: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    message: Option<&'a str>,
}

#[derive(Serialize)]
struct KeyValue<'a> {
    key: &'a str,
    value: AnyValue<'a>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct AnyValue<'a> {
    string_value: &'a str,
}

//! Aggregates spans into the components of a system, their operations, and the calls between them.

use kernel::order::{QuantileMethod::Nearest, by_key};

use super::fit::round_to_two_digits;
use super::spans::{MAX_SERVICES, Peer, SpanKind, Spans, TraceSpan};
use crate::names::split;

/// Components beyond this limit are merged into the last one.
const MAX_COMPONENTS: usize = 2 * MAX_SERVICES;
/// Operations beyond this limit are merged into the first one of their component.
const MAX_OPERATIONS: usize = 500;
/// How often an operation calls another one for a request, at most.
const MAX_REPEATS: usize = 15;

/// The kind of a component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ComponentKind {
    Service,
    Store,
    Broker,
    External,
}

/// A component of the system.
pub struct Component {
    pub name: String,
    pub kind: ComponentKind,
    /// The number of requests.
    pub count: u32,
    /// The names of its nodes.
    pub instances: Vec<String>,
    /// Whether it only sends requests, like a browser.
    pub is_client: bool,
}

/// An operation of a component. Times are in microseconds.
pub struct Operation {
    pub component: usize,
    pub name: String,
    /// The event that it receives.
    pub event: Option<usize>,
    pub count: u32,
    /// How often it failed without a failed callee.
    pub failed: u32,
    /// How often it was the root of a trace.
    pub roots: u32,
    /// How long its own work took.
    pub times: Vec<u64>,
    /// How long it took as a whole, when it did not fail.
    pub durations: Vec<u64>,
    pub calls: Vec<CallStats>,
}

/// Statistics of the nth call from one operation to another within a request.
pub struct CallStats {
    pub to: usize,
    nth: usize,
    pub count: u32,
    /// The sum of the times from the start of the caller to the start and the end of the call.
    pub start: u64,
    pub end: u64,
}

/// Everything that a trace says about a system.
#[derive(Default)]
pub struct System {
    pub components: Vec<Component>,
    pub operations: Vec<Operation>,
    /// The one-way network latency.
    pub network: u64,
    /// When the first and the last request began.
    pub first: u64,
    pub last: u64,
    /// The number of spans whose parents are missing.
    pub orphans: usize,
}

/// A call in a trace.
struct ObservedCall {
    /// The span of the calling operation.
    by: usize,
    to: usize,
    start: u64,
    end: u64,
    /// How long the other side worked on it, if that has a span.
    inner: Option<u64>,
}

impl System {
    /// Sums up the spans.
    pub fn of(spans: &Spans) -> System {
        let mut system = System { first: u64::MAX, ..System::default() };
        for service in &spans.services {
            let component = system.component(&service.name, ComponentKind::Service);
            system.components[component].instances.clone_from(&service.instances);
            system.components[component].is_client = true;
        }
        let all = &spans.all;
        let mut ids: Vec<(u64, usize)> = all.iter().map(|it| it.id).zip(0..).collect();
        by_key(&mut ids, |(id, _)| *id);
        let find = |id: u64| ids.binary_search_by_key(&id, |(id, _)| *id).ok().map(|at| ids[at].1);
        let parents: Vec<Option<usize>> =
            all.iter().map(|it| if it.parent == 0 { None } else { find(it.parent) }).collect();
        let entry_spans = entry_spans(all, &parents);
        system.orphans = all
            .iter()
            .zip(&parents)
            .filter(|(it, found)| it.parent != 0 && found.is_none())
            .count();

        // A client span whose callee has its own span is not counted as a separate call.
        let mut has_callee_span = vec![false; all.len()];
        for (at, parent) in parents.iter().enumerate() {
            let Some(parent) = *parent else { continue };
            let calls = matches!(all[at].kind, SpanKind::Client | SpanKind::Producer);
            has_callee_span[parent] |= entry_spans[at] == at || calls;
        }
        let mut children = vec![0; all.len()];
        parents.iter().flatten().for_each(|parent| children[*parent] += 1);
        let mut trips = Vec::new();
        let mut observed = Vec::new();
        let mut callee_failed = vec![false; all.len()];
        let mut operations = vec![0; all.len()];
        for (at, span) in all.iter().enumerate() {
            let TraceSpan { kind, start, end, .. } = *span;
            if entry_spans[at] != at {
                if kind == SpanKind::Producer || kind == SpanKind::Client && !has_callee_span[at] {
                    let to = system.leaf(span);
                    system.count(to, span);
                    observed.push(ObservedCall {
                        by: entry_spans[at],
                        to,
                        start,
                        end,
                        inner: None,
                    });
                    callee_failed[entry_spans[at]] |= span.failed;
                }
                continue;
            }
            let sender = parents[at].map(|parent| &all[parent]);
            let sender = sender.filter(|it| it.kind == SpanKind::Producer).unwrap_or(span);
            let to = system.entry(span, &sender.peer);
            operations[at] = to;
            let component = system.operations[to].component;
            system.components[component].is_client &=
                !matches!(kind, SpanKind::Server | SpanKind::Consumer) && parents[at].is_none();
            // A span that is alone can be a call too.
            if parents[at].is_none() && kind == SpanKind::Client && !has_callee_span[at] {
                let to = system.leaf(span);
                system.count(to, span);
                observed.push(ObservedCall { by: at, to, start, end, inner: None });
            }
            let Some(parent) = parents[at] else {
                system.operations[to].roots += 1;
                system.first = system.first.min(start);
                system.last = system.last.max(start);
                continue;
            };
            let caller = &all[parent];
            let by = entry_spans[parent];
            callee_failed[by] |= span.failed;
            match system.operations[to].event {
                // What a producer sends is counted with its own span, because it can have several receivers.
                Some(_) if caller.kind == SpanKind::Producer => {}
                Some(event) => {
                    system.count(event, caller);
                    observed.push(ObservedCall { by, to: event, start, end: start, inner: None });
                }
                // The span of the caller has the time of the messages too.
                None if caller.kind == SpanKind::Client
                    && children[parent] == 1
                    && by != parent =>
                {
                    trips.push((caller.end - caller.start).saturating_sub(end - start));
                    let inner = Some(end - start);
                    observed.push(ObservedCall {
                        by,
                        to,
                        start: caller.start,
                        end: caller.end,
                        inner,
                    });
                }
                None => observed.push(ObservedCall { by, to, start, end, inner: None }),
            }
        }
        system.find_network(trips);
        // Time beyond the round trip counts as work of the caller.
        for call in &mut observed {
            let longest =
                call.inner.map_or(u64::MAX, |inner| call.start + inner + 2 * system.network);
            call.end = call.end.min(longest);
        }
        by_key(&mut observed, |call| call.start);
        by_key(&mut observed, |call| call.by as u64);
        let mut observed = observed.as_slice();
        for (at, span) in all.iter().enumerate().filter(|(at, _)| entry_spans[*at] == *at) {
            let count = observed.iter().take_while(|call| call.by == at).count();
            let (calls, rest) = observed.split_at(count);
            observed = rest;
            system.add_request(operations[at], span, calls, span.failed && !callee_failed[at]);
        }
        system
    }

    /// Estimates the one-way latency as half the median round trip, but at most a quarter of the
    /// median latency of any store or external dependency.
    fn find_network(&mut self, mut trips: Vec<u64>) {
        by_key(&mut trips, |time| *time);
        let mut network = Nearest.of(&trips, 500).map_or(250, |median| median / 2);
        for operation in &self.operations {
            if matches!(
                self.components[operation.component].kind,
                ComponentKind::Store | ComponentKind::External
            ) {
                let mut times = operation.times.clone();
                by_key(&mut times, |time| *time);
                network = network.min(Nearest.of(&times, 500).unwrap_or(0) / 4);
            }
        }
        self.network = round_to_two_digits(network.clamp(50, 1_000_000));
    }

    fn component(&mut self, name: &str, kind: ComponentKind) -> usize {
        let known = self.components.iter().position(|it| it.kind == kind && it.name == name);
        known.unwrap_or_else(|| {
            if self.components.len() >= MAX_COMPONENTS {
                return MAX_COMPONENTS - 1;
            }
            let name = name.into();
            self.components.push(Component {
                name,
                kind,
                count: 0,
                instances: Vec::new(),
                is_client: false,
            });
            self.components.len() - 1
        })
    }

    fn operation(&mut self, component: usize, name: String, event: Option<usize>) -> usize {
        let known =
            |it: &Operation| it.component == component && it.name == name && it.event == event;
        if let Some(known) = self.operations.iter().position(known) {
            return known;
        }
        if self.operations.len() >= MAX_OPERATIONS
            && let Some(first) = self.operations.iter().position(|it| it.component == component)
        {
            return first;
        }
        self.operations.push(Operation {
            component,
            name,
            event,
            count: 0,
            failed: 0,
            roots: 0,
            times: Vec::new(),
            durations: Vec::new(),
            calls: Vec::new(),
        });
        self.operations.len() - 1
    }

    /// The operation of a service that begins with a span.
    fn entry(&mut self, span: &TraceSpan, sender: &Peer) -> usize {
        if let (SpanKind::Consumer, Peer::Broker(broker, event)) = (span.kind, sender) {
            let broker = self.component(broker, ComponentKind::Broker);
            let event = self.operation(broker, event.clone(), None);
            return self.operation(span.service, String::new(), Some(event));
        }
        self.operation(span.service, operation_name(&span.name), None)
    }

    /// What a span calls that has no span of the other side.
    fn leaf(&mut self, span: &TraceSpan) -> usize {
        let (component, name) = match &span.peer {
            Peer::Store(name, writes) => (
                self.component(name, ComponentKind::Store),
                if *writes { "write" } else { "read" }.into(),
            ),
            Peer::Broker(name, event) => {
                (self.component(name, ComponentKind::Broker), event.clone())
            }
            Peer::Other(name) => (self.component(name, ComponentKind::External), "call".into()),
        };
        self.operation(component, name, None)
    }

    /// Counts a call of something that has no spans itself.
    fn count(&mut self, to: usize, span: &TraceSpan) {
        let operation = &mut self.operations[to];
        operation.count += 1;
        operation.failed += u32::from(span.failed);
        operation.times.push(span.end - span.start);
        self.components[operation.component].count += 1;
    }

    /// Adds a request of an operation, with its calls in the order in which they began.
    fn add_request(
        &mut self,
        operation: usize,
        span: &TraceSpan,
        calls: &[ObservedCall],
        failed: bool,
    ) {
        let it = &mut self.operations[operation];
        let (mut waited, mut until) = (0, span.start);
        let mut seen: Vec<usize> = Vec::new();
        for call in calls {
            let (start, end) =
                (call.start.clamp(until, span.end.max(until)), call.end.min(span.end));
            waited += end.saturating_sub(start);
            until = until.max(end);
            let nth = seen.iter().filter(|to| **to == call.to).count();
            if nth >= MAX_REPEATS {
                continue;
            }
            seen.push(call.to);
            let known = it.calls.iter().position(|known| (known.to, known.nth) == (call.to, nth));
            let index = known.unwrap_or_else(|| {
                it.calls.push(CallStats { to: call.to, nth, count: 0, start: 0, end: 0 });
                it.calls.len() - 1
            });
            let known = &mut it.calls[index];
            known.count += 1;
            known.start += call.start.saturating_sub(span.start);
            known.end += call.end.saturating_sub(span.start);
        }
        let took = span.end - span.start;
        it.count += 1;
        it.failed += u32::from(failed);
        it.times.push(took.saturating_sub(waited));
        if !span.failed {
            it.durations.push(took);
        }
        self.components[it.component].count += 1;
    }
}

/// For each span, its topmost ancestor in the same service.
fn entry_spans(all: &[TraceSpan], parents: &[Option<usize>]) -> Vec<usize> {
    const UNKNOWN: usize = usize::MAX;
    let mut entry_spans = vec![UNKNOWN; all.len()];
    for span in 0..all.len() {
        let mut path = Vec::new();
        let mut at = span;
        let entry_span = loop {
            if entry_spans[at] != UNKNOWN {
                break entry_spans[at];
            }
            // Set early, so that a cycle of parents ends the loop.
            entry_spans[at] = at;
            path.push(at);
            match parents[at] {
                Some(parent) if all[parent].service == all[at].service => at = parent,
                _ => break at,
            }
        };
        path.into_iter().for_each(|below| entry_spans[below] = entry_span);
    }
    entry_spans
}

/// The name of an operation: `GET /api/carts/{id}` gives "get carts", and `shop.Cart/GetCart` gives
/// "get cart".
fn operation_name(name: &str) -> String {
    let first = name.split(' ').next().unwrap_or_default();
    let is_http = !first.is_empty() && first.bytes().all(|byte| byte.is_ascii_uppercase());
    let text = match name.rsplit_once('/') {
        Some((_, method)) if !is_http && name.contains('.') => method,
        _ => name,
    };
    let fixed = text.split(['/', ' ']).filter(|it| !it.starts_with(['{', ':', '<', '$']));
    let words = fixed.flat_map(split).filter(|word| {
        !matches!(word.as_str(), "api" | "http" | "https")
            && !word.bytes().any(|byte| byte.is_ascii_digit())
    });
    words.take(6).collect::<Vec<_>>().join(" ")
}

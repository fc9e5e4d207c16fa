//! Sums spans up: the parts of a system, their operations, and what these call.

use kernel::order::{QuantileMethod::Nearest, by_key};

use super::fit::two_digits;
use super::spans::{Kind, Peer, SERVICES, Span, Spans};
use crate::words::split;

/// More parts than a design can have.
const PARTS: usize = 2 * SERVICES;
/// More operations than a design can have. Further ones count as the first one of their part.
const OPERATIONS: usize = 500;
/// How often an operation calls another one for a request, at most.
const REPEATED: usize = 15;

/// What a part is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PartKind {
    Service,
    Store,
    Broker,
    External,
}

/// A part of the system.
pub struct Part {
    pub name: String,
    pub kind: PartKind,
    /// The number of requests.
    pub count: u32,
    /// The names of its nodes.
    pub instances: Vec<String>,
    /// Whether it only sends requests, like a browser.
    pub sends: bool,
}

/// An operation of a part. Times are in microseconds.
pub struct Operation {
    pub part: usize,
    pub name: String,
    /// The event that it receives.
    pub event: Option<usize>,
    pub count: u32,
    /// How often it failed although nothing failed that it called.
    pub failed: u32,
    /// How often it was the first of a trace.
    pub roots: u32,
    /// How long its own work took.
    pub times: Vec<u64>,
    /// How long it took as a whole, when it did not fail.
    pub durations: Vec<u64>,
    pub calls: Vec<Call>,
}

/// The first, second … call of an operation by another.
pub struct Call {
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
    pub parts: Vec<Part>,
    pub operations: Vec<Operation>,
    /// How long a message travels.
    pub network: u64,
    /// When the first and the last request began.
    pub first: u64,
    pub last: u64,
    /// The number of spans whose parents are missing.
    pub lost: usize,
}

/// A call in a trace.
struct Made {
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
            let part = system.part(&service.name, PartKind::Service);
            system.parts[part].instances.clone_from(&service.instances);
            system.parts[part].sends = true;
        }
        let all = &spans.all;
        let mut ids: Vec<(u64, usize)> = all.iter().map(|it| it.id).zip(0..).collect();
        by_key(&mut ids, |(id, _)| *id);
        let find = |id: u64| ids.binary_search_by_key(&id, |(id, _)| *id).ok().map(|at| ids[at].1);
        let parents: Vec<Option<usize>> =
            all.iter().map(|it| if it.parent == 0 { None } else { find(it.parent) }).collect();
        let homes = homes(all, &parents);
        system.lost = all
            .iter()
            .zip(&parents)
            .filter(|(it, found)| it.parent != 0 && found.is_none())
            .count();

        // Spans that are no calls by themselves, because what they call has a span below them.
        let mut answered = vec![false; all.len()];
        for (at, parent) in parents.iter().enumerate() {
            let Some(parent) = *parent else { continue };
            let calls = matches!(all[at].kind, Kind::Client | Kind::Producer);
            answered[parent] |= homes[at] == at || calls;
        }
        let mut children = vec![0; all.len()];
        parents.iter().flatten().for_each(|parent| children[*parent] += 1);
        let mut trips = Vec::new();
        let mut made = Vec::new();
        let mut excused = vec![false; all.len()];
        let mut operations = vec![0; all.len()];
        for (at, span) in all.iter().enumerate() {
            let Span { kind, start, end, .. } = *span;
            if homes[at] != at {
                if kind == Kind::Producer || kind == Kind::Client && !answered[at] {
                    let to = system.leaf(span);
                    system.count(to, span);
                    made.push(Made { by: homes[at], to, start, end, inner: None });
                    excused[homes[at]] |= span.failed;
                }
                continue;
            }
            let sender = parents[at].map(|parent| &all[parent]);
            let sender = sender.filter(|it| it.kind == Kind::Producer).unwrap_or(span);
            let to = system.entry(span, &sender.peer);
            operations[at] = to;
            let part = system.operations[to].part;
            system.parts[part].sends &=
                !matches!(kind, Kind::Server | Kind::Consumer) && parents[at].is_none();
            // A span that is alone can be a call too.
            if parents[at].is_none() && kind == Kind::Client && !answered[at] {
                let to = system.leaf(span);
                system.count(to, span);
                made.push(Made { by: at, to, start, end, inner: None });
            }
            let Some(parent) = parents[at] else {
                system.operations[to].roots += 1;
                system.first = system.first.min(start);
                system.last = system.last.max(start);
                continue;
            };
            let caller = &all[parent];
            let by = homes[parent];
            excused[by] |= span.failed;
            match system.operations[to].event {
                // What a producer sends is counted with its own span, because it can have several receivers.
                Some(_) if caller.kind == Kind::Producer => {}
                Some(event) => {
                    system.count(event, caller);
                    made.push(Made { by, to: event, start, end: start, inner: None });
                }
                // The span of the caller has the time of the messages too.
                None if caller.kind == Kind::Client && children[parent] == 1 && by != parent => {
                    trips.push((caller.end - caller.start).saturating_sub(end - start));
                    let inner = Some(end - start);
                    made.push(Made { by, to, start: caller.start, end: caller.end, inner });
                }
                None => made.push(Made { by, to, start, end, inner: None }),
            }
        }
        system.find_network(trips);
        // What the network does not need is work of the caller.
        for call in &mut made {
            let longest =
                call.inner.map_or(u64::MAX, |inner| call.start + inner + 2 * system.network);
            call.end = call.end.min(longest);
        }
        by_key(&mut made, |call| call.start);
        by_key(&mut made, |call| call.by as u64);
        let mut made = made.as_slice();
        for (at, span) in all.iter().enumerate().filter(|(at, _)| homes[*at] == *at) {
            let count = made.iter().take_while(|call| call.by == at).count();
            let (calls, rest) = made.split_at(count);
            made = rest;
            system.sum_up(operations[at], span, calls, span.failed && !excused[at]);
        }
        system
    }

    /// A message takes half of the time that calls take besides the work of the other side, and leaves time for the
    /// work of databases.
    fn find_network(&mut self, mut trips: Vec<u64>) {
        by_key(&mut trips, |time| *time);
        let mut network = Nearest.of(&trips, 500).map_or(250, |median| median / 2);
        for operation in &self.operations {
            if matches!(self.parts[operation.part].kind, PartKind::Store | PartKind::External) {
                let mut times = operation.times.clone();
                by_key(&mut times, |time| *time);
                network = network.min(Nearest.of(&times, 500).unwrap_or(0) / 4);
            }
        }
        self.network = two_digits(network.clamp(50, 1_000_000));
    }

    fn part(&mut self, name: &str, kind: PartKind) -> usize {
        let known = self.parts.iter().position(|it| it.kind == kind && it.name == name);
        known.unwrap_or_else(|| {
            if self.parts.len() >= PARTS {
                return PARTS - 1;
            }
            let name = name.into();
            self.parts.push(Part { name, kind, count: 0, instances: Vec::new(), sends: false });
            self.parts.len() - 1
        })
    }

    fn operation(&mut self, part: usize, name: String, event: Option<usize>) -> usize {
        let known = |it: &Operation| it.part == part && it.name == name && it.event == event;
        if let Some(known) = self.operations.iter().position(known) {
            return known;
        }
        if self.operations.len() >= OPERATIONS
            && let Some(first) = self.operations.iter().position(|it| it.part == part)
        {
            return first;
        }
        self.operations.push(Operation {
            part,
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
    fn entry(&mut self, span: &Span, sender: &Peer) -> usize {
        if let (Kind::Consumer, Peer::Broker(broker, event)) = (span.kind, sender) {
            let broker = self.part(broker, PartKind::Broker);
            let event = self.operation(broker, event.clone(), None);
            return self.operation(span.service, String::new(), Some(event));
        }
        self.operation(span.service, subject(&span.name), None)
    }

    /// What a span calls that has no span of the other side.
    fn leaf(&mut self, span: &Span) -> usize {
        let (part, name) = match &span.peer {
            Peer::Store(name, writes) => {
                (self.part(name, PartKind::Store), if *writes { "write" } else { "read" }.into())
            }
            Peer::Broker(name, event) => (self.part(name, PartKind::Broker), event.clone()),
            Peer::Other(name) => (self.part(name, PartKind::External), "call".into()),
        };
        self.operation(part, name, None)
    }

    /// Counts a call of something that has no spans itself.
    fn count(&mut self, to: usize, span: &Span) {
        let operation = &mut self.operations[to];
        operation.count += 1;
        operation.failed += u32::from(span.failed);
        operation.times.push(span.end - span.start);
        self.parts[operation.part].count += 1;
    }

    /// Adds a request of an operation, with its calls in the order in which they began.
    fn sum_up(&mut self, operation: usize, span: &Span, calls: &[Made], failed: bool) {
        let it = &mut self.operations[operation];
        let (mut waited, mut until) = (0, span.start);
        let mut seen: Vec<usize> = Vec::new();
        for call in calls {
            let (start, end) =
                (call.start.clamp(until, span.end.max(until)), call.end.min(span.end));
            waited += end.saturating_sub(start);
            until = until.max(end);
            let nth = seen.iter().filter(|to| **to == call.to).count();
            if nth >= REPEATED {
                continue;
            }
            seen.push(call.to);
            let known = it.calls.iter().position(|known| (known.to, known.nth) == (call.to, nth));
            let place = known.unwrap_or_else(|| {
                it.calls.push(Call { to: call.to, nth, count: 0, start: 0, end: 0 });
                it.calls.len() - 1
            });
            let known = &mut it.calls[place];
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
        self.parts[it.part].count += 1;
    }
}

/// For each span, the first one of the same service above it.
fn homes(all: &[Span], parents: &[Option<usize>]) -> Vec<usize> {
    const UNKNOWN: usize = usize::MAX;
    let mut homes = vec![UNKNOWN; all.len()];
    for span in 0..all.len() {
        let mut path = Vec::new();
        let mut at = span;
        let home = loop {
            if homes[at] != UNKNOWN {
                break homes[at];
            }
            // If parents form a circle, it ends here.
            homes[at] = at;
            path.push(at);
            match parents[at] {
                Some(parent) if all[parent].service == all[at].service => at = parent,
                _ => break at,
            }
        };
        path.into_iter().for_each(|below| homes[below] = home);
    }
    homes
}

/// What an operation is about: `GET /api/carts/{id}` is get carts, and `shop.Cart/GetCart` is get cart.
fn subject(name: &str) -> String {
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

//! Perfetto: a timeline in the format of Chrome traces, for <https://ui.perfetto.dev>.
//!
//! Each node is a thread. Its states are slices, and the events that it handles are slices of one
//! microsecond on them. Arrows connect the event that sent a message with the one that received it.
//! Messages in flight and operations of clients can overlap, so they are asynchronous slices in
//! separate processes. Times are in virtual microseconds.

use std::collections::BTreeMap;
use std::io::{self, Write};

use super::jsonl::kind;
use super::{Excerpt, json};
use kernel::action::Action;
use kernel::host::Status;
use kernel::ids::{NodeId, RecordId};
use kernel::narrate::Line;
use kernel::record::{EventKind, Record};
use kernel::time::Time;
use pattern::labels::Labels;
use run::Sim;
use serde::Serialize;

/// The process of the nodes, whose threads are numbered from 1.
const CLUSTER: u32 = 1;
/// The process of the messages in flight.
const NETWORK: u32 = 2;
/// The process of the operations of clients.
const CLIENTS: u32 = 3;
/// The process of spans.
const WORK: u32 = 4;

/// Writes the trace.
pub fn write(excerpt: &mut Excerpt, out: &mut dyn Write) -> io::Result<()> {
    let states = states(excerpt);
    let mut trace = Trace { out, empty: true, open: BTreeMap::new() };
    trace.out.write_all(b"{\"displayTimeUnit\":\"ms\",\"traceEvents\":[\n")?;
    let labels = excerpt.given_labels();
    trace.names(excerpt.sim, &labels)?;
    // A state has to be written before the events within it.
    for state in &states {
        trace.state(state)?;
    }
    excerpt.for_each_named_line(|sim, record, line| trace.take(sim, record, line))?;
    trace.close(excerpt.to())?;
    out.write_all(b"\n]")?;
    excerpt.omit_untraced();
    if let Some(omitted) = excerpt.omitted() {
        out.write_all(b",\"otherData\":")?;
        json::object(out, |row| row.text("omitted", &omitted))?;
    }
    out.write_all(b"}\n")
}

/// A period in which a node has one state.
struct State {
    node: NodeId,
    name: &'static str,
    from: Time,
    to: Time,
}

/// The known state of a node.
#[derive(Clone, Copy)]
struct Condition {
    status: Status,
    /// Its state; `None` from a boot until the first transition.
    state: Option<u8>,
}

/// The states of all nodes during the excerpt, with their beginnings and ends.
fn states(excerpt: &mut Excerpt) -> Vec<State> {
    let range = excerpt.range();
    let sim = &*excerpt.sim;
    // The state after a boot is unknown until the first transition, so earlier records count.
    let records =
        sim.records().entries(0).take_while(|it| it.0 < range.end as usize).map(|it| it.1);
    let frame = sim.frame();
    let mut states = Vec::new();
    for node in &frame.nodes {
        let mut since = Time::ZERO;
        let mut now = Condition { status: Status::Down, state: None };
        let mut push = |now: Condition, from: Time, to: Time, next: Option<u8>| {
            let state = now.state.or(next).unwrap_or(0);
            let declared = &sim.info().roles[usize::from(node.role)].diagram.states;
            let name = match now.status {
                Status::Up => declared.get(usize::from(state)).map_or("up", |it| it.name),
                Status::Paused => "paused",
                Status::Down => "down",
            };
            let from = from.max(excerpt.from);
            if to > from {
                states.push(State { node: node.id, name, from, to });
            }
        };
        for record in records.clone().filter(|record| record.node == node.id) {
            let (next, left) = match record.what {
                EventKind::Booted => (Condition { status: Status::Up, state: None }, None),
                EventKind::Crashed => (Condition { status: Status::Down, state: None }, None),
                EventKind::Paused => (Condition { status: Status::Paused, ..now }, None),
                EventKind::Resumed => (Condition { status: Status::Up, ..now }, None),
                EventKind::Moved { from, to } => (Condition { state: Some(to), ..now }, Some(from)),
                // Other records do not change the state.
                _ => continue,
            };
            push(now, since, record.at, left);
            (now, since) = (next, record.at);
        }
        push(now, since, frame.now, Some(node.state));
    }
    states
}

struct Trace<'a> {
    out: &'a mut dyn Write,
    empty: bool,
    /// The open asynchronous slices, with their names.
    open: BTreeMap<Slice, String>,
}

/// An asynchronous slice: its process, and its number there.
type Slice = (u32, u32);

/// An event of the trace. Its phase decides which of the optional fields it has.
#[derive(Default, Serialize)]
struct Event<'a> {
    ph: &'a str,
    pid: u32,
    tid: u32,
    ts: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    dur: Option<u64>,
    /// The scope of an instant.
    #[serde(skip_serializing_if = "Option::is_none")]
    s: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    cat: Option<&'a str>,
    name: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<u32>,
    /// The binding point of an arrow.
    #[serde(skip_serializing_if = "Option::is_none")]
    bp: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    args: Option<Args<'a>>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum Args<'a> {
    Name { name: &'a str },
    Order { sort_index: u32 },
    Record { place: &'a str, text: &'a str, record: u32 },
}

impl<'a> Event<'a> {
    /// An event with its phase, its process and thread, its time and its name.
    fn new(ph: &'a str, (pid, tid): (u32, u32), at: Time, name: &'a str) -> Event<'a> {
        Event { ph, pid, tid, ts: at.0, name, ..Event::default() }
    }

    /// An event for a record, on the thread of its node.
    fn of(ph: &'a str, record: &Record, line: &'a Line) -> Event<'a> {
        let event = Event::new(ph, (CLUSTER, thread(record.node)), record.at, &line.text);
        Event { cat: Some(kind(&record.what)), args: Some(about(line)), ..event }
    }
}

impl Trace<'_> {
    fn event(&mut self, event: Event) -> io::Result<()> {
        if !self.empty {
            self.out.write_all(b",\n")?;
        }
        self.empty = false;
        json::value(self.out, &event)
    }

    fn names(&mut self, sim: &dyn Sim, labels: &Labels) -> io::Result<()> {
        let processes = [(CLUSTER, "cluster"), (NETWORK, "network"), (CLIENTS, "clients")];
        let work = (!sim.spans().is_empty()).then_some((WORK, "work"));
        for (process, name) in processes.into_iter().chain(work) {
            self.metadata("process_name", (process, 0), Args::Name { name })?;
        }
        for id in sim.names().ids() {
            let track = (CLUSTER, thread(id));
            self.metadata("thread_name", track, Args::Name { name: &labels.with_name(id) })?;
            self.metadata("thread_sort_index", track, Args::Order { sort_index: thread(id) })?;
        }
        Ok(())
    }

    fn metadata(&mut self, name: &str, track: (u32, u32), args: Args) -> io::Result<()> {
        self.event(Event { args: Some(args), ..Event::new("M", track, Time::ZERO, name) })
    }

    fn state(&mut self, state: &State) -> io::Result<()> {
        let event = Event::new("X", (CLUSTER, thread(state.node)), state.from, state.name);
        self.event(Event { dur: Some(state.to.since(state.from).0), cat: Some("state"), ..event })
    }

    fn take(&mut self, sim: &dyn Sim, record: &Record, line: &Line) -> io::Result<()> {
        let track = (CLUSTER, thread(record.node));
        let id = line.record;
        match record.what {
            EventKind::Sent { kind, .. } => {
                self.arrow("s", track, record.at, id)?;
                let name = sim.info().messages[usize::from(kind)].name;
                self.begin((NETWORK, id.0), name, record.at, line)
            }
            EventKind::Delivered { .. } => {
                let began = self.end((NETWORK, record.cause.0), record.at)?;
                self.handle(record, line)?;
                if began { self.arrow("f", track, record.at, record.cause) } else { Ok(()) }
            }
            EventKind::Lost { .. } => {
                self.end((NETWORK, record.cause.0), record.at)?;
                self.instant(record, line, "t")
            }
            EventKind::Expired { .. } => self.handle(record, line),
            EventKind::Invoked(index) => {
                let name = sim.history()[index as usize].call.to_string();
                self.begin((CLIENTS, index), &name, record.at, line)
            }
            EventKind::Completed(index) => self.end((CLIENTS, index), record.at).map(drop),
            // A node handles an input like a message.
            EventKind::Acted(index) if is_input(sim, index) => self.handle(record, line),
            EventKind::Acted(_) | EventKind::Violated(_) => self.instant(record, line, "g"),
            EventKind::Booted
            | EventKind::Crashed
            | EventKind::Paused
            | EventKind::Resumed
            | EventKind::Slowed(_)
            | EventKind::Wiped
            | EventKind::Clogged
            | EventKind::Unclogged
            | EventKind::Noted(_) => self.instant(record, line, "t"),
            EventKind::Opened(index) => {
                let name = &sim.spans()[index as usize].name;
                self.begin((WORK, index), name, record.at, line)
            }
            EventKind::Closed(index) => self.end((WORK, index), record.at).map(drop),
            // This was written as a slice.
            EventKind::Moved { .. } => Ok(()),
            // This belongs to charts.
            EventKind::Measured { .. } => Ok(()),
        }
    }

    /// Writes an event that a node handles. It takes no virtual time, but gets a microsecond to be
    /// visible.
    fn handle(&mut self, record: &Record, line: &Line) -> io::Result<()> {
        self.event(Event { dur: Some(1), ..Event::of("X", record, line) })
    }

    /// Writes an end of an arrow, which is connected to the event that the node handles at this
    /// time.
    fn arrow(&mut self, phase: &str, track: (u32, u32), at: Time, id: RecordId) -> io::Result<()> {
        let event = Event::new(phase, track, at, "message");
        self.event(Event { cat: Some("message"), id: Some(id.0), bp: Some("e"), ..event })
    }

    fn instant(&mut self, record: &Record, line: &Line, scope: &str) -> io::Result<()> {
        self.event(Event { s: Some(scope), ..Event::of("i", record, line) })
    }

    fn begin(&mut self, slice: Slice, name: &str, at: Time, line: &Line) -> io::Result<()> {
        self.open.insert(slice, name.to_string());
        let event = Event { args: Some(about(line)), ..Event::new("b", (slice.0, 0), at, name) };
        self.event(Event { cat: Some(category(slice)), id: Some(slice.1), ..event })
    }

    /// Ends a slice; false if it began before the excerpt and so was not written.
    fn end(&mut self, slice: Slice, at: Time) -> io::Result<bool> {
        let Some(name) = self.open.remove(&slice) else { return Ok(false) };
        let event = Event::new("e", (slice.0, 0), at, &name);
        self.event(Event { cat: Some(category(slice)), id: Some(slice.1), ..event })?;
        Ok(true)
    }

    /// Ends all open slices.
    fn close(&mut self, at: Time) -> io::Result<()> {
        let open: Vec<Slice> = self.open.keys().copied().collect();
        open.into_iter().try_for_each(|slice| self.end(slice, at).map(drop))
    }
}

fn is_input(sim: &dyn Sim, index: u32) -> bool {
    sim.actions().get(index as usize).is_some_and(|it| matches!(it.action, Action::Input(..)))
}

fn thread(node: NodeId) -> u32 {
    u32::from(node.0) + 1
}

fn category((process, _): Slice) -> &'static str {
    match process {
        NETWORK => "message",
        WORK => "span",
        _ => "operation",
    }
}

/// The id and the text of a record.
fn about(line: &Line) -> Args<'_> {
    Args::Record { place: &line.place, text: &line.text, record: line.record.0 }
}

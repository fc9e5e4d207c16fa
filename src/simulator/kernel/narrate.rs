//! Describes records as text, for the table of events and for golden runs.
//!
//! The texts are created while a run passes the records, because the contents of messages and
//! timers are only known then. So the records themselves stay small.

use std::fmt;
use std::ops::Range;

use crate::action::Action;
use crate::history::{Call, Outcome};
use crate::ids::{Names, NodeId, RecordId};
use crate::record::{EventKind, Loss, Record};
use crate::time::{Duration, Time};

/// The number of values that are named of what a client has read.
const LISTED: usize = 100;

/// A record as text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// The record.
    pub record: RecordId,
    /// Its time.
    pub at: Time,
    /// The node, or the sender and receiver of a message: `n0`, `n0 → n1`.
    pub place: String,
    /// What happened: `RequestVote term 2, log 2@1`.
    pub text: String,
    /// The record as data, for runs that do not keep it.
    pub data: Record,
}

/// A line of a golden run: `   1.309000s  n0 → n2  RequestVote term 2`.
impl fmt::Display for Line {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let us = self.at.0;
        write!(f, "{:>4}.{:06}s  {:<7}  {}", us / 1_000_000, us % 1_000_000, self.place, self.text)
    }
}

/// Creates the lines of a range of records while the run passes them.
#[derive(Clone, Debug)]
pub struct Narrator {
    /// The range of records.
    pub wanted: Range<u32>,
    /// The lines so far.
    pub lines: Vec<Line>,
}

/// The names of a protocol's parts. The kernel itself only uses their numbers.
#[derive(Clone, Debug)]
pub struct Vocabulary {
    /// The name of the protocol.
    pub protocol: &'static str,
    /// The names of the kinds of messages.
    pub messages: Vec<&'static str>,
    /// The names of the kinds of timers.
    pub timers: Vec<&'static str>,
    /// The names of the metrics, with their units.
    pub metrics: Vec<(&'static str, &'static str)>,
    /// The state diagram of each role.
    pub machines: Vec<Machine>,
    /// Writes an action in the syntax of scenarios.
    pub write_action: fn(&Action, &Names) -> String,
}

/// The state diagram of a role.
#[derive(Clone, Debug)]
pub struct Machine {
    /// The names of the states.
    pub states: Vec<&'static str>,
    /// The declared transitions, as pairs of states.
    pub moves: Vec<(u8, u8)>,
}

/// The names that are needed to describe records.
#[derive(Clone, Copy)]
pub struct Terms<'a> {
    /// The names of the protocol's parts.
    pub vocabulary: &'a Vocabulary,
    /// The names of the nodes.
    pub names: &'a Names,
    /// The roles of the nodes.
    pub roles: &'a [u8],
}

impl Narrator {
    /// A narrator of the given records.
    pub fn of(wanted: Range<u32>) -> Narrator {
        Narrator { wanted, lines: Vec::new() }
    }

    /// Whether the range contains a record.
    pub fn wants(&self, id: RecordId) -> bool {
        self.wanted.contains(&id.0)
    }

    /// Describes a record. `detail` is what only the running simulation knows: the content of a
    /// message, the text of a note, or an action in the syntax of scenarios.
    pub fn write_record(&mut self, id: RecordId, record: &Record, words: Terms, detail: String) {
        let (place, text) = words.write_record(record, detail);
        self.lines.push(Line { record: id, at: record.at, place, text, data: *record });
    }
}

impl Terms<'_> {
    fn write_record(&self, record: &Record, detail: String) -> (String, String) {
        let node = record.node;
        let here = || self.names.of(node).to_string();
        let along = |from: NodeId, arrow: &str, to: NodeId| {
            format!("{} {arrow} {}", self.names.of(from), self.names.of(to))
        };
        match record.what {
            EventKind::Booted => (here(), "boots".into()),
            EventKind::Crashed => (here(), "crashes".into()),
            EventKind::Paused => (here(), "pauses".into()),
            EventKind::Resumed => (here(), "goes on".into()),
            EventKind::Sent { to, kind, copy, .. } => {
                let doubled = if copy > 0 { ", doubled" } else { "" };
                (along(node, "→", to), format!("{}{doubled}", self.message(kind, &detail)))
            }
            EventKind::Delivered { from, kind, .. } => {
                (along(node, "←", from), self.message(kind, &detail))
            }
            EventKind::Lost { from, kind, why: reason, .. } => {
                let reason = match reason {
                    Loss::Chance => "lost",
                    Loss::Cut => "lost: the link is cut",
                    Loss::Down => "lost: the receiver is down",
                    Loss::Dropped => "dropped",
                };
                (along(from, "⇥", node), format!("{}, {reason}", self.message(kind, &detail)))
            }
            EventKind::Expired { kind } => {
                (here(), self.vocabulary.timers[usize::from(kind)].to_string())
            }
            EventKind::Moved { from, to } => {
                let machine = &self.vocabulary.machines[usize::from(self.roles[node.index()])];
                let name = |state: u8| machine.states[usize::from(state)];
                (here(), format!("{} → {}", name(from), name(to)))
            }
            EventKind::Acted(_) => ("action".into(), detail),
            EventKind::Violated(_)
            | EventKind::Noted(_)
            | EventKind::Invoked(_)
            | EventKind::Completed(_)
            | EventKind::Opened(_)
            | EventKind::Closed(_) => (here(), detail),
            EventKind::Slowed(0) => (here(), "is no longer slow".into()),
            EventKind::Slowed(by) => {
                (here(), format!("takes {} for every event", Duration(u64::from(by))))
            }
            EventKind::Wiped => (here(), "loses its disk".into()),
            EventKind::Clogged => (here(), "is clogged".into()),
            EventKind::Unclogged => (here(), "is unclogged".into()),
            EventKind::Measured { metric, value } => {
                let (name, unit) = self.vocabulary.metrics[usize::from(metric)];
                (here(), format!("{name}: {value}{unit}"))
            }
        }
    }

    fn message(&self, kind: u8, label: &str) -> String {
        let name = self.vocabulary.messages[usize::from(kind)];
        if label.is_empty() { name.to_string() } else { format!("{name} {label}") }
    }
}

impl fmt::Display for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Call::Read(key) => write!(f, "get {key}"),
            Call::Write(key, value) => write!(f, "put {key}={value}"),
            Call::CompareAndSet(key, old, new) => write!(f, "put {key}={new} if {old}"),
            Call::Append(key, value) => write!(f, "append {value} to {key}"),
            Call::Acquire(key) => write!(f, "lock {key}"),
            Call::Release(key) => write!(f, "unlock {key}"),
            Call::Enqueue(key, value) => write!(f, "enqueue {value} in {key}"),
            Call::Dequeue(key) => write!(f, "dequeue from {key}"),
            Call::Add(key, value) => write!(f, "add {value} to {key}"),
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Outcome::Done(Some(value)) => write!(f, "done: {value}"),
            Outcome::Done(None) => f.write_str("done"),
            Outcome::Failed => f.write_str("failed"),
            Outcome::Unknown => f.write_str("outcome unknown"),
            Outcome::Refused => f.write_str("refused"),
            Outcome::Listed(values) => {
                f.write_str("done:")?;
                values.iter().take(LISTED).try_for_each(|value| write!(f, " {value}"))?;
                match values.len().saturating_sub(LISTED) {
                    0 => Ok(()),
                    more => write!(f, " and {more} more"),
                }
            }
        }
    }
}

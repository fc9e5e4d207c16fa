//! The steps of a sequence diagram: arrows between nodes, and notes over them.
//!
//! Such diagrams have no time axis, and their arrows are horizontal. So an arrow is at the time at
//! which the message arrived or was lost, and its text says when it was sent. Messages that are
//! still in flight come last. This module does not depend on the format of the diagram.

use std::collections::BTreeMap;
use std::io;

use super::Excerpt;
use kernel::ids::{Names, NodeId, RecordId};
use kernel::narrate::Line;
use kernel::order::by_key;
use kernel::record::{EventKind, Record};
use kernel::time::Time;
use pattern::labels::Labels;
use run::Sim;
use scenario::Note;
use view::text::count;

/// The steps of a diagram.
#[derive(Debug)]
pub struct Sequence {
    /// The steps, in order.
    pub steps: Vec<Step>,
    /// The number of messages that were left out.
    pub left_out: u32,
    /// The start of the excerpt.
    from: Time,
    /// How many more messages fit. At 0, the diagram ends.
    room: u32,
    /// The messages in flight, by the record of their sending.
    flying: BTreeMap<RecordId, Arrow>,
}

/// A step of a diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// A message.
    Arrow(Arrow),
    /// A text.
    Note {
        /// The node it is about; `None` if it is about all.
        over: Option<NodeId>,
        /// The text in one line.
        text: String,
        /// The time that it is about.
        at: Time,
    },
}

/// A message from one node to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Arrow {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// Its content, and why it was lost if it was.
    pub text: String,
    /// When it was sent.
    pub sent: Time,
    /// What happened to it.
    pub end: End,
}

/// The end of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// It arrived.
    Arrived(Time),
    /// It was lost.
    Lost(Time),
    /// It is still in flight.
    UnderWay,
}

impl Sequence {
    /// The steps of an excerpt, with at most `most` messages.
    pub fn of(excerpt: &mut Excerpt, most: u32) -> io::Result<Sequence> {
        let (from, to) = (excerpt.from, excerpt.to());
        let mut sequence =
            Sequence { steps: Vec::new(), left_out: 0, from, room: most, flying: BTreeMap::new() };
        let notes = excerpt.notes();
        let notes = notes.iter().filter(|note| (from..=to).contains(&note.at));
        let mut notes = notes.peekable();
        excerpt.for_each_narrated_line(|sim, record, line| {
            // A note comes after all events of its time.
            while let Some(note) = notes.next_if(|note| note.at < record.at) {
                sequence.note(note);
            }
            sequence.take(sim, record, line);
            Ok(())
        })?;
        notes.for_each(|note| sequence.note(note));
        let flying = std::mem::take(&mut sequence.flying);
        sequence.steps.extend(flying.into_values().map(Step::Arrow));
        let labels = excerpt.sim.labels();
        for step in &mut sequence.steps {
            let (Step::Arrow(Arrow { text, .. }) | Step::Note { text, .. }) = step;
            *text = labels.substitute(text);
        }
        Ok(sequence)
    }

    fn take(&mut self, sim: &dyn Sim, record: &Record, line: &Line) {
        let (here, at) = (record.node, record.at);
        match record.what {
            EventKind::Sent { to, .. } => {
                let end = End::UnderWay;
                let arrow = Arrow { from: here, to, text: line.text.clone(), sent: at, end };
                if self.has_room() {
                    self.flying.insert(line.record, arrow);
                }
            }
            EventKind::Delivered { from, .. } => {
                self.end(sim, record, line, from, End::Arrived(at))
            }
            EventKind::Lost { from, .. } => self.end(sim, record, line, from, End::Lost(at)),
            // An action on the cluster is shown over all nodes.
            EventKind::Acted(_) => self.say(None, &line.text, at),
            // The initial boots are left out.
            EventKind::Booted if record.cause == RecordId::NONE => {}
            EventKind::Booted
            | EventKind::Crashed
            | EventKind::Paused
            | EventKind::Resumed
            | EventKind::Slowed(_)
            | EventKind::Wiped
            | EventKind::Clogged
            | EventKind::Unclogged
            | EventKind::Moved { .. }
            | EventKind::Noted(_)
            | EventKind::Invoked(_)
            | EventKind::Completed(_)
            | EventKind::Violated(_) => self.say(Some(here), &line.text, at),
            // The effects of timers are shown, but timers and measurements themselves are too
            // frequent.
            EventKind::Expired { .. } | EventKind::Measured { .. } => {}
            // Spans are not events.
            EventKind::Opened(_) | EventKind::Closed(_) => {}
        }
    }

    /// Ends a message, which may have been sent before the excerpt.
    fn end(&mut self, sim: &dyn Sim, record: &Record, line: &Line, from: NodeId, end: End) {
        let sent = sim.records().get(record.cause.index()).map_or(Time::ZERO, |it| it.at);
        let known = self.flying.remove(&record.cause).is_some();
        // If it was sent within the excerpt and is unknown, it was left out.
        if known || sent < self.from && self.has_room() {
            let (to, text) = (record.node, line.text.clone());
            self.steps.push(Step::Arrow(Arrow { from, to, text, sent, end }));
        }
    }

    /// Reserves space for a message, or counts it as left out.
    fn has_room(&mut self) -> bool {
        let has_room = self.room > 0;
        if has_room {
            self.room -= 1;
        } else {
            self.left_out += 1;
        }
        has_room
    }

    fn note(&mut self, note: &Note) {
        self.say(note.node, &note.text, note.at);
    }

    fn say(&mut self, over: Option<NodeId>, text: &str, at: Time) {
        if self.left_out == 0 {
            self.steps.push(Step::Note { over, text: text.into(), at });
        }
    }
}

fn nodes(steps: &[Step]) -> Vec<NodeId> {
    let ends = steps.iter().flat_map(|step| match step {
        Step::Arrow(arrow) => [Some(arrow.from), Some(arrow.to)],
        Step::Note { over, .. } => [*over, None],
    });
    let mut nodes: Vec<NodeId> = ends.flatten().collect();
    by_key(&mut nodes, |id| u64::from(id.0));
    nodes.dedup();
    nodes
}

/// The participants of a diagram. There is at least one, because a note has to be over somebody.
pub(crate) struct Participants<'a> {
    names: &'a Names,
    labels: &'a Labels,
    nodes: Vec<NodeId>,
}

impl<'a> Participants<'a> {
    /// The nodes that occur in some steps.
    pub fn of(steps: &[Step], sim: &'a dyn Sim) -> Participants<'a> {
        let nodes = Some(nodes(steps)).filter(|it| !it.is_empty()).unwrap_or(vec![NodeId(0)]);
        Participants { names: sim.names(), labels: sim.labels(), nodes }
    }

    /// The identifier of each, and its label if that differs.
    pub fn declarations(&self) -> impl Iterator<Item = (String, Option<&str>)> {
        self.nodes.iter().map(|node| {
            let (id, label) = (self.id(*node), self.labels.of(*node));
            let label = (label != id).then_some(label);
            (id, label)
        })
    }

    /// The identifier of a node. Only a name like `n0` is certain to be neither a keyword nor a part of an arrow, so
    /// `order-api` becomes `p1_order_api`.
    pub fn id(&self, node: NodeId) -> String {
        let name = self.names.of(node);
        match name.as_bytes() {
            [b'a'..=b'z', digits @ ..]
                if !digits.is_empty() && digits.iter().all(u8::is_ascii_digit) =>
            {
                name.into()
            }
            _ => format!("p{}_{}", node.0, name.replace(|c: char| !c.is_ascii_alphanumeric(), "_")),
        }
    }

    /// Whom a note is over: one node, or else the first and the last.
    pub fn over(&self, node: Option<NodeId>) -> String {
        match (node, self.nodes.as_slice()) {
            (None, [first, .., last]) => format!("{},{}", self.id(*first), self.id(*last)),
            _ => self.id(node.unwrap_or(self.nodes[0])),
        }
    }
}

/// The sentence for a diagram that ends before its excerpt does.
pub(crate) fn truncation(shown: &[Step], left_out: usize) -> String {
    let shown = shown.iter().filter(|it| matches!(it, Step::Arrow(_))).count();
    let [shown, total] = [shown, shown + left_out].map(|it| count(it as u64));
    format!("The diagram is truncated after {shown} of {total} messages")
}

/// A time in milliseconds, because more digits would fill the diagram.
pub fn clock(at: Time) -> String {
    let ms = at.0 / 1_000;
    format!("{}.{:03}", ms / 1_000, ms % 1_000)
}

impl Arrow {
    /// When it was sent and when it ended: `1.294 to 1.309 s`.
    pub fn times(&self) -> String {
        let sent = clock(self.sent);
        match self.end {
            End::Arrived(at) | End::Lost(at) => format!("{sent} to {} s", clock(at)),
            End::UnderWay => format!("sent {sent} s, in flight"),
        }
    }
}

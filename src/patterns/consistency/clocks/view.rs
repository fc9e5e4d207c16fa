//! What a node's card and the inspector show, and how timestamps and writes are printed.

use std::fmt;

use super::protocol::{Hybrid, Logical, Snowflake, Write};
use super::{Clock, Clocks, Disk, Message, State};
use common::truetime::in_millis;
use pattern::prelude::*;

pub(super) fn state(state: &State) -> u8 {
    *state as u8
}

pub(super) fn node(params: &Clocks, _: &State, disk: &Disk) -> NodeView {
    self::disk(params, disk)
}

pub(super) fn disk(params: &Clocks, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    let value = register_text(disk);
    match disk.register.len() {
        0 => common::fact!(view, "no value"),
        1 | 2 => common::fact!(view, "has {value}"),
        many => common::fact!(view, "{many} siblings"),
    }
    view.field("register", value);
    view.field("Lamport clock", disk.clocks.lamport);
    view.field("vector clock", disk.clocks.vector_text(params.nodes));
    view.field("hybrid clock", disk.clocks.hybrid);
    if let Some(write) = &disk.stamped {
        common::fact!(view, "wrote {write}");
        view.field("last write", format_args!("{write} at {}", params.stamp(write)));
    }
    view
}

pub(super) fn message(params: &Clocks, message: &Message) -> MessageView {
    let Message::Replicate(write) = message else { return MessageView::default() };
    MessageView::new(write, &[("timestamp", &params.stamp(write))])
}

pub(super) fn register_text(disk: &Disk) -> String {
    if disk.register.is_empty() { "empty".into() } else { join(&disk.register, " ") }
}

impl Clocks {
    /// The timestamp of a write by the clock that orders writes.
    pub(super) fn stamp(&self, write: &Write) -> String {
        self.stamp_by(self.clock, write)
    }

    pub(super) fn stamp_by(&self, clock: Clock, write: &Write) -> String {
        match clock {
            Clock::Wall => in_millis(write.wall).to_string(),
            Clock::Lamport => write.logical.lamport.to_string(),
            Clock::Vector => write.logical.vector_text(self.nodes),
            Clock::Hybrid => write.logical.hybrid.to_string(),
            Clock::TrueTime => in_millis(write.commit).to_string(),
            Clock::Snowflake => write.id.map(|id| id.to_string()).unwrap_or_default(),
        }
    }
}

impl Logical {
    /// The vector clock with a counter for each node: `[2,1,0]`.
    pub(super) fn vector_text(&self, nodes: u16) -> String {
        format!("[{}]", join((0..nodes).map(|node| self.vector.get(NodeId(node))), ","))
    }
}

/// `1.5s`, or `1.5s+2` with a counter.
impl fmt::Display for Hybrid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.counter {
            0 => write!(f, "{}", in_millis(self.time)),
            counter => write!(f, "{}+{counter}", in_millis(self.time)),
        }
    }
}

/// Milliseconds, node and sequence: `1500-0-1`.
impl fmt::Display for Snowflake {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}-{}", self.time.0 / 1_000, self.node.0, self.sequence)
    }
}

/// `a2` is the second write of the first node.
impl fmt::Display for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", char::from(b'a' + self.node.0 as u8), self.number)
    }
}

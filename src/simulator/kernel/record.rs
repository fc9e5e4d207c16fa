//! The records of a run: everything that has happened, in order, each with its cause.
//!
//! A record is small plain data, so that millions fit into memory. Texts, such as the content of a
//! message, are created on demand by running that part again: see [`crate::narrate`].

use crate::blocks::Blocks;
use crate::ids::{MessageId, NodeId, RecordId};
use crate::time::Time;

/// The records of a run, by id.
pub type Records = Blocks<Record>;

/// A record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Record {
    /// When, in virtual time.
    pub at: Time,
    /// The record that caused it. A delivery is caused by its sending; a sending by the event whose
    /// handler sent the message; an expired timer by the event whose handler set it.
    pub cause: RecordId,
    /// The node. For a lost message: its receiver. For an action on several nodes or on the
    /// network: the first of them.
    pub node: NodeId,
    /// What happened.
    pub what: EventKind,
}

/// The kinds of records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum EventKind {
    /// The node booted.
    Booted,
    /// The node crashed.
    Crashed,
    /// The node was paused.
    Paused,
    /// The node resumed.
    Resumed,
    /// The node sent a message.
    Sent {
        /// The receiver.
        to: NodeId,
        /// The number of the message on its link.
        nth: u32,
        /// The index of its kind.
        kind: u8,
        /// 0, or the number of the copy that the network created.
        copy: u8,
    },
    /// The node received a message and handled it.
    Delivered {
        /// The sender.
        from: NodeId,
        /// Its number on its link.
        nth: u32,
        /// The index of its kind.
        kind: u8,
        /// 0 for the original.
        copy: u8,
    },
    /// A message was lost.
    Lost {
        /// The sender.
        from: NodeId,
        /// Its number on its link.
        nth: u32,
        /// The index of its kind.
        kind: u8,
        /// 0 for the original.
        copy: u8,
        /// The reason.
        why: Loss,
    },
    /// A timer expired and was handled.
    Expired {
        /// The index of its kind.
        kind: u8,
    },
    /// The node changed its state.
    Moved {
        /// The previous state.
        from: u8,
        /// The new state.
        to: u8,
    },
    /// The node logged a message; its index among the run's notes.
    Noted(u32),
    /// An operation of a client began; its index in the run's history.
    Invoked(u32),
    /// An operation of a client ended; its index in the run's history.
    Completed(u32),
    /// An action was carried out; its index among the run's actions.
    Acted(u32),
    /// A property was violated; its index among the pattern's properties.
    Violated(u8),
    /// The processing time of the node for each event has changed, in microseconds; 0 if it is no
    /// longer slow.
    Slowed(u32),
    /// The disk of the node was deleted.
    Wiped,
    /// Messages from and to the node are held from now on.
    Clogged,
    /// The messages held for the node are delivered.
    Unclogged,
    /// The node reported a metric.
    Measured {
        /// The index of the metric.
        metric: u8,
        /// Its value.
        value: u32,
    },
    /// A span began; its index among the run's spans.
    Opened(u32),
    /// A span ended; its index among the run's spans.
    Closed(u32),
}

/// Why a message was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Loss {
    /// Because of the link's probability of loss.
    Chance,
    /// The link was cut when the message was half-way.
    Cut,
    /// The receiver was down, or crashed before it handled the message.
    Down,
    /// The user dropped it.
    Dropped,
}

impl Record {
    /// The record as three words, for the digest. Different records have different words.
    #[inline(always)] // Most callers know the kind, so the match disappears.
    pub fn words(&self) -> [u64; 3] {
        let (tag, small, wide) = match self.what {
            EventKind::Booted => (0, [0; 3], 0),
            EventKind::Crashed => (1, [0; 3], 0),
            EventKind::Paused => (2, [0; 3], 0),
            EventKind::Resumed => (3, [0; 3], 0),
            EventKind::Sent { to, nth, kind, copy } => (4, [kind, copy, 0], along(to, nth)),
            EventKind::Delivered { from, nth, kind, copy } => {
                (5, [kind, copy, 0], along(from, nth))
            }
            EventKind::Lost { from, nth, kind, copy, why: reason } => {
                (6, [kind, copy, reason as u8], along(from, nth))
            }
            EventKind::Expired { kind } => (7, [kind, 0, 0], 0),
            EventKind::Moved { from, to } => (8, [from, to, 0], 0),
            EventKind::Noted(index) => (9, [0; 3], u64::from(index)),
            EventKind::Invoked(index) => (10, [0; 3], u64::from(index)),
            EventKind::Completed(index) => (11, [0; 3], u64::from(index)),
            EventKind::Acted(index) => (12, [0; 3], u64::from(index)),
            EventKind::Violated(index) => (13, [index, 0, 0], 0),
            EventKind::Slowed(by) => (14, [0; 3], u64::from(by)),
            EventKind::Wiped => (15, [0; 3], 0),
            EventKind::Clogged => (16, [0; 3], 0),
            EventKind::Unclogged => (17, [0; 3], 0),
            EventKind::Measured { metric, value } => (18, [metric, 0, 0], u64::from(value)),
            EventKind::Opened(index) => (19, [0; 3], u64::from(index)),
            EventKind::Closed(index) => (20, [0; 3], u64::from(index)),
        };
        let small = u64::from(u32::from_le_bytes([tag, small[0], small[1], small[2]]));
        let header = u64::from(self.cause.0) << 32 | small;
        [self.at.0, header, wide << 16 | u64::from(self.node.0)]
    }

    /// The message that this record is about, if any.
    pub fn message(&self) -> Option<MessageId> {
        match self.what {
            EventKind::Sent { to, nth, copy, .. } => {
                Some(MessageId { from: self.node, to, nth, copy })
            }
            EventKind::Delivered { from, nth, copy, .. }
            | EventKind::Lost { from, nth, copy, .. } => {
                Some(MessageId { from, to: self.node, nth, copy })
            }
            _ => None,
        }
    }
}

#[inline]
fn along(other: NodeId, nth: u32) -> u64 {
    u64::from(nth) << 16 | u64::from(other.0)
}

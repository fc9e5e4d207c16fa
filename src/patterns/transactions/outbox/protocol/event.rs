//! The data of the outbox pattern. An order is placed, paid and shipped, in that sequence. Each of these steps is a
//! *change*. A client asks for it with a *command*, and the consumers learn of it from an *event*.

use super::*;
use kernel::history::Key;
use kernel::ids::OpId;

/// The number of an order: the aggregate whose events must stay in sequence.
pub type Order = u16;

/// What happens to an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Step {
    Placed,
    Paid,
    Shipped,
}

impl Step {
    pub const ALL: [Step; 3] = [Step::Placed, Step::Paid, Step::Shipped];
}

/// A step of an order. It can happen only once, so it is the idempotency key of its command and of its event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Change {
    pub(crate) order: Order,
    pub(crate) step: Step,
}

impl Change {
    /// Its key in tables, which sorts by order and step.
    pub fn id(self) -> u32 {
        u32::from(self.order) * 3 + self.step as u32
    }

    /// The previous step of the same order.
    pub fn before(self) -> Option<Change> {
        let before = (self.step as usize).checked_sub(1)?;
        Some(Change { step: Step::ALL[before], ..self })
    }

    /// In the history of operations, each step is a set to which orders are added: `p`laced, `m`oney and `s`hipped.
    pub fn key(self) -> Key {
        Key(b"pms"[self.step as usize])
    }
}

/// A client's request for a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Command {
    /// The client's number for it.
    pub(crate) serial: u32,
    pub(crate) change: Change,
    /// Its operation in the history, and the root of its tracing spans.
    pub(crate) op: OpId,
    pub(super) span: SpanContext,
}

impl Command {
    /// The event that says that it was carried out.
    pub fn event(&self, at: Time) -> Event {
        let Command { change, op, span, .. } = *self;
        Event { change, op, span, at }
    }
}

/// The news that a change was made.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Event {
    pub(crate) change: Change,
    /// The operation and the span of its command.
    pub(super) op: OpId,
    pub(super) span: SpanContext,
    /// When it was created, by the clock of the node that did so.
    pub(super) at: Time,
}

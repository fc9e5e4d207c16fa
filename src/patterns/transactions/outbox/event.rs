//! Orders, their steps, and the events that describe these.

use common::spans::SpanContext;
use kernel::history::Key;
use kernel::ids::OpId;
use kernel::time::Time;

/// An order: the aggregate whose events must stay in order.
pub type Order = u16;

/// What happens to an order, one after the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Step {
    Placed,
    Paid,
    Shipped,
}

impl Step {
    /// All of them, as they follow each other.
    pub const ALL: [Step; 3] = [Step::Placed, Step::Paid, Step::Shipped];

    /// Its number, from 1: how many steps an order has taken with it.
    pub fn number(self) -> u8 {
        self as u8 + 1
    }

    /// What an order is then: `placed`.
    pub fn name(self) -> &'static str {
        ["placed", "paid", "shipped"][self as usize]
    }
}

/// A step of an order. It is the natural key of a command and its event, by which repetitions are
/// recognised.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Change {
    pub(super) order: Order,
    pub(super) step: Step,
}

impl Change {
    /// A number that sorts changes by order and step. It is their key in tables.
    pub fn id(self) -> u32 {
        u32::from(self.order) * 3 + self.step as u32
    }

    /// The step of the order that comes before it.
    pub fn before(self) -> Option<Change> {
        let before = (self.step as usize).checked_sub(1)?;
        Some(Change { step: Step::ALL[before], ..self })
    }

    /// The command that asks for it: `place 7`.
    pub fn command(self) -> String {
        format!("{} {}", ["place", "pay", "ship"][self.step as usize], self.order)
    }

    /// The step in one letter: placed, for money, sent. In the history it is a set that orders are
    /// added to.
    pub fn key(self) -> Key {
        Key(b"pms"[self.step as usize])
    }

    /// In at most four characters: `7p` is placed, `7$` paid, `7s` shipped.
    pub fn short(self) -> String {
        format!("{}{}", self.order % 1_000, ["p", "$", "s"][self.step as usize])
    }
}

/// `7 placed`.
impl std::fmt::Display for Change {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} {}", self.order, self.step.name())
    }
}

/// A command of a client. Repeating a completed one changes nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Command {
    /// The client's number for it.
    pub(super) serial: u32,
    pub(super) change: Change,
    /// The operation in the history.
    pub(super) op: OpId,
    /// The span of the client's work, which is the parent of all others.
    pub(super) span: SpanContext,
}

impl Command {
    /// The event that says that it was carried out.
    pub fn event(&self, at: Time) -> Event {
        let Command { change, op, span, .. } = *self;
        Event { change, op, span, at }
    }
}

/// An event about a change of an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Event {
    pub(super) change: Change,
    /// The operation that asked for it.
    pub(super) op: OpId,
    /// The span of the client's work.
    pub(super) span: SpanContext,
    /// When it was made, by the clock of the node that made it.
    pub(super) at: Time,
}

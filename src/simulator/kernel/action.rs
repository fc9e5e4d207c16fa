//! Actions: what can be done to a run from outside, as data. They are faults, repairs and inputs.
//!
//! The timed statements of a scenario, gestures on the page and the steps of a search are all
//! [`Action`]s. The crate `run` has their syntax.

use std::hash::{Hash, Hasher};

use crate::clock::ClockChange;
use crate::dist::Latency;
use crate::ids::{MessageId, NodeId};
use crate::time::{Duration, Time};

/// A fault, a repair or an input.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Action {
    /// Nodes crash: their volatile state, timers and waiting messages are lost; their disks stay.
    Crash(Vec<NodeId>),
    /// Crashed nodes boot again with their disks.
    Restart(Vec<NodeId>),
    /// Nodes stop handling events, which accumulate. This is like a long garbage collection.
    Pause(Vec<NodeId>),
    /// Paused nodes continue, beginning with the accumulated events.
    Resume(Vec<NodeId>),
    /// Separates groups of nodes, and replaces any earlier partition. A node in no group reaches
    /// all of them. The groups are drawn in this order.
    Partition(Vec<Vec<NodeId>>),
    /// Links lose all messages until they are healed.
    Cut(Vec<Link>),
    /// Ends the partition and all cuts, clogs and swizzles; or only the cuts of the given links.
    Heal(Vec<Link>),
    /// Changes the latency, loss, duplication or order of a link; `None` leaves a setting as it is.
    Shape(Link, LinkChange),
    /// Drops a message in flight.
    Drop(MessageId),
    /// Delays a message in flight.
    Delay(MessageId, Duration),
    /// Gives a node an input that the pattern defines, such as a command of a client.
    Input(NodeId, String),
    // The index of a variant is part of digests, so new variants have to be added at the end.
    /// Sets the processing time of nodes for each event; zero ends the slowness.
    Slow(Vec<NodeId>, Duration),
    /// Changes the offset or the drift of a node's clock.
    Clock(NodeId, ClockChange),
    /// Deletes the disks of nodes. Nodes that are running crash.
    Wipe(Vec<NodeId>),
    /// Sends a copy of a message in flight from its sender.
    Duplicate(MessageId),
    /// Delivers a message in flight immediately, even if it would have been lost.
    Deliver(MessageId),
    /// Makes a timer of a node expire immediately. If several of this kind are set, the earliest
    /// one is used. The kind has its declared name.
    Fire(NodeId, &'static str),
    /// Holds all messages from and to these nodes when they arrive.
    Clog(Vec<NodeId>),
    /// Delivers the held messages, in the order in which they arrived.
    Unclog(Vec<NodeId>),
    /// Clogs nodes one by one at random times in the first half of this duration, and unclogs them in
    /// another order in the second half.
    Swizzle(Vec<NodeId>, Duration),
}

impl Action {
    /// The number of nodes in its lists.
    pub fn named(&self) -> usize {
        match self {
            Action::Partition(groups) => groups.iter().map(Vec::len).sum(),
            Action::Crash(nodes)
            | Action::Restart(nodes)
            | Action::Pause(nodes)
            | Action::Resume(nodes)
            | Action::Slow(nodes, _)
            | Action::Wipe(nodes)
            | Action::Clog(nodes)
            | Action::Unclog(nodes)
            | Action::Swizzle(nodes, _) => nodes.len(),
            Action::Cut(_)
            | Action::Heal(_)
            | Action::Shape(..)
            | Action::Drop(_)
            | Action::Delay(..)
            | Action::Input(..)
            | Action::Clock(..)
            | Action::Duplicate(_)
            | Action::Deliver(_)
            | Action::Fire(..) => 0,
        }
    }

    /// The list of nodes that it affects in the same way, if it has one.
    pub fn nodes_mut(&mut self) -> Option<&mut Vec<NodeId>> {
        match self {
            Action::Crash(nodes)
            | Action::Restart(nodes)
            | Action::Pause(nodes)
            | Action::Resume(nodes)
            | Action::Slow(nodes, _)
            | Action::Wipe(nodes)
            | Action::Clog(nodes)
            | Action::Unclog(nodes)
            | Action::Swizzle(nodes, _) => Some(nodes),
            Action::Partition(_)
            | Action::Cut(_)
            | Action::Heal(_)
            | Action::Shape(..)
            | Action::Drop(_)
            | Action::Delay(..)
            | Action::Input(..)
            | Action::Clock(..)
            | Action::Duplicate(_)
            | Action::Deliver(_)
            | Action::Fire(..) => None,
        }
    }
}

/// A link between two nodes, in one or both directions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Link {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// Whether it includes the opposite direction.
    pub both: bool,
}

impl Link {
    /// The directed links: one or two.
    pub fn directions(self) -> impl Iterator<Item = (NodeId, NodeId)> {
        let back = self.both.then_some((self.to, self.from));
        std::iter::once((self.from, self.to)).chain(back)
    }
}

/// The properties of a link, or the defaults for all links.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct LinkSettings {
    /// How long messages travel.
    pub latency: Latency,
    /// The probability that a message is lost.
    pub loss: Ppm,
    /// The probability that a message is duplicated.
    pub duplication: Ppm,
    /// Whether messages may overtake each other.
    pub order: Order,
}

/// Whether the messages of a link can overtake each other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Order {
    /// They can: each arrives after its own latency.
    #[default]
    Any,
    /// They cannot: first in, first out.
    Fifo,
}

impl Default for LinkSettings {
    fn default() -> LinkSettings {
        LinkSettings {
            latency: Latency::Uniform(Duration::millis(10), Duration::millis(20)),
            loss: Ppm(0),
            duplication: Ppm(0),
            order: Order::Any,
        }
    }
}

impl LinkSettings {
    /// These settings after a change.
    pub fn with(self, change: LinkChange) -> LinkSettings {
        LinkSettings {
            latency: change.latency.unwrap_or(self.latency),
            loss: change.loss.unwrap_or(self.loss),
            duplication: change.duplication.unwrap_or(self.duplication),
            order: change.order.unwrap_or(self.order),
        }
    }
}

/// A change of a link's settings; `None` leaves a setting as it is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LinkChange {
    /// The new latency.
    pub latency: Option<Latency>,
    /// The new loss.
    pub loss: Option<Ppm>,
    /// The new duplication.
    pub duplication: Option<Ppm>,
    /// The new order.
    pub order: Option<Order>,
}

impl From<LinkSettings> for LinkChange {
    /// A change to exactly these settings.
    fn from(settings: LinkSettings) -> LinkChange {
        let LinkSettings { latency, loss, duplication, order } = settings;
        LinkChange {
            latency: Some(latency),
            loss: Some(loss),
            duplication: Some(duplication),
            order: Some(order),
        }
    }
}

impl Hash for LinkChange {
    /// The order is hashed only if it was changed. So the digests in links from before this setting
    /// existed stay valid.
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.latency, self.loss, self.duplication).hash(state);
        if let Some(order) = self.order {
            order.hash(state);
        }
    }
}

/// Parts per million: a probability without floats.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ppm(pub u32);

impl Ppm {
    /// A probability of one.
    pub const ONE: Ppm = Ppm(1_000_000);
}

/// An action and its time. It is carried out after all events of that time.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Timed {
    /// The time of the action.
    pub at: Time,
    /// What is done.
    pub action: Action,
}

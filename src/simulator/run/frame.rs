//! Frames: the state of a run at one moment, as plain data for drawing.
//!
//! Frames do not have the types of a pattern, and no positions. A new frame is created when
//! something has changed, not for each animation frame: the position of a message follows from its
//! times.

use std::sync::Arc;

use kernel::action::{Link, LinkSettings};
use kernel::clock::{Clock, Drift, Offset};
use kernel::flights::Flight;
use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use kernel::verdicts::ViolationEvent;
use kernel::world::BEYOND;
use pattern::labels::Labels;
use pattern::view::NodeView;

/// The state of a run at one moment.
#[derive(Clone, Debug, PartialEq)]
pub struct Frame {
    /// The virtual time.
    pub now: Time,
    /// The number of records up to this moment.
    pub records: u32,
    /// The digest of those records.
    pub digest: u64,
    /// What the nodes are called.
    pub labels: Arc<Labels>,
    /// All nodes, by id.
    pub nodes: Vec<NodeFrame>,
    /// All messages in flight, in the order of their sending.
    pub flights: Vec<Flight>,
    /// The groups of the current partition, in the order in which they are drawn; empty if there is
    /// none.
    pub partition: Vec<Vec<NodeId>>,
    /// When the partition began.
    pub partitioned_at: Time,
    /// Directed links that are cut individually, with the time of the cut.
    pub cuts: Vec<(NodeId, NodeId, Time)>,
    /// Directed links that work although the partition separates their ends.
    pub healed: Vec<(NodeId, NodeId)>,
    /// The nodes that are clogged.
    pub clogged: Vec<NodeId>,
    /// Links with their own settings.
    pub links: Vec<(Link, LinkSettings)>,
    /// The properties, in the order of their declaration.
    pub properties: Vec<PropertyFrame>,
}

impl Frame {
    /// Whether there is a partition, a cut or a clog, which healing would end.
    pub fn can_heal(&self) -> bool {
        !(self.partition.is_empty() && self.cuts.is_empty() && self.clogged.is_empty())
    }

    /// Whether a directed link loses all messages, because it is cut or crosses the partition.
    pub fn blocks(&self, from: NodeId, to: NodeId) -> bool {
        let group = |id| self.partition.iter().position(|group| group.contains(&id));
        let separated = group(from).zip(group(to)).is_some_and(|(a, b)| a != b);
        separated && !self.healed.contains(&(from, to))
            || self.cuts.iter().any(|cut| (cut.0, cut.1) == (from, to))
    }

    /// The indexes of the properties that are stuck, each with the time since when.
    pub fn stuck(&self) -> impl Iterator<Item = (usize, Time)> {
        let properties = self.properties.iter().enumerate();
        properties.filter_map(|(index, it)| match it.status {
            PropertyStatus::Stuck { since, .. } => Some((index, since)),
            _ => None,
        })
    }
}

/// The index of the side of a frame's partition from which the others are cut off; 0 without a partition.
pub fn main_side(frame: &Frame) -> usize {
    frame.labels.sides.main(frame.partitioned_at, &frame.partition)
}

/// Whether a node is on another side than that.
pub fn is_cut_off(frame: &Frame, node: NodeId) -> bool {
    let own = frame.partition.iter().position(|side| side.contains(&node));
    own.is_some_and(|own| own != main_side(frame))
}

/// If a role has more nodes than this, frames contain only their states, so that large clusters can
/// be drawn quickly.
pub const DETAILED: usize = 12;

/// The state of a node.
#[derive(Clone, Debug, PartialEq)]
pub struct NodeFrame {
    /// Which.
    pub id: NodeId,
    /// Its name: `n0`, `c1`.
    pub name: Arc<str>,
    /// Its role, an index into [`pattern::declare::Info::roles`].
    pub role: u8,
    /// Whether it is running, paused or down.
    pub status: Status,
    /// The index of its state in the state diagram; meaningless while it is down.
    pub state: u8,
    /// The previous state, and the time of the transition.
    pub moved: Option<(u8, Time)>,
    /// The active timers, the next one first. Empty if the role has more nodes than [`DETAILED`];
    /// then [`crate::Sim::node`] returns them.
    pub timers: Vec<TimerFrame>,
    /// The number of messages and timers that wait, because the node is paused or slow.
    pub waiting: u32,
    /// The processing time for each event; zero unless the node is slow.
    pub slow: Duration,
    /// Its clock, if it differs from virtual time.
    pub clock: Option<ClockFrame>,
    /// Whether it has asked, and is overdue for any response.
    pub is_unanswered: bool,
    /// The data that the pattern shows, which is left out in the same cases as `timers`.
    pub view: NodeView,
}

/// A clock that differs from virtual time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClockFrame {
    /// The offset that was set.
    pub offset: Offset,
    /// Its drift.
    pub drift: Drift,
    /// The current difference from virtual time: the offset and the accumulated drift.
    pub ahead: Offset,
}

impl ClockFrame {
    /// The state of a clock, if it differs from virtual time.
    pub fn of(clock: &Clock, now: Time) -> Option<ClockFrame> {
        let frame =
            ClockFrame { offset: clock.offset(), drift: clock.drift(), ahead: clock.ahead(now) };
        let wrong = frame.offset.0 != 0 || frame.drift.0 != 0 || frame.ahead.0 != 0;
        wrong.then_some(frame)
    }
}

/// An active timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimerFrame {
    /// Its kind, an index into [`pattern::declare::Info::timers`].
    pub kind: u8,
    /// When it was set.
    pub set: Time,
    /// When it expires.
    pub due: Time,
}

/// The status of a property.
#[derive(Clone, Debug, PartialEq)]
pub struct PropertyFrame {
    /// Its id.
    pub id: &'static str,
    /// The property as a sentence.
    pub name: &'static str,
    /// The paper and section that defines it.
    pub source: &'static str,
    /// For a known limitation, why the protocol does not guarantee the property.
    pub limit: Option<&'static str>,
    /// Whether the run is outside the property's fault model, or was when the property broke.
    pub beyond: bool,
    /// Whether it is a known limitation that was reached, or stuck for good, and what broke it is over.
    pub over: bool,
    /// Whether it holds.
    pub status: PropertyStatus,
}

impl PropertyFrame {
    /// An undeclared state transition or a broken internal invariant, as a violated property.
    pub fn undeclared(breach: &ViolationEvent) -> PropertyFrame {
        PropertyFrame {
            id: "state-diagram",
            name: "Nodes follow their state diagrams and invariants",
            source: "the pattern's own declaration",
            limit: None,
            beyond: false,
            over: false,
            status: PropertyStatus::Violated(breach.clone()),
        }
    }

    /// Why it does not hold, if it is violated or stuck.
    pub fn reason(&self) -> Option<&str> {
        match &self.status {
            PropertyStatus::Holds | PropertyStatus::Pending(_) => None,
            PropertyStatus::Stuck { awaited, .. } => Some(awaited),
            PropertyStatus::Violated(breach) => Some(&breach.why),
        }
    }

    /// Why the pattern is not to blame if this is broken; none if it is.
    pub fn excuse(&self) -> Option<&'static str> {
        self.limit.or(self.beyond.then_some(BEYOND))
    }
}

/// The status of a property at a moment.
#[derive(Clone, Debug, PartialEq)]
pub enum PropertyStatus {
    /// Nothing is wrong so far. [`crate::Sim::assess`] says whether the property was exercised at all.
    Holds,
    /// A liveness property is not yet satisfied; the text says what is missing.
    Pending(String),
    /// A liveness property is not satisfied within its allowance, although enough nodes and links work.
    Stuck {
        /// What is missing.
        awaited: String,
        /// Since when it has been waiting.
        since: Time,
    },
    /// It was broken.
    Violated(ViolationEvent),
}

impl From<ViolationEvent> for PropertyStatus {
    fn from(breach: ViolationEvent) -> PropertyStatus {
        PropertyStatus::Violated(breach)
    }
}

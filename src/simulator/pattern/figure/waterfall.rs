//! A waterfall: the spans of one request, each below its caller, on an axis that begins with the request.

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};

use super::{Chip, Fill, Hue};

/// The spans of one request.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Waterfall {
    /// The spans, each after its parent.
    pub spans: Vec<Span>,
    /// The time at the start of the axis.
    pub from: Time,
    /// The least length of the axis. It is doubled until all spans fit.
    pub length: Duration,
    /// A line through all spans, with its label.
    pub deadline: Option<(Time, String)>,
    /// What the styles of the bars mean.
    pub legend: Vec<Chip>,
}

/// What one node does for the request.
#[derive(Clone, Debug, PartialEq)]
pub struct Span {
    /// The node.
    pub node: NodeId,
    /// Its name.
    pub label: String,
    /// The number of its ancestors.
    pub depth: u8,
    /// The parts of its bar, in their order.
    pub parts: Vec<Part>,
    /// What is written at the bar: how long it took, or what is wrong with it.
    pub note: Chip,
}

/// A part of a span's bar, such as its own work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Part {
    /// When it began.
    pub from: Time,
    /// When it ended, or the present.
    pub to: Time,
    /// Its colour.
    pub hue: Hue,
    /// How it is painted.
    pub fill: Fill,
}

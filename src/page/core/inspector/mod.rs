//! The history of a node for the inspector: what its last event changed, and why.

pub mod causes;
pub mod update;

use kernel::ids::{NodeId, RecordId};
use kernel::narrate::Line;
use run::frame::NodeFrame;
use std::rc::Rc;

/// What has been replayed of a pane's run to explain its events.
#[derive(Default)]
pub struct Inspector {
    /// The edition of the run, and the texts of its records.
    lines: (u32, Vec<Line>),
    past: Option<(PastKey, Rc<Past>)>,
}

/// A node before its last event, and that event.
#[derive(Debug)]
pub struct Past {
    /// The node before the event.
    pub node: NodeFrame,
    /// The event and its causes, each the cause of the one before.
    pub chain: Vec<Line>,
}

/// The cache key of a [`Past`]: the run's edition, the node, and its last event.
pub type PastKey = (u32, NodeId, RecordId);

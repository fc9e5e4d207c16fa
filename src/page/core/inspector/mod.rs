//! The history of a node for the inspector: what its last event changed, and why.

pub mod causes;
pub mod update;

use crate::cached::Cached;
use kernel::ids::{NodeId, RecordId};
use kernel::narrate::Line;
use run::frame::NodeFrame;
use std::rc::Rc;

/// What has been replayed of a pane's run to explain its events.
#[derive(Default)]
pub struct Inspector {
    /// The texts of records, by the edition of the run.
    lines: Cached<u32, Vec<Line>>,
    /// By that edition, the node and its last event.
    past: Cached<(u32, NodeId, RecordId), Option<Rc<Past>>>,
}

/// A node before its last event, and that event.
#[derive(Debug)]
pub struct Past {
    /// The node before the event.
    pub node: NodeFrame,
    /// The event and its causes, each the cause of the one before.
    pub chain: Vec<Line>,
}

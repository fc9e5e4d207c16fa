//! Pools and queues: each worker and each waiting request as a body, coloured by what it waits for.

use kernel::ids::NodeId;

use super::Chip;

/// Some pools, above each other.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Pools {
    /// The pools. Those with a notice are left out last if there is no room.
    pub rows: Vec<Row>,
    /// The classes of bodies. Those without a text are not in the legend.
    pub classes: Vec<Chip>,
}

/// Workers, and what waits for them.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// The node that has them.
    pub node: NodeId,
    /// Its name.
    pub label: String,
    /// Its state in a word or two, such as `circuit open`. That its node is down or paused comes first.
    pub state: Option<Chip>,
    /// What each worker does.
    pub workers: Vec<Option<Body>>,
    /// The first requests of the queue, the next first, and its length; none if there is no queue.
    pub queue: Option<(Vec<Body>, u32)>,
    /// Its numbers, such as `4/10 busy`.
    pub status: String,
    /// What has gone wrong, such as `12 rejected`.
    pub notice: Option<Chip>,
}

/// A request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Body {
    /// What tells it from the others of its node while it moves.
    pub key: u64,
    /// An index into [`Pools::classes`].
    pub class: u8,
    /// A letter or sign that tells its class without colour; it may be empty.
    pub letter: &'static str,
}

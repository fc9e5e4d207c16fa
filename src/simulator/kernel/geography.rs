//! Where nodes are, for latencies that depend on distance.

use crate::ids::NodeId;
use crate::time::Duration;

/// The places of the nodes, such as zones, and the distances between them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Geography {
    /// The index of each node's place.
    pub places: Vec<u8>,
    /// For each pair of places: how much longer a message travels than the link's latency.
    pub distances: Vec<Vec<Duration>>,
}

impl Geography {
    /// The distance between two nodes.
    pub fn distance(&self, from: NodeId, to: NodeId) -> Duration {
        let place = |node: NodeId| usize::from(self.places[node.index()]);
        self.distances[place(from)][place(to)]
    }
}

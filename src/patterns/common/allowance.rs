//! For liveness properties: which pieces of a backlog to wait for, and under which lasting faults a protocol fails
//! over.

use std::ops::Range;

use pattern::prelude::*;

/// Only every n-th item of a backlog is waited for.
const STRIDE: u32 = 16;

/// Which of the numbered pieces of a backlog to wait for: the first, which shows if it is stuck, and some later
/// ones, which show how old it is.
pub fn milestones(backlog: Range<u32>) -> impl Iterator<Item = u32> {
    let later = (backlog.start + 1).next_multiple_of(STRIDE)..backlog.end;
    backlog.take(1).chain(later.step_by(STRIDE as usize))
}

/// Whether a node is crashed or paused, so that it takes no part at all.
pub fn is_stopped<P: Pattern>(cluster: &Cluster<P>, id: NodeId) -> bool {
    cluster.node(id).is_none() || cluster.is_paused(id)
}

/// Whether some of these replicas are connected with all peers, and the others are crashed or paused. A replica
/// that half works can take work away from the others without doing it.
pub fn fails_over<P: Pattern>(
    cluster: &Cluster<P>,
    replicas: impl Iterator<Item = NodeId>,
    peers: &[NodeId],
) -> bool {
    let mut running = replicas.filter(|id| !is_stopped(cluster, *id)).peekable();
    running.peek().is_some()
        && running.all(|id| peers.iter().all(|peer| cluster.are_connected(id, *peer)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_milestone_stays_one_while_the_backlog_moves() {
        assert!(milestones(3..40).eq([3, 16, 32]) && milestones(16..49).eq([16, 32, 48]));
        assert_eq!(milestones(5..5).count(), 0);
    }
}

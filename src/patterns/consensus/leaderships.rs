//! Colours the terms in the figure of a replicated log by their leaders: the first leader of a run has the first
//! colour, the next one the second. So successive leaders differ however many elections fail between them, and the
//! lanes of the timeline, which know states but no terms, can show the same colours.

use std::collections::VecDeque;

use common::logs::{Part, Replicated};
use common::quorum::NodeSet;
use pattern::figure::Hue;
use pattern::figure::grid::Grid;
use pattern::prelude::*;

/// How many leaders are remembered. The figure shows fewer entries than this, and each leader adds one.
const REMEMBERED: usize = 32;

/// The leaders of a run so far.
#[derive(Clone, Default)]
pub(crate) struct Leaderships {
    /// The latest ones, the oldest first.
    latest: VecDeque<Leadership>,
    /// The nodes that believe they lead.
    leading: NodeSet,
}

#[derive(Clone, Copy)]
struct Leadership {
    term: u64,
    /// How many leaders there were before.
    predecessors: u32,
}

impl Leaderships {
    /// Records whether a node has become a leader in its latest event. The nodes with a log have the first ids.
    pub(crate) fn observe<P: Replicated>(
        &mut self,
        pattern: &P,
        cluster: &Cluster<P>,
        node: NodeId,
    ) {
        if node.0 >= pattern.replicas() {
            return;
        }
        let replica = pattern.replica(cluster, node);
        if replica.part != Part::Leader {
            self.leading.remove(node);
        } else if !self.leading.contains(node) {
            self.leading.insert(node);
            let predecessors = self.latest.back().map_or(0, |last| last.predecessors + 1);
            self.latest.push_back(Leadership { term: replica.term, predecessors });
            self.latest.drain(..self.latest.len().saturating_sub(REMEMBERED));
        }
    }

    /// Gives the terms of a grid from [`common::logs`] the colours of their leaders. A term without one has none.
    pub(crate) fn recolour(&self, mut grid: Grid) -> Grid {
        let cells = grid.rows.iter_mut().flat_map(|row| row.cells.iter_mut().flatten());
        let groups = grid.groups.iter_mut().map(|group| &mut group.hue);
        for hue in cells.map(|cell| &mut cell.chip.hue).chain(groups) {
            // In that grid, term n has the colour `Series(n - 1)`.
            let Hue::Series(index) = *hue else { continue };
            let leader = self.latest.iter().find(|leader| leader.term == u64::from(index) + 1);
            *hue = leader.map_or(Hue::Quiet, |leader| Hue::Series(leader.predecessors));
        }
        grid
    }
}

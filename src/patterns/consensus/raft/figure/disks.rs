//! What the figure shows of simulated disks: entries that are unsynced, damaged or lost, and stalled drives.

use super::Cluster;
use crate::raft::log::{Entry, Index};
use crate::raft::properties::last_kept;
use crate::raft::{MAX_SERVERS, Raft};
use common::disk::Damage;
use common::logs::Logs;
use kernel::prose::list;
use pattern::figure::grid::{Cell, Grid};
use pattern::figure::{Fill, Hue};
use pattern::prelude::*;

#[derive(Clone, Default)]
pub(super) struct Disks {
    /// The last index of each server's log when it crashed; 0 once the log is that long again.
    last_at_crash: [Index; MAX_SERVERS],
}

impl Disks {
    /// Records how long a server's log was when it crashed, so that `mark` can show which entries it has lost.
    pub(super) fn observe(&mut self, cluster: &Cluster, id: NodeId, logs: &mut Logs<Entry>) {
        let Some(last_at_crash) = self.last_at_crash.get_mut(id.index()) else { return };
        let log = &cluster.disk(id).log;
        if log.storage.is_some() && cluster.node(id).is_none() {
            *last_at_crash = log.last_index();
            // What a crash has lost must not be drawn as overwritten.
            logs.forget_after(id, log.recoverable());
        } else if log.last_index() >= *last_at_crash {
            *last_at_crash = 0;
        }
    }

    /// Relabels the cells of lost, damaged and unsynced entries. Of a text `long|short`, the first that fits is drawn.
    pub(super) fn mark(&self, grid: &mut Grid, cluster: &Cluster) {
        for (id, row) in cluster.ids().zip(&mut grid.rows) {
            let log = &cluster.disk(id).log;
            let Some(storage) = &log.storage else { return };
            let flipped = storage.file.first(Damage::Flipped);
            let lost = last_kept(cluster, id) + 1..=self.last_at_crash[id.index()];

            for (column, slot) in grid.columns.iter().zip(&mut row.cells).skip(grid.fixed) {
                let index = column.key;
                match slot {
                    // The mark of a violation matters more.
                    Some(cell) if cell.chip.hue == Hue::Violation => {}
                    _ if lost.contains(&index) => {
                        *slot = Some(Cell::new("lost", Hue::Bad, Fill::Dashed));
                    }
                    Some(cell) if flipped == Some(index) => {
                        *cell = Cell::new("bit flip|flip", Hue::Bad, Fill::Dashed);
                    }
                    Some(cell) if index > log.synced() => {
                        cell.detail = "unsynced|cache".into();
                        cell.is_replacement = false;
                    }
                    _ => {}
                }
            }
            if is_stalled(cluster, id) {
                row.note = Some(("disk stalled|stalled".into(), Hue::Bad));
            }
        }
    }
}

/// The caption if the disks have lost the last committed entry, could lose it, or hold up the next commit.
pub(super) fn caption(params: &Raft, cluster: &Cluster, commit: Index) -> Option<String> {
    if params.servers().any(|id| cluster.disk(id).log.storage.is_none()) {
        return None;
    }
    let stalled = params.servers().filter(|id| is_stalled(cluster, *id));
    let stalled = collect(stalled.map(|id| cluster.name(id)));

    if params.servers().all(|id| last_kept(cluster, id) < commit) {
        Some(format!(
            "The entry that was committed at index {commit} is lost: no server has it any more"
        ))
    } else if params.servers().all(|id| cluster.disk(id).log.synced() < commit) {
        Some(format!(
            "Index {commit} is committed, but only in page caches: a power failure would lose it"
        ))
    } else if !stalled.is_empty() {
        let names = list(&stalled);
        Some(format!(
            "No fsync returns on {names}, so a commit needs a quorum of the other servers"
        ))
    } else {
        None
    }
}

fn is_stalled(cluster: &Cluster, id: NodeId) -> bool {
    cluster.node(id).is_some() && cluster.disk(id).log.stall().is_some()
}

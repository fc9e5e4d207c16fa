//! Log compaction (section 7). Each server replaces its applied entries with a snapshot of its state machine.
//! If a follower needs entries that the leader has discarded, the leader sends InstallSnapshot instead.

use crate::raft::Context;
use crate::raft::protocol::follower::respond_to_leader;
use crate::raft::protocol::leader::Progress;
use crate::raft::protocol::log::{Base, Index};
use crate::raft::protocol::machine::Machine;
use crate::raft::protocol::message::{AppendResult, Extension, Message};
use crate::raft::protocol::quorum::Config;
use crate::raft::protocol::server::Server;
use pattern::prelude::*;

/// The state after applying a log up to an index.
#[derive(Clone, Debug, Hash)]
pub struct Snapshot {
    /// The last entry that it includes, which the consistency check of the next entry needs.
    pub base: Base,
    /// The store and the client sessions.
    pub machine: Machine,
    /// The latest configuration among those entries, and its index.
    pub config: (Config, Index),
}

impl Server {
    /// Takes a snapshot if `snapshot_every` entries have been applied since the last one. This runs before the
    /// next event, so that the properties still see the entries that an event has applied.
    pub(crate) fn snapshot_if_due(&mut self, cx: &mut Context) {
        let every = u64::from(cx.params().snapshot_every);
        if every == 0 || self.applied < cx.disk.log.base().index + every {
            return;
        }

        let config = cx.disk.config_at(cx.params(), self.applied);
        let Some(base) = cx.disk.log.compact(self.applied) else { return };
        cx.disk.snapshot = Some(Box::new(Snapshot { base, machine: self.machine.clone(), config }));
        cx.note(format_args!("takes a snapshot up to index {}", base.index));
    }

    /// Handles InstallSnapshot from the leader of the current term (Figure 13).
    pub(crate) fn on_snapshot(&mut self, from: NodeId, snapshot: Box<Snapshot>, cx: &mut Context) {
        self.become_follower(from, cx);

        // A delayed or duplicated snapshot must not set the state machine back.
        let index = snapshot.base.index;
        if index > self.commit {
            self.install(snapshot, cx);
        }
        respond_to_leader(from, AppendResult::Installed { index }, Extension(None), cx);
    }

    fn install(&mut self, snapshot: Box<Snapshot>, cx: &mut Context) {
        let base = snapshot.base;
        cx.note(format_args!("installs a snapshot up to index {}", base.index));
        self.machine.clone_from(&snapshot.machine);
        self.applied = base.index;
        self.commit = base.index;

        let has_kept_entries = cx.disk.log.install(base);
        cx.disk.snapshot = Some(snapshot);
        self.refresh_config(cx);
        if !has_kept_entries {
            self.abandon_proposals_from(0, cx);
        }
    }
}

impl Progress {
    /// The leader wants to send up to `limit` entries from `next` on, but has compacted them. This sends the
    /// snapshot if the follower needs it, or returns the `prevLogIndex` of an AppendEntries to send instead.
    pub(crate) fn skip_compacted(
        &mut self,
        follower: NodeId,
        limit: usize,
        cx: &mut Context,
    ) -> Option<Index> {
        // While the snapshot is in flight, the follower only gets heartbeats. Index 0 passes every check.
        if self.installing {
            return (limit == 0).then_some(0);
        }

        // The compacted entries are in flight. If they are lost, the follower rejects what follows them.
        let base = cx.disk.log.base().index;
        if self.sent >= base {
            self.next = base + 1;
            return Some(base);
        }

        self.installing = true;
        self.sent = base;
        match cx.disk.snapshot.clone() {
            Some(snapshot) => {
                cx.send(follower, Message::InstallSnapshot { term: cx.disk.term, snapshot });
            }
            None => cx.bug("the log is compacted without a snapshot"),
        }
        None
    }
}

//! The log on a disk with a page cache. A crash loses new entries until an fsync has covered them.
//!
//! So a follower holds back its acknowledgement until then. A leader sends entries while its own fsync is still
//! running, and counts itself towards the quorum afterwards (dissertation 10.2.1). Entries that arrive during one
//! fsync share the next. Term, vote and snapshots are still written in no time.
//!
//! Without the safeguard `syncs_first`, servers acknowledge entries immediately and sync them in the background,
//! so a power failure can lose committed entries. With the default parameters a log has no `Storage`, and every
//! entry is durable immediately.

use crate::raft::protocol::follower::respond_to_leader;
use crate::raft::protocol::log::{Index, Log, Term};
use crate::raft::protocol::message::{AppendResult, Extension, Round};
use crate::raft::protocol::server::Server;
use crate::raft::{Context, Disk, Timer};
use common::disk::{Damage, Drive, File, Fsync};
use pattern::prelude::*;

/// The file that holds a log, and the drive under it. The entry at index n is the file's write number n.
#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct Storage {
    pub file: File,
    pub drive: Drive,
}

/// A follower's acknowledgement that waits for an fsync.
#[derive(Clone, Debug, Hash)]
pub(crate) struct PendingAck {
    leader: NodeId,
    term: Term,
    /// The log is known to equal the leader's up to this index.
    index: Index,
    round: Extension<Round>,
}

/// Opens the log of a server that starts, and discards what has not survived.
pub(crate) fn recover(cx: &mut Context) {
    let params = cx.params();
    let Context { disk: Disk { log, .. }, cx, .. } = cx;
    if params.fsync == Duration::ZERO && params.syncs_first {
        return;
    }

    let kept = log.recoverable();
    if kept < log.last_index() {
        let cause = if kept < log.synced() {
            "finds a wrong checksum, and truncates"
        } else {
            "has lost the unsynced end of"
        };
        cx.note(format_args!("{cause} its log from index {}", kept + 1));
        log.truncate(kept + 1);
    }

    // All that is left has been read from the disk, so it counts as synced.
    let storage = log.storage.insert(Box::default());
    storage.file.supersede(kept);
    if !params.syncs_first {
        cx.set_timer(Timer::BackgroundSync, params.sync_every);
    }
}

/// The last index that a server may acknowledge, or count for itself as the leader.
pub(crate) fn stored(cx: &Context) -> Index {
    let log = &cx.disk.log;
    if log.storage.is_some() && cx.params().syncs_first { log.synced() } else { log.last_index() }
}

/// Starts an fsync if there are entries that cannot be acknowledged without one.
pub(crate) fn sync_new_entries(cx: &mut Context) {
    if stored(cx) < cx.disk.log.last_index() {
        start_fsync(cx);
    }
}

pub(crate) fn sync_in_background(cx: &mut Context) {
    cx.set_timer(Timer::BackgroundSync, cx.params().sync_every);
    start_fsync(cx);
}

/// Starts an fsync of the whole log, unless it is synced or an fsync is running.
fn start_fsync(cx: &mut Context) {
    let last = cx.disk.log.last_index();
    let duration = cx.params().fsync;
    if let Some(Storage { file, .. }) = cx.disk.log.storage.as_deref_mut()
        && file.synced() < last
        && file.start_fsync(last)
    {
        cx.set_timer(Timer::Fsync, duration);
    }
}

impl Server {
    /// Responds to AppendEntries as soon as the entries that the response covers are on disk.
    pub(crate) fn respond_when_stored(
        &mut self,
        leader: NodeId,
        result: AppendResult,
        round: Extension<Round>,
        cx: &mut Context,
    ) {
        match result {
            AppendResult::Matched { index, .. } if index > stored(cx) => {
                // One acknowledgement covers all requests of this term that wait.
                let index = self.take_pending_ack(cx).map_or(index, |ack| ack.index.max(index));
                self.pending_ack = Some(PendingAck { leader, term: cx.disk.term, index, round });
                start_fsync(cx);
            }
            _ => respond_to_leader(leader, result, round, cx),
        }
    }

    /// The running fsync returns, unless the disk is stalled.
    pub(crate) fn complete_fsync(&mut self, cx: &mut Context) {
        let Some(Storage { file, drive }) = cx.disk.log.storage.as_deref_mut() else {
            return cx.bug("it has no disk");
        };
        let synced_before = file.synced();
        if file.complete_fsync(drive) == Fsync::Succeeded {
            self.on_synced(synced_before, cx);
        }
    }

    /// An fsync has made entries after `synced_before` durable.
    fn on_synced(&mut self, synced_before: Index, cx: &mut Context) {
        sync_new_entries(cx);

        // Under load there are always newer entries, so a follower acknowledges as much as it can now.
        if let Some(ack) = self.take_pending_ack(cx) {
            let index = ack.index.min(stored(cx));
            let entries = index.saturating_sub(synced_before) as u32;
            let result = AppendResult::Matched { index, entries };
            respond_to_leader(ack.leader, result, ack.round.clone(), cx);
            if ack.index > index {
                self.pending_ack = Some(ack);
            }
        }

        // The leader's own copy may complete a quorum.
        if self.leads() {
            self.advance_commit(cx);
            self.promote_learners(cx);
            self.serve_confirmed_reads(cx);
        }
    }

    /// An acknowledgement of an earlier term is dropped: a new leader may have overwritten its entries.
    fn take_pending_ack(&mut self, cx: &Context) -> Option<PendingAck> {
        self.pending_ack.take().filter(|ack| ack.term == cx.disk.term)
    }
}

pub(crate) fn stall(length: Duration, cx: &mut Context) {
    let Some(storage) = &mut cx.disk.log.storage else { return cx.bug("it has no disk") };
    storage.drive.stall = Some(length);
    cx.set_timer(Timer::Stall, length);
}

/// The disk works again, so an fsync that the stall has held up can finish.
pub(crate) fn end_stall(cx: &mut Context) {
    let Some(storage) = &mut cx.disk.log.storage else { return cx.bug("it has no disk") };
    storage.drive.stall = None;
    if storage.file.is_syncing() {
        cx.set_timer(Timer::Fsync, cx.params().fsync);
    }
}

/// Damages the oldest entry on disk.
pub(crate) fn flip_bit(cx: &mut Context) {
    let oldest = cx.disk.log.base().index + 1;
    let Some(storage) = &mut cx.disk.log.storage else { return cx.bug("it has no disk") };
    if storage.file.flip(oldest) {
        cx.note(format_args!("a bit flips in the entry at index {oldest}"));
    } else {
        cx.note("no bit flips: the log on disk begins with no intact entry");
    }
}

impl Log {
    /// The last index that is on disk.
    pub(crate) fn synced(&self) -> Index {
        self.storage.as_ref().map_or(self.last_index(), |storage| storage.file.synced())
    }

    /// The length of its disk's stall, while that lasts.
    pub(crate) fn stall(&self) -> Option<Duration> {
        self.storage.as_ref()?.drive.stall
    }

    /// The last index that recovery would keep after a power failure: it stops at the first wrong checksum.
    pub(crate) fn recoverable(&self) -> Index {
        let Some(Storage { file, drive }) = self.storage.as_deref() else {
            return self.last_index();
        };
        let mut file = file.clone();
        let last = file.lose_power(drive);
        let damaged = file.first(Damage::Flipped).or(file.first(Damage::Torn));
        damaged.map_or(last, |index| index - 1)
    }
}

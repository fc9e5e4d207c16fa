//! The log on a disk with a page cache. New entries are lost in a crash until an fsync has covered them.
//!
//! So a follower holds back its acknowledgement until then. A leader sends entries while its own fsync is still
//! running, and counts itself towards the quorum afterwards (dissertation 10.2.1). Entries that arrive during one
//! fsync share the next. Term, vote and snapshots are still written in no time.
//!
//! With the default options a log has no [`Storage`], and every entry is durable immediately.

use super::Context;
use super::log::{Index, Log, Term};
use super::message::{AppendResult, Extension, Round};
use super::options::{DiskFault, DiskTimer};
use super::server::{Server, answer_leader};
use common::disk::{Damage, Drive, File, Fsync};
use pattern::prelude::*;

/// How far the entries of a log have come. Each is the write with the number of its index.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Storage {
    pub file: File,
    pub drive: Drive,
}

/// A follower's acknowledgement that waits for an fsync.
#[derive(Clone, Debug, Hash)]
pub(super) struct PendingAck {
    leader: NodeId,
    term: Term,
    /// Up to where the log is known to equal the leader's.
    index: Index,
    round: Extension<Round>,
}

impl Log {
    /// The last index that is on disk.
    pub(super) fn synced(&self) -> Index {
        self.storage.as_ref().map_or(self.last_index(), |it| it.file.synced())
    }

    /// The length of the stall of its disk, while that lasts.
    pub(super) fn stall(&self) -> Option<Duration> {
        self.storage.as_ref()?.drive.stall
    }

    /// The last index that recovery would keep after a power failure: it stops at the first wrong checksum.
    pub(super) fn recoverable(&self) -> Index {
        let Some(Storage { file, drive }) = self.storage.as_deref() else {
            return self.last_index();
        };
        let mut file = file.clone();
        let last = file.lose_power(drive);
        file.first(Damage::Flipped).or(file.first(Damage::Torn)).map_or(last, |index| index - 1)
    }
}

/// Opens the log of a server that starts, and discards what has not survived.
pub(super) fn recover(ctx: &mut Context) {
    let (options, log) = (ctx.cx.options(), &mut ctx.disk.log);
    if options.fsync == Duration::ZERO && options.syncs_first {
        return;
    }
    let kept = log.recoverable();
    if kept < log.last_index() {
        let cause = match kept < log.synced() {
            true => "finds a wrong checksum, and truncates",
            false => "has lost the unsynced end of",
        };
        ctx.cx.note(format_args!("{cause} its log from index {}", kept + 1));
        log.truncate(kept + 1);
    }
    log.storage.insert(Box::default()).file.supersede(kept);
    if !options.syncs_first {
        ctx.cx.set_added_timer(DiskTimer::Background, options.sync_every);
    }
}

/// The last index that a server may acknowledge, or count for itself as the leader.
pub(super) fn stored(ctx: &Context) -> Index {
    let log = &ctx.disk.log;
    if log.storage.is_some() && ctx.cx.options().syncs_first {
        log.synced()
    } else {
        log.last_index()
    }
}

/// Starts an fsync if entries wait for one before they are acknowledged.
pub(super) fn sync_new_entries(ctx: &mut Context) {
    if stored(ctx) < ctx.disk.log.last_index() {
        start_fsync(ctx);
    }
}

fn start_fsync(ctx: &mut Context) {
    let last = ctx.disk.log.last_index();
    if let Some(Storage { file, .. }) = ctx.disk.log.storage.as_deref_mut()
        && file.synced() < last
        && file.start_fsync(last)
    {
        ctx.cx.set_added_timer(DiskTimer::Fsync, ctx.cx.options().fsync);
    }
}

/// Causes a fault of a server's disk.
pub(super) fn inject(ctx: &mut Context, fault: DiskFault) {
    let oldest = ctx.disk.log.base().index + 1;
    let Some(storage) = &mut ctx.disk.log.storage else { return ctx.cx.bug("it has no disk") };
    match fault {
        DiskFault::Stall(length) => {
            storage.drive.stall = Some(length);
            ctx.cx.set_added_timer(DiskTimer::Stall, length);
        }
        DiskFault::Flip if storage.file.flip(oldest) => {
            ctx.cx.note(format_args!("a bit flips in the entry at index {oldest}"));
        }
        DiskFault::Flip => ctx.cx.note("no bit flips: the log on disk begins with no intact entry"),
    }
}

impl Server {
    /// Responds to the leader's AppendEntries as soon as the entries that the response covers are on disk.
    pub(super) fn acknowledge(
        &mut self,
        ctx: &mut Context,
        leader: NodeId,
        result: AppendResult,
        round: Extension<Round>,
    ) {
        match result {
            AppendResult::Matched { index, .. } if index > stored(ctx) => {
                let term = ctx.disk.term;
                let earlier = self.pending_ack.take().filter(|it| it.term == term);
                let index = index.max(earlier.map_or(0, |it| it.index));
                self.pending_ack = Some(PendingAck { leader, term, index, round });
                start_fsync(ctx);
            }
            _ => answer_leader(ctx, leader, result, round),
        }
    }

    pub(super) fn on_disk_timer(&mut self, ctx: &mut Context, timer: DiskTimer) {
        let Some(Storage { file, drive }) = ctx.disk.log.storage.as_deref_mut() else {
            return ctx.cx.bug("it has no disk");
        };
        let options = ctx.cx.options();
        match timer {
            DiskTimer::Background => {
                ctx.cx.set_added_timer(DiskTimer::Background, options.sync_every);
                start_fsync(ctx);
            }
            DiskTimer::Stall => {
                drive.stall = None;
                if file.is_syncing() {
                    ctx.cx.set_added_timer(DiskTimer::Fsync, options.fsync);
                }
            }
            DiskTimer::Fsync => {
                let before = file.synced();
                if file.complete_fsync(drive) == Fsync::Succeeded {
                    self.on_synced(ctx, before);
                }
            }
        }
    }

    /// An fsync has made the entries after an index durable.
    fn on_synced(&mut self, ctx: &mut Context, before: Index) {
        sync_new_entries(ctx);
        if let Some(ack) = self.pending_ack.take().filter(|it| it.term == ctx.disk.term) {
            // Under load there are always newer entries, so it acknowledges as much as it can.
            let index = ack.index.min(stored(ctx));
            let entries = index.saturating_sub(before) as u32;
            answer_leader(
                ctx,
                ack.leader,
                AppendResult::Matched { index, entries },
                ack.round.clone(),
            );
            self.pending_ack = Some(ack).filter(|it| it.index > index);
        }
        if self.leads() {
            self.advance_commit(ctx);
            self.promote_learners(ctx);
            self.answer_reads(ctx);
        }
    }
}

//! Log compaction (section 7): a server replaces applied entries by a snapshot of its state machine. A follower
//! that still needs them is sent the snapshot.

use super::Context;
use super::log::{Base, Index};
use super::machine::Machine;
use super::message::AppendResult;
use super::quorum::Config;
use super::server::Server;

/// The state after applying a log up to an index.
#[derive(Clone, Debug, Hash)]
pub struct Snapshot {
    /// The last entry that it includes.
    pub base: Base,
    /// The state machine.
    pub machine: Machine,
    /// The configuration, and its index.
    pub config: (Config, Index),
}

impl Server {
    /// Takes a snapshot if `snapshot_every` entries have been applied since the last one. This runs before the
    /// next event, so that the checks still see the entries that an event has applied.
    pub(super) fn compact(&mut self, ctx: &mut Context) {
        let base = ctx.disk.log.base().index;
        let every = u64::from(ctx.rules.snapshot_every);
        if every == 0 || self.applied < base + every {
            return;
        }
        let config = ctx.disk.config_at(ctx.rules, self.applied);
        let Some(base) = ctx.disk.log.compact(self.applied) else { return };
        let machine = self.machine.clone();
        ctx.disk.snapshot = Some(Box::new(Snapshot { base, machine, config }));
        ctx.cx.note(format_args!("takes a snapshot up to index {}", base.index));
    }

    /// Handles a snapshot from the leader, whose log no longer has the entries that this server needs.
    pub(super) fn on_install_snapshot(
        &mut self,
        ctx: &mut Context,
        it: Box<Snapshot>,
    ) -> AppendResult {
        let index = it.base.index;
        // Otherwise it is stale: this server has committed as much already.
        if index > self.commit {
            self.install(ctx, it);
        }
        AppendResult::Installed { index }
    }

    /// Replaces the log up to the snapshot's index. Later entries are kept only if the log agrees with the
    /// snapshot at that index.
    fn install(&mut self, ctx: &mut Context, snapshot: Box<Snapshot>) {
        let Snapshot { base, machine, .. } = snapshot.as_ref();
        ctx.cx.note(format_args!("installs a snapshot up to index {}", base.index));
        self.machine.clone_from(machine);
        self.applied = base.index;
        self.commit = base.index;
        let kept = ctx.disk.log.install(*base);
        ctx.disk.snapshot = Some(snapshot);
        self.refresh_config(ctx);
        if !kept {
            self.on_overwritten(ctx, 0);
        }
    }
}

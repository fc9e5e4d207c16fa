//! Log compaction (section 7): a server keeps the state that its log has led to, and drops the
//! entries that led to it. A follower that still needs them is sent the snapshot.

use super::Context;
use super::log::{Base, Index};
use super::machine::Machine;
use super::message::AppendResult;
use super::quorum::Config;
use super::server::Server;

/// What a log has led to, up to an index.
#[derive(Clone, Debug, Hash)]
pub struct Snapshot {
    /// Up to where.
    pub base: Base,
    /// The state machine.
    pub machine: Machine,
    /// The configuration, and where it stood.
    pub config: (Config, Index),
}

impl Server {
    /// Takes a snapshot of what is applied, if so many entries have come together. It is taken
    /// before the next event, as one that is written in the background is there some time later;
    /// so whoever looks after an event sees what was applied in it.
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

    /// The leader sends what its log has led to: this server's own has fallen too far behind.
    pub(super) fn on_install_snapshot(
        &mut self,
        ctx: &mut Context,
        it: Box<Snapshot>,
    ) -> AppendResult {
        let index = it.base.index;
        // A late copy tells what this server has committed since.
        if index > self.commit {
            self.install(ctx, it);
        }
        AppendResult::Installed { index }
    }

    /// Takes over a snapshot in place of everything up to its index; and of everything after it as
    /// well, unless the log has that index as the leader has it.
    fn install(&mut self, ctx: &mut Context, snapshot: Box<Snapshot>) {
        let Snapshot { base, machine, .. } = snapshot.as_ref();
        ctx.cx.note(format_args!("takes over a snapshot up to index {}", base.index));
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

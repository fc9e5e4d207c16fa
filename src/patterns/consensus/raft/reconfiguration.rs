//! Change of the members by joint consensus (section 6): the leader brings new servers up to date,
//! then puts a configuration into the log in which the old and the new members decide together,
//! and when that is committed the one of the new members alone. Every server goes by the latest
//! configuration in its log, committed or not.

use super::leader::BATCH;
use super::log::Index;
use super::machine::{Command, Op};
use super::message::Message;
use super::quorum::Config;
use super::server::{Role, Server};
use super::{Context, Disk, Raft};
use common::quorum::NodeSet;
use pattern::prelude::*;

impl Disk {
    /// The latest configuration up to an index, and its index; the initial one has index 0.
    pub(super) fn config_at(&self, rules: &Raft, index: Index) -> (Config, Index) {
        let first = self.log.base().index + 1;
        let found = (first..=index).rev().find_map(|at| match self.log.entry(at)?.command.op {
            Op::Reconfigure(config) => Some((config, at)),
            Op::Put(..) | Op::Get(_) | Op::Blank => None,
        });
        let snapshot = self.snapshot.as_ref().map(|it| it.config);
        found.or(snapshot).unwrap_or((rules.first_config(), 0))
    }
}

impl Server {
    /// Reads the current configuration from the log, which has changed.
    pub(super) fn refresh_config(&mut self, ctx: &Context) {
        let latest = ctx.disk.config_at(ctx.rules, ctx.disk.log.last_index());
        (self.config, self.config_index) = latest;
    }

    /// Starts a membership change. A server that is not the leader forwards it once.
    pub(super) fn reconfigure(&mut self, ctx: &mut Context, members: NodeSet) {
        let me = ctx.cx.me();
        if !self.leads() {
            let command = Command::of_server(me, Op::Reconfigure(Config::of(members)));
            return match self.leader(me) {
                Some(leader) => ctx.cx.send(leader, Message::ClientRequest(command)),
                None => ctx.cx.note("knows no leader: the members stay"),
            };
        }
        if self.config.is_joint() || self.config_index > self.commit {
            return ctx.cx.note("rejected: another membership change is in progress");
        }
        if members == self.config.members {
            return ctx.cx.note("these are the members already");
        }
        // A leader that was removed leads on while it hands over, and has nothing to catch up with.
        let new = members.without(self.config.members).without(NodeSet::of(me));
        if !new.is_empty() {
            ctx.cx.note(format_args!("brings {} up to date", ctx.rules.names(new.iter())));
        }
        if let Role::Leader(leader) = &mut self.role {
            leader.pending_members = Some(members);
            new.iter().for_each(|server| leader.progress[server.index()].reset());
        }
        for server in new.iter() {
            self.send_append(ctx, server, BATCH);
        }
        self.promote_learners(ctx);
    }

    /// Begins the transition once all new members have caught up with the commit index. Until then they are
    /// learners, so that they delay no commit.
    pub(super) fn promote_learners(&mut self, ctx: &mut Context) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(members) = leader.pending_members else { return };
        let new = members.without(self.config.members);
        if new.iter().any(|it| leader.progress[it.index()].matched < self.commit) {
            return;
        }
        leader.pending_members = None;
        let config = if ctx.rules.joint_consensus {
            Config { members: self.config.members, next: members }
        } else {
            Config::of(members)
        };
        self.propose_config(ctx, config);
    }

    /// Continues a membership change after a commit. After the joint configuration comes the new one; after
    /// that, a leader that was removed steps down.
    pub(super) fn on_config_committed(&mut self, ctx: &mut Context) {
        if !self.leads() || self.config_index > self.commit {
            return;
        }
        if self.config.is_joint() {
            self.propose_config(ctx, Config::of(self.config.next));
        } else if self.leading().is_some_and(|leader| leader.transferee.is_none()) {
            // Otherwise it steps down after it has sent TimeoutNow.
            self.step_down_if_removed(ctx);
        }
    }

    /// Steps down if a committed configuration has removed this server.
    pub(super) fn step_down_if_removed(&mut self, ctx: &mut Context) {
        if self.leads() && !self.is_promotable(ctx.cx.me()) {
            ctx.cx.note("steps down: is no longer a member");
            self.step_down(ctx);
        }
    }

    fn propose_config(&mut self, ctx: &mut Context, config: Config) {
        ctx.cx.note(format_args!("puts {config} into the log"));
        self.replicate(ctx, Command::of_server(ctx.cx.me(), Op::Reconfigure(config)));
    }

    /// Whether it may start an election. Non-voters may not, unless their removal is not committed yet
    /// (dissertation 4.2.2).
    pub(super) fn is_promotable(&self, me: NodeId) -> bool {
        self.config.voters().contains(me) || self.config_index > self.commit
    }
}

//! Membership changes by joint consensus (section 6).
//!
//! 1. The new servers catch up as learners, which have no vote and so delay no commit.
//! 2. The leader appends the joint configuration C_old,new. Every decision now needs a majority of the old
//!    members and a majority of the new, so the two cannot decide separately.
//! 3. Once that is committed, the leader appends C_new.
//! 4. Once C_new is committed, a leader that is not part of it steps down.
//!
//! Every server uses the latest configuration in its log, committed or not.

use crate::raft::protocol::leader::BATCH;
use crate::raft::protocol::log::Index;
use crate::raft::protocol::machine::{Command, Op};
use crate::raft::protocol::message::Message;
use crate::raft::protocol::quorum::Config;
use crate::raft::protocol::server::{Role, Server};
use crate::raft::{Context, Disk, Raft};
use common::quorum::NodeSet;
use pattern::prelude::*;

impl Server {
    /// Step 1: starts a change to these members. A server that is not the leader forwards the request once.
    pub(crate) fn reconfigure(&mut self, members: NodeSet, cx: &mut Context) {
        let me = cx.me();
        if !self.leads() {
            let command = Command::of_server(me, Op::Reconfigure(Config::of(members)));
            return match self.known_leader(me) {
                Some(leader) => cx.send(leader, Message::ClientRequest(command)),
                None => cx.note("knows no leader: the members stay"),
            };
        }
        if self.is_reconfiguring() {
            return cx.note("rejected: another membership change is in progress");
        }
        if members == self.config.members {
            return cx.note("these are the members already");
        }

        // A removed leader that is still handing over may be added again, and has nothing to catch up with.
        let learners = members.without(self.config.members).without(NodeSet::of(me));
        if !learners.is_empty() {
            cx.note(format_args!("brings {} up to date", cx.params().names(learners.iter())));
        }
        if let Role::Leader(leader) = &mut self.role {
            leader.pending_members = Some(members);
            for learner in learners.iter() {
                // A former member may have lost its disk, so what the leader knew of its log is void.
                let progress = &mut leader.progress[learner.index()];
                progress.matched = 0;
                progress.reset_inflight();
            }
        }
        for learner in learners.iter() {
            self.send_append(learner, BATCH, cx);
        }
        self.promote_learners(cx);
    }

    /// Step 2: appends the joint configuration once all learners have reached the commit index.
    pub(crate) fn promote_learners(&mut self, cx: &mut Context) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(members) = leader.pending_members else { return };
        let learners = members.without(self.config.members);
        if learners.iter().any(|id| leader.progress[id.index()].matched < self.commit) {
            return;
        }

        leader.pending_members = None;
        if cx.params().joint_consensus {
            self.append_config(Config { members: self.config.members, next: members }, cx);
        } else {
            // Without the safeguard, the old and the new members can each elect a leader (Figure 10).
            self.append_config(Config::of(members), cx);
        }
    }

    /// Steps 3 and 4, after the commit index has advanced.
    pub(crate) fn advance_reconfiguration(&mut self, cx: &mut Context) {
        let Some(leader) = self.as_leader() else { return };
        if self.config_index > self.commit {
            return;
        }
        if self.config.is_joint() {
            self.append_config(Config::of(self.config.next), cx);
        } else if leader.transferee.is_none() {
            // During a leadership transfer, the leader stays until it has sent TimeoutNow.
            self.step_down_if_removed(cx);
        }
    }

    fn append_config(&mut self, config: Config, cx: &mut Context) {
        cx.note(format_args!("puts {config} into the log"));
        self.replicate(Command::of_server(cx.me(), Op::Reconfigure(config)), cx);
    }

    pub(super) fn step_down_if_removed(&mut self, cx: &mut Context) {
        if self.leads() && !self.is_promotable(cx.me()) {
            cx.note("steps down: is no longer a member");
            self.step_down(cx);
        }
    }

    /// Whether this server may lead. A non-voter may not, unless its removal is not committed yet: it may be
    /// needed to commit that (dissertation 4.2.2).
    pub(crate) fn is_promotable(&self, me: NodeId) -> bool {
        self.config.voters().contains(me) || self.config_index > self.commit
    }

    /// Whether the log has a membership change that is not complete, as far as this server knows.
    pub(crate) fn is_reconfiguring(&self) -> bool {
        self.config.is_joint() || self.config_index > self.commit
    }

    /// Rereads the configuration from the log, after entries were added or deleted.
    pub(crate) fn refresh_config(&mut self, cx: &Context) {
        (self.config, self.config_index) = cx.disk.config_at(cx.params(), cx.disk.log.last_index());
    }
}

impl Disk {
    /// The latest configuration up to index `last`, and its index; the initial one has index 0.
    pub(crate) fn config_at(&self, params: &Raft, last: Index) -> (Config, Index) {
        for index in (self.log.base().index + 1..=last).rev() {
            if let Some(entry) = self.log.entry(index)
                && let Op::Reconfigure(config) = entry.command.op
            {
                return (config, index);
            }
        }
        self.snapshot.as_ref().map_or((params.first_config(), 0), |snapshot| snapshot.config)
    }
}

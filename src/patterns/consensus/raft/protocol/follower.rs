//! The follower's side of log replication (5.3): the receiver of AppendEntries in Figure 2.

use super::log::{Entry, Index, Position};
use super::machine::Op;
use super::message::{AppendResult, Extension, Message, Round};
use super::server::{Role, Server};
use crate::raft::{Context, Switch};
use pattern::prelude::*;

impl Server {
    /// Handles entries or a heartbeat of the current term. Step 1, the check of the term, is in `on_message`.
    pub(super) fn on_append_entries(
        &mut self,
        leader: NodeId,
        prev: Position,
        entries: &[Entry],
        leader_commit: Index,
        mut round: Extension<Round>,
        cx: &mut Context,
    ) {
        self.tuning.on_round(leader, &mut round, cx.params());
        self.become_follower(leader, cx);
        let result = self.append(prev, entries, leader_commit, cx);
        self.respond_when_stored(leader, result, round, cx);
    }

    /// Follows the leader of the current term, and postpones the next election. A candidate learns here that it
    /// has lost (Figure 2, candidates).
    pub(super) fn become_follower(&mut self, leader: NodeId, cx: &mut Context) {
        // A term can only have two leaders if a safeguard is off, or a disk was lost.
        if self.leads() {
            cx.note("steps down: its term has another leader");
            self.stop_leading(cx);
            self.time_out_proposals(cx);
        }
        self.role = Role::Follower(Some(leader));

        // This timer is set first, so that it expires first if the election timeout is equally short.
        if cx.params().pre_vote == Switch::On || self.in_lease(cx.params()) {
            self.mark_leader_seen(cx);
        }
        self.restart_election_timeout(cx);
    }

    /// Figure 2, AppendEntries, steps 2 to 5.
    fn append(
        &mut self,
        prev: Position,
        entries: &[Entry],
        leader_commit: Index,
        cx: &mut Context,
    ) -> AppendResult {
        // Step 2, the consistency check: reject the entries unless the log has the one before them. If it has,
        // it equals the leader's log up to there.
        let checks_consistency = cx.params().log_matching;
        if checks_consistency && !cx.disk.log.holds(prev.index, prev.term) {
            let conflict = cx.disk.log.conflict(prev.index);
            return AppendResult::Rejected { prev_index: prev.index, conflict };
        }

        // Steps 3 and 4: delete a conflicting entry and all that follow it, and append what is new.
        if !checks_consistency {
            cx.disk.log.merge_unchecked(prev.index, entries);
        } else if let Some((Position { index, term }, count)) =
            cx.disk.log.merge(prev.index, entries)
        {
            let noun = if count == 1 { "entry" } else { "entries" };
            cx.note(format_args!("overwrites {count} {noun} from index {index} (term {term})"));
            self.abandon_proposals_from(index, cx);
            self.refresh_config(cx);
        }

        // A configuration takes effect as soon as it is in the log (6).
        if entries.iter().any(|entry| matches!(entry.command.op, Op::Reconfigure(_))) {
            self.refresh_config(cx);
        }

        // Step 5: adopt the leader's commit index, but only up to the last entry of this message. Later entries
        // in this log may still differ from the leader's.
        let last_new = prev.index + entries.len() as Index;
        self.commit_up_to(leader_commit.min(last_new), cx);
        AppendResult::Matched { index: last_new, entries: entries.len() as u32 }
    }
}

pub(super) fn respond_to_leader(
    leader: NodeId,
    result: AppendResult,
    round: Extension<Round>,
    cx: &mut Context,
) {
    cx.send(leader, Message::AppendEntriesResponse { term: cx.disk.term, result, round });
}

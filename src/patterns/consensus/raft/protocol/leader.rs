//! Figure 2's rules for leaders: accept commands, replicate them, and advance the commit index (5.3, 5.4.2).
//!
//! The leader sends a new entry immediately, without waiting for earlier ones to be acknowledged. The heartbeat
//! doubles as the retransmission timer: it resends entries that have gone unacknowledged for a whole interval.

use super::extensions::reads::Read;
use super::extensions::{check_quorum, storage};
use super::log::{Conflict, Entry, Index, Log, Position};
use super::machine::{self, Command, Op};
use super::message::{AppendResult, Extension, Message, Reply, Round};
use super::server::{Role, Server, respond_to_client};
use crate::raft::{Context, Raft, Reads, Switch, Timer};
use common::quorum::NodeSet;
use pattern::prelude::*;

/// The most entries in one AppendEntries.
pub(crate) const BATCH: usize = 16;

/// The bug that a server reports if it runs the leader's code in another role.
pub(super) const NOT_LEADER: &str = "it is not the leader";

/// A leader's volatile state, reinitialised after each election. All but `progress` serves the extensions.
#[derive(Clone, Debug, Default, Hash)]
pub struct Leader {
    /// The progress of every server by its number, the leader's own included.
    pub progress: Vec<Progress>,

    /// CheckQuorum: the servers that have responded since the last check.
    pub(super) heard: NodeSet,
    /// Reads: the index of the no-op entry that begins this term; 0 if there is none.
    pub(super) no_op_index: Index,
    /// Reads: the number of the latest round of heartbeats.
    pub(super) round: u64,
    /// Tuning: the current heartbeat interval.
    pub(super) heartbeat_interval: Duration,
    /// Reads: those that wait for their response.
    pub(crate) reads: Vec<Read>,
    /// Membership: the members of the next configuration, while the new ones among them catch up.
    pub(super) pending_members: Option<NodeSet>,
    /// Transfer: the successor. The leader accepts no commands while there is one.
    pub(crate) transferee: Option<NodeId>,
    /// Transfer: whether one was started, which voids the lease for the rest of the term.
    pub(super) has_handed_over: bool,
    /// Weights: the servers, the heaviest first; empty if all weigh the same.
    pub(crate) ranking: Vec<NodeId>,
    /// Weights: the followers that have acknowledged uncommitted entries, the fastest first.
    pub(super) responders: Vec<NodeId>,
}

/// The leader's view of a follower's log. The fields after `due` serve the extensions.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Progress {
    /// `nextIndex`: the first entry of the next message to the follower.
    pub(crate) next: Index,
    /// `matchIndex`: the highest index up to which the follower's log is known to equal the leader's.
    pub matched: Index,
    /// The highest index that was sent, acknowledged or not.
    pub(super) sent: Index,
    /// `sent` at the last heartbeat. These entries should be acknowledged by the next one.
    due: Index,

    /// Snapshots: whether one is in flight.
    pub(super) installing: bool,
    /// Reads: the latest round that the follower has acknowledged.
    pub(super) round: u64,
    /// Leases: when the latest acknowledged message was sent, by the leader's monotonic clock.
    pub(super) acked_send_time: Time,
    /// Tuning: the number of messages sent to the follower.
    pub(super) serial: u64,
    /// Tuning: the last round-trip time.
    pub(super) rtt: Duration,
    /// Tuning: the heartbeat interval that the follower has asked for; zero if none.
    pub(super) wanted_interval: Duration,
}

impl Server {
    /// Figure 2, leaders: upon election, send heartbeats, so that no other server starts an election (5.2).
    pub(super) fn become_leader(&mut self, votes: NodeSet, cx: &mut Context) {
        let params = cx.params();
        let me = cx.me();
        let last = cx.disk.log.last_index();

        // The leader guesses that every follower has its whole log (`next`), but knows nothing yet (`matched`).
        let initial = Progress { next: last + 1, sent: last, due: last, ..Progress::default() };
        let needs_no_op = self.needs_no_op(params);
        let mut leader = Leader {
            progress: vec![initial; params.nodes.into()],
            heard: NodeSet::of(me),
            no_op_index: if needs_no_op { last + 1 } else { 0 },
            ..Leader::default()
        };
        leader.progress[me.index()].matched = storage::stored(cx);
        leader.assign_weights(cx);
        self.role = Role::Leader(Box::new(leader));

        cx.cancel_timer(Timer::Election);
        if params.check_quorum == Switch::On {
            check_quorum::schedule(cx);
        }
        let term = cx.disk.term;
        let voters = params.names_or(votes.without(NodeSet::of(me)), "nobody else");
        cx.note(format_args!("wins term {term} with the votes of {voters}"));

        if needs_no_op {
            self.schedule_heartbeat(cx);
            self.replicate(Command::of_server(me, Op::Blank), cx);
        } else {
            self.send_heartbeats(cx);
        }
    }

    /// A new leader only learns what is committed by committing an entry of its own term (5.4.2). The next command
    /// will do, and retrying clients soon send one. But reads that bypass the log (dissertation 6.4) and an
    /// unfinished membership change cannot wait for that, so the term then begins with a no-op.
    fn needs_no_op(&self, params: &Raft) -> bool {
        params.reads != Reads::Log || self.is_reconfiguring()
    }

    /// Figure 2, leaders: repeat the heartbeat during idle periods. A follower with overdue entries gets those.
    pub(super) fn send_heartbeats(&mut self, cx: &mut Context) {
        self.schedule_heartbeat(cx);
        for peer in self.peers(cx.me()) {
            let Role::Leader(leader) = &mut self.role else { return cx.bug(NOT_LEADER) };
            let progress = &mut leader.progress[peer.index()];
            let is_overdue = progress.due >= progress.next;
            progress.due = progress.sent;
            if is_overdue && progress.installing {
                // The snapshot may be lost, so it is sent again.
                progress.reset_inflight();
            }
            self.send_append(peer, if is_overdue { BATCH } else { 0 }, cx);
        }
    }

    fn schedule_heartbeat(&mut self, cx: &mut Context) {
        let Role::Leader(leader) = &mut self.role else { return cx.bug(NOT_LEADER) };
        leader.heartbeat_interval = leader.tuned_interval().unwrap_or(cx.params().heartbeat);
        cx.set_timer(Timer::Heartbeat, leader.heartbeat_interval);
    }

    /// Figure 2, leaders: append a client's command to the log. `apply` responds once it is committed.
    pub(super) fn on_client_request(&mut self, from: NodeId, command: Command, cx: &mut Context) {
        // Another server has forwarded a membership change. It expects no response.
        if let Op::Reconfigure(config) = command.op {
            if self.leads() {
                self.reconfigure(config.members, cx);
            }
            return;
        }

        // Any other server redirects the client (8), and so does a leader that is handing over.
        let transferee = self.as_leader().and_then(|leader| leader.transferee);
        if !self.leads() || transferee.is_some() {
            let hint = transferee.or(self.known_leader(cx.me()));
            return respond_to_client(from, &command, Reply::NotLeader(hint), cx);
        }

        match self.machine.progress(&command) {
            // A retry of an applied command gets the same answer again (8).
            machine::Progress::Applied(answer) => {
                respond_to_client(from, &command, Reply::Done(answer), cx);
            }
            // The client has gone on to a later command, so nobody waits for this one.
            machine::Progress::Past => {}
            machine::Progress::New if cx.params().bypasses_log(command.op) => {
                self.read(from, command, cx);
            }
            // A retry of a command that is already in the log is answered when that entry is applied.
            machine::Progress::New if self.is_pending(&command, cx) => {}
            machine::Progress::New => self.replicate(command, cx),
        }
    }

    /// Whether an unapplied entry of this term holds the command. One of an earlier term does not count: it may
    /// never be committed without a new entry, and the state machine skips the second copy.
    fn is_pending(&self, command: &Command, cx: &Context) -> bool {
        let unapplied = cx.disk.log.from(self.applied + 1, usize::MAX);
        let mut of_this_term = unapplied.rev().take_while(|entry| entry.term == cx.disk.term);
        of_this_term.any(|Entry { command: other, .. }| {
            other.session == command.session && other.serial == command.serial
        })
    }

    /// Appends a command to the log, and sends it to all followers.
    pub(super) fn replicate(&mut self, command: Command, cx: &mut Context) {
        let index = cx.disk.log.push(Entry { term: cx.disk.term, command });
        if let Op::Reconfigure(config) = command.op {
            // A configuration takes effect as soon as it is in the log (6).
            self.config = config;
            self.config_index = index;
        }
        storage::sync_new_entries(cx);

        for peer in self.peers(cx.me()) {
            self.send_append(peer, BATCH, cx);
        }

        // The leader may be a quorum by itself.
        self.advance_commit(cx);
    }

    /// Figure 2, leaders: send AppendEntries with the entries from `nextIndex` on, at most `limit` of them. With
    /// a limit of 0 this is a heartbeat.
    pub(super) fn send_append(&mut self, peer: NodeId, limit: usize, cx: &mut Context) {
        let Role::Leader(leader) = &mut self.role else { return cx.bug(NOT_LEADER) };
        let progress = &mut leader.progress[peer.index()];

        let mut prev_index = progress.next - 1;
        if prev_index < cx.disk.log.base().index {
            // The follower needs entries that a snapshot has replaced.
            let Some(index) = progress.skip_compacted(peer, limit, cx) else { return };
            prev_index = index;
        }

        let log = &cx.disk.log;
        let prev = Position { index: prev_index, term: log.term(prev_index).unwrap_or(0) };
        let entries: Vec<Entry> = log.from(prev_index + 1, limit).copied().collect();
        progress.sent = progress.sent.max(prev_index + entries.len() as Index);

        let term = cx.disk.term;
        let round = leader.stamp(peer, cx);
        cx.send(peer, Message::AppendEntries { term, prev, commit: self.commit, entries, round });
    }

    /// Figure 2, leaders: after a success, update `nextIndex` and `matchIndex`. After a failed consistency check,
    /// lower `nextIndex` and retry (5.3).
    pub(super) fn on_append_response(
        &mut self,
        follower: NodeId,
        result: AppendResult,
        round: Extension<Round>,
        cx: &mut Context,
    ) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(progress) = leader.progress.get_mut(follower.index()) else {
            return cx.bug("the sender is not a server");
        };

        // For CheckQuorum, reads and tuning, a rejection counts as a response too.
        leader.heard.insert(follower);
        // But the stamp of an earlier term confirms nothing: rounds begin at 0 again in each term.
        if !matches!(result, AppendResult::Deposed) {
            progress.record_round(round, cx);
        }

        match result {
            AppendResult::Matched { index, .. } => self.on_matched(follower, index, cx),
            AppendResult::Installed { index } => {
                progress.installing = false;
                self.on_matched(follower, index, cx);
            }
            AppendResult::Rejected { prev_index, conflict } => {
                // The rejection is stale if `next` or `matched` has moved since the request was sent.
                if prev_index + 1 != progress.next || prev_index <= progress.matched {
                    return;
                }
                progress.back_up(prev_index, conflict, &cx.disk.log);
                self.send_append(follower, BATCH, cx);
            }
            // The request was of an earlier term. A higher term would already have made this server step down.
            AppendResult::Deposed => {}
        }
        self.serve_confirmed_reads(cx);
    }

    /// A follower's log equals the leader's up to `index`.
    fn on_matched(&mut self, follower: NodeId, index: Index, cx: &mut Context) {
        let Role::Leader(leader) = &mut self.role else { return };
        let has_advanced = index > leader.progress[follower.index()].matched;
        if has_advanced && index > self.commit {
            leader.record_responder(follower);
        }

        // Responses can arrive out of order, so the indexes only move forward here.
        let progress = &mut leader.progress[follower.index()];
        progress.matched = progress.matched.max(index);
        progress.next = progress.next.max(index + 1);

        // A follower that is catching up gets its next batch without waiting for a heartbeat.
        if progress.sent < cx.disk.log.last_index() {
            self.send_append(follower, BATCH, cx);
        }

        if has_advanced {
            self.advance_commit(cx);
            self.advance_transfer(cx);
            self.promote_learners(cx);
        }
    }

    /// Figure 2, leaders: if there is an N above `commitIndex` such that a majority has `matchIndex` ≥ N, and the
    /// entry at N is of the current term, commit up to N (5.3, 5.4).
    pub(super) fn advance_commit(&mut self, cx: &mut Context) {
        let Role::Leader(leader) = &mut self.role else { return cx.bug(NOT_LEADER) };
        let params = cx.params();

        // The leader counts towards the majority with what it has stored itself.
        let own = &mut leader.progress[cx.me().index()];
        own.next = cx.disk.log.last_index() + 1;
        own.matched = storage::stored(cx);

        // Most responses do not complete a quorum, and that is cheaper to see than to search for N.
        let matched = |id: NodeId| leader.progress[id.index()].matched;
        let ahead = self.config.voters().iter().filter(|id| matched(*id) > self.commit).collect();
        if !self.config.commits(params, &leader.ranking, ahead) {
            return;
        }
        let index = self.config.reached(params, &leader.ranking, &matched);

        // An entry of an earlier term can be on a majority and still be overwritten (Figure 8). It is only
        // committed along with a later entry of this term.
        if params.current_term_commit && !cx.disk.log.holds(index, cx.disk.term) {
            return;
        }

        if index > self.commit {
            leader.reassign_weights(cx.me());
            note_commit(self.commit + 1, index, cx);
            self.commit_up_to(index, cx);
            self.advance_reconfiguration(cx);
        }
    }

    /// The leader becomes a follower that knows no leader.
    pub(super) fn step_down(&mut self, cx: &mut Context) {
        self.stop_leading(cx);
        self.restart_election_timeout(cx);
        self.time_out_proposals(cx);
    }

    /// Discards the leader's state and its timers.
    pub(super) fn stop_leading(&mut self, cx: &mut Context) {
        self.role = Role::Follower(None);
        for timer in [Timer::Heartbeat, Timer::Quorum, Timer::Transfer] {
            cx.cancel_timer(timer);
        }
    }
}

impl Progress {
    /// Lowers `next` after the consistency check has failed at `prev_index`. Figure 2 goes back by one entry; the
    /// follower's hint lets the leader skip a whole term (end of 5.3).
    fn back_up(&mut self, prev_index: Index, conflict: Conflict, log: &Log) {
        // If the leader has entries of the conflicting term too, the logs can agree up to its last one.
        let last_of_term = conflict.term.and_then(|term| log.last_of(term));
        let next = last_of_term.map_or(conflict.first, |last| last + 1);
        self.next = next.clamp(self.matched + 1, prev_index);
        self.reset_inflight();
    }

    /// Treats everything from `next` on as not yet sent.
    pub(super) fn reset_inflight(&mut self) {
        self.sent = self.next - 1;
        self.due = self.sent;
        self.installing = false;
    }
}

fn note_commit(first: Index, last: Index, cx: &mut Context) {
    cx.note(match cx.disk.log.entry(last) {
        Some(entry) if first == last => format!("commits {last}: {}", entry.command.op),
        _ => format!("commits {first} to {last}"),
    });
}

//! A server's volatile state, the dispatch of its events, and Figure 2's rules for all servers: adopt a higher
//! term, and apply what is committed.

use super::extensions::storage::{self, PendingAck};
use super::extensions::tuning::Tuning;
use super::follower::respond_to_leader;
use super::leader::Leader;
use super::log::{Entry, Index, Term};
use super::machine::{Command, Machine, Op, Progress};
use super::message::{AppendResult, Extension, Message, Reply};
use super::proposal::Proposal;
use super::quorum::Config;
use crate::raft::{Context, Disk, Input, Reads, Timer};
use common::quorum::NodeSet;
use kernel::history::Outcome;
use kernel::vec_map::VecMap;
use pattern::clients::{Sighting, witness};
use pattern::prelude::*;

// The roles as the state diagram draws them, each with its tone and its place in hundredths.
states! {
    pub enum State {
        /// Responds to leaders and candidates.
        Follower: Quiet at (12, 50);
        /// Collects votes.
        Candidate: Trying at (86, 50);
        /// Replicates its log.
        Leader: Leading at (50, 90);
        /// Asks whether it could win an election.
        PreCandidate: Trying at (50, 10);
    }
    moves {
        Follower -> Candidate: "timeout";
        Candidate -> Leader: "majority";
        Candidate -> Follower: "leader or higher term";
        Leader -> Follower: "higher term seen";
        Follower -> PreCandidate: "timeout";
        PreCandidate -> Candidate: "could win";
        PreCandidate -> Follower: "leader";
        Candidate -> PreCandidate: "timeout";
        Follower -> Leader: "only member";
    }
}

/// A server's role, with the state that only this role needs.
#[derive(Clone, Debug, Hash)]
pub enum Role {
    /// With its leader, once it has heard from one.
    Follower(Option<NodeId>),
    /// With the pre-votes that it has collected.
    PreCandidate(NodeSet),
    /// With its votes, including its own, and whether the election is for a leadership transfer.
    Candidate(NodeSet, bool),
    /// With the progress of its followers.
    Leader(Box<Leader>),
}

/// What a server loses in a crash. Its term, vote and log are in `cx.disk`.
#[derive(Clone, Debug, Hash)]
pub struct Server {
    /// Follower, candidate or leader.
    pub role: Role,
    /// For PreVote and leases: whether it has heard from a leader within the minimum election timeout.
    pub(crate) leader_seen: bool,
    /// The voters, according to the latest configuration in its log.
    pub(crate) config: Config,
    /// The index of that configuration; 0 for the initial one.
    pub(super) config_index: Index,
    /// For tuned timeouts: its measurements of the network.
    pub(crate) tuning: Tuning,
    /// `commitIndex`: the highest index that it knows to be committed.
    pub commit: Index,
    /// `lastApplied`: the highest index that it has applied to `machine`.
    pub(crate) applied: Index,
    pub(crate) machine: Machine,
    /// The unanswered commands that were submitted directly to this server, by session number.
    pub(crate) proposals: VecMap<u32, Proposal>,
    /// For slow disks: the acknowledgement that waits for an fsync.
    pub(super) pending_ack: Option<PendingAck>,
}

impl Server {
    /// A server starts as a follower, whatever it was before a crash.
    pub(super) fn boot(cx: &mut Context) -> Server {
        let params = cx.params();
        if !params.durable_vote {
            // Without this safeguard the server forgets its vote, and can vote again in the same term.
            cx.disk.term = 0;
            cx.disk.vote = None;
        }
        storage::recover(cx);

        // Only what is in the snapshot is known to be committed. A leader will tell it the rest.
        let Disk { log, snapshot, .. } = &*cx.disk;
        let machine = snapshot.as_ref().map(|snapshot| snapshot.machine.clone());
        let (config, config_index) = cx.disk.config_at(params, log.last_index());
        let mut server = Server {
            role: Role::Follower(None),
            leader_seen: false,
            config,
            config_index,
            tuning: Tuning::default(),
            commit: log.base().index,
            applied: log.base().index,
            machine: machine.unwrap_or_default(),
            proposals: VecMap::default(),
            pending_ack: None,
        };

        // A leader's lease may rest on a promise that this server made just before it crashed.
        if params.reads == Reads::Lease && cx.disk.term > 0 {
            server.mark_leader_seen(cx);
        }
        server.restart_election_timeout(cx);
        server
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        self.snapshot_if_due(cx);
        if self.ignores_vote_request(&message, cx) {
            return;
        }

        // Figure 2, all servers: a higher term in any request or response makes the server a follower (5.1).
        if let Some(term) = message.term()
            && term > cx.disk.term
        {
            self.adopt_term(term, cx);
        }

        let is_stale = message.term().is_some_and(|term| term < cx.disk.term);
        match message {
            // Figure 2, AppendEntries, step 1: reject a deposed leader. The response tells it the new term.
            Message::AppendEntries { round, .. } if is_stale => {
                respond_to_leader(from, AppendResult::Deposed, round, cx);
            }
            Message::InstallSnapshot { .. } if is_stale => {
                respond_to_leader(from, AppendResult::Deposed, Extension(None), cx);
            }
            // Votes, acknowledgements and orders of an earlier term say nothing about this one.
            Message::RequestVoteResponse { .. }
            | Message::AppendEntriesResponse { .. }
            | Message::TimeoutNow { .. }
                if is_stale => {}

            // The core.
            Message::RequestVote { term, last, .. } => self.on_request_vote(from, term, last, cx),
            Message::RequestVoteResponse { granted, .. } => self.on_vote(from, granted, cx),
            Message::AppendEntries { prev, commit, entries, round, .. } => {
                self.on_append_entries(from, prev, &entries, commit, round, cx);
            }
            Message::AppendEntriesResponse { result, round, .. } => {
                self.on_append_response(from, result, round, cx);
            }
            Message::ClientRequest(command) => self.on_client_request(from, command, cx),
            Message::ClientResponse { session, reply, .. } => self.on_reply(session, reply, cx),

            // The extensions.
            Message::PreVote { term, last } => self.on_pre_vote(from, term, last, cx),
            Message::PreVoteResponse { asked, granted, .. } => {
                self.on_pre_vote_response(from, asked, granted, cx);
            }
            Message::InstallSnapshot { snapshot, .. } => self.on_snapshot(from, snapshot, cx),
            Message::TimeoutNow { .. } => self.on_timeout_now(cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        // The disk works in the background: its events are no occasion for a snapshot.
        if !matches!(timer, Timer::Fsync | Timer::BackgroundSync | Timer::Stall) {
            self.snapshot_if_due(cx);
        }
        match timer {
            Timer::Election => {
                // Either the leader is gone or a tuned timeout was too short, so the measurements are useless.
                self.tuning = Tuning::default();
                self.campaign(cx);
            }
            Timer::Heartbeat => self.send_heartbeats(cx),
            Timer::Request(session) => self.on_proposal_timeout(session, cx),
            Timer::Silence => self.leader_seen = false,
            Timer::Quorum => self.check_quorum(cx),
            Timer::Transfer => self.abort_transfer(cx),
            Timer::Fsync => self.complete_fsync(cx),
            Timer::BackgroundSync => storage::sync_in_background(cx),
            Timer::Stall => storage::end_stall(cx),
            Timer::Workload => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: Input, cx: &mut Context) {
        match input {
            Input::Put(key, value) => self.propose(Op::Put(key, value), cx),
            Input::Get(key) => self.propose(Op::Get(key), cx),
            Input::Timeout if self.leads() => cx.note("is the leader, and has no election timeout"),
            Input::Timeout => self.campaign(cx),
            Input::Transfer(successor) => self.transfer_leadership(successor, cx),
            Input::Reconfigure(members) => self.reconfigure(members, cx),
            Input::Stall(length) => storage::stall(length, cx),
            Input::Flip => storage::flip_bit(cx),
        }
    }

    /// Enters a higher term as a follower. The server has not voted in that term, and knows no leader yet.
    fn adopt_term(&mut self, term: Term, cx: &mut Context) {
        cx.disk.term = term;
        cx.disk.vote = None;
        if self.leads() {
            cx.note(format_args!("steps down: term {term} seen"));
            self.step_down(cx);
        }
        self.role = Role::Follower(None);
    }

    /// Figure 2, all servers: raises `commitIndex`, and applies the entries up to it in log order (5.3).
    pub(crate) fn commit_up_to(&mut self, index: Index, cx: &mut Context) {
        self.commit = self.commit.max(index);
        while self.applied < self.commit
            && let Some(&entry) = cx.disk.log.entry(self.applied + 1)
        {
            self.applied += 1;
            self.apply(entry, cx);
        }
    }

    /// Applies a committed entry to the state machine, and responds to whoever waits for it here.
    fn apply(&mut self, Entry { term, command }: Entry, cx: &mut Context) {
        let is_own_entry = self.leads() && term == cx.disk.term;
        if is_own_entry {
            report_write(&self.machine, &command, cx);
        }
        let answer = self.machine.apply(&command);

        let client = command.session.client;
        if client == cx.me() {
            let outcome = answer.map_or(Outcome::Unknown, Outcome::Done);
            self.complete_proposal(command.session.number, outcome, cx);
        } else if is_own_entry && let Some(answer) = answer {
            // Only the leader that created the entry responds. If it is gone, the client retries.
            respond_to_client(client, &command, Reply::Done(answer), cx);
        }
    }

    pub(crate) fn leads(&self) -> bool {
        self.as_leader().is_some()
    }

    pub(crate) fn as_leader(&self) -> Option<&Leader> {
        if let Role::Leader(leader) = &self.role { Some(leader) } else { None }
    }

    /// The leader as far as this server knows: itself, or the one that it follows.
    pub(crate) fn known_leader(&self, me: NodeId) -> Option<NodeId> {
        match &self.role {
            Role::Leader(_) => Some(me),
            Role::Follower(leader) => *leader,
            Role::PreCandidate(_) | Role::Candidate(..) => None,
        }
    }

    /// The other voters and, for a leader, the servers that are catching up to become voters.
    pub(super) fn peers(&self, me: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        let pending = self.as_leader().and_then(|leader| leader.pending_members);
        self.config.voters().or(pending.unwrap_or_default()).without(NodeSet::of(me)).iter()
    }
}

pub(crate) fn respond_to_client(client: NodeId, command: &Command, reply: Reply, cx: &mut Context) {
    let Command { session, serial, .. } = *command;
    cx.send(client, Message::ClientResponse { session, serial, reply });
}

/// Tells the simulator's observer which value a write is about to replace, so that it can count lost writes.
fn report_write(machine: &Machine, command: &Command, cx: &mut Context) {
    if let Op::Put(key, new) = command.op
        && machine.progress(command) == Progress::New
    {
        witness(cx, Sighting::Replaced { key, old: machine.get(key), new });
    }
}

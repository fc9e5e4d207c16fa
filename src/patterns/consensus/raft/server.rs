//! A server: what it keeps, how its role changes, and what it does as a follower. Elections are
//! in `election`, the leader's work in `leader`, commands given to the server itself in
//! `proposal`. Knows no network and no clock but its timers.

use std::hash::Hash;

use super::leader::Leader;
use super::log::{Base, Entry, Index, Position, Term};
use super::machine::{Command, Machine, Op};
use super::message::{AppendResult, Extension, Message, Reply, Round};
use super::proposal::Proposal;
use super::quorum::Config;
use super::reads::Reads;
use super::storage::{self, PendingAck};
use super::tuning::Tuning;
use super::{Context, Disk, Input, Raft, Switch, Timer};
use common::quorum::NodeSet;
use kernel::digest::Digest;
use kernel::history::Outcome;
use kernel::vec_map::VecMap;
use pattern::clients::{Sighting, witness};
use pattern::prelude::*;
use pattern::value::Value;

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

/// What a server loses when it crashes; its term, vote and log are on its [`Disk`].
#[derive(Clone, Debug, Hash)]
pub struct Server {
    /// Its role, with the state of that role.
    pub role: Role,
    /// Whether it has heard from the leader within the minimum election timeout. Only kept for pre-votes and
    /// leases.
    pub(super) leader_seen: bool,
    /// The latest configuration in its log.
    pub(super) config: Config,
    /// The index of that configuration; 0 for the initial one.
    pub(super) config_index: Index,
    /// What it has measured of its leader's messages, where timeouts are tuned by that.
    pub(super) tuning: Tuning,
    /// The highest index it knows to be committed.
    pub commit: Index,
    /// The highest index it has applied.
    pub(super) applied: Index,
    /// The state machine after the entries up to that index.
    pub(super) machine: Machine,
    /// The commands that were given to this server and are not answered yet, by the number of their
    /// sessions.
    pub(super) proposals: VecMap<u32, Proposal>,
    /// The acknowledgement that it owes its leader after the running fsync.
    pub(super) pending_ack: Option<PendingAck>,
}

/// A server's role.
#[derive(Clone, Debug, Hash)]
pub enum Role {
    /// Knows the leader once it has heard from it.
    Follower(Option<NodeId>),
    /// With the pre-votes that it has got.
    PreCandidate(NodeSet),
    /// With its votes, including its own, and whether this is a leadership transfer.
    Candidate(NodeSet, bool),
    /// With what it keeps as long as it leads.
    Leader(Box<Leader>),
}

impl Server {
    /// Starts a server with what its disk holds. It begins as a follower, whatever it was.
    pub(super) fn boot(ctx: &mut Context) -> Server {
        if !ctx.rules.durable_vote {
            // As if they had never been written.
            (ctx.disk.term, ctx.disk.vote) = (0, None);
        }
        storage::recover(ctx);
        // What is in the snapshot has been applied.
        let base = ctx.disk.log.base().index;
        let machine = ctx.disk.snapshot.as_ref().map(|it| it.machine.clone());
        let (config, config_index) = ctx.disk.config_at(ctx.rules, ctx.disk.log.last_index());
        let mut server = Server {
            role: Role::Follower(None),
            leader_seen: false,
            config,
            config_index,
            tuning: Tuning::default(),
            commit: base,
            applied: base,
            machine: machine.unwrap_or_default(),
            proposals: VecMap::default(),
            pending_ack: None,
        };
        if ctx.rules.reads == Reads::Lease && ctx.disk.term > 0 {
            // It may have promised a leader to wait, and have forgotten that in a crash.
            server.mark_leader_seen(ctx);
        }
        server.restart_election_timeout(ctx);
        server
    }

    pub(super) fn state(&self) -> State {
        match self.role {
            Role::Follower(_) => State::Follower,
            Role::PreCandidate(_) => State::PreCandidate,
            Role::Candidate(..) => State::Candidate,
            Role::Leader(_) => State::Leader,
        }
    }

    /// A fingerprint of all that the safety properties look at.
    pub(super) fn fingerprint(&self, disk: &Disk) -> Digest {
        let follows = if let Role::Follower(leader) = self.role { leader } else { None };
        let follows = follows.map_or(0, |leader| u32::from(leader.0) + 1);
        let role = follows << 8 | (self.state() as u32) << 1 | u32::from(self.leader_seen);
        let mut all = Digest::EMPTY;
        (disk.term, disk.log.last_chain(), self.commit, self.applied, role).hash(&mut all);
        all
    }

    /// What it keeps as a leader, if it leads.
    pub(super) fn leading(&self) -> Option<&Leader> {
        if let Role::Leader(leader) = &self.role { Some(leader) } else { None }
    }

    pub(super) fn leads(&self) -> bool {
        self.leading().is_some()
    }

    /// The leader this server knows: itself, or the one it follows.
    pub(super) fn leader(&self, me: NodeId) -> Option<NodeId> {
        match &self.role {
            Role::Leader(_) => Some(me),
            Role::Follower(leader) => *leader,
            Role::PreCandidate(_) | Role::Candidate(..) => None,
        }
    }

    /// The other voters and, for a leader, the learners.
    pub(super) fn peers(&self, me: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        let pending_members =
            self.leading().and_then(|leader| leader.pending_members).unwrap_or_default();
        self.config.voters().or(pending_members).without(NodeSet::of(me)).iter()
    }

    /// Starts the election timeout anew, with a length drawn from the range: servers that time
    /// out at different moments seldom split the vote (5.2).
    pub(super) fn restart_election_timeout(&mut self, ctx: &mut Context) {
        let (low, high) = ctx.rules.timeouts(&self.tuning);
        let timeout = ctx.cx.rng().between(low, high);
        ctx.cx.set_timer(Timer::Election, timeout);
    }

    pub(super) fn on_message(&mut self, ctx: &mut Context, from: NodeId, message: Message) {
        self.compact(ctx);
        if self.ignores_vote_request(ctx, &message) {
            return;
        }
        if let Some(term) = message.term()
            && term > ctx.disk.term
        {
            self.adopt_term(ctx, term);
        }
        let now = ctx.disk.term;
        match message {
            // Answers to what this server asked in an earlier term, and a request of its leader.
            Message::RequestVoteResponse { term, .. }
            | Message::AppendEntriesResponse { term, .. }
            | Message::TimeoutNow { term }
                if term < now => {}
            Message::AppendEntries { term, round, .. } if term < now => {
                answer_leader(ctx, from, AppendResult::Deposed, round);
            }
            Message::InstallSnapshot { term, .. } if term < now => {
                answer_leader(ctx, from, AppendResult::Deposed, Extension(None));
            }
            Message::PreVote { term, last } => self.on_pre_vote(ctx, from, term, last),
            Message::PreVoteResponse { asked, granted, .. } => {
                self.on_pre_vote_response(ctx, from, granted && asked == now + 1);
            }
            Message::RequestVote { term, last, .. } => self.on_request_vote(ctx, from, term, last),
            Message::RequestVoteResponse { granted, .. } => self.on_vote(ctx, from, granted),
            Message::AppendEntries { prev, commit, entries, mut round, .. } => {
                if let Some(round) = &mut round.0
                    && ctx.rules.tunes()
                {
                    self.tuning.measure(from, round);
                }
                self.become_follower(ctx, from);
                let result = self.append(ctx, prev, commit, &entries);
                self.acknowledge(ctx, from, result, round);
            }
            Message::AppendEntriesResponse { result, round, .. } => {
                self.on_append_response(ctx, from, result, round);
            }
            Message::InstallSnapshot { snapshot, .. } => {
                self.become_follower(ctx, from);
                let result = self.on_install_snapshot(ctx, snapshot);
                answer_leader(ctx, from, result, Extension(None));
            }
            Message::TimeoutNow { .. } => self.on_timeout_now(ctx),
            Message::ClientRequest(command) => self.on_client_request(ctx, from, command),
            Message::ClientResponse { session, reply, .. } => self.on_reply(ctx, session, reply),
        }
    }

    pub(super) fn on_timer(&mut self, ctx: &mut Context, timer: Timer) {
        self.compact(ctx);
        match timer {
            Timer::Election => {
                // The measurements are outdated, or the leader is gone.
                self.tuning = Tuning::default();
                self.campaign(ctx);
            }
            Timer::Silence => self.leader_seen = false,
            Timer::Heartbeat => self.on_heartbeat_due(ctx),
            Timer::Quorum => self.check_quorum(ctx),
            Timer::Transfer => self.abort_transfer(ctx),
            Timer::Request(session) => self.give_up(ctx, session),
            Timer::Workload => ctx.cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, ctx: &mut Context, input: Input) {
        match input {
            Input::Put(key, value) => self.propose(ctx, Op::Put(key, value)),
            Input::Get(key) => self.propose(ctx, Op::Get(key)),
            Input::Timeout if self.leads() => {
                ctx.cx.note("is the leader, and has no election timeout");
            }
            Input::Timeout => self.campaign(ctx),
            Input::Transfer(to) => self.transfer_leadership(ctx, to),
            Input::Reconfigure(members) => self.reconfigure(ctx, members),
        }
    }

    /// Moves to a higher term as a follower without a vote (5.1).
    fn adopt_term(&mut self, ctx: &mut Context, term: Term) {
        (ctx.disk.term, ctx.disk.vote) = (term, None);
        if self.leads() {
            ctx.cx.note(format_args!("steps down: term {term} seen"));
            self.step_down(ctx);
        }
        self.role = Role::Follower(None);
    }

    /// Becomes a follower without a known leader.
    pub(super) fn step_down(&mut self, ctx: &mut Context) {
        cancel_timers(ctx);
        self.role = Role::Follower(None);
        self.restart_election_timeout(ctx);
        self.on_deposed(ctx);
    }

    /// Follows the sender of an AppendEntries of the current term: only that term's leader sends
    /// them. A candidate learns here that it has lost. A leader comes here only when majorities
    /// are switched off and its term has another leader.
    pub(super) fn become_follower(&mut self, ctx: &mut Context, leader: NodeId) {
        if self.leads() {
            ctx.cx.note("steps down: its term has another leader");
            cancel_timers(ctx);
            self.on_deposed(ctx);
        }
        self.role = Role::Follower(Some(leader));
        if ctx.rules.pre_vote == Switch::On || self.in_lease(ctx.rules) {
            // Set first, so that it expires first should the election timeout be as short.
            self.mark_leader_seen(ctx);
        }
        self.restart_election_timeout(ctx);
    }

    /// Starts the minimum election timeout in which no other leader may be elected.
    fn mark_leader_seen(&mut self, ctx: &mut Context) {
        self.leader_seen = true;
        ctx.cx.set_timer(Timer::Silence, ctx.rules.timeouts(&self.tuning).0);
    }

    /// Appends a leader's entries if they pass the consistency check (5.3).
    fn append(
        &mut self,
        ctx: &mut Context,
        prev: Position,
        commit: Index,
        entries: &[Entry],
    ) -> AppendResult {
        let log = &mut ctx.disk.log;
        if !ctx.rules.log_matching {
            log.merge_unchecked(prev.index, entries);
        } else if !log.holds(prev.index, prev.term) {
            let conflict = log.conflict(prev.index);
            return AppendResult::Rejected { prev_index: prev.index, conflict };
        } else if let Some((Position { index, term }, count)) = log.merge(prev.index, entries) {
            let what = if count == 1 { "entry" } else { "entries" };
            ctx.cx.note(format_args!("overwrites {count} {what} from index {index} (term {term})"));
            self.on_overwritten(ctx, index);
            self.refresh_config(ctx);
        }
        if entries.iter().any(|it| matches!(it.command.op, Op::Reconfigure(_))) {
            self.refresh_config(ctx);
        }
        // Only what this message has vouched for: entries past it may differ from the leader's.
        let index = prev.index + entries.len() as Index;
        self.commit_up_to(ctx, index.min(commit));
        AppendResult::Matched { index, entries: entries.len() as u32 }
    }

    /// Raises the commit index and applies what it now covers, in order.
    pub(super) fn commit_up_to(&mut self, ctx: &mut Context, commit: Index) {
        self.commit = self.commit.max(commit);
        while self.applied < self.commit {
            let Some(&Entry { term, command }) = ctx.disk.log.entry(self.applied + 1) else {
                break;
            };
            self.applied += 1;
            if let super::machine::Op::Put(key, new) = command.op
                && self.leads()
                && term == ctx.disk.term
                && matches!(self.machine.progress(&command), super::machine::Progress::New)
            {
                witness(ctx.cx, Sighting::Replaced { key, old: self.machine.get(key), new });
            }
            let (client, answer) = (command.session.client, self.machine.apply(&command));
            if client == ctx.cx.me() {
                let outcome = answer.map_or(Outcome::Unknown, Outcome::Done);
                self.complete_proposal(ctx, command.session.number, outcome);
            } else if let Some(answer) = answer
                && self.leads()
                && term == ctx.disk.term
            {
                // Clients of an earlier leader retry, and get their response then.
                reply(ctx, client, &command, Reply::Done(answer));
            }
        }
    }

    pub(super) fn show(&self, rules: &Raft, disk: &Disk, view: &mut NodeView) {
        disk.show(rules, self.commit, view);
        if let Role::Candidate(votes, _) = &self.role {
            common::fact!(view, votes.len() => "vote");
        }
        view.field("commitIndex", self.commit);
        view.field("lastApplied", self.applied);
        let counted = |votes: &NodeSet| {
            let (names, needed) = (rules.names(votes.iter()), self.config.votes_in_words(rules));
            format!("{names} ({} of {needed})", votes.len())
        };
        match &self.role {
            Role::Follower(leader) => {
                view.field("leader", leader.map_or("unknown".into(), |leader| rules.name(leader)));
            }
            Role::PreCandidate(votes) => view.field("pre-votes", counted(votes)),
            Role::Candidate(votes, _) => view.field("votes", counted(votes)),
            Role::Leader(leader) => leader.show(rules, view),
        }
        view.field("state machine", &self.machine);
        if rules.tunes() {
            let (low, high) = rules.timeouts(&self.tuning);
            view.field("election timeout", Value::Range(low, high));
        }
        if self.config.is_joint() || self.config.members.len() < rules.nodes {
            view.field("configuration", self.config);
        }
        if !self.proposals.is_empty() {
            let waiting = self.proposals.iter().map(|(_, it)| it.command.op);
            view.field("unanswered", join(waiting, " "));
        }
    }
}

impl Disk {
    /// Shows what a server has on disk.
    pub(super) fn show(&self, rules: &Raft, commit: Index, view: &mut NodeView) {
        let term = self.term;
        common::fact!(view, "term {term}");
        common::fact!(view, if self.log.stall().is_some(), "disk stalled");
        view.field("currentTerm", term);
        view.field("votedFor", self.vote.map_or("nobody".into(), |vote| rules.name(vote)));
        self.log.show(view);
        let kept = self.log.base().index as usize..self.log.last_index() as usize;
        common::facts::log_tail(view, kept, commit as usize, &|offset| {
            let entry = self.log.entry(offset as Index + 1).expect("it follows the snapshot");
            let text = match entry.command.op {
                Op::Put(..) => entry.command.op.to_string(),
                Op::Get(key) => format!("get {key}"),
                Op::Blank => "no-op".into(),
                Op::Reconfigure(_) => "config".into(),
            };
            (entry.term, text)
        });
        if let Some(snapshot) = &self.snapshot {
            let Base { index, term, .. } = snapshot.base;
            let state = &snapshot.machine;
            view.field("snapshot", format_args!("up to index {index} of term {term}: {state}"));
        }
    }
}

/// Tells a leader what became of its message.
pub(super) fn answer_leader(
    ctx: &mut Context,
    to: NodeId,
    result: AppendResult,
    round: Extension<Round>,
) {
    let term = ctx.disk.term;
    ctx.cx.send(to, Message::AppendEntriesResponse { term, result, round });
}

/// Answers whoever sent a command.
pub(super) fn reply(ctx: &mut Context, to: NodeId, command: &Command, reply: Reply) {
    let Command { session, serial, .. } = *command;
    ctx.cx.send(to, Message::ClientResponse { session, serial, reply });
}

/// Cancels what only a leader waits for.
fn cancel_timers(ctx: &mut Context) {
    for timer in [Timer::Heartbeat, Timer::Quorum, Timer::Transfer] {
        ctx.cx.cancel_timer(timer);
    }
}

//! The leader: accepts commands, replicates them, and advances the commit index (5.3, 5.4.2).

use super::log::{Entry, Index, Position};
use super::machine::{self, Command, Op};
use super::message::{AppendResult, Extension, Message, Reply, Round};
use super::reads::{Read, Reads};
use super::server::{Role, Server, reply};
use super::storage::{stored, sync_new_entries};
use super::{Context, Raft, SERVER, Switch, Timer};
use common::quorum::NodeSet;
use pattern::prelude::*;

/// How many entries a message carries at most.
pub(super) const BATCH: usize = 16;

/// What a leader keeps as long as it leads.
#[derive(Clone, Debug, Default, Hash)]
pub struct Leader {
    /// The progress of every server by its number, its own included.
    pub progress: Vec<Progress>,
    /// The servers that have responded since the last quorum check.
    heard: NodeSet,
    /// The index of the no-op entry that begins its term; 0 if there is none.
    pub(super) first_index: Index,
    /// The latest round of messages, if rounds are numbered.
    pub(super) round: u64,
    /// The current heartbeat interval.
    every: Duration,
    /// The reads that wait for their answer.
    pub(super) reads: Vec<Read>,
    /// The members of the next configuration, while the new servers among them catch up.
    pub(super) pending_members: Option<NodeSet>,
    /// The target of a leadership transfer. The leader accepts no commands until that ends.
    pub(super) transferee: Option<NodeId>,
    /// Whether it has started a leadership transfer, which voids its lease for the rest of the term.
    pub(super) has_handed_over: bool,
    /// The servers in the order of their weights, the heaviest first; empty where all weigh alike.
    pub(super) ranking: Vec<NodeId>,
    /// The followers that have acknowledged uncommitted entries, in order of response. Only kept for weighted
    /// quorums.
    first: Vec<NodeId>,
}

/// The leader's view of a follower's log.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Progress {
    /// The first entry to send it next.
    next: Index,
    /// The highest index up to which its log is known to equal the leader's.
    pub matched: Index,
    /// The highest index that was sent to it, answered or not.
    sent: Index,
    /// `sent` at the last heartbeat. Entries up to it that are still unacknowledged at the next one are sent
    /// again.
    due: Index,
    /// Whether a snapshot is in flight. Until that is acknowledged or resent, the follower only gets
    /// heartbeats.
    installing: bool,
    /// The latest round that it has acknowledged, if rounds are numbered.
    pub(super) round: u64,
    /// When the latest acknowledged message was sent, by the leader's monotonic clock.
    pub(super) acked_send_time: Time,
    /// The number of messages sent to it, if rounds are numbered.
    serial: u64,
    /// The last round-trip time, if timeouts are tuned.
    rtt: Duration,
    /// The heartbeat interval that it has asked for; zero if none.
    wanted_interval: Duration,
}

impl Leader {
    /// Reassigns the weights after a commit (Cabinet): the leader first, then the followers in order of
    /// response, then the others in their previous order.
    fn rank(&mut self, me: NodeId) {
        if self.ranking.is_empty() {
            return;
        }
        let mut ranking = vec![me];
        let first = std::mem::take(&mut self.first);
        for server in first.into_iter().chain(std::mem::take(&mut self.ranking)) {
            if !ranking.contains(&server) {
                ranking.push(server);
            }
        }
        self.ranking = ranking;
    }

    pub(super) fn show(&self, rules: &Raft, view: &mut NodeView) {
        let of = |value: fn(&Progress) -> Index| {
            let all = (0..).map(|n| rules.name(NodeId(n))).zip(&self.progress);
            join(all.map(|(name, it)| format!("{name}: {}", value(it))), ", ")
        };
        view.field("nextIndex", of(|it| it.next));
        view.field("matchIndex", of(|it| it.matched));
        if !self.reads.is_empty() {
            view.field("reads", join(self.reads.iter().map(|it| it.command.op), " "));
        }
        if !self.ranking.is_empty() {
            view.field("by weight", rules.names(self.ranking.iter().copied()));
        }
        if let Some(to) = self.transferee {
            view.field("hands over to", rules.name(to));
        }
    }
}

impl Progress {
    /// The server joins as a new member. If it was one before, it may have lost its disk since.
    pub(super) fn reset(&mut self) {
        self.matched = 0;
        self.reset_inflight();
    }

    /// Treats everything from `next` on as not yet sent.
    fn reset_inflight(&mut self) {
        self.sent = self.next - 1;
        self.due = self.sent;
        self.installing = false;
    }
}

impl Server {
    /// Becomes the leader, and sends heartbeats immediately so that no other server starts an election. It only
    /// begins its term with a no-op entry if it has to learn what is committed: for reads that bypass the log
    /// (dissertation 6.4), or to complete a membership change. Otherwise the first command of the term commits
    /// the entries of earlier ones (5.4.2), and retrying clients soon send one.
    pub(super) fn become_leader(&mut self, ctx: &mut Context, votes: NodeSet) {
        let (me, last) = (ctx.cx.me(), ctx.disk.log.last_index());
        let unknown = Progress { next: last + 1, sent: last, due: last, ..Progress::default() };
        let progress = vec![unknown; ctx.rules.nodes.into()];
        let mut leader = Leader { progress, heard: NodeSet::of(me), ..Leader::default() };
        leader.progress[me.index()].matched = stored(ctx);
        if ctx.rules.cabinet > 0 {
            leader.ranking = ctx.cx.nodes(SERVER).collect();
            leader.rank(me);
        }
        let settled = !self.config.is_joint() && self.config_index <= self.commit;
        let blank = ctx.rules.reads != Reads::Log || !settled;
        if blank {
            leader.first_index = last + 1;
        }
        self.role = Role::Leader(Box::new(leader));
        ctx.cx.cancel_timer(Timer::Election);
        if ctx.rules.check_quorum == Switch::On {
            ctx.cx.set_timer(Timer::Quorum, ctx.rules.election_timeout.0);
        }
        let voters = match votes.without(NodeSet::of(me)) {
            others if others.is_empty() => "nobody else".into(),
            others => ctx.rules.names(others.iter()),
        };
        ctx.cx.note(format_args!("wins term {} with the votes of {voters}", ctx.disk.term));
        if blank {
            self.set_heartbeat(ctx);
            self.replicate(ctx, Command::of_server(me, Op::Blank));
        } else {
            self.on_heartbeat_due(ctx);
        }
    }

    /// Sends each follower the entries that it has not acknowledged since the last heartbeat, or an empty
    /// heartbeat.
    pub(super) fn on_heartbeat_due(&mut self, ctx: &mut Context) {
        self.set_heartbeat(ctx);
        for peer in self.peers(ctx.cx.me()) {
            let Role::Leader(leader) = &mut self.role else {
                return ctx.cx.bug("it is not the leader");
            };
            let progress = &mut leader.progress[peer.index()];
            let overdue = progress.due >= progress.next;
            progress.due = progress.sent;
            if overdue && progress.installing {
                progress.reset_inflight();
            }
            self.send_append(ctx, peer, if overdue { BATCH } else { 0 });
        }
    }

    /// CheckQuorum (dissertation 6.2): a leader that has not heard from a quorum for an election timeout steps
    /// down. It could commit nothing, and would keep its followers from electing a leader that can.
    pub(super) fn check_quorum(&mut self, ctx: &mut Context) {
        let Role::Leader(leader) = &mut self.role else {
            return ctx.cx.bug("it is not the leader");
        };
        let me = NodeSet::of(ctx.cx.me());
        let heard = std::mem::replace(&mut leader.heard, me);
        if self.config.commits(ctx.rules, &leader.ranking, heard) {
            ctx.cx.set_timer(Timer::Quorum, ctx.rules.election_timeout.0);
            return;
        }
        let others = match heard.without(me) {
            others if others.is_empty() => "nobody".into(),
            others => ctx.rules.names(others.iter()),
        };
        ctx.cx.note(format_args!("steps down: has heard from {others} for an election timeout"));
        self.step_down(ctx);
    }

    /// A client sends a command, or another server passes one on.
    pub(super) fn on_client_request(&mut self, ctx: &mut Context, from: NodeId, command: Command) {
        if let Op::Reconfigure(config) = command.op {
            if self.leads() {
                self.reconfigure(ctx, config.members);
            }
            return;
        }
        let transferee = self.leading().and_then(|leader| leader.transferee);
        if !self.leads() || transferee.is_some() {
            let other = transferee.or(self.leader(ctx.cx.me()));
            return reply(ctx, from, &command, Reply::NotLeader(other));
        }
        match self.machine.progress(&command) {
            machine::Progress::Applied(answer) => {
                reply(ctx, from, &command, Reply::Done(answer));
            }
            // Nobody waits for it any more.
            machine::Progress::Past => {}
            machine::Progress::New if ctx.rules.bypasses_log(command.op) => {
                self.read(ctx, from, command);
            }
            // A retry that is on its way through the log already will be answered when it is
            // applied.
            machine::Progress::New if self.is_pending(ctx, &command) => {}
            machine::Progress::New => self.replicate(ctx, command),
        }
    }

    /// Puts a command into the log and sends it to all followers.
    pub(super) fn replicate(&mut self, ctx: &mut Context, command: Command) {
        let term = ctx.disk.term;
        let index = ctx.disk.log.push(Entry { term, command });
        if let Op::Reconfigure(config) = command.op {
            (self.config, self.config_index) = (config, index);
        }
        sync_new_entries(ctx);
        for peer in self.peers(ctx.cx.me()) {
            self.send_append(ctx, peer, BATCH);
        }
        self.advance_commit(ctx);
    }

    /// A follower answers.
    pub(super) fn on_append_response(
        &mut self,
        ctx: &mut Context,
        from: NodeId,
        result: AppendResult,
        round: Extension<Round>,
    ) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(progress) = leader.progress.get_mut(from.index()) else {
            return ctx.cx.bug("the sender is not a server");
        };
        leader.heard.insert(from);
        if let Some(round) = round.0 {
            progress.round = progress.round.max(round.number);
            progress.acked_send_time = progress.acked_send_time.max(round.sent);
            if ctx.rules.tunes() {
                progress.rtt = ctx.cx.monotonic().since(round.sent);
                progress.wanted_interval = round.span;
            }
        }
        match result {
            AppendResult::Matched { index, .. } | AppendResult::Installed { index } => {
                if matches!(result, AppendResult::Installed { .. }) {
                    progress.installing = false;
                }
                let advanced = index > progress.matched;
                if advanced && index > self.commit && !leader.ranking.is_empty() {
                    leader.first.push(from);
                }
                progress.matched = progress.matched.max(index);
                progress.next = progress.next.max(index + 1);
                if progress.sent < ctx.disk.log.last_index() {
                    self.send_append(ctx, from, BATCH);
                }
                if advanced {
                    self.advance_commit(ctx);
                    self.advance_transfer(ctx);
                    self.promote_learners(ctx);
                }
            }
            AppendResult::Rejected { prev_index, conflict } => {
                if prev_index + 1 != progress.next || prev_index <= progress.matched {
                    // A stale response: `next` or `matched` has changed since.
                    return;
                }
                // Continue after the conflicting term if this log has it too, and before it otherwise.
                let known = conflict.term.and_then(|term| ctx.disk.log.last_of(term));
                let next = known.map_or(conflict.first, |last| last + 1);
                progress.next = next.clamp(progress.matched + 1, prev_index);
                progress.reset_inflight();
                self.send_append(ctx, from, BATCH);
            }
            // Its term was higher, and this server has stepped down before it came here.
            AppendResult::Deposed => {}
        }
        self.answer_reads(ctx);
    }

    /// Sets the heartbeat timer to the shortest interval that a follower has asked for.
    fn set_heartbeat(&mut self, ctx: &mut Context) {
        let Role::Leader(leader) = &mut self.role else {
            return ctx.cx.bug("it is not the leader");
        };
        let intervals =
            leader.progress.iter().map(|it| it.wanted_interval).filter(|it| *it > Duration::ZERO);
        leader.every = intervals.min().unwrap_or(ctx.rules.heartbeat);
        ctx.cx.set_timer(Timer::Heartbeat, leader.every);
    }

    /// Advances the commit index to the highest entry that a quorum has stored.
    pub(super) fn advance_commit(&mut self, ctx: &mut Context) {
        let Role::Leader(leader) = &mut self.role else {
            return ctx.cx.bug("it is not the leader");
        };
        let last = ctx.disk.log.last_index();
        let own = &mut leader.progress[ctx.cx.me().index()];
        (own.next, own.matched) = (last + 1, stored(ctx));
        let matched = |node: NodeId| leader.progress[node.index()].matched;
        // Most answers do not complete a quorum, or come after it.
        let ahead = self.config.voters().iter().filter(|it| matched(*it) > self.commit).collect();
        if !self.config.commits(ctx.rules, &leader.ranking, ahead) {
            return;
        }
        let index = self.config.reached(ctx.rules, &leader.ranking, &matched);
        // An entry of an earlier term may be on a majority and yet be overwritten (Figure 8);
        // it is safe only under an entry of the leader's own term.
        let safe = ctx.disk.log.holds(index, ctx.disk.term) || !ctx.rules.current_term_commit;
        if index > self.commit && safe {
            leader.rank(ctx.cx.me());
            let first = self.commit + 1;
            ctx.cx.note(match ctx.disk.log.entry(index) {
                Some(entry) if first == index => format!("commits {index}: {}", entry.command.op),
                _ => format!("commits {first} to {index}"),
            });
            self.commit_up_to(ctx, index);
            self.on_config_committed(ctx);
        }
    }

    /// Sends a follower at most `most` entries from its `next` index on, including those in flight. If they
    /// have been compacted, it sends the snapshot.
    pub(super) fn send_append(&mut self, ctx: &mut Context, peer: NodeId, most: usize) {
        let Role::Leader(leader) = &mut self.role else {
            return ctx.cx.bug("it is not the leader");
        };
        let progress = &mut leader.progress[peer.index()];
        let (log, term) = (&ctx.disk.log, ctx.disk.term);
        let base = log.base().index;
        let mut index = progress.next - 1;
        if index < base && progress.installing {
            if most > 0 {
                return;
            }
            // A heartbeat at index 0 passes every consistency check.
            index = 0;
        } else if index < base && progress.sent >= base {
            // The compacted entries are in flight. If they are lost, the follower rejects this message.
            progress.next = base + 1;
            index = base;
        } else if index < base {
            progress.installing = true;
            progress.sent = base;
            let Some(snapshot) = ctx.disk.snapshot.clone() else {
                return ctx.cx.bug("the log is compacted without a snapshot");
            };
            return ctx.cx.send(peer, Message::InstallSnapshot { term, snapshot });
        }
        let entries: Vec<Entry> = log.from(index + 1, most).copied().collect();
        progress.sent = progress.sent.max(index + entries.len() as Index);
        let prev = Position { index, term: log.term(index).unwrap_or(0) };
        let numbered = ctx.rules.reads != Reads::Log || ctx.rules.tunes();
        let round = numbered.then(|| {
            Box::new(Round {
                number: leader.round,
                sent: ctx.cx.monotonic(),
                serial: progress.serial,
                span: progress.rtt,
                every: leader.every,
            })
        });
        progress.serial += u64::from(numbered);
        let (commit, round) = (self.commit, Extension(round));
        ctx.cx.send(peer, Message::AppendEntries { term, prev, commit, entries, round });
    }

    /// Whether an unapplied entry of this term holds the command. One of an earlier term does not count: it may
    /// never be committed without a new entry, and a second copy is applied only once.
    fn is_pending(&self, ctx: &Context, command: &Command) -> bool {
        let waiting = ctx.disk.log.from(self.applied + 1, usize::MAX).rev();
        let mut own = waiting.take_while(|it| it.term == ctx.disk.term).map(|it| it.command);
        own.any(|it| (it.session, it.serial) == (command.session, command.serial))
    }
}

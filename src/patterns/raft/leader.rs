//! The leader's work: taking commands, replicating them, counting who has them (5.3, 5.4.2).

use super::log::{Entry, Index, Position};
use super::machine::{self, Command, Op};
use super::message::{AppendResult, Extension, Message, Reply, Round};
use super::reads::{Read, Reads};
use super::server::{Role, Server, reply};
use super::{Context, Raft, SERVER, Switch, Timer};
use crate::common::quorum::NodeSet;
use pattern::prelude::*;

/// How many entries a message carries at most.
pub(super) const BATCH: usize = 16;

/// What a leader keeps as long as it leads.
#[derive(Clone, Debug, Default, Hash)]
pub struct Leader {
    /// The progress of every server by its number, its own included.
    pub progress: Vec<Progress>,
    /// Who has answered since its followers were last counted, if it checks its quorum.
    heard: NodeSet,
    /// The first entry of its term, if it has put in one to begin with; 0 otherwise.
    pub(super) first_index: Index,
    /// The last round of messages, where they are numbered.
    pub(super) round: u64,
    /// How often it speaks to its followers at present.
    every: Span,
    /// The reads that wait for their answer.
    pub(super) reads: Vec<Read>,
    /// Who are to be the members, while those of them are brought up to date that are none yet.
    pub(super) pending_members: Option<NodeSet>,
    /// Whom it hands its leadership over to. Until that is done, or given up, it takes no commands.
    pub(super) transferee: Option<NodeId>,
    /// Whether it has ever asked somebody to take over. In this term no lease protects it any more.
    pub(super) has_handed_over: bool,
    /// The servers in the order of their weights, the heaviest first; empty where all weigh alike.
    pub(super) ranking: Vec<NodeId>,
    /// Who has stored what is not committed yet, in the order of their answers, where that decides
    /// about weights.
    first: Vec<NodeId>,
}

/// How far a leader knows a follower to be.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Progress {
    /// The first entry to send it next.
    next: Index,
    /// The highest index up to which its log is known to equal the leader's.
    pub matched: Index,
    /// The highest index that was sent to it, answered or not.
    sent: Index,
    /// What that was at the last heartbeat. What is not answered at the next is sent again.
    due: Index,
    /// Whether a snapshot is on its way to it. Until that is answered, or sent again, it gets
    /// nothing but signs of life.
    installing: bool,
    /// The latest round that it has answered, where they are numbered.
    pub(super) round: u64,
    /// When, by the leader's monotonic clock, the latest message was sent that it has answered.
    pub(super) acked_send_time: Time,
    /// How many messages it was sent, where they are numbered.
    serial: u64,
    /// How long its last answer took, where that is measured.
    rtt: Span,
    /// How often it would like to hear from the leader; zero if it has no wish.
    wanted_interval: Span,
}

impl Leader {
    /// An entry is committed: whoever was first to store it weighs most from now on, after the
    /// leader itself, and those who were not heard from keep their order behind them (Cabinet).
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
            joined(all.map(|(name, it)| format!("{name}: {}", value(it))), ", ")
        };
        view.field("nextIndex", of(|it| it.next));
        view.field("matchIndex", of(|it| it.matched));
        if !self.reads.is_empty() {
            view.field("reads", joined(self.reads.iter().map(|it| it.command.op), " "));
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

    /// What it was sent has not come to it: everything from its next on is yet to be sent.
    fn reset_inflight(&mut self) {
        self.sent = self.next - 1;
        self.due = self.sent;
        self.installing = false;
    }
}

impl Server {
    /// Won: leads, and says so at once, so that nobody else stands for election.
    ///
    /// Where reads go through the log no empty entry is put at the start of the term: the entries
    /// of earlier terms are committed by the first command of this one (5.4.2), which unanswered
    /// clients bring soon enough, and nothing else needs one. Where they do not, the leader has to
    /// know what is committed before it can answer any (dissertation 6.4); and so it has to where
    /// a change of the members waits to be completed.
    pub(super) fn become_leader(&mut self, ctx: &mut Context, votes: NodeSet) {
        let (me, last) = (ctx.cx.me(), ctx.disk.log.last_index());
        let unknown = Progress { next: last + 1, sent: last, due: last, ..Progress::default() };
        let progress = vec![unknown; ctx.rules.nodes.into()];
        let mut leader = Leader { progress, heard: NodeSet::of(me), ..Leader::default() };
        leader.progress[me.index()].matched = last;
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

    /// Speaks to every follower: sends again what it should have answered since the last time, or
    /// nothing, only to be heard from.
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

    /// An election timeout has passed since the followers were last counted: a leader that has not
    /// heard from enough of them steps down (dissertation 6.2). It could commit nothing, and keeps
    /// those who hear it from electing somebody who can.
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
                    // An old answer: the leader has stepped back, or been matched, since.
                    return;
                }
                // Past the conflicting term if this log has it too, before it if not.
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

    /// Is to be heard from again: as soon as the most demanding of the followers would like.
    fn set_heartbeat(&mut self, ctx: &mut Context) {
        let Role::Leader(leader) = &mut self.role else {
            return ctx.cx.bug("it is not the leader");
        };
        let intervals =
            leader.progress.iter().map(|it| it.wanted_interval).filter(|it| *it > Span::ZERO);
        leader.every = intervals.min().unwrap_or(ctx.rules.heartbeat);
        ctx.cx.set_timer(Timer::Heartbeat, leader.every);
    }

    /// Looks how far a quorum has come, and commits up to there.
    fn advance_commit(&mut self, ctx: &mut Context) {
        let Role::Leader(leader) = &mut self.role else {
            return ctx.cx.bug("it is not the leader");
        };
        let last = ctx.disk.log.last_index();
        let own = &mut leader.progress[ctx.cx.me().index()];
        (own.next, own.matched) = (last + 1, last);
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

    /// Sends a follower so many entries from its next on; what was sent and is not answered yet
    /// is among them, which does no harm. Where they are gone it gets the snapshot.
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
            // Everybody has what is before the first entry.
            index = 0;
        } else if index < base && progress.sent >= base {
            // It was sent what is gone now, and has it if all goes well. It will say if not.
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

    /// Whether this term's part of the log holds the command already. One of an earlier term
    /// does not count: it may wait for ever, and a second copy of the command, which is applied
    /// only once, is what commits it.
    fn is_pending(&self, ctx: &Context, command: &Command) -> bool {
        let waiting = ctx.disk.log.from(self.applied + 1, usize::MAX).rev();
        let mut own = waiting.take_while(|it| it.term == ctx.disk.term).map(|it| it.command);
        own.any(|it| (it.session, it.serial) == (command.session, command.serial))
    }
}

//! The quorum: how the metadata log is fetched, and the controllers that agree on it. A controller votes, follows
//! or leads. The one that leads decides which brokers are fenced.

use super::metadata::{Entry, Metadata, Record};
use super::{BROKER, Context, Disk, Epoch, Message, Offset, Timer};
use common::quorum::{NodeSet, majority};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

/// Where a log ends: the epoch of its last record, and how many there are. Of two logs, the one with the higher
/// end has all committed records.
pub type End = (Epoch, Offset);

/// The end of a log.
pub fn end(log: &[Entry]) -> End {
    (log.last().map_or(0, |it| it.epoch), log.len() as Offset)
}

/// A replica of the log: a controller or a broker.
#[derive(Clone, Debug, Default, Hash)]
pub struct Replica {
    /// The leader of the controllers.
    pub leader: Option<NodeId>,
    /// The number of the controller that it has asked for the leader.
    asked: u16,
    /// How many records it knows to be committed.
    pub high_watermark: Offset,
}

impl Replica {
    /// Whether to handle a message. One of a newer epoch begins this epoch here, and the sender of an older one
    /// is told.
    pub fn is_current(&mut self, ctx: &mut Context, from: NodeId, message: &Message) -> bool {
        let Some(epoch) = message.epoch() else { return false };
        // Without the check, a new epoch begins with its election only.
        let checks = ctx.rules.epoch_check;
        if epoch < ctx.disk.epoch && checks {
            self.name_leader(ctx, from);
            return false;
        }
        if epoch > ctx.disk.epoch && (checks || matches!(message, Message::Vote { .. })) {
            (ctx.disk.epoch, ctx.disk.vote, self.leader) = (epoch, None, None);
        }
        true
    }

    /// Tells another node who leads.
    pub fn name_leader(&self, ctx: &mut Context, to: NodeId) {
        let (epoch, leader) = (ctx.disk.epoch, self.leader);
        ctx.cx.send(to, Message::NotLeader { epoch, leader });
    }

    /// Asks the leader for the next records, or the next controller for the leader.
    pub fn fetch(&mut self, ctx: &mut Context) {
        let Disk { epoch, start, ref log, .. } = *ctx.disk;
        let fetch = Message::Fetch { epoch, end: end(log), start };
        let to = self.leader.unwrap_or_else(|| {
            let next = |asked| (asked + 1) % ctx.rules.controllers;
            self.asked = next(self.asked);
            if NodeId(self.asked) == ctx.cx.me() {
                self.asked = next(self.asked);
            }
            NodeId(self.asked)
        });
        ctx.cx.send(to, fetch);
        ctx.cx.set_timer(Timer::Fetch, ctx.rules.fetch_every);
    }

    /// Handles an answer to a fetch, and says whether the leader has sent records.
    pub fn on_answer(&mut self, ctx: &mut Context, from: NodeId, message: Message) -> bool {
        let log = &mut ctx.disk.log;
        match message {
            Message::FetchResponse { after, records, high_watermark, .. } if after == end(log) => {
                log.extend(records);
                self.high_watermark =
                    self.high_watermark.max(high_watermark.min(log.len() as Offset));
            }
            Message::DivergingEpoch { after, keep, .. } if after == end(log) => {
                log.truncate(keep as usize);
                self.high_watermark = self.high_watermark.min(keep);
                let removed = after.1 - keep;
                ctx.cx.note(format_args!("truncates its log by {removed} to match the leader"));
            }
            Message::NotLeader { leader, .. } => {
                self.leader = leader.filter(|it| *it != ctx.cx.me());
                return false;
            }
            // It answers an earlier fetch.
            _ => return false,
        }
        self.leader = Some(from);
        true
    }

    /// What the committed records say.
    pub fn metadata(&self, disk: &Disk) -> Metadata {
        Metadata::of(&disk.log[..self.high_watermark as usize])
    }
}

states! {
    pub enum State {
        /// Fetches from the leader, or looks for it and asks for pre-votes.
        Follower: Quiet at (14, 50);
        /// Asks the others for their votes.
        Candidate: Trying at (50, 14);
        /// Writes the metadata log.
        Leader: Leading at (86, 50);
    }
    moves {
        Follower -> Candidate: "pre-votes";
        Candidate -> Leader: "votes";
        Candidate -> Follower: "not elected";
        Leader -> Follower: "deposed, or alone";
    }
}

/// What a controller keeps in memory.
#[derive(Clone, Debug, Hash)]
pub struct Controller {
    pub(super) state: State,
    pub(super) replica: Replica,
    /// Candidate: who has voted for it. Leader: which controllers have fetched lately. With itself.
    with: NodeSet,
    /// Leader: how many records the other controllers have.
    ends: VecMap<NodeId, Offset>,
    /// Follower: whether it has fetched from the leader since its last timeout.
    has_fetched: bool,
    /// Follower: who would vote for it, with itself; nobody unless it has asked.
    pub(super) pre_votes: NodeSet,
}

impl Controller {
    /// The first controller starts an election immediately when the cluster starts.
    pub(super) fn boot(ctx: &mut Context) -> Controller {
        let mut controller = Controller {
            state: State::Follower,
            replica: Replica::default(),
            with: NodeSet::default(),
            ends: VecMap::default(),
            has_fetched: false,
            pre_votes: NodeSet::default(),
        };
        controller.follow(ctx);
        if ctx.disk.epoch == 0 && ctx.cx.index() == 0 {
            ctx.cx.set_timer(Timer::Timeout, Duration::ZERO);
        }
        controller
    }

    pub(super) fn leads(&self) -> bool {
        self.state == State::Leader
    }

    pub(super) fn on_message(&mut self, ctx: &mut Context, from: NodeId, message: Message) {
        let before = ctx.disk.epoch;
        if !self.replica.is_current(ctx, from, &message) {
            return;
        }
        if ctx.disk.epoch != before {
            self.follow(ctx);
        }
        match (message, self.state) {
            (Message::Vote { end, .. }, State::Follower) => self.on_vote(ctx, from, end),
            (Message::PreVote { end, .. }, State::Follower | State::Candidate) => {
                self.on_pre_vote(ctx, from, end);
            }
            (Message::PreVoteGranted(_), State::Follower) if !self.pre_votes.is_empty() => {
                self.pre_votes.insert(from);
                if self.pre_votes.len() >= majority(ctx.rules.controllers) {
                    self.become_candidate(ctx);
                }
            }
            (Message::VoteGranted(_), State::Candidate) => {
                self.with.insert(from);
                if self.with.len() >= majority(ctx.rules.controllers) {
                    self.lead(ctx);
                }
            }
            (Message::Fetch { end, start, .. }, State::Leader) => {
                self.on_fetch(ctx, from, end, start);
            }
            (Message::Fetch { .. }, _) => self.replica.name_leader(ctx, from),
            (answer, State::Follower) => {
                let has_fetched = self.replica.on_answer(ctx, from, answer);
                if has_fetched {
                    (self.has_fetched, self.pre_votes) = (true, NodeSet::default());
                    self.wait(ctx);
                }
            }
            // A late answer.
            _ => {}
        }
    }

    /// Restarts the fetch timeout, with a random length.
    fn wait(&self, ctx: &mut Context) {
        let (low, high) = ctx.rules.fetch_timeout;
        let wait = ctx.cx.rng().between(low, high);
        ctx.cx.set_timer(Timer::Timeout, wait);
    }

    /// Looks for the leader of this epoch.
    fn follow(&mut self, ctx: &mut Context) {
        (self.state, self.has_fetched, self.pre_votes) =
            (State::Follower, false, NodeSet::default());
        ctx.cx.set_timer(Timer::Fetch, ctx.rules.fetch_every);
        self.wait(ctx);
    }

    /// Asks for pre-votes, because it can fetch nothing or was not elected. A leader resigns and does the same, if
    /// no majority has fetched.
    pub(super) fn on_timeout(&mut self, ctx: &mut Context) {
        let me = NodeSet::of(ctx.cx.me());
        let with = std::mem::replace(&mut self.with, me);
        if self.leads() && with.len() >= majority(ctx.rules.controllers) {
            return self.wait(ctx);
        }
        // Before the first epoch there is no leader to disturb.
        if ctx.disk.epoch == 0 {
            return self.become_candidate(ctx);
        }
        self.follow(ctx);
        (self.replica.leader, self.pre_votes) = (None, me);
        broadcast(ctx, &Message::PreVote { epoch: ctx.disk.epoch, end: end(&ctx.disk.log) });
    }

    /// Grants any number of pre-votes, unless it still has a leader or a better log.
    fn on_pre_vote(&self, ctx: &mut Context, from: NodeId, its_end: End) {
        let has_leader = self.has_fetched && self.replica.leader.is_some();
        if !has_leader && its_end >= end(&ctx.disk.log) {
            ctx.cx.send(from, Message::PreVoteGranted(ctx.disk.epoch));
        }
    }

    /// Starts an election in the next epoch.
    fn become_candidate(&mut self, ctx: &mut Context) {
        let me = ctx.cx.me();
        self.wait(ctx);
        ctx.cx.cancel_timer(Timer::Fetch);
        (self.state, self.replica.leader) = (State::Candidate, None);
        (self.with, self.pre_votes) = (NodeSet::of(me), NodeSet::default());
        (ctx.disk.epoch, ctx.disk.vote) = (ctx.disk.epoch + 1, Some(me));
        broadcast(ctx, &Message::Vote { epoch: ctx.disk.epoch, end: end(&ctx.disk.log) });
    }

    /// Votes once in each epoch, for a log that lacks nothing of its own.
    fn on_vote(&mut self, ctx: &mut Context, from: NodeId, its_end: End) {
        if ctx.disk.vote.is_none_or(|vote| vote == from) && its_end >= end(&ctx.disk.log) {
            (ctx.disk.vote, self.pre_votes) = (Some(from), NodeSet::default());
            self.wait(ctx);
            ctx.cx.send(from, Message::VoteGranted(ctx.disk.epoch));
        }
    }

    /// Has a majority of the votes.
    fn lead(&mut self, ctx: &mut Context) {
        (self.state, self.ends) = (State::Leader, VecMap::default());
        self.replica.leader = Some(ctx.cx.me());
        ctx.cx.note(format_args!("leads epoch {}", ctx.disk.epoch));
        self.wait(ctx);
        for broker in ctx.cx.nodes(BROKER) {
            ctx.cx.set_timer(Timer::Session(broker), ctx.rules.session_timeout);
        }
        append(ctx, Record::LeaderChange);
    }

    /// Leader: sends the records after the end of a replica's log, if the log agrees with its own.
    fn on_fetch(&mut self, ctx: &mut Context, from: NodeId, after: End, start: u32) {
        let (epoch, log) = (ctx.disk.epoch, &ctx.disk.log);
        if log.get(..after.1 as usize).is_none_or(|log| end(log) != after) {
            let keep = log.partition_point(|it| it.epoch <= after.0) as Offset;
            let keep = keep.min(after.1 - 1);
            return ctx.cx.send(from, Message::DivergingEpoch { epoch, after, keep });
        }
        if start > 0 {
            on_broker(ctx, from, start, after.1);
        } else {
            self.with.insert(from);
            self.ends.insert(from, after.1);
            self.commit(ctx);
        }
        let records = ctx.disk.log[after.1 as usize..].to_vec();
        let high_watermark = self.replica.high_watermark;
        ctx.cx.send(from, Message::FetchResponse { epoch, after, records, high_watermark });
    }

    /// Leader: learns from fetches which records a majority has. With a record of its own epoch, all before are
    /// committed, and not earlier.
    fn commit(&mut self, ctx: &Context) {
        let log = &ctx.disk.log;
        let mut ends: Vec<Offset> = self.ends.iter().map(|(_, end)| *end).collect();
        ends.push(log.len() as Offset);
        ends.sort_unstable_by(|a, b| b.cmp(a));
        let end = ends.get(usize::from(majority(ctx.rules.controllers)) - 1).copied();
        if let Some(end) = end.filter(|end| *end > self.replica.high_watermark)
            && log[end as usize - 1].epoch == ctx.disk.epoch
        {
            self.replica.high_watermark = end;
        }
    }

    /// Leader: a broker has fetched nothing for too long.
    pub(super) fn on_silence(&self, ctx: &mut Context, broker: NodeId) {
        let known = Metadata::of(&ctx.disk.log);
        if self.leads() && known.broker(broker).is_some_and(|it| it.fenced.is_none()) {
            append(ctx, Record::Fence(broker));
        }
    }
}

/// Leader: a broker runs. It registers the broker after each start, and unfences it when it has fetched that.
fn on_broker(ctx: &mut Context, broker: NodeId, start: u32, has: Offset) {
    ctx.cx.set_timer(Timer::Session(broker), ctx.rules.session_timeout);
    match Metadata::of(&ctx.disk.log).broker(broker) {
        Some(it) if it.start >= start => {
            if it.fenced.is_some_and(|offset| has > offset) {
                append(ctx, Record::Unfence(broker));
            }
        }
        _ => append(ctx, Record::Register(broker, start)),
    }
}

/// Sends a message to the other controllers.
fn broadcast(ctx: &mut Context, message: &Message) {
    for other in ctx.cx.peers() {
        ctx.cx.send(other, message.clone());
    }
}

fn append(ctx: &mut Context, record: Record) {
    ctx.disk.log.push(Entry { epoch: ctx.disk.epoch, record });
}

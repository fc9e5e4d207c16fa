//! The primary of a shard, and how its backups get its log.
//!
//! After a failover the backups replace their data by that of the new primary, so what it does not have is lost. With
//! `async` that can be acknowledged writes. With `sync` every replica that can be promoted has them.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use common::unhashed::Unhashed;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::view::NodeView;

use super::Handler;
use super::arbiter::Standby;
use super::data::{Data, Entry};
use super::failover::Candidacy;
use crate::blocks::terms;
use crate::model::{Block, Kind, Mode, Shipping};
use crate::runtime::message::Message;
use crate::runtime::observation::Observation;
use crate::runtime::timers::Timer;

/// The maximum number of entries that a primary keeps for backups. One that lacks earlier ones gets a snapshot.
const LOG: usize = 20_000;
/// The shortest time between two repetitions of entries for a backup, and between two snapshots.
const REPEAT: (Duration, Duration) = (Duration::millis(100), Duration::millis(500));
/// The longest time between two heartbeats of a stream.
const KEEPALIVE: Duration = Duration::secs(1);

#[derive(Clone, Debug, Hash)]
pub enum Replication {
    /// The entries after an index; none in a heartbeat. Up to `relayed`, the outbox is empty.
    Entries {
        term: u32,
        after: u64,
        entries: Vec<Entry>,
        relayed: u64,
        observed: Unhashed<u64>,
    },
    Snapshot(Arc<Data>),
    /// The last index of a backup, unless it needs a snapshot, and whether it has missed entries after that.
    Progress {
        term: u32,
        index: Option<u64>,
        has_gap: bool,
    },
    /// A candidate's term, and how much it has.
    RequestVote {
        term: u32,
        has: (u32, u64),
    },
    Vote(u32),
    /// A backup asks whether the primary of this term is silent for the others too.
    RequestPreVote {
        term: u32,
        has: (u32, u64),
    },
    PreVote(u32),
}

#[derive(Clone, Debug, Hash)]
pub enum Role {
    Primary(Primary),
    /// The entries that have overtaken earlier ones, by index, and the votes for its own term.
    Backup(BTreeMap<u64, Entry>, Candidacy),
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Primary {
    /// The last entries.
    log: VecDeque<Entry>,
    pub backups: Vec<Backup>,
    /// With batches: when the next entries are sent.
    flush: Time,
    /// With a stream: when each of the last entries is sent.
    delayed: VecDeque<Time>,
}

#[derive(Clone, Copy, Debug, Hash)]
pub struct Backup {
    pub node: NodeId,
    /// The last index that it has confirmed, and the last that it was sent.
    pub matched: u64,
    sent: u64,
    /// When it can be sent something again.
    repeat: Time,
    /// When it has last confirmed an index.
    pub heard: Time,
    pub standby: Standby,
}

impl Default for Role {
    fn default() -> Role {
        Role::Backup(BTreeMap::new(), Candidacy::default())
    }
}

impl Role {
    /// Whether it takes writes. Without a primary, every replica does.
    pub fn is_primary(&self) -> bool {
        matches!(self, Role::Primary(_))
    }

    pub fn view(&self, block: &Block, data: &Data, view: &mut NodeView) {
        if matches!(&block.kind, Kind::Store(it) if it.replicas == 1 || it.is_leaderless()) {
            return;
        }
        match self {
            Role::Primary(_) => view.badge("lead", "it is the primary, and takes all writes"),
            Role::Backup(..) => view.badge(
                format_args!("#{}", data.last.index()),
                "the entries of the log that it has",
            ),
        }
        view.field("term", data.term);
        view.field("log index", data.last.index());
    }

    pub fn size(&self) -> u64 {
        300 * match self {
            Role::Primary(it) => it.log.len() as u64,
            Role::Backup(early, _) => early.len() as u64,
        }
    }
}

impl Handler<'_, '_, '_> {
    /// The index of the node among the replicas of its shard.
    pub(super) fn replica(&self) -> u16 {
        self.cx.index() % self.declared.replicas
    }

    pub(super) fn node(&self, replica: u16) -> NodeId {
        self.cx.block.node(self.cx.index() - self.replica() + replica)
    }

    pub(super) fn peers(&self) -> impl Iterator<Item = NodeId> + use<> {
        let (first, me) = (self.node(0).0, self.cx.me());
        (first..first + self.declared.replicas).map(NodeId).filter(move |it| *it != me)
    }

    pub(super) fn send(&mut self, to: NodeId, message: Replication) {
        self.cx.send(to, Message::Replication(message));
    }

    /// What names its log: the first node of its shard, or itself if each replica has its own.
    pub(super) fn log(&self) -> NodeId {
        if self.declared.is_leaderless() { self.cx.me() } else { self.node(0) }
    }

    /// The replica whose term it is. A candidate, or a primary that has lost its disk, names the next one.
    pub(super) fn presumed_primary(&self) -> NodeId {
        let leader = terms::leader(*self.term, self.declared.replicas);
        self.node((leader + u16::from(leader == self.replica())) % self.declared.replicas)
    }

    /// The node boots. It is the primary again if it was that, and still has its disk.
    pub(super) fn join(&mut self, is_wiped: bool) {
        let was_primary = terms::leader(*self.term, self.declared.replicas) == self.replica()
            && self.data.term == *self.term;
        if !self.declared.has_backups() || was_primary && !is_wiped {
            self.lead(Standby::Awaited(self.data.last.index()))
        } else if self.resumes_empty(self.cx.me()) {
            self.ask_to_resume()
        } else {
            self.wait_for_primary()
        }
    }

    pub(super) fn lead(&mut self, standby: Standby) {
        self.data.term = *self.term;
        let (last, sum) = (self.data.last, self.data.sum);
        let backup = |node| Backup {
            node,
            matched: 0,
            sent: last.index(),
            repeat: Time::ZERO,
            heard: self.cx.now,
            standby,
        };
        let backups = self.peers().filter(|_| self.declared.has_backups()).map(backup).collect();
        self.it.role = Role::Primary(Primary { backups, ..Primary::default() });
        self.cx.observe_log(Observation::Promoted { log: self.log(), term: *self.term, last, sum });
        self.restore_prepared();
        if self.declared.has_backups() {
            self.cx.cancel_timer(Timer::Takeover);
            self.send_heartbeats();
        }
    }

    /// Adds an entry to the log of the primary.
    pub(super) fn append(&mut self, entry: Entry) {
        if let Some(commit) =
            self.data.commit_of(&entry).filter(|_| !self.it.transactions.is_empty())
        {
            self.preserve(&commit);
        }
        let traced = self.cx.tracer.and_then(|_| self.data.commit_of(&entry));
        self.data.apply(&entry, self.cx.block.is_watched, self.cx.now);
        if let Some(commit) = traced {
            self.cx.trace_stored(&commit, self.data.last);
        }

        let Role::Primary(primary) = &mut self.it.role else { return };
        if !primary.backups.is_empty() {
            primary.log.push_back(entry);
            if self.declared.mode == Mode::Async && self.declared.shipping == Shipping::Stream {
                if primary.delayed.is_empty() {
                    self.cx.add_timer(Timer::Stream, self.declared.lag);
                }
                primary.delayed.push_back(self.cx.now + self.declared.lag);
            }
            self.trim();
            if self.declared.mode != Mode::Async {
                self.send_entries(true);
            }
        }
    }

    /// Sends the entries whose lag has passed.
    pub(super) fn stream(&mut self) {
        let Role::Primary(Primary { delayed, .. }) = &mut self.it.role else { return };
        delayed.pop_front();
        while delayed.pop_front_if(|due| *due <= self.cx.now).is_some() {}
        if let Some(next) = delayed.front() {
            self.cx.add_timer(Timer::Stream, next.since(self.cx.now));
        }
        self.send_entries(true);
    }

    /// Drops the entries that all backups have, and the oldest if there are too many.
    fn trim(&mut self) {
        let Role::Primary(primary) = &mut self.it.role else { return };
        let lag =
            self.data.last.index() - primary.backups.iter().map(|it| it.matched).min().unwrap_or(0);
        primary.log.drain(..primary.log.len().saturating_sub((lag.min(LOG as u64)) as usize));
        self.cx.meters.lag.set(lag.min(u32::MAX.into()) as u32, self.cx.now);
    }

    /// The index up to which the log has the replicas that its mode asks for.
    pub(super) fn durable(&self) -> u64 {
        let backups = if let Role::Primary(it) = &self.it.role { &it.backups[..] } else { &[] };
        let needed = match self.declared.mode {
            Mode::Sync => {
                let awaited = backups.iter().filter(|backup| backup.standby != Standby::Dropped);
                return awaited
                    .map(|backup| backup.matched)
                    .min()
                    .unwrap_or(self.data.last.index());
            }
            Mode::Majority => backups.len().div_ceil(2),
            Mode::Async | Mode::Quorum => 0,
        };
        let has = |index: &u64| backups.iter().filter(|it| it.matched >= *index).count() >= needed;
        if needed == 0 {
            self.data.last.index()
        } else {
            backups.iter().map(|it| it.matched).filter(has).max().unwrap_or(0)
        }
    }

    pub(super) fn send_heartbeats(&mut self) {
        let Role::Primary(primary) = &mut self.it.role else { return };
        let is_stream = self.declared.shipping == Shipping::Stream;
        let is_due = self.declared.mode != Mode::Async || is_stream || primary.flush <= self.cx.now;
        if is_due {
            primary.flush = self.cx.now + if is_stream { KEEPALIVE } else { self.declared.lag };
        }
        let pause = Duration(self.declared.failover.0 / terms::HEARTBEATS)
            .min(primary.flush.since(self.cx.now));
        self.send_entries(is_due);
        self.report_to_arbiter();
        self.cx.set_timer(Timer::Replicate, pause);
    }

    /// Sends each backup a heartbeat, with the entries that it was not sent yet if they are due.
    fn send_entries(&mut self, are_due: bool) {
        let Role::Primary(Primary { log, backups, delayed, .. }) = &mut self.it.role else {
            return;
        };
        let (relayed, observed) = (self.data.relayed(), Unhashed(self.data.observed()));
        let last = self.data.last.index() - delayed.len() as u64;
        let kept = log.len().saturating_sub(delayed.len());
        for backup in backups {
            let missing =
                if are_due { last.saturating_sub(backup.sent).min(kept as u64) } else { 0 };
            let after = if are_due { last - missing } else { backup.sent };
            let entries = log.range(kept - missing as usize..kept).cloned().collect();
            backup.sent = after + missing;
            let message =
                Replication::Entries { term: *self.term, after, entries, relayed, observed };
            self.cx.send(backup.node, Message::Replication(message));
        }
    }

    pub(super) fn on_replication(&mut self, from: NodeId, message: Replication) {
        let term = match &message {
            Replication::Snapshot(data) => data.term,
            Replication::Entries { term, .. } | Replication::Progress { term, .. } => *term,
            Replication::RequestVote { term, .. } | Replication::Vote(term) => *term,
            Replication::RequestPreVote { term, .. } | Replication::PreVote(term) => *term,
        };
        if term > *self.term {
            self.adopt(term);
        }
        let is_current = term == *self.term;
        match message {
            Replication::Progress { index, has_gap, .. } if is_current => {
                return self.on_progress(from, index, has_gap);
            }
            Replication::RequestPreVote { has, .. } if is_current => {
                return self.on_pre_vote_request(from, has);
            }
            Replication::PreVote(_) if is_current => return self.on_pre_vote(from),
            Replication::Vote(_) if is_current => return self.on_vote(from),
            Replication::RequestVote { has, .. } if is_current && has >= self.data.progress() => {
                self.wait_for_primary();
                return self.send(from, Replication::Vote(term));
            }
            Replication::Progress { .. }
            | Replication::Vote(_)
            | Replication::PreVote(_)
            | Replication::RequestVote { .. } => return,
            Replication::Entries { after, entries, relayed, observed, .. }
                if is_current && self.data.term == term =>
            {
                let has_gap = self.on_entries(after, entries);
                self.data.forget_relayed(relayed, observed.0);
                return self.confirm(from, true, has_gap);
            }
            Replication::Snapshot(data)
                if is_current && (self.data.term, self.data.last) < (data.term, data.last) =>
            {
                *self.data = Arc::unwrap_or_clone(data);
                self.on_entries(0, Vec::new());
            }
            Replication::Entries { .. }
            | Replication::Snapshot(_)
            | Replication::RequestPreVote { .. } => {}
        }
        self.confirm(from, is_current, false);
    }

    /// Tells a primary how much this backup has. An old one learns from this that there is a newer one.
    fn confirm(&mut self, to: NodeId, is_current: bool, has_gap: bool) {
        if is_current {
            self.it.heard = self.cx.now;
            if let Role::Backup(_, candidacy) = &mut self.it.role {
                candidacy.pre_votes = None;
            }
            self.wait_for_primary();
        }
        let index = (self.data.term == *self.term).then(|| self.data.last.index());
        self.send(to, Replication::Progress { term: *self.term, index, has_gap });
    }

    /// Applies entries in order. Returns whether some before them are missing.
    fn on_entries(&mut self, after: u64, entries: Vec<Entry>) -> bool {
        let Role::Backup(early, _) = &mut self.it.role else { return false };
        early.extend((after + 1..).zip(entries));
        while let Some(next) =
            early.first_entry().filter(|it| *it.key() <= self.data.last.index() + 1)
        {
            if let (index, entry) = next.remove_entry()
                && index > self.data.last.index()
            {
                self.data.apply(&entry, self.cx.block.is_watched, self.cx.now);
            }
        }
        after > self.data.last.index() || !early.is_empty()
    }

    fn on_progress(&mut self, from: NodeId, index: Option<u64>, has_gap: bool) {
        let Role::Primary(Primary { log, backups, .. }) = &mut self.it.role else { return };
        let Some(backup) = backups.iter_mut().find(|it| it.node == from) else { return };
        let (last, now) = (self.data.last.index(), self.cx.now);
        backup.matched = backup.matched.max(index.unwrap_or(0).min(last));
        if index.is_some() {
            backup.heard = now;
            if !has_gap && !matches!(backup.standby, Standby::Awaited(_)) {
                backup.standby = Standby::Awaited(last);
            }
        }
        match index.filter(|it| *it + log.len() as u64 >= last) {
            _ if backup.repeat > now || index.is_some() && !has_gap => {}
            Some(index) => (backup.sent, backup.repeat) = (index.min(last), now + REPEAT.0),
            // A response that the network has delayed can name an index that was trimmed since.
            None if index.is_some_and(|it| it < backup.matched)
                && backup.repeat + REPEAT.1 > now => {}
            // That is usual in a stream, and a snapshot would overtake its lag.
            None if self.declared.shipping == Shipping::Stream
                && index.is_some_and(|index| (1..backup.matched).contains(&index)) => {}
            None => {
                (backup.sent, backup.repeat) = (last, now + REPEAT.1);
                self.send(from, Replication::Snapshot(Arc::new(self.data.clone())));
            }
        }
        self.trim();
    }
}

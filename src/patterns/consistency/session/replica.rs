//! A replica: stores what the primary sends, replays it some time later, and answers reads from
//! what it has replayed.

use super::log::{Entry, Lsn, Post};
use super::message::{Message, Progress, Written};
use super::{Context, Disk, THE_PRIMARY, Timer};
use pattern::ledger;
use pattern::prelude::*;

states! {
    pub enum State {
        /// Clients can read all that it has received.
        Current: Good at (25, 50);
        /// Clients cannot read all that it has received yet.
        Replaying: Trying at (75, 50);
    }
    moves {
        Current -> Replaying: "entries";
        Replaying -> Current: "replayed";
    }
}

/// The volatile state of a replica; what it has received and replayed is on its [`Disk`].
#[derive(Clone, Debug, Hash)]
pub struct Replica {
    /// The entries that were received but not replayed, in the order of arrival.
    waiting: Vec<Lsn>,
    /// Whether the replay delay is running.
    replaying: bool,
    /// Answers to writes of sticky sessions, which wait until the writes can be read here.
    answers: Vec<Written>,
    /// Without [`super::SessionGuarantees::stored_writes`]: the writes of sticky sessions, which only this
    /// process has.
    pub(super) unstored: Vec<Entry>,
}

impl Replica {
    /// Starts with the data on the disk, and reports its progress to the primary.
    pub(super) fn boot(ctx: &mut Context) -> Replica {
        report_backlog(ctx);
        let replayed = &ctx.disk.replayed;
        let stored = ctx.disk.log.entries().map(|(lsn, _)| lsn);
        let waiting = collect(stored.filter(|lsn| !replayed.contains(lsn)));
        let mut replica =
            Replica { waiting, replaying: false, answers: Vec::new(), unstored: Vec::new() };
        // With an empty log there is nothing to report: the primary sends the log from the
        // beginning.
        if ctx.disk.log.gapless() > 0 {
            report_progress(ctx, Message::Subscribe);
        }
        replica.schedule(ctx);
        replica
    }

    pub(super) fn state(&self) -> State {
        if self.waiting.is_empty() { State::Current } else { State::Replaying }
    }

    pub(super) fn on_message(&mut self, ctx: &mut Context, from: NodeId, message: Message) {
        match message {
            Message::Replicate { entries, .. } if entries.is_empty() => {
                report_progress(ctx, Message::Subscribe);
            }
            Message::Replicate { first, entries } => {
                for (lsn, entry) in (first..).zip(entries) {
                    if ctx.disk.log.store(lsn, entry) {
                        self.waiting.push(lsn);
                    }
                }
                report_progress(ctx, Message::ReplicateResponse);
                self.schedule(ctx);
            }
            Message::Read { serial, key, token } => {
                let lsn = position(ctx.disk);
                let answer = if lsn < token {
                    Message::TooOld { serial, lsn }
                } else {
                    let mut posts = ctx.disk.log.list(key, ctx.disk.replayed.iter().copied());
                    let unstored = self.unstored.iter().filter(|entry| entry.key == key);
                    unstored.for_each(|entry| posts.push(Post { lsn: 0, value: entry.value }));
                    Message::ReadResponse { serial, lsn, posts }
                };
                ctx.cx.send(from, answer);
            }
            // In a sticky session, writes go through the replica.
            Message::Write(entry) if ctx.rules.stored_writes => {
                ctx.cx.send(THE_PRIMARY, Message::Write(entry));
            }
            Message::Write(entry) => {
                if !self.unstored.contains(&entry) {
                    self.unstored.push(entry);
                }
                let Entry { client, serial, .. } = entry;
                ctx.cx.send(from, Message::WriteResponse(Written { client, serial, lsn: 0 }));
            }
            Message::WriteResponse(answer) => {
                // Retries are answered once.
                let write = |it: &Written| (it.client, it.serial);
                self.answers.retain(|it| write(it) != write(&answer));
                self.answers.push(answer);
                self.answer(ctx);
            }
            // The primary has lost its disk.
            Message::Subscribe(_) => {
                let entries = ctx.disk.log.from(1, usize::MAX);
                ctx.cx.send(from, Message::Replicate { first: 1, entries });
            }
            // These messages are for other roles.
            Message::ReadResponse { .. }
            | Message::TooOld { .. }
            | Message::ReplicateResponse(_) => {}
        }
    }

    /// The replay delay has passed: from now on, clients can read what was received.
    pub(super) fn on_replay(&mut self, ctx: &mut Context) {
        self.replaying = false;
        while let Some(index) = self.next(ctx) {
            ctx.disk.replayed.push(self.waiting.remove(index));
        }
        report_backlog(ctx);
        report_progress(ctx, Message::ReplicateResponse);
        self.answer(ctx);
    }

    /// The waiting entry that is replayed next: the next one in the log, or none while that is
    /// missing. Without the safeguard, the one that arrived first.
    fn next(&self, ctx: &Context) -> Option<usize> {
        if !ctx.rules.ordered_replay {
            return (!self.waiting.is_empty()).then_some(0);
        }
        let next = ctx.disk.replayed.len() as Lsn + 1;
        self.waiting.iter().position(|lsn| *lsn == next)
    }

    fn schedule(&mut self, ctx: &mut Context) {
        if self.replaying || self.next(ctx).is_none() {
            return;
        }
        self.replaying = true;
        let (least, most) = ctx.rules.lag;
        let lag = ctx.cx.rng().between(least, most);
        ctx.cx.set_timer(Timer::Replay, lag);
    }

    /// Passes on the answers to writes that can be read here now.
    fn answer(&mut self, ctx: &mut Context) {
        let position = position(ctx.disk);
        for answer in self.answers.extract_if(.., |answer| answer.lsn <= position) {
            ctx.cx.send(answer.client, Message::WriteResponse(answer));
        }
    }

    pub(super) fn show(&self, disk: &Disk, view: &mut NodeView) {
        show_replayed(disk, view);
        if !self.waiting.is_empty() {
            view.field("to replay", join(&self.waiting, " "));
        }
        let unstored = self.unstored.iter().map(|it| format!("{} + {}", it.key, it.value));
        view.list("only in memory", unstored);
        if !self.answers.is_empty() {
            view.field("responses held", self.answers.len());
        }
    }
}

/// The log position that a replica reports: the highest one that it has replayed. If it replays in
/// order, this is also the number of replayed entries.
pub(super) fn position(disk: &Disk) -> Lsn {
    disk.replayed.iter().copied().max().unwrap_or_default()
}

/// Reports the replica's progress to the primary.
fn report_progress(ctx: &mut Context, message: fn(Progress) -> Message) {
    let Disk { log, replayed, .. } = &*ctx.disk;
    let progress = Progress { received: log.gapless(), replayed: replayed.len() as Lsn };
    ctx.cx.send(THE_PRIMARY, message(progress));
}

/// Shows the log of a replica, and how much of it clients can read.
pub(super) fn show_replayed(disk: &Disk, view: &mut NodeView) {
    disk.log.show(view);
    let count = disk.replayed.len();
    common::fact!(view, "{count} replayed");
    common::facts::log_tail(view, 0..count, count, &|index| {
        (0, disk.log.chip(disk.replayed[index]))
    });
    view.field("replayed", disk.replayed.len());
}

fn report_backlog(ctx: &mut Context) {
    let lane = ctx.cx.me().0.into();
    ledger::processed(ctx.cx, ledger::REPLICA_UPDATE, lane, ctx.disk.replayed.len() as u64);
}

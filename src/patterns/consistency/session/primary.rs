//! The primary: gives every write its position in the log, answers, and sends the log to the
//! replicas asynchronously. It only knows the progress that replicas report.

use super::log::{Entry, Lsn};
use super::message::{Message, Progress, Written};
use super::{Context, Disk, Metric, REPLICA, SessionGuarantees, Timer};
use pattern::ledger;
use pattern::prelude::*;

states! {
    pub enum State {
        /// All replicas have its log.
        Replicated: Leading at (25, 50);
        /// Some replica may not have all of the log.
        Replicating: Trying at (75, 50);
    }
    moves {
        Replicated -> Replicating: "write";
        Replicating -> Replicated: "all acknowledged";
    }
}

/// The volatile state of the primary; its log is on its [`Disk`].
#[derive(Clone, Debug, Hash)]
pub struct Primary {
    /// What it knows of the replicas, by their index.
    replicas: Vec<ReplicaStatus>,
    /// Whether the retransmission timeout is running.
    resending: bool,
}

/// What the primary knows of a replica.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct ReplicaStatus {
    /// The last log position that was sent to it.
    sent: Lsn,
    /// The progress that it has reported.
    has: Progress,
}

/// The largest number of entries in a message.
pub(super) const BATCH: usize = 16;

/// A primary without a log asks a replica for its own.
pub(super) fn take_over(ctx: &mut Context, replica: NodeId) {
    if ctx.disk.log.gapless() == 0 {
        ctx.cx.send(replica, Message::Subscribe(Progress::default()));
    } else {
        ctx.cx.note("has a log of its own");
    }
}

impl Primary {
    /// Starts with the log on the disk, and asks the replicas to subscribe again.
    pub(super) fn boot(ctx: &mut Context) -> Primary {
        report_backlog(ctx);
        let last = ctx.disk.log.gapless();
        let known = ReplicaStatus { sent: last, ..ReplicaStatus::default() };
        let replicas = vec![known; ctx.rules.replicas.into()];
        ctx.cx.measure(Metric::Behind, last * Lsn::from(ctx.rules.replicas));
        if last > 0 {
            for replica in ctx.cx.nodes(REPLICA) {
                ctx.cx.send(replica, Message::Replicate { first: last + 1, entries: Vec::new() });
            }
            ctx.cx.set_timer(Timer::Resend, ctx.rules.resend);
        }
        Primary { replicas, resending: last > 0 }
    }

    pub(super) fn state(&self) -> State {
        if self.resending { State::Replicating } else { State::Replicated }
    }

    pub(super) fn on_message(&mut self, ctx: &mut Context, from: NodeId, message: Message) {
        match message {
            Message::Write(entry) => self.write(ctx, from, entry),
            // The primary has all there is, unless it has lost its disk: then it refuses as replicas do.
            Message::Read { serial, key, token } => {
                let lsn = ctx.disk.log.gapless();
                let answer = if lsn < token {
                    Message::TooOld { serial, lsn }
                } else {
                    let posts = ctx.disk.log.list(key, 1..=lsn);
                    Message::ReadResponse { serial, lsn, posts }
                };
                ctx.cx.send(from, answer);
            }
            // Earlier entries were lost, or are sent twice now.
            Message::Subscribe(has) => self.on_progress(ctx, from, has, has.received),
            Message::ReplicateResponse(has) => {
                let sent = self.known(from).sent.max(has.received);
                self.on_progress(ctx, from, has, sent);
            }
            // The log of a replica, which it takes over.
            Message::Replicate { first, entries } if ctx.disk.log.gapless() == 0 => {
                for (lsn, entry) in (first..).zip(entries) {
                    ctx.disk.log.store(lsn, entry);
                }
                *self = Primary::boot(ctx);
            }
            // These messages are for other roles.
            Message::WriteResponse(_)
            | Message::ReadResponse { .. }
            | Message::TooOld { .. }
            | Message::Replicate { .. } => {}
        }
    }

    /// Retransmission timeout: sends all entries again that were not acknowledged.
    pub(super) fn on_resend(&mut self, ctx: &mut Context) {
        self.resending = false;
        self.replicas.iter_mut().for_each(|it| it.sent = it.has.received);
        self.ship_to_all(ctx);
    }

    /// Appends a write, unless it is a retry of a write in the log; answers in both cases.
    fn write(&mut self, ctx: &mut Context, from: NodeId, entry: Entry) {
        let Entry { client, serial, .. } = entry;
        let lsn = match ctx.disk.log.last_of(client) {
            // An old copy that was delayed: the session has written again since.
            Some((last, _)) if serial < last => return,
            Some((last, lsn)) if serial == last => lsn,
            Some(_) | None => ctx.disk.log.append(entry),
        };
        report_backlog(ctx);
        ctx.cx.send(from, Message::WriteResponse(Written { client, serial, lsn }));
        self.ship_to_all(ctx);
    }

    fn ship_to_all(&mut self, ctx: &mut Context) {
        for replica in ctx.cx.nodes(REPLICA) {
            self.ship(ctx, replica);
        }
        self.await_replicas(ctx);
    }

    /// Sends a replica the entries that were not sent to it yet.
    fn ship(&mut self, ctx: &mut Context, replica: NodeId) {
        let known = self.known(replica);
        let first = known.sent + 1;
        let entries = ctx.disk.log.from(first, BATCH);
        known.sent += entries.len() as Lsn;
        if !entries.is_empty() {
            ctx.cx.send(replica, Message::Replicate { first, entries });
        }
    }

    /// A replica reports its progress. If reports overtake each other, the older one only causes
    /// entries to be sent twice.
    fn on_progress(&mut self, ctx: &mut Context, replica: NodeId, has: Progress, sent: Lsn) {
        *self.known(replica) = ReplicaStatus { sent, has };
        self.ship(ctx, replica);
        self.await_replicas(ctx);
    }

    /// Keeps the retransmission timeout running while a replica lacks entries, and records how
    /// many. Sending new entries does not restart the timeout.
    fn await_replicas(&mut self, ctx: &mut Context) {
        let last = ctx.disk.log.gapless();
        let lacking = self.replicas.iter().map(|it| last.saturating_sub(it.has.replayed)).sum();
        ctx.cx.measure(Metric::Behind, lacking);
        let lacks = self.replicas.iter().any(|it| it.has.received < last);
        if lacks && !self.resending {
            ctx.cx.set_timer(Timer::Resend, ctx.rules.resend);
        } else if !lacks && self.resending {
            ctx.cx.cancel_timer(Timer::Resend);
        }
        self.resending = lacks;
    }

    /// What it knows of a replica. The replicas follow the primary in the order of nodes.
    fn known(&mut self, replica: NodeId) -> &mut ReplicaStatus {
        &mut self.replicas[replica.index() - 1]
    }

    pub(super) fn show(&self, rules: &SessionGuarantees, disk: &Disk, view: &mut NodeView) {
        disk.log.show(view);
        let end = disk.log.gapless() as usize;
        common::fact!(view, end => "entry");
        common::facts::log_tail(view, 0..end, end, &|index| (0, disk.log.chip(index as Lsn + 1)));
        let mut each = |name, value: fn(&ReplicaStatus) -> Lsn| {
            let all = (0..).map(|index| rules.name(rules.replica(index))).zip(&self.replicas);
            let words = all.map(|(name, known)| format!("{name}: {}", value(known)));
            view.field(name, join(words, ", "));
        };
        each("sent", |it| it.sent);
        each("received", |it| it.has.received);
        each("replayed", |it| it.has.replayed);
    }
}

fn report_backlog(ctx: &mut Context) {
    for replica in ctx.cx.nodes(REPLICA) {
        ledger::accepted(
            ctx.cx,
            ledger::REPLICA_UPDATE,
            replica.0.into(),
            ctx.disk.log.gapless().into(),
        );
    }
}

//! The primary: it gives every write its position in the log, responds, and sends the log to the replicas
//! asynchronously, until they acknowledge it. It also serves reads, as a last resort for clients.

use super::*;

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
    pub(crate) replicas: Vec<ReplicaStatus>,
    /// Whether the retransmission timeout is running.
    resending: bool,
}

/// What the primary knows of a replica.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(crate) struct ReplicaStatus {
    /// The last log position that was sent to it.
    pub(crate) sent: Lsn,
    /// The progress that it has reported.
    pub(crate) has: Progress,
}

/// The largest number of entries in a message.
pub(crate) const BATCH: usize = 16;

impl Primary {
    /// A restarted primary has forgotten where the replicas are. An empty Replicate asks them to subscribe again.
    pub(super) fn boot(cx: &mut Context) -> Primary {
        report_backlog(cx);
        let last = cx.disk.log.gapless();
        let status = ReplicaStatus { sent: last, ..ReplicaStatus::default() };
        let replicas = vec![status; cx.params().replicas.into()];
        cx.measure(Metric::Behind, last * Lsn::from(cx.params().replicas));
        if last > 0 {
            for replica in cx.nodes(REPLICA) {
                cx.send(replica, Message::Replicate { first: last + 1, entries: Vec::new() });
            }
            cx.set_timer(Timer::Resend, cx.params().resend);
        }
        Primary { replicas, resending: last > 0 }
    }

    pub(crate) fn state(&self) -> State {
        if self.resending { State::Replicating } else { State::Replicated }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Write(entry) => self.on_write(from, entry, cx),
            // The primary can only be behind a token if it has lost its disk.
            Message::Read { serial, key, token } => {
                let lsn = cx.disk.log.gapless();
                let response = if lsn < token {
                    Message::TooOld { serial, lsn }
                } else {
                    let posts = cx.disk.log.list(key, 1..=lsn);
                    Message::ReadResponse { serial, lsn, posts }
                };
                cx.send(from, response);
            }
            // The replica or the primary has restarted, so what was sent beyond the replica's position may be lost.
            Message::Subscribe(has) => self.on_progress(from, has, has.received, cx),
            Message::ReplicateResponse(has) => {
                let sent = self.status(from).sent.max(has.received);
                self.on_progress(from, has, sent, cx);
            }
            // The response to `take_over`: the log of a replica.
            Message::Replicate { first, entries } if cx.disk.log.gapless() == 0 => {
                for (lsn, entry) in (first..).zip(entries) {
                    cx.disk.log.store(lsn, entry);
                }
                *self = Primary::boot(cx);
            }
            // The other messages are for other roles.
            _ => {}
        }
    }

    /// Retransmission timeout: sends all entries again that were not acknowledged.
    pub(super) fn on_resend(&mut self, cx: &mut Context) {
        self.resending = false;
        self.replicas.iter_mut().for_each(|replica| replica.sent = replica.has.received);
        self.ship_to_all(cx);
    }

    /// Appends a write, unless it is a retry. The response does not wait for the replicas.
    fn on_write(&mut self, from: NodeId, entry: Entry, cx: &mut Context) {
        let Entry { client, serial, .. } = entry;
        let lsn = match cx.disk.log.last_of(client) {
            // A delayed duplicate: the session has written again since.
            Some((last, _)) if serial < last => return,
            Some((last, lsn)) if serial == last => lsn,
            Some(_) | None => cx.disk.log.append(entry),
        };
        report_backlog(cx);
        cx.send(from, Message::WriteResponse(Written { client, serial, lsn }));
        self.ship_to_all(cx);
    }

    fn ship_to_all(&mut self, cx: &mut Context) {
        for replica in cx.nodes(REPLICA) {
            self.ship(replica, cx);
        }
        self.await_replicas(cx);
    }

    /// Sends a replica the entries that were not sent to it yet.
    fn ship(&mut self, replica: NodeId, cx: &mut Context) {
        let status = self.status(replica);
        let first = status.sent + 1;
        let entries = cx.disk.log.from(first, BATCH);
        status.sent += entries.len() as Lsn;
        if !entries.is_empty() {
            cx.send(replica, Message::Replicate { first, entries });
        }
    }

    /// A replica reports its progress. If reports overtake each other, the older one only causes duplicates.
    fn on_progress(&mut self, replica: NodeId, has: Progress, sent: Lsn, cx: &mut Context) {
        *self.status(replica) = ReplicaStatus { sent, has };
        self.ship(replica, cx);
        self.await_replicas(cx);
    }

    /// Keeps the retransmission timeout running while a replica lacks entries. New entries do not restart it, or
    /// steady writes would put off the retransmission forever.
    fn await_replicas(&mut self, cx: &mut Context) {
        let last = cx.disk.log.gapless();
        let behind = self.replicas.iter().map(|replica| last.saturating_sub(replica.has.replayed));
        cx.measure(Metric::Behind, behind.sum());

        let lacks = self.replicas.iter().any(|replica| replica.has.received < last);
        if lacks && !self.resending {
            cx.set_timer(Timer::Resend, cx.params().resend);
        } else if !lacks && self.resending {
            cx.cancel_timer(Timer::Resend);
        }
        self.resending = lacks;
    }

    /// The first replica is node 1, after the primary.
    fn status(&mut self, replica: NodeId) -> &mut ReplicaStatus {
        &mut self.replicas[replica.index() - 1]
    }
}

/// Failover by hand: a primary that has lost its disk asks a replica for that replica's log.
pub(super) fn take_over(replica: NodeId, cx: &mut Context) {
    if cx.disk.log.gapless() == 0 {
        cx.send(replica, Message::Subscribe(Progress::default()));
    } else {
        cx.note("has a log of its own");
    }
}

/// Tells the ledger how much each replica has to replay.
fn report_backlog(cx: &mut Context) {
    let last = cx.disk.log.gapless().into();
    for replica in cx.nodes(REPLICA) {
        ledger::accepted(cx, ledger::REPLICA_UPDATE, replica.0.into(), last);
    }
}

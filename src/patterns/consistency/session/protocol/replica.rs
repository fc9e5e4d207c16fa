//! A replica: it stores the log entries that the primary sends, replays them in order after a random lag, and serves
//! reads from what it has replayed. For sticky sessions it also forwards writes to the primary.

use super::*;
use kernel::lists::PushNew;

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
    pub(crate) waiting: Vec<Lsn>,
    /// Whether the replay delay is running.
    replaying: bool,
    /// Responses to writes of sticky sessions, which wait until the writes can be read here.
    pub(crate) responses: Vec<Written>,
    /// Without the safeguard `stored_writes`: the writes of sticky sessions, which a crash loses.
    pub(crate) unstored: Vec<Entry>,
}

impl Replica {
    /// Resumes replaying what is on disk, and tells the primary where to go on.
    pub(super) fn boot(cx: &mut Context) -> Replica {
        report_backlog(cx);
        let replayed = &cx.disk.replayed;
        let stored = cx.disk.log.entries().map(|(lsn, _)| lsn);
        let waiting = collect(stored.filter(|lsn| !replayed.contains(lsn)));
        let mut replica =
            Replica { waiting, replaying: false, responses: Vec::new(), unstored: Vec::new() };
        // With an empty log there is nothing to report: the primary sends the log from the beginning.
        if cx.disk.log.gapless() > 0 {
            report_progress(Message::Subscribe, cx);
        }
        replica.schedule_replay(cx);
        replica
    }

    pub(crate) fn state(&self) -> State {
        if self.waiting.is_empty() { State::Current } else { State::Replaying }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            // The primary has restarted, and asks for this replica's position.
            Message::Replicate { entries, .. } if entries.is_empty() => {
                report_progress(Message::Subscribe, cx);
            }
            Message::Replicate { first, entries } => {
                for (lsn, entry) in (first..).zip(entries) {
                    if cx.disk.log.store(lsn, entry) {
                        self.waiting.push(lsn);
                    }
                }
                report_progress(Message::ReplicateResponse, cx);
                self.schedule_replay(cx);
            }
            Message::Read { serial, key, token } => {
                let lsn = position(cx.disk);
                // A replica that is behind the token may lack what the session has written or seen.
                let response = if lsn < token {
                    Message::TooOld { serial, lsn }
                } else {
                    let mut posts = cx.disk.log.list(key, cx.disk.replayed.iter().copied());
                    let unstored = self.unstored.iter().filter(|entry| entry.key == key);
                    posts.extend(unstored.map(|entry| Post { lsn: 0, value: entry.value }));
                    Message::ReadResponse { serial, lsn, posts }
                };
                cx.send(from, response);
            }
            // A sticky session writes through its replica. Without `stored_writes`, the write stays in memory here.
            Message::Write(entry) if cx.params().stored_writes => {
                cx.send(THE_PRIMARY, Message::Write(entry));
            }
            Message::Write(entry) => {
                self.unstored.push_new(entry);
                let Entry { client, serial, .. } = entry;
                cx.send(from, Message::WriteResponse(Written { client, serial, lsn: 0 }));
            }
            Message::WriteResponse(response) => {
                // A retry replaces the response that is waiting.
                let write = |written: &Written| (written.client, written.serial);
                self.responses.retain(|held| write(held) != write(&response));
                self.responses.push(response);
                self.release_responses(cx);
            }
            // The primary has lost its disk, and takes over this log.
            Message::Subscribe(_) => {
                let entries = cx.disk.log.from(1, usize::MAX);
                cx.send(from, Message::Replicate { first: 1, entries });
            }
            // The other messages are for other roles.
            _ => {}
        }
    }

    /// The replay delay has passed: from now on, clients can read what was received.
    pub(super) fn on_replay(&mut self, cx: &mut Context) {
        self.replaying = false;
        while let Some(index) = self.next_to_replay(cx) {
            cx.disk.replayed.push(self.waiting.remove(index));
        }
        report_backlog(cx);
        report_progress(Message::ReplicateResponse, cx);
        self.release_responses(cx);
    }

    /// An index into `waiting`. Replay stops at a gap, so that readers see a prefix of the log. Without the safeguard
    /// `ordered_replay` it follows the order of arrival, and can show a write without those that it depends on.
    fn next_to_replay(&self, cx: &Context) -> Option<usize> {
        if !cx.params().ordered_replay {
            return (!self.waiting.is_empty()).then_some(0);
        }
        let next = cx.disk.replayed.len() as Lsn + 1;
        self.waiting.iter().position(|lsn| *lsn == next)
    }

    fn schedule_replay(&mut self, cx: &mut Context) {
        if self.replaying || self.next_to_replay(cx).is_none() {
            return;
        }
        self.replaying = true;
        let (min, max) = cx.params().lag;
        let lag = cx.rng().between(min, max);
        cx.set_timer(Timer::Replay, lag);
    }

    /// Acknowledges the writes that have been replayed here, so that the next read of their session sees them.
    fn release_responses(&mut self, cx: &mut Context) {
        let position = position(cx.disk);
        for response in self.responses.extract_if(.., |response| response.lsn <= position) {
            cx.send(response.client, Message::WriteResponse(response));
        }
    }
}

/// The log position that a replica reports: the highest one that it has replayed. If it replays in
/// order, this is also the number of replayed entries.
pub(crate) fn position(disk: &Disk) -> Lsn {
    disk.replayed.iter().copied().max().unwrap_or_default()
}

fn report_progress(message: fn(Progress) -> Message, cx: &mut Context) {
    let Disk { log, replayed, .. } = &*cx.disk;
    let progress = Progress { received: log.gapless(), replayed: replayed.len() as Lsn };
    cx.send(THE_PRIMARY, message(progress));
}

/// Tells the ledger how much has been replayed.
fn report_backlog(cx: &mut Context) {
    let Context { disk, cx, .. } = cx;
    ledger::processed(cx, ledger::REPLICA_UPDATE, cx.me().0.into(), disk.replayed.len() as u64);
}

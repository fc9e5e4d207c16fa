//! How followers and brokers copy the metadata log: they find the leader, fetch from it, and truncate what diverges.

use super::*;

/// Where a log ends: the epoch of its last record, and its length. The log with the greater end is more up to date.
pub type End = (Epoch, Offset);

pub fn end(log: &[Entry]) -> End {
    (log.last().map_or(0, |entry| entry.epoch), log.len() as Offset)
}

/// What a controller or a broker knows about its copy of the log, which is on its disk.
#[derive(Clone, Debug, Default, Hash)]
pub struct Replica {
    /// The leader of the controllers, if it knows one.
    pub leader: Option<NodeId>,
    /// The controller that it tried last in its search for the leader.
    last_tried: u16,
    /// How many records it knows to be committed.
    pub high_watermark: Offset,
}

impl Replica {
    /// The epoch check, which precedes the handlers: rejects a message from an older epoch, and joins a newer epoch.
    pub fn is_current(&mut self, cx: &mut Context, from: NodeId, message: &Message) -> bool {
        let Some(epoch) = controller_epoch(message) else { return false };
        let epoch_check = cx.params().epoch_check;
        if epoch < cx.disk.epoch && epoch_check {
            self.name_leader(cx, from);
            return false;
        }

        // Without the safeguard, only a vote request changes the epoch, so a deposed leader keeps its followers.
        if epoch > cx.disk.epoch && (epoch_check || matches!(message, Message::Vote { .. })) {
            cx.disk.epoch = epoch;
            cx.disk.vote = None;
            self.leader = None;
        }
        true
    }

    /// Tells another node the current epoch and its leader.
    pub fn name_leader(&self, cx: &mut Context, to: NodeId) {
        cx.send(to, Message::NotLeader { epoch: cx.disk.epoch, leader: self.leader });
    }

    /// Asks for the next records. A leader does not announce itself, so a replica without one tries each controller.
    pub fn fetch(&mut self, cx: &mut Context) {
        let to = self.leader.unwrap_or_else(|| self.next_controller(cx));
        let Disk { epoch, incarnation, ref log, .. } = *cx.disk;
        cx.send(to, Message::Fetch { epoch, end: end(log), start: incarnation });
        cx.set_timer(Timer::Fetch, cx.params().fetch_every);
    }

    fn next_controller(&mut self, cx: &Context) -> NodeId {
        loop {
            self.last_tried = (self.last_tried + 1) % cx.params().controllers;
            if NodeId(self.last_tried) != cx.me() {
                return NodeId(self.last_tried);
            }
        }
    }

    /// Handles the response to a fetch. Returns whether the fetch has succeeded, which shows that the leader is alive.
    pub fn on_answer(&mut self, cx: &mut Context, from: NodeId, message: Message) -> bool {
        let log = &mut cx.disk.log;
        match message {
            Message::FetchResponse { after, records, high_watermark, .. } if after == end(log) => {
                log.extend(records);
                let committed = high_watermark.min(log.len() as Offset);
                self.high_watermark = self.high_watermark.max(committed);
            }
            Message::DivergingEpoch { after, keep, .. } if after == end(log) => {
                let removed = log.len() as Offset - keep;
                log.truncate(keep as usize);
                self.high_watermark = self.high_watermark.min(keep);
                cx.note(format_args!("truncates its log by {removed} to match the leader"));
            }
            Message::NotLeader { leader, .. } => {
                // The sender may not know yet that this node no longer leads.
                self.leader = leader.filter(|leader| *leader != cx.me());
                return false;
            }
            // The log has changed since that fetch, or this is not a response to one.
            _ => return false,
        }
        self.leader = Some(from);
        true
    }

    /// The metadata according to the committed records.
    pub fn metadata(&self, disk: &Disk) -> Metadata {
        Metadata::of(&disk.log[..self.high_watermark as usize])
    }
}

/// `None` for reads, whose epoch is that of the partition.
fn controller_epoch(message: &Message) -> Option<Epoch> {
    match *message {
        Message::Vote { epoch, .. }
        | Message::VoteGranted(epoch)
        | Message::PreVote { epoch, .. }
        | Message::PreVoteGranted(epoch)
        | Message::Fetch { epoch, .. }
        | Message::FetchResponse { epoch, .. }
        | Message::DivergingEpoch { epoch, .. }
        | Message::NotLeader { epoch, .. } => Some(epoch),
        Message::Read(_) | Message::Records { .. } | Message::Refused { .. } => None,
    }
}

//! Finds messages in the records before a cursor. Every search is bounded, so a long run costs no more than a short one.

use std::ops::Range;

use kernel::ids::{NodeId, RecordId};
use kernel::record::{EventKind, Loss, Record, Records};
use kernel::time::{Duration, Time};
use pattern::declare::{Glyph, Info};
use run::Sim;
use run::faults::injected::Fault;
use run::faults::{Kind, Target};

/// The most records that one search reads. A small cluster makes this many in about ten seconds.
const SEARCH_MAX: u32 = 8_192;

/// The most messages of one broadcast that are followed.
const BROADCAST_MAX: usize = 16;

/// A message that has arrived, was lost, or waits for a paused node.
#[derive(Clone, Copy, PartialEq)]
pub struct Message {
    pub course: Course,
    /// The record of its delivery or loss, or else of its sending.
    pub end: RecordId,
}

/// What the repeats of a message have in common.
#[derive(Clone, Copy, PartialEq)]
pub struct Course {
    pub from: NodeId,
    pub to: NodeId,
    pub kind: u8,
    pub loss: Option<Loss>,
}

impl Message {
    /// The message that ends with a record. What a node sends to itself cannot be drawn.
    pub fn of(end: RecordId, record: &Record) -> Option<Message> {
        let (from, kind, loss) = match record.what {
            EventKind::Delivered { from, kind, .. } => (from, kind, None),
            EventKind::Lost { from, kind, why, .. } => (from, kind, Some(why)),
            _ => return None,
        };
        let course = Course { from, to: record.node, kind, loss };
        (from != record.node).then_some(Message { course, end })
    }

    pub fn is_heartbeat(&self, info: &Info) -> bool {
        info.messages[usize::from(self.course.kind)].glyph == Glyph::Dot
    }

    pub fn is_lost(&self) -> bool {
        self.course.loss.is_some()
    }
}

/// The records before the cursor. A run may know later ones too.
#[derive(Clone, Copy)]
pub struct Past<'a> {
    records: &'a Records,
    pub end: u32,
}

impl<'a> Past<'a> {
    pub fn of(sim: &'a dyn Sim) -> Past<'a> {
        Past { records: sim.records(), end: sim.position() }
    }

    pub fn get(self, id: RecordId) -> Option<&'a Record> {
        if id.0 < self.end { self.records.get(id.index()) } else { None }
    }

    /// The index of the first record at or after a time.
    pub fn index_at(self, time: Time) -> u32 {
        (self.records.partition_point(|record| record.at < time) as u32).min(self.end)
    }

    /// The record of the first action at a time. Other events of that time may come before it.
    pub fn action_at(self, time: Time) -> RecordId {
        let start = self.index_at(time);
        let acted = self
            .latest(self.onwards(start))
            .find(|(_, record)| matches!(record.what, EventKind::Acted(_)));
        acted.map_or(RecordId(start), |(id, _)| id)
    }

    /// The last records of a range, in order.
    pub fn latest(
        self,
        range: Range<u32>,
    ) -> impl DoubleEndedIterator<Item = (RecordId, &'a Record)> {
        let start = range.start.max(range.end.saturating_sub(SEARCH_MAX));
        (start..range.end).map(RecordId).filter_map(move |id| Some((id, self.get(id)?)))
    }

    /// At most `most` records before one, backwards.
    pub fn before(self, id: RecordId, most: u32) -> impl Iterator<Item = &'a Record> {
        (id.0.saturating_sub(most)..id.0).rev().map_while(move |id| self.get(RecordId(id)))
    }

    /// The range of one search that begins at an index.
    pub fn onwards(self, start: u32) -> Range<u32> {
        start..start.saturating_add(SEARCH_MAX).min(self.end)
    }

    /// The messages that end in the last records of a range.
    pub fn messages(self, range: Range<u32>) -> impl DoubleEndedIterator<Item = Message> {
        self.latest(range).filter_map(|(id, record)| Message::of(id, record))
    }

    /// The record of a message's sending.
    pub fn sending(self, message: Message) -> Option<RecordId> {
        let end = self.get(message.end)?;
        if matches!(end.what, EventKind::Sent { .. }) {
            return Some(message.end);
        }
        let is_sending = |record: &Record| record.message() == end.message();
        if self.get(end.cause).is_some_and(is_sending) {
            return Some(end.cause);
        }
        self.latest(0..message.end.0).rfind(|(_, record)| is_sending(record)).map(|(id, _)| id)
    }

    /// How long a message has taken that has arrived over a link whose latency one of some faults had changed.
    pub fn delay(self, message: Message, faults: &[Fault]) -> Option<Duration> {
        let link = Target::Link(message.course.from, message.course.to);
        let episodes = faults.iter().flat_map(|fault| &fault.episodes);
        let mut changes = episodes
            .filter(|episode| (episode.kind, episode.target) == (Kind::Latency, link))
            .peekable();
        changes.peek()?;

        let end =
            self.get(message.end).filter(|end| matches!(end.what, EventKind::Delivered { .. }))?;
        let sent_at = self.get(self.sending(message)?)?.at;
        changes.any(|change| change.lasts_at(sent_at)).then(|| end.at.since(sent_at))
    }

    /// The event whose handler has sent a message.
    pub fn handler_of(self, message: Message) -> Option<RecordId> {
        let event = self.get(self.sending(message)?)?.cause;
        self.get(event).map(|_| event)
    }

    /// The records that the handler of an event has made.
    pub fn made_by(self, event: RecordId) -> impl Iterator<Item = (RecordId, &'a Record)> {
        let at = self.get(event).map(|handled| handled.at);
        let later = self.latest(self.onwards(event.0.saturating_add(1)));
        later
            .take_while(move |(_, record)| Some(record.at) == at)
            .filter(move |(_, record)| record.cause == event)
    }

    /// The messages that the handler of an event has sent, as far as they have ended.
    pub fn sent_by(self, event: RecordId) -> Vec<Message> {
        let Some(handled) = self.get(event) else { return Vec::new() };
        let mut in_flight = Vec::new();
        let mut ended = Vec::new();
        for (id, record) in self.latest(self.onwards(event.0 + 1)) {
            if matches!(record.what, EventKind::Sent { .. }) {
                if record.cause == event && in_flight.len() < BROADCAST_MAX {
                    in_flight.push(record.message());
                }
            } else if let Some(index) = in_flight.iter().position(|sent| *sent == record.message())
            {
                in_flight.swap_remove(index);
                ended.extend(Message::of(id, record));
            }
            if in_flight.is_empty() && record.at > handled.at {
                break;
            }
        }
        ended
    }
}

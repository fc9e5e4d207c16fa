//! Extends a thread from one event: back through its causes, or on through its effects. Each message on the way adds to
//! the distance from the subject.

use super::{CAUSES_MAX, CLOSE, Item, MESSAGE, RANK_MAX, Rank, SUBJECT, Thread};
use crate::explanation::past::{Course, Message};
use kernel::ids::RecordId;
use kernel::record::EventKind;

/// The most events whose effects are followed.
const EFFECTS_MAX: usize = 24;
/// The number of deliveries that make up the current traffic.
const RECENT: usize = 48;

impl Thread<'_> {
    /// The other party of a race acts through a server's state, which causes do not follow. So this adds what the
    /// server nearest to the harm handled before: the same from another sender, and the last message of another kind.
    pub(super) fn rivals(&mut self) {
        let Some(own) = self.messages().find(|message| !self.is_client(message.course.to)) else {
            return;
        };
        let earlier = self.past.messages(0..own.end.0).rev().take(RECENT);
        let handled: Vec<Message> = earlier
            .filter(|other| {
                other.course.to == own.course.to && !other.is_heartbeat(self.sim.info())
            })
            .collect();
        let twin = handled.iter().find(|other| {
            other.course.kind == own.course.kind && other.course.from != own.course.from
        });
        let last = handled.iter().find(|other| other.course.kind != own.course.kind);
        for rival in twin.into_iter().chain(last) {
            self.add(Item::Message(*rival), MESSAGE);
        }
    }

    /// Adds the turning points that the handler of an event has reached; false if there are none.
    fn changes(&mut self, event: RecordId, rank: Rank) -> bool {
        let mut made: Vec<_> = self.past.made_by(event).collect();
        made.retain(|(_, record)| self.sentences.of_change(self.sim, record).is_some());
        made.iter().for_each(|(id, _)| self.add(Item::Change(*id), rank));
        !made.is_empty()
    }

    /// Follows the causes of a record until they repeat themselves, as those of a client in a closed loop do.
    pub(super) fn causes(&mut self, mut id: RecordId, first_rank: Rank) {
        let past = self.past;
        let mut rank = first_rank;
        let mut passed: Vec<Course> = Vec::new();
        let mut earliest = None;
        let mut last_timer = None;
        for _ in 0..CAUSES_MAX {
            let Some(record) = past.get(id).filter(|_| rank <= RANK_MAX) else { break };
            if let Some(message) = Message::of(id, record) {
                if passed.contains(&message.course) {
                    break;
                }
                // A turning point says more than the last message that has brought it about.
                let distance = if self.changes(id, rank) { MESSAGE + CLOSE } else { CLOSE };
                self.add(Item::Message(message), rank + distance);
                self.asides(id, rank);
                passed.push(message.course);
                earliest = Some(message);
                rank += MESSAGE;
            } else if let EventKind::Expired { kind } = record.what {
                if last_timer.replace((record.node, kind)) == Some((record.node, kind)) {
                    break;
                }
                self.changes(id, rank);
                self.asides(id, rank);

                // A timeout is caused by what did not arrive, and not by the last such message that did.
                let is_missed =
                    |message: &Message| message.is_lost() && message.course.to == record.node;
                let missed = past.messages(record.cause.0.min(id.0)..id.0).find(is_missed);
                if let Some(missed) =
                    missed.or_else(|| past.sent_by(record.cause).into_iter().find(Message::is_lost))
                {
                    // Beside a violation, a missed heartbeat says less than a lost write.
                    let is_minor = self.is_violation() && missed.is_heartbeat(self.sim.info());
                    self.add(
                        Item::Message(missed),
                        first_rank + if is_minor { MESSAGE } else { CLOSE },
                    );
                    break;
                }
                rank += MESSAGE;
            }
            id = record.cause;
        }
        // How a chain began says more than its middle.
        if let Some(earliest) = earliest {
            self.add(Item::Message(earliest), first_rank + MESSAGE);
        }
    }

    /// What else a handler on the way to a violation has sent: a response to a client, and what was lost, such as the
    /// acknowledgement of a write and its copy.
    pub(super) fn asides(&mut self, event: RecordId, rank: Rank) {
        if self.violated_in.is_none_or(|handler| event.0 >= handler.0) {
            return;
        }
        for sent in self.past.sent_by(event) {
            if sent.is_lost() || self.is_client(sent.course.to) {
                self.add(Item::Message(sent), if sent.is_lost() { rank + CLOSE } else { rank });
            }
        }
    }

    /// Follows the effects of an event, breadth first, until they repeat themselves. After a loss, its timeout is one of them.
    pub(super) fn effects(&mut self, event: RecordId, first_rank: Rank) {
        let mut events = vec![(event, first_rank)];
        let earlier = self.messages().filter(|message| message.end.0 <= event.0);
        let mut seen: Vec<(Course, Rank)> =
            earlier.map(|message| (message.course, SUBJECT)).collect();
        for index in 0..EFFECTS_MAX {
            let Some(&(event, rank)) = events.get(index) else { return };
            self.changes(event, first_rank + CLOSE);
            let all_sent = self.past.sent_by(event);
            // A server that sends nothing yet responds when its work is done.
            if all_sent.is_empty()
                && self.past.get(event).is_some_and(|record| !self.is_client(record.node))
            {
                events.extend(self.past.timeout_of(event).map(|done| (done, rank)));
            }
            for sent in all_sent {
                let is_next_round =
                    seen.iter().any(|(course, earlier)| *course == sent.course && *earlier < rank);
                if is_next_round || index > 0 && sent.is_heartbeat(self.sim.info()) {
                    continue;
                }
                seen.push((sent.course, rank));
                let is_close = sent.is_lost() || self.is_client(sent.course.to);
                self.add(
                    Item::Message(sent),
                    if is_close { rank.min(first_rank + CLOSE) } else { rank },
                );
                let next =
                    if sent.is_lost() { self.past.timeout_of(event) } else { Some(sent.end) };
                events.extend(
                    next.map(|next| (next, rank + CLOSE)).filter(|next| !events.contains(next)),
                );
            }
        }
    }
}

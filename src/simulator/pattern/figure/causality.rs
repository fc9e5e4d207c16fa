//! The events of replicas in evenly spaced columns, with the messages between them. It shows order, not time.
//!
//! An illustrator keeps a [`Causality`], records in it, and shows it with the present state of each replica.

use kernel::ids::NodeId;
use kernel::time::Time;

use super::{Chip, Content, Fill, Hue};

/// The most events that are remembered.
const EVENTS_MAX: usize = 64;

/// Replicas and their latest events.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Causality {
    /// The replicas, from the top.
    pub lanes: Vec<Lane>,
    /// The events, the oldest first. Their columns never decrease.
    pub events: Vec<Event>,
    /// What has gone wrong, in a few words.
    pub result: Option<Chip>,
}

/// A replica.
#[derive(Clone, Debug, PartialEq)]
pub struct Lane {
    /// Its node.
    pub node: NodeId,
    /// Its name.
    pub label: String,
    /// What it shows now.
    pub state: Chip,
    /// A word below that, which may be empty.
    pub remark: &'static str,
}

/// Something that a replica has done or received.
#[derive(Clone, Debug, PartialEq)]
pub struct Event {
    /// The replica.
    pub node: NodeId,
    /// Its place. A replica has at most one event in a column.
    pub column: u32,
    /// When it happened.
    pub at: Time,
    /// Its label and its style.
    pub chip: Chip,
    /// The vector clock or the value after it.
    pub value: String,
    /// The replica and the column that its message came from.
    pub cause: Option<(NodeId, u32)>,
    /// Its number among the writes of its replica, if it is one.
    pub number: u32,
    /// The replicas that this write has not reached, each with whether its message was lost.
    pub unreached: Vec<(NodeId, bool)>,
    /// If its message is buffered: the column at which that ended, or `u32::MAX`.
    pub buffered_until: Option<u32>,
}

impl Causality {
    /// Adds an event. `message` is the sender of its message and when it was sent.
    pub fn add(
        &mut self,
        (node, at): (NodeId, Time),
        message: Option<(NodeId, Time)>,
        chip: Chip,
        value: String,
    ) -> &mut Event {
        let before = |node, at| self.events.iter().rfind(|it| it.node == node && it.at <= at);
        let cause = message.and_then(|(from, sent_at)| before(from, sent_at));
        let after = cause.into_iter().chain(before(node, at)).map(|it| it.column + 1);
        let column = after.fold(self.events.last().map_or(0, |it| it.column), u32::max);
        let cause = cause.map(|it| (it.node, it.column));
        if self.events.len() == EVENTS_MAX {
            self.events.remove(0);
        }
        let (index, unreached, buffered_until) = (self.events.len(), Vec::new(), None);
        let number = 0;
        let event =
            Event { node, column, at, chip, value, cause, number, unreached, buffered_until };
        self.events.push(event);
        &mut self.events[index]
    }

    /// Says which writes have reached a replica, by their replica and number. Lost messages stay lost.
    pub fn reach(&mut self, node: NodeId, has: &dyn Fn(NodeId, u32) -> bool) {
        for event in &mut self.events {
            event.unreached.retain(|it| *it != (node, false) || !has(event.node, event.number));
        }
    }

    /// Says that the buffer of a replica is empty since its last event.
    pub fn release(&mut self, node: NodeId) {
        let mut last = None;
        for event in self.events.iter_mut().rev().filter(|it| it.node == node) {
            let column = *last.get_or_insert(event.column);
            event.buffered_until = event.buffered_until.map(|it| it.min(column));
        }
    }

    /// Its events on these lanes, and the violation that they have led to.
    pub fn show(&self, lanes: Vec<Lane>, violation: Option<String>) -> Content {
        let result = violation.map(|it| Chip::new(it, Hue::Violation, Fill::Solid));
        Content::Causality(Causality { lanes, events: self.events.clone(), result })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::figure::ledger::plain;

    #[test]
    fn concurrent_events_share_a_column_and_effects_follow_their_causes() {
        let mut all = Causality::default();
        let mut add = |node, at, message| {
            let event = all.add((NodeId(node), Time(at)), message, plain(""), String::new());
            (event.column, event.cause)
        };
        assert_eq!([add(0, 1, None), add(1, 1, None), add(0, 2, None)].map(|it| it.0), [0, 0, 1]);
        assert_eq!(add(2, 3, Some((NodeId(0), Time(1)))), (1, Some((NodeId(0), 0))));
        assert_eq!(add(1, 4, Some((NodeId(0), Time(2)))), (2, Some((NodeId(0), 1))));
    }
}

//! The connections over which a queue pushes its events: to each consumer in turn, up to its prefetch.

use std::collections::{BTreeMap, VecDeque};

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};

use super::{OVERDUE, Poll, Receipt};
use crate::model::EdgeId;

/// The one whose turn it is comes first.
#[derive(Clone, Debug, Default, Hash)]
pub struct Connections(VecDeque<Connection>);

#[derive(Clone, Debug, Hash)]
struct Connection {
    node: NodeId,
    edge: EdgeId,
    prefetch: u16,
    heard: Time,
    /// The deliveries that are not acknowledged, and since when heartbeats have lacked each.
    out: BTreeMap<Receipt, Option<Time>>,
}

impl Connections {
    /// A consumer connects, or sends a heartbeat. Returns the deliveries that it should have, and does not.
    pub fn on_heartbeat(&mut self, node: NodeId, poll: &Poll, now: Time) -> Vec<Receipt> {
        let Poll { edge, room: prefetch, ref held, .. } = *poll;
        let Some(known) = self.0.iter_mut().find(|known| known.node == node) else {
            self.0.push_back(Connection { node, edge, prefetch, heard: now, out: BTreeMap::new() });
            return Vec::new();
        };
        known.prefetch = prefetch;
        known.heard = now;
        if poll.omits_held.0 {
            return Vec::new();
        }

        // One heartbeat proves nothing: an acknowledgement may be just behind it, or a delivery may wait at a
        // consumer that was paused.
        let mut lost = Vec::new();
        known.out.retain(|receipt, missed| {
            let is_held = held.binary_search(&receipt.serial).is_ok();
            *missed = if is_held { None } else { missed.or(Some(now)) };
            let is_lost = missed.is_some_and(|since| now.since(since) > OVERDUE);
            lost.extend(is_lost.then_some(*receipt));
            !is_lost
        });
        lost
    }

    /// A consumer that has been silent for longer than this.
    pub fn silent(&self, timeout: Duration, now: Time) -> Option<NodeId> {
        self.0.iter().find(|known| now.since(known.heard) > timeout).map(|known| known.node)
    }

    pub fn close(&mut self, node: NodeId) {
        self.0.retain(|known| known.node != node);
    }

    pub fn on_acknowledged(&mut self, receipt: Receipt) {
        self.0.iter_mut().find_map(|known| known.out.remove(&receipt));
    }

    /// The next consumer that has room, and the edge to it.
    pub fn next_with_room(&self) -> Option<(NodeId, EdgeId)> {
        let next = self.0.iter().find(|known| known.out.len() < known.prefetch.into())?;
        Some((next.node, next.edge))
    }

    /// A consumer gets an event, and is the last in turn.
    pub fn on_delivered(&mut self, node: NodeId, receipt: Receipt) {
        let index = self.0.iter().position(|known| known.node == node);
        if let Some(mut connection) = index.and_then(|index| self.0.remove(index)) {
            connection.out.insert(receipt, None);
            self.0.push_back(connection);
        }
    }
}

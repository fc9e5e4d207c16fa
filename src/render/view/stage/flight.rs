//! The positions of messages in flight and of lost messages.
//!
//! A message that is lost because of a partition stops exactly at the drawn partition line, not
//! half-way. So its speed before that is adapted. The motion layer of the page keeps a
//! [`MessagePath`] for each message.

use crate::geometry::{Point, clamp, crossing, rank};
use crate::layout::Layout;
use kernel::action::Ppm;
use kernel::flights::Flight;
use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::record::Loss;

/// The number of held messages that are drawn behind each other; all others are at the last
/// position.
const QUEUE: u32 = 3;

/// The path of messages between two nodes, from edge to edge. Messages keep to the right, so that
/// the two directions do not overlap.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MessagePath {
    /// The edge of the sender.
    pub start: Point,
    /// The edge of the receiver.
    pub end: Point,
    /// The direction in degrees, clockwise from the right, as SVG's `rotate` needs it.
    pub angle: f64,
    /// The share of the path that a message has covered after half of its time: up to the partition
    /// line, if there is one.
    pub half: f64,
}

impl MessagePath {
    /// The path of messages from one node to another.
    pub fn of(layout: &Layout, from: NodeId, to: NodeId) -> MessagePath {
        let (a, b) = (layout.at(from), layout.at(to));
        let along = (b - a).unit();
        let lane = along.turned() * (5.0 * layout.measures.scale);
        let (start, end) = (layout.edge(from, a, b), layout.edge(to, b, a));
        let (start, end) = if (end - start).dot(along) > 0.0 {
            (start + lane, end + lane)
        } else {
            (a.towards(b, 0.5), a.towards(b, 0.5))
        };
        let half = if layout.separated(from, to) { first_fault(layout, start, end) } else { None };
        MessagePath {
            start,
            end,
            angle: along.y.atan2(along.x).to_degrees(),
            half: half.unwrap_or(0.5),
        }
    }

    /// The position after this share of the message's time.
    pub fn at(&self, progress: f64) -> Point {
        let progress = clamp(progress, 0.0, 1.0);
        let way = if progress < 0.5 {
            progress * 2.0 * self.half
        } else {
            self.half + (progress - 0.5) * 2.0 * (1.0 - self.half)
        };
        self.start.towards(self.end, way)
    }

    /// The position of a held message at its receiver, with this many others before it.
    pub fn waiting(&self, behind: u32) -> Point {
        let back = 9.0 + f64::from(behind.min(QUEUE)) * 14.0;
        let way = self.start.distance(self.end);
        self.end.towards(self.start, if way > 0.0 { (back / way).min(0.5) } else { 0.0 })
    }

    /// The position at which a message was lost. Messages that the user dropped are shown half-way.
    pub fn lost_at(&self, reason: Loss) -> Point {
        match reason {
            Loss::Down => self.end,
            Loss::Chance | Loss::Cut | Loss::Dropped => self.at(0.5),
        }
    }
}

/// The elapsed share of a message's time, at a virtual time in microseconds with fractions. It ends
/// when the message is lost.
pub fn progress(flight: &Flight, now: f64) -> f64 {
    let whole = f64::from(Ppm::ONE.0);
    let done = f64::from(flight.done.0) / whole;
    let now = flight.doom.map_or(now, |(death, _)| now.min(death.0 as f64));
    let leg = flight.due.since(flight.since).0.max(1) as f64;
    let gone = (now - flight.since.0 as f64) / leg;
    clamp(done + (1.0 - done) * gone, 0.0, 1.0)
}

/// Whether a message between two nodes is visible: not if both are hidden in the same node group.
pub fn is_visible(layout: &Layout, from: NodeId, to: NodeId) -> bool {
    let hidden = |id: NodeId| layout.hidden_in.get(id.index()).copied().flatten();
    hidden(from).is_none() || hidden(from) != hidden(to)
}

/// The share of the path at which a line first crosses a partition line.
fn first_fault(layout: &Layout, start: Point, end: Point) -> Option<f64> {
    faults_between(layout, start, end).into_iter().next()
}

/// The shares of a line at which it crosses partition lines, in order.
pub fn faults_between(layout: &Layout, start: Point, end: Point) -> Vec<f64> {
    let mut shares = Vec::new();
    for fault in &layout.faults {
        let sides = fault.points.windows(2);
        shares.extend(sides.filter_map(|side| crossing(start, end, side[0], side[1])));
    }
    by_key(&mut shares, |share| rank(*share));
    shares
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{groups, stage};
    use kernel::ids::{MessageId, RecordId};
    use kernel::time::Time;

    fn flight(doom: Option<(Time, Loss)>) -> Flight {
        let id = MessageId { from: NodeId(0), to: NodeId(2), nth: 1, copy: 0 };
        let (sent, due) = (Time(1_000), Time(2_000));
        let record = RecordId(7);
        Flight { id, kind: 0, record, sent, since: sent, done: Ppm(0), due, doom, held: false }
    }

    #[test]
    fn a_message_goes_from_edge_to_edge_on_its_side() {
        let layout = stage(5, 0, &[]);
        let (there, back) = (
            MessagePath::of(&layout, NodeId(0), NodeId(2)),
            MessagePath::of(&layout, NodeId(2), NodeId(0)),
        );
        assert!(layout.card(NodeId(0)).grown(12.0).contains(there.at(0.0)));
        assert!(layout.card(NodeId(2)).grown(12.0).contains(there.at(1.0)));
        assert!((there.at(0.5).distance(back.at(0.5)) - 10.0 * layout.measures.scale).abs() < 0.1);
        assert!(((there.angle - back.angle).abs() - 180.0).abs() < 1e-6);
    }

    #[test]
    fn a_message_lost_by_a_partition_stops_at_its_line() {
        let layout = stage(5, 0, &groups(&[2, 3]));
        for (from, to) in [(0, 2), (0, 3), (1, 4), (4, 0), (3, 1)] {
            let track = MessagePath::of(&layout, NodeId(from), NodeId(to));
            let lost_at = track.lost_at(Loss::Cut);
            let on_the_line = layout.faults[0].points.windows(2).any(|side| {
                crate::geometry::nearest_on(side[0], side[1], lost_at).distance(lost_at) < 0.01
            });
            assert!(on_the_line, "{from} to {to}");
            let doomed = flight(Some((Time(1_500), Loss::Cut)));
            assert_eq!(track.at(progress(&doomed, 1_500.0)), lost_at);
            assert_eq!(track.at(progress(&doomed, 1_900.0)), lost_at);
        }
    }

    #[test]
    fn held_messages_stand_in_a_queue_that_does_not_reach_the_sender() {
        let layout = stage(5, 0, &[]);
        let track = MessagePath::of(&layout, NodeId(0), NodeId(2));
        assert!((track.waiting(0).distance(track.end) - 9.0).abs() < 0.1);
        assert!((track.waiting(2).distance(track.waiting(0)) - 28.0).abs() < 0.1);
        assert_eq!(track.waiting(QUEUE), track.waiting(4_000));
        assert!(track.waiting(4_000).distance(track.start) > 16.0);
    }

    #[test]
    fn nodes_on_the_same_side_have_no_partition_line_between_them() {
        let layout = stage(5, 1, &groups(&[2, 3]));
        assert_eq!(MessagePath::of(&layout, NodeId(2), NodeId(4)).half, 0.5);
        assert_eq!(MessagePath::of(&layout, NodeId(5), NodeId(0)).half, 0.5);
    }

    #[test]
    fn a_delayed_message_goes_on_from_where_it_was() {
        let mut delayed = flight(None);
        assert_eq!(progress(&delayed, 1_250.0), 0.25);
        (delayed.since, delayed.done, delayed.due) = (Time(1_500), Ppm(500_000), Time(3_500));
        assert_eq!(progress(&delayed, 1_500.0), 0.5);
        assert_eq!(progress(&delayed, 2_500.0), 0.75);
        assert_eq!(progress(&delayed, 9_000.0), 1.0);
    }
}

//! The figure of Skeleton: each message that arrives, and what the receiver does with it.

use super::{Message, Skeleton, THE_RECEIVER, THE_SENDER};
use pattern::figure::timeline::{Lane, Timeline};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// What the figure shows of the past.
#[derive(Clone, Default)]
pub(super) struct Deliveries {
    timeline: Timeline,
    /// The receiver's highest number and its count, before its latest event.
    before: (u32, u32),
}

impl Illustrator<Skeleton> for Deliveries {
    fn observe(&mut self, _: &Skeleton, cluster: &Cluster<Skeleton>, step: &Step<Skeleton>) {
        let disk = cluster.disk(THE_RECEIVER);
        let (highest, count) = std::mem::replace(&mut self.before, (disk.number, disk.taken));
        let Some((from, message)) = step.received() else { return };
        let (text, hue) = match *message {
            Message::Ack(_) => (String::new(), Hue::Good),
            Message::Data(number) if number > highest => (format!("#{number}"), Hue::Leading),
            Message::Data(_) if disk.taken > count => ("duplicate accepted".into(), Hue::Violation),
            Message::Data(_) => ("duplicate ignored".into(), Hue::Quiet),
        };
        let (from, to) = ((from.into(), step.sent_at), (step.node.into(), cluster.now));
        self.timeline.arrow(from, to, Chip::new(text, hue, Fill::Solid));
    }

    fn figure(&self, params: &Skeleton, cluster: &Cluster<Skeleton>) -> Figure {
        let lanes = [THE_SENDER, THE_RECEIVER].map(|id| Lane::new(id, cluster.name(id)));
        let (sent, taken) = (cluster.disk(THE_SENDER).number, cluster.disk(THE_RECEIVER).taken);
        let timeline = self.timeline.show(lanes.into(), params.retry_timeout * 6);
        Figure::new("Deliveries", timeline, format!("Messages sent: {sent}; accepted: {taken}"))
    }
}

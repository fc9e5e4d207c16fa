//! Navigation in a space-time diagram by pointer and keyboard.

use super::{Arrow, Diagram, Event, EventMark, MessageEnd};
use crate::geometry::Point;

/// A direction to another event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// To the previous event of the same node.
    Before,
    /// To the next event of the same node.
    After,
    /// Along a message, to its other end in a lane above.
    Above,
    /// Along a message, to its other end in a lane below.
    Below,
}

impl Diagram {
    /// The index of the event that contains a record.
    pub fn find(&self, record: u32) -> Option<usize> {
        let index = self.events.partition_point(|event| event.records.end <= record);
        self.events.get(index).filter(|it| it.records.contains(&record)).map(|_| index)
    }

    /// The event closest to a point, within a distance. More important events are preferred.
    pub fn nearest(&self, at: Point, within: f64) -> Option<usize> {
        let away = |event: &Event| {
            let bonus = if event.mark == EventMark::Plain { 0.0 } else { 3.0 };
            event.place.distance(at) - bonus
        };
        let near = self.events.iter().enumerate().map(|(index, event)| (index, away(event)));
        let near = near.filter(|(_, away)| *away <= within);
        near.min_by(|a, b| a.1.total_cmp(&b.1)).map(|it| it.0)
    }

    /// The event from which keyboard navigation starts: the last one before a time, or the first
    /// one.
    pub fn start(&self, now: kernel::time::Time) -> Option<usize> {
        let passed = self.events.partition_point(|event| event.at <= now);
        (!self.events.is_empty()).then(|| passed.saturating_sub(1))
    }

    /// The next event in a direction.
    pub fn step(&self, from: usize, way: Direction) -> Option<usize> {
        let here = self.events.get(from)?;
        match way {
            Direction::Before => (0..from).rev().find(|it| self.events[*it].lane == here.lane),
            Direction::After => {
                (from + 1..self.events.len()).find(|it| self.events[*it].lane == here.lane)
            }
            Direction::Above | Direction::Below => self.along(here, way == Direction::Above),
        }
    }

    /// The other end of a message that begins or ends with an event. The nearest lane is preferred;
    /// within a lane, the latest cause, or else the first effect.
    fn along(&self, here: &Event, above: bool) -> Option<usize> {
        let other_end = |arrow: &Arrow| {
            let there = if here.records.contains(&arrow.sent) {
                (arrow.end.filter(|_| arrow.fate == MessageEnd::Arrived)?, arrow.lanes.1)
            } else if arrow.end.is_some_and(|end| here.records.contains(&end)) {
                (arrow.sent, arrow.lanes.0)
            } else {
                return None;
            };
            let right_way = if above { there.1 < here.lane } else { there.1 > here.lane };
            right_way.then(|| Some((self.find(there.0)?, there.1)))?
        };
        let ends = self.arrows.iter().filter_map(other_end);
        ends.min_by_key(|(_, lane)| lane.abs_diff(here.lane)).map(|it| it.0)
    }
}

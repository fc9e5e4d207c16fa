//! Lanes on one time axis, with bars for what lasts, marks for what happens, and arrows for messages.
//!
//! An illustrator keeps a [`Timeline`], records in it, and shows some of its lanes. All times are true time:
//! [`Cluster::when`](crate::declare::Cluster::when) converts those of a node's clock.

use std::collections::VecDeque;

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};

use super::chart::Chart;
use super::{Chip, Content, Hue};

/// The most entries that a timeline remembers.
const ENTRIES_MAX: usize = 600;

/// What was recorded, and which part of it is shown.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Timeline {
    /// The lanes that are shown, from the top. Those without entries are left out first if there is no room.
    pub lanes: Vec<Lane>,
    /// The length of the axis.
    pub span: Duration,
    /// What has ended, the oldest first.
    pub ended: VecDeque<Entry>,
    /// The bars and the band that still last.
    pub open: Vec<Entry>,
    /// Entries before this time are forgotten, so the axis does not reach further back.
    pub since: Time,
}

/// A node, and the number of one of its lanes. The first lane of a node shows when it was paused or down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LaneId(pub NodeId, pub u32);

/// A row of a timeline.
#[derive(Clone, Debug, PartialEq)]
pub struct Lane {
    /// What its entries refer to.
    pub id: LaneId,
    /// Its name.
    pub label: String,
    /// Its curves or arrivals, which make it taller.
    pub chart: Option<Chart>,
}

/// Something on a timeline.
#[derive(Clone, Debug, PartialEq)]
pub struct Entry {
    /// What it is, and where.
    pub shape: Shape,
    /// When it began.
    pub from: Time,
    /// When it ended. While it lasts, when it is due to end, or else its beginning.
    pub to: Time,
    /// Its text, which may be empty, and its style. A bad mark is a cross, and a dashed arrow is dashed.
    pub chip: Chip,
}

/// The kinds of entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// Something that lasts: a lease, a request, a state.
    Bar(LaneId),
    /// Something that happens.
    Mark(LaneId),
    /// A message, from a lane to another.
    Arrow(LaneId, LaneId),
    /// A time that matters in all lanes, such as one with two leaders.
    Band,
}

impl From<NodeId> for LaneId {
    fn from(node: NodeId) -> LaneId {
        LaneId(node, 0)
    }
}

impl Lane {
    /// A lane.
    pub fn new(id: impl Into<LaneId>, label: impl Into<String>) -> Lane {
        Lane { id: id.into(), label: label.into(), chart: None }
    }

    /// The same with a chart.
    pub fn with(self, chart: Chart) -> Lane {
        Lane { chart: Some(chart), ..self }
    }
}

impl Timeline {
    /// Says what a lane holds now, and when that is due to end. A bar goes on while its chip is the same.
    pub fn hold(&mut self, lane: LaneId, now: Time, chip: Option<Chip>, due: Option<Time>) {
        self.set(Shape::Bar(lane), now, chip, due);
    }

    /// Says whether this is a time that matters in all lanes.
    pub fn band(&mut self, now: Time, band: Option<(&str, Hue)>) {
        let chip = band.map(|(text, hue)| Chip::new(text, hue, super::Fill::Light));
        self.set(Shape::Band, now, chip, None);
    }

    /// Adds a mark.
    pub fn mark(&mut self, lane: LaneId, at: Time, chip: Chip) {
        self.add(Entry { shape: Shape::Mark(lane), from: at, to: at, chip });
    }

    /// Adds an arrow. Its text is at its head.
    pub fn arrow(&mut self, from: (LaneId, Time), to: (LaneId, Time), chip: Chip) {
        self.add(Entry { shape: Shape::Arrow(from.0, to.0), from: from.1, to: to.1, chip });
    }

    /// Adds an entry that has ended.
    pub fn add(&mut self, entry: Entry) {
        self.ended.push_back(entry);
        if self.ended.len() > ENTRIES_MAX
            && let Some(oldest) = self.ended.pop_front()
        {
            self.since = self.since.max(oldest.to);
        }
    }

    /// These lanes on an axis of this length.
    pub fn show(&self, lanes: Vec<Lane>, span: Duration) -> Content {
        let latest = self.ended.back().map_or(Time::ZERO, |it| it.to);
        let ended = self.ended.iter().filter(|it| it.to + span >= latest).cloned().collect();
        Content::Timeline(Timeline {
            lanes,
            span,
            ended,
            open: self.open.clone(),
            since: self.since,
        })
    }

    fn set(&mut self, shape: Shape, now: Time, chip: Option<Chip>, due: Option<Time>) {
        if let Some(index) = self.open.iter().position(|it| it.shape == shape) {
            let open = &mut self.open[index];
            if Some(&open.chip) == chip.as_ref() {
                open.to = due.unwrap_or(open.from);
                return;
            }
            let open = self.open.swap_remove(index);
            if open.from < now {
                self.add(Entry { to: now, ..open });
            }
        }
        self.open.extend(chip.map(|chip| Entry { shape, from: now, to: due.unwrap_or(now), chip }));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::figure::Fill;

    const LANE: LaneId = LaneId(NodeId(0), 0);

    fn chip(text: &str) -> Chip {
        Chip::new(text, Hue::Leading, Fill::Solid)
    }

    #[test]
    fn a_bar_goes_on_until_its_chip_changes() {
        let mut timeline = Timeline::default();
        timeline.hold(LANE, Time(1), Some(chip("a")), Some(Time(5)));
        timeline.hold(LANE, Time(3), Some(chip("a")), Some(Time(8)));
        assert_eq!((timeline.open[0].from, timeline.open[0].to), (Time(1), Time(8)));
        timeline.hold(LANE, Time(4), Some(chip("b")), None);
        timeline.hold(LANE, Time(6), None, None);
        let bars: Vec<_> = timeline.ended.iter().map(|it| (it.from.0, it.to.0)).collect();
        assert_eq!((bars, timeline.open.len()), (vec![(1, 4), (4, 6)], 0));
    }

    #[test]
    fn a_timeline_knows_since_when_it_is_complete() {
        let mut timeline = Timeline::default();
        (1..=1_000).for_each(|at| timeline.mark(LANE, Time(at), chip("")));
        assert_eq!((timeline.ended.len(), timeline.since), (ENTRIES_MAX, Time(400)));
    }
}

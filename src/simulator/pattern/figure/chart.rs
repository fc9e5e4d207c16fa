//! Taller lanes of a timeline: curves of a level, such as tokens, and arrivals of requests.
//!
//! An illustrator keeps a [`Curve`] or [`Arrivals`], records in it, and makes a [`Chart`] of it for a lane.

use std::collections::VecDeque;

use kernel::time::{Duration, Time};

use super::Chip;

/// A curve has two points for each of so many parts of its axis.
const PARTS: u64 = 200;
/// The most intervals in which arrivals are remembered.
const BINS_MAX: usize = 160;

/// What a taller lane shows.
#[derive(Clone, Debug, PartialEq)]
pub struct Chart {
    /// The data.
    pub series: Series,
    /// A dashed line at a value, with its label.
    pub threshold: Option<(u32, String)>,
    /// The value at the top. Higher curves are cut off there. Without it, the scale fits the values.
    pub top: Option<u32>,
    /// What is written at the top instead of its value, such as `100%`. It may be empty.
    pub top_label: Option<String>,
}

/// The kinds of chart.
#[derive(Clone, Debug, PartialEq)]
pub enum Series {
    /// Curves with their labels. A light one has a tinted area, and a dashed one is dashed.
    Curves(Vec<(Chip, Curve)>),
    /// Arrivals, and the name of each class, from the bottom. Bad ones are crosses.
    Arrivals(Vec<Chip>, Arrivals),
}

/// A level over time. It is straight between its points, and level after the last.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Curve {
    /// The points, the oldest first.
    pub points: VecDeque<(Time, u32)>,
}

/// How many things of up to four classes have happened in each interval.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Arrivals {
    /// The length of an interval.
    pub width: Duration,
    /// The start and the counts of each interval that is not empty, the oldest first.
    pub bins: VecDeque<(Time, [u32; 4])>,
}

impl Chart {
    /// Curves with their labels.
    pub fn curves(curves: Vec<(Chip, Curve)>) -> Chart {
        Chart { series: Series::Curves(curves), threshold: None, top: None, top_label: None }
    }

    /// Arrivals with the names of their classes.
    pub fn arrivals(classes: Vec<Chip>, arrivals: &Arrivals) -> Chart {
        Chart { series: Series::Arrivals(classes, arrivals.clone()), ..Chart::curves(Vec::new()) }
    }

    /// The same with a threshold. That of arrivals is a count for one interval.
    pub fn threshold(self, value: u32, label: impl Into<String>) -> Chart {
        Chart { threshold: Some((value, label.into())), ..self }
    }

    /// The same with a fixed scale.
    pub fn up_to(self, top: u32, label: impl Into<String>) -> Chart {
        Chart { top: Some(top), top_label: Some(label.into()), ..self }
    }

    /// The times of its first and its last data, for each series.
    pub fn ends(&self) -> Vec<Time> {
        match &self.series {
            Series::Curves(curves) => {
                let ends = curves.iter().flat_map(|it| [it.1.points.front(), it.1.points.back()]);
                ends.flatten().map(|it| it.0).collect()
            }
            Series::Arrivals(_, it) => {
                [it.bins.front(), it.bins.back()].into_iter().flatten().map(|it| it.0).collect()
            }
        }
    }
}

impl Curve {
    /// Goes straight to a value. `span` is the length of the axis: what is older is forgotten, and of
    /// points that are too close to be told apart, the peak and the last stay.
    pub fn line_to(&mut self, at: Time, value: u32, span: Duration) {
        let (points, part) = (&mut self.points, (span.0 / PARTS).max(1));
        if let Some(index) = points.len().checked_sub(3)
            && points[index].0.0 / part == at.0 / part
        {
            points.remove(index + 1 + usize::from(points[index + 2].1 <= points[index + 1].1));
        }
        points.push_back((at, value));
        while points.get(1).is_some_and(|it| it.0 + span < at) {
            points.pop_front();
        }
    }

    /// Stays level until a time, and then jumps to a value.
    pub fn step_to(&mut self, at: Time, value: u32, span: Duration) {
        match self.last() {
            Some(last) if last == value => return,
            Some(last) => self.line_to(at, last, span),
            None => {}
        }
        self.line_to(at, value, span);
    }

    /// The latest value.
    pub fn last(&self) -> Option<u32> {
        self.points.back().map(|it| it.1)
    }
}

impl Arrivals {
    /// Counts one of a class, which may be a little late. An axis should have 30 to 100 intervals of this width.
    pub fn count(&mut self, at: Time, class: usize, width: Duration) {
        self.width = Duration(width.0.max(1));
        let start = Time(at.0 - at.0 % self.width.0);
        let index = self.bins.iter().rposition(|it| it.0 <= start).map_or(0, |it| it + 1);
        let mut counts = [0; 4];
        counts[class.min(3)] = 1;
        match index.checked_sub(1).map(|it| &mut self.bins[it]).filter(|it| it.0 == start) {
            Some(bin) => bin.1[class.min(3)] += 1,
            None => self.bins.insert(index, (start, counts)),
        }
        if self.bins.len() > BINS_MAX {
            self.bins.pop_front();
        }
    }

    /// The counts of the intervals that end after a time.
    pub fn since(&self, from: Time) -> [u32; 4] {
        let bins = self.bins.iter().filter(|it| it.0 + self.width > from);
        bins.fold([0; 4], |sum, it| std::array::from_fn(|class| sum[class] + it.1[class]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dense_curve_stays_small_and_keeps_its_peak() {
        let mut curve = Curve::default();
        for at in 0..100_000 {
            curve.step_to(
                Time(at),
                if at == 95_011 { 99 } else { at as u32 % 2 },
                Duration(10_000),
            );
        }
        assert!(curve.points.len() <= 3 * (PARTS as usize + 2));
        assert_eq!(curve.points.iter().map(|it| it.1).max(), Some(99));
    }

    #[test]
    fn a_late_arrival_is_counted_in_its_own_interval() {
        let mut arrivals = Arrivals::default();
        for (at, class) in [(5, 0), (31, 1), (12, 0), (9, 1)] {
            arrivals.count(Time(at), class, Duration(10));
        }
        let bins: Vec<_> = arrivals.bins.iter().map(|it| (it.0.0, it.1[0], it.1[1])).collect();
        assert_eq!(bins, [(0, 1, 1), (10, 1, 0), (30, 0, 1)]);
        assert_eq!(arrivals.since(Time(10)), [1, 1, 0, 0]);
    }
}

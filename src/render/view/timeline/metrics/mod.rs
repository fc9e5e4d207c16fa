//! The charts that the timeline of a design has in place of lanes: one above the other on one time axis.
//!
//! While all requests fail quickly, the latency stays what it was. Requests in flight count too: the latency is at
//! least the time that they have waited, and the success rate is 0 while none has ended for a second and for three
//! times the highest latency so far. In a comparison, both sides have the same scales.

pub mod counters;
mod curve;
pub mod draw;
mod quantity;
#[cfg(test)]
mod tests;
pub(crate) mod trailing;

pub use quantity::{Quantity, RESPONSES, Subject, loads};

use std::rc::Rc;

use super::scale::Scale;
use crate::geometry::Rect;
use crate::text::clock;
use kernel::time::Time;
use pattern::architecture::Architecture;
use quantity::Source;
use run::Sim;
use run::monitor::Sample;

/// The width that names and values need to the left of the charts. With less, they are above each chart.
pub const LABELS: f64 = 148.0;
/// The height of all charts together, if there is room.
pub const HEIGHT: f64 = 184.0;
/// The height of the row with the subject's name.
const HEAD: f64 = 22.0;
/// The height of a line of text.
const LINE: f64 = 14.0;
/// The minimum height of a chart with its labels beside it, and above it.
const ROW: (f64, f64) = (30.0, 38.0);
/// The distance between two charts.
const GAP: f64 = 6.0;

/// The charts of a subject.
#[derive(Clone, Debug, PartialEq)]
pub struct Metrics {
    /// The name of the subject; empty for the system.
    pub title: String,
    /// The charts, from the top.
    pub charts: Vec<MetricChart>,
    /// Converts times to x coordinates.
    pub scale: Scale,
    /// The area of everything, with the labels.
    pub area: Rect,
}

/// A quantity over time.
#[derive(Clone, Debug, PartialEq)]
pub struct MetricChart {
    /// Its name, such as `api queue`.
    pub name: String,
    /// What it measures.
    pub quantity: Quantity,
    /// The value at the top of its area. That at the bottom is 0.
    pub top: f64,
    /// The area of its curve.
    pub area: Rect,
    /// Its values in order of time.
    points: Vec<(Time, f64)>,
    source: Source,
}

/// The value of each chart at the cursor of its run. Levels are those of that very moment, as on the cards.
pub fn values_now(metrics: &Metrics, sim: &dyn Sim) -> Vec<String> {
    let totals = sim.statistics();
    let value = |(chart, sampled): (&MetricChart, String)| {
        chart.source.level(&totals).map_or(sampled, |level| chart.quantity.text(level))
    };
    metrics.charts.iter().zip(metrics.values(sim.samples(), sim.now())).map(value).collect()
}

/// The value that the chart of some parts has after the first samples of a run.
pub(crate) fn value_after(
    quantity: Quantity,
    parts: &[usize],
    samples: &[Rc<Sample>],
) -> Option<f64> {
    curve::value_after(&Source::new(String::new(), quantity, parts.to_vec()), samples)
}

/// A number that changes when further samples would lengthen the curves visibly.
pub fn progress(samples: &[Rc<Sample>], scale: &Scale) -> usize {
    let known = samples.last().map_or(Time::ZERO, |it| it.to);
    match known >= scale.to {
        true => usize::MAX,
        false => usize::from(known > Time::ZERO) + (scale.x(known) / curve::COLUMN) as usize,
    }
}

impl Metrics {
    /// As many charts of a subject as fit into an area, but at least three.
    pub fn of(
        architecture: &Architecture,
        samples: &[Rc<Sample>],
        subject: Subject,
        scale: Scale,
        area: Rect,
    ) -> Metrics {
        let title = subject.label(architecture);
        let mut metrics = Metrics { title, charts: Vec::new(), scale, area };
        let visible = &samples[samples.partition_point(|it| it.to < scale.from)..];
        let visible = &visible[..visible.partition_point(|it| it.from <= scale.to)];
        let mut sources = subject.sources(architecture, visible);
        let (least, above) =
            if metrics.has_labels_beside() { (ROW.0, GAP) } else { (ROW.1, LINE + 2.0) };
        let height = area.height() - HEAD;
        sources.truncate(((height / least) as usize).max(3));
        let pitch = height / sources.len() as f64;
        for (row, source) in sources.into_iter().enumerate() {
            let points = curve::points(&source, samples, &scale);
            let top = area.top + HEAD + row as f64 * pitch;
            let area = Rect {
                left: scale.left,
                top: top + above,
                right: scale.right,
                bottom: top + pitch,
            };
            let (name, quantity) = (source.name.clone(), source.quantity);
            let mut chart = MetricChart { name, quantity, top: 0.0, area, points, source };
            chart.top = chart.own_top();
            metrics.charts.push(chart);
        }
        metrics
    }

    /// Raises each scale to that of the same quantity in other charts, so that both can be compared by eye.
    pub fn match_scales(&mut self, others: &[(Quantity, f64)]) {
        for chart in &mut self.charts {
            let tops =
                others.iter().filter(|it| it.0.shares_scale_with(chart.quantity)).map(|it| it.1);
            chart.top = tops.fold(chart.top, f64::max);
        }
    }

    /// The scale that each chart needs for itself.
    pub fn scales(&self) -> Vec<(Quantity, f64)> {
        self.charts.iter().map(|it| (it.quantity, it.own_top())).collect()
    }

    /// The value of each chart at a time, with its unit; empty if it has none.
    pub fn values(&self, samples: &[Rc<Sample>], at: Time) -> Vec<String> {
        let passed = &samples[..samples.partition_point(|sample| sample.to <= at)];
        let text = |it: &MetricChart| {
            curve::value_after(&it.source, passed).map(|value| it.quantity.text(value))
        };
        self.charts.iter().map(|it| text(it).unwrap_or_default()).collect()
    }

    /// The chart at a y coordinate.
    pub fn chart_at(&self, y: f64) -> Option<&MetricChart> {
        self.charts.iter().find(|it| y <= it.area.bottom)
    }

    fn has_labels_beside(&self) -> bool {
        self.scale.left - self.area.left > LABELS - 1.0
    }
}

impl MetricChart {
    /// The value of its curve at a time, with its unit.
    pub fn text_at(&self, at: Time) -> Option<String> {
        let passed = self.points.partition_point(|it| it.0 <= at);
        Some(self.quantity.text(self.points.get(passed.checked_sub(1)?)?.1))
    }

    /// The chart in words, for those who do not see it. `value` is that at the cursor.
    pub fn describe(&self, value: &str) -> String {
        let first_of = |better: fn(f64, f64) -> bool| {
            let best =
                self.points.iter().reduce(|best, it| if better(it.1, best.1) { it } else { best });
            best.map(|(at, value)| (self.quantity.text(*value), clock(*at)))
        };
        let range = match first_of(|a, b| a < b).zip(first_of(|a, b| a > b)) {
            None => return format!("{}: no data yet", self.name),
            Some((low, high)) if low.0 == high.0 => format!("always {}", low.0),
            Some((low, high)) => {
                format!("lowest {} at {}, highest {} at {}", low.0, low.1, high.0, high.1)
            }
        };
        let value =
            if value.is_empty() { String::new() } else { format!("{value} at the cursor; ") };
        format!("{}: {value}{range}", self.name)
    }

    fn own_top(&self) -> f64 {
        self.quantity.top(self.points.iter().map(|it| it.1).fold(0.0, f64::max))
    }
}

//! The values of a chart over time, from the samples of a run.
//!
//! A sample of a sparse load has few requests or none. So rates, shares and percentiles are taken over a trailing window
//! that has enough of them, and a share or a percentile keeps its value while nothing ends or is overdue.

use std::rc::Rc;

use super::counters::{growth, highest_utilisation};
use super::quantity::{Quantity, RESPONSES, Source};
use super::trailing::{self, ENOUGH_REQUESTS, Pace};
use crate::timeline::scale::Scale;
use kernel::time::{Duration, Time};
use run::monitor::{Sample, Window};

/// The minimum distance between two points in pixels, unless one is the last.
pub(super) const COLUMN: f64 = 3.0;
/// The curve of a rate is smoothed over at most one in so many parts of the visible time.
const SMOOTHED_PARTS: u64 = 18;

/// The value after the first samples of a run. The points of a long run are too far apart for that.
pub(super) fn value_after(source: &Source, samples: &[Rc<Sample>]) -> Option<f64> {
    let at = samples.last()?.to;
    let scale = Scale { from: at - Duration(1), to: at, left: 0.0, right: 1_000.0 };
    points(source, samples, &scale).last().map(|(_, value)| *value)
}

/// The points of a chart in order of time: those in a scale, and one beyond each end.
pub(super) fn points(source: &Source, samples: &[Rc<Sample>], scale: &Scale) -> Vec<(Time, f64)> {
    let first = samples.partition_point(|it| it.to < scale.from).saturating_sub(1);
    let end = samples.len().min(samples.partition_point(|it| it.to < scale.to) + 1);
    let column = |it: &Rc<Sample>| (scale.x(it.to) / COLUMN).floor();
    let columns = samples[first..end].chunk_by(|a, b| column(a) == column(b));
    let quantity = source.quantity;
    if quantity.is_gauge() {
        return columns.map(|group| highest_level(source, group)).collect();
    }

    let parts = &source.parts;
    let over = |from: Time, to: Time| trailing::sum(samples, parts, from, to);
    let smoothing = smoothing(source, samples, scale);
    let mut pace = Pace::after(&samples[..first], parts);
    // What a share or a percentile was before the scale begins.
    let active = samples[..first].iter().rev().find(|it| total(source, it, Window::ended) > 0);
    let mut held = active.and_then(|it| quantity.of(&over(it.to - pace.length(quantity), it.to)));
    let mut points = Vec::new();
    for group in columns {
        let (from, to) = (group[0].from, group[group.len() - 1].to);
        pace = pace.then(group, parts);
        let span = pace.length(quantity).max(smoothing);
        let value = if let (Quantity::Utilisation, &[part]) = (quantity, &parts[..]) {
            let from = from.min(to - span);
            highest_utilisation(&growth(samples, part, from, to), &|_| true)
                .or_else(|| quantity.of(&over(from, to)))
        } else {
            // The rate of the first few requests would be far off, so the first window stands for all times in it.
            let to = to.max(Time::ZERO + smoothing);
            held = quantity.of(&over(from.min(to - span), to)).or(held);
            held
        };
        let value = match quantity {
            Quantity::Latency => {
                let passed = &samples[..samples.partition_point(|it| it.to <= to)];
                // Quick failures alone say nothing about the latency.
                let last = passed.iter().rev().find(|it| total(source, it, served_or_late) > 0);
                let earlier = last.filter(|it| it.to <= from);
                let ended = earlier.map_or(value, |it| quantity.of(&over(it.to - span, it.to)));
                let wait = least_wait(source, passed);
                // The first requests are no measure yet, unless they take long.
                let is_known = ended.is_some() || wait >= Duration::secs(1);
                is_known.then(|| ended.unwrap_or(0.0).max(wait.0 as f64))
            }
            _ => value,
        };
        points.extend(value.map(|value| (to, value)));
    }
    points
}

/// The point of a level for the samples of one column.
fn highest_level(source: &Source, group: &[Rc<Sample>]) -> (Time, f64) {
    let levels = group.iter().filter_map(|sample| source.level_after(sample));
    (group[group.len() - 1].to, levels.fold(0.0, f64::max))
}

/// The requests that got a response or timed out.
fn served_or_late(window: &Window) -> u32 {
    let counts = |reason: &str| {
        RESPONSES.contains(&reason) || reason.contains("timeout") || reason.contains("deadline")
    };
    window.successes + window.errors.iter().filter(|it| counts(it.0)).map(|it| it.1).sum::<u32>()
}

/// How long the oldest request in flight has waited at least after some samples: as long as if they ended in order.
fn least_wait(source: &Source, samples: &[Rc<Sample>]) -> Duration {
    let Some(last) = samples.last() else { return Duration::ZERO };
    let mut left = total(source, last, |it| it.gauges.in_flight);
    let began = samples.iter().rev().find(|sample| {
        left = left.saturating_sub(total(source, sample, |it| it.requests));
        left == 0
    });
    began.map_or(Duration::ZERO, |it| last.to.since(it.to))
}

/// The sum of a count over the parts of a source.
fn total(source: &Source, sample: &Sample, count: impl Fn(&Window) -> u32) -> u32 {
    source.parts.iter().filter_map(|part| sample.parts.get(*part)).map(count).sum()
}

/// The least window of a curve. Arrivals are random, so the curve of a low rate would be all noise in a long run.
fn smoothing(source: &Source, samples: &[Rc<Sample>], scale: &Scale) -> Duration {
    if source.quantity != Quantity::Rate {
        return Duration::ZERO;
    }
    let wanted = Pace::after(samples, &source.parts).time_for(ENOUGH_REQUESTS);
    // Whole seconds, so that it stays the same while the run grows.
    Duration::secs(wanted.0.min(scale.to.since(scale.from).0 / SMOOTHED_PARTS) / 1_000_000)
}

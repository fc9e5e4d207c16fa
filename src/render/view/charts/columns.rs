//! The values of a column of a chart, which stands for one or more intervals.
//!
//! What happens within a column must not disappear, however short it is. So a column has the highest and the lowest
//! value of each series, and a dip that stands out from its surroundings gets half of its width.

use std::ops::Range;

use super::series::SeriesData;
use kernel::time::Time;
use pattern::declare::{Chart, Form};

/// A value for each series of a chart.
pub type Values = Vec<Option<u64>>;

/// A dip is noise if the line is not flat, and more than [`NOISY`] columns within this distance on
/// each side dip as deep. Drawing all of those would fill the chart, and hide the dips that stand
/// out.
const NEARBY: usize = 8;
const NOISY: usize = 4;

/// The extremes of a column.
pub struct Extremes {
    /// The highest value of each series.
    pub high: Values,
    /// The lowest one.
    pub low: Values,
}

/// Combines intervals into columns. The data ends at `end`.
pub fn columns(
    chart: &Chart,
    tracks: &[SeriesData],
    (count, intervals_per_column): (usize, usize),
    end: Time,
) -> Vec<Extremes> {
    let complete = (end.0 / chart.bucket.0.max(1)) as usize;
    let column = |start: usize| {
        let intervals = start..(start + intervals_per_column).min(count);
        // An incomplete interval has a low count, which must not be drawn as a dip.
        let whole = start..intervals.end.min(complete).max(start + 1);
        match chart.form {
            Form::Bars => stacked(tracks, intervals, whole),
            Form::Lines | Form::Lanes => Extremes {
                high: tracks.iter().map(|it| highest(it, intervals.clone())).collect(),
                low: tracks.iter().map(|it| lowest(it, whole.clone())).collect(),
            },
        }
    };
    (0..count).step_by(intervals_per_column).map(column).collect()
}

fn highest(track: &SeriesData, intervals: Range<usize>) -> Option<u64> {
    intervals.filter_map(|it| track.value(it)).max()
}

fn lowest(track: &SeriesData, intervals: Range<usize>) -> Option<u64> {
    intervals.filter_map(|it| track.lowest(it)).min()
}

/// The parts of a stacked bar belong together, so they come from one interval: the highest or the lowest. A series
/// that only occurs in the other intervals is added, or one failure among many successes would be lost.
fn stacked(tracks: &[SeriesData], intervals: Range<usize>, whole: Range<usize>) -> Extremes {
    let at = |interval: usize, value: fn(&SeriesData, usize) -> Option<u64>| -> Values {
        tracks.iter().map(|track| value(track, interval)).collect()
    };
    let high = intervals.clone().map(|it| at(it, SeriesData::value)).max_by_key(|it| sum(it));
    let low = whole.map(|it| at(it, SeriesData::lowest)).min_by_key(|it| sum(it));
    let or_elsewhere = |(value, track): (Option<u64>, _)| {
        value.filter(|it| *it > 0).or_else(|| highest(track, intervals.clone()))
    };
    let high = high.into_iter().flatten().zip(tracks).map(or_elsewhere).collect();
    Extremes { high, low: low.unwrap_or_default() }
}

/// The height of a stacked bar.
pub fn sum(values: &[Option<u64>]) -> u64 {
    values.iter().flatten().sum()
}

/// The values for one half of a column, if a series dips there; the others keep their highest values.
pub fn dip(chart: &Chart, columns: &[Extremes], index: usize) -> Option<Values> {
    let own = &columns[index];
    let neighbours = [index.checked_sub(1), Some(index + 1)].map(|it| columns.get(it?));
    let nearby = &columns[index.saturating_sub(NEARBY)..columns.len().min(index + NEARBY + 1)];
    let dips = |of: &dyn Fn(&Values) -> Option<u64>| {
        let low = of(&own.low);
        // On a slope, a neighbour is lower or is drawn at this value.
        let is_above = |it: &Extremes| of(&it.high) > low && of(&it.low) >= low;
        let as_deep = nearby.iter().filter(|it| of(&it.low) <= low && of(&it.high) > low);
        let is_noise =
            || as_deep.count() > NOISY && nearby.iter().any(|it| of(&it.high) != of(&own.high));
        is_above(own)
            && !is_noise()
            && neighbours.into_iter().flatten().all(|it| of(&it.high).is_none() || is_above(it))
    };
    if chart.form == Form::Bars {
        return dips(&|values| Some(sum(values))).then(|| own.low.clone());
    }
    let value =
        |series| if dips(&|values| values[series]) { own.low[series] } else { own.high[series] };
    Some((0..own.high.len()).map(value).collect()).filter(|values| *values != own.high)
}

#[cfg(test)]
mod tests;

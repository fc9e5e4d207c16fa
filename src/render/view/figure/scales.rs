//! Adapts the scales of a figure to what its pattern cannot know: when the run ends, and with which other it is compared.
//! Compared charts get one scale, so that the higher curve is also the greater value.

use super::{chart, timeline};
use kernel::time::Time;
use pattern::figure::chart::{Chart, Series};
use pattern::figure::{Content, Figure};

/// An axis shrinks by at most this factor, because patterns choose the resolution of their charts for its declared length.
const ZOOM_MAX: u64 = 10;

/// Shortens the time axes that would reach far beyond the end of the run.
pub fn end_at(figure: &mut Figure, end: Time) {
    for panel in &mut figure.panels {
        let Content::Timeline(shown) = &mut panel.content else { continue };
        // An axis moves on when its last step is reached, so the run has to fit into the others.
        let needed = (end.0 / (timeline::STEPS - 1) + 1) * timeline::STEPS;
        shown.span.0 = needed.max(shown.span.0 / ZOOM_MAX).min(shown.span.0);
    }
}

/// The top of the scale that a chart needs for its visible values.
pub struct ChartTop {
    panel: usize,
    /// The label of its lane. The ids of nodes shift with the size of a cluster.
    lane: String,
    value: u32,
}

/// What the charts of a figure need at a time.
pub fn tops(figure: &Figure, now: Time) -> Vec<ChartTop> {
    let mut tops = Vec::new();
    for (index, panel) in figure.panels.iter().enumerate() {
        let Content::Timeline(timeline) = &panel.content else { continue };
        let (from, _) = timeline::window(timeline, &figure.outages, now);
        for lane in &timeline.lanes {
            let value = lane.chart.as_ref().map(|chart| needed(chart, from));
            tops.extend(value.map(|value| ChartTop {
                panel: index,
                lane: lane.label.clone(),
                value,
            }));
        }
    }
    tops
}

/// Gives each chart the highest top for its lane. One whose top has a label, such as `100%`, keeps its own.
pub fn raise(figure: &mut Figure, tops: &[ChartTop]) {
    for (index, panel) in figure.panels.iter_mut().enumerate() {
        let Content::Timeline(timeline) = &mut panel.content else { continue };
        for lane in &mut timeline.lanes {
            let Some(chart) = lane.chart.as_mut().filter(|chart| chart.top_label.is_none()) else {
                continue;
            };
            let same = tops.iter().filter(|top| top.panel == index && top.lane == lane.label);
            chart.top = same.map(|top| top.value).max().or(chart.top);
        }
    }
}

fn needed(chart: &Chart, from: Time) -> u32 {
    let peak = match &chart.series {
        Series::Curves(curves) => {
            let points = curves.iter().flat_map(|(_, curve)| &curve.points);
            let visible = points.filter(|(at, _)| *at >= from).map(|(_, value)| *value);
            visible.chain(curves.iter().filter_map(|(_, curve)| curve.last())).max()
        }
        Series::Arrivals(_, arrivals) => {
            let visible = arrivals.bins.iter().filter(|(at, _)| *at + arrivals.width > from);
            visible.map(|(_, counts)| counts.iter().sum()).max()
        }
    };
    chart.top.unwrap_or(chart::round_up(chart::highest(chart, peak.unwrap_or(0))))
}

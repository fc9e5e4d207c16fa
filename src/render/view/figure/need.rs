//! The room that each kind of figure needs. A list that grows during a run is taken to have its usual length, so the
//! start of a run tells what all of it needs.

use super::{SMALLEST, TITLE};
use crate::geometry::clamp;
use crate::stage::split::Need;
use pattern::figure::Content;

/// No figure insists on more height or wishes for more: a large cluster has more rows than any screen.
const HEIGHT_MAX: (f64, f64) = (380.0, 520.0);

/// The room for a panel with its title: the least in which it leaves out no row, and that in which it shows all details.
pub(crate) fn of(content: &Content) -> Need {
    // The heights of what is not a row, and those of a row.
    let rows = |count: usize, rest: (f64, f64), row: (f64, f64)| {
        (rest.0 + row.0 * count as f64, rest.1 + row.1 * count as f64)
    };
    let (widths, heights) = match content {
        Content::Grid(grid) => {
            let columns = if grid.is_sequence { 0 } else { grid.columns.len().min(12) };
            (
                (130.0 + 24.0 * columns as f64, 560.0),
                rows(grid.rows.len(), (32.0, 70.0), (17.0, 32.0)),
            )
        }
        Content::Timeline(timeline) => {
            let charts = timeline.lanes.iter().filter(|lane| lane.chart.is_some()).count();
            // So many lanes are those of a whole cluster, of which a timeline drops the quiet ones unless all have room for labels.
            let lane = if timeline.lanes.len() > 6 { 30.0 } else { 18.0 };
            ((290.0, 600.0), rows(timeline.lanes.len() + charts, (47.0, 47.0), (lane, 40.0)))
        }
        Content::Pools(pools) => ((0.0, 500.0), rows(pools.rows.len(), (18.0, 18.0), (19.0, 56.0))),
        Content::Ledger(ledger) => {
            let count = if ledger.is_of_nodes { ledger.rows.len() } else { 5 };
            ((0.0, 520.0), rows(count + ledger.totals.len(), (21.0, 21.0), (18.0, 30.0)))
        }
        Content::Offsets(offsets) => {
            ((330.0, 560.0), rows(offsets.rows.len(), (0.0, 0.0), (26.0, 66.0)))
        }
        Content::Steps(steps) => {
            let columns = f64::from(steps.columns.min(6));
            ((60.0 * columns, 120.0 * columns), rows(steps.rows.len(), (16.0, 40.0), (40.0, 80.0)))
        }
        Content::Tree(tree) => {
            ((0.0, 500.0), rows(tree.rows.len().max(5), (20.0, 36.0), (20.0, 36.0)))
        }
        Content::Waterfall(_) => ((320.0, 600.0), rows(8, (34.0, 51.0), (15.0, 24.0))),
        Content::Causality(causality) => {
            ((320.0, 600.0), rows(causality.lanes.len(), (16.0, 16.0), (36.0, 70.0)))
        }
        Content::Graph(_) => ((300.0, 560.0), (140.0, 280.0)),
        Content::Ring(_) => ((320.0, 520.0), (180.0, 340.0)),
        Content::Quorums(_) | Content::HashTrees(_) | Content::Histogram(_) | Content::Plot(_) => {
            ((0.0, 440.0), (0.0, 180.0))
        }
    };
    let least = (widths.0.max(SMALLEST.0), clamp(TITLE + heights.0, SMALLEST.1, HEIGHT_MAX.0));
    let wish = (widths.1.max(least.0), clamp(TITLE + heights.1, least.1, HEIGHT_MAX.1));
    Need { least, wish }
}

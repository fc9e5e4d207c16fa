//! The content of the tab Compare.

use crate::cached::Cached;
use crate::comparison::divergence::Divergence;
use crate::pane::Pane;
use compare::statistics::{RunStatistics, Statistic};
use scenario::Difference;
use std::rc::Rc;

/// What the panel shows.
#[derive(Clone, Debug, PartialEq)]
pub struct ComparisonTable {
    /// The names of the two panes.
    pub names: [String; 2],
    /// The settings in which they differ.
    pub settings: Vec<Difference>,
    /// The statistics of both runs.
    pub metrics: Vec<Statistic>,
    /// The first difference.
    pub divergence: Option<Divergence>,
}

/// Updates the statistics of a run up to the cursor. They start again if the run has changed or
/// went back.
pub fn count(cached: &mut Cached<u32, RunStatistics>, pane: &mut Pane) {
    let statistics = cached.get(pane.session.edition(), RunStatistics::default);
    if !statistics.is_behind(pane.session.frame().records) {
        *statistics = RunStatistics::default();
    }
    if !pane.session.has_discarded() {
        statistics.extend(pane.session.sim());
    }
}

/// The statistics of both runs, up to the cursor.
pub fn counted(sides: [(&mut Pane, &RunStatistics); 2]) -> Vec<Statistic> {
    let [left, right] = sides;
    let frames = [Rc::clone(left.0.session.frame()), Rc::clone(right.0.session.frame())];
    let has_discarded = left.0.session.has_discarded() || right.0.session.has_discarded();
    let one = (&*left.0.session.sim(), &*frames[0], left.1);
    let two = (&*right.0.session.sim(), &*frames[1], right.1);
    match has_discarded {
        true => compare::statistics::statistics_without_records([one, two].map(|it| (it.0, it.1))),
        false => compare::statistics::statistics([one, two]),
    }
}

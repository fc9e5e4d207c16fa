//! The lanes of a space-time diagram: which nodes have one, and where.
//!
//! If there is not enough space, the busiest nodes get lanes. Actions from outside have their own
//! lane, which is the first.

use std::ops::Range;

use super::{BOTTOM, Source, TOP};
use crate::geometry::clamp;
use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::record::{EventKind, Record};

/// A lane.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Lane {
    /// The node; `None` for actions from outside.
    pub node: Option<NodeId>,
    /// The y coordinate of its centre.
    pub y: f64,
    /// Its height.
    pub pitch: f64,
}

/// The minimum height of a lane, because of the names.
const LOWEST: f64 = 14.0;
/// The maximum height of a lane.
const HIGHEST: f64 = 46.0;

/// The index of a process: first the actions from outside, then the nodes.
pub(super) fn rank(node: Option<NodeId>) -> usize {
    node.map_or(0, |node| node.index() + 1)
}

/// The lanes that fit into a height, and the number of nodes without one.
pub(super) fn lanes(source: Source, range: Range<usize>, height: f64) -> (Vec<Lane>, usize) {
    let count = source.roles.len();
    let room = (height - TOP - BOTTOM).max(LOWEST * 2.0);
    let most = ((room / LOWEST) as usize).saturating_sub(1).max(1);
    let shown = if count <= most { (0..count).collect() } else { busiest(source, range, most) };
    let hidden = count - shown.len();
    let pitch = clamp(room / (shown.len() + 1) as f64, LOWEST, HIGHEST);
    let nodes = shown.into_iter().map(|index: usize| Some(NodeId(index as u16)));
    let lane = |(row, node)| Lane { node, y: TOP + (row as f64 + 0.5) * pitch, pitch };
    (std::iter::once(None).chain(nodes).enumerate().map(lane).collect(), hidden)
}

/// The busiest nodes and the wanted one, in order of their ids.
fn busiest(source: Source, range: Range<usize>, most: usize) -> Vec<usize> {
    let mut busy: Vec<(u64, usize)> = (0..source.roles.len()).map(|it| (0, it)).collect();
    for record in source.records.range(range) {
        let weight = weight(record);
        let ends =
            record.message().map_or([Some(record.node), None], |it| [Some(it.from), Some(it.to)]);
        for node in ends.into_iter().flatten() {
            if let Some(it) = busy.get_mut(node.index()) {
                it.0 += weight;
            }
        }
    }
    if let Some(it) = source.wanted.and_then(|node| busy.get_mut(node.index())) {
        it.0 = u64::from(u32::MAX);
    }
    by_key(&mut busy, |(weight, _)| u64::MAX - weight);
    busy.truncate(most);
    by_key(&mut busy, |(_, index)| *index as u64);
    busy.into_iter().map(|it| it.1).collect()
}

/// Rare events are more important than frequent ones.
fn weight(record: &Record) -> u64 {
    match record.what {
        EventKind::Crashed
        | EventKind::Paused
        | EventKind::Booted
        | EventKind::Resumed
        | EventKind::Violated(_) => 20,
        EventKind::Moved { .. }
        | EventKind::Wiped
        | EventKind::Clogged
        | EventKind::Unclogged
        | EventKind::Slowed(_) => 10,
        EventKind::Acted(_) | EventKind::Lost { .. } | EventKind::Noted(_) => 4,
        EventKind::Sent { .. }
        | EventKind::Delivered { .. }
        | EventKind::Expired { .. }
        | EventKind::Invoked(_)
        | EventKind::Completed(_) => 1,
        EventKind::Measured { .. } | EventKind::Opened(_) | EventKind::Closed(_) => 0,
    }
}

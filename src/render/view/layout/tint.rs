//! The ground behind the cracks of a partition: all that is not on the main side.
//!
//! A crack from edge to edge divides the stage in two, and a closed one has an inside. Such a part is tinted if no card
//! of the main side is in it. Where three sides meet, two cracks together reach from edge to edge.

use super::Layout;
use super::places::{bodies, span, stage};
use crate::geometry::{Point, Rect, inside, point, polyline};
use kernel::order::by_key;

/// Two points that are nearer than this are the same.
const SAME: f64 = 0.5;

/// The path of the tinted ground; empty if there is none.
pub(crate) fn path(layout: &Layout) -> String {
    outlines(layout).into_iter().map(|outline| polyline(&clockwise(outline)) + "Z").collect()
}

pub(super) fn outlines(layout: &Layout) -> Vec<Vec<Point>> {
    let bodies = bodies(layout);
    let (span, stage) = (span(layout, &bodies), stage(layout));
    let is_cut_off = |outline: &Vec<Point>| {
        let mut kept = bodies.iter().filter(|body| body.side == Some(layout.main_side));
        !kept.any(|body| inside(outline, body.area.centre()))
    };

    let cracks: Vec<&[Point]> = layout.faults.iter().map(|fault| &fault.points[..]).collect();
    let pairs = (0..cracks.len()).flat_map(|a| (0..a).map(move |b| (a, b)));
    let joined = pairs.filter_map(|(a, b)| join(cracks[a], cracks[b]));
    let lines = cracks.iter().map(|crack| crack.to_vec()).chain(joined);
    lines.flat_map(|line| parts(line, span, stage)).filter(is_cut_off).collect()
}

/// Two lines as one, if they have an end in common.
fn join(a: &[Point], b: &[Point]) -> Option<Vec<Point>> {
    let both_ways = |line: &[Point]| [line.to_vec(), line.iter().rev().copied().collect()];
    both_ways(a).into_iter().find_map(|head| {
        let meets = |tail: &Vec<Point>| tail[0].distance(head[head.len() - 1]) < SAME;
        Some([head.clone(), both_ways(b).into_iter().find(meets)?].concat())
    })
}

/// The outlines of the parts that a line encloses, by itself or with the edge of the stage.
fn parts(mut line: Vec<Point>, span: Rect, stage: Rect) -> Vec<Vec<Point>> {
    let (first, last) = (line[0], line[line.len() - 1]);
    if first.distance(last) < SAME {
        return vec![line];
    }
    let Some((start, end)) = at_edge(first, span, stage).zip(at_edge(last, span, stage)) else {
        return Vec::new();
    };
    line.insert(0, start);
    line.push(end);

    // From its end, the outline follows the edge back to its start, in either direction.
    let turn = |at: Point| (around(at, stage) - around(end, stage) + 4.0) % 4.0;
    let mut corners = stage.corners().to_vec();
    by_key(&mut corners, |corner| (turn(*corner) * 1e6) as u64);
    let (onward, back) =
        corners.split_at(corners.partition_point(|corner| turn(*corner) < turn(start)));
    let back: Vec<Point> = back.iter().rev().copied().collect();
    vec![[&line, onward].concat(), [line, back].concat()]
}

/// Cracks end at the edge of their span. This is the point beyond such an end, on the edge of the stage.
fn at_edge(end: Point, span: Rect, stage: Rect) -> Option<Point> {
    let edges = [
        (end.y - span.top, point(end.x, stage.top)),
        (span.right - end.x, point(stage.right, end.y)),
        (span.bottom - end.y, point(end.x, stage.bottom)),
        (end.x - span.left, point(stage.left, end.y)),
    ];
    edges.into_iter().find(|(distance, _)| *distance < SAME).map(|(_, at)| stage.clamp(at))
}

/// How far a point on the edge of the stage is from its upper left corner, clockwise. Each edge counts as one.
fn around(at: Point, stage: Rect) -> f64 {
    let across = (at.x - stage.left) / stage.width();
    let down = (at.y - stage.top) / stage.height();
    if at.y <= stage.top || at.x >= stage.right { across + down } else { 4.0 - across - down }
}

/// Overlapping outlines that turn in opposite directions would leave a hole.
fn clockwise(mut outline: Vec<Point>) -> Vec<Point> {
    if crate::geometry::sides(&outline).map(|(a, b)| a.cross(b)).sum::<f64>() < 0.0 {
        outline.reverse();
    }
    outline
}

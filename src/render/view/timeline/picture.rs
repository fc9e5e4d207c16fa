//! The timeline for documents: a lane for each node up to the cursor, network faults, and numbered moments.

use super::lane::{Bars, Periods};
use super::scale::Scale;
use super::{Timeline, link_faults};
use crate::charts::axis;
use crate::drawing::colours::Owners;
use crate::drawing::{Colour, Element, Font, Path, pill};
use crate::geometry::{Rect, point, polyline};
use kernel::ids::NodeId;
use kernel::time::Time;
use run::Sim;

/// The most lanes, and the height of one.
const LANES: (usize, f64) = (12, 18.0);
/// The height of the numbers above the lanes, and of the axis below.
const MARGINS: (f64, f64) = (26.0, 20.0);
/// The width of the names.
const NAMES: f64 = 120.0;

/// The nodes that get a lane: as many of each role as there is room for.
fn nodes(sim: &dyn Sim) -> Vec<NodeId> {
    let roles = sim.roles();
    let rank = |id: &NodeId| id.index() - roles.partition_point(|it| *it < roles[id.index()]);
    let first = |count: usize| sim.names().ids().filter(move |id| rank(id) < count);
    let count = (1..=LANES.0).rev().find(|count| first(*count).count() <= LANES.0);
    first(count.unwrap_or(1)).take(LANES.0).collect()
}

/// The height of the timeline of a run.
pub fn height(sim: &dyn Sim) -> f64 {
    MARGINS.0 + nodes(sim).len() as f64 * LANES.1 + MARGINS.1
}

/// Draws it. The moments are in order, and numbered from 1.
pub fn draw(sim: &dyn Sim, moments: &[(Time, Colour)], area: Rect) -> Vec<Element> {
    let (now, nodes) = (sim.now(), nodes(sim));
    let (left, top, bottom) = (area.left + NAMES, area.top + MARGINS.0, area.bottom - MARGINS.1);
    let scale = Scale { from: Time::ZERO, to: now.max(Time(1)), left, right: area.right - 12.0 };
    let mut timeline = Timeline::new(sim.roles().len());
    timeline.begin(sim.first_states());
    timeline.extend(sim.records());
    let mut drawn: Vec<Element> = Vec::new();
    for fault in link_faults(sim.actions()).iter().filter(|it| it.from <= now) {
        let (left, right) = (scale.x(fault.from), scale.x(fault.to.unwrap_or(now).min(now)));
        drawn.push(
            Path::rounded(Rect { left, top, right, bottom }, 0.0).tinted(Colour::Fault).into(),
        );
    }
    let owners = Owners::of(sim.figure().as_ref(), sim.info(), &sim.frame());
    let periods = Periods::of(&timeline, sim.info(), sim.roles(), &owners);
    let mut bars = Bars::default();
    for (row, id) in nodes.iter().enumerate() {
        let (y, font) = (top + (row as f64 + 0.5) * LANES.1, Font::SMALL);
        let name = font.shorten(sim.labels().of(*id), NAMES - 8.0);
        drawn.push(font.write(&name, point(area.left, y + 4.0), Colour::Quiet).into());
        bars.add_lane(&periods.of_node(*id, &scale, now), y, LANES.1);
    }
    drawn.extend(bars.into_elements());
    drawn.extend(axis::labels(&axis::times(&scale, 90.0), bottom, (area.left, area.right)));
    if nodes.len() < sim.roles().len() {
        let more = format!("+{} more", sim.roles().len() - nodes.len());
        drawn.push(Font::SMALL.write(&more, point(area.left, bottom + 15.0), Colour::Quiet).into());
    }
    // Numbers make room for the later ones, and lean towards their times.
    let mut free = area.right;
    for (index, (at, colour)) in moments.iter().enumerate().rev() {
        let (x, number) = (scale.x(*at), point(scale.x(*at).min(free - 12.0), area.top + 9.0));
        let line = polyline(&[number, point(x, top), point(x, bottom)]);
        drawn.push(Path::new(line).stroked(*colour, 1.0).dashed(Some("2 3")).into());
        drawn.extend(pill(&(index + 1).to_string(), number, *colour));
        free = number.x - 12.0;
    }
    drawn
}

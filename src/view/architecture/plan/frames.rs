//! The frames of the regions, with the names of each region and its zones in a header.

use pattern::architecture::{Architecture, Region};

use super::graph::{Graph, Section};
use super::labels::meets;
use super::place::Placement;
use super::{Frame, Route};
use crate::geometry::{Rect, clamp, point};

/// The distance from the top of a frame to its cards.
pub const HEADER: f64 = 38.0;
/// That from its other sides.
pub const PADDING: f64 = 16.0;
/// The least distance between two frames.
pub const BETWEEN: f64 = 10.0;
/// The width within the padding that a header should have at least.
pub const LEAST_WIDTH: f64 = 132.0;
/// The width of a character in the header.
const CHARACTER: f64 = 6.8;
/// The distance from a frame to its header, and between the parts of that.
const INSET: f64 = 10.0;
/// The width of a zone with one letter, including the gap to the next.
const LETTER: f64 = 19.0;

pub fn of(
    architecture: &Architecture,
    graph: &Graph,
    placement: &Placement,
    routes: &[Route],
) -> Vec<Frame> {
    let (layers, items) = (placement.layers, &placement.order.items);
    let is_inside = |layer: &usize| layers.sections[*layer] == Section::Inside;
    let inside = (0..layers.spans.len()).filter(is_inside).map(|it| layers.spans[it]);
    let inside = inside.reduce(|a, b| (a.0, b.1)).unwrap_or_default();
    let mut frames = Vec::new();
    for (band, &region) in graph.regions.iter().enumerate() {
        let members =
            (0..items.len()).filter(|it| items[*it].band == band && is_inside(&items[*it].layer));
        let cards = members.clone().filter(|it| placement.is_card(*it));
        let Some(mut area) = cards.map(|it| placement.area(it)).reduce(Rect::union) else {
            continue;
        };
        // Routes that pass its cards do so inside, and not on the outline.
        let (start, end) = placement.bands[band];
        let (along, _) = layers.turn(((area.left, area.right), (area.top, area.bottom)));
        for item in members {
            let (at, _) =
                layers.turn((placement.area(item).centre().x, placement.area(item).centre().y));
            if (along.0..along.1).contains(&at) {
                let at = placement.point(at, clamp(placement.across[item], start, end));
                area = area.union(Rect::spanned(at, at));
            }
        }
        let names = &architecture.regions[region];
        let (limits, _) = layers.turn((inside, (start, end)));
        let wanted = title_width(names) + zone_count(names) * LETTER + 3.0 * INSET - 2.0 * PADDING;
        let missing = (wanted.min(limits.1 - limits.0) - area.width()).max(0.0);
        let left = clamp(area.left - missing / 2.0, limits.0, limits.1 - area.width() - missing)
            .min(area.left);
        (area.left, area.right) = (left, left + area.width() + missing);
        let area = Rect { top: area.top - HEADER, ..area.grown(PADDING) };
        frames.push(header(region, names, area, routes));
    }
    frames
}

fn title_width(region: &Region) -> f64 {
    (("region ".len() + region.whole.name.len()) as f64 * CHARACTER).ceil()
}

fn zone_count(region: &Region) -> f64 {
    if region.zones.len() > 1 { region.zones.len() as f64 } else { 0.0 }
}

/// Puts the title to the left and the zones to the right, or as near to there as they are clear of routes.
fn header(region: usize, names: &Region, area: Rect, routes: &[Route]) -> Frame {
    let (count, room) = (zone_count(names), area.width() - 2.0 * INSET);
    let longest = names.zones.iter().map(|it| it.name.len()).max().unwrap_or(0);
    let named = (longest as f64 * CHARACTER).ceil() + 14.0;
    let letter = LETTER.min(room * 0.75 / count.max(1.0));
    let strip = |left: f64, width: f64| Rect {
        left,
        top: area.top + 6.0,
        right: left + width,
        bottom: area.top + 22.0,
    };
    let near: Vec<&Route> =
        routes.iter().filter(|it| meets(it, strip(area.left, area.width()).grown(3.0))).collect();
    // The first of some rectangles, and of their positions, that the fewest routes cross.
    let clear = |rects: &[(Rect, f64)]| {
        let moved = |&(rect, spare): &(Rect, f64)| {
            (0..=16).map(move |it| rect.moved(point((spare * f64::from(it) / 16.0).trunc(), 0.0)))
        };
        let crossings = |it: &Rect| near.iter().filter(|route| meets(route, it.grown(3.0))).count();
        rects.iter().flat_map(moved).min_by_key(crossings).unwrap_or_default()
    };
    let rest = room - count * letter;
    let title = |width: f64| (strip(area.left + INSET, width.min(rest)), (rest - width).max(0.0));
    let mut title = clear(&[title_width(names), title_width(names) - 6.0 * CHARACTER].map(title));
    let right = area.right - INSET;
    let zones = |pitch: f64| {
        (strip(right - count * pitch, count * pitch), title.right + count * pitch - right)
    };
    let all = match title.right + INSET + count * named <= right {
        _ if count == 0.0 => strip(right, 0.0),
        true => clear(&[zones(named), zones(letter)]),
        false => clear(&[zones(letter)]),
    };
    let pitch = all.width() / count.max(1.0);
    // The title also names a fault of the region, if there is room.
    title = clear(
        &[110.0, 0.0].map(|it| (Rect { right: all.left.min(title.right + it), ..title }, 0.0)),
    );
    let zone = |index: usize| strip(all.left + index as f64 * pitch + 3.0, pitch - 3.0);
    Frame { region, area, title, zones: (0..count as usize).map(zone).collect() }
}

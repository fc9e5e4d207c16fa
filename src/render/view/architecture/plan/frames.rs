//! The frames of the regions, with the names of each region and its zones in a header.

use pattern::architecture::Region;

use super::curve::meets;
use super::{Frame, Route};
use crate::drawing::Font;
use crate::geometry::{Rect, point};

/// The distance from the top of a frame to its cards.
pub const HEADER: f64 = 36.0;
/// That from its other sides.
pub const PADDING: f64 = 14.0;
/// The least distance between two frames.
pub const BETWEEN: f64 = 10.0;
/// The width of a character of a zone's name.
const CHARACTER: f64 = 6.8;
/// The distance from a frame to its header, and between the parts of that.
const INSET: f64 = 10.0;
/// The width of a zone with one letter, including the gap to the next.
const LETTER: f64 = 19.0;

/// The outline of a frame with this content.
pub fn around(content: Rect, least_width: f64) -> Rect {
    let padded = content.grown(PADDING);
    Rect { top: content.top - HEADER, right: padded.right.max(padded.left + least_width), ..padded }
}

/// The width of a frame whose header has just the name of its region and the letters of its zones.
pub fn least_width(region: &Region) -> f64 {
    title_width(&region.whole.name) + zone_count(region) * LETTER + 2.0 * INSET
}

fn title_width(title: &str) -> f64 {
    Font::bold(12.0).width(title).ceil()
}

fn zone_count(region: &Region) -> f64 {
    if region.zones.len() > 1 { region.zones.len() as f64 } else { 0.0 }
}

/// Puts the title to the left and the zones to the right, or as near to there as they are clear of routes.
pub fn with_header(region: usize, names: &Region, area: Rect, routes: &[Route]) -> Frame {
    let (count, room) = (zone_count(names), area.width() - 2.0 * INSET);
    let longest = names.zones.iter().map(|it| it.name.len()).max().unwrap_or(0);
    let named = (longest as f64 * CHARACTER).ceil() + 14.0;
    let strip = |left: f64, width: f64| Rect {
        left,
        top: area.top + 6.0,
        right: left + width,
        bottom: area.top + 22.0,
    };
    let near: Vec<&Route> = routes
        .iter()
        .filter(|it| meets(&it.points, strip(area.left, area.width()).grown(3.0)))
        .collect();
    // The first of some rectangles, and of their positions, that the fewest routes cross.
    let clear = |rects: &[(Rect, f64)]| {
        let moved = |&(rect, spare): &(Rect, f64)| {
            (0..=16).map(move |it| rect.moved(point((spare * f64::from(it) / 16.0).trunc(), 0.0)))
        };
        let crossings =
            |it: &Rect| near.iter().filter(|route| meets(&route.points, it.grown(3.0))).count();
        rects.iter().flat_map(moved).min_by_key(crossings).unwrap_or_default()
    };
    let rest = room - count * LETTER;
    let title = |width: f64| (strip(area.left + INSET, width.min(rest)), (rest - width).max(0.0));
    let name = &names.whole.name;
    let mut title = clear(&[title_width(&format!("region {name}")), title_width(name)].map(title));
    let right = area.right - INSET;
    let zones = |pitch: f64| {
        (strip(right - count * pitch, count * pitch), title.right + count * pitch - right)
    };
    let all = match title.right + INSET + count * named <= right {
        _ if count == 0.0 => strip(right, 0.0),
        true => clear(&[zones(named), zones(LETTER)]),
        false => clear(&[zones(LETTER)]),
    };
    let pitch = all.width() / count.max(1.0);
    // The title also names a fault of the region, if there is room.
    title = clear(
        &[110.0, 0.0].map(|it| (Rect { right: all.left.min(title.right + it), ..title }, 0.0)),
    );
    let zone = |index: usize| strip(all.left + index as f64 * pitch + 3.0, pitch - 3.0);
    Frame { region, area, title, zones: (0..count as usize).map(zone).collect() }
}

//! Draws keys on a hash ring or in a row for each owner, and bars beside or below them.

use std::f64::consts::{FRAC_PI_2, TAU};

use super::canvas::{Canvas, colour, ink, line, paint, shortest};
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Point, Rect, clamp, point, polar};
use crate::shape::Anchor;
use kernel::order::by_key;
use pattern::figure::ring::{Bar, Key, Owner, Ring};
use pattern::figure::{Fill, Hue};

/// The height of the result.
const RESULT: f64 = 17.0;
/// The height of a heading of bars.
const HEADING: f64 = 17.0;

pub(super) fn draw(ring: &Ring, canvas: &mut Canvas) -> f64 {
    let whole = Rect { left: 0.0, top: 0.0, right: canvas.width, bottom: canvas.height - RESULT };
    let mut main = whole;
    if whole.width() > 1.2 * whole.height() {
        main.right -= clamp(whole.width() * 0.32, 112.0, 170.0) + 12.0;
        let mut area = Rect { left: main.right + 12.0, ..whole };
        for (index, group) in ring.bars.iter().enumerate() {
            area.top = bars(index, group, area, canvas) + 8.0;
        }
    } else {
        main.bottom -= 120.0;
        let width = (whole.width() - 24.0) / 2.0;
        for (index, group) in ring.bars.iter().take(2).enumerate() {
            let left = index as f64 * (width + 24.0);
            let area = Rect { left, top: main.bottom + 6.0, right: left + width, ..whole };
            bars(index, group, area, canvas);
        }
    }
    if ring.points.is_empty() {
        rows(ring, main, canvas);
    } else {
        circle(ring, main, canvas);
    }
    canvas.result(ring.result.as_ref(), whole.bottom + RESULT / 2.0 + 1.0);
    canvas.height
}

/// A group of bars, if it has room. Returns where it ends.
fn bars(
    index: usize,
    (heading, bars): &(String, Vec<Bar>),
    area: Rect,
    canvas: &mut Canvas,
) -> f64 {
    let font = Font::LABEL;
    let percent = |it: &Bar| format!("{} {} %", canvas.words(&it.label), it.percent);
    let list: Vec<String> = bars.iter().map(percent).collect();
    let description = format!("{}: {}", canvas.words(heading), list.join(", "));
    let height = ((area.height() - HEADING) / bars.len().max(1) as f64).min(32.0);
    let mut elements: Vec<Element> = Vec::new();
    if height < font.size {
        canvas.add(format!("bars {index}"), None, &description, elements);
        return area.top - 8.0;
    }
    let text = canvas.fit_or_cut(font, heading, area.width());
    elements.push(font.write(&text, point(area.left, area.top + 10.0), Colour::Quiet).into());
    let labels: Vec<&str> = bars.iter().map(|it| &*it.label).collect();
    let (number, column) = (font.width("100 %") + 4.0, canvas.column(font, &labels, 0.12));
    // Long labels are above their bars.
    let is_stacked =
        height >= 26.0 && labels.iter().any(|it| font.width(&canvas.words(it)) > column);
    let height = if is_stacked { height } else { height.min(18.0) };
    for (row, bar) in bars.iter().enumerate() {
        let y = area.top + HEADING + row as f64 * height + 5.0;
        let (room, track) = match is_stacked {
            true => (area.width() - number, Rect { top: y + 8.0, bottom: y + 16.0, ..area }),
            false => {
                let (left, right) = (area.left + column + 5.0, area.right - number);
                (column, Rect { left, top: y - 4.0, right, bottom: y + 4.0 })
            }
        };
        let share = f64::from(bar.percent.min(100)) / 100.0;
        let full = Rect { right: track.left + track.width() * share, ..track };
        let label = canvas.fit_or_cut(font, &bar.label, room + 0.1);
        let value =
            font.write(&format!("{} %", bar.percent), point(area.right, y + 4.0), Colour::Ink);
        elements.extend([
            font.write(&label, point(area.left, y + 4.0), Colour::Ink).into(),
            value.anchored(Anchor::End).into(),
            Path::rounded(track, 3.0).filled(Colour::Track).into(),
            Path::rounded(full, 3.0).filled(colour(bar.hue)).into(),
        ]);
    }
    canvas.add(format!("bars {index}"), None, &description, elements);
    area.top + HEADING + height * bars.len() as f64
}

/// What matters most is left out last.
fn urgency(key: &Key) -> u64 {
    u64::from(key.chip.hue != Hue::Violation) + u64::from(key.chip.fill == Fill::Light)
}

/// An owner and its keys in words.
fn describe(ring: &Ring, index: usize, canvas: &Canvas) -> String {
    let Owner { node, label, .. } = &ring.owners[index];
    let keys = ring.keys.iter().filter(|it| it.owner == index);
    let keys: Vec<String> = keys.map(|it| canvas.words(&it.chip.text)).collect();
    let keys = if keys.is_empty() { "no keys".into() } else { keys.join(", ") };
    let trouble = canvas.trouble(*node).map_or(String::new(), |it| format!("; {it}"));
    format!("{label}: {keys}{trouble}")
}

/// A key as a disc, with its name if that fits.
fn key(ring: &Ring, index: usize, (at, radius): (Point, f64), canvas: &mut Canvas) {
    let Key { owner, chip, .. } = &ring.keys[index];
    let own = shortest(&chip.text);
    let copies = ring.keys[..index].iter().filter(|key| shortest(&key.chip.text) == own).count();
    let font = Font::mono(clamp(radius * 1.2, 12.0, 15.0).floor());
    let area = Rect::around(point(0.0, 0.0), 0.0, 0.0);
    let mut elements = vec![paint(Path::circle(area.centre(), radius), chip).into()];
    if radius >= 6.0 && font.width(own) <= 2.0 * radius {
        elements.push(font.centre(own, area, ink(chip)).into());
    }
    let node = ring.owners.get(*owner).map(|it| it.node);
    canvas.add(format!("key {own} {copies}"), node, "", elements).at = at;
}

fn rows(ring: &Ring, area: Rect, canvas: &mut Canvas) {
    let height = (area.height() / ring.owners.len().max(1) as f64).min(64.0);
    let labels: Vec<&str> = ring.owners.iter().map(|it| &*it.label).collect();
    let least = if height >= 28.0 { 40.0 } else { 0.0 };
    let left = canvas.column(canvas.font(), &labels, 0.15).max(least) + 6.0;
    let longest =
        (0..ring.owners.len()).map(|row| ring.keys.iter().filter(|it| it.owner == row).count());
    let width = area.right - left - 6.0;
    let pitch =
        clamp(width / longest.fold(9, usize::max) as f64, 15.0, (height - 4.0).max(15.0)).min(36.0);
    for (row, owner) in ring.owners.iter().enumerate() {
        let y = area.top + (row as f64 + 0.5) * height;
        let half = (height / 2.0 - 1.0).min(pitch / 2.0 + 7.0);
        let tray = Rect { left, top: y - half, right: area.right, bottom: y + half };
        let trouble = canvas.trouble(owner.node).map(|it| (it, Colour::Fault));
        let mut elements =
            canvas.row_label(&owner.label, trouble, Rect { left: 0.0, right: left - 4.0, ..tray });
        elements.push(
            Path::rounded(tray, 8.0).filled(Colour::Region).stroked(Colour::Line, 1.0).into(),
        );
        let mut keys: Vec<usize> =
            (0..ring.keys.len()).filter(|it| ring.keys[*it].owner == row).collect();
        if keys.len() as f64 * pitch > width + 0.1 {
            let (all, shown) = (keys.len(), ((width - 24.0) / pitch) as usize);
            by_key(&mut keys, |it| urgency(&ring.keys[*it]));
            keys.truncate(shown);
            let more = format!("+{}", all - shown);
            let more = Font::LABEL.write(&more, point(area.right - 3.0, y + 4.0), Colour::Quiet);
            elements.push(more.anchored(Anchor::End).into());
        }
        canvas.add(
            format!("owner {row}"),
            Some(owner.node),
            &describe(ring, row, canvas),
            elements,
        );
        for (place, index) in keys.into_iter().enumerate() {
            let at = point(left + 3.0 + (place as f64 + 0.5) * pitch, y);
            key(ring, index, (at, (pitch * 0.45).min(half)), canvas);
        }
    }
}

fn circle(ring: &Ring, area: Rect, canvas: &mut Canvas) {
    let (centre, outer) = (area.centre(), area.width().min(area.height()) / 2.0);
    let (badge, disc) = if outer >= 100.0 { (12.0, 8.5) } else { (10.0, 3.0) };
    let radius = outer - badge - 1.0;
    let on = |at: f64, radius| centre + polar(at / 2f64.powi(32) * TAU - FRAC_PI_2) * radius;
    let mut arcs: Vec<Vec<Element>> = vec![Vec::new(); ring.owners.len()];
    let mut from = ring.points.last().map_or(0.0, |it| f64::from(it.at) - 2f64.powi(32));
    for end in &ring.points {
        let (to, width) =
            (f64::from(end.at), if end.has_moved { badge + 2.0 } else { badge / 2.0 - 1.0 });
        let steps = ((to - from) / 2f64.powi(26)) as u32 + 1;
        let corner = |step| on(from + (to - from) * f64::from(step) / f64::from(steps), radius);
        if let Some((owner, arcs)) = ring.owners.get(end.owner).zip(arcs.get_mut(end.owner)) {
            arcs.push(
                line(&(0..=steps).map(corner).collect::<Vec<_>>(), colour(owner.hue), width).into(),
            );
        }
        from = to;
    }
    for (index, (owner, arcs)) in ring.owners.iter().zip(arcs).enumerate() {
        canvas.add(
            format!("owner {index}"),
            Some(owner.node),
            &describe(ring, index, canvas),
            arcs,
        );
    }
    // Virtual nodes that have room are named: first one of each owner. A small ring names no more than these.
    let mut named: Vec<(Point, usize)> = Vec::new();
    for is_first in [true, false] {
        for end in ring.points.iter().filter(|it| !it.is_gone) {
            let at = on(end.at.into(), radius);
            let is_due =
                if is_first { named.iter().all(|it| it.1 != end.owner) } else { disc > 3.0 };
            let gap = if is_first { 2.2 } else { 4.0 } * badge;
            if is_due && named.iter().all(|it| it.0.distance(at) > gap) {
                named.push((at, end.owner));
            }
        }
    }
    for (index, (at, owner)) in named.into_iter().enumerate() {
        let Some(Owner { node, label, hue }) = ring.owners.get(owner) else { continue };
        let (font, is_up) = (Font::bold(12.0), canvas.trouble(*node).is_none());
        let (edge, ink) =
            if is_up { (colour(*hue), Colour::Ink) } else { (Colour::Fault, Colour::Fault) };
        let shape = Path::circle(at, badge).filled(Colour::Card).stroked(edge, 2.0);
        let text = canvas.fit(font, label, 2.0 * badge).unwrap_or_default();
        let text = font.centre(&text, Rect::around(at, 0.0, 0.0), ink);
        let elements = vec![shape.dashed((!is_up).then_some("3 2")).into(), text.into()];
        canvas.add(format!("point {index}"), Some(*node), "", elements);
    }
    // A key is at its angle, as near to the ring as the others allow.
    let mut order: Vec<usize> = (0..ring.keys.len()).collect();
    by_key(&mut order, |it| u64::from(ring.keys[*it].chip.hue != Hue::Violation));
    let mut placed: Vec<Point> = Vec::new();
    for index in order {
        let pitch = 2.0 * disc + 1.5;
        let depths = (0..7).map(|depth| radius - badge - disc - 2.0 - f64::from(depth) * pitch);
        let mut places = depths.filter(|it| *it > 0.0).map(|it| on(ring.keys[index].at.into(), it));
        if let Some(at) = places.find(|at| placed.iter().all(|it| it.distance(*at) >= pitch - 0.5))
        {
            placed.push(at);
            key(ring, index, (at, disc), canvas);
        }
    }
}

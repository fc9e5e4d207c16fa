//! Draws widgets: logs, queues, buckets, pools and tables, with one file
//! for each.
//!
//! A widget that does not fit shows its most important part, and how much is hidden. No text leaves
//! its area or overlaps another one.

mod bucket;
pub mod contents;
mod log;
mod pool;
mod queue;
mod table;

use super::drawing::{Element, Path, colours};
use super::geometry::Rect;
use super::layout::formation::Measures;
use super::shape::{Anchor, Ink, frame, line, settled, width};
use pattern::declare::Tone;
use pattern::widget::{Cell, Widget};

/// Elements that belong together, with a tooltip.
#[derive(Clone, Debug, PartialEq)]
pub struct Piece {
    /// Its class on the page.
    pub class: &'static str,
    /// The tooltip.
    pub title: String,
    /// What is drawn.
    pub elements: Vec<Element>,
}

/// The minimum height of a widget, in font sizes.
const LEAST: f64 = 1.6;
/// The maximum height of a line, in font sizes.
const LINE: f64 = 1.3;
/// The space between two widgets.
const GAP: f64 = 2.0;

/// Draws widgets below each other, within their node's area.
pub fn pieces(widgets: &[Widget], room: Rect, measures: Measures) -> Vec<Piece> {
    let mut pieces = Vec::new();
    let mut top = room.top;
    for (widget, height) in widgets.iter().zip(heights(widgets, room.height(), measures)) {
        let area = Rect { top, bottom: top + height, ..room };
        draw(widget, area, measures, &mut pieces);
        top += height + GAP;
    }
    pieces
}

/// Describes a widget for screen readers.
pub fn words(widget: &Widget) -> String {
    match widget {
        Widget::Log(it) => log::words(it),
        Widget::Queue(it) => queue::words(it),
        Widget::Bucket(it) => bucket::words(it),
        Widget::Pool(it) => pool::words(it),
        Widget::Table(it) => table::words(it),
    }
}

fn draw(widget: &Widget, room: Rect, measures: Measures, out: &mut Vec<Piece>) {
    let (pitch, size) = (measures.cell().0, measures.letters());
    match widget {
        Widget::Log(it) => log::draw(it, room, (pitch, size), out),
        Widget::Queue(it) => queue::draw(it, room, (pitch, size), out),
        Widget::Bucket(it) => bucket::draw(it, room, size, out),
        Widget::Pool(it) => pool::draw(it, room, size, out),
        Widget::Table(it) => table::draw(it, room, size, out),
    }
}

/// The height of each widget. Widgets with one line are as high as a cell; the others share the
/// rest according to their content. Widgets that would be too low to read are omitted, the last one
/// first.
fn heights(widgets: &[Widget], room: f64, measures: Measures) -> Vec<f64> {
    let (cell, size) = (measures.cell().1, measures.letters());
    let least = LEAST * size;
    let fits = ((room + GAP) / (least + GAP)) as usize;
    let shown = &widgets[..widgets.len().min(fits)];
    let free = room - GAP * shown.len().saturating_sub(1) as f64;
    let flat = shown.iter().filter(|it| lines(it).is_none()).count();
    let low = match shown.len() - flat {
        0 => cell.min(free / flat.max(1) as f64),
        high => cell.min((free - high as f64 * least) / flat.max(1) as f64).max(least),
    };
    let rest = free - flat as f64 * low;
    let wanted: f64 = shown.iter().filter_map(lines).sum();
    let high = |lines: f64| (rest * lines / wanted).min((lines * LINE * size).max(least));
    shown.iter().map(|it| lines(it).map_or(low, high)).collect()
}

/// The number of lines of a widget; `None` if it always has one.
fn lines(widget: &Widget) -> Option<f64> {
    match widget {
        Widget::Log(_) | Widget::Queue(_) | Widget::Bucket(_) | Widget::Pool(_) => None,
        Widget::Table(it) => Some(it.rows.len() as f64 + 1.0),
    }
}

/// Draws as many cells as fit from left to right. `hidden` is the number of further cells. If some
/// are omitted, the last place shows how many.
fn row(cells: &[Cell], hidden: u32, room: Rect, (pitch, size): (f64, f64), out: &mut Vec<Piece>) {
    let longest = cells.iter().map(|it| it.text.chars().count().min(4)).max().unwrap_or(0);
    let least = longest as f64 * size * 0.62 + 6.0;
    let slots = ((room.width() / pitch.max(least) + 1e-6) as usize).max(1);
    let all = cells.len() as u32 + hidden;
    let pitch = room.width() / slots as f64;
    let text = |shown: usize| format!("+{}", all - shown as u32);
    // The number of hidden cells may need several places.
    let fits = |shown: &usize| {
        let taken = width(&text(*shown), size, Ink::Value) + 4.0;
        *shown as f64 * pitch + taken <= room.width()
    };
    let shown = match all as usize <= slots {
        true => cells.len(),
        false => (0..slots.min(cells.len() + 1)).rev().find(fits).unwrap_or(0),
    };
    let slot = |at: usize| {
        let left = room.left + at as f64 * pitch;
        Rect { left: left + 1.0, right: left + pitch - 1.0, ..room }
    };
    for (at, cell) in cells[..shown].iter().enumerate() {
        let area = slot(at);
        let elements = boxed(&cell.text, area, size, settled(area, 3.0, cell.tone));
        out.push(Piece { class: "box-cell", title: cell.full.clone(), elements });
    }
    let rest = all - shown as u32;
    if rest > 0 {
        let area = Rect { right: room.right - 1.0, ..slot(shown) };
        let text = centred_text(&text(shown), area, size, Ink::Value);
        out.push(Piece {
            class: "more",
            title: format!("{rest} more"),
            elements: text.into_iter().collect(),
        });
    }
}

/// A bar that is filled to a share, with a text in it.
fn gauge(
    name: &str,
    text: &str,
    (share, tone): (f64, Tone),
    room: Rect,
    size: f64,
) -> Vec<Element> {
    let bar = Rect { left: room.left + 1.0, right: room.right - 1.0, ..room };
    let mut elements = vec![frame(bar, 3.0)];
    if share > 0.0 {
        // It has no outline, which would cross the text.
        let level = Rect { right: bar.left + share.min(1.0) * bar.width(), ..bar };
        elements.push(Path::rounded(level, 3.0).tinted(colours::tone(tone)).into());
    }

    let ink = match tone {
        Tone::Bad => Ink::Wrong,
        Tone::Quiet if share == 0.0 => Ink::Label,
        _ => Ink::Value,
    };
    // The name is left out first, and then all but the level: the bar shows the share anyway.
    let named = format!("{name} {text}");
    let fitting =
        [&named, text].into_iter().find(|text| width(text, size, ink) <= bar.width() - 2.0);
    let text = fitting.or(text.split(' ').next()).unwrap_or_default();
    elements.extend(centred_text(text, bar, size, ink));
    elements
}

/// A box and the text in its middle.
fn boxed(text: &str, area: Rect, size: f64, plate: Element) -> Vec<Element> {
    [plate].into_iter().chain(centred_text(text, area, size, Ink::Value)).collect()
}

/// A text centred in a box, if the box is high enough.
fn centred_text(text: &str, area: Rect, size: f64, ink: Ink) -> Option<Element> {
    if area.height() < size {
        return None;
    }
    let foot = area.centre().y + 0.36 * size;
    line(text, (area.left + 1.0, area.right - 1.0), foot, Anchor::Middle, size, ink)
}

#[cfg(test)]
mod tests;

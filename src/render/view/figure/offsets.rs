//! Draws partitions and offsets: rows of messages, with a marker for each reader.

use std::ops::Range;

use super::canvas::{Canvas, colour, each_form, ink, keep, line, more, paint};
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Rect, clamp, point, polyline};
use crate::shape::Anchor;
use pattern::figure::Hue;
use pattern::figure::offsets::{CELLS_MAX, Cell, Offsets, Row};

/// The least height of a row.
const ROW_MIN: f64 = 22.0;
/// From this height on, the name and the status of a row are above its cells.
const ROW_TALL: f64 = 66.0;
/// The largest height of a row.
const ROW_MAX: f64 = 130.0;
/// The height of the labels of markers.
const MARKERS: f64 = 18.0;
/// The space between two cells.
const GAP: f64 = 4.0;

/// The areas of the parts of a row.
struct Parts {
    label: Rect,
    status: Rect,
    cells: Rect,
    /// Where the labels of markers are, if there is room for them.
    markers: Option<Rect>,
}

pub(super) fn draw(offsets: &Offsets, canvas: &mut Canvas) -> f64 {
    let all = offsets.rows.len();
    let fits = all as f64 * ROW_MIN <= canvas.height;
    let room = canvas.height - if fits { 0.0 } else { 14.0 };
    let shown = chosen(&offsets.rows, (room / ROW_MIN) as usize);
    let height = (room / shown.len().max(1) as f64).min(ROW_MAX);
    let labels: Vec<&str> = offsets.rows.iter().map(|it| it.label.as_str()).collect();
    let gutter = canvas
        .column(Font::LABEL, &labels, if canvas.width < 400.0 { 0.26 } else { 0.2 })
        .max(44.0)
        + 6.0;
    let has_markers = |index: &usize| !offsets.rows[*index].cursors.is_empty();
    let marked = shown.iter().filter(|it| has_markers(it)).count();
    let shared = MARKERS * marked as f64 / shown.len().max(1) as f64;
    let (mut top, right) = (0.0, canvas.width - 1.0);
    for index in &shown {
        // A tall row with markers takes their room from all rows.
        let own = if has_markers(index) { MARKERS } else { 0.0 };
        let extra = if height >= ROW_TALL { own - shared } else { 0.0 };
        let whole = Rect { left: 0.0, top, right, bottom: top + height + extra };
        let parts = if height >= ROW_TALL {
            let (label, below) = (Rect { bottom: top + 18.0, ..whole }, top + 21.0);
            let bottom = below + (height - 29.0 - shared).min(60.0);
            let cells = Rect { left: 1.0, top: below, right, bottom };
            let markers = Some(Rect { top: bottom, ..whole });
            let middle = right * 0.48;
            let status = Rect { left: middle + 6.0, ..label };
            Parts { label: Rect { right: middle, ..label }, status, cells, markers }
        } else {
            let spare = clamp(height * 0.25, 6.0, 14.0);
            let band = Rect { bottom: whole.bottom - spare, ..whole };
            let cells = Rect { left: gutter, right: (right * 0.7).max(right - 100.0), ..band };
            let status = Rect { left: cells.right + 4.0, ..band };
            Parts { label: Rect { right: gutter - 5.0, ..band }, status, cells, markers: None }
        };
        draw_heading(*index, &offsets.rows[*index], &parts, canvas);
        draw_cells(*index, &offsets.rows[*index], offsets.sample, &parts, canvas);
        top = whole.bottom;
    }
    if shown.len() < all {
        let text = more(all - shown.len());
        let more = Font::LABEL.write(&text, point(0.0, top + 10.0), Colour::Quiet);
        canvas.add("more".into(), None, &text, vec![more.into()]);
        top += 14.0;
    }
    top
}

/// The indexes of at most so many rows: those with a violation, then those with messages.
fn chosen(rows: &[Row], most: usize) -> Vec<usize> {
    let rank = |row: &Row| match row.violation() {
        None if row.status.hue != Hue::Violation => 1 + u64::from(row.cells.is_empty()),
        _ => 0,
    };
    keep(0..rows.len(), most, &|it| rank(&rows[it]))
}

/// The offsets of at most so many cells: the latest, unless a violation or a reader is further back.
fn window(row: &Row, most: u32) -> Range<u32> {
    let end = row.first + row.cells.len() as u32;
    let reader = row.cursors.iter().map(|it| it.offset.saturating_sub(u32::from(most > 2))).min();
    let focus = row.violation().map(|it| it.0).or(reader).unwrap_or(end);
    let start = focus.min(end.saturating_sub(most)).max(row.first);
    start..end.min(start + most)
}

fn draw_heading(index: usize, row: &Row, parts: &Parts, canvas: &mut Canvas) {
    let is_tall = parts.markers.is_some();
    let font = if is_tall { canvas.font() } else { Font::LABEL };
    let strong = Font { is_bold: is_tall, ..font };
    let (trouble, room) = (canvas.trouble(row.node), parts.label.width());
    let troubled = trouble.and_then(|trouble| {
        canvas.fit(strong, &each_form(&row.label, |form| format!("{form}: {trouble}")), room)
    });
    let label = troubled.unwrap_or_else(|| canvas.fit_or_cut(strong, &row.label, room));
    let baseline = |x: f64| point(x, parts.label.centre().y + 0.36 * font.size);
    let tone = trouble.map_or(Colour::Ink, |_| Colour::Fault);
    let mut elements = vec![strong.write(&label, baseline(0.0), tone).into()];
    let fonts = [Font { is_bold: row.status.hue == Hue::Violation, ..font }, Font::LABEL];
    let fit = |font| Some((font, canvas.fit(font, &row.status.text, parts.status.width())?));
    if let Some((font, text)) = fonts.into_iter().find_map(fit).filter(|it| !it.1.is_empty()) {
        let status = font.write(&text, baseline(parts.status.right), colour(row.status.hue));
        elements.push(status.anchored(Anchor::End).into());
    }
    let facts = [Some(row.status.text.as_str()), trouble, (row.end == 0).then_some("empty")];
    let description = canvas.listed(&row.label, facts.into_iter().flatten());
    canvas.add(format!("row {index}"), Some(row.node), &description, elements);
}

fn draw_cells(index: usize, row: &Row, sample: &str, parts: &Parts, canvas: &mut Canvas) {
    let area = parts.cells;
    let (full, short) = sample.split_once('|').unwrap_or((sample, sample));
    let (font, sample) = match parts.markers {
        Some(_) if area.height() >= 34.0 => (canvas.font(), full),
        _ => (Font::LABEL, short),
    };
    let width = (font.width(sample) + 12.0).min((area.width() + GAP) / 2.0 - GAP);
    let count = |room: f64| (((room + GAP) / (width + GAP) + 0.01) as u32).clamp(1, CELLS_MAX);
    let counter = Font::LABEL.width(&format!("+{}", row.end)) + GAP;
    let mut shown = window(row, count(area.width()));
    // Each end at which cells are hidden needs room for their number.
    for ends in 1..=2 {
        if u8::from(shown.start > 0) + u8::from(shown.end < row.end) >= ends {
            shown = window(row, count(area.width() - f64::from(ends) * counter));
        }
    }
    let left = area.left + if shown.start > 0 { counter } else { 0.0 };
    let x = |offset: u32| left + f64::from(offset - shown.start) * (width + GAP);

    let mut rest: Vec<Element> = Vec::new();
    if shown.end == row.end {
        let free = (shown.end..shown.start + CELLS_MAX).map(|it| Rect {
            left: x(it),
            right: x(it) + width,
            ..area
        });
        for slot in free.filter(|it| it.right <= area.right + 1.0) {
            rest.push(Path::rounded(slot, 4.0).filled(Colour::Region).into());
        }
    }
    for (hidden, left) in [(shown.start, area.left), (row.end - shown.end, x(shown.end))] {
        let place = Rect { left, right: left + counter - GAP, ..area };
        if hidden > 0 && place.right <= area.right + 1.0 {
            rest.push(Font::LABEL.centre(&format!("+{hidden}"), place, Colour::Quiet).into());
        }
    }
    canvas.add(format!("rest {index}"), Some(row.node), "", rest);
    for offset in shown.clone() {
        let cell = &row.cells[(offset - row.first) as usize];
        let place = Rect { left: 0.0, top: 0.0, right: width, bottom: area.height() };
        let elements = cell_elements(cell, font, place, canvas);
        let description = canvas.listed(&cell.chip.text, [cell.note.as_str()]);
        let key = format!("cell {index} {offset}");
        canvas.add(key, Some(row.node), &description, elements).at = point(x(offset), area.top);
    }
    for (nth, cursor) in row.cursors.iter().enumerate() {
        let offset = cursor.offset.max(shown.start).min(shown.end);
        let tip = point((x(offset) - GAP / 2.0).max(5.0), area.bottom);
        let size = if parts.markers.is_some() { 8.0 } else { 5.0 };
        let corners = [point(0.0, 0.0), point(0.6 * size, size), point(-0.6 * size, size)];
        let mut elements = vec![Path::new(polyline(&corners) + "Z").filled(Colour::Ink).into()];
        if offset == cursor.offset && offset > 0 {
            let rule = [point(0.0, 0.0), point(0.0, -area.height())];
            elements.push(line(&rule, Colour::Ink, 1.5).into());
        }
        let centres = |width: f64| {
            [0.0, width + 8.0, -width - 8.0].map(|shift| tip + point(shift, 16.0)).to_vec()
        };
        let style = (Font::LABEL, Colour::Quiet);
        let label = parts.markers.and_then(|it| canvas.place(style, &cursor.label, it, &centres));
        elements.extend(label.map(|mut it| {
            it.at = it.at - tip;
            it.into()
        }));
        let key = format!("cursor {index} {nth}");
        canvas.add(key, Some(cursor.node), &cursor.label, elements).at = tip;
    }
}

fn cell_elements(cell: &Cell, font: Font, area: Rect, canvas: &Canvas) -> Vec<Element> {
    let (chip, room) = (&cell.chip, area.width() - 4.0);
    let note = canvas.fit(Font::LABEL, &cell.note, room);
    let Some(note) = note.filter(|it| !it.is_empty() && area.height() >= 27.0) else {
        return canvas.chip(chip, font, area);
    };
    let apart = point(0.0, (area.height() / 4.0 - 1.0).min(8.5));
    let name = canvas.fit(font, &chip.text, room).unwrap_or_default();
    vec![
        paint(Path::rounded(area, 4.0), chip).into(),
        font.centre(&name, area.moved(apart * -1.0), ink(chip)).into(),
        Font::LABEL.centre(&note, area.moved(apart), ink(chip)).into(),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use kernel::ids::NodeId;
    use pattern::figure::Fill;

    fn row(end: u32, wrong: u32) -> Row {
        let hue = |offset| if offset == wrong { Hue::Violation } else { Hue::Good };
        Row::new("", NodeId(0)).around(end, end, &|it| Cell::new("", "", hue(it), Fill::Light))
    }

    #[test]
    fn a_violation_stays_in_view_longer_than_a_reader_and_the_latest_message() {
        let (mut right, mut wrong) = (row(10, 99), row(10, 1));
        assert_eq!(window(&right, 4), 6..10);
        right.point(5, NodeId(0), String::new());
        wrong.point(5, NodeId(0), String::new());
        assert_eq!((window(&right, 4), window(&wrong, 4)), (4..8, 1..5));
    }

    #[test]
    fn empty_rows_are_left_out_first_and_violations_last() {
        let rows = [row(0, 99), row(2, 99), row(2, 1)];
        assert_eq!((chosen(&rows, 2), chosen(&rows, 1)), (vec![1, 2], vec![2]));
    }
}

//! Draws chips in rows and columns, with outlines around groups, a cursor and a legend.

use super::canvas::{Canvas, colour, first, ink, keep, line, more, paint, urgency};
use crate::drawing::colours::term;
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Rect, clamp, point};
use kernel::order::by_key;
use pattern::figure::grid::{Cell, Grid, Group, Row};
use pattern::figure::{Fill, Hue};

/// The least and the greatest height of a row.
const ROW: (f64, f64) = (14.0, 66.0);
/// The least and the greatest width of a column that is not in a sequence.
const COLUMN: (f64, f64) = (24.0, 110.0);
/// The width of a row's status.
const STATUS: f64 = 62.0;
/// The same with what is wrong with its node beside it, and the width of a grid from which there is room for that.
const WIDE_STATUS: (f64, f64) = (106.0, 480.0);
/// The same if rows only say what is wrong with their nodes.
const TROUBLE: f64 = 42.0;
/// The height of a line of labels.
const LINE: f64 = 15.0;
/// The space after the fixed columns.
const APART: f64 = 10.0;

/// Where the rows and columns are that have room.
struct Plot<'a> {
    grid: &'a Grid,
    /// The indexes of the rows.
    rows: Vec<usize>,
    /// The indexes of the columns, with the middle and the width of each.
    columns: Vec<(usize, f64, f64)>,
    /// The area of all cells.
    area: Rect,
    /// The height of a row.
    pitch: f64,
    /// The space between cells.
    gap: f64,
    /// The letters in cells.
    font: Font,
    /// The width of the names of rows, if statuses stand beside them and not below.
    beside: Option<f64>,
    /// Whether a status and what is wrong with its node share a line.
    has_wide_status: bool,
    /// The area of the labels of groups.
    footer: Rect,
}

pub(super) fn draw(grid: &Grid, canvas: &mut Canvas) -> f64 {
    if grid.is_sequence {
        canvas.show_replicas(grid.rows.iter().filter_map(|row| row.node).collect());
    }

    let has_legend = canvas.height >= 230.0 && !grid.legend.is_empty();
    let legend = if has_legend { 22.0 } else { 0.0 };
    let plot = Plot::new(grid, canvas.height - legend, canvas);
    plot.headings(canvas);
    plot.groups(canvas);
    for (place, row) in plot.rows.iter().enumerate() {
        plot.row(*row, plot.y(place), canvas);
    }
    if has_legend {
        super::legend::draw(&grid.legend, 0, plot.footer.bottom + 17.0, canvas);
    }
    plot.footer.bottom + legend
}

/// The columns that scroll, as many as have room. `wanted` is the width of one.
fn scrolling(grid: &Grid, most: usize, wanted: f64) -> Vec<usize> {
    let is_used = |index: &usize| {
        grid.rows.iter().any(|row| row.cells.get(*index).is_some_and(Option::is_some))
    };
    let all = grid.fixed..grid.columns.len();
    let last = all.clone().rfind(is_used).unwrap_or(0);
    // A note needs empty slots to stand in.
    let reaching = grid.rows.iter().filter(|row| row.cells.iter().skip(last).any(Option::is_some));
    let slots =
        |(text, _): &(String, Hue)| (Font::plain(12.0).width(first(text)) / wanted) as usize + 1;
    let needed = reaching.filter_map(|row| row.note.as_ref()).map(slots).max();
    let spare = needed.map_or(usize::from(most > 4), |slots| slots.min(most * 3 / 5));
    keep(all, most, &|index| {
        let key = grid.columns[index].key;
        let groups = grid.groups.iter().filter(|it| it.column == key).map(|it| 2 * urgency(it.hue));
        let cursor = grid.cursor.iter().filter(|it| it.0 == key).map(|_| 1);
        let marked = groups.chain(cursor).min().filter(|it| *it < 2 || !grid.is_sequence);
        let order = match (last + spare).checked_sub(index) {
            Some(age) if grid.is_sequence => age,
            _ => grid.columns.len() + index,
        };
        marked.unwrap_or(5) << 32 | order as u64
    })
}

impl<'a> Plot<'a> {
    fn new(grid: &'a Grid, height: f64, canvas: &Canvas) -> Plot<'a> {
        let (top, footer) =
            if height >= 190.0 { (22.0, 2.0 * LINE + 6.0) } else { (LINE, LINE + 1.0) };
        let room = height - top - footer;
        let rows = keep(0..grid.rows.len(), (room / ROW.0) as usize, &|row| {
            let groups = grid.groups.iter().filter(|it| it.rows.contains(&row)).map(|it| it.hue);
            let note = grid.rows[row].note.as_ref().map(|it| it.1);
            let leads = grid.rows[row].status.as_ref().is_some_and(|it| it.1 == Hue::Leading);
            let is_wrong = groups.chain(note).any(|it| it == Hue::Violation);
            2 * u64::from(!is_wrong) + u64::from(!leads)
        });
        let pitch = clamp(room / rows.len().max(1) as f64, ROW.0, ROW.1);
        let labels: Vec<&str> = rows.iter().map(|it| grid.rows[*it].label.as_str()).collect();
        let names = canvas.column(Font::bold(canvas.font().size), &labels, 0.24);
        let beside = (pitch < 29.0).then_some(names + 5.0);
        let has_status = grid.rows.iter().any(|row| row.status.is_some());
        let has_wide_status = has_status && pitch < 49.0 && canvas.width >= WIDE_STATUS.1;
        let status = match (has_wide_status, has_status) {
            (true, _) => WIDE_STATUS.0,
            (false, true) => STATUS,
            (false, false) => TROUBLE,
        };
        let left = beside.map_or(names.max(STATUS).max(status), |it| it + status) + 4.0;
        let (size, gap) = match pitch {
            44.0.. if canvas.width >= 420.0 => (14.0, 8.0),
            26.0.. => (12.0, 6.0),
            _ => (12.0, 3.0),
        };
        let font = Font::mono(size);
        let wanted = 0.61 * size * f64::from(grid.letters) + gap + 5.0;
        let fixed = grid.fixed.min(if canvas.width - left >= 260.0 { 2 } else { 1 });
        let narrow = 2.0 * size + gap + 6.0;
        let start = left + if fixed > 0 { fixed as f64 * narrow + APART } else { 0.0 };
        let room = canvas.width - 2.0 - start;
        let most = room / if grid.is_sequence { wanted } else { COLUMN.0 };
        let shown = scrolling(grid, (most as usize).max(1), wanted);
        let width = (room / shown.len().max(1) as f64).min(COLUMN.1);
        let fixed = (0..fixed).map(|it| (it, left + (it as f64 + 0.5) * narrow, narrow));
        let shown =
            (0u8..).zip(shown).map(|(at, it)| (it, start + (f64::from(at) + 0.5) * width, width));
        let bottom = top + pitch * rows.len() as f64;
        Plot {
            grid,
            rows,
            columns: fixed.chain(shown).collect(),
            area: Rect { left, top, right: canvas.width, bottom },
            pitch,
            gap,
            font,
            beside,
            has_wide_status,
            footer: Rect { left: 0.0, top: bottom, right: canvas.width, bottom: bottom + footer },
        }
    }

    fn y(&self, place: usize) -> f64 {
        self.area.top + (place as f64 + 0.5) * self.pitch
    }

    /// The middle and the width of the column with a key.
    fn column(&self, key: u64) -> Option<(f64, f64)> {
        self.columns.iter().find(|it| self.grid.columns[it.0].key == key).map(|it| (it.1, it.2))
    }

    /// The area of a cell in a column of this width, around the origin.
    fn cell(&self, width: f64) -> Rect {
        let height = (self.pitch - self.gap).min(width.max(42.0) + 2.0 - self.gap).min(50.0);
        Rect::around(point(0.0, 0.0), width - self.gap, height)
    }

    /// The names of the columns, and how many rows and columns had no room.
    fn headings(&self, canvas: &mut Canvas) {
        let (grid, y) = (self.grid, self.area.top - 5.0 - self.gap / 2.0);
        let mut previous = None;
        for &(index, x, width) in &self.columns {
            let column = &grid.columns[index];
            let room = width - if width > 60.0 { 12.0 } else { 2.0 };
            let label = canvas.fit(Font::LABEL, &column.label, room).unwrap_or_default();
            let area = Rect::around(point(0.0, y), width, 0.0);
            let mut elements = vec![Font::LABEL.centre(&label, area, Colour::Quiet).into()];
            if grid.is_sequence && previous.is_some_and(|it| it + 1 != column.key) {
                let ends = [point(area.left, y - 5.0), point(area.left, self.area.bottom)];
                elements.push(line(&ends, Colour::Quiet, 1.0).dashed(Some("1 3")).into());
            }
            previous = (index >= grid.fixed).then_some(column.key);
            canvas.add(format!("column {}", column.key), None, "", elements).at = point(x, 0.0);
        }
        let hidden = if grid.is_sequence { 0 } else { grid.columns.len() - self.columns.len() };
        let omitted = hidden.max(grid.rows.len() - self.rows.len());
        let more = more(omitted);
        let corner = if omitted > 0 || grid.fixed > 0 { &more } else { &grid.heading };
        let corner = canvas.fit(Font::LABEL, corner, self.area.left - 2.0).unwrap_or_default();
        let corner = Font::LABEL.write(&corner, point(0.0, y + 4.0), Colour::Quiet);
        canvas.add("corner".into(), None, &more, vec![corner.into()]);
    }

    /// The outlines and the cursor, with as many labels as have room.
    fn groups(&self, canvas: &mut Canvas) {
        let mut groups: Vec<(usize, &Group)> = self.grid.groups.iter().enumerate().collect();
        by_key(&mut groups, |it| urgency(it.1.hue));
        groups.into_iter().for_each(|it| self.group(it, canvas));
        if let Some((key, text)) = &self.grid.cursor
            && let Some((x, width)) = self.column(*key)
        {
            let x = x + width / 2.0;
            let ends = [point(0.0, self.area.top - 2.0), point(0.0, self.area.bottom + 2.0)];
            let mut elements = vec![line(&ends, Colour::Ink, 2.0).into()];
            // The labels of a violation are easier to read without it.
            if self.grid.groups.iter().all(|it| it.hue != Hue::Violation) {
                elements.extend(self.label(text, x, Colour::Ink, canvas));
            }
            canvas.add("cursor".into(), None, text, elements).at = point(x, 0.0);
        }
    }

    fn group(&self, (index, group): (usize, &Group), canvas: &mut Canvas) {
        let Some((x, width)) = self.column(group.column) else { return };
        let (colour, cell) = (colour(group.hue), self.cell(width).grown(self.gap / 2.0 - 0.5));
        let is_in = |place: &usize| self.rows.get(*place).is_some_and(|it| group.rows.contains(it));
        let mut elements: Vec<Element> = Vec::new();
        for first in (0..self.rows.len()).filter(|it| is_in(it) && !is_in(&it.wrapping_sub(1))) {
            let last = (first..).take_while(is_in).last().unwrap_or(first);
            let area =
                cell.moved(point(0.0, self.y(first))).union(cell.moved(point(0.0, self.y(last))));
            let stroke = if group.hue == Hue::Violation { 2.2 } else { 1.5 };
            elements.push(
                Path::rounded(area, self.gap + 1.0).tinted(colour).stroked(colour, stroke).into(),
            );
        }
        elements.extend(self.label(&group.text, x, colour, canvas));
        let description = if group.text.is_empty() {
            String::new()
        } else {
            let names: Vec<&str> = group
                .rows
                .iter()
                .filter_map(|it| self.grid.rows.get(*it))
                .map(|it| first(&it.label))
                .collect();
            format!("{}: {}", first(&group.text), names.join(", "))
        };
        canvas.add(format!("group {index} {}", group.column), None, &description, elements).at =
            point(x, 0.0);
    }

    /// A label below the rows, for an item whose origin is at `x`.
    fn label(&self, text: &str, x: f64, colour: Colour, canvas: &mut Canvas) -> Option<Element> {
        let top = self.footer.top + if self.footer.height() > 2.0 * LINE { 13.0 } else { 9.0 };
        let centres = |width: f64| {
            let aside = (width / 2.0 - 12.0).max(0.0);
            let shifts = [
                (0.0, 0.0),
                (0.0, LINE),
                (-aside, 0.0),
                (aside, 0.0),
                (-aside, LINE),
                (aside, LINE),
            ];
            shifts.map(|(across, down)| point(x + across, top + down)).to_vec()
        };
        let font = Font::bold(canvas.font().size.min(12.0));
        let mut label = canvas.place((font, colour), text, self.footer, &centres)?;
        label.at.x -= x;
        Some(label.into())
    }

    /// A row: its name, its cells and empty slots, and its note.
    fn row(&self, index: usize, y: f64, canvas: &mut Canvas) {
        let (grid, row) = (self.grid, &self.grid.rows[index]);
        let cell = |column: usize| row.cells.get(column).and_then(Option::as_ref);
        let mut elements = self.name(row, y, canvas);
        let used = self.columns.iter().rfind(|it| it.0 < grid.fixed || cell(it.0).is_some());
        let end = used.map_or(self.area.left, |it| it.1 + it.2 / 2.0);
        let is_outlined =
            |key| grid.groups.iter().any(|it| it.column == key && it.rows.contains(&index));
        let outlined = self.columns.iter().rfind(|it| is_outlined(grid.columns[it.0].key));
        let end = outlined.map_or(end, |it| end.max(it.1 + it.2 / 2.0));
        let note = row.note.as_ref().and_then(|(text, hue)| {
            let font =
                Font { is_bold: *hue == Hue::Violation, ..Font::plain(self.font.size.min(12.0)) };
            let text = canvas.fit(font, text, self.area.right - end - 8.0)?;
            Some(font.write(&text, point(end + 7.0, y + 0.36 * font.size), colour(*hue)))
        });
        let mut rest = &self.columns[..];
        while let [(column, x, width), ..] = *rest {
            let same = |it: &&(usize, f64, f64)| {
                cell(it.0).is_some_and(|it| it.spans) && cell(it.0) == cell(column)
            };
            let count = rest.iter().take_while(same).count().max(1);
            let mut area = self.cell(width);
            area.right += rest[count - 1].1 - x;
            rest = &rest[count..];
            let is_fixed = column < grid.fixed;
            if is_fixed {
                area = Rect::around(area.centre(), area.width(), area.height().min(area.width()));
            }
            let (radius, at) = (if is_fixed { area.height() } else { 5.0 }, point(x, y));
            if let Some(cell) = cell(column) {
                let key = format!("cell {index} {}", grid.columns[column].key);
                let elements = self.contents(cell, area, radius, canvas);
                canvas.add(key, row.node, "", elements).at = at;
            } else if note.is_none() || x < end {
                elements
                    .push(Path::rounded(area.moved(at), radius).stroked(Colour::Line, 0.8).into());
            }
        }
        if let Some(note) = note {
            // The cursor passes behind it.
            let plate = Path::rounded(note.area().grown(2.0), 0.0).filled(Colour::Card);
            elements.extend([plate.into(), note.into()]);
        }
        let trouble = row.node.and_then(|it| canvas.trouble(it));
        canvas.add(format!("row {index}"), row.node, &self.describe(row, trouble), elements);
    }

    /// The name of a row, its status, and what is wrong with its node.
    fn name(&self, row: &Row, y: f64, canvas: &Canvas) -> Vec<Element> {
        let font = Font::bold(canvas.font().size);
        let name = canvas.fit_or_cut(font, &row.label, self.beside.unwrap_or(self.area.left) - 3.9);
        let owner =
            |hue| term(self.grid, row).filter(|_| hue == Hue::Leading).unwrap_or(colour(hue));
        let status = row.status.as_ref().map(|(text, hue)| (text.as_str(), owner(*hue)));
        let trouble = row.node.and_then(|it| canvas.trouble(it)).map(|it| (it, Colour::Fault));
        let mut remarks: Vec<_> = status.into_iter().chain(trouble).collect();
        let mut ink = Colour::Ink;
        let leads = row.status.as_ref().is_some_and(|it| it.1 == Hue::Leading);
        let mut after = None;
        if self.has_wide_status && remarks.len() > 1 {
            after = remarks.pop();
        } else if self.pitch < if leads { 43.0 } else { 49.0 } && remarks.len() > 1 {
            // That a node leads although it is cut off is the greater news.
            let stays = leads && row.node.is_some_and(|node| canvas.is_up(node));
            ink = if stays { Colour::Fault } else { ink };
            remarks.remove(stays.into());
        }
        let (indent, step) = self.beside.map_or((0.0, 13.5), |it| (it, 0.0));
        let mut at = point(0.0, y + 0.36 * font.size - step * remarks.len() as f64 / 2.0);
        let mut elements = vec![font.write(&name, at, ink).into()];
        for (text, colour) in remarks {
            at = point(indent, at.y + step);
            let taken = after.map_or(0.0, |(trouble, _)| Font::LABEL.width(trouble) + 5.0);
            if let Some(text) = canvas.fit(Font::LABEL, text, self.area.left - indent - taken - 2.0)
            {
                elements.push(Font::LABEL.write(&text, at, colour).into());
                at.x += Font::LABEL.width(&text) + 5.0;
            }
        }
        elements
            .extend(after.map(|(trouble, colour)| Font::LABEL.write(trouble, at, colour).into()));
        elements
    }

    /// The box of a cell, and as much of its two lines as fits.
    fn contents(&self, cell: &Cell, area: Rect, radius: f64, canvas: &Canvas) -> Vec<Element> {
        let shape = Path::rounded(area, radius);
        let mut elements =
            vec![shape.clone().filled(Colour::Card).into(), paint(shape, &cell.chip).into()];
        let fonts = [self.font, Font::mono(self.font.size.min(12.0)), Font::LABEL];
        let text = cell.chip.text.split('|').find_map(|form| {
            fonts
                .iter()
                .find_map(|font| Some((*font, canvas.fit(*font, form, area.width() - 3.0)?)))
        });
        let detail = canvas.fit(Font::LABEL, &cell.detail, area.width() - 2.0);
        let detail = detail.filter(|it| !it.is_empty() && area.height() >= 29.0);
        let shift = if detail.is_some() { (area.height() / 5.0).max(6.5) } else { 0.0 };
        let upper = area.moved(point(0.0, -shift));
        elements.extend(text.map(|(font, it)| font.centre(&it, upper, ink(&cell.chip)).into()));
        if let Some(detail) = detail {
            let colour = match cell.chip.fill {
                Fill::Solid => Colour::Card,
                _ if cell.is_replacement => Colour::Fault,
                _ => Colour::Quiet,
            };
            let text = Font::LABEL.centre(&detail, area.moved(point(0.0, shift)), colour);
            let Rect { left, right, .. } = text.area();
            elements.push(text.into());
            if cell.is_replacement {
                elements.push(line(&[point(left, shift), point(right, shift)], colour, 1.0).into());
            }
        }
        elements
    }

    /// A row in words.
    fn describe(&self, row: &Row, trouble: Option<&str>) -> String {
        let grid = self.grid;
        let words = |&(index, ..): &(usize, f64, f64)| {
            let Cell { chip, detail, is_replacement, .. } = row.cells.get(index)?.as_ref()?;
            let (label, text) = (first(&grid.columns[index].label), first(&chip.text));
            if index < grid.fixed {
                return Some(format!("{label} {text}"));
            }
            let styles = || grid.legend.iter().filter(|it| it.fill == chip.fill);
            let meaning = styles()
                .find(|it| it.hue == chip.hue)
                .or_else(|| styles().find(|it| it.hue == Hue::Quiet));
            let detail =
                format!("{}{}", if *is_replacement { "replaces " } else { "" }, first(detail));
            let mut parts = vec![text, &detail, meaning.map_or("", |it| first(&it.text))];
            parts.retain(|it| !it.is_empty());
            parts.dedup();
            Some(format!("{} {label}: {}", first(&grid.heading), parts.join(", ")))
        };
        let [status, note] = [&row.status, &row.note].map(|it| it.as_ref().map(|it| first(&it.0)));
        let remarks = status.into_iter().chain(trouble).chain(note).map(String::from);
        let parts: Vec<String> = remarks.chain(self.columns.iter().filter_map(words)).collect();
        format!(
            "{}: {}",
            first(&row.label),
            if parts.is_empty() { "nothing".into() } else { parts.join("; ") }
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use pattern::figure::grid::Column;

    /// A log with so many entries, in twenty columns.
    fn log(entries: usize) -> Grid {
        let cells = vec![Some(Cell::new("x", Hue::Good, Fill::Light)); entries];
        Grid {
            columns: (0..20).map(|it| Column::new(it, it)).collect(),
            rows: vec![Row { cells, ..Row::default() }],
            is_sequence: true,
            ..Grid::default()
        }
    }

    #[test]
    fn a_sequence_shows_its_end_and_the_next_slot() {
        assert_eq!(scrolling(&log(2), 5, 40.0), [0, 1, 2, 3, 4]);
        assert_eq!(scrolling(&log(12), 5, 40.0), [8, 9, 10, 11, 12]);
    }

    #[test]
    fn a_violation_does_not_scroll_away() {
        let mut grid = log(12);
        grid.outline(1, vec![0], "lost", Hue::Violation);
        assert_eq!(scrolling(&grid, 5, 40.0), [1, 9, 10, 11, 12]);
    }
}

//! Draws a table: the names of the columns, a line for each row, and a padlock with the holder of
//! each lock.

use super::{LINE, Piece};
use crate::drawing::{Colour, Element, Path};
use crate::geometry::{Rect, point};
use crate::shape::{Anchor, Ink, frame, line, settled, width};
use crate::text::decimal::tenths;
use kernel::prose;
use pattern::declare::Tone;
use pattern::widget::{Row, TableView};

/// Describes a table: `accounts: 3 rows, a locked by T1`.
pub fn words(table: &TableView) -> String {
    let rows = prose::count(table.length, "row");
    let locked =
        table.rows.iter().filter_map(|row| Some((row.values.first()?, row.lock.as_ref()?)));
    let locked: String =
        locked.map(|(key, holder)| format!(", {key} locked by {holder}")).collect();
    format!("{}: {rows}{locked}", table.name)
}

/// The first rows that fit, and the number of the others.
pub fn draw(table: &TableView, room: Rect, size: f64, out: &mut Vec<Piece>) {
    let wanted = table.length as usize + 1;
    let fit = ((room.height() / (1.2 * size)) as usize).max(1);
    let lines = wanted.min(fit);
    let pitch = (room.height() / lines as f64).min(LINE * size);
    // The names of the columns are omitted first. An empty table has nothing else.
    let headed = lines > 1 || table.length == 0;
    let mut area = Rect { bottom: room.top + pitch, ..room };
    let columns = columns(table, room, size);
    let ground = Rect { bottom: room.top + pitch * lines as f64, ..room };
    let mut elements = vec![frame(ground, 2.0)];
    if headed {
        for (name, edges) in table.columns.iter().zip(&columns) {
            let foot = area.bottom - 0.3 * pitch;
            elements.extend(line(name, *edges, foot, Anchor::Start, size, Ink::Label));
        }
        let (left, right, y) = (room.left, room.right, area.bottom);
        let rule = format!("M{}H{}", point(left, y), tenths(right));
        elements.push(Path::new(rule).stroked(Colour::Line, 1.0).into());
        area = below(area, pitch);
    }
    out.push(Piece { class: "table", title: words(table), elements });
    let room_for = lines - usize::from(headed);
    let hides = table.length as usize > room_for || table.rows.len() < table.length as usize;
    let shown = if hides { room_for.saturating_sub(1) } else { room_for };
    let shown = table.rows.len().min(shown.max(usize::from(room_for == 1)));
    for row in &table.rows[..shown] {
        out.push(piece(row, table, area, &columns, size));
        area = below(area, pitch);
    }
    let hidden = table.length.saturating_sub(shown as u32);
    if hidden > 0 && shown < room_for {
        let foot = area.bottom - 0.3 * pitch;
        let edges = (room.left + 2.0, room.right - 2.0);
        let text = format!("+{hidden}");
        out.push(Piece {
            class: "more",
            title: format!("{hidden} more"),
            elements: line(&text, edges, foot, Anchor::Start, size, Ink::Label)
                .into_iter()
                .collect(),
        });
    }
}

fn below(area: Rect, pitch: f64) -> Rect {
    Rect { top: area.bottom, bottom: area.bottom + pitch, ..area }
}

fn piece(row: &Row, table: &TableView, area: Rect, columns: &[(f64, f64)], size: f64) -> Piece {
    let foot = area.centre().y + 0.36 * size;
    let mut elements = Vec::new();
    if row.lock.is_some() || row.tone != Tone::Quiet {
        let ground = Rect { top: area.top + 0.5, bottom: area.bottom - 0.5, ..area };
        elements.push(settled(ground, 2.0, row.tone));
    }
    for (value, edges) in row.values.iter().zip(columns) {
        elements.extend(line(value, *edges, foot, Anchor::Start, size, Ink::Value));
    }
    if let (Some(holder), Some(edges)) = (&row.lock, columns.get(table.columns.len()))
        && edges.1 - edges.0 > size
    {
        elements.push(padlock(edges.0, area.centre().y, size));
        let beside = (edges.0 + size, edges.1);
        elements.extend(line(holder, beside, foot, Anchor::Start, size, Ink::Toned(row.tone)));
    }
    Piece { class: "row", title: describe(row, table), elements }
}

/// The values of a row with the names of their columns, and who has locked it.
pub fn describe(row: &Row, table: &TableView) -> String {
    let named = table.columns.iter().zip(&row.values);
    let values: Vec<String> = named.map(|(name, value)| format!("{name} {value}")).collect();
    let lock = row.lock.as_ref().map_or(String::new(), |holder| format!(", locked by {holder}"));
    values.join(", ") + &lock
}

/// A padlock at this position.
fn padlock(left: f64, middle: f64, size: f64) -> Element {
    let (w, h) = (size * 0.62, size * 0.42);
    let top = middle - 0.05 * size;
    let (body, shackle) = (point(left, top), point(left + 0.2 * w, top));
    let t = tenths;
    let d = format!(
        "M{body}h{}v{}h-{}ZM{shackle}v-{}a{r} {r} 0 0 1 {} 0v{}",
        t(w),
        t(h),
        t(w),
        t(0.12 * size),
        t(0.6 * w),
        t(0.12 * size),
        r = t(0.3 * w)
    );
    Path::new(d).stroked(Colour::Amber, 1.5).into()
}

/// The x coordinates of the columns, with one for locks if there are any. The widths are
/// proportional to the content.
fn columns(table: &TableView, room: Rect, size: f64) -> Vec<(f64, f64)> {
    let longest = |at: usize, name: &str| {
        let values = table.rows.iter().filter_map(|row| row.values.get(at));
        let widest = values.map(|it| width(it, size, Ink::Value)).fold(0.0, f64::max);
        widest.max(width(name, size, Ink::Label)) + 4.0
    };
    let mut widths: Vec<f64> =
        table.columns.iter().enumerate().map(|(at, name)| longest(at, name)).collect();
    let locks = table.rows.iter().filter_map(|row| row.lock.as_ref());
    let lock = locks.map(|it| width(it, size, Ink::Value) + size + 4.0).fold(0.0, f64::max);
    if lock > 0.0 {
        widths.push(lock);
    }
    let total: f64 = widths.iter().sum();
    let stretch = (room.width() / total.max(1.0)).min(1.6);
    let mut left = room.left + 2.0;
    let edges = widths.iter().map(|wide| {
        let right = left + wide * stretch;
        let edges = (left, right - 4.0);
        left = right;
        edges
    });
    edges.collect()
}

//! Draws a table: headings, as many rows as have room, and totals below a line.

use super::canvas::{Canvas, ink, line, paint};
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Rect, clamp, point};
use pattern::figure::ledger::{Ledger, Row};
use pattern::figure::{Fill, Hue};

/// The height of the headings.
const HEADINGS: f64 = 16.0;
/// The least and the greatest height of a row.
const ROW: (f64, f64) = (18.0, 46.0);
/// The space above the totals.
const RULE: f64 = 5.0;

pub(super) fn draw(ledger: &Ledger, canvas: &mut Canvas) -> f64 {
    let totals = ledger.totals.len();
    let room = canvas.height - HEADINGS - if totals > 0 { RULE } else { 0.0 };
    // A list that grows changes the height of its rows only once.
    let planned = totals
        + match ledger.rows.len() {
            count if ledger.is_of_nodes => count,
            ..=3 => 3,
            _ => 5,
        };
    let height = clamp(room / planned.max(1) as f64, ROW.0, ROW.1);
    let rows = chosen(&ledger.rows, ((room / height + 0.01) as usize).saturating_sub(totals));
    let labels: Vec<&str> = ledger.rows.iter().chain(&ledger.totals).map(|it| &*it.label).collect();
    let least = if canvas.width < 320.0 { 30.0 } else { 52.0 };
    let left = canvas.column(canvas.font(), &labels, 0.25).max(least) + 6.0;
    let columns = columns(ledger, left, canvas.width);
    let omitted = ledger.earlier + ledger.rows.len() - rows.len();
    let more = if omitted > 0 { format!("+{omitted} more|+{omitted}") } else { String::new() };
    let text = canvas.fit(Font::LABEL, &more, left).unwrap_or_default();
    let mut elements = vec![Font::LABEL.write(&text, point(0.0, 10.0), Colour::Quiet).into()];
    for ((heading, _), area) in ledger.columns.iter().zip(&columns) {
        let text = canvas.fit(Font::LABEL, heading, area.width()).unwrap_or_default();
        elements
            .push(Font::LABEL.centre(&text, Rect { bottom: 12.0, ..*area }, Colour::Quiet).into());
    }
    let is_empty = rows.is_empty();
    canvas.add("headings".into(), None, &more, elements);
    if is_empty {
        let area = Rect { left, top: HEADINGS, right: canvas.width, bottom: HEADINGS + height };
        canvas.none_yet(area);
    }
    let mut top = HEADINGS;
    for row in rows {
        draw_row(ledger, (row, "row"), &columns, (top, height), canvas);
        top += height;
    }
    top += if is_empty { height } else { 0.0 };
    if totals > 0 {
        let rule = line(&[point(0.0, 0.0), point(canvas.width, 0.0)], Colour::Quiet, 1.0);
        canvas.add("rule".into(), None, "", vec![rule.into()]).at = point(0.0, top + RULE / 2.0);
        top += RULE;
    }
    for row in &ledger.totals {
        draw_row(ledger, (row, "total"), &columns, (top, height), canvas);
        top += height;
    }
    if ledger.is_of_nodes { top } else { canvas.height }
}

/// So many rows at most: the oldest are left out first, and evidence last.
fn chosen(rows: &[Row], most: usize) -> Vec<&Row> {
    let mut rows: Vec<&Row> = rows.iter().collect();
    while rows.len() > most {
        let older = &rows[..rows.len() - 1];
        rows.remove(older.iter().position(|it| !it.is_evidence()).unwrap_or(0));
    }
    rows
}

/// The left and right edges of the columns.
fn columns(ledger: &Ledger, mut left: f64, right: f64) -> Vec<Rect> {
    let weights: f64 = ledger.columns.iter().map(|it| f64::from(it.1)).sum();
    let unit = (right - left) / weights;
    let next = |(_, weight): &(&str, u8)| {
        let width = unit * f64::from(*weight);
        left += width;
        Rect { left: left - width + 2.0, top: 0.0, right: left - 2.0, bottom: 0.0 }
    };
    ledger.columns.iter().map(next).collect()
}

fn draw_row(
    ledger: &Ledger,
    (row, kind): (&Row, &str),
    columns: &[Rect],
    (top, height): (f64, f64),
    canvas: &mut Canvas,
) {
    let trouble = row.node.filter(|_| ledger.is_of_nodes).and_then(|it| canvas.trouble(it));
    let right = columns.first().map_or(canvas.width, |it| it.left - 4.0);
    let heading = Rect { left: 0.0, top: 0.0, right, bottom: height };
    let mut elements = canvas.row_label(&row.label, trouble.map(|it| (it, Colour::Fault)), heading);
    let mut words: Vec<String> = trouble.into_iter().map(String::from).collect();
    let inset = clamp(height * 0.1, 1.0, 5.0);
    for ((chip, column), (name, _)) in row.cells.iter().zip(columns).zip(ledger.columns) {
        if chip.text.is_empty() {
            continue;
        }
        let area = Rect { top: inset, bottom: height - inset, ..*column };
        let is_plain = (chip.hue, chip.fill) == (Hue::Quiet, Fill::Outline);
        let font = Font { is_bold: chip.hue == Hue::Violation, ..canvas.font() };
        let text = canvas.fit_or_cut(font, &chip.text, area.width() - 4.0);
        elements.extend((!is_plain).then(|| Element::from(paint(Path::rounded(area, 4.0), chip))));
        elements
            .push(font.centre(&text, area, if is_plain { Colour::Ink } else { ink(chip) }).into());
        let name = if kind == "row" { canvas.words(name) } else { String::new() };
        words.push(format!("{name} {}", canvas.words(&chip.text)).trim_start().into());
    }
    let description = format!("{}: {}", canvas.words(&row.label), words.join("; "));
    canvas.add(format!("{kind} {}", row.key), row.node, &description, elements).at =
        point(0.0, top);
}

#[cfg(test)]
mod tests {
    use super::*;
    use pattern::figure::ledger::marked;

    #[test]
    fn evidence_and_the_latest_row_are_left_out_last() {
        let hue = |key| if key == 1 { Hue::Violation } else { Hue::Good };
        let row = |key| Row::new(key, None, "", vec![marked("", hue(key))]);
        let rows: Vec<Row> = (0..6).map(row).collect();
        let keys = |most| chosen(&rows, most).iter().map(|it| it.key).collect::<Vec<_>>();
        assert_eq!(
            [keys(3), keys(2), keys(1), keys(0)],
            [vec![1, 4, 5], vec![1, 5], vec![5], vec![]]
        );
    }
}

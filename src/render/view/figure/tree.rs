//! Draws a path with its children below it, watches as arcs between them, and a remark beside each.

use super::canvas::{Canvas, DASHES, arrowhead, colour, each_form, first, keep, line};
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Rect, clamp, point};
use pattern::figure::tree::{Row, Tree};
use pattern::figure::{Chip, Fill, Hue};

/// The least and the greatest height of a row.
const ROW: (f64, f64) = (18.0, 62.0);
/// The positions of the trunk, and of the left edge of the boxes.
const INDENTS: (f64, f64) = (12.0, 28.0);

/// Where the rows and their parts are.
struct Plan<'a> {
    rows: Vec<&'a Row>,
    /// The height of a row, and of its box.
    heights: (f64, f64),
    font: Font,
    /// The right edge of the boxes, and how far the widest arc reaches from it.
    edge: f64,
    reach: f64,
    /// The room for the label of an arc.
    labels: f64,
}

pub(super) fn draw(tree: &Tree, canvas: &mut Canvas) -> f64 {
    let plan = Plan::new(tree, canvas);
    plan.root(tree, canvas);
    (0..plan.rows.len()).for_each(|index| plan.row(index, canvas));
    plan.heights.0 * (plan.rows.len() + 1) as f64
}

/// The rows that have room. Quiet ones go first; the leader and what has failed go last.
fn visible(rows: &[Row], most: usize) -> Vec<&Row> {
    let rank = |index: usize| match rows[index].remark.1 {
        Hue::Bad | Hue::Leading => 0,
        Hue::Violation => 1,
        _ => 2,
    };
    keep(0..rows.len(), most, &rank).into_iter().map(|it| &rows[it]).collect()
}

impl<'a> Plan<'a> {
    fn new(tree: &'a Tree, canvas: &Canvas) -> Plan<'a> {
        let rows = visible(&tree.rows, ((canvas.height / ROW.0) as usize).saturating_sub(1));
        let height = clamp(canvas.height / (rows.len().max(4) + 1) as f64, ROW.0, ROW.1);
        let height = height.max((canvas.height / (rows.len() + 1) as f64).min(26.0));
        let is_wide = canvas.width >= 420.0;
        let font = Font::mono(if is_wide && height >= 26.0 { 13.0 } else { 12.0 });
        let texts: Vec<&str> = rows.iter().map(|it| it.chip.text.as_str()).collect();
        let edge = INDENTS.1 + canvas.column(font, &texts, 0.24).max(0.16 * canvas.width) + 14.0;
        let (reach, labels) = if is_wide { (44.0, 72.0) } else { (30.0, 0.0) };
        Plan {
            rows,
            heights: (height, clamp(height * 0.66, 15.0, 34.0)),
            font,
            edge,
            reach,
            labels,
        }
    }

    fn y(&self, index: usize) -> f64 {
        (index as f64 + 1.5) * self.heights.0
    }

    /// The path, the trunk below it, and how many rows had no room.
    fn root(&self, tree: &Tree, canvas: &mut Canvas) {
        let (y, half) = (self.heights.0 / 2.0, self.heights.1 / 2.0);
        let path = canvas.fit_or_cut(self.font, &tree.root, canvas.width / 2.0);
        let right = self.font.width(&path) + 18.0;
        let area = Rect { left: 0.0, top: y - half, right, bottom: y + half };
        let last = self.rows.iter().rposition(|it| it.child.is_some());
        let omitted = tree.rows.len() - self.rows.len();
        let remark = match last {
            _ if omitted > 0 => format!("+{omitted} more"),
            None => "empty".into(),
            Some(_) => String::new(),
        };
        let mut elements: Vec<Element> = vec![
            Path::rounded(area, 4.0).filled(Colour::Track).into(),
            self.font.centre(&path, area, Colour::Ink).into(),
            Font::LABEL.write(&remark, point(right + 8.0, y + 4.0), Colour::Quiet).into(),
        ];
        let trunk = |last| [point(INDENTS.0, area.bottom), point(INDENTS.0, self.y(last))];
        elements.extend(last.map(|last| line(&trunk(last), Colour::Line, 1.5).into()));
        canvas.add("root".into(), None, format!("{} {remark}", tree.root).trim_end(), elements);
    }

    /// A row with its watches. Its origin is at the height of its middle.
    fn row(&self, index: usize, canvas: &mut Canvas) {
        let (row, half) = (self.rows[index], self.heights.1 / 2.0);
        let area = Rect { left: INDENTS.1, top: -half, right: self.edge, bottom: half };
        let mut elements = canvas.chip(&row.chip, self.font, area);
        let branch = [point(INDENTS.0, 0.0), point(INDENTS.1, 0.0)];
        elements.extend(row.child.map(|_| line(&branch, Colour::Line, 1.5).into()));
        let mut description = format!("{}: {}", first(&row.chip.text), first(&row.remark.0));
        for (nth, (child, chip)) in row.watches.iter().enumerate() {
            let Some(target) = self.rows.iter().position(|it| it.child == Some(*child)) else {
                continue;
            };
            elements.extend(self.arc(self.y(target) - self.y(index), chip));
            let label = canvas.fit(Font::LABEL, &chip.text, self.labels).filter(|_| nth == 0);
            let at = point(self.edge + self.reach, 4.0 - self.heights.0 / 3.0);
            elements.extend(label.map(|it| Font::LABEL.write(&it, at, colour(chip.hue)).into()));
            let watched = first(&self.rows[target].chip.text);
            description += &format!("; {} on {watched}", first(&chip.text));
        }
        let ((text, hue), left) = (&row.remark, self.edge + self.reach + self.labels + 4.0);
        let size = self.font.size.min(12.0);
        let font = Font { is_bold: *hue == Hue::Violation, ..Font::plain(size) };
        let remark = canvas.fit_or_cut(font, text, canvas.width - left);
        let trouble = canvas.trouble(row.node);
        let has_line = trouble.is_some() && self.heights.0 >= 28.0;
        let beside = trouble.filter(|_| !has_line).and_then(|trouble| {
            let troubled = each_form(text, |form| format!("{form} ({trouble})"));
            canvas.fit(font, &troubled, canvas.width - left)
        });
        let at = point(left, if has_line { -2.0 } else { 0.36 * size });
        elements.push(font.write(&beside.unwrap_or(remark), at, colour(*hue)).into());
        if let Some(trouble) = trouble {
            let below = Font::LABEL.write(trouble, point(left, 11.0), Colour::Fault);
            elements.extend(has_line.then(|| below.into()));
            description += &format!("; {trouble}");
        }
        let key = row.child.map_or(format!("client {}", row.node.0), |it| format!("child {it}"));
        canvas.add(key, Some(row.node), &description, elements).at = point(0.0, self.y(index));
    }

    /// A watch on the row at this distance. The further that is, the wider is its arc.
    fn arc(&self, distance: f64, chip: &Chip) -> [Element; 2] {
        let (colour, inset) = (colour(chip.hue), distance.signum() * self.heights.1 / 5.0);
        let rows = distance.abs() / self.heights.0;
        let x = self.edge + 1.25 * self.reach * (1.0 - 0.8 / (rows + 1.0));
        let (from, to) = (point(self.edge, inset), point(self.edge + 2.0, distance - inset));
        let (bends, base) = ((point(x, from.y), point(x, to.y)), to + point(6.0, 0.0));
        let width = if chip.hue == Hue::Quiet { 1.2 } else { 2.0 };
        let arc =
            Path::new(format!("M{from}C{} {} {base}", bends.0, bends.1)).stroked(colour, width);
        let arc = arc.dashed((chip.fill == Fill::Dashed).then_some(DASHES));
        [arc.into(), arrowhead(base, to, colour).into()]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kernel::ids::NodeId;

    #[test]
    fn quiet_rows_are_left_out_first() {
        let row = |(child, hue)| Row {
            child: Some(child),
            node: NodeId(0),
            chip: Chip::new("", hue, Fill::Solid),
            remark: (String::new(), hue),
            watches: Vec::new(),
        };
        let rows =
            [(1, Hue::Leading), (2, Hue::Quiet), (3, Hue::Quiet), (4, Hue::Violation)].map(row);
        let children: Vec<u32> = visible(&rows, 3).iter().filter_map(|it| it.child).collect();
        assert_eq!(children, [1, 2, 4]);
    }
}

//! Draws a sequence diagram as strips of its whole width: the heads of its lifelines, and then one for each row.

use pattern::figure::Hue;
use pattern::figure::sequence::{Row, Sequence, Shape};

use super::waterfall::Strip;
use crate::architecture::name::{self, words};
use crate::drawing::colours::hue;
use crate::drawing::{Colour, Element, Font, Path, Text};
use crate::geometry::{Point, Rect, clamp, point, polyline};
use crate::shape::Anchor;

const FONT: Font = Font::LABEL;
const LINE: f64 = 14.0;
/// The room at the left and at the right. Numbers and the marks of dangers are at the left, where a wide diagram begins.
const MARGINS: (f64, f64) = (40.0, 2.0);
/// The least and the greatest width of a lifeline's column.
const COLUMN: (f64, f64) = (50.0, 190.0);
/// A word that needs more than this is broken.
const EASY_COLUMN: f64 = 100.0;
/// What a column has beside its name.
const PADDING: f64 = 6.0;
/// How far a lost message gets.
const LOST_AT: f64 = 0.72;

/// The width in which a diagram is at ease.
pub fn wished_width(lifelines: usize) -> f64 {
    MARGINS.0 + MARGINS.1 + EASY_COLUMN * lifelines as f64
}

/// The width of each lifeline's column. They share the room equally, except that a long word gets what it needs.
fn columns(names: &[String], mut room: f64) -> Vec<f64> {
    let need = |name: &String| {
        let widest = words(name).into_iter().map(|word| FONT.width(word)).fold(0.0, f64::max);
        clamp(widest.ceil() + PADDING, COLUMN.0, EASY_COLUMN)
    };
    let mut wide = vec![false; names.len()];
    let mut share = room / names.len() as f64;
    // Each wide column leaves less for the others.
    while let Some(index) = (0..names.len()).find(|at| !wide[*at] && need(&names[*at]) > share) {
        wide[index] = true;
        room -= need(&names[index]);
        share = (room / wide.iter().filter(|is_wide| !**is_wide).count() as f64).min(share);
    }
    names.iter().map(|name| need(name).max(share.min(COLUMN.1))).collect()
}

/// The strips for a width. They are wider if that has no room for all lifelines.
pub fn draw(sequence: &Sequence, width: f64) -> Vec<Strip> {
    let room = width - MARGINS.0 - MARGINS.1;
    let columns = columns(&sequence.lifelines, room);
    let spare = room - columns.iter().sum::<f64>();
    let left = MARGINS.0 + spare.max(0.0) / 2.0;
    let sheet = Sheet { sequence, width: width + (-spare).max(0.0).floor(), columns, left };

    let mut strips = vec![sheet.heads()];
    for (number, row) in sequence.numbered() {
        strips.push(sheet.row(row, number, strips[strips.len() - 1].area.bottom));
    }
    strips
}

/// The disc with the number of a row, which the picture of the design has too.
pub fn number(number: usize, row: &Row, at: Point) -> [Element; 2] {
    let colour = if row.hue == Hue::Quiet { Colour::Quiet } else { hue(row.hue) };
    let digits =
        Font::bold(12.0).centre(&number.to_string(), Rect::around(at, 0.0, 0.0), Colour::Card);
    [Path::circle(at, 9.5).filled(colour).stroked(Colour::Card, 1.0).into(), digits.into()]
}

/// The mark of a row at which a fault damages data: solid if that is grave.
pub fn danger(strip: &Strip, is_grave: bool) -> [Element; 2] {
    let at = point(MARGINS.0 - 9.0, strip.area.bottom - 11.0);
    let outline = Path::new(format!("M{}l8.5 8.5l-8.5 8.5l-8.5 -8.5Z", at - point(0.0, 8.5)));
    let (outline, ink) = match is_grave {
        true => (outline.filled(Colour::Violation), Colour::Card),
        false => (outline.filled(Colour::Card).stroked(Colour::Amber, 1.2), Colour::Amber),
    };
    [outline.into(), Font::bold(12.0).centre("!", Rect::around(at, 0.0, 0.0), ink).into()]
}

struct Sheet<'a> {
    sequence: &'a Sequence,
    width: f64,
    columns: Vec<f64>,
    left: f64,
}

impl Sheet<'_> {
    fn x(&self, lifeline: usize) -> f64 {
        self.left + self.columns[..lifeline].iter().sum::<f64>() + self.columns[lifeline] / 2.0
    }

    fn heads(&self) -> Strip {
        let names = &self.sequence.lifelines;
        let rooms = || names.iter().zip(self.columns.iter().map(|column| column - PADDING));
        // Bold letters are wider.
        let bold = Font::bold(12.0);
        let fits = rooms().all(|(name, room)| name.split(' ').all(|word| bold.width(word) <= room));
        let font = if fits { bold } else { FONT };
        let wrapped = Vec::from_iter(rooms().map(|(name, room)| name::lines(name, font, room)));
        let height = 10.0 + LINE * wrapped.iter().map(Vec::len).max().unwrap_or(1) as f64;

        let mut elements = Vec::new();
        for (index, lines) in wrapped.iter().enumerate() {
            let column = self.columns[index];
            let wanted = (column - PADDING).min(font.width(&names[index]) + 12.0);
            let width = (column - 3.0).min(120.0).max(wanted);
            let plate = Rect::around(point(self.x(index), height / 2.0), width, height);
            elements.push(Path::rounded(plate, 6.0).filled(Colour::Track).into());
            elements.extend(stacked(lines, plate.centre(), font, Colour::Ink).map(Element::from));
        }
        let area = Rect { left: 0.0, top: 0.0, right: self.width, bottom: height };
        Strip { area, description: names.join(", "), elements }
    }

    fn row(&self, row: &Row, number: Option<usize>, top: f64) -> Strip {
        let [from, to] = row.ends.map(|lifeline| self.x(lifeline));
        let is_harm = row.hue == Hue::Violation;
        let font = if is_harm { Font::bold(12.0) } else { FONT };
        let room = self.width - MARGINS.0 - MARGINS.1;
        let lines = font.wrap(&font.shorten(&row.words(), 3.0 * room), room - 12.0);
        let wide = lines.iter().map(|line| font.width(line)).fold(0.0, f64::max) + 10.0;
        let high = LINE * lines.len() as f64;
        // The cross of a lost message is higher than the tip of an arrow.
        let is_lost =
            matches!(row.shape, Shape::Call { is_lost: true } | Shape::Response { is_lost: true });
        let below = if is_lost { 14.0 } else { 11.0 };
        let area = Rect { left: 0.0, top, right: self.width, bottom: top + high + below };

        let lifelines = (0..self.sequence.lifelines.len())
            .map(|index| polyline(&[top, area.bottom].map(|y| point(self.x(index), y))));
        let mut elements = vec![Path::new(lifelines.collect()).stroked(Colour::Line, 1.0).into()];
        let middle =
            clamp(from.midpoint(to), MARGINS.0 + wide / 2.0, self.width - MARGINS.1 - wide / 2.0);
        let colour = hue(row.hue);
        let ink =
            if row.hue == Hue::Quiet && !matches!(row.shape, Shape::Response { .. } | Shape::Gap) {
                Colour::Ink
            } else {
                colour
            };
        let (centre, ink) = match row.shape {
            Shape::Call { .. } | Shape::Response { .. } => {
                let ends = [from, to].map(|x| point(x, area.bottom - 6.0));
                elements.extend(arrow(
                    ends,
                    matches!(row.shape, Shape::Response { .. }),
                    is_lost,
                    colour,
                ));
                (point(middle, top + 2.0 + high / 2.0), ink)
            }
            Shape::Note | Shape::Gap => {
                let plate = Rect::around(point(middle, area.centre().y), wide, high + 5.0);
                let outline = Path::rounded(plate, 5.0);
                elements.push(
                    match row.hue {
                        _ if row.shape == Shape::Gap => outline.filled(Colour::Card),
                        Hue::Quiet => outline.filled(Colour::Track),
                        Hue::Violation => outline.filled(colour),
                        _ => outline.filled(Colour::Card).stroked(colour, 1.0),
                    }
                    .into(),
                );
                (plate.centre(), if is_harm { Colour::Card } else { ink })
            }
        };
        let has_halo = !matches!(row.shape, Shape::Note | Shape::Gap);
        elements.extend(
            stacked(&lines, centre, font, ink).map(|text| Text { has_halo, ..text }.into()),
        );
        elements.extend(
            number
                .into_iter()
                .flat_map(|own| self::number(own, row, point(11.0, area.bottom - 11.0))),
        );

        let [from, to] = row.ends.map(|lifeline| &self.sequence.lifelines[lifeline]);
        let subject = match row.shape {
            Shape::Call { .. } | Shape::Response { .. } => format!("{from} to {to}: "),
            Shape::Note if from == to => format!("{from}: "),
            Shape::Note | Shape::Gap => String::new(),
        };
        let number = number.map(|number| format!("{number}. ")).unwrap_or_default();
        Strip { area, description: format!("{number}{subject}{}", row.words()), elements }
    }
}

/// Lines of text around a point.
fn stacked(
    lines: &[String],
    centre: Point,
    font: Font,
    colour: Colour,
) -> impl Iterator<Item = Text> {
    let first = centre.y - LINE * (lines.len() as f64 - 1.0) / 2.0 + 0.36 * font.size;
    (0..).zip(lines).map(move |(index, line)| {
        let at = point(centre.x, first + LINE * f64::from(index));
        font.write(line.trim_end(), at, colour).anchored(Anchor::Middle)
    })
}

/// A message. One that a node sends to itself or to a replica on its own lifeline is short.
fn arrow([from, to]: [Point; 2], is_dashed: bool, is_lost: bool, colour: Colour) -> [Element; 2] {
    let from = if from == to { from + point(24.0, 0.0) } else { from };
    let end = if is_lost { from.towards(to, LOST_AT) } else { to };
    let back = (from - to).unit() * 8.0;
    let tip = match is_lost {
        true => Path::new(format!("M{}l9 9m0 -9l-9 9", end - point(4.5, 4.5))).stroked(colour, 1.8),
        false => Path::new(
            polyline(&[end + back + point(0.0, 3.6), end, end + back - point(0.0, 3.6)]) + "Z",
        )
        .filled(colour),
    };
    let shaft = Path::new(polyline(&[from, end + back])).stroked(colour, 1.3);
    [shaft.dashed(is_dashed.then_some("4 3")).into(), tip.into()]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_name_takes_room_from_short_ones_instead_of_breaking() {
        let names = ["customers", "db", "payments", "api"].map(String::from);
        let columns = columns(&names, 240.0);
        assert!((columns.iter().sum::<f64>() - 240.0).abs() < 0.01, "{columns:?}");
        for (name, column) in names.iter().zip(columns) {
            assert_eq!(name::lines(name, FONT, column - PADDING), [name.as_str()]);
        }
    }
}

//! Puts numbered labels beside lines. Those of one line form a list, as in a UML communication diagram.
//!
//! A list never shrinks, and covers no card or other list. Where room is short it wraps, or moves away on a leader line.

use super::plan::curve::meets;
use crate::drawing::{Colour, Element, Font, Path, Text};
use crate::geometry::{Point, Rect, along, crossing, point, polyline};

const LEADING: f64 = 14.0;
/// The diameter of the disc with the number, and where the text begins.
const DISC: f64 = 18.0;
pub(super) const INDENT: f64 = DISC + 4.0;

/// Where along its line a list can be, the best first; on which side of that point; and how far from it.
const SHARES: [f64; 7] = [0.5, 0.38, 0.62, 0.26, 0.74, 0.12, 0.88];
const SIDES: [f64; 5] = [0.0, 1.0, -1.0, 0.5, -0.5];
const GAPS: [f64; 11] = [5.0, 12.0, 22.0, 34.0, 48.0, 64.0, 84.0, 110.0, 145.0, 190.0, 260.0];

/// Costs, in pixels of distance from the line: for covering a line, for seeming to belong to another line,
/// for a leader line across a node or a label, and for each step through [`SHARES`].
const COVERING_COST: f64 = 120.0;
const AMBIGUITY_COST: f64 = 22.0;
const BLOCKED_COST: f64 = 70.0;
const OFF_CENTRE_COST: f64 = 1.5;
const FORMS: [(Form, f64); 3] = [(Form::Whole, 0.0), (Form::Wrapped, 9.0), (Form::Number, 900.0)];

#[derive(Clone, Copy, PartialEq)]
enum Form {
    Whole,
    Wrapped,
    Number,
}

/// The labels of one line, and a remark below them, which may be empty.
pub(super) struct List<'a> {
    pub line: &'a [Point],
    pub entries: Vec<&'a str>,
    pub remark: &'a str,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Label {
    /// Empty if the stage has room only for the number.
    pub rows: Vec<String>,
    /// The area of the number and the rows.
    pub area: Rect,
    /// What joins a list to its line if it is not right beside it.
    pub leader: Option<[Point; 2]>,
    font: Font,
}

impl Label {
    pub fn disc(&self) -> Rect {
        let corner = point(self.area.left, self.area.top);
        Rect::spanned(corner, corner + point(DISC, DISC))
    }

    pub(super) fn number(&self, number: usize, colour: Colour) -> Vec<Element> {
        let disc = Path::circle(self.disc().centre(), DISC / 2.0).filled(colour);
        let digit = Font::bold(12.0).centre(&number.to_string(), self.disc(), Colour::Card);
        vec![disc.into(), digit.into()]
    }

    pub(super) fn text(&self, colour: Colour) -> Vec<Element> {
        let write = |(row, index): (&String, u8)| {
            let foot =
                point(self.area.left + INDENT, self.area.top + 13.0 + LEADING * f64::from(index));
            Text { has_halo: true, ..self.font.write(row, foot, colour) }.into()
        };
        self.rows.iter().zip(0..).map(write).collect()
    }

    pub(super) fn leader_line(&self, colour: Colour) -> Vec<Element> {
        let Some(ends) = self.leader else { return Vec::new() };
        let line = Path::new(polyline(&ends)).stroked(colour, 1.0).dashed(Some("1 3"));
        vec![line.into(), Path::circle(ends[0], 2.5).filled(colour).into()]
    }
}

impl Form {
    fn rows(self, text: &str) -> Vec<String> {
        let text = match self {
            Form::Whole => text.into(),
            Form::Wrapped => text.replace(", ", ",\n"),
            Form::Number => String::new(),
        };
        text.lines().map(String::from).collect()
    }
}

impl List<'_> {
    /// Its labels below each other from the origin, and the size of all.
    fn stacked(&self, form: Form, font: Font) -> (Vec<Label>, Point) {
        let mut labels = Vec::new();
        let mut size = Point::default();
        for (count, entry) in (1..).zip(&self.entries) {
            let mut rows = form.rows(entry);
            if count == self.entries.len() && form != Form::Number && !self.remark.is_empty() {
                rows.push(self.remark.into());
            }
            let right = rows.iter().map(|row| INDENT + font.width(row)).fold(DISC, f64::max);
            let bottom = size.y + DISC + LEADING * rows.len().saturating_sub(1) as f64;
            let area = Rect { left: 0.0, top: size.y, right, bottom };
            labels.push(Label { rows, area, leader: None, font });
            size = point(size.x.max(right), bottom + 1.0);
        }
        (labels, size)
    }
}

/// The stage while it fills.
pub(super) struct Room<'a> {
    pub stage: Rect,
    pub taken: Vec<Rect>,
    pub lines: Vec<&'a [Point]>,
    pub font: Font,
}

impl Room<'_> {
    /// Takes the cheapest place for a list. Returns its labels.
    pub fn take(&mut self, list: &List) -> Vec<Label> {
        // On a full stage, the numbers lie on the line.
        let anchors = SHARES.map(|share| along(list.line, share));
        let mut best = (Form::Number, anchors[0], Rect::around(anchors[0], DISC, DISC));
        let mut least = 2.0 * FORMS[FORMS.len() - 1].1;

        for (form, form_cost) in FORMS {
            let (_, size) = list.stacked(form, self.font);
            for gap in GAPS {
                for (step, anchor) in anchors.iter().enumerate() {
                    let base = form_cost + gap + OFF_CENTRE_COST * step as f64;
                    for area in around(*anchor, size, gap) {
                        if base >= least {
                            break;
                        }
                        // What would leave the stage slides along its edge.
                        let centres = Rect::around(
                            self.stage.centre(),
                            self.stage.width() - size.x - 1.0,
                            self.stage.height() - size.y - 1.0,
                        );
                        let area = area.moved(centres.clamp(area.centre()) - area.centre());
                        let cost = base + self.cost(area, *anchor, list.line);
                        if cost < least {
                            least = cost;
                            best = (form, *anchor, area);
                        }
                    }
                }
            }
        }

        let (form, anchor, area) = best;
        let (mut labels, _) = list.stacked(form, self.font);
        for label in &mut labels {
            label.area = label.area.moved(point(area.left, area.top));
        }
        let ends = labels.iter().map(|label| label.area.clamp(anchor));
        let end = ends.min_by(|a, b| a.distance(anchor).total_cmp(&b.distance(anchor)));
        if !meets(list.line, area.grown(GAPS[1] + 1.0))
            || self.is_ambiguous(area, anchor, list.line)
        {
            labels[0].leader = end.map(|end| [anchor, end]);
        }
        self.taken.push(area.grown(3.0));
        labels
    }

    fn cost(&self, area: Rect, anchor: Point, own: &[Point]) -> f64 {
        if !self.stage.covers(area) || self.taken.iter().any(|other| other.overlaps(area)) {
            return f64::INFINITY;
        }
        let covered = |lines: &[&[Point]]| {
            lines.iter().filter(|line| meets(line, area.grown(2.0))).count() as f64
        };
        let blocking = self.taken.iter().filter(|other| other.meets(anchor, area.clamp(anchor)));
        COVERING_COST * covered(&self.lines)
            + BLOCKED_COST * blocking.count() as f64
            + AMBIGUITY_COST * f64::from(self.is_ambiguous(area, anchor, own))
    }

    /// Whether another line is right beside a list, or between the list and its own line.
    fn is_ambiguous(&self, area: Rect, anchor: Point, own: &[Point]) -> bool {
        let is_between =
            |leg: &[Point]| crossing(anchor, area.clamp(anchor), leg[0], leg[1]).is_some();
        let mut others = self.lines.iter().filter(|line| **line != own);
        others.any(|line| meets(line, area.grown(GAPS[0])) || line.windows(2).any(is_between))
    }
}

/// The areas of a size that have a side or a corner at a gap from a point.
fn around(anchor: Point, size: Point, gap: f64) -> impl Iterator<Item = Rect> {
    let sides = SIDES.iter().flat_map(|x| SIDES.iter().map(|y| point(*x, *y)));
    sides.filter(|side| side.x.abs().max(side.y.abs()) == 1.0).map(move |side| {
        let touching = anchor + point(side.x * size.x, side.y * size.y) * 0.5;
        Rect::around(touching + side.unit() * gap, size.x, size.y)
    })
}

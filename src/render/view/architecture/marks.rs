//! What a review puts on a diagram: the numbers of its findings, its bottleneck and its open questions.

use super::details::Assumption;
use crate::drawing::{Colour, Element, Font, Path, Text};
use crate::geometry::{Point, Rect, point};

/// The height of the label of an assumption or of a bottleneck.
pub(super) const PILL_HEIGHT: f64 = 15.0;

/// The radius of a [`dot`].
pub(super) const DOT_RADIUS: f64 = 3.6;

/// The marks of a review or a user. Blocks and edges have their indexes in the architecture.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Marks {
    /// The findings, the gravest first.
    pub findings: Vec<Badge>,
    /// The block that limits the capacity.
    pub bottleneck: Option<usize>,
    /// The card that the user has selected, or the route.
    pub selected_card: Option<usize>,
    pub selected_route: Option<usize>,
    /// Where the user has dropped what is cut off. The plan has those of cards and regions already.
    pub places: Vec<scenario::places::Place>,
}

/// The number of a finding, on the card of its block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Badge {
    /// The index of the block.
    pub block: usize,
    /// The number that the review gives it.
    pub number: usize,
    /// Whether it is about damage to data, and not about an outage.
    pub is_violation: bool,
}

impl Badge {
    pub(super) fn colour(self) -> Colour {
        if self.is_violation { Colour::Violation } else { Colour::Fault }
    }
}

/// The numbers of findings in squares along the top of a card, as many as fit.
pub(super) fn numbers(card: Rect, findings: &[&Badge]) -> Vec<Element> {
    const SIDE: f64 = 19.0;
    const FONT: Font = Font::bold(12.0);

    let (mut left, mut elements) = (card.left - 9.0, Vec::new());
    for badge in findings {
        let digits = badge.number.to_string();
        let width = (FONT.width(&digits) + 8.0).floor().max(SIDE);
        let area = Rect::around(point(left + (width + 1.0) / 2.0, card.top - 2.0), width, SIDE);
        left += width + 1.0;
        if left <= card.right {
            let square = Path::rounded(area, 3.0).filled(badge.colour()).stroked(Colour::Card, 1.5);
            elements.extend([square.into(), FONT.centre(&digits, area, Colour::Card).into()]);
        }
    }
    elements
}

pub(super) fn pill_width(text: &str) -> f64 {
    (Font::LABEL.width(text) + 10.0).max(PILL_HEIGHT)
}

/// A remark in an amber outline, around a point.
pub(super) fn remark(text: &str, at: Point) -> [Element; 2] {
    let area = Rect::around(at, pill_width(text), PILL_HEIGHT);
    let plate = Path::rounded(area, PILL_HEIGHT).filled(Colour::Card).stroked(Colour::Amber, 1.0);
    [plate.into(), Font::LABEL.centre(text, area, Colour::Amber).into()]
}

/// The longest label of an assumption that fits a width.
pub(super) fn assumption_text(assumed: &Assumption, room: f64) -> Option<String> {
    assumed.texts().into_iter().find(|text| pill_width(text) <= room)
}

/// The quiet sign of an assumption that is not spelled out.
pub(super) fn dot(at: Point) -> Element {
    Path::circle(at, DOT_RADIUS).filled(Colour::Amber).stroked(Colour::Card, 1.0).into()
}

/// The sign of a violation.
pub(super) fn diamond(at: Point) -> [Element; 2] {
    let outline = Path::new(format!("M{}l10 10l-10 10l-10 -10Z", at - point(0.0, 10.0)));
    [
        outline.filled(Colour::Violation).stroked(Colour::Card, 1.5).into(),
        Font::bold(12.0).centre("!", Rect::around(at, 0.0, 0.0), Colour::Card).into(),
    ]
}

/// About the areas of some badges, each of which is a text on a plate.
pub(super) fn plates(badges: &[Element]) -> impl Iterator<Item = Rect> {
    let areas = badges.iter().filter_map(Element::as_text).map(Text::area);
    areas.map(|area| Rect::around(area.centre(), area.width() + 14.0, 19.0))
}

//! Layouts in tiers: columns from left to right, or rows from top to bottom if the area is narrow.
//!
//! It places items of given sizes so that none overlap, and so that no link passes behind another
//! item if that can be avoided. [`super::tier_shapes`] has the possible shapes of a tier.

use super::candidates::{Cards, LEAST_GAP};
use super::tier_shapes;
use super::tier_shapes::TierShape;
use crate::geometry::{Point, Rect, point};
use kernel::order::by_key;

/// An item in a tier.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Item {
    /// The number of its tier.
    pub tier: u8,
    /// The area that it needs, relative to its centre.
    pub foot: Rect,
}

/// The minimum distance around everything.
pub const AIR: f64 = LEAST_GAP / 2.0;
/// The maximum useful distance between tiers, at scale 1.
const GAP_MAX: f64 = 300.0;
/// How far a tier can be from the centre line, at scale 1.
const SHIFT_MAX: f64 = 125.0;
/// A flow with this many tiers may be folded.
const LONG: usize = 5;
/// The cost of a flow across the longer side of its area.
const TURNED: f64 = 2.0;
/// Two straight rows are easier to follow than a long zigzag.
const FOLDED: f64 = -1.5;

/// The flows that some items can form, each with a cost for how odd it looks.
pub(super) fn arrangements(
    items: &[Item],
    edges: &[(usize, usize)],
    region: Rect,
    scale: f64,
) -> Vec<(Vec<Point>, f64)> {
    let prefers_upright = region.width() < region.height();
    let mut arrangements = Vec::new();
    for is_upright in [false, true] {
        let flow = Flow::of(items, edges, region, scale, is_upright);
        let cost = if is_upright == prefers_upright { 0.0 } else { TURNED };
        // Wide cards in a zigzag have longer links than in a line.
        for zigzag in [0.0, 1.0, -1.0] {
            let placed = flow.as_ref().and_then(|flow| flow.placed(zigzag));
            arrangements.extend(placed.map(|(centres, oddness)| (centres, cost + oddness)));
        }
    }
    arrangements.extend(folded(items, region, scale).map(|centres| (centres, FOLDED)));
    arrangements
}

pub(super) fn cards<'a>(items: &[Item], links: &'a [(usize, usize)]) -> Cards<'a> {
    Cards { feet: items.iter().map(|item| item.foot).collect(), links }
}

/// A long flow in two rows: the first half from left to right, and below it the rest from right to left.
fn folded(items: &[Item], region: Rect, scale: f64) -> Option<Vec<Point>> {
    let tiers = Some(tiers(items)).filter(|tiers| tiers.len() >= LONG)?;
    let (first, rest) = tiers.split_at(tiers.len().div_ceil(2));
    let middle = region.centre().y;

    let mut centres = vec![Point::default(); items.len()];
    for (half, area, is_reversed) in [
        (first.concat(), Rect { bottom: middle, ..region }, false),
        (rest.concat(), Rect { top: middle, ..region }, true),
    ] {
        let own: Vec<Item> = half.iter().map(|index| items[*index]).collect();
        for (index, at) in half.iter().zip(Flow::of(&own, &[], area, scale, false)?.placed(0.0)?.0)
        {
            centres[*index] =
                if is_reversed { point(area.left + area.right - at.x, at.y) } else { at };
        }
    }
    Some(centres)
}

/// A tier that is being placed.
struct Column {
    /// The indexes of its items.
    items: Vec<usize>,
    /// Its possible shapes.
    forms: Vec<TierShape>,
}

/// The chosen shape of a tier, and its distance from the centre line, from -1 to 1.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Choice {
    form: usize,
    shift: f64,
}

/// All tiers, from left to right. If it is upright, its region and its columns have their axes swapped.
struct Flow<'a> {
    cards: Cards<'a>,
    columns: Vec<Column>,
    region: Rect,
    scale: f64,
    is_upright: bool,
    /// How far neighbouring tiers can reach past each other and still be in order.
    overhang: f64,
}

impl<'a> Flow<'a> {
    fn of(
        items: &[Item],
        edges: &'a [(usize, usize)],
        region: Rect,
        scale: f64,
        is_upright: bool,
    ) -> Option<Flow<'a>> {
        let turned = |area: Rect| if is_upright { transposed(area) } else { area };
        let region = turned(region);
        let mut overhang = f64::MAX;
        let mut columns = Vec::new();
        for tier in tiers(items) {
            let foot =
                turned(tier.iter().map(|index| items[*index].foot.grown(AIR)).reduce(Rect::union)?);
            let adjacent = edges.iter().any(|(a, b)| tier.contains(a) && tier.contains(b));
            let forms = tier_shapes::of(tier.len(), foot, region.height(), scale, adjacent);
            overhang = overhang.min(0.6 * foot.width());
            columns.push(Column { items: tier, forms });
        }
        Some(Flow { cards: cards(items, edges), columns, region, scale, is_upright, overhang })
    }

    /// The best centres that are found by changing one tier at a time. At first, each tier has its narrowest shape,
    /// and they are shifted by `zigzag` in alternate directions.
    fn placed(&self, zigzag: f64) -> Option<(Vec<Point>, f64)> {
        let mut choices = Vec::new();
        for (column, shift) in self.columns.iter().zip([-zigzag, zigzag].into_iter().cycle()) {
            let width = |form: &usize| column.forms[*form].extent.width() as u32;
            choices.push(Choice { form: (0..column.forms.len()).min_by_key(width)?, shift });
        }

        let mut least = self.cost(&choices, f64::MAX)?;
        for _pass in 0..3 {
            let before = least;
            for (index, column) in self.columns.iter().enumerate() {
                let mut best = choices[index];
                for (form, shape) in column.forms.iter().enumerate() {
                    let can_move = shape.extent.height() + 1.0 < self.region.height();
                    let shifts: &[f64] =
                        if can_move { &[0.0, -1.0, 1.0, -0.5, 0.5] } else { &[0.0] };
                    for &shift in shifts {
                        choices[index] = Choice { form, shift };
                        if let Some(cost) = self.cost(&choices, least) {
                            (least, best) = (cost, choices[index]);
                        }
                    }
                }
                choices[index] = best;
            }
            if least == before {
                break;
            }
        }
        Some((self.centres(&choices)?, oddness(&choices)))
    }

    /// The resulting centres; `None` if they do not fit.
    fn centres(&self, choices: &[Choice]) -> Option<Vec<Point>> {
        let chosen = || self.columns.iter().zip(choices);
        let gaps = self.columns.len().saturating_sub(1) as f64;
        let width: f64 =
            chosen().map(|(column, choice)| column.forms[choice.form].extent.width()).sum();
        let spare = self.region.width() - width;
        if spare < -self.overhang * gaps {
            return None;
        }

        let gap = (spare / gaps.max(1.0)).min(GAP_MAX * self.scale);
        let mut left = self.region.centre().x - (width + gaps * gap) / 2.0;
        let mut centres = vec![Point::default(); self.cards.feet.len()];
        for (column, choice) in chosen() {
            let TierShape { spots, extent } = &column.forms[choice.form];
            let slack =
                ((self.region.height() - extent.height()) / 2.0).min(SHIFT_MAX * self.scale);
            let middle = self.region.centre().y + choice.shift * slack;
            for (index, spot) in column.items.iter().zip(spots) {
                let at = *spot + point(left - extent.left, middle - extent.centre().y);
                centres[*index] = if self.is_upright { point(at.y, at.x) } else { at };
            }
            left += extent.width() + gap;
        }
        Some(centres)
    }

    /// The cost of some choices, if it is below a bound.
    fn cost(&self, choices: &[Choice], bound: f64) -> Option<f64> {
        let cost = oddness(choices) + self.cards.cost(&self.centres(choices)?, bound);
        (cost < bound - 1e-6).then_some(cost)
    }
}

/// The cost of tiers that are not straight, or not on the centre line.
fn oddness(choices: &[Choice]) -> f64 {
    choices
        .iter()
        .map(|choice| 1.5 * choice.form.min(1) as f64 + 0.4 * choice.shift.abs().ceil())
        .sum()
}

/// The items of each tier that is not empty, in order.
fn tiers(items: &[Item]) -> Vec<Vec<usize>> {
    let mut order: Vec<usize> = (0..items.len()).collect();
    by_key(&mut order, |it| u64::from(items[*it].tier));
    let same = |a: &usize, b: &usize| items[*a].tier == items[*b].tier;
    order.chunk_by(same).map(<[usize]>::to_vec).collect()
}

/// The rectangle with its axes swapped.
fn transposed(rect: Rect) -> Rect {
    Rect { left: rect.top, top: rect.left, right: rect.bottom, bottom: rect.right }
}

#[cfg(test)]
mod tests {
    use super::*;

    const REGION: Rect = Rect { left: 0.0, top: 0.0, right: 1_000.0, bottom: 600.0 };

    fn item(tier: u8) -> Item {
        Item { tier, foot: Rect::around(Point::default(), 136.0, 90.0) }
    }

    fn items(tiers: &[u8]) -> Vec<Item> {
        tiers.iter().map(|tier| item(*tier)).collect()
    }

    /// The best arrangement in which no link passes behind another item.
    fn fit(items: &[Item], edges: &[(usize, usize)], region: Rect) -> Option<Vec<Point>> {
        let (mut arrangements, cards) =
            (arrangements(items, edges, region, 1.0), cards(items, edges));
        arrangements.retain(|(centres, _)| cards.is_clear(centres));
        cards.best(arrangements).map(|(centres, _)| centres)
    }

    #[test]
    fn tiers_stand_from_left_to_right_with_their_cards_on_one_line() {
        let at = fit(&items(&[0, 3, 7]), &[(0, 1), (1, 2)], REGION).expect("room");
        assert!(at[0].x < at[1].x && at[1].x < at[2].x);
        assert!(at.iter().all(|it| (it.y - at[0].y).abs() < 0.1));
    }

    #[test]
    fn on_narrow_ground_they_stand_from_top_to_bottom() {
        let narrow = Rect { right: 300.0, ..REGION };
        let at = fit(&items(&[0, 1, 1, 2]), &[], narrow).expect("room");
        assert!(at[0].y < at[1].y && at[1].x < at[2].x && at[2].y < at[3].y);
    }

    #[test]
    fn a_long_flow_is_folded_if_it_is_too_wide() {
        let (items, edges) = (items(&[0, 1, 2, 3, 4, 5]), [(0, 1), (1, 2), (2, 3), (3, 4), (4, 5)]);
        let narrower = Rect { right: 700.0, ..REGION };
        let at = fit(&items, &edges, narrower).expect("room");
        assert!(at[0].x < at[2].x && at[2].y < at[3].y && at[3].x > at[5].x);
    }

    #[test]
    fn a_tie_over_a_tier_does_not_pass_behind_it() {
        let items = items(&[0, 1, 2]);
        let edges = [(0, 1), (1, 2), (0, 2)];
        assert!(fit(&items, &edges, REGION).is_some());
    }

    #[test]
    fn a_tier_that_talks_among_itself_bows() {
        for count in 3..=4 {
            let items = items(&vec![1; count]);
            let pairs = (0..count).flat_map(|a| (0..a).map(move |b| (a, b)));
            let edges: Vec<_> = pairs.collect();
            assert!(fit(&items, &edges, REGION).is_some());
        }
    }

    #[test]
    fn a_tier_that_is_too_long_for_one_column_gets_several() {
        let items = items(&[0, 1, 1, 1, 1, 1, 1, 1]);
        let arrangements = arrangements(&items, &[(0, 1)], REGION, 1.0);
        assert!(cards(&items, &[(0, 1)]).best(arrangements).is_some());
    }

    #[test]
    fn a_long_tier_lets_ties_pass_between_its_items() {
        // One item linked to six others; and two items that are linked to five, which are linked to
        // each other.
        let ask: Vec<_> = (1..7).map(|it| (0, it)).collect();
        let mut all: Vec<_> = (1..6).flat_map(|a| (1..a).map(move |b| (a, b))).collect();
        all.extend((1..6).flat_map(|it| [(0, it), (it, 6)]));
        for (tiers, edges) in
            [([0, 1, 1, 1, 1, 1, 1].as_slice(), ask), (&[0, 1, 1, 1, 1, 1, 2], all)]
        {
            let items = items(tiers);
            let wide = Rect { right: 1_200.0, bottom: 760.0, ..REGION };
            assert!(fit(&items, &edges, wide).is_some());
        }
    }

    #[test]
    fn what_does_not_fit_is_refused() {
        let small = Rect { right: 100.0, bottom: 100.0, ..REGION };
        assert!(fit(&items(&[0]), &[], small).is_none());
        assert!(fit(&items(&[0; 50]), &[], REGION).is_none());
        assert!(fit(&[], &[], small).is_some_and(|at| at.is_empty()));
    }
}

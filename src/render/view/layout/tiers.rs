//! Layouts in tiers: columns from left to right, or rows from top to bottom if the area is narrow.
//!
//! It places items of given sizes so that none overlap, and so that no link passes behind another
//! item if that can be avoided. [`super::tier_shapes`] has the possible shapes of a tier.

use super::formation::Style;
use super::tier_shapes;
use super::tier_shapes::TierShape;
use crate::geometry::{Point, Rect, clamp, passes, point};
use kernel::order::by_key;
use std::ops::Range;

/// An item in a tier.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Item {
    /// The number of its tier.
    pub tier: u8,
    /// The area that it needs, relative to its centre.
    pub foot: Rect,
    /// The minimum distance between its centre and links of other items.
    pub radius: f64,
    /// The area of its widgets, relative to its centre, which links of other items should avoid.
    pub widgets: Option<Rect>,
}

/// The minimum distance around everything.
pub const AIR: f64 = 4.0;
/// The minimum distance between tiers at scale 1, over which links and messages can still be
/// distinguished.
const GAP: f64 = 56.0;
/// The maximum useful distance between tiers, at scale 1.
const GAP_MAX: f64 = 190.0;
/// With more items than this, links cannot be followed by eye anyway, and avoiding them would take
/// too long.
const FOLLOWED: usize = 40;
/// With more links than this, nodes are not made smaller than [`SMALL`] for the sake of clear links:
/// nobody could follow them either way.
const LINKS: usize = 60;
/// The scale below which nodes are small.
const SMALL: f64 = 0.7;

/// Places items within an area, and returns their centres in the given order. `edges` are pairs of
/// linked items. Except for the last style, no link passes behind another item. `None` if they do
/// not fit.
pub fn fit(
    items: &[Item],
    edges: &[(usize, usize)],
    region: Rect,
    scale: f64,
    style: Style,
) -> Option<Vec<Point>> {
    let across = |upright: bool| {
        if !upright {
            return columns(items, edges, region, scale, style);
        }
        let turned: Vec<Item> = items.iter().map(transposed_item).collect();
        let positions = columns(&turned, edges, transposed(region), scale, style)?;
        Some(positions.into_iter().map(|at| point(at.y, at.x)).collect())
    };
    if edges.len() > LINKS && scale < SMALL && style != Style::Any {
        return None;
    }
    let narrow = region.width() < region.height();
    let clear = |upright: bool| {
        across(upright).filter(|positions: &Vec<Point>| is_clear(items, edges, positions))
    };
    match style {
        Style::Clear if !narrow => {
            clear(false).or_else(|| folded(items, edges, region, scale, style))
        }
        Style::Clear => clear(narrow),
        Style::Turned | Style::Staggered => clear(narrow)
            .or_else(|| clear(!narrow))
            .or_else(|| folded(items, edges, region, scale, style)),
        Style::Any => across(narrow)
            .or_else(|| folded(items, edges, region, scale, style).filter(|_| !narrow))
            .or_else(|| across(!narrow)),
    }
}

/// A long flow needs less width in two rows: the first half from left to right, and below it the rest
/// from right to left.
const LONG: usize = 6;

fn folded(
    items: &[Item],
    edges: &[(usize, usize)],
    region: Rect,
    scale: f64,
    style: Style,
) -> Option<Vec<Point>> {
    let tiers = tiers(items);
    if tiers.len() < LONG {
        return None;
    }
    let (first, rest) = tiers.split_at(tiers.len().div_ceil(2));
    let (first, rest) = (first.concat(), rest.concat());
    let height = |half: &[usize]| {
        half.iter().map(|it| items[*it].foot.height()).fold(0.0, f64::max) + 2.0 * AIR
    };
    let spare = region.height() - height(&first) - height(&rest);
    let middle = region.top + height(&first) + spare / 2.0;
    let mut positions = vec![Point::default(); items.len()];
    for (half, area, back) in [
        (first, Rect { bottom: middle, ..region }, false),
        (rest, Rect { top: middle, ..region }, true),
    ] {
        let tier = |it: usize| if back { u8::MAX - items[it].tier } else { items[it].tier };
        let own: Vec<Item> = half.iter().map(|it| Item { tier: tier(*it), ..items[*it] }).collect();
        let position = |it: usize| half.iter().position(|own| *own == it);
        let linked: Vec<(usize, usize)> =
            edges.iter().filter_map(|(a, b)| position(*a).zip(position(*b))).collect();
        for (it, at) in half.iter().zip(columns(&own, &linked, area, scale, style)?) {
            positions[*it] = at;
        }
    }
    is_clear(items, edges, &positions).then_some(positions)
}

/// A tier that is being placed.
struct Column {
    /// The indexes of its items.
    items: Range<usize>,
    /// Its possible shapes.
    forms: Vec<TierShape>,
}

/// The chosen shape of a tier, and its distance from the centre line.
#[derive(Clone, Copy, Debug, Default)]
struct Choice {
    form: usize,
    shift: f64,
}

/// A link, and the items of all tiers from one end to the other: it cannot pass behind others.
struct Link {
    ends: (usize, usize),
    near: Range<usize>,
}

/// All tiers, from left to right.
struct Flow {
    /// The items of the first tier, then of the second, and so on.
    items: Vec<Item>,
    links: Vec<Link>,
    region: Rect,
    scale: f64,
    columns: Vec<Column>,
}

fn columns(
    items: &[Item],
    edges: &[(usize, usize)],
    region: Rect,
    scale: f64,
    style: Style,
) -> Option<Vec<Point>> {
    let tiers = tiers(items);
    let (mut columns, mut position) = (Vec::with_capacity(tiers.len()), vec![(0, 0); items.len()]);
    let mut first = 0;
    for (index, tier) in tiers.iter().enumerate() {
        for (it, own) in tier.iter().zip(first..) {
            position[*it] = (own, index);
        }
        let foot = tier.iter().map(|it| items[*it].foot.grown(AIR)).reduce(Rect::union)?;
        let adjacent = edges.iter().any(|(a, b)| tier.contains(a) && tier.contains(b));
        let mut forms = tier_shapes::of(tier.len(), foot, region.height(), scale, adjacent, style);
        if forms.is_empty() {
            return None;
        }
        // The first tier is curved in the other direction. Rows keep their order.
        if index == 0 && tiers.len() > 1 && (adjacent || style != Style::Any) {
            forms.iter_mut().for_each(TierShape::mirror);
        }
        let items = first..first + tier.len();
        first = items.end;
        columns.push(Column { items, forms });
    }
    let link = |(a, b): &(usize, usize)| {
        let ((a, from), (b, to)) = (position[*a], position[*b]);
        let near = columns[from.min(to)].items.start..columns[from.max(to)].items.end;
        Link { ends: (a, b), near }
    };
    let links = edges.iter().map(link).collect();
    let items = tiers.iter().flatten().map(|it| items[*it]).collect();
    let positions = Flow { items, links, region, scale, columns }.placed()?;
    Some(position.iter().map(|(own, _)| positions[*own]).collect())
}

impl Flow {
    /// The best positions that were found.
    fn placed(&self) -> Option<Vec<Point>> {
        let mut choices = vec![Choice::default(); self.columns.len()];
        let mut positions = self.positions(&choices).or_else(|| {
            // Start with the narrowest shape of each tier.
            for (choice, column) in choices.iter_mut().zip(&self.columns) {
                let widths = column.forms.iter().map(|form| form.extent.width());
                let slim = widths.enumerate().min_by(|a, b| a.1.total_cmp(&b.1));
                choice.form = slim.map_or(0, |it| it.0);
            }
            self.positions(&choices)
        })?;
        if self.items.len() > FOLLOWED {
            return Some(positions);
        }
        let mut least = self.cost(&choices, &positions, f64::MAX)?;
        // Tiers with links behind their items try other shapes or move, until all have tried since
        // the last change.
        let count = self.columns.len();
        let mut tried = 0;
        for index in (0..count).chain(0..count) {
            let before = least;
            for other in self.others(index, choices[index]) {
                if least < 1.0 {
                    return Some(positions);
                }
                let mut next = choices.clone();
                next[index] = other;
                let Some(at) = self.positions(&next) else { continue };
                if let Some(cost) = self.cost(&next, &at, least) {
                    (least, choices, positions) = (cost, next, at);
                }
            }
            tried = if least < before { 1 } else { tried + 1 };
            if tried == count {
                break;
            }
        }
        Some(positions)
    }

    /// The alternatives for a tier: another shape, or another distance from the centre line.
    fn others(&self, index: usize, now: Choice) -> Vec<Choice> {
        let column = &self.columns[index];
        let radii = self.items[column.items.clone()].iter().map(|it| it.radius);
        let step = radii.fold(0.0, f64::max) + AIR;
        let shifts = [1.0, -1.0, 1.5, -1.5, 2.5, -2.5].map(|it| it * step);
        let forms = (0..column.forms.len()).filter(|form| *form != now.form);
        let mut list: Vec<Choice> =
            shifts.iter().map(|shift| Choice { shift: *shift, ..now }).collect();
        list.extend(forms.flat_map(|form| {
            [0.0].into_iter().chain(shifts).map(move |shift| Choice { form, shift })
        }));
        list
    }

    /// The resulting positions; `None` if they do not fit.
    fn positions(&self, choices: &[Choice]) -> Option<Vec<Point>> {
        let forms = || self.columns.iter().zip(choices).map(|(it, choice)| &it.forms[choice.form]);
        let gaps = self.columns.len().saturating_sub(1) as f64;
        let least = self.scale * GAP * gaps;
        let width: f64 = forms().map(|it| it.extent.width()).sum();
        let free = self.region.width() - width - least;
        if free < 0.0 {
            return None;
        }
        let most = (GAP_MAX - GAP) * self.scale;
        let gap = if gaps > 0.0 { GAP * self.scale + (free / gaps).min(most) } else { 0.0 };
        // The possible positions of the centre of a tier.
        let middle = |extent: Rect| {
            let (low, high) = (self.region.top - extent.top, self.region.bottom - extent.bottom);
            (low, high.max(low))
        };
        // All centres are on one line, if there is enough space above and below.
        let (low, high) = forms()
            .map(|it| middle(it.extent))
            .fold((f64::MIN, f64::MAX), |(low, high), it| (low.max(it.0), high.min(it.1)));
        let line = clamp((low + high) / 2.0, self.region.top, self.region.bottom);
        let mut left = self.region.centre().x - (width + gaps * gap) / 2.0;
        let mut positions = Vec::with_capacity(self.items.len());
        for (form, choice) in forms().zip(choices) {
            let (low, high) = middle(form.extent);
            let at = point(left - form.extent.left, clamp(line + choice.shift, low, high));
            positions.extend(form.spots.iter().map(|spot| at + *spot));
            left += form.extent.width() + gap;
        }
        Some(positions)
    }

    /// The cost of some positions: links behind items, links behind widgets, and unusual shapes and
    /// distances. `None` if it is not below a limit.
    fn cost(&self, choices: &[Choice], positions: &[Point], bound: f64) -> Option<f64> {
        let odd: f64 =
            choices.iter().map(|it| it.form as f64 * 0.04 + it.shift.abs() * 0.0005).sum();
        let cost = |flaws: usize| flaws as f64 * 2.0 + odd.min(0.9);
        let mut flaws = 0;
        // Counting stops when it is clear that the cost is too high.
        for Link { ends: (a, b), near } in &self.links {
            let (items, others) = (&self.items[near.clone()], &positions[near.clone()]);
            flaws += 500 * behind(positions[*a], positions[*b], items, others);
            if cost(flaws) >= bound {
                return None;
            }
        }
        for Link { ends: (a, b), near } in &self.links {
            let covered = |it: &usize| {
                let area = self.items[*it].widgets.map(|area| area.moved(positions[*it]));
                area.is_some_and(|area| area.meets(positions[*a], positions[*b]))
            };
            flaws += near.clone().filter(|it| it != a && it != b && covered(it)).count();
        }
        Some(cost(flaws)).filter(|cost| *cost < bound)
    }
}

/// The items of each tier that is not empty, in order.
fn tiers(items: &[Item]) -> Vec<Vec<usize>> {
    let mut order: Vec<usize> = (0..items.len()).collect();
    by_key(&mut order, |it| u64::from(items[*it].tier));
    let same = |a: &usize, b: &usize| items[*a].tier == items[*b].tier;
    order.chunk_by(same).map(<[usize]>::to_vec).collect()
}

/// Whether no link passes behind an item.
fn is_clear(items: &[Item], edges: &[(usize, usize)], positions: &[Point]) -> bool {
    edges.iter().all(|(a, b)| behind(positions[*a], positions[*b], items, positions) == 0)
}

/// The number of items behind which a link passes.
fn behind(a: Point, b: Point, items: &[Item], positions: &[Point]) -> usize {
    let passed = |(item, at): &(&Item, &Point)| passes(a, b, **at, item.radius);
    items.iter().zip(positions).filter(passed).count()
}

/// The rectangle with its axes swapped.
fn transposed(rect: Rect) -> Rect {
    Rect { left: rect.top, top: rect.left, right: rect.bottom, bottom: rect.right }
}

fn transposed_item(item: &Item) -> Item {
    Item { foot: transposed(item.foot), widgets: item.widgets.map(transposed), ..*item }
}

#[cfg(test)]
mod tests {
    use super::*;

    const REGION: Rect = Rect { left: 0.0, top: 0.0, right: 1_000.0, bottom: 600.0 };

    fn item(tier: u8) -> Item {
        let foot = Rect { left: -45.0, top: -45.0, right: 45.0, bottom: 80.0 };
        let widgets = Some(Rect { top: 52.0, ..foot });
        Item { tier, foot, radius: 40.0, widgets }
    }

    fn items(tiers: &[u8]) -> Vec<Item> {
        tiers.iter().map(|tier| item(*tier)).collect()
    }

    #[test]
    fn tiers_stand_from_left_to_right_with_their_discs_on_one_line() {
        let at =
            fit(&items(&[0, 3, 7]), &[(0, 1), (1, 2)], REGION, 1.0, Style::Clear).expect("room");
        assert!(at[0].x < at[1].x && at[1].x < at[2].x);
        assert!(at.iter().all(|it| (it.y - at[0].y).abs() < 0.1));
    }

    #[test]
    fn on_narrow_ground_they_stand_from_top_to_bottom() {
        let narrow = Rect { right: 300.0, ..REGION };
        let at = fit(&items(&[0, 1, 1, 2]), &[], narrow, 1.0, Style::Clear).expect("room");
        assert!(at[0].y < at[1].y && at[1].x < at[2].x && at[2].y < at[3].y);
    }

    #[test]
    fn a_long_flow_is_folded_if_it_is_too_wide() {
        let (items, edges) = (items(&[0, 1, 2, 3, 4, 5]), [(0, 1), (1, 2), (2, 3), (3, 4), (4, 5)]);
        let narrower = Rect { right: 700.0, ..REGION };
        let at = fit(&items, &edges, narrower, 1.0, Style::Clear).expect("room");
        assert!(at[0].x < at[2].x && at[2].y < at[3].y && at[3].x > at[5].x);
        assert!(is_clear(&items, &edges, &at), "{at:?}");
    }

    #[test]
    fn a_tie_over_a_tier_does_not_pass_behind_it() {
        let items = items(&[0, 1, 2]);
        let edges = [(0, 1), (1, 2), (0, 2)];
        let at = fit(&items, &edges, REGION, 1.0, Style::Clear).expect("room");
        assert!(is_clear(&items, &edges, &at), "{at:?}");
    }

    #[test]
    fn a_tier_that_talks_among_itself_bows() {
        for count in 3..=4 {
            let items = items(&vec![1; count]);
            let pairs = (0..count).flat_map(|a| (0..a).map(move |b| (a, b)));
            let edges: Vec<_> = pairs.collect();
            let at = fit(&items, &edges, REGION, 1.0, Style::Clear).expect("room");
            assert!(is_clear(&items, &edges, &at), "{at:?}");
        }
    }

    #[test]
    fn a_tier_is_one_column_where_it_is_to_be_clear() {
        let items = items(&[0, 1, 1, 1, 1, 1]);
        assert!(fit(&items, &[(0, 1)], REGION, 1.0, Style::Clear).is_none());
        assert!(fit(&items, &[(0, 1)], REGION, 1.0, Style::Any).is_some());
    }

    #[test]
    fn a_tier_too_long_for_a_column_lets_ties_pass_between_its_items() {
        // One item linked to six others; and two items that are linked to five, which are linked to
        // each other.
        let ask: Vec<_> = (1..7).map(|it| (0, it)).collect();
        let mut all: Vec<_> = (1..6).flat_map(|a| (1..a).map(move |b| (a, b))).collect();
        all.extend((1..6).flat_map(|it| [(0, it), (it, 6)]));
        for (tiers, edges) in
            [([0, 1, 1, 1, 1, 1, 1].as_slice(), ask), (&[0, 1, 1, 1, 1, 1, 2], all)]
        {
            let items = items(tiers);
            assert!(fit(&items, &edges, REGION, 1.0, Style::Clear).is_none(), "{tiers:?}");
            let wide = Rect { right: 1_200.0, bottom: 760.0, ..REGION };
            let at = fit(&items, &edges, wide, 1.0, Style::Staggered).expect("room");
            assert!(is_clear(&items, &edges, &at), "{at:?}");
        }
    }

    #[test]
    fn more_links_than_anyone_follows_are_not_worth_small_nodes() {
        let clear = |right: usize, scale: f64| {
            let tiers = [vec![0; 8], vec![1; right]].concat();
            let items: Vec<Item> = tiers
                .iter()
                .map(|tier| Item { radius: 1.0, widgets: None, ..item(*tier) })
                .collect();
            let edges: Vec<_> = (0..8).flat_map(|a| (8..8 + right).map(move |b| (a, b))).collect();
            let high = Rect { right: 1_200.0, bottom: 1_100.0, ..REGION };
            fit(&items, &edges, high, scale, Style::Clear).is_some()
        };
        assert!(clear(7, 0.5) && clear(8, 0.7) && !clear(8, 0.5));
    }

    #[test]
    fn what_does_not_fit_is_refused() {
        let small = Rect { right: 100.0, bottom: 100.0, ..REGION };
        assert!(fit(&items(&[0]), &[], small, 1.0, Style::Any).is_none());
        assert!(fit(&items(&[0; 50]), &[], REGION, 1.0, Style::Any).is_none());
        assert!(fit(&[], &[], small, 1.0, Style::Clear).is_some_and(|at| at.is_empty()));
    }
}

//! Star layouts: one item in the centre that all others are linked to.
//!
//! An arrangement is a star if the items of an earlier tier are linked to one item of a later tier
//! and to nothing else.

use super::formation::{centres_within, rings};
use super::tiers::{Item, cards};
use crate::geometry::{Point, Rect};

/// With fewer items, a column looks better.
const LEAST: usize = 4;
/// The maximum horizontal and vertical distance from the centre, at scale 1.
const REACH: (f64, f64) = (330.0, 250.0);

/// The index of the central item, if the items form a star.
pub fn hub(items: &[Item], edges: &[(usize, usize)]) -> Option<usize> {
    let (a, b) = *edges.first()?;
    let hub = if items[a].tier > items[b].tier { a } else { b };
    let satellite = |it: usize| it != hub && items[it].tier < items[hub].tier;
    let star =
        edges.iter().all(|(a, b)| (*a == hub && satellite(*b)) || (*b == hub && satellite(*a)));
    (star && edges.len() >= LEAST && edges.len() + 1 == items.len()).then_some(hub)
}

/// Places a star within an area: the central item in the middle, the others clockwise from the top.
/// `None` if the items are no star or do not fit.
pub fn fit(
    items: &[Item],
    edges: &[(usize, usize)],
    region: Rect,
    scale: f64,
) -> Option<Vec<Point>> {
    let hub = hub(items, edges)?;
    let free = centres_within(region, items.iter().map(|item| item.foot).reduce(Rect::union)?)?;
    let (width, height) = (2.0 * REACH.0 * scale, 2.0 * REACH.1 * scale);
    let free = Rect::around(free.centre(), free.width().min(width), free.height().min(height));

    let mut stars = rings(items.len() - 1, 0.0, free);
    for (centres, _) in &mut stars {
        centres.insert(hub, free.centre());
    }
    cards(items, edges).best(stars).map(|(centres, _)| centres)
}

#[cfg(test)]
mod tests {
    use super::*;

    const REGION: Rect = Rect { left: 0.0, top: 0.0, right: 1_000.0, bottom: 600.0 };

    fn items(tiers: &[u8]) -> Vec<Item> {
        let foot = Rect { left: -45.0, top: -45.0, right: 45.0, bottom: 50.0 };
        tiers.iter().map(|tier| Item { tier: *tier, foot }).collect()
    }

    #[test]
    fn items_with_a_common_link_form_a_star() {
        let items = items(&[1, 0, 0, 0, 0, 0]);
        let edges: Vec<_> = (1..6).map(|it| (0, it)).collect();
        let at = fit(&items, &edges, REGION, 1.0).expect("room");
        assert!((at[1].x - at[0].x).abs() < 0.1 && at[1].y < at[0].y && at[2].x > at[0].x);
        assert!(at[3].y > at[0].y && at[4].y > at[0].y && at[5].x < at[0].x);
    }

    #[test]
    fn a_flow_is_no_star() {
        // In order: a star; an item with two links; links among the others; too few items.
        let edges = [(0, 1), (0, 2), (0, 3), (0, 4)];
        assert_eq!(hub(&items(&[1, 0, 0, 0, 0]), &edges), Some(0));
        assert_eq!(hub(&items(&[0, 1, 1, 1, 1]), &edges), None);
        assert_eq!(hub(&items(&[1, 0, 0, 0, 1]), &edges), None);
        assert_eq!(hub(&items(&[1, 0, 0, 0, 0]), &[(0, 1), (0, 2), (0, 3), (0, 4), (1, 2)]), None);
        assert_eq!(hub(&items(&[1, 0, 0, 0]), &[(0, 1), (0, 2), (0, 3)]), None);
        assert_eq!(hub(&items(&[1, 0]), &[]), None);
    }
}

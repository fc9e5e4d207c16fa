//! Tests all ways of dropping a node, and many strokes.

use super::*;
use crate::geometry::point;
use crate::test_cluster::{DESKTOP, FLOW, INFO};

/// Five servers (0 to 4) and one client (5) on a desktop.
fn stage(groups: &[&[u16]]) -> Layout {
    Layout::of(&INFO, &[0, 0, 0, 0, 0, 1], &ids(groups), DESKTOP)
}

fn ids(groups: &[&[u16]]) -> Vec<Vec<NodeId>> {
    groups.iter().map(|group| group.iter().map(|id| NodeId(*id)).collect()).collect()
}

fn split_into(groups: &[&[u16]]) -> DropEffect {
    DropEffect::Partition(ids(groups))
}

/// Drops a node at a point.
fn put(layout: &Layout, node: u16, at: Point) -> DropEffect {
    drop(layout, DragTarget::Node(NodeId(node)), at)
}

const FAR_LEFT: Point = point(40.0, 300.0);
const FAR_RIGHT: Point = point(1060.0, 300.0);

#[test]
fn the_only_server_is_cut_off_from_its_clients() {
    let layout = Layout::of(&INFO, &[0, 1, 1], &[], DESKTOP);
    let effect = move_sideways(&layout, DragTarget::Node(NodeId(0)), true);
    assert_eq!(effect, split_into(&[&[1, 2], &[0]]));
}

#[test]
fn a_server_pulled_away_stands_alone_on_the_side_where_it_was_dropped() {
    let whole = stage(&[]);
    assert_eq!(put(&whole, 0, FAR_LEFT), split_into(&[&[0], &[1, 2, 3, 4]]));
    assert_eq!(put(&whole, 0, FAR_RIGHT), split_into(&[&[1, 2, 3, 4], &[0]]));
    assert_eq!(put(&whole, 3, point(540.0, 4.0)), split_into(&[&[3], &[0, 1, 2, 4]]));
}

#[test]
fn a_slip_or_a_drop_on_another_server_cuts_nothing() {
    let whole = stage(&[]);
    assert_eq!(put(&whole, 0, whole.at(NodeId(0))), DropEffect::Stay);
    assert_eq!(put(&whole, 0, whole.at(NodeId(0)) + point(20.0, 0.0)), DropEffect::Stay);
    assert_eq!(put(&whole, 0, whole.at(NodeId(2))), DropEffect::Stay);
}

#[test]
fn a_server_dropped_on_another_island_joins_it() {
    let separated = stage(&[&[0], &[1, 2, 3, 4]]);
    let at = separated.islands[0].centre;
    assert_eq!(put(&separated, 1, at), split_into(&[&[0, 1], &[2, 3, 4]]));
    let at = separated.at(NodeId(0)) + point(60.0, 0.0);
    assert_eq!(put(&separated, 4, at), split_into(&[&[0, 4], &[1, 2, 3]]));
}

#[test]
fn a_server_dropped_beyond_the_partition_line_joins_the_other_side() {
    let separated = stage(&[&[0, 1], &[2, 3, 4]]);
    let shore = separated.islands[0].outline.iter().map(|at| at.x).fold(f64::MIN, f64::max);
    let at = point(shore + 5.0, separated.islands[0].centre.y);
    assert_eq!(put(&separated, 2, at), split_into(&[&[0, 1, 2], &[3, 4]]));
}

#[test]
fn returning_the_last_server_heals() {
    let separated = stage(&[&[0], &[1, 2, 3, 4]]);
    assert_eq!(put(&separated, 0, separated.islands[1].centre), DropEffect::Heal);
    let separated = stage(&[&[0, 1], &[2, 3, 4]]);
    let at = separated.islands[1].centre;
    assert_eq!(put(&separated, 0, at), split_into(&[&[1], &[0, 2, 3, 4]]));
}

#[test]
fn a_server_pulled_out_of_an_island_makes_a_third() {
    let separated = stage(&[&[0, 1], &[2, 3, 4]]);
    let outwards = separated.at(NodeId(3)) + point(-150.0, 100.0);
    assert_eq!(put(&separated, 3, outwards), split_into(&[&[3], &[0, 1], &[2, 4]]));
    let inwards = separated.islands[1].centre;
    assert_eq!(put(&separated, 3, inwards), DropEffect::Stay);
}

#[test]
fn a_server_alone_stays_alone_on_its_side_of_the_crack() {
    let separated = stage(&[&[0], &[1, 2, 3, 4]]);
    let beside = separated.at(NodeId(0)) + point(-90.0, -10.0);
    assert_eq!(put(&separated, 0, beside), DropEffect::Stay);
}

#[test]
fn a_client_is_in_no_group_until_it_is_dragged_itself() {
    let whole = stage(&[]);
    assert_eq!(put(&whole, 5, FAR_RIGHT), split_into(&[&[0, 1, 2, 3, 4], &[5]]));
    let separated = stage(&[&[0, 1], &[2, 3, 4]]);
    assert_eq!(separated.group_of(NodeId(5)), None);
    let at = separated.islands[0].centre;
    assert_eq!(put(&separated, 5, at), split_into(&[&[0, 1, 5], &[2, 3, 4]]));
    let joined = stage(&[&[0, 1, 5], &[2, 3, 4]]);
    let at = joined.at(NodeId(3));
    assert_eq!(put(&joined, 5, at), split_into(&[&[0, 1], &[2, 3, 4, 5]]));
}

#[test]
fn a_client_that_is_put_back_reaches_all_sides_again() {
    let (home, client) = (stage(&[]), NodeId(5));
    let place = Place { node: client, part: None, centre: Some([900, 100]) };
    let joined =
        crate::layout::places::arranged(&home, &ids(&[&[0, 1, 5], &[2, 3, 4]]), 1, &[place]);
    assert_eq!(
        put_down(&joined, &home, DragTarget::Node(client), home.at(client)),
        (split_into(&[&[0, 1], &[2, 3, 4]]), Some(Place { centre: None, ..place }))
    );
}

#[test]
fn a_preview_is_what_the_drop_will_make() {
    let separated = stage(&[&[0], &[1, 2, 3, 4]]);
    let preview = |node, at| groups_after(&separated, put(&separated, node, at));
    assert_eq!(preview(0, separated.at(NodeId(0))), separated.groups);
    assert_eq!(preview(0, separated.islands[1].centre), ids(&[]));
    assert_eq!(preview(1, separated.islands[0].centre), ids(&[&[0, 1], &[2, 3, 4]]));
}

#[test]
fn a_stroke_crosses_links_from_its_left_to_its_right() {
    let whole = stage(&[]);
    // A stroke downwards between n0 at the top and n1 to its right: n1 is on the left of the
    // stroke.
    let middle = whole.at(NodeId(0)).towards(whole.at(NodeId(1)), 0.5);
    let stroke = [middle - point(0.0, 20.0), middle + point(0.0, 20.0)];
    assert_eq!(crossed(&whole, &stroke), [(NodeId(1), NodeId(0))]);
    let upwards = [stroke[1], stroke[0]];
    assert_eq!(crossed(&whole, &upwards), [(NodeId(0), NodeId(1))]);
    assert_eq!(crossed(&whole, &[]), []);
    assert_eq!(crossed(&whole, &stroke[..1]), []);
}

#[test]
fn a_stroke_through_the_whole_ring_is_a_partition() {
    let whole = stage(&[]);
    let x = whole.at(NodeId(0)).x + 60.0;
    let stroke = [point(x, 0.0), point(x, 671.0)];
    let split = split(&whole, &crossed(&whole, &stroke));
    // n1 and n2 are on the right of the ring. The client is on the left.
    assert_eq!(split.groups, ids(&[&[0, 3, 4, 5], &[1, 2]]));
    assert_eq!(split.cuts, []);
}

#[test]
fn a_stroke_that_leaves_a_way_around_cuts_links_only() {
    let whole = stage(&[]);
    let cuts = [(NodeId(0), NodeId(1)), (NodeId(0), NodeId(2))];
    assert_eq!(split(&whole, &cuts), Split { groups: vec![], cuts: cuts.to_vec() });
    // Within an existing island that stays connected, a cut remains a cut.
    let separated = stage(&[&[0, 1], &[2, 3, 4]]);
    let cuts = [(NodeId(2), NodeId(3))];
    assert_eq!(split(&separated, &cuts), Split { groups: vec![], cuts: cuts.to_vec() });
}

#[test]
fn a_client_half_cut_off_keeps_its_own_cuts() {
    let whole = stage(&[]);
    let (n0, c0) = (NodeId(0), NodeId(5));
    let mut cuts: Vec<_> = (1..5).map(|other| (n0, NodeId(other))).collect();
    cuts.push((c0, NodeId(1)));
    let split = split(&whole, &cuts);
    assert_eq!(split.groups.len(), 2);
    assert!(split.groups.iter().all(|group| !group.contains(&c0)));
    assert_eq!(split.cuts, [(c0, NodeId(1))]);
}

/// Two clients (0, 1), a gateway (2), two services (3, 4) and a store (5).
fn flow(groups: &[&[u16]]) -> Layout {
    Layout::of(&FLOW, &[0, 0, 1, 2, 3, 4], &ids(groups), DESKTOP)
}

#[test]
fn clients_in_a_flow_can_be_cut_off() {
    let whole = flow(&[]);
    let away = point(whole.at(NodeId(0)).x, 10.0);
    assert_eq!(put(&whole, 0, away), split_into(&[&[0], &[1, 2, 3, 4, 5]]));
    // The remaining nodes, including clients, are in a group too, so the node only returns if it is
    // dragged back.
    let separated = flow(&[&[0], &[1, 2, 3, 4, 5]]);
    assert_eq!(
        put(&separated, 1, separated.islands[0].centre),
        split_into(&[&[0, 1], &[2, 3, 4, 5]])
    );
    assert_eq!(put(&separated, 0, separated.islands[1].centre), DropEffect::Heal);
}

#[test]
fn a_stroke_between_two_tiers_is_a_partition() {
    let whole = flow(&[]);
    let x = (whole.at(NodeId(2)).x + whole.at(NodeId(3)).x) / 2.0;
    let stroke = [point(x, 0.0), point(x, 671.0)];
    let split = split(&whole, &crossed(&whole, &stroke));
    assert_eq!(split.groups, ids(&[&[0, 1, 2], &[3, 4, 5]]));
    assert_eq!(split.cuts, []);
}

#[test]
fn a_stroke_through_one_of_two_ways_leaves_a_way_around() {
    let whole = flow(&[]);
    let middle = whole.at(NodeId(3)).towards(whole.at(NodeId(5)), 0.5);
    let stroke = [middle - point(0.0, 12.0), middle + point(0.0, 12.0)];
    let cuts = crossed(&whole, &stroke);
    assert_eq!(cuts.len(), 1);
    assert_eq!(split(&whole, &cuts), Split { groups: vec![], cuts });
}

/// A hundred clients (0 to 99), a gateway (100), a service (101) and a store (102).
fn rush(groups: &[Vec<NodeId>]) -> Layout {
    let roles = [vec![0; 100], vec![1, 2, 4]].concat();
    Layout::of(&FLOW, &roles, groups, DESKTOP)
}

fn range(ids: std::ops::Range<u16>) -> Vec<NodeId> {
    ids.map(NodeId).collect()
}

#[test]
fn a_node_group_is_partitioned_with_all_its_members() {
    let whole = rush(&[]);
    let groups = vec![range(0..100), range(100..103)];
    assert_eq!(
        drop(&whole, DragTarget::NodeGroup(0), point(30.0, 30.0)),
        DropEffect::Partition(groups.clone())
    );
    let separated = rush(&groups);
    assert_eq!(separated.node_groups.len(), 1);
    assert_eq!(
        drop(&separated, DragTarget::NodeGroup(0), separated.islands[1].centre),
        DropEffect::Heal
    );
    assert_eq!(
        drop(&separated, DragTarget::NodeGroup(0), separated.islands[0].centre),
        DropEffect::Stay
    );
}

#[test]
fn dragging_one_member_away_keeps_the_others_together() {
    let whole = rush(&[]);
    let groups = vec![range(0..1), range(1..103)];
    assert_eq!(put(&whole, 0, point(30.0, 20.0)), DropEffect::Partition(groups.clone()));
    let separated = rush(&groups);
    assert!(
        separated.node_group_of(NodeId(0)).is_none()
            && separated.node_groups[0].members.len() == 99
    );
}

#[test]
fn a_stroke_beside_a_node_group_separates_all_members() {
    let whole = rush(&[]);
    let x = (whole.node_groups[0].area.right + whole.at(NodeId(100)).x) / 2.0 - 10.0;
    let crossed = crossed(&whole, &[point(x, 0.0), point(x, 671.0)]);
    let split = split(&whole, &crossed);
    assert_eq!(split.groups, [range(0..100), range(100..103)]);
    // The link of one example is a single link; the band represents all others.
    let one = [crossed[0]];
    assert_eq!(all_behind(&whole, &one).len(), 1);
    let band =
        crossed.iter().find(|(a, b)| whole.node_group_of(*a).or(whole.node_group_of(*b)).is_some());
    assert_eq!(
        all_behind(&whole, &[*band.expect("crossed")]).len(),
        whole.node_groups[0].hidden.len()
    );
}

#[test]
fn a_node_moves_sideways_between_islands_and_back() {
    let whole = Layout::of(&INFO, &[0; 5], &[], DESKTOP);
    let at = |groups: &[Vec<NodeId>]| Layout::of(&INFO, &[0; 5], groups, DESKTOP);
    let four = ids(&[&[0, 1, 2, 3], &[4]]);
    let n = |id| DragTarget::Node(NodeId(id));
    assert_eq!(move_sideways(&whole, n(4), true), DropEffect::Partition(four.clone()));
    assert_eq!(move_sideways(&whole, n(4), false), split_into(&[&[4], &[0, 1, 2, 3]]));
    // A new island can be created beyond the right one, but not by a node that is already alone.
    let two = ids(&[&[0, 1, 2], &[3, 4]]);
    assert_eq!(move_sideways(&at(&four), n(3), true), DropEffect::Partition(two.clone()));
    assert_eq!(move_sideways(&at(&two), n(3), true), split_into(&[&[0, 1, 2], &[4], &[3]]));
    assert_eq!(move_sideways(&at(&four), n(4), true), DropEffect::Stay);
    assert_eq!(move_sideways(&at(&four), n(4), false), DropEffect::Heal);
}

#[test]
fn a_client_joins_an_island_and_comes_back_to_reach_all() {
    let groups = ids(&[&[0, 1, 2], &[3, 4]]);
    let six = |groups: &[Vec<NodeId>]| Layout::of(&INFO, &[0, 0, 0, 0, 0, 1], groups, DESKTOP);
    let separated = six(&groups);
    let client = DragTarget::Node(NodeId(5));
    let joined = ids(&[&[0, 1, 2], &[3, 4, 5]]);
    assert_eq!(move_sideways(&separated, client, true), DropEffect::Partition(joined.clone()));
    assert_eq!(join(&separated, client, Some(1)), DropEffect::Partition(joined.clone()));
    let joined = six(&joined);
    assert_eq!(join(&joined, client, None), DropEffect::Partition(groups));
    assert_eq!(join(&joined, client, Some(9)), join(&joined, client, None));
}

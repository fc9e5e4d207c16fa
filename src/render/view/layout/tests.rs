//! Tests all layouts: nothing overlaps, and the order is kept.

use super::*;
use crate::geometry::{inside, point};
use crate::test_cluster::{DESKTOP, FLOW, INFO, groups, roles};
use proptest::prelude::*;

const TABLET: (f64, f64) = (700.0, 520.0);
const PHONE: (f64, f64) = (390.0, 420.0);

fn layout(servers: usize, clients: usize, sizes: &[usize], stage: (f64, f64)) -> Layout {
    Layout::of(&INFO, &roles(servers, clients), &groups(sizes), stage)
}

/// All combinations of 3 to 9 servers, 0 to 4 clients and three stages.
fn every_layout() -> impl Iterator<Item = (String, Layout)> {
    let splits: &[&[usize]] = &[
        &[],
        &[1, 2],
        &[2, 3],
        &[3, 2],
        &[1, 4],
        &[4, 1],
        &[1, 1, 3],
        &[1, 3, 1],
        &[2, 2],
        &[2, 1],
        &[3, 4],
        &[4, 5],
        &[1, 8],
        &[3, 3, 3],
        &[1, 1, 1, 1, 1],
    ];
    let cases = (3..=9).flat_map(move |servers: usize| {
        let fitting = splits.iter().filter(move |it| it.iter().sum::<usize>() <= servers);
        fitting.flat_map(move |split| {
            (0..=4).flat_map(move |clients| {
                [DESKTOP, TABLET, PHONE].map(|stage| (servers, clients, *split, stage))
            })
        })
    });
    cases.map(|(servers, clients, split, stage)| {
        let name = format!("{servers} servers, {clients} clients, {split:?} on {stage:?}");
        (name, layout(servers, clients, split, stage))
    })
}

/// Asserts that nothing overlaps or leaves the stage.
fn assert_clear(name: &str, layout: &Layout) {
    assert_eq!(topology::overlaps(layout), [""; 0], "{name}");
}

#[test]
fn nothing_overlaps_and_nothing_leaves_the_stage() {
    for (name, layout) in every_layout() {
        assert_clear(&name, &layout);
    }
}

/// The number of nodes of each role, small enough that even a phone shows all of them individually.
fn counts() -> impl Strategy<Value = Vec<u8>> {
    let count = |most: usize| 0..=most;
    (count(4), count(2), count(3), count(3), count(3)).prop_map(|(a, b, c, d, e)| {
        let roles = [a, b, c, d, e].into_iter().enumerate();
        roles.flat_map(|(role, count)| vec![role as u8; count]).collect()
    })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 300, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_flow_is_clear_whatever_its_nodes_and_groups(
        roles in counts(),
        sides in prop::collection::vec(0usize..4, 16),
        separated in any::<bool>(),
        stage in prop::sample::select(vec![DESKTOP, TABLET, PHONE]),
    ) {
        let mut groups = vec![Vec::new(); 3];
        let separated = if separated { roles.len() } else { 0 };
        for (id, side) in (0..).map(NodeId).zip(&sides).take(separated) {
            // Side 3 means that the node is in no group.
            if let Some(group) = groups.get_mut(*side) {
                group.push(id);
            }
        }
        groups.retain(|group| !group.is_empty());
        let layout = Layout::of(&FLOW, &roles, &groups, stage);
        assert_clear(&format!("{roles:?} {groups:?} {stage:?}"), &layout);
        let tier = |id: NodeId| FLOW.roles[usize::from(roles[id.index()])].tier;
        let group: Vec<NodeId> = layout.ids().collect();
        // In order from left to right or from top to bottom.
        let before = |a: NodeId, b: NodeId| tier(a) < tier(b);
        // If all are linked to a single node of the next tier, they can be around it.
        let highest = group.iter().copied().max_by_key(|id| tier(*id));
        let star = group.len() > 4
            && group.iter().all(|id| Some(*id) == highest || Some(tier(*id)) < highest.map(tier));
        let pairs = || group.iter().flat_map(|a| group.iter().map(move |b| (*a, *b)));
        let ordered = |way: fn(Point) -> f64| {
            pairs().filter(|(a, b)| before(*a, *b)).all(|(a, b)| way(layout.at(a)) < way(layout.at(b)))
        };
        // The last resort is a grid.
        // A narrow stage rather wraps the tiers like text than drops the facts.
        let wraps = stage != DESKTOP && ordered(|at| 1_000.0 * at.y + at.x);
        let flows = star || wraps || !layout.measures.badges || ordered(|at| at.x) || ordered(|at| at.y);
        prop_assert!(flows, "{:?} {:?} {:?}", roles, groups, stage);
        prop_assert_eq!(layout.islands.len(), layout.groups.len());
    }
}

#[test]
fn a_flow_of_a_few_nodes_is_large_enough_to_read() {
    for roles in [&[0, 1, 4][..], &[0, 0, 1, 2, 3, 4], &[0, 0, 0, 1, 4, 4, 4]] {
        for (stage, least) in [(DESKTOP, 0.8), (TABLET, 0.55), (PHONE, 0.35)] {
            let measures = Layout::of(&FLOW, roles, &[], stage).measures;
            assert!(
                measures.badges && measures.scale >= least,
                "{roles:?} {stage:?}: {measures:?}"
            );
        }
    }
}

#[test]
fn everything_is_large_enough_to_read_and_to_touch() {
    for (name, layout) in every_layout() {
        let measures = layout.measures;
        // A phone has space for the states of more than two islands only without widgets.
        let is_crowded = layout.size == PHONE && layout.groups.len() > 2;
        assert!(is_crowded || measures.badges && measures.cells >= 2, "{name}: {measures:?}");
        // Cards do not overlap, so these areas do not either.
        for id in layout.ids() {
            let node = layout.card(id);
            assert!(node.width() >= 24.0 && node.height() >= 24.0, "{name}: {measures:?}");
        }
    }
    for sizes in [&[][..], &[2, 3], &[1, 4]] {
        let roomy = layout(5, 1, sizes, DESKTOP).measures;
        assert!(roomy.scale >= 1.0 && roomy.cells >= 5, "{sizes:?}: {roomy:?}");
    }
}

#[test]
fn neighbours_on_a_ring_stay_at_home_when_they_are_cut_off() {
    for stage in [DESKTOP, TABLET, PHONE] {
        for sizes in [&[1, 4][..], &[2, 3], &[1, 1, 3]] {
            let (whole, parted) = (layout(5, 1, &[], stage), layout(5, 1, sizes, stage));
            assert_eq!((parted.nodes, parted.measures), (whole.nodes, whole.measures));
        }
    }
}

#[test]
fn a_ring_begins_at_the_top_and_clients_stand_below() {
    let layout = layout(5, 2, &[], DESKTOP);
    let [n0, n1, n4, c0] = [0, 1, 4, 5].map(|id| layout.at(NodeId(id)));
    assert!(n0.y < n1.y && n1.x > n0.x && n4.x < n0.x);
    assert!(layout.ids().take(5).all(|id| layout.at(id).y < c0.y));
    assert!(layout.islands.is_empty() && layout.faults.is_empty());
}

#[test]
fn the_same_partition_looks_the_same() {
    assert_eq!(layout(5, 2, &[2, 3], DESKTOP), layout(5, 2, &[2, 3], DESKTOP));
}

#[test]
fn dragging_a_node_away_draws_a_line_beside_it() {
    let whole = layout(5, 0, &[], DESKTOP);
    let at = point(1000.0, 100.0);
    let groups = vec![vec![NodeId(1), NodeId(2), NodeId(3), NodeId(4)], vec![NodeId(0)]];
    let held = whole.held(&groups, DragTarget::Node(NodeId(0)), at);
    assert_eq!(held.at(NodeId(0)), at);
    assert_eq!(held.at(NodeId(3)), whole.at(NodeId(3)));
    assert_eq!(held.faults.len(), 1);
    let crack = &held.faults[0];
    assert!(crack.points.iter().all(|p| !inside(&held.islands[0].outline, *p)));
}

/// Asserts that the boxes of node groups overlap with nothing else, and contain their members.
fn assert_node_groups_clear(name: &str, layout: &Layout) {
    let stage = Rect { left: 0.0, top: 0.0, right: layout.size.0, bottom: layout.size.1 };
    for (index, node_group) in layout.node_groups.iter().enumerate() {
        assert!(stage.covers(node_group.area), "{name}: {:?}", node_group.area);
        for other in &layout.node_groups[..index] {
            assert!(!node_group.area.overlaps(other.area), "{name}: boxes overlap");
        }
        for id in &layout.drawn {
            let card = layout.card(*id);
            if node_group.members.contains(id) {
                // The area below the counts.
                let foot = node_group.line_at(node_group.lines).y - 8.0;
                let rest = Rect { top: foot, ..node_group.area };
                assert!(rest.covers(card), "{name}: {id:?} in its box");
            } else {
                assert!(!card.overlaps(node_group.area), "{name}: {id:?}");
            }
        }
        assert!(
            node_group.hidden.iter().all(|id| node_group.area.contains(layout.at(*id))),
            "{name}"
        );
    }
    for (nth, a) in layout.drawn.iter().enumerate() {
        for b in &layout.drawn[..nth] {
            let apart = !layout.card(*a).overlaps(layout.card(*b));
            assert!(apart, "{name}: {a:?} and {b:?} overlap");
        }
    }
}

#[test]
fn node_groups_have_boxes_on_every_stage_and_side() {
    let flow =
        |clients, workers| [vec![0; clients], vec![1], vec![2; workers], vec![4; 2]].concat();
    let cast: [(&Info, Vec<u8>); 6] = [
        (&INFO, roles(30, 0)),
        (&INFO, roles(10_000, 1)),
        (&INFO, roles(3, 1_000)),
        (&FLOW, flow(1_000, 2)),
        (&FLOW, flow(40, 60)),
        (&FLOW, flow(5_000, 5_000)),
    ];
    for (info, roles) in cast {
        for split in [&[][..], &[1, 29], &[20, 11], &[2, 900]] {
            let sizes: Vec<usize> = split.to_vec();
            if sizes.iter().sum::<usize>() > roles.len() {
                continue;
            }
            for stage in [DESKTOP, TABLET, PHONE] {
                let layout = Layout::of(info, &roles, &groups(&sizes), stage);
                let name = format!("{} of {} {sizes:?} {stage:?}", info.id, roles.len());
                assert_node_groups_clear(&name, &layout);
                assert!(layout.drawn.len() <= 40, "{name}: {} drawn", layout.drawn.len());
                let hidden: usize =
                    layout.node_groups.iter().map(|node_group| node_group.hidden.len()).sum();
                assert_eq!(hidden + layout.drawn.len(), roles.len(), "{name}");
            }
        }
    }
}

#[test]
fn unusual_members_are_examples() {
    let preferred = [NodeId(700), NodeId(42), NodeId(0)];
    let layout = arranged(
        &at_home(&INFO, &Labels::default(), &roles(3, 1_000), &[], DESKTOP, &preferred),
        &[],
        0,
        &[],
    );
    let node_group = &layout.node_groups[0];
    for id in [700, 42] {
        assert!(layout.drawn.contains(&NodeId(id)) && !node_group.hidden.contains(&NodeId(id)));
    }
    // Examples are sorted by id, so that they do not swap positions.
    assert!(layout.at(NodeId(42)).x < layout.at(NodeId(700)).x);
}

#[test]
fn a_node_group_is_moved_as_one() {
    let layout = Layout::of(&INFO, &roles(3, 1_000), &[], DESKTOP);
    let at = point(200.0, 500.0);
    let held = layout.held(&[], DragTarget::NodeGroup(0), at);
    assert!(held.node_groups[0].area.centre().distance(at) < 0.1);
    assert!(
        held.node_groups[0].hidden.iter().all(|id| held.node_groups[0].area.contains(held.at(*id)))
    );
}

#[test]
fn many_groups_are_drawn_as_none_and_still_separate() {
    let alone = |count: u16| (0..count).map(|id| vec![NodeId(id)]).collect::<Vec<_>>();
    let layout = Layout::of(&INFO, &roles(10_000, 1), &alone(10_000), DESKTOP);
    assert!(layout.drawn.len() < 20 && layout.islands.is_empty());
    assert!(layout.separated(NodeId(0), NodeId(9_999)));
    // A node that joins another brings the islands back.
    let layout = Layout::of(&INFO, &roles(17, 0), &alone(17), DESKTOP);
    let held = |groups: &[Vec<NodeId>]| {
        let held = layout.held(groups, DragTarget::Node(NodeId(16)), point(9.0, 9.0));
        held.islands.len()
    };
    assert_eq!((held(&alone(17)), held(&alone(16))), (0, 16));
}

#[test]
fn odd_stages_and_odd_groups_do_not_panic() {
    for stage in [(0.0, 0.0), (1.0, 2000.0), (50.0, 50.0), (-5.0, f64::MIN_POSITIVE)] {
        for sizes in [&[][..], &[2, 3], &[0, 5], &[1, 1, 1, 1, 1]] {
            let layout = layout(5, 2, sizes, stage);
            assert!(layout.nodes.iter().all(|at| at.x.is_finite() && at.y.is_finite()));
        }
    }
    let none = Layout::of(&INFO, &[], &[], DESKTOP);
    assert!(none.nodes.is_empty());
    let unknown = Layout::of(&INFO, &roles(3, 0), &[vec![NodeId(0), NodeId(77)]], DESKTOP);
    assert_eq!(unknown.groups, [[NodeId(0)]]);
}

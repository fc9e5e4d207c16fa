//! Tests the layouts of all patterns on several stages, with default, minimum and maximum sizes and
//! in all stories. No link passes behind another node, and nothing overlaps.

use std::collections::BTreeMap;

use super::*;

use crate::stage::links;
use pattern::value::{ParamKind, Value};
use run::entry::{Entry, Setup};
use scenario::stories::stories;

/// A desktop, a desktop with a high timeline, a tablet and a phone.
const STAGES: [(f64, f64); 4] = [(1096.0, 620.0), (1096.0, 520.0), (724.0, 480.0), (390.0, 420.0)];

/// The roles of a pattern's nodes in several configurations: the defaults, both limits of each
/// count, each choice that changes the roles, and each story.
fn role_sets(entry: &Entry) -> BTreeMap<Vec<u8>, (String, &'static Info)> {
    let mut setups = vec![("default".to_string(), Setup::default())];
    let mut ends = [("smallest", Vec::new()), ("largest", Vec::new())];
    let nodes = |setup: &Setup| (entry.names)(setup).ok().map(|names| names.0.len());
    for param in (entry.params)() {
        let values: Vec<Value> = match param.kind {
            ParamKind::Count(low, high) => vec![Value::Count(low), Value::Count(high)],
            ParamKind::Choice(words) => words.iter().map(|it| Value::Choice(it)).collect(),
            ParamKind::Span(..) | ParamKind::Range(..) | ParamKind::Share => continue,
        };
        let alone = |value: &Value| Setup { params: vec![(param.key, *value)], ..Setup::default() };
        let matters = values.iter().any(|it| nodes(&alone(it)) != nodes(&Setup::default()));
        if matters && matches!(param.kind, ParamKind::Count(..)) {
            ends[0].1.push((param.key, values[0]));
            ends[1].1.push((param.key, values[1]));
        }
        for value in &values {
            setups.push((format!("{}={value}", param.key), alone(value)));
        }
    }
    let whole = |(name, params): (&str, _)| (name.into(), Setup { params, ..Setup::default() });
    setups.extend(ends.map(whole));
    for story in stories(entry.info.doc, catalogue::ALL).flatten() {
        setups.push((story.title.clone(), Setup { actions: Vec::new(), ..story.setup }));
    }
    let mut role_sets = BTreeMap::new();
    for (name, setup) in setups {
        // Not every combination is allowed.
        if let Ok(sim) = (entry.start)(&setup) {
            role_sets.entry(sim.roles().to_vec()).or_insert((name, sim.info()));
        }
    }
    role_sets
}

/// The links that pass behind another node.
fn hidden(layout: &Layout) -> Vec<String> {
    let drawn = &layout.drawn;
    // If there are more, only unusual links are drawn.
    if layout.adjacency.count() > links::LINKS_MAX {
        return Vec::new();
    }
    let pairs =
        drawn.iter().enumerate().flat_map(|(i, a)| drawn[i + 1..].iter().map(move |b| (*a, *b)));
    // The layout places a node group as a whole, whichever members are its examples.
    let end = |id: NodeId| {
        let group = layout.node_groups.iter().find(|group| group.members.contains(&id));
        group.map_or(layout.at(id), |group| group.area.centre())
    };
    let mut list = Vec::new();
    for (a, b) in pairs.filter(|(a, b)| layout.adjacency.adjacent(*a, *b)) {
        // Examples of a node group are in a row within the same box.
        let node_group =
            layout.node_groups.iter().find(|it| it.members.contains(&a) || it.members.contains(&b));
        let same =
            |it: &NodeId| node_group.is_some_and(|node_group| node_group.members.contains(it));
        for other in drawn.iter().filter(|it| **it != a && **it != b && !same(it)) {
            if layout.card(*other).meets(end(a), end(b)) {
                list.push(format!("{}–{} behind {}", a.0, b.0, other.0));
            }
        }
    }
    list
}

/// The overlapping areas.
pub(super) fn overlaps(layout: &Layout) -> Vec<String> {
    let stage = Rect { left: 0.0, top: 0.0, right: layout.size.0, bottom: layout.size.1 };
    let mut list = Vec::new();
    for (i, a) in layout.drawn.iter().enumerate() {
        if !stage.covers(layout.card(*a)) {
            list.push(format!("{} leaves the stage", a.0));
        }
        for b in &layout.drawn[..i] {
            if layout.card(*a).overlaps(layout.card(*b)) {
                list.push(format!("{} on {}", a.0, b.0));
            }
        }
    }
    list
}

/// Whether links may pass behind nodes in this layout.
///
/// * There are so many links that idle ones are not drawn, or below the size of a desktop only faintly.
/// * Clients have links to all servers of a ring, some of which are behind others; these links are
///   drawn faintly.
/// * A phone has space for one column only, and a tablet for seven nodes in a column. So has a desktop beside
///   four more tiers, because the links of a longer column are too steep.
fn is_excepted(layout: &Layout, roles: &[u8]) -> bool {
    let alike = |role: &u8| roles.iter().filter(|it| *it == role).count();
    let kinds: std::collections::BTreeSet<&u8> = roles.iter().collect();
    let staggered =
        (layout.size.1 < 500.0 || kinds.len() > 4) && roles.iter().any(|role| alike(role) > 7);
    let clients = layout.ids().any(|id| layout.adjacency.is_bystander(id));
    let narrow = layout.size.0 < layout.size.1;
    let many = match links::Idle::of(layout) {
        links::Idle::Thin => false,
        links::Idle::Faint => layout.size.0 < 1_000.0,
        links::Idle::Absent => true,
    };
    many || staggered
        || clients && layout.adjacency.count() > 15
        || narrow && (clients || layout.ids().count() > 6)
}

#[test]
fn no_link_passes_behind_a_node_and_nothing_overlaps() {
    let (mut wrong, mut seen, mut excepted) = (Vec::new(), 0, 0);
    for entry in catalogue::ALL {
        for (roles, (name, info)) in role_sets(entry) {
            // Designs have diagrams instead.
            if info.roles.iter().all(|it| it.prefix.len() > 1) {
                continue;
            }
            for stage in STAGES {
                let layout = Layout::of(info, &roles, &[], stage);
                let hidden = hidden(&layout);
                seen += 1;
                let mut faults = overlaps(&layout);
                if is_excepted(&layout, &roles) {
                    excepted += usize::from(!hidden.is_empty());
                } else {
                    faults.extend(hidden);
                }
                if !faults.is_empty() {
                    let what = format!("{} “{name}” on {stage:?}", entry.info.id);
                    wrong.push(format!("{what}: {}", faults.join(", ")));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(excepted * 5 < seen, "{excepted} of {seen} are excepted");
}

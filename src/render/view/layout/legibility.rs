//! Tests that the cluster of every pattern can be read and dragged apart at every size that it has beside
//! a figure: whole, with the partitions of its stories, and with those that a first drag makes.

use std::collections::BTreeMap;

use crate::geometry::{Rect, point};
use crate::layout::node_group::{self, Count};
use crate::layout::{DragTarget, Layout};
use crate::stage::gesture::{DropEffect, drop, move_sideways};
use crate::text::words;
use kernel::action::Action;
use kernel::host::Status;
use kernel::ids::NodeId;
use pattern::declare::Info;
use run::Sim;
use run::entry::{Entry, Setup};
use scenario::stories::stories;

/// A desktop, a small laptop, a phone, and a half of a comparison.
const STAGES: [(f64, f64); 4] = [(548.0, 460.0), (362.0, 320.0), (390.0, 220.0), (540.0, 200.0)];

type Partition = Vec<Vec<NodeId>>;

/// A run for each different set of nodes in the defaults and the stories, with the partitions that it meets.
fn clusters(entry: &Entry) -> Vec<(Box<dyn Sim>, Vec<Partition>)> {
    let stories = stories(entry.info.doc, catalogue::ALL).flatten();
    let mut sims = vec![(entry.start)(&Setup::default()).expect("the defaults start")];
    sims.extend(stories.map(|it| it.start().expect("the story starts")));
    let mut clusters = BTreeMap::new();
    for sim in sims {
        let partitions = sim.actions().iter().filter_map(|it| match &it.action {
            Action::Partition(groups) => Some(groups.clone()),
            _ => None,
        });
        let partitions: Vec<Partition> = partitions.collect();
        let cluster = clusters.entry(sim.roles().to_vec()).or_insert((sim, vec![Vec::new()]));
        cluster.1.extend(partitions);
    }
    clusters.into_values().collect()
}

/// The partitions that cut off one node of each role.
fn first_drags(whole: &Layout) -> Vec<Partition> {
    let mut firsts = whole.drawn.clone();
    firsts.dedup_by_key(|id| whole.adjacency.role(*id));
    let cut_off = |id| match move_sideways(whole, DragTarget::Node(id), true) {
        DropEffect::Partition(groups) => Some(groups),
        DropEffect::Stay | DropEffect::Heal => None,
    };
    firsts.into_iter().filter_map(cut_off).collect()
}

/// The first state that is cut or missing, or text that crosses something else or leaves the stage.
fn illegible(layout: &Layout, info: &Info) -> Option<String> {
    let stage = Rect { left: 0.0, top: 0.0, right: layout.size.0, bottom: layout.size.1 };
    let mut taken: Vec<Rect> = Vec::new();
    for id in &layout.drawn {
        let (measures, at, build) = (layout.measures, layout.at(*id), layout.build(*id));
        let states = info.roles[usize::from(layout.adjacency.role(*id))].diagram.states;
        let mut names = states.iter().map(|it| words(it.name)).chain(["paused".into()]);
        let caption = measures.caption(at, build).unwrap_or_default();
        let font = crate::drawing::Font::plain(measures.letters());
        if let Some(name) = names.find(|name| font.shorten(name, caption.width()) != *name) {
            return Some(format!("{id:?} cannot show “{name}”"));
        }
        let card = layout.card(*id);
        let inner = card.grown(-0.5);
        let crosses = taken.iter().any(|other| other.overlaps(inner));
        let mut foreign = layout.node_groups.iter().filter(|group| !group.members.contains(id));
        if !stage.covers(inner) || crosses || foreign.any(|group| group.area.overlaps(inner)) {
            return Some(format!("{id:?} crosses something at {card:?}"));
        }
        taken.push(card);
    }
    layout.node_groups.iter().find_map(|group| {
        let role = &info.roles[usize::from(group.role)];
        let count = |state| Count { status: Status::Up, state, count: group.members.len() };
        let counts: Vec<Count> = (0..role.diagram.states.len() as u8).map(count).collect();
        let mut elements =
            node_group::pieces(group, role, &counts).into_iter().flat_map(|it| it.elements);
        let is_cut = elements.any(|it| it.as_text().is_some_and(|it| it.text.ends_with('…')));
        (is_cut || !stage.covers(group.area))
            .then(|| format!("the box of each {} is cut", role.name))
    })
}

/// The share of the stage on which a dropped node is cut off.
fn free_share(layout: &Layout) -> f64 {
    let Some(node) = layout.drawn.first() else { return 1.0 };
    let at = |index: u32| {
        let (column, row) = (f64::from(index % 20) + 0.5, f64::from(index / 20) + 0.5);
        point(column * layout.size.0 / 20.0, row * layout.size.1 / 20.0)
    };
    let effects = (0..400).map(|index| drop(layout, DragTarget::Node(*node), at(index)));
    effects.filter(|it| matches!(it, DropEffect::Partition(_))).count() as f64 / 400.0
}

#[test]
fn every_cluster_can_be_read_and_dragged_apart_at_every_size() {
    let mut wrong = Vec::new();
    // Designs have diagrams instead.
    let is_protocol = |entry: &&&Entry| entry.info.roles.iter().any(|it| it.prefix.len() == 1);
    for entry in catalogue::ALL.iter().filter(is_protocol) {
        for ((sim, partitions), stage) in
            clusters(entry).iter().flat_map(|it| STAGES.map(|stage| (it, stage)))
        {
            let (info, roles) = (sim.info(), sim.roles());
            let layout = |groups: &[_]| Layout::labelled(info, sim.labels(), roles, groups, stage);
            let name = format!("{} with {} nodes on {stage:?}", info.id, roles.len());
            let whole = layout(&[]);
            if free_share(&whole) < 0.2 {
                wrong.push(format!("{name}: no space to drag a node to"));
            }
            for groups in partitions.iter().chain(&first_drags(&whole)) {
                let sizes: Vec<usize> = groups.iter().map(Vec::len).collect();
                let reason = illegible(&layout(groups), info);
                wrong.extend(reason.map(|it| format!("{name}, split into {sizes:?}: {it}")));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

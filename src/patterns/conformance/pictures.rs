//! What patterns show at their nodes can be drawn: short badges and cells, few rows, no overlaps,
//! and nothing outside the stage, at every time of every story.

use crate::{Conformance, Failures, run_to_end};
use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::time::Duration;
use pattern::declare::Info;
use pattern::widget::{Cell, Widget};
use run::frame::{Frame, NodeFrame};
use view::geometry::Rect;
use view::layout::Layout;
use view::stage::verdict::{Severity, verdicts_of};

pub(crate) fn texts_fit(suite: &Conformance, failures: &mut Failures) {
    for story in suite.stories() {
        let mut sim = story.start().expect("the story starts");
        let step = Duration((story.until.0 / 40).max(1));
        while sim.now() < story.until {
            sim.seek((sim.now() + step).min(story.until)).expect("the story ends");
            if let Some(wrong) = wrong(&sim.frame()) {
                failures.add(format!("“{}” at {}: {wrong}", story.title, sim.now()));
            }
        }
    }
}

/// At its last note, one sees what a story is about: a verdict marks nodes, a node is down, or the
/// figure or the node of the note has changed since the story's first action, or since an earlier note.
pub(crate) fn show_the_point(suite: &Conformance, failures: &mut Failures) {
    for story in suite.stories() {
        let Some((last, earlier)) = story.notes.split_last() else { continue };
        let first = story.setup.actions.first().map(|it| it.at);
        let mut sim = story.start().expect("the story starts");
        sim.illustrate().and_then(|()| sim.seek(last.at)).expect("the story ends");
        let panels = sim.figure().map(|figure| (figure.panels, figure.cause));
        let (now, verdicts) = (sim.frame(), verdicts_of(&sim.assess(), sim.labels()));
        let mut frame = |at| {
            sim.seek(at).expect("the story ends");
            (sim.frame(), sim.figure().map(|figure| (figure.panels, figure.cause)))
        };
        let marked = verdicts.iter().any(|it| !it.nodes.is_empty())
            || now.nodes.iter().any(|it| it.status != Status::Up);
        let changed = first.into_iter().chain(earlier.iter().map(|it| it.at)).any(|at| {
            let (before, panels_before) = frame(at);
            let mut pairs = now.nodes.iter().zip(&before.nodes);
            panels != panels_before
                || pairs.any(|(now, before)| {
                    last.node.is_none_or(|node| node == now.id) && picture(now) != picture(before)
                })
        });
        failures.require(marked || changed, || {
            format!("“{}”: one does not see “{}”", story.title, last.text)
        });
    }
}

/// Who looks at a story at its last note sees its verdict, and not only a less serious one.
pub(crate) fn last_note_shows_the_verdict(suite: &Conformance, failures: &mut Failures) {
    for story in suite.stories() {
        let Some(last) = story.notes.last() else { continue };
        let mut sim = story.start().expect("the story starts");
        let mut worst = |at| {
            sim.seek(at).expect("the story ends");
            verdicts_of(&sim.assess(), sim.labels()).first().map(|it| it.severity)
        };
        let (noted, ended) = (worst(last.at), worst(story.until));
        // A known limitation may be over at the end.
        failures.require(noted >= ended, || {
            format!("“{}”: {noted:?} at the last note, {ended:?} at the end", story.title)
        });
    }
}

/// A verdict without nodes could not be shown on the stage, unless it is over.
pub(crate) fn verdicts_mark_nodes(suite: &Conformance, failures: &mut Failures) {
    for story in suite.stories() {
        let sim = run_to_end(&story);
        for verdict in verdicts_of(&sim.assess(), sim.labels()) {
            let marks = !verdict.nodes.is_empty() || verdict.severity == Severity::Over;
            failures.require(marks, || {
                format!("“{}”: no node is named by “{}”", story.title, verdict.why)
            });
        }
    }
}

/// What is drawn of a node.
fn picture(node: &NodeFrame) -> impl PartialEq + '_ {
    let badges: Vec<&str> = node.view.badges.iter().map(|it| it.text.as_str()).collect();
    (node.status, node.state, badges, &node.view.widgets)
}

/// The sizes of the cluster on a desktop without a figure, and beside one on a desktop, on a tablet,
/// on a phone and in a comparison.
const STAGES: [(f64, f64); 5] =
    [(1_096.0, 520.0), (548.0, 460.0), (362.0, 320.0), (390.0, 220.0), (540.0, 200.0)];

pub(crate) fn nothing_overlaps(suite: &Conformance, failures: &mut Failures) {
    for story in suite.stories() {
        let mut sim = story.start().expect("the story starts");
        let step = Duration((story.until.0 / 40).max(1));
        let mut layouts: Vec<Layout> = Vec::new();
        while sim.now() < story.until {
            sim.seek((sim.now() + step).min(story.until)).expect("the story ends");
            let (frame, at) = (sim.frame(), sim.now());
            // The layout depends on the partition.
            if layouts.first().is_none_or(|it| it.groups != frame.partition) {
                layouts = STAGES.map(|size| placed(sim.info(), &frame, size)).to_vec();
            }
            for layout in &layouts {
                if let Some(wrong) = overlaps(layout, &frame) {
                    let size = layout.size;
                    failures.add(format!("“{}” at {at} on {size:?}: {wrong}", story.title));
                }
            }
        }
    }
}

fn placed(info: &Info, frame: &Frame, size: (f64, f64)) -> Layout {
    let roles: Vec<u8> = frame.nodes.iter().map(|node| node.role).collect();
    Layout::labelled(info, &frame.labels, &roles, &frame.partition, size)
}

/// What overlaps something else, or lies outside the stage.
fn overlaps(layout: &Layout, frame: &Frame) -> Option<String> {
    let (width, height) = layout.size;
    let whole = Rect { left: -0.5, top: -0.5, right: width + 0.5, bottom: height + 0.5 };
    let mut all: Vec<(NodeId, Rect)> = Vec::new();
    // The representatives of a node group are drawn in its box.
    let example =
        |id: &NodeId| layout.node_groups.iter().any(|node_group| node_group.members.contains(id));
    for id in layout.drawn.iter().copied().filter(|id| !example(id)) {
        let (at, build) = (layout.at(id), layout.build(id));
        all.push((id, layout.measures.footprint(at, build)));
    }
    let boxes = layout
        .node_groups
        .iter()
        .filter_map(|node_group| Some((node_group.representative()?, node_group.area)));
    all.extend(boxes);
    let name = |id: NodeId| frame.nodes[id.index()].name.clone();
    for (nth, (id, part)) in all.iter().enumerate() {
        if !whole.covers(*part) {
            return Some(format!("{} is outside by {part:?}", name(*id)));
        }
        let mut others = all[nth + 1..].iter().filter(|it| it.0 != *id);
        if let Some((other, _)) = others.find(|it| it.1.overlaps(part.grown(-0.5))) {
            return Some(format!("{} lies over {}", name(*id), name(*other)));
        }
    }
    None
}

/// What is too long in a frame.
fn wrong(frame: &Frame) -> Option<String> {
    frame
        .nodes
        .iter()
        .find_map(|node| wrong_at(node).map(|wrong| format!("{}: {wrong}", node.name)))
}

fn wrong_at(node: &NodeFrame) -> Option<String> {
    let view = &node.view;
    if view.badges.len() > 2 || view.widgets.len() > 2 {
        return Some("more than two badges or widgets".into());
    }
    if let Some(badge) = view.badges.iter().find(|it| it.text.chars().count() > 16) {
        return Some(format!("the badge “{}” is long", badge.text));
    }
    view.widgets.iter().find_map(too_long)
}

fn too_long(widget: &Widget) -> Option<String> {
    let cells = |cells: &[Cell]| match cells {
        _ if cells.len() > 8 => Some(format!("{} cells", cells.len())),
        _ => cells.iter().map(|it| &it.text).find(|it| it.chars().count() > 4).cloned(),
    };
    match widget {
        Widget::Log(log) => (log.cells.len() > 8).then(|| format!("{} cells", log.cells.len())),
        Widget::Queue(queue) => cells(&queue.cells),
        Widget::Pool(pool) => cells(&pool.cells),
        Widget::Bucket(bucket) => {
            (bucket.capacity == 0 || bucket.level > bucket.capacity).then(|| bucket.text.clone())
        }
        Widget::Table(table) => {
            let values = table.rows.iter().flat_map(|row| &row.values);
            let even = table.rows.iter().all(|row| row.values.len() == table.columns.len());
            let long = values.into_iter().find(|it| it.chars().count() > 8).cloned();
            long.or_else(|| (!even || table.rows.len() > 8).then(|| "uneven rows".into()))
        }
    }
}

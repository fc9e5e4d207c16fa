//! The items of the cluster, and what pointers and keys need of them. [`view::cluster`] decides what is drawn.
//!
//! The stage finds what was pressed by the `data-` attributes. [`crate::dom::motion`] moves the rings of timers and
//! draws the busy links.

use crate::view::drawing::element;
use crate::view::memo::{MemoView, keyed, memo};
use kernel::host::Status;
use kernel::ids::NodeId;
use page_core::command::Selection;
use page_core::pane::Pane;
use page_core::pane::looks::ground_looks_same;
use page_core::shared::{ByAddress, px};
use run::frame::Frame;
use std::sync::Arc;
use view::cluster::motion::{DIAL, face, ring};
use view::cluster::{Item, Layer, Scene, Subject, ground};
use view::drawing::{Colour, Path};
use view::geometry::Point;
use view::layout::{DragTarget, Layout};
use view::stage::links::LinkState;
use view::stage::verdict::Verdict;
use yew::prelude::*;

/// All that lies below the messages.
pub fn cluster(pane: &Pane, marked: &[NodeId], verdicts: &[Verdict], offers_healing: bool) -> Html {
    let frame = pane.session.frame();
    let layout = pane.picture.shown();
    let scene = Scene { info: pane.session.info(), layout, frame, owners: pane.owners(), verdicts };
    let grips = scene.nodes().into_iter().filter_map(|item| match item.subject {
        Subject::Node(id) => Some(keyed(u32::from(id.0), Grip::node(item, id, pane, marked))),
        // Their keys follow those of all nodes.
        Subject::NodeGroup(index) => {
            Some(keyed(1 << 16 | index as u32, Grip::group(item, index, pane)))
        }
        _ => None,
    });

    let (frame, layout) = (ByAddress(frame.clone()), ByAddress(layout.clone()));
    html! {
        <g key="cluster" class="cluster drawing">
            { memo(Ground { frame, layout, selection: pane.selection(), offers_healing }) }
            <path class="busy-links stroke-line" stroke-width="1.4" />
            <g>{ for grips }</g>
        </g>
    }
}

/// The layers of an item, each with its name as classes.
pub fn layers(layers: &[Layer]) -> Html {
    let layer = |layer: &Layer| {
        html! {
            <g class={layer.name} transform={layer.transform.clone()}>
                if !layer.tooltip.is_empty() {
                    <title>{ &layer.tooltip }</title>
                }
                { for layer.elements.iter().map(element) }
            </g>
        }
    };
    layers.iter().map(layer).collect()
}

/// An invisible shape that takes the pointer, or shows the focus or the selection.
fn overlay(class: &'static str, data: String) -> Html {
    html! { <path {class} d={data} /> }
}

/// The links and the partition lines.
struct Ground {
    frame: ByAddress<Frame>,
    layout: ByAddress<Layout>,
    selection: Selection,
    offers_healing: bool,
}

/// Compares only what is drawn, so that the links are not even computed while nodes work.
impl PartialEq for Ground {
    fn eq(&self, other: &Ground) -> bool {
        self.layout == other.layout
            && (self.selection, self.offers_healing) == (other.selection, other.offers_healing)
            && ground_looks_same(&self.frame, &other.frame)
    }
}

impl MemoView for Ground {
    fn view(&self) -> Html {
        let items = ground(&self.layout, &self.frame, self.offers_healing);
        items.iter().map(|item| self.item(item)).collect()
    }
}

impl Ground {
    fn item(&self, item: &Item) -> Html {
        let drawn = layers(&item.layers);
        match item.subject {
            Subject::Link(a, b, state) => {
                let name = |id: NodeId| &self.frame.nodes[id.index()].name;
                let state = match state {
                    LinkState::Whole => "whole",
                    LinkState::Separated => "parted",
                    LinkState::Cut => "cut",
                    LinkState::CutOneWay(..) => "half",
                };
                let class = match self.selection {
                    Selection::Link(from, to) if (from, to) == (a, b) => Some("selected"),
                    Selection::Node(id) if id == a || id == b => Some("of-selected"),
                    _ => None,
                };
                let line = format!("M{}L{}", self.layout.at(a), self.layout.at(b));
                html! {
                    <g {class} data-ends={format!("{} {}", a.0, b.0)} data-link={format!("{}-{}", name(a), name(b))} data-link-state={state}>
                        { overlay("link-hit", line) }{ drawn }
                    </g>
                }
            }
            Subject::PartitionLine(index) => html! {
                <g data-fault={index.to_string()}>{ overlay("fault-hit", self.layout.faults[index].path.clone()) }{ drawn }</g>
            },
            Subject::PartitionLabel => {
                let button = |value: &'static str| self.offers_healing.then_some(value);
                html! {
                    <g class="fault-pill" data-fault={button("label")} role={button("button")} aria-label={button("Heal")} tabindex={button("0")}
                        transform={format!("translate({})", item.at)}>
                        if self.offers_healing { <title>{ &item.description }</title> }
                        { drawn }
                    </g>
                }
            }
            Subject::Node(_) | Subject::NodeGroup(_) | Subject::Decoration => {
                html! { <g>{ drawn }</g> }
            }
        }
    }
}

/// What can be dragged and opened: a node, or the box of a node group.
#[derive(PartialEq)]
struct Grip {
    item: Item,
    /// The line around it that shows the focus and the selection.
    outline: String,
    is_selected: bool,
    /// Whether the caption or the row under the pointer mentions it.
    is_marked: bool,
    is_dragged: bool,
    is_bystander: bool,
    /// For a box, the number of its nodes.
    members: Option<usize>,
    node: Option<NodeFacts>,
}

#[derive(PartialEq)]
struct NodeFacts {
    id: NodeId,
    name: Arc<str>,
    status: Status,
    state: &'static str,
    /// The line and the colour of its timer.
    ring: (String, Colour),
    face: String,
}

impl Grip {
    fn node(item: Item, id: NodeId, pane: &Pane, marked: &[NodeId]) -> Grip {
        let (info, layout) = (pane.session.info(), pane.picture.shown());
        let node = &pane.session.frame().nodes[id.index()];
        let card = layout.measures.footprint(Point::default(), layout.build(id));
        let facts = NodeFacts {
            id,
            name: Arc::clone(&node.name),
            status: node.status,
            state: view::cluster::state::name(&info.roles[usize::from(node.role)], node),
            ring: (ring(layout, id), pane.owners().look(info, node).body),
            face: face(layout, id).data,
        };
        Grip {
            item,
            outline: Path::rounded(card.grown(7.0), 16.0).data,
            is_selected: pane.selection() == Selection::Node(id),
            is_marked: marked.contains(&id),
            is_dragged: pane.picture.dragged() == Some(DragTarget::Node(id)),
            is_bystander: pane.arrows.bystanders().contains(&id),
            members: None,
            node: Some(facts),
        }
    }

    fn group(item: Item, index: usize, pane: &Pane) -> Grip {
        let group = &pane.picture.shown().node_groups[index];
        Grip {
            item,
            outline: Path::rounded(group.area.grown(5.0), 12.0).data,
            is_selected: pane.selection() == Selection::NodeGroup(index),
            is_marked: false,
            is_dragged: pane.picture.dragged() == Some(DragTarget::NodeGroup(index)),
            is_bystander: false,
            members: Some(group.members.len()),
            node: None,
        }
    }
}

impl MemoView for Grip {
    fn view(&self) -> Html {
        let (item, node) = (&self.item, self.node.as_ref());
        let (class, group) = match item.subject {
            Subject::NodeGroup(index) => ("crowd", Some(index.to_string())),
            _ => ("node", None),
        };
        let status = node.map(|node| match node.status {
            Status::Up => "up",
            Status::Paused => "paused",
            Status::Down => "down",
        });
        let emphasis = match (self.is_selected, self.is_marked) {
            (true, true) => "focus chosen marked",
            (true, false) => "focus chosen",
            (false, true) => "focus marked",
            (false, false) => "focus",
        };
        let recedes = self.is_bystander && !self.is_selected && !self.is_marked;

        html! {
            <g class={classes!(class, self.is_dragged.then_some("dragged"), recedes.then_some("bystander"))}
                role="button" tabindex="0" aria-haspopup="dialog"
                transform={format!("translate({})", item.at)}
                data-id={node.map(|node| node.id.0.to_string())} data-node={node.map(|node| node.name.to_string())}
                data-status={status} data-state-name={node.map(|node| node.state)}
                data-crowd={group} data-members={self.members.map(|count| count.to_string())}>
                <title>{ &item.description }</title>
                { overlay(emphasis, self.outline.clone()) }
                { layers(&item.layers) }
                if let Some(NodeFacts { ring: (line, colour), face, .. }) = node {
                    <g class="dial">
                        <path class="fill-card stroke-quiet" d={face.clone()} />
                        <path class={format!("ring stroke-{}", colour.name())} d={line.clone()} stroke-width={px(DIAL)}
                            pathLength="200" stroke-dasharray="1 200" />
                    </g>
                }
            </g>
        }
    }
}

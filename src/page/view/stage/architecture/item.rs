//! An item of a diagram: its elements, and what pointers and keys can do with it.

use crate::view::controls::on_key;
use crate::view::drawing::element;
use crate::view::memo::MemoView;
use kernel::ids::{MessageId, NodeId};
use page_core::architecture::Diagram;
use page_core::command::{Command, Selection};
use page_core::pane::Pane;
use page_core::shared::{AttrValue, px};
use page_core::stage::command::{CardsCommand, StageCommand};
use std::rc::Rc;
use view::architecture::gesture::Grip;
use view::architecture::scene::{Item, Subject};
use view::drawing::Element;
use view::geometry::{Point, Rect};
use yew::prelude::*;

/// What an item is for pointers and keys.
#[derive(PartialEq)]
pub enum Role {
    /// A card: its index, the name of its block or group, its first node, and the corner that unfolds its replicas.
    Card {
        index: usize,
        name: AttrValue,
        first: NodeId,
        corner: Option<Rect>,
    },
    /// A region or a zone, with its index among the grips. A region is held by its header.
    Place {
        index: usize,
        handle: Rect,
    },
    /// A route, with the nodes by which it is selected, and the names of its ends.
    Route {
        ends: (NodeId, NodeId),
        name: AttrValue,
    },
    Replica {
        node: NodeId,
        name: AttrValue,
    },
    Message(MessageId),
    Partition,
    Annotation,
}

impl Role {
    pub fn of(item: &Item, diagram: &Diagram, pane: &Pane) -> Role {
        let plan = &diagram.plan;
        let name = |card: usize| match plan.cards[card].blocks[..] {
            [block] => &diagram.architecture.blocks[block].name,
            _ => &plan.cards[card].title,
        };
        match item.subject {
            Subject::Grip(Grip::Card(index)) => {
                let card = &plan.cards[index];
                Role::Card {
                    index,
                    name: name(index).clone().into(),
                    first: card.nodes[0],
                    corner: diagram.corner(index),
                }
            }
            Subject::Grip(grip) => {
                let index = diagram.grips.iter().position(|it| it.0 == grip).unwrap_or_default();
                let area = item.area;
                Role::Place {
                    index,
                    handle: Rect { bottom: area.bottom.min(area.top + 32.0), ..area },
                }
            }
            Subject::Route(index) => {
                let route = &plan.routes[index];
                Role::Route {
                    ends: diagram.ends(index),
                    name: format!("{}-{}", name(route.from), name(route.to)).into(),
                }
            }
            Subject::Replica(node) => {
                Role::Replica { node, name: pane.names().of(node).to_string().into() }
            }
            Subject::Message(id) => Role::Message(id),
            Subject::Partition => Role::Partition,
            Subject::Annotation => Role::Annotation,
        }
    }
}

#[derive(PartialEq)]
pub struct ItemView {
    pub item: Rc<Item>,
    pub role: Role,
    /// Where its menu opens.
    pub at: Point,
    pub is_selected: bool,
    /// Whether Tab stops at it.
    pub is_stop: bool,
    pub is_marked: bool,
    /// Whether a copy of it is being dragged.
    pub is_lifted: bool,
    pub run: Callback<Command>,
}

impl MemoView for ItemView {
    fn view(&self) -> Html {
        let item = &*self.item;
        let elements: Html = item.elements.iter().map(element).collect();
        let faint = (item.is_faint || self.is_lifted).then_some("faint");
        let open = |selection| Command::Open(selection, self.at);
        let (class, command) = match self.role {
            Role::Card { index, .. } => ("block", open(Selection::NodeGroup(index))),
            Role::Place { index, .. } => ("place", open(Selection::NodeGroup(index))),
            Role::Route { ends, .. } => ("route", open(Selection::Link(ends.0, ends.1))),
            Role::Replica { node, .. } => ("replica", open(Selection::Node(node))),
            Role::Message(id) => ("message", open(Selection::Message(id))),
            Role::Partition => ("crack", Command::Heal),
            Role::Annotation => {
                return html! { <g class={classes!("annotation", faint)} aria-hidden="true">{ elements }</g> };
            }
        };
        let class = classes!(
            class,
            faint,
            self.is_selected.then_some("selected"),
            self.is_marked.then_some("marked")
        );
        let (node, block, id, group, ends, link) = match &self.role {
            Role::Card { index, name, first, .. } => {
                (Some(name), Some(first.0), None, Some(*index), None, None)
            }
            Role::Place { index, .. } => (None, None, None, Some(*index), None, None),
            Role::Route { ends, name } => {
                (None, None, None, None, Some(format!("{} {}", ends.0.0, ends.1.0)), Some(name))
            }
            Role::Replica { node, name } => (Some(name), None, Some(node.0), None, None, None),
            Role::Message(_) | Role::Partition | Role::Annotation => Default::default(),
        };
        // The stage finds what was pressed by these attributes, which a message does not have.
        let onpointerdown = matches!(self.role, Role::Message(_)).then(|| {
            let command = command.clone();
            self.run.reform(move |event: PointerEvent| {
                event.stop_propagation();
                command.clone()
            })
        });
        let is_stop = self.is_stop || matches!(self.role, Role::Replica { .. });
        let with_shift = match self.role {
            Role::Card { index, .. } => {
                Command::Stage(StageCommand::Cards(CardsCommand::Toggle(index)))
            }
            _ => command.clone(),
        };
        let onkeydown = on_key(&self.run, move |event| {
            let command = if event.shift_key() { &with_shift } else { &command };
            matches!(event.key().as_str(), "Enter" | " ").then(|| command.clone())
        });
        html! {
            <g {class} role="button" tabindex={if is_stop { "0" } else { "-1" }}
                data-node={node.cloned()} data-block={block.map(|it| it.to_string())} data-id={id.map(|it| it.to_string())}
                data-crowd={group.map(|it| it.to_string())} data-ends={ends} data-link={link.cloned()}
                data-fault={(self.role == Role::Partition).then_some("line")} {onkeydown} {onpointerdown}>
                <title>{ item.description.clone() }</title>
                // The ring around a marked card passes behind its badges.
                if matches!(self.role, Role::Card { .. }) {
                    { self.targets() }<g class="elements" pointer-events="none">{ elements }</g>
                } else {
                    <g class="elements">{ elements }</g>{ self.targets() }
                }
            </g>
        }
    }
}

impl ItemView {
    /// The invisible shapes that take the pointer, and show the focus.
    fn targets(&self) -> Html {
        let area = self.item.area;
        match (&self.role, self.item.elements.first()) {
            (Role::Route { .. } | Role::Partition, Some(Element::Path(path))) => {
                html! { <path class="track" d={path.data.clone()} /> }
            }
            (Role::Place { handle, .. }, _) => rect("body", *handle),
            (Role::Card { corner: Some(corner), .. }, _) => {
                html! { <>{ rect("body", area.grown(4.0)) }{ rect("unfold", *corner) }</> }
            }
            _ => rect("body", area.grown(4.0)),
        }
    }
}

pub fn rect(class: &'static str, area: Rect) -> Html {
    html! {
        <rect {class} x={px(area.left)} y={px(area.top)} width={px(area.width())} height={px(area.height())} rx="10" />
    }
}

//! The menus next to a selected element: of a node, a node group, a message or a link.
//!
//! Frequent commands are buttons in a named row. Commands with values are in groups that can be
//! expanded; a collapsed group shows the current value.

mod architecture;
pub mod link;
pub mod message;
pub mod node;
pub mod node_group;
use crate::view::controls::Floating;
use kernel::action::{Action, LinkSettings};
use kernel::ids::Names;
use kernel::time::Time;
use page_core::architecture::Diagram;
use page_core::command::{Command, Edit, Selection};
use pattern::adjacency::Adjacency;
use pattern::declare::Info;
use pattern::view::MessageView;
use run::entry::Entry;
use run::frame::Frame;
use view::geometry::Point;
use view::layout::node_group::NodeGroup;
use yew::prelude::*;

/// The data of a menu.
pub struct Menu<'a> {
    pub entry: &'static Entry,
    /// Its declaration, with the nodes of this scenario.
    pub info: &'static Info,
    /// On the canvas, replaces the faults of a card or an edge by its settings.
    pub surround: &'a dyn Fn(Html) -> Html,
    /// Whether it is on a slide, where the design cannot be changed.
    pub is_watched: bool,
    /// The default settings of links.
    pub network: LinkSettings,
    pub frame: &'a Frame,
    pub now: Time,
    pub names: &'a Names,
    /// What the pattern needs the node for, if it is one.
    pub purpose: Option<String>,
    /// The element whose menu it is.
    pub of: Selection,
    /// The description of the message, if it is one.
    pub message: Option<&'a MessageView>,
    /// The nodes that exchange messages.
    pub adjacency: &'a Adjacency,
    pub node_groups: &'a [NodeGroup],
    /// The diagram, if the stage shows one.
    pub diagram: Option<&'a Diagram>,
    /// The search text for members of a node group.
    pub query: &'a str,
    /// The position on the stage where it was opened.
    pub at: Point,
    /// The same position in the window.
    pub beside: Point,
    pub run: &'a Callback<Command>,
}

/// The menu of the selected element.
pub fn menu(menu: &Menu) -> Html {
    let on_diagram = menu.diagram.and_then(|it| architecture::menu(menu, it));
    let Some((label, body)) = on_diagram.or_else(|| content(menu)) else {
        return html! { <div /> };
    };
    let onclose = menu.run.reform(|()| Command::CloseMenu);
    let card_width = match (menu.of, menu.diagram) {
        (Selection::NodeGroup(index), Some(diagram)) => {
            diagram.plan.cards.get(index).map(|card| card.area.width() * diagram.scale())
        }
        _ => None,
    };
    let reach = card_width.unwrap_or_default() / 2.0;
    // A card keeps its popover when it is renamed there.
    let key = if card_width.is_some() { menu.at.to_string() } else { label.clone() };

    let body = (menu.surround)(body);
    html! { <Floating {key} at={menu.beside} {reach} {label} {onclose}>{ body }</Floating> }
}

/// The name and the body of a menu, if what it belongs to is still there.
fn content(menu: &Menu) -> Option<(String, Html)> {
    Some(match menu.of {
        Selection::Node(id) => {
            let node = menu.frame.nodes.get(id.index())?;
            let label = menu.frame.labels.other_than_name(id);
            let label = label.map_or(String::new(), |it| format!(", {it}"));
            (format!("Node {}{label}", node.name), node::body(menu, node))
        }
        Selection::Message(id) => ("Message".into(), message::body(menu, id)),
        Selection::Link(a, b) => {
            let ends = {
                let labels = &menu.frame.labels;
                format!("Link {}–{}", labels.of(a), labels.of(b))
            };
            (ends, link::body(menu, a, b))
        }
        Selection::NodeGroup(index) => {
            ("Node group".into(), node_group::body(menu, menu.node_groups.get(index)?, index))
        }
        Selection::Nothing => return None,
    })
}

/// A named row of buttons.
fn row(name: &'static str, buttons: Html) -> Html {
    html! {
        <div class="row named" role="group" aria-label={name} key={name}>
            <span aria-hidden="true">{ name }</span>
            <div class="row">{ buttons }</div>
        </div>
    }
}

/// A group that can be expanded, one at a time. `now` is the current value.
fn group(name: &'static str, now: String, open: bool, body: Html) -> Html {
    html! {
        <details key={name} name="group" {open}>
            <summary>{ name }<span class="sub">{ now }</span></summary>
            { body }
        </details>
    }
}

fn act(label: &str, action: Action, run: &Callback<Command>) -> Html {
    button(label, Command::Edit(Edit::Act(action)), run)
}

fn button(label: &str, command: Command, run: &Callback<Command>) -> Html {
    let onclick = run.reform(move |_| command.clone());
    let label = label.to_string();
    html! { <button key={label.clone()} type="button" class="button" {onclick}>{ label }</button> }
}

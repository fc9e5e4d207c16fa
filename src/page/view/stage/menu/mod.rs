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
use crate::view::props::Page;
use compare::Side;
use kernel::action::{Action, LinkSettings};
use kernel::ids::Names;
use page_core::command::{Command, Edit, Selection};
use page_core::model::Model;
use page_core::pane::Pane;
use pattern::declare::Info;
use run::entry::Entry;
use run::frame::Frame;
use view::geometry::Point;
use yew::prelude::*;

/// The data of a menu.
pub struct Menu<'a> {
    model: &'a Model,
    pane: &'a Pane,
    entry: &'static Entry,
    /// Its declaration, with the nodes of this scenario.
    info: &'static Info,
    /// Whether it is on a slide, where the design cannot be changed.
    is_watched: bool,
    /// The default settings of links.
    network: LinkSettings,
    frame: &'a Frame,
    names: &'a Names,
    /// The element whose menu it is.
    of: Selection,
    /// The position on the stage where it was opened.
    at: Point,
    run: &'a Callback<Command>,
}

/// The menu over the stage of a pane, if it is open there.
pub fn menu(page: &Page, side: Side) -> Option<Html> {
    let model = page.model;
    let pane = model.panes.on(side).filter(|_| side == model.panes.side())?;
    let (of, at) = model.menu.target()?;
    let scenario = pane.session.scenario();
    let menu = &Menu {
        model,
        pane,
        entry: scenario.pattern,
        info: scenario.info(),
        is_watched: model.present.is_some(),
        network: scenario.setup.network,
        frame: pane.session.frame(),
        names: pane.names(),
        of,
        at,
        run: page.run_on(side),
    };

    let on_diagram = pane.diagram.as_ref().and_then(|it| architecture::menu(menu, it));
    let Some((label, faults)) = on_diagram.or_else(|| content(menu)) else {
        return Some(html! { <div /> });
    };
    let onclose = menu.run.reform(|()| Command::CloseMenu);
    let card_width = match (of, pane.diagram.as_ref()) {
        (Selection::NodeGroup(index), Some(diagram)) => {
            diagram.plan.cards.get(index).map(|card| card.area.width() * diagram.scale())
        }
        _ => None,
    };
    let reach = card_width.unwrap_or_default() / 2.0;
    // A card keeps its popover when it is renamed there.
    let key = if card_width.is_some() { at.to_string() } else { label.clone() };

    // On the canvas, a card or an edge has its settings in place of its faults.
    let body = match (model.popover(), page.chunks.tools) {
        (Some(part), Some(tools)) => (tools.popover)(page, part),
        _ => faults,
    };
    let at = pane.gestures.zoom().onto(at);
    Some(html! { <Floating {key} {at} {reach} {label} {onclose}>{ body }</Floating> })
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
            let labels = &menu.frame.labels;
            (format!("Link {}–{}", labels.of(a), labels.of(b)), link::body(menu, a, b))
        }
        Selection::NodeGroup(index) => {
            let group = menu.pane.picture.shown().node_groups.get(index)?;
            ("Node group".into(), node_group::body(menu, group, index))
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

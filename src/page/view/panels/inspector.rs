//! The inspector: all variables and timers of the selected node, and the selected message.

use crate::view::controls::option;
use crate::view::panels::properties::cause;
use crate::view::stage::menu::message::fields_of;
use kernel::host::Status;
use kernel::narrate::Line;
use page_core::command::{Command, Selection};
use page_core::snapshot::Snapshot;
use page_core::stage::Stage;
use pattern::declare::Info;
use pattern::view::Field;
use run::frame::NodeFrame;
use view::geometry::{Point, point};
use view::text;
use view::widgets::contents::{Contents, contents, previous_value};
use yew::prelude::*;

/// The maximum number of listed messages.
const FLIGHTS_MAX: usize = 30;

/// With more nodes than this, a text field replaces the list of nodes.
pub const LISTED: usize = 64;

/// The position of a message's card that was not opened on the stage.
const CORNER: Point = point(16.0, 16.0);

/// The field that chooses the inspected node.
pub fn pick(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    html! {
        <div class="panel setting" key="pick">
            <label for="inspected">{ "Node" }</label>
            { choice(snapshot, run) }
        </div>
    }
}

/// A list of nodes, or a text field if there are too many.
fn choice(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let names = snapshot.names.clone();
    let onchange = run.reform(move |event: Event| {
        let name = crate::view::controls::value_of(&event);
        match names.find(name.trim()) {
            Some(id) => Command::Select(Selection::Node(id)),
            None => Command::ReportError(format!("There is no node “{}”", name.trim())),
        }
    });
    let nodes = &snapshot.frame.nodes;
    let name = nodes.get(snapshot.node.index()).map_or(String::new(), |node| node.name.to_string());
    if nodes.len() > LISTED {
        return html! {
            <input id="inspected" class="field mono" autocomplete="off" spellcheck="false"
                key={name.clone()} ~defaultValue={name} {onchange} />
        };
    }
    let choices = nodes.iter().map(|node| {
        option(&node.name, &snapshot.frame.labels.with_name(node.id), node.id == snapshot.node)
    });
    let choices: Html = choices.collect();
    html! { <select id="inspected" class="field" {onchange}>{ choices }</select> }
}

/// The kind of the selected message, with its sender and receiver.
pub fn message_title(info: &Info, snapshot: &Snapshot) -> String {
    let Some((flight, _)) = snapshot.selected_flight() else { return "Message".into() };
    let kind = &info.messages[usize::from(flight.kind)];
    format!("{} {}", kind.name, text::way(flight.id.from, flight.id.to, &snapshot.names))
}

pub fn message(info: &Info, snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let Some((flight, view)) = snapshot.selected_flight() else { return html! {} };
    html! {
        <>
            { fields_of(flight, view) }
            <p class="help">{ info.messages[usize::from(flight.kind)].help }</p>
            { chain("Sent because", &snapshot.because, run) }
        </>
    }
}

/// The messages in flight as a list, because moving messages are hard to hit. Each opens its card.
pub fn flights(info: &Info, snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let flights = &snapshot.frame.flights;
    let rows = flights.iter().take(FLIGHTS_MAX).map(|flight| {
        let id = flight.id;
        let onclick =
            run.reform(move |_: MouseEvent| Command::Open(Selection::Message(id), CORNER));
        let kind = info.messages[usize::from(flight.kind)].name;
        let ends = text::way(id.from, id.to, &snapshot.names);
        html! {
            <li key={flight.record.0.to_string()}>
                <button type="button" class="button" {onclick}>{ format!("{ends} {kind}") }</button>
            </li>
        }
    });
    let rows: Vec<Html> = rows.collect();
    let rest = flights.len().saturating_sub(FLIGHTS_MAX);
    html! {
        <>
            if rows.is_empty() {
                <p class="help">{ "No messages are in flight." }</p>
            } else {
                <ul class="flights">{ for rows }</ul>
            }
            if rest > 0 {
                <p class="help">{ format!("And {rest} more.") }</p>
            }
        </>
    }
}

/// The variables of the node, with the changes by its last event and a description of that event.
pub fn variables(info: &Info, snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let Some(node) = snapshot.frame.nodes.get(snapshot.node.index()) else { return html! {} };
    let past = snapshot.past.as_ref();
    let before = past.map(|it| &it.node);
    let old = |name: &str| {
        let fields = &before?.view.fields;
        Some(fields.iter().find(|it| it.name == name).map(|it| it.value.clone()))
    };
    let field = |field: &Field| {
        let old = old(field.name).filter(|it| it.as_deref() != Some(&field.value));
        let change = |old: String| previous_value(&old, &field.value);
        let was = old.map(|it| it.map_or("was not there".into(), change));
        changed(field.name, field.value.clone(), was)
    };
    let stage = Stage::of(snapshot.scenario.pattern);
    let status = status(info, node, stage);
    let was = before
        .map(|it| crate::view::panels::inspector::status(info, it, stage))
        .filter(|it| *it != status);
    let held = node.view.widgets.iter().map(contents);
    html! {
        <>
            <dl class="fields">
                { changed("state", status, was.map(|it| format!("was {it}"))) }
                { for node.view.fields.iter().map(field) }
            </dl>
            { for held.map(contents_of) }
            { for past.map(|it| chain("Last event, and what led to it", &it.chain, run)) }
        </>
    }
}

/// Describes the state of a node.
fn status(info: &Info, node: &NodeFrame, stage: Stage) -> String {
    let role = &info.roles[usize::from(node.role)];
    // The state of a design's node only says whether its queue is short.
    let is_routine = stage.is_design() && node.state == 0;
    let state = if is_routine { "running" } else { view::cluster::state::name(role, node) };
    match node.status {
        Status::Up => state.to_string(),
        Status::Paused => format!("{state}, paused, events queued: {}", node.waiting),
        Status::Down => "down; showing what is on its disk".to_string(),
    }
}

/// A value, with the previous one if the last event has changed it.
fn changed(name: &'static str, value: String, was: Option<String>) -> Html {
    html! {
        <>
            <dt>{ name }</dt>
            <dd class={classes!(was.is_some().then_some("changed"))}>
                { value }
                if let Some(was) = was {
                    <span class="was">{ was }</span>
                }
            </dd>
        </>
    }
}

/// The entries of a widget, as a list.
fn contents_of(held: Contents) -> Html {
    let items = held.items.iter().map(|it| html! { <li>{ it }</li> });
    html! {
        <div class="contents">
            <h3>{ &held.heading }</h3>
            if !held.items.is_empty() {
                <ol>{ for items }</ol>
            }
        </div>
    }
}

/// A chain of causes, the latest first. Each entry goes to its time.
fn chain(heading: &'static str, lines: &[Line], run: &Callback<Command>) -> Html {
    if lines.is_empty() {
        return html! {};
    }
    html! {
        <div class="chain">
            <h3>{ heading }</h3>
            <ol aria-label={heading}>{ for lines.iter().map(|line| cause(line, run)) }</ol>
        </div>
    }
}

pub fn timers(info: &Info, snapshot: &Snapshot) -> Html {
    let Some(node) = snapshot.frame.nodes.get(snapshot.node.index()) else { return html! {} };
    if node.timers.is_empty() {
        return html! { <p class="help">{ "No timer is set." }</p> };
    }
    let before = snapshot.past.as_ref().map(|it| &it.node.timers);
    let timers = node.timers.iter().map(|timer| {
        let name = info.timers[usize::from(timer.kind)].name;
        let left = text::span(timer.due.since(snapshot.now));
        let known = before.map(|it| it.iter().find(|it| it.kind == timer.kind));
        let was = match known {
            Some(None) => Some("was not set".into()),
            Some(Some(known)) if known.due != timer.due => {
                Some(format!("was due at {}", text::clock(known.due)))
            }
            // Unchanged, or the previous value is unknown.
            Some(Some(_)) | None => None,
        };
        changed(name, format!("in {left}, at {}", text::clock(timer.due)), was)
    });
    html! { <dl class="fields">{ for timers }</dl> }
}

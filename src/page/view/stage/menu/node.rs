//! The menu of a node: its five main verbs, then rarer faults, its timers, and the pattern's inputs.

use crate::view::controls::{field_of, help_text, on_submit};
use crate::view::stage::menu::{Menu, act, button, group, node_group, row};
use kernel::action::Action;
use kernel::clock::{ClockChange, Drift, Offset};
use kernel::host::Status;
use kernel::ids::NodeId;
use kernel::time::Duration;
use page_core::command::{Command, Edit, Selection};
use page_core::panels::tab::Tab;
use page_core::stage::Stage;
use page_core::stage::command::StageCommand;
use pattern::declare::InputSpec;
use run::entry::Entry;
use run::frame::{NodeFrame, TimerFrame};
use view::layout::DragTarget;
use view::text;
use yew::prelude::*;

/// The predefined processing times: the node answers late, misses deadlines, or is useless.
const SLOW: [Duration; 3] = [Duration::millis(2), Duration::millis(10), Duration::millis(50)];

/// The maximum number of listed links.
const LISTED: usize = 24;

pub fn body(menu: &Menu, node: &NodeFrame) -> Html {
    let run = menu.run;
    let role = &menu.info.roles[usize::from(node.role)];
    let state = match node.status {
        // The state of a design's node only says whether its queue is short.
        Status::Up if Stage::of(menu.entry).is_design() && node.state == 0 => "running",
        Status::Up => view::cluster::state::name(role, node),
        Status::Paused => "paused",
        Status::Down => "down",
    };
    // The heading has the label, so this has what it lacks.
    let about = if menu.frame.labels.of(node.id).starts_with(role.name) { "" } else { role.name };
    let state = state.to_ascii_lowercase();
    let about = if about.is_empty() { state } else { format!("{about}, {state}") };
    html! {
        <div class="menu">
            <h2>{ menu.frame.labels.of(node.id) }<span class="sub">{ about }</span></h2>
            if let Some(purpose) = scenario::sandbox::purpose(menu.pane.session.scenario(), role.prefix) {
                <p class="help">{ text::capital(&purpose) }{ "." }</p>
            }
            { main_verbs(node, run) }
            <div class="row rare">
                { act("Wipe disk", Action::Wipe(vec![node.id]), run) }
                if menu.frame.clogged.contains(&node.id) {
                    { act("Release messages", Action::Unclog(vec![node.id]), run) }
                } else {
                    { act("Hold messages", Action::Clog(vec![node.id]), run) }
                }
                { button("Rename", Command::Stage(StageCommand::EditName(Some(node.id))), run) }
            </div>
            if Stage::of(menu.entry).is_design() && role.fails { { process(menu, &node.name) } }
            { islands(menu, node) }
            { speed(node, run) }
            { clock(node, run) }
            { timers(menu, node) }
            { links(menu, node) }
            { input_form(menu.entry, &node.name, node.role, true, run) }
        </div>
    }
}

fn main_verbs(node: &NodeFrame, run: &Callback<Command>) -> Html {
    let id = node.id;
    html! {
        <div class="row verbs">
            if node.status == Status::Down {
                { act("Restart", Action::Restart(vec![id]), run) }
            } else {
                { act("Crash", Action::Crash(vec![id]), run) }
            }
            if node.status == Status::Up {
                { act("Pause", Action::Pause(vec![id]), run) }
            }
            if node.status == Status::Paused {
                { act("Resume", Action::Resume(vec![id]), run) }
            }
            { button("Isolate", Command::Isolate(DragTarget::Node(id)), run) }
            { button("Inspect", Command::Tab(Tab::Inspect), run) }
        </div>
    }
}

/// Buttons that move the node to a partition, as an alternative to dragging.
fn islands(menu: &Menu, node: &NodeFrame) -> Html {
    let groups = &menu.frame.partition;
    if groups.is_empty() {
        return html! { <div /> };
    }
    let own = groups.iter().position(|group| group.contains(&node.id));
    let join = |label: &str, island| {
        button(
            label,
            Command::Stage(StageCommand::Join(DragTarget::Node(node.id), island)),
            menu.run,
        )
    };
    let others = groups.iter().enumerate().filter(|(index, _)| Some(*index) != own);
    let islands = others
        .map(|(index, group)| join(&node_group::some(group, &menu.frame.labels), Some(index)));
    row(
        "Join",
        html! {
            <>
                { for islands }
                if own.is_some() {
                    { join("all sides", None) }
                }
            </>
        },
    )
}

/// Its links, each with a button that opens the form.
fn links(menu: &Menu, node: &NodeFrame) -> Html {
    let peers = menu.pane.picture.shown().adjacency.peers(node.id);
    let Some(first) = peers.first() else { return html! { <div /> } };
    let cut = |peer: NodeId| {
        let (a, b) = (node.id, peer);
        menu.frame.cuts.iter().any(|it| (it.0, it.1) == (a, b) || (it.0, it.1) == (b, a))
    };
    let at = menu.at;
    let buttons = peers.iter().take(LISTED).map(|peer| {
        let (a, b) = (node.id.min(*peer), node.id.max(*peer));
        let label =
            format!("{}{}", menu.frame.labels.of(*peer), if cut(*peer) { ", cut" } else { "" });
        button(&label, Command::Open(Selection::Link(a, b), at), menu.run)
    });
    let count = peers.iter().filter(|peer| cut(**peer)).count();
    let now = match (count, peers.len()) {
        (0, 1) => format!("to {}", menu.frame.labels.of(*first)),
        (0, all) => format!("{all}"),
        (cut, all) => format!("{cut} of {all} cut"),
    };
    group("Links", now, false, html! { <div class="row">{ for buttons }</div> })
}

/// The processing time of the node for each event.
fn speed(node: &NodeFrame, run: &Callback<Command>) -> Html {
    let (id, name) = (node.id, node.name.clone());
    let slow = node.slow > Duration::ZERO;
    let onsubmit = on_submit(run, move |event| {
        let by = field_of(event, "input")?;
        Some(Command::Edit(Edit::ActFromText(format!("slow {name} by {by}"))))
    });
    let choices = SLOW.iter().filter(|by| **by != node.slow);
    let form = html! {
        <form {onsubmit}>
            <div class="row">
                if slow {
                    { act("Full speed", Action::Slow(vec![id], Duration::ZERO), run) }
                }
                { for choices.map(|by| act(&by.to_string(), Action::Slow(vec![id], *by), run)) }
            </div>
            <div class="row">
                <input class="field mono" aria-label="Processing time per event" title="How long the node takes to process each event" autocomplete="off"
                    spellcheck="false" ~defaultValue={if slow { node.slow } else { SLOW[0] }.to_string()} />
                <button type="submit" class="button">{ "Slow down" }</button>
            </div>
        </form>
    };
    let now = if slow { format!("{} per event", node.slow) } else { "full".into() };
    group("Speed", now, false, form)
}

/// The clock of the node.
fn clock(node: &NodeFrame, run: &Callback<Command>) -> Html {
    let (id, name) = (node.id, node.name.clone());
    let (offset, drift) = node.clock.map_or_else(Default::default, |it| (it.offset, it.drift));
    let onsubmit = on_submit(run, move |event| {
        let field = |id| field_of(event, id).unwrap_or_default();
        let text = format!("clock {name} offset={} drift={}", field("#offset"), field("#drift"));
        Some(Command::Edit(Edit::ActFromText(text)))
    });
    let set = |label: &str, offset, drift| {
        let change = ClockChange { offset, drift };
        act(label, Action::Clock(id, change), run)
    };
    let form = html! {
        <form {onsubmit}>
            <div class="row">
                { set("+1 s", Some(Offset(1_000_000)), None) }
                { set("−1 s", Some(Offset(-1_000_000)), None) }
                { set("10 % fast", None, Some(Drift(100_000))) }
                { set("10 % slow", None, Some(Drift(-100_000))) }
            </div>
            <div class="setting">
                <label for="offset">{ "Offset" }</label>
                <input id="offset" class="field mono" autocomplete="off" spellcheck="false"
                    ~defaultValue={offset.to_string()} />
                <label for="drift">{ "Drift" }</label>
                <input id="drift" class="field mono" autocomplete="off" spellcheck="false"
                    ~defaultValue={drift.to_string()} />
            </div>
            <div class="row end">
                if node.clock.is_some() {
                    { set("Reset clock", Some(Offset(0)), Some(Drift(0))) }
                }
                <button type="submit" class="button">{ "Set" }</button>
            </div>
        </form>
    };
    let now = node.clock.map_or("true".into(), |clock| format!("off by {}", clock.ahead));
    group("Clock", now, false, form)
}

/// The timers that are set.
fn timers(menu: &Menu, node: &NodeFrame) -> Html {
    let Some(first) = node.timers.first() else { return html! {} };
    let name = |timer: &TimerFrame| menu.info.timers[usize::from(timer.kind)].name;
    let now = menu.pane.session.now();
    let left = |timer: &TimerFrame| format!("in {}", text::span(timer.due.since(now)));
    let rows = node.timers.iter().map(|timer| {
        html! {
            <div class="setting timer" key={name(timer)}>
                <span>{ format!("{} {}", name(timer), left(timer)) }</span>
                { act("Fire now", Action::Fire(node.id, name(timer)), menu.run) }
            </div>
        }
    });
    group("Timers", format!("{} {}", name(first), left(first)), false, rows.collect())
}

/// The pattern's inputs for a node or a block with this name and role, as text that can be edited.
pub fn input_form(
    entry: &'static Entry,
    name: &str,
    role: u8,
    is_open: bool,
    run: &Callback<Command>,
) -> Html {
    let known = entry.inputs.iter();
    let takes = |it: &&InputSpec| it.roles.is_empty() || it.roles.contains(&role);
    let known: Vec<_> = known.filter(takes).collect();
    let Some(first) = known.first().copied() else { return html! {} };
    let name = name.to_string();
    let onsubmit = on_submit(run, move |event| {
        let value = field_of(event, "input")?;
        Some(Command::Edit(Edit::ActFromText(format!("input {name} {value}"))))
    });
    let helps = known.iter().map(|it| {
        html! {
            <p key={it.example}><code class="mono">{ it.example }</code>{ ": " }{ help_text(it.help) }</p>
        }
    });
    let form = html! {
        <form {onsubmit}>
            <div class="row">
                <input class="field mono" aria-label="Input" title="The input to the node" autocomplete="off" spellcheck="false"
                    ~defaultValue={first.example} />
                <button type="submit" class="button">{ "Send" }</button>
            </div>
            { for helps }
        </form>
    };
    group("Input", String::new(), is_open, form)
}

/// The row that kills and starts the processes of a block or a node.
pub fn process(menu: &Menu, name: &str) -> Html {
    row(
        "Process",
        commands(menu, &[("Kill", "kill"), ("Start", "start")], &format!("input {name}")),
    )
}

/// Buttons for actions that begin alike, each with its label and the rest of its text.
pub fn commands(menu: &Menu, offered: &[(&str, &str)], beginning: &str) -> Html {
    let command = |rest| Command::Edit(Edit::ActFromText(format!("{beginning} {rest}")));
    offered.iter().map(|(label, rest)| button(label, command(rest), menu.run)).collect()
}

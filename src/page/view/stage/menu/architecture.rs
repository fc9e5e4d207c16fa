//! The menus on a diagram: of a block, a region or a zone, and of an edge.

use crate::view::controls::value_of;
use crate::view::stage::menu::node::{commands, process};
use crate::view::stage::menu::{Menu, act, button, node, node_group, row};
use kernel::action::{Action, Link};
use kernel::time::Duration;
use page_core::architecture::Diagram;
use page_core::command::{Command, Selection};
use page_core::panels::tab::Tab;
use page_core::stage::command::StageCommand;
use pattern::architecture::Kind;
use pattern::declare::Outline;
use pattern::editor::{Change, Part};
use view::architecture::gesture::{self, Grip};
use view::layout::DragTarget;
use yew::prelude::*;

/// The most replicas and edges that are listed.
const LISTED: usize = 12;

/// The name and the body of a menu, unless it is that of a single node, link or message.
pub fn menu(menu: &Menu, diagram: &Diagram) -> Option<(String, Html)> {
    match menu.of {
        Selection::Link(a, b) => Some(edge(menu, diagram, diagram.route_of(a, b)?)),
        Selection::NodeGroup(index) => {
            let regions = &diagram.architecture.regions;
            let place = match diagram.grips.get(index)?.0 {
                Grip::Card(card) => return Some(block(menu, diagram, card)),
                Grip::Region(region) => &regions[region].whole,
                Grip::Zone(region, zone) => &regions[region].zones[zone],
            };
            let (kind, name) = (place.kind, &place.name);
            let body = html! {
                <div class="menu">
                    <h2>{ name }<span class="sub">{ kind }</span></h2>
                    { faults(menu, diagram, index) }
                    { row("Degrade", commands(menu, &[("Slow by 5 ms", "by 5ms"), ("Full speed", "by 0ms")], &format!("slow {kind} {name}"))) }
                    if matches!(diagram.grips[index].0, Grip::Region(_)) && !menu.is_watched {
                        { region_name(menu, name) }
                        { distances(menu, diagram, name) }
                    }
                </div>
            };
            Some((format!("{} {name}", view::text::capital(kind)), body))
        }
        Selection::Node(_) | Selection::Message(_) | Selection::Nothing => None,
    }
}

fn region_name(menu: &Menu, name: &str) -> Html {
    let (region, run) = (format!("region {name}"), menu.run.clone());
    let onchange = menu.run.reform(move |event: Event| {
        run.emit(Command::CloseMenu);
        Command::Design(Change::Rename(region.clone(), value_of(&event)))
    });
    let field = html! {
        <input class="field" aria-label="Name of the region" spellcheck="false" autocomplete="off" autocapitalize="off"
            ~defaultValue={name.to_string()} {onchange} />
    };
    row("Name", field)
}

/// A field for the latency to each other region.
fn distances(menu: &Menu, diagram: &Diagram, region: &str) -> Html {
    let own = diagram.details.distances.iter().filter(|([from, _], _)| from == region);
    let field = |([from, to], latency): &([String; 2], Duration)| {
        let part = Part::Edge(from.clone(), to.clone());
        let onchange = menu.run.reform(move |event: Event| {
            Command::Design(page_core::design::set(part.clone(), "distance", value_of(&event)))
        });
        html! {
            <label>{ format!("{to} ") }
                <input class="field" aria-label={format!("Distance to {to}")} size="6" autocomplete="off"
                    ~defaultValue={latency.to_string()} {onchange} />
            </label>
        }
    };
    let fields: Vec<Html> = own.map(field).collect();
    html! { if !fields.is_empty() { { row("Distance", Html::from_iter(fields)) } } }
}

fn block(menu: &Menu, diagram: &Diagram, index: usize) -> (String, Html) {
    const SLOW: (&str, &str) = ("Latency 3 s", "latency 3s");
    const FAILING: (&str, &str) = ("50% errors", "errors 50%");
    const RESET: (&str, &str) = ("Reset", "reset");
    let (card, run) = (&diagram.plan.cards[index], menu.run);
    let (block, first) = (&diagram.architecture.blocks[card.blocks[0]], card.nodes[0]);
    // The architecture has balancers as services, and only their roles differ.
    let is_balancer = menu
        .info
        .roles
        .get(card.blocks[0])
        .is_some_and(|role| matches!(role.outline, Outline::Hexagon));
    let (kind, offered): (_, &[_]) = match block.kind {
        Kind::Load => (
            "load",
            &[
                ("One request", "request"),
                ("3× traffic", "traffic 3x"),
                ("10× traffic", "traffic 10x"),
            ],
        ),
        Kind::Service if is_balancer => ("balancer", &[SLOW, FAILING, RESET]),
        Kind::Service => ("service", &[SLOW, FAILING, ("Deploy", "deploy"), RESET]),
        Kind::External => ("external", &[SLOW, FAILING, RESET]),
        Kind::Store => ("store", &[SLOW, FAILING, ("Read-only", "read-only"), RESET]),
        Kind::Cache => ("cache", &[SLOW, FAILING, ("Flush", "flush"), RESET]),
        Kind::Broker => ("broker", &[SLOW, FAILING, RESET]),
    };
    let nodes = diagram.nodes(DragTarget::NodeGroup(index));
    let replicas = nodes
        .iter()
        .take(LISTED)
        .map(|it| button(menu.names.of(*it), Command::Open(Selection::Node(*it), menu.at), run));
    let routes = diagram.drawn_routes().filter(|(_, it)| it.from == index).take(LISTED);
    let edges: Vec<Html> = routes
        .map(|(route, it)| {
            let (from, to) = diagram.ends(route);
            button(
                &format!("to {}", diagram.plan.cards[it.to].title),
                Command::Open(Selection::Link(from, to), menu.at),
                run,
            )
        })
        .collect();
    let body = html! {
        <div class="menu">
            <h2>{ &block.label }<span class="sub">{ kind }</span>
                if !menu.is_watched { { button("Rename", Command::Stage(StageCommand::EditName(Some(first))), run) } }
                { button("Inspect", Command::Tab(Tab::Inspect), run) }</h2>
            { faults(menu, diagram, index) }
            if block.kind != Kind::Load { { process(menu, &block.name) } }
            { row(if block.kind == Kind::Load { "Send" } else { "Degrade" }, commands(menu, offered, &format!("input {}", block.name))) }
            { row(if nodes.len() > 1 { "Replicas" } else { "Node" }, html! {
                <>
                    if card.nodes.len() > 1 { { button("Unfold", Command::Stage(StageCommand::Unfold(first)), run) } }
                    { for replicas }
                </>
            }) }
            { row("Edges", html! {
                <>{ for edges }{ button("Focus", Command::Stage(StageCommand::Focus(block.name.clone())), run) }</>
            }) }
            { node::input_form(menu.entry, &block.name, card.blocks[0] as u8, false, run) }
        </div>
    };
    (format!("Block {}", block.label), body)
}

/// The rows that crash, pause and partition all nodes of a grip.
fn faults(menu: &Menu, diagram: &Diagram, index: usize) -> Html {
    let (grip, partition) = (DragTarget::NodeGroup(index), &menu.frame.partition);
    let nodes = diagram.nodes(grip);
    let network = match gesture::regroup(menu.frame, &nodes, None) {
        None if !partition.is_empty() => {
            // If it is the main side itself, any other side will do.
            let is_apart = nodes.iter().all(|node| run::frame::is_cut_off(menu.frame, *node));
            let other =
                if is_apart { None } else { partition.iter().position(|side| *side != nodes) };
            button("Reconnect", Command::Stage(StageCommand::Join(grip, other)), menu.run)
        }
        _ => button("Isolate", Command::Isolate(grip), menu.run),
    };
    row("Fail", html! { <>{ node_group::failures(menu, &nodes, "") }{ network }</> })
}

fn edge(menu: &Menu, diagram: &Diagram, index: usize) -> (String, Html) {
    let (plan, run) = (&diagram.plan, menu.run);
    let route = &plan.routes[index];
    let [from, to] = [route.from, route.to].map(|it| &plan.cards[it].title);
    let links = gesture::links(plan, index, true);
    let is_cut = |link: &Link| link.directions().any(|(from, to)| menu.frame.blocks(from, to));
    let responses = links.iter().map(|it| Link { from: it.to, to: it.from, both: false }).collect();
    let edge =
        if let [edge] = route.edges[..] { Some(diagram.architecture.edges[edge]) } else { None };
    let names =
        edge.map(|it| [it.from, it.to].map(|block| &diagram.architecture.blocks[block].name));
    let usual = format!("latency={} loss={}", menu.network.latency, menu.network.loss);
    let offered =
        [("Latency 200 ms", "latency=200ms"), ("10% loss", "loss=10%"), ("Reset", &usual)];
    let body = html! {
        <div class="menu">
            <h2>{ format!("{from} → {to}") }<span class="sub">{ "edge" }</span></h2>
            { row("Cut", html! {
                if links.iter().any(is_cut) {
                    { act("Heal", Action::Heal(links), run) }
                } else {
                    { act("Both ways", Action::Cut(links), run) }
                    { act("Requests", Action::Cut(gesture::links(plan, index, false)), run) }
                    { act("Responses", Action::Cut(responses), run) }
                }
            }) }
            { for names.map(|[from, to]| row("Degrade", commands(menu, &offered, &format!("link {from} <-> {to}")))) }
        </div>
    };
    (format!("Edge {from} to {to}"), body)
}

//! The few settings that each kind of block, and an edge, usually needs.

use crate::view::canvas::chips::Chip;
use crate::view::canvas::fields::{
    Choice, Entry, Fields, input, input_with_example, more, row, toggle,
};
use page_core::command::Command;
use page_core::design::command::CanvasCommand;
use page_core::design::derived::{AUTO_FAILOVER, CALL, CLOSED, EVERY, IN_ZONES, OPEN};
use page_core::design::flow::{Control, Flow};
use page_core::design::key_name;
use page_core::design::palette::Offer;
use pattern::editor::{Change, Part};
use yew::prelude::*;

const REPLICATION: [Choice; 4] = [
    ("async", "Asynchronous"),
    ("sync", "Synchronous"),
    ("majority", "Majority"),
    ("quorum", "Leaderless quorum"),
];

/// Each mode of a call: its word, its label, and what it means.
const MODES: [[&str; 3]; 3] = [
    ["required", "Required", "If this call fails, the request fails."],
    ["optional", "Optional", "The caller waits for it, and continues if it fails."],
    ["async", "Asynchronous", "The caller does not wait for it."],
];

pub fn block(fields: &Fields, name: &str, controls: &[Control]) -> Html {
    let old = name.to_string();
    let rename = fields.run.reform(move |new| Command::Design(Change::Rename(old.clone(), new)));
    let products = Offer::of(fields.form.kind).into_iter().flat_map(Offer::choices);
    let products: Vec<Choice> = products.map(|product| (product.profile, product.label)).collect();
    let replicas = fields.count(key_name::REPLICAS, "Replicas", 1);

    let own = match fields.form.kind {
        "load" | "cron" => vec![
            fields.quantity(OPEN, "Rate", "/s"),
            fields.quantity(EVERY, "Interval", "ms"),
            fields.count(CLOSED, "Users", 1),
        ],
        "store" => vec![
            replicas,
            standbys(fields),
            fields.choice(key_name::MODE, "Replication", &REPLICATION),
            fields.flag(AUTO_FAILOVER, "Automatic failover"),
        ],
        "cache" => vec![
            fields.count(key_name::SHARDS, "Nodes", 1),
            fields.quantity(key_name::TTL, "TTL", "s"),
        ],
        "external" => vec![
            fields.quantity(key_name::LATENCY, "Latency", "ms"),
            fields.quantity(key_name::ERRORS, "Error rate", "%"),
        ],
        "service" => vec![replicas, fields.quantity(key_name::WORKERS, "Workers", "")],
        // A queue has no partitions.
        _ if fields.value(key_name::PARTITIONS).is_none_or(str::is_empty) => vec![replicas],
        _ => vec![replicas, fields.count(key_name::PARTITIONS, "Partitions", 1)],
    };

    html! {
        <>
            { row("name", "Name", None, input("name", "Name", name, &rename)) }
            { fields.choice(key_name::LIKE, "Product", &products) }
            { for own }
            <div>{ for controls.iter().map(|option| control(option, fields.run)) }</div>
            { zones(fields) }
        </>
    }
}

pub fn edge(fields: &Fields, from: &str, to: &str) -> Html {
    let mode = MODES.into_iter().find(|[word, ..]| fields.value(CALL) == Some(word));
    html! {
        <>
            <h2>{ format!("{from} → {to}") }</h2>
            if let Some([current, _, meaning]) = mode {
                <div class="toggles" role="group" aria-label="Call">
                    { for MODES.map(|[word, label, _]| toggle(label, word == current, word, &fields.set(CALL))) }
                </div>
                <p>{ meaning }</p>
            }
            { fields.quantity(key_name::TIMEOUT, "Timeout", "ms") }
            { fields.count(key_name::RETRIES, "Retries", 0) }
            { fields.flag(key_name::IDEMPOTENT, "Idempotency key") }
        </>
    }
}

/// The list that adds a call without dragging.
pub fn connect(name: &str, callable: Vec<String>, run: &Callback<Command>) -> Html {
    let from = name.to_string();
    let add = run.reform(move |to| Command::Canvas(CanvasCommand::Connect(from.clone(), to)));
    html! { if !callable.is_empty() { { more("Connect to", callable, add) } } }
}

fn standbys(fields: &Fields) -> Html {
    let replicas =
        fields.value(key_name::REPLICAS).and_then(|count| count.parse().ok()).unwrap_or(1_u32);
    let text = match replicas {
        0 | 1 => "A primary without a standby".into(),
        _ if fields.value(AUTO_FAILOVER).is_none() => "No primary".into(),
        2 => "A primary and a standby".into(),
        _ => format!("A primary and {} standbys", replicas - 1),
    };
    html! { <p class="under">{ text }</p> }
}

fn zones(fields: &Fields) -> Html {
    let Some(zones) = fields.entries(IN_ZONES) else { return html! {} };
    let button = |zone: &Entry| {
        let is_on = zone.value == "on";
        toggle(zone.name, is_on, if is_on { "off" } else { "on" }, &fields.set(&zone.key))
    };
    html! {
        <div class="setting" role="group" aria-label="Zones" title="The zones over which its replicas are spread.">
            <span aria-hidden="true">{ "Zones" }</span>
            <span class="toggles">
                if zones.is_empty() { { toggle("Add three zones", false, "3", &fields.set(IN_ZONES)) } }
                { for zones.iter().map(button) }
            </span>
        </div>
    }
}

/// An option that takes more than one setting, such as a hit rate or another region.
fn control(control: &Control, run: &Callback<Command>) -> Html {
    let Chip { name, summary, entry, picks, .. } = Chip::of(control, run);
    let field = entry
        .map(|entry| input_with_example(name, name, &entry.value, Some(entry.example), &entry.set));
    let summary = summary.filter(|_| picks.is_empty());
    let picks: Html = picks.iter().map(|pick| pick.view(None)).collect();
    html! {
        <>
            { row(name, name, None, html! { <span class="toggles">{ picks }{ for field }</span> }) }
            if let Some(summary) = summary { <p class="under">{ view::text::capital(&summary) }</p> }
        </>
    }
}

/// The buttons that list the steps of each request that passes through a part.
pub fn requests(fields: &Fields, flows: &[Flow]) -> Html {
    let passes = |flow: &&Flow| match fields.part {
        Part::Block(name) => flow.reaches(name),
        Part::Edge(from, to) => flow.hops().any(|hop| hop.from == *from && hop.to == *to),
    };
    let button = |flow: &Flow| {
        let choose = Command::Canvas(CanvasCommand::Choose(Some(flow.id.clone())));
        html! {
            <button type="button" class="button" aria-label={format!("Steps of {}", flow.name)}
                onclick={fields.run.reform(move |_| choose.clone())}>{ &flow.name }</button>
        }
    };
    let buttons: Vec<Html> = flows.iter().filter(passes).map(button).collect();
    html! {
        if !buttons.is_empty() {
            <div class="setting"><span aria-hidden="true">{ "Steps of" }</span><span class="toggles">{ for buttons }</span></div>
        }
    }
}

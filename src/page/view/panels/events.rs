//! The table of all events of the run. It makes the run accessible to screen readers, and leads to
//! each event.
//!
//! Renders the visible rows; [`table`] decides which those are.

use crate::view::controls::{checked_of, icon_button, maybe, on_key, option, value_of};
use crate::view::memo::memo_of;
use kernel::ids::RecordId;
use kernel::prose;
use kernel::time::Time;
use page_core::command::Command;
use page_core::events::command::EventsCommand;
use page_core::events::{Listing, Row, clock};
use page_core::panels::command::PanelCommand;
use page_core::shared::{ByAddress, Declared};
use page_core::snapshot::Snapshot;
use pattern::declare::Info;
use run::frame::PropertyStatus;
use std::sync::Arc;
use view::events::{EventCategory, Filter, heartbeats};
use view::{icons, text};
use web_sys::Element;
use yew::prelude::*;

fn act(act: EventsCommand) -> Command {
    Command::Panels(PanelCommand::Events(act))
}

/// The table, with the filter and the search above it.
pub fn events(
    info: &'static Info,
    snapshot: &ByAddress<Snapshot>,
    run: &Callback<Command>,
) -> Html {
    let (snapshot, run) = (snapshot.clone(), run.clone());
    let listing = snapshot.listing.clone();
    // Only a search, and the way back to the cursor, show more than the rows.
    let more = (listing.found.is_some() || listing.scrolled_away).then(|| snapshot.clone());
    let data = (Declared(info), listing, more, Arc::clone(&snapshot.frame.labels));
    memo_of(data, move || panel(info, &snapshot, &run))
}

fn panel(info: &'static Info, snapshot: &ByAddress<Snapshot>, run: &Callback<Command>) -> Html {
    let Listing { filter, of_selected, .. } = snapshot.listing;
    let data = (Declared(info), filter, of_selected, Arc::clone(&snapshot.frame.labels));
    let filters = {
        let (snapshot, run) = (snapshot.clone(), run.clone());
        memo_of(data, move || filters(info, &snapshot, &run))
    };
    html! {
        <div class="events">
            { search(snapshot, run) }
            { filters }
            { scroller(snapshot, run) }
            { whole(&snapshot.listing) }
            { foot(snapshot, run) }
        </div>
    }
}

fn search(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let listing = &snapshot.listing;
    let oninput = run.reform(|event: InputEvent| act(EventsCommand::Seek(value_of(&event))));
    let onkeydown = on_key(run, |event| {
        (event.key() == "Enter").then(|| act(EventsCommand::Next(!event.shift_key())))
    });
    let step = |forward: bool| run.reform(move |_: MouseEvent| act(EventsCommand::Next(forward)));
    let only = run.reform(|event: Event| act(EventsCommand::Only(checked_of(&event))));
    let count_text = match listing.found {
        None => String::new(),
        Some((0, _, 100)) => "none".into(),
        Some((count, Some(index), 100)) => {
            format!("{} of {}", index + 1, text::count(count as u64))
        }
        Some((count, None, 100)) => text::count(count as u64),
        Some((count, _, share)) => format!("{}, {share} % read", text::count(count as u64)),
    };
    html! {
        <div class="event-search" role="search">
            <input id={page_core::events::SEARCH} class="field" type="search" autocomplete="off" spellcheck="false"
                aria-label="Search the events" placeholder="Search the events (/)" title="Search the events (/)" maxlength="80"
                value={listing.query.clone()} {oninput} {onkeydown} />
            if listing.found.is_some() {
                <span class="count" role="status">{ count_text }</span>
                { icon_button(icons::UP, "Previous match (Shift+Enter)", step(false)) }
                { icon_button(icons::DOWN, "Next match (Enter)", step(true)) }
                <label class="choice">
                    <input type="checkbox" checked={listing.only} onchange={only} />{ "only these" }
                </label>
                { elsewhere(snapshot, run) }
            }
        </div>
    }
}

/// Notes and properties that contain the search text.
fn elsewhere(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let wanted = snapshot.listing.query.trim().to_lowercase();
    let has = |text: &str| text.to_lowercase().contains(&wanted);
    let go = |at: Time, words: String| {
        let onclick = run.reform(move |_: MouseEvent| Command::Seek(at));
        html! { <li><button type="button" class="go" {onclick}>{ words }</button></li> }
    };
    let notes = snapshot.scenario.notes.iter().filter(|it| has(&it.text)).take(3);
    let notes = notes.map(|it| go(it.at, format!("Note at {}: {}", text::clock(it.at), it.text)));
    let status_text = |status: &PropertyStatus| match status {
        PropertyStatus::Pending(awaited) | PropertyStatus::Stuck { awaited, .. } => awaited.clone(),
        PropertyStatus::Violated(breach) => breach.why.clone(),
        PropertyStatus::Holds => String::new(),
    };
    let properties = snapshot.frame.properties.iter();
    let properties = properties.filter(|it| has(it.name) || has(&status_text(&it.status))).take(3);
    let properties = properties.map(|it| match &it.status {
        PropertyStatus::Violated(breach) => {
            go(breach.at, format!("Property violated at {}: {}", text::clock(breach.at), it.name))
        }
        PropertyStatus::Holds => html! { <li>{ format!("Property, holds: {}", it.name) }</li> },
        _ => html! { <li>{ format!("Property, pending: {}", it.name) }</li> },
    });
    let all: Vec<Html> = notes.chain(properties).collect();
    if all.is_empty() {
        return html! {};
    }
    html! { <ul class="elsewhere" aria-label="Notes and properties">{ all }</ul> }
}

fn filters(info: &'static Info, snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let filter = snapshot.listing.filter;
    let kinds = page_core::events::kinds(info);
    let options: Html =
        kinds.iter().map(|(key, name, kind)| option(key, name, *kind == filter.kind)).collect();
    let onkind = run.reform(move |event: Event| {
        let key = value_of(&event);
        let kind = kinds.iter().find(|it| it.0 == key).map_or(EventCategory::Any, |it| it.2);
        act(EventsCommand::Filter(Filter { kind, ..filter }))
    });
    let names = snapshot.names.clone();
    let onnode = run.reform(move |event: Event| {
        let name = value_of(&event);
        match name.as_str() {
            "selected" => act(EventsCommand::OfSelected),
            name => act(EventsCommand::Filter(Filter { node: names.find(name.trim()), ..filter })),
        }
    });
    let passed: Vec<&str> = heartbeats(info).collect();
    let onlife = run.reform(move |event: Event| {
        act(EventsCommand::Filter(Filter { all: checked_of(&event), ..filter }))
    });
    let usual = filter == Filter::default() && !snapshot.listing.of_selected;
    let of = if snapshot.listing.of_selected { None } else { filter.node };
    html! {
        <div class={classes!("event-filters", usual.then_some("usual"))}>
            <select class="field" aria-label="Kind of event" title="Kind of event" onchange={onkind}>{ options }</select>
            <select class="field" aria-label="Whose events" title="Whose events" onchange={onnode}>
                { option("", "All nodes", of.is_none() && !snapshot.listing.of_selected) }
                { option("selected", "The selected node", snapshot.listing.of_selected) }
                { for snapshot.frame.nodes.iter().take(crate::view::panels::inspector::LISTED).map(|node| option(&node.name, &snapshot.frame.labels.with_name(node.id), of == Some(node.id))) }
            </select>
            if !passed.is_empty() && filter.kind == EventCategory::Any {
                <label class="choice" title={format!("List every {} too", passed.join(" and "))}>
                    <input type="checkbox" checked={filter.all} onchange={onlife} />{ "heartbeats" }
                </label>
            }
        </div>
    }
}

fn scroller(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let listing = &snapshot.listing;
    let onscroll = maybe(run, |event: Event| {
        let list = event.target_dyn_into::<Element>()?;
        Some(act(EventsCommand::Scrolled(list.scroll_top().into(), list.client_height().into())))
    });
    let above = listing.first as f64 * page_core::events::ROW;
    let below =
        (listing.count - listing.first - listing.rows.len()) as f64 * page_core::events::ROW;
    // Empty space in place of the rows that are not rendered.
    let spare = |key: &'static str, height: f64| {
        html! {
            <tr {key} class="spare" aria-hidden="true">
                <td colspan="3" height={(height as u32).to_string()} />
            </tr>
        }
    };
    // One listener for all rows, because most of them change several times per second.
    let onclick = maybe(run, |event| Some(act(EventsCommand::Show(record_under(&event)?))));
    let onmouseover =
        run.reform(|event: MouseEvent| act(EventsCommand::Point(record_under(&event))));
    let onmouseleave = run.reform(|_| act(EventsCommand::Point(None)));
    html! {
        <div class="events-scroll" id={page_core::events::SCROLLER} {onscroll}>
            if listing.count == 0 {
                <p class="help">{ "No events match." }</p>
            }
            <table role="grid" aria-label="Events" aria-rowcount={(listing.count + 1).to_string()}
                onkeydown={keys(listing, run)} {onclick} {onmouseover} {onmouseleave}>
                <thead><tr aria-rowindex="1">
                    <th scope="col" class="at">{ "Time" }</th>
                    <th scope="col" class="place">{ "Where" }</th>
                    <th scope="col">{ "What" }</th>
                </tr></thead>
                <tbody>
                    { spare("above", above) }
                    { for listing.rows.iter().enumerate().map(|(at, it)| {
                        row(it, listing.first + at, listing)
                    }) }
                    { spare("below", below) }
                </tbody>
            </table>
        </div>
    }
}

/// The record whose row the pointer is over.
fn record_under(event: &MouseEvent) -> Option<RecordId> {
    let row = event.target_dyn_into::<Element>()?.closest("[data-record]").ok()??;
    row.get_attribute("data-record")?.parse().ok().map(RecordId)
}

fn row(row: &Row, at: usize, listing: &Listing) -> Html {
    let active = listing.active == Some(row.record);
    let reached = listing.reached == Some(row.record);
    let marks = [
        (row.ahead, " ahead"),
        (row.found, " found"),
        (row.selected, " of-selected"),
        (reached, " reached"),
    ];
    let marks = marks.iter().filter(|(is, _)| *is).map(|(_, mark)| *mark);
    // Putting single classes together costs more than the rest of the row.
    let class: String = std::iter::once(row.look).chain(marks).collect();
    let (place, words) = match &row.line {
        Some(line) => (line.place.as_str(), line.text.as_str()),
        // The text has not been computed yet.
        None => ("", "…"),
    };
    html! {
        <tr key={row.record} {class} data-record={row.record.to_string()} aria-rowindex={(at + 2).to_string()}
            tabindex={if active { "0" } else { "-1" }} aria-selected={row.selected.to_string()}
            aria-current={reached.then_some("time")} title={format!("{place} {words}")}>
            <td class="at">{ clock(row.at) }</td>
            <td class="place">{ place.to_string() }</td>
            <td class="text">
                { words.to_string() }
                // The element stays, because each row that the run reaches would have to remove it.
                <span class="visually-hidden">{ if row.ahead { ", yet to come" } else { "" } }</span>
            </td>
        </tr>
    }
}

/// Keyboard navigation: arrow keys, Page Up and Down, Home and End move between rows; Enter goes to
/// a row's time.
fn keys(listing: &Listing, run: &Callback<Command>) -> Callback<KeyboardEvent> {
    let active = listing.active;
    on_key(run, move |event| {
        let by = match event.key().as_str() {
            "ArrowDown" => 1,
            "ArrowUp" => -1,
            "PageDown" => 10,
            "PageUp" => -10,
            "Home" => i64::MIN / 2,
            "End" => i64::MAX / 2,
            "Enter" | " " => {
                event.prevent_default();
                return active.map(|record| act(EventsCommand::Show(RecordId(record))));
            }
            _ => return None,
        };
        Some(act(EventsCommand::Move(by)))
    })
}

/// The complete text of the focused row, or of the last event, because rows can be too short.
fn whole(listing: &Listing) -> Html {
    let row = listing.rows.iter().find(|it| listing.active == Some(it.record));
    let words = row.and_then(|it| it.line.as_ref());
    let words = words.map_or(String::new(), |line| {
        format!("{} {} {}", text::clock(line.at), line.place, line.text)
    });
    html! { <p class="event-whole">{ words }</p> }
}

/// The number of rows, and a button that returns to the cursor after scrolling.
fn foot(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let listing = &snapshot.listing;
    let back = run.reform(|_: MouseEvent| act(EventsCommand::Follow));
    let rows = match listing.count {
        page_core::events::ROWS_MAX => "The first 650,000 rows; filter to see others".into(),
        count => prose::count(count, "row"),
    };
    html! {
        <p class="event-foot">
            <span>
                { rows }
                if let Some((first, last)) = listing.kept {
                    { format!(" from {} to {}. This run is too long to keep all events: move the cursor to see others.", text::clock(first), text::clock(last)) }
                }
            </span>
            if listing.scrolled_away {
                <button type="button" class="go" onclick={back}>
                    { format!("Back to {}", text::clock(snapshot.now)) }
                </button>
            }
        </p>
    }
}

//! One request of a design as a waterfall: a row for each attempt, below the one that has made it.

use crate::view::controls::icon_button;
use kernel::time::Time;
use page_core::command::Command;
use page_core::request::command::{Kind, RequestCommand};
use page_core::review::command::ReviewCommand;
use page_core::snapshot::Snapshot;
use review::why::waterfall::{Row, Waterfall};
use review::why::words::{duration, time};
use yew::prelude::*;

/// The kinds of request, each with the name and the tooltip of its button.
const KINDS: [(Kind, &str, &str); 4] = [
    (Kind::Culprit, "Violation", "The request that broke the first promise"),
    (Kind::Failed, "Failed", "The last request that failed before the cursor"),
    (Kind::Slow, "Slow", "The slowest request of the last second"),
    (Kind::Typical, "Typical", "A request of the last second with the median latency"),
];

/// The width of a bar's picture, and that of the shortest bar.
const WIDTH: (u64, u64) = (1_000, 6);

fn send(run: &Callback<Command>, command: RequestCommand) -> Callback<MouseEvent> {
    run.reform(move |_| Command::Review(ReviewCommand::Request(command)))
}

/// The buttons that choose a request, and its spans.
pub fn request(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let shown = &snapshot.request;
    let button = |(kind, name, title): (Kind, &'static str, &'static str)| {
        html! {
            <button type="button" {title} aria-pressed={(shown.kind == Some(kind)).to_string()}
                onclick={send(run, RequestCommand::Choose(kind))}>{ name }</button>
        }
    };
    let status = match &shown.message {
        _ if shown.is_busy && shown.waterfall.is_none() => "Replaying the run",
        Some(message) => message,
        None => "",
    };
    html! {
        <div class="request" aria-busy={shown.is_busy.to_string()}>
            <div class="kinds" role="group" aria-label="Request to follow">{ for KINDS.map(button) }</div>
            <p class="help" role="status">{ status.to_string() }</p>
            if let Some(waterfall) = &shown.waterfall {
                { spans(waterfall, snapshot, run) }
            }
        </div>
    }
}

fn spans(waterfall: &Waterfall, snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let request = waterfall.request;
    let outcome = match request.error {
        _ if request.end == Time::NEVER => "has no response".into(),
        Some(error) => {
            format!("failed after {}: {error}", duration(request.end.since(request.start)))
        }
        None => format!("succeeded in {}", duration(request.end.since(request.start))),
    };
    let [previous, next] = match snapshot.request.kind {
        Some(Kind::Failed) => ["Previous failed request", "Next failed request"],
        _ => ["Previous request", "Next request"],
    };
    let row = |(index, it)| row(waterfall, it, snapshot, send(run, RequestCommand::Show(index)));
    html! {
        <>
            <div class="which">
                <p aria-live="polite">
                    <b>{ format!("Request {} from {}", request.number, snapshot.frame.labels.of(request.node)) }</b>
                    <span>{ format!("Sent at {}, {outcome}", time(request.start)) }</span>
                </p>
                { icon_button("M10 3L5 8l5 5", previous, send(run, RequestCommand::Step(false))) }
                { icon_button("M6 3l5 5-5 5", next, send(run, RequestCommand::Step(true))) }
            </div>
            <p class="axis" aria-hidden="true">
                <span>{ "0" }</span><span>{ duration(waterfall.end.since(request.start)) }</span>
            </p>
            <ol class="spans" aria-label="Spans in tree order">
                { for waterfall.rows.iter().enumerate().map(row) }
            </ol>
            if waterfall.hidden > 0 {
                <p class="help">{ format!("And {} more.", waterfall.hidden) }</p>
            }
        </>
    }
}

fn row(
    waterfall: &Waterfall,
    row: &Row,
    snapshot: &Snapshot,
    onclick: Callback<MouseEvent>,
) -> Html {
    let (start, end) = (waterfall.request.start, row.end.unwrap_or(waterfall.end));
    let whole = waterfall.end.since(start).0.max(1);
    let x = |at: Time| (at.since(start).0 * WIDTH.0 / whole).min(WIDTH.0);
    let bar = |class: &'static str, from: Time, to: Time| {
        let left = x(from).min(WIDTH.0 - WIDTH.1);
        let width = x(to).saturating_sub(left).max(WIDTH.1);
        html! { <rect {class} x={left.to_string()} width={width.to_string()} height="8" /> }
    };
    // A node that the operation names already is not repeated.
    let node = row.node.map(|it| snapshot.names.of(it));
    let node = node.filter(|name| !row.operation.split([' ', '.']).any(|it| it == *name));
    let remarks = row.remarks().join(", ");
    let class = classes!(
        format!("depth-{}", row.depth.min(6)),
        (row.error.is_some() || row.end.is_none()).then_some("failed"),
    );
    html! {
        <li {class}>
            <button type="button" {onclick} title={format!("Go to {}", time(row.start))}>
                <span class="visually-hidden">{ format!("Level {}: ", row.depth + 1) }</span>
                <span class="name">{ row.title() }{ " " }<i>{ node.unwrap_or_default().to_string() }</i></span>
                <span class="length">{ duration(end.since(row.start)) }</span>
                <svg viewBox={format!("0 0 {} 8", WIDTH.0)} preserveAspectRatio="none" aria-hidden="true">
                    { for row.overrun.map(|until| bar("overrun", end, until)) }
                    { bar("span", row.start, end) }
                    { for row.waits.iter().filter(|it| it.1 < end).map(|it| bar("queued", it.1, it.2.min(end))) }
                </svg>
                if !remarks.is_empty() {
                    <span class="remarks">{ remarks }</span>
                }
            </button>
        </li>
    }
}

//! One request of a design as a waterfall: a row for each attempt, below the one that has made it.

use crate::view::controls::icon_button;
use crate::view::panels::waterfall;
use kernel::prose::{duration, time};
use kernel::time::Time;
use page_core::command::Command;
use page_core::request::command::{Kind, RequestCommand};
use page_core::review::command::ReviewCommand;
use page_core::snapshot::Snapshot;
use pattern::figure::waterfall::{self as figure, Part, Span};
use pattern::figure::{Chip, Fill, Hue};
use review::why::waterfall::Waterfall;
use yew::prelude::*;

/// The kinds of request, each with the name and the tooltip of its button.
const KINDS: [(Kind, &str, &str); 4] = [
    (Kind::Culprit, "Violation", "The request that broke the first promise"),
    (Kind::Failed, "Failed", "The last request that failed before the cursor"),
    (Kind::Slow, "Slow", "The slowest request of the last second"),
    (Kind::Typical, "Typical", "A request of the last second with the median latency"),
];

fn command(command: RequestCommand) -> Command {
    Command::Review(ReviewCommand::Request(command))
}

fn send(run: &Callback<Command>, request: RequestCommand) -> Callback<MouseEvent> {
    run.reform(move |_| command(request))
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
    let commands =
        (0..waterfall.rows.len()).map(|index| command(RequestCommand::Show(index))).collect();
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
            { waterfall::waterfall(bars(waterfall), commands, waterfall.hidden, snapshot, run) }
        </>
    }
}

/// The attempts as spans, with their waits, and with the work that goes on after the caller has given up.
fn bars(waterfall: &Waterfall) -> figure::Waterfall {
    let waiting = Chip::new("waiting", Hue::Trying, Fill::Outline);
    let overrun = Chip::new("after the caller gave up", Hue::Quiet, Fill::Light);
    let part = |from: Time, to: Time, style: &Chip| Part {
        from,
        to: to.min(waterfall.end),
        hue: style.hue,
        fill: style.fill,
    };

    let mut spans: Vec<Span> = Vec::new();
    for row in &waterfall.rows {
        let (end, has_failed) =
            (row.end.unwrap_or(waterfall.end), row.error.is_some() || row.end.is_none());
        let own = Chip::new("", if has_failed { Hue::Bad } else { Hue::Leading }, Fill::Solid);
        let mut parts: Vec<Part> =
            row.overrun.iter().map(|until| part(end, *until, &overrun)).collect();
        parts.push(part(row.start, end, &own));
        let waits = row.waits.iter().filter(|(_, from, _)| *from < end);
        parts.extend(waits.map(|(_, from, to)| part(*from, end.min(*to), &waiting)));

        // An attempt that was held back has not left its caller.
        let depth = u8::try_from(row.depth).unwrap_or(u8::MAX);
        let caller = spans.iter().rfind(|span| span.depth < depth).map(|span| span.node);
        let node = row.node.or(caller).unwrap_or(waterfall.request.node);
        let remarks = [vec![duration(end.since(row.start))], row.remarks()].concat().join(", ");
        let note = Chip::new(remarks, if has_failed { Hue::Bad } else { Hue::Quiet }, Fill::Solid);
        spans.push(Span { node, label: row.title(), depth, parts, note });
    }

    let is_used = |style: &Chip| {
        spans.iter().flat_map(|span| &span.parts).any(|part| part.fill == style.fill)
    };
    let legend = [waiting, overrun].into_iter().filter(is_used).collect();
    let from = waterfall.request.start;
    figure::Waterfall { spans, from, length: waterfall.end.since(from), deadline: None, legend }
}

//! The operations of clients: bars over time, and the same as a table for keyboards and screen
//! readers.

use crate::view::panels::properties::show;
use crate::view::picture::{fitted, group, picture};
use kernel::ids::Names;
use page_core::command::{Command, Selection};
use page_core::shared::px;
use page_core::snapshot::Snapshot;
use view::charts::history::{BarKind, Blame, HistoryChart, HistoryViolation, OperationBar, draw};
use view::geometry::Rect;
use view::text;
use yew::prelude::*;

/// The latest operations of all clients.
pub fn history(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let history = &snapshot.history;
    if history.rows.is_empty() {
        return html! { <p class="help">{ "No client has sent a request yet." }</p> };
    }
    let rows = history.rows.iter().rev().map(|it| row(it, snapshot, run));
    let (charted, names, show_bar) = (history.clone(), snapshot.names.clone(), run.clone());
    html! {
        <div class="history">
            { for history.faults.iter().map(|it| fault(it, run)) }
            { fitted(move |width| bars(&charted, &names, width, &show_bar)) }
            if history.rows.iter().any(|it| it.part.is_some()) {
                <p class="help">
                    { "Framed: the operation that contradicts the others. Dotted: the operations that it contradicts." }
                </p>
            }
            <table class="operations">
                <caption class="visually-hidden">{ "Operations, newest first" }</caption>
                <thead class="visually-hidden"><tr>
                    <th scope="col">{ "Client" }</th><th scope="col">{ "Operation" }</th>
                    <th scope="col">{ "Outcome" }</th>
                </tr></thead>
                <tbody>{ for rows }</tbody>
            </table>
            if history.earlier > 0 {
                <p class="help">{ format!("And {} earlier.", text::count(history.earlier as u64)) }</p>
            }
        </div>
    }
}

/// Why the answers to clients violate a property, with a button that goes to the operation.
fn fault(fault: &HistoryViolation, run: &Callback<Command>) -> Html {
    let record = fault.answered.unwrap_or(fault.invoked);
    html! {
        <div class="why" key={fault.property} data-fault={fault.property}>
            <p><strong>{ fault.property }</strong>{ format!(": violated at {}.", text::clock(fault.at)) }</p>
            <p>{ format!("{}.", fault.why.trim_end_matches('.')) }</p>
            <button type="button" class="go" onclick={show(record, run)}>
                { "Show the contradiction" }
            </button>
        </div>
    }
}

fn bars(history: &HistoryChart, names: &Names, width: f64, run: &Callback<Command>) -> Html {
    let drawing = draw(history, names, width);
    let target = |(area, index): &(Rect, usize)| {
        let row = &history.rows[*index];
        let onclick = show(row.answered.unwrap_or(row.invoked), run);
        html! {
            <rect class="target" x={px(area.left)} y={px(area.top)} width={px(area.width())}
                height={px(area.height())} {onclick}>
                <title>{ format!("{}: {}", row.request, row.describe()) }</title>
            </rect>
        }
    };
    let label = format!(
        "Operations from {} to {}; the table below has each of them",
        text::clock(history.from),
        text::clock(history.to)
    );
    let targets = html! { <g class="bars">{ for drawing.targets.iter().map(target) }</g> };
    let area = Rect { left: 0.0, top: 0.0, right: width, bottom: drawing.height };
    picture(area, Some(label), html! { <>{ group("", &drawing.elements) }{ targets }</> })
}

fn row(row: &OperationBar, snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let class = classes!(
        match row.outcome {
            BarKind::Done => "done",
            BarKind::Refused | BarKind::Unknown => "doubted",
            BarKind::Failed => "failed",
            BarKind::Open => "open",
        },
        (snapshot.selection == Selection::Node(row.client)).then_some("of-selected"),
        row.part.map(|_| "blamed"),
    );
    let part = row.part.map(|part| match part {
        Blame::Misplaced => "contradicts the others",
        Blame::Involved => "conflicts with it",
    });
    html! {
        <tr key={row.invoked.0} {class} data-operation={row.invoked.0.to_string()}>
            <td class="place" title={snapshot.frame.labels.of(row.client).to_string()}>{ snapshot.names.of(row.client) }</td>
            <th scope="row">
                <button type="button" class="go" onclick={show(row.answered.unwrap_or(row.invoked), run)}>
                    { &row.request }
                </button>
            </th>
            <td class="text">
                { row.describe() }
                if let Some(part) = part {
                    <strong>{ format!("; {part}") }</strong>
                }
            </td>
        </tr>
    }
}

//! “Review”: the findings, and on request the table of single faults and the pairs. Each cell opens its run.

use crate::view::controls::{option, value_of};
use crate::view::review::findings::{back, findings, typeset};
use crate::view::review::job::{job, word};
use crate::view::review::standing::gone;
use kernel::prose;
use page_core::review::command::ReviewCommand;
use page_core::review::crew::Status;
use page_core::review::findings::FindingList;
use page_core::review::shown::{CellButton, FaultTable, HEADING, OPEN_CELL, ReviewPanel};
use page_core::workers::pool::Job;
use review::faults::{Mode, Outcome};
use view::charts::plot::brief;
use yew::prelude::*;

const TITLE: &str = "Review";

/// The section, with the results so far. `about_run` explains and repairs the run of the open finding or cell.
pub fn section(panel: &ReviewPanel, about_run: &Html, act: &Callback<ReviewCommand>) -> Html {
    let table = panel.faults.as_ref();
    let is_done = table.is_some_and(|table| table.status == Status::Done);
    let list = panel.recalled.as_ref().or(table.map(|table| &table.findings));
    let has_open_finding = list.is_some_and(|list| list.cards.iter().any(|card| card.is_open));
    let begin = act.reform(|_| ReviewCommand::Start(Job::Faults));

    // An open finding has all this in its card.
    let example = panel.example.as_ref().filter(|_| !has_open_finding).map(|name| {
        html! {
            <div class="example">
                { "The diagram shows: " }<strong>{ typeset(name) }</strong>
                <p class="last-line">{ back(act) }</p>
                <div class="about-run">{ about_run.clone() }</div>
            </div>
        }
    });
    let has_open_cell = table.is_some_and(|table| table.has_open_cell);
    let (above, below) = if has_open_cell { (None, example) } else { (example, None) };

    html! {
        <section class="panel" aria-label={TITLE} data-status={table.map_or("waiting", |table| word(&table.status))}>
            <header>
                <h2 id={HEADING} tabindex="-1">{ TITLE }</h2>
                <p aria-live={is_done.then_some("polite")}>{ for list.map(|list| list.tally.clone()) }</p>
            </header>
            <div>{ for above }</div>
            if let Some(table) = table {
                { verdict(table, panel.has_other_traffic, act) }
            } else {
                <p class="help">{ "Each block, edge and zone fails in turn, against each promise." }</p>
                <p class="further"><button type="button" class="action" onclick={begin}>{ "Start now" }</button></p>
            }
            <div>{ for panel.recalled.as_ref().map(|list| html! { <p class="help">{ &list.headline }</p> }) }</div>
            { findings(list.unwrap_or(&FindingList::default()), &panel.questions, about_run, act) }
            <div>{ for table.map(|table| folded(table, has_open_finding, act)) }</div>
            <div>{ for below }</div>
        </section>
    }
}

/// What has to be read before the findings.
fn verdict(table: &FaultTable, has_other_traffic: bool, act: &Callback<ReviewCommand>) -> Html {
    let FaultTable { status, stage, progress, findings: list, .. } = table;
    let headline = match status {
        _ if list.nothing_ran => list.headline.clone(),
        Status::Running | Status::Waiting => format!("{stage}…"),
        // The heading counts them.
        Status::Done if !list.cards.is_empty() => String::new(),
        _ => list.headline.clone(),
    };
    let is_trying_pairs = table.is_shown && table.summary_of_pairs.is_some();

    html! {
        <div>
            <p class={if list.nothing_ran { "nothing-ran" } else { "help" }}
                aria-live={(*status != Status::Running).then_some("polite")}>{ typeset(&headline) }</p>
            <div>{ for (!is_trying_pairs).then(|| job(Job::Faults, status, *progress, act)) }</div>
            <p class="help">{ for list.caveat.as_deref().map(typeset) }</p>
            { gone(list) }
            if has_other_traffic { <p class="help">{ "The review runs at 1× traffic." }</p> }
        </div>
    }
}

/// The button that unfolds all faults, and what it unfolds.
fn folded(table: &FaultTable, has_open_finding: bool, act: &Callback<ReviewCommand>) -> Html {
    let is_shown = table.is_shown;
    let toggle = act.reform(move |_| ReviewCommand::Table(!is_shown));
    let faults = prose::count(table.singles, "fault");
    let label = match table.findings.expected {
        0 => format!("All {faults}"),
        expected => format!("{} · all {faults}", prose::count(expected, "expected outage")),
    };

    html! {
        <>
            <p class="further">
                if !table.rows.is_empty() {
                    <button type="button" class="action fold" aria-expanded={is_shown.to_string()} onclick={toggle}>{ label }</button>
                }
            </p>
            <div>{ for is_shown.then(|| all_faults(table, has_open_finding, act)) }</div>
        </>
    }
}

/// The table of single faults, and the pairs.
fn all_faults(table: &FaultTable, has_open_finding: bool, act: &Callback<ReviewCommand>) -> Html {
    let FaultTable { status, progress, hidden, is_expanded, .. } = table;
    let is_expanded = *is_expanded;
    let has_pairs = table.summary_of_pairs.is_some();
    let expand = act.reform(move |_| ReviewCommand::Expand(!is_expanded));
    let cell = |button: &CellButton| cell(button, !has_open_finding, act);

    html! {
        <>
            <p class="help">{ typeset(&format!("{} {}", table.findings.headline, table.findings.folded.join(" "))) }</p>
            { promise(table, act) }
            { grid(table, &cell) }
            { column("Further faults", &table.derived, &cell) }
            if let Some(summary) = &table.summary_of_pairs { <p class="help">{ summary }</p> }
            { for has_pairs.then(|| job(Job::Faults, status, *progress, act)) }
            { column("Pairs", &table.pairs, &cell) }
            <p class="further">
                if *hidden > 0 || is_expanded {
                    <button type="button" class="action" aria-expanded={is_expanded.to_string()} onclick={expand}>
                        { if is_expanded { "Show fewer".into() } else { format!("Show {hidden} more") } }
                    </button>
                }
                if *status == Status::Done && !has_pairs {
                    <button type="button" class="action" onclick={act.reform(|_| ReviewCommand::Pairs)}>{ "Try pairs" }</button>
                }
            </p>
            <p class="help">
                { "A cell shows how many seeds broke a promise, and below that how many requests suffered. It opens that run. " }
                { &table.remarks }
            </p>
        </>
    }
}

/// The choice of the promise that the cells are about.
fn promise(table: &FaultTable, act: &Callback<ReviewCommand>) -> Html {
    let onchange = act.reform(|event: Event| ReviewCommand::Promise(value_of(&event).parse().ok()));
    html! {
        <select class="field" aria-label="Promise in the table" {onchange}>
            { option("", "Any promise", table.property.is_none()) }
            { for table.promises.iter().map(|(index, name)| option(&index.to_string(), name, table.property == Some(*index))) }
        </select>
    }
}

fn grid(table: &FaultTable, cell: &dyn Fn(&CellButton) -> Html) -> Html {
    let row = |(name, detail, cells): &(String, String, [Option<CellButton>; Mode::ALL.len()])| {
        html! {
            <tr key={name.clone()}>
                <th scope="row">{ typeset(name) }{ " " }<small>{ detail }</small></th>
                { for cells.iter().map(|it| html! { <td>{ for it.as_ref().map(cell) }</td> }) }
            </tr>
        }
    };
    let heading = |mode: Mode| {
        // The columns are narrow.
        let name = match mode {
            Mode::CutOff => "cut",
            Mode::Restarted => "restart",
            Mode::Killed => "kill",
            _ => mode.name(),
        };
        html! { <th scope="col">{ name }</th> }
    };
    html! {
        <table class="breaks" aria-label="Single faults">
            <thead><tr><th scope="col"><span class="visually-hidden">{ "Part" }</span></th>{ for Mode::ALL.map(heading) }</tr></thead>
            <tbody>{ for table.rows.iter().map(row) }</tbody>
        </table>
    }
}

/// A table with one cell in each row.
fn column(
    title: &'static str,
    rows: &[(String, CellButton)],
    cell: &dyn Fn(&CellButton) -> Html,
) -> Html {
    let row = |(name, button): &(String, CellButton)| {
        html! { <tr><th scope="row">{ typeset(name) }</th><td>{ cell(button) }</td></tr> }
    };
    html! {
        if !rows.is_empty() {
            <table class="breaks" aria-label={title}>
                <thead><tr><th scope="col">{ title }</th><th scope="col">{ "broken" }</th></tr></thead>
                <tbody>{ for rows.iter().map(row) }</tbody>
            </table>
        }
    }
}

/// `takes_focus` says whether an open cell gets the focus, which its finding does otherwise.
fn cell(button: &CellButton, takes_focus: bool, act: &Callback<ReviewCommand>) -> Html {
    let cell = button.cell;
    let class = match cell.outcome() {
        Outcome::Held => "held",
        Outcome::AlwaysBroken => "always",
        Outcome::Undecided | Outcome::SometimesBroken => "sometimes",
    };
    let size = button.size.map(|size| format!(" {}", brief(size)));
    let name = format!("{}{} {}", cell.label(), size.as_deref().unwrap_or_default(), button.title);
    html! {
        <button type="button" {class} title={button.title.clone()} aria-label={name}
            id={(button.is_open && takes_focus).then_some(OPEN_CELL)} aria-current={button.is_open.then_some("true")} onclick={act.reform(move |_| ReviewCommand::Open(cell))}>
            { cell.label() }
            if let Some(size) = size { { " " }<small>{ size.trim_start() }</small> }
        </button>
    }
}

//! Tables that compare patterns by measurements, and guides from a problem to a pattern. They take the place
//! of the cards in the gallery.

use crate::view::controls::icon;
use compare::measured::RUNS;
use page_core::command::Command;
use page_core::gallery::advice::{Answer, Guide};
use page_core::tables::command::TablesCommand;
use page_core::tables::{Cell, MeasuredTable};
use view::icons;
use yew::prelude::*;

/// The gallery while a guide is open.
pub fn guide(guide: &'static Guide, run: &Callback<Command>) -> Html {
    let row = |answer: &'static Answer| {
        let (name, title) = answer.names();
        html! {
            <div>
                <dt>{ answer.question }</dt>
                <dd>
                    <p>{ answer.answer }</p>
                    <button type="button" onclick={run.reform(|_: MouseEvent| answer.command())}>
                        { icon(icons::PLAY) }<span><b>{ name }</b>{ " " }{ title }</span>
                    </button>
                </dd>
            </div>
        }
    };
    let families: Vec<_> = guide.answers.chunk_by(|a, b| a.family() == b.family()).collect();
    html! {
        <>
            { header(guide.name, run) }
            <div class="measured">
                <p>{ guide.summary }</p>
                { for families.iter().map(|answers| html! {
                    <>
                        if families.len() > 1 { <h3>{ answers[0].family() }</h3> }
                        <dl class="guide">{ for answers.iter().map(row) }</dl>
                    </>
                }) }
            </div>
        </>
    }
}

/// The gallery while a table is open.
pub fn page(shown: &MeasuredTable, run: &Callback<Command>) -> Html {
    html! { <>{ header(shown.table().name, run) }{ table(shown, run) }</> }
}

fn header(name: &'static str, run: &Callback<Command>) -> Html {
    let close = run.reform(|_: MouseEvent| Command::Tables(TablesCommand::Close));
    html! {
        <header>
            <button type="button" class="button" onclick={close}>
                { icon(icons::BACK) }<span>{ "Back" }<span class="long">{ " to the patterns" }</span></span>
            </button>
            <h2 id="gallery-title">{ name }</h2>
        </header>
    }
}

fn table(shown: &MeasuredTable, run: &Callback<Command>) -> Html {
    let table = shown.table();
    let rows = shown.rows.iter().zip(shown.cells.chunks(table.columns.len()));
    let cell = |position: usize, column: usize, cell: &Cell| {
        let position = position * table.columns.len() + column;
        html! { <td key={column}>{ content(shown, position, cell, run) }</td> }
    };
    let (all, left) = (shown.cells.len(), shown.left());
    let progress = match left {
        0 => format!(
            "Each cell is measured in {RUNS} runs with different seeds and fault times. Times and numbers are medians, \
             with their range below them. Press a cell to open a typical run."
        ),
        _ => format!("{} of {all} cells are measured.", all - left),
    };
    html! {
        <div class="measured">
            <p>{ table.summary }</p>
            <p role="status">{ progress }</p>
            <div class="scrolls" tabindex="0" role="region" aria-label={table.name}>
                <table>
                    <thead><tr>
                        <th scope="col">{ "Pattern" }</th>
                        { for table.columns.iter().map(|it| html! { <th scope="col" title={it.help}>{ it.title() }</th> }) }
                    </tr></thead>
                    <tbody>
                        { for rows.enumerate().map(|(position, (pattern, cells))| html! {
                            <tr key={pattern.info.id}>
                                <th scope="row">{ pattern.info.name }</th>
                                { for cells.iter().enumerate().map(|(column, it)| cell(position, column, it)) }
                            </tr>
                        }) }
                    </tbody>
                </table>
            </div>
            if let Some(conclusion) = shown.conclusion() {
                <p class="conclusion">{ conclusion }</p>
            }
            <dl>{ for table.columns.iter().map(|it| html! { <><dt>{ it.title() }</dt><dd>{ it.help }{ "." }</dd></> }) }</dl>
        </div>
    }
}

fn content(shown: &MeasuredTable, position: usize, cell: &Cell, run: &Callback<Command>) -> Html {
    match cell {
        Cell::Waiting | Cell::Asked(_) => html! { "…" },
        Cell::Failed(sentence) => {
            html! { <span title={sentence.clone()}>{ "not measured" }</span> }
        }
        Cell::Known(summary, _) => {
            let column = shown.column(position);
            let open =
                run.reform(move |_: MouseEvent| Command::Tables(TablesCommand::OpenRun(position)));
            html! {
                <>
                    <button type="button" title="Open a typical run" onclick={open}>{ column.headline(summary) }</button>
                    <small>{ column.detail(summary) }</small>
                </>
            }
        }
    }
}

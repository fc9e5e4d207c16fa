//! The table “What if”: a row for each change that matters, and the others folded.

use crate::view::controls::icon;
use crate::view::memo::{MemoView, memo};
use crate::view::props::Page;
use export::whatif::TITLE;
use page_core::account::Tone;
use page_core::command::Command;
use page_core::comparison::command::{CompareWith, ComparisonCommand};
use page_core::whatif::command::WhatIfCommand;
use page_core::whatif::{Answer, CARD, Row, Table};
use view::icons;
use yew::prelude::*;

pub fn table(page: &Page) -> Html {
    let whatif = &page.model.whatif;
    let Some(answer) = whatif.answer().filter(|_| whatif.is_open()) else { return html! {} };
    memo(Card {
        answer: answer.clone(),
        opened: whatif.opened(page.pane().session.scenario()).map(String::from),
        run: page.send.run.clone(),
    })
}

#[derive(PartialEq)]
struct Card {
    answer: Answer,
    /// The text of the row whose run is shown, unless that is the first.
    opened: Option<String>,
    run: Callback<Command>,
}

impl MemoView for Card {
    fn view(&self) -> Html {
        let button = |label: &'static str, command| {
            html! { <button type="button" class="button" onclick={self.press(command)}>{ label }</button> }
        };
        let body = match &self.answer {
            Answer::Ready(table) => self.table(table),
            Answer::Awaited(tried, total) => html! {
                <p class="state">
                    <progress aria-label="Changes tried" max={total.max(&1).to_string()} value={tried.to_string()} />
                    { button("Stop", WhatIfCommand::Stop) }
                </p>
            },
            Answer::Stopped => {
                html! { <p class="state">{ "Stopped." }{ button("Start again", WhatIfCommand::Retry) }</p> }
            }
            Answer::Refused(sentence) => {
                html! { <p class="state" role="alert">{ kernel::prose::with_full_stop(sentence) }</p> }
            }
        };
        html! {
            <section class="change-table" id={CARD} tabindex="-1" aria-label="What if">
                <header>
                    <h2>{ TITLE }</h2>
                    <button type="button" class="button plain" aria-label="Close the table" title="Close (Esc)"
                        onclick={self.press(WhatIfCommand::Show(false))}>{ icon(icons::CLOSE) }</button>
                </header>
                { body }
            </section>
        }
    }
}

impl Card {
    fn press(&self, command: WhatIfCommand) -> Callback<MouseEvent> {
        self.run.reform(move |_| Command::WhatIf(command.clone()))
    }

    fn table(&self, table: &Table) -> Html {
        let rows = table.rows.iter().enumerate().map(|(index, row)| {
            let is_shown = self.opened.as_ref().map_or(index == 0, |text| *text == row.scenario);
            let cells = row.cells.iter().map(|cell| {
                let tone = match cell.tone {
                    Tone::Harm => Some("harm"),
                    Tone::Warning => Some("warning"),
                    Tone::Neutral | Tone::Good => None,
                };
                html! { <td class={tone} title={(!cell.detail.is_empty()).then(|| cell.detail.clone())}>if cell.differs { <b>{ &cell.text }</b> } else { { &cell.text } }</td> }
            });
            html! {
                <tr aria-current={is_shown.then_some("true")}>
                    <th scope="row">{ self.opener(row) }</th>
                    { for cells }
                    <td>if !is_shown { { self.beside(row) } }</td>
                </tr>
            }
        });
        let others = table
            .others
            .iter()
            .map(|row| html! { <li>{ self.opener(row) }{ self.beside(row) }</li> });

        let copy = self.press(WhatIfCommand::Copy);
        html! {
            <>
                <div class="rows">
                    <table>
                        <thead>
                            <tr>
                                <td />
                                { for table.columns.iter().map(|head| html! { <th scope="col">{ head }</th> }) }
                                <td />
                            </tr>
                        </thead>
                        <tbody>{ for rows }</tbody>
                    </table>
                    if !table.others.is_empty() {
                        <details open={table.rows.len() == 1}>
                            <summary>{ table.summary_of_others() }</summary>
                            <ul>{ for others }</ul>
                        </details>
                    }
                </div>
                <footer>
                    <p>{ &table.method }{ " A bold difference holds in most of them." }</p>
                    <button type="button" class="opener" onclick={copy}>{ "Copy as Markdown" }</button>
                </footer>
            </>
        }
    }

    fn opener(&self, row: &Row) -> Html {
        let onclick = self.press(WhatIfCommand::Open(row.scenario.clone()));
        html! { <button type="button" class="opener" title="Show its run" {onclick}>{ &row.label }</button> }
    }

    fn beside(&self, row: &Row) -> Html {
        let with = CompareWith::Changed(row.label.clone(), row.scenario.clone());
        let onclick =
            self.run.reform(move |_| Command::Comparison(ComparisonCommand::Open(with.clone())));
        html! {
            <button type="button" class="button plain" aria-label={format!("Side by side with {}", row.label)}
                title="Side by side" {onclick}>{ icon(icons::BESIDE) }</button>
        }
    }
}

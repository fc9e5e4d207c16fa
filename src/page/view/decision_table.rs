//! The table “What if” below a design: a row for each option, and a column for each question.

use crate::view::controls::{icon, set_text, typed, value_of};
use crate::view::memo::{MemoView, memo};
use crate::view::props::Page;
use crate::view::review::{findings::typeset, job};
use export::decision_table::{FOOTNOTE, PRICE, TITLE};
use page_core::account::Tone;
use page_core::command::Command;
use page_core::decision_table::command::DecisionCommand;
use page_core::decision_table::{HEADING, field_id};
use page_core::review::command::ReviewCommand;
use page_core::review::crew::Status;
use page_core::shared::ByAddress;
use page_core::workers::pool::Job;
use review::decision_table::{DecisionTable, Head, Role};
use scenario::BranchId;
use view::icons;
use yew::prelude::*;

pub fn table(page: &Page) -> Html {
    let model = page.model;
    let Some(decision) = model.decision.as_deref() else { return html! {} };
    let is_watched = model.is_watched();
    if model.panes.are_two() || decision.is_empty() && (decision.is_folded || is_watched) {
        return html! {};
    }
    memo(Table {
        table: ByAddress(decision.table.clone()),
        status: decision.crew.status.clone(),
        row: decision.row,
        cell: decision.cell,
        is_folded: decision.is_folded,
        is_empty: decision.is_empty(),
        is_watched,
        run: page.send.run.clone(),
    })
}

/// The callback of a button.
pub fn press(run: &Callback<Command>, command: DecisionCommand) -> Callback<MouseEvent> {
    run.reform(move |_| Command::Review(ReviewCommand::Decision(command.clone())))
}

#[derive(PartialEq)]
struct Table {
    table: ByAddress<DecisionTable>,
    status: Status,
    row: Option<usize>,
    cell: Option<usize>,
    is_folded: bool,
    is_empty: bool,
    is_watched: bool,
    run: Callback<Command>,
}

impl MemoView for Table {
    fn view(&self) -> Html {
        let action = |label: &'static str, title: &'static str, command| {
            html! { <button type="button" class="action" {title} onclick={press(&self.run, command)}>{ label }</button> }
        };
        let progress = Some(self.table.progress());
        html! {
            <section class="decision" aria-label={TITLE} data-status={job::word(&self.status)}>
                <header>
                    <button type="button" id={HEADING} class="button plain unfolds upwards" title={FOOTNOTE}
                        aria-expanded={(!self.is_folded).to_string()}
                        onclick={press(&self.run, DecisionCommand::Toggle)}>{ TITLE }{ icon(icons::MORE) }</button>
                    <div>{ job::job(Job::Decision, &self.status, progress, &self.run.reform(Command::Review)) }</div>
                    if !self.is_watched {
                        { action("+ Question", "Keep the faults of this run as a column", DecisionCommand::AddQuestion) }
                        { action("+ Option", "Copy this design into a row, and change it there", DecisionCommand::AddOption) }
                        if !self.is_empty {
                            { action("Copy as Markdown", "The table, with a link to each run", DecisionCommand::Copy) }
                        }
                    }
                </header>
                if self.is_empty {
                    <p>
                        { "Compare variants of your design under the same faults. Break something and press " }<b>{ "+ Question" }</b>
                        { ". Then press " }<b>{ "+ Option" }</b>{ " and change the design." }
                    </p>
                } else if !self.is_folded {
                    <div class="rows">{ self.grid() }</div>
                }
            </section>
        }
    }
}

impl Table {
    fn grid(&self) -> Html {
        let width = self.table.width();
        let question = |(column, head): (usize, &Head)| {
            let is_current = self.cell.is_some_and(|cell| cell % width == column);
            html! { <th scope="col" class={classes!(is_current.then_some("current"))}>{ self.head(head, Role::Question) }</th> }
        };
        let option = |(row, head): (usize, &Head)| {
            html! {
                <tr>
                    <th scope="row" class={classes!((self.row == Some(row)).then_some("current"))}>{ self.head(head, Role::Option) }</th>
                    { for (row * width..(row + 1) * width).map(|cell| self.cell(cell)) }
                </tr>
            }
        };
        html! {
            <table>
                <thead><tr><td />{ for self.table.questions.iter().enumerate().map(question) }<th scope="col"><span>{ PRICE }</span></th></tr></thead>
                <tbody>{ for self.table.options.iter().enumerate().map(option) }</tbody>
            </table>
        }
    }

    /// A name, which can be typed over.
    fn head(&self, head: &Head, role: Role) -> Html {
        let index = match head.branch {
            BranchId::Branch(index) if !self.is_watched => index,
            _ => return html! { <span>{ &head.name }</span> },
        };
        let (id, noun) = (field_id(head), role.noun());
        let onchange = self.run.reform(move |event: Event| {
            Command::Review(ReviewCommand::Decision(DecisionCommand::Rename(
                index,
                value_of(&event),
            )))
        });
        // A name that was refused must not stay in the field.
        let name = head.name.clone();
        let onblur = move |event: FocusEvent| set_text(&event.target_unchecked_into(), &name);
        html! {
            <div>
                // Unlike the field, which covers it only while it has the focus, this can wrap.
                <span aria-hidden="true">{ &head.name }</span>
                <input class="quiet-field" value={typed(&id, head.name.clone())} {id} {onchange} {onblur} title="Rename"
                    aria-label={format!("Name of the {noun}")} maxlength={Role::NAME_CHARS.to_string()} />
                <button type="button" class="button plain" aria-label={format!("Remove {}", head.name)} title={format!("Remove this {noun}")}
                    onclick={press(&self.run, DecisionCommand::Remove(index))}>{ icon(icons::CLOSE) }</button>
            </div>
        }
    }

    fn cell(&self, index: usize) -> Html {
        let cell = &self.table.cells[index];
        let Some((text, tone)) = cell.words() else {
            let text = if self.status.is_halted() { "Not run" } else { "Running…" };
            return html! { <td><span>{ text }</span></td> };
        };
        let Some(outcome) = &cell.outcome else { return html! { <td><span>{ text }</span></td> } };
        let class = match tone {
            Tone::Harm => "harm",
            Tone::Warning => "warning",
            Tone::Neutral => "neutral",
            Tone::Good => "good",
        };
        html! {
            <td>
                <button type="button" {class} aria-current={(self.cell == Some(index)).then_some("true")}
                    title={outcome.sentence.clone()}
                    onclick={press(&self.run, DecisionCommand::Open(index))}><span>{ typeset(&text) }</span></button>
            </td>
        }
    }
}

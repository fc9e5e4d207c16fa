//! The table of Compare: a column for each option, and a row for each question. On a phone each row is a card.

use super::{Argument, command};
use crate::view::controls::{icon_button, set_text, typed, value_of};
use crate::view::review::typeset;
use export::decision_table::PROMISES_KEPT;
use page_core::account::Tone;
use page_core::decision_table::command::DecisionCommand;
use review::decision_table::{Head, SEEDS, Words};
use scenario::{BranchId, OptionId, limits};
use view::icons;
use yew::prelude::*;

impl Argument {
    pub(super) fn grid(&self) -> Html {
        let (table, width) = (&self.table, self.table.columns.len());
        let questions = table.document.proposal.questions.len();
        let column = |(index, head): (usize, &Head)| {
            let id = Some(index.checked_sub(1).map_or(BranchId::Trunk, BranchId::Option));
            html! { <th scope="col" class={self.class_of(index)}>{ self.head(head, id) }</th> }
        };
        let row = |(index, head): (usize, &Head)| {
            let id = (index < questions).then_some(BranchId::Question(index));
            let cells =
                (0..width).map(|column| self.cell(column, self.result(index * width + column)));
            html! { <tr><th scope="row">{ self.head(head, id) }</th>{ for cells }</tr> }
        };
        let kept = (0..width).map(|column| {
            let words = table.promises_kept(column).map(|words| said(&words));
            self.cell(column, html! { <div>{ for words }</div> })
        });
        html! {
            <table>
                <thead><tr><td />{ for table.columns.iter().enumerate().map(column) }</tr></thead>
                <tbody>
                    { for table.rows.iter().enumerate().map(row) }
                    <tr><th scope="row"><b>{ PROMISES_KEPT }</b></th>{ for kept }</tr>
                </tbody>
            </table>
        }
    }

    fn class_of(&self, column: usize) -> Option<&'static str> {
        let proposal = &self.table.document.proposal;
        let recommended = proposal.recommendation.as_ref().map(|own| own.option);
        let option: Option<OptionId> = proposal.option_ids().nth(column);
        (recommended.is_some() && recommended == option).then_some("recommended")
    }

    /// The name of an option or a question. The row without faults has no `id`.
    fn head(&self, head: &Head, id: Option<BranchId>) -> Html {
        let is_marked = id.is_some_and(|id| self.marked.contains(&id));
        html! {
            <>
                if let Some(id) = id.filter(|_| self.is_editing) {
                    { self.name_field(&head.name, id) }
                } else {
                    <b>{ typeset(&head.name) }</b>
                }
                if is_marked { <mark>{ "new" }</mark> }
                <small>{ typeset(&head.detail) }</small>
                if let Some(BranchId::Option(index)) = id.filter(|_| self.is_editing) {
                    { self.action("Make it the design", command(DecisionCommand::Adopt(index))) }
                }
            </>
        }
    }

    fn name_field(&self, name: &str, id: BranchId) -> Html {
        let (noun, field) = match id {
            BranchId::Option(index) => ("option", format!("option-{index}")),
            BranchId::Trunk => ("design as drawn", "baseline".into()),
            BranchId::Question(index) => ("question", format!("question-{index}")),
            _ => return html! {},
        };
        let rename = self
            .run
            .reform(move |event: Event| command(DecisionCommand::Rename(id, value_of(&event))));
        let remove = self.run.reform(move |_| command(DecisionCommand::Remove(id)));
        // A name that was refused must not stay in the field.
        let known = name.to_string();
        let onblur = move |event: FocusEvent| set_text(&event.target_unchecked_into(), &known);
        html! {
            <div class="naming-row">
                <input class="field" value={typed(&field, name.to_string())} id={field} onchange={rename} {onblur}
                    aria-label={format!("Name of the {noun}")} maxlength={limits::TITLE_CHARS.to_string()} />
                if id != BranchId::Trunk {
                    { icon_button(icons::CLOSE, if noun == "option" { "Remove this option" } else { "Remove this question" }, remove) }
                }
            </div>
        }
    }

    fn cell(&self, column: usize, content: Html) -> Html {
        html! {
            <td class={self.class_of(column)}>
                <span class="of" aria-hidden="true">{ &self.table.columns[column].name }</span>
                { content }
            </td>
        }
    }

    fn result(&self, index: usize) -> Html {
        let cell = &self.table.cells[index];
        let Some(words) = cell.words() else {
            let done = SEEDS - cell.open_runs();
            return html! { <div><progress aria-label="Runs" value={done.to_string()} max={SEEDS.to_string()} /></div> };
        };
        html! {
            if cell.shown().is_some() && !self.is_slide {
                <button type="button" onclick={self.run.reform(move |_| command(DecisionCommand::Open(index)))}>{ said(&words) }</button>
            } else {
                <div>{ said(&words) }</div>
            }
        }
    }
}

fn said(words: &Words) -> Html {
    let class = match words.tone {
        Tone::Harm => "harm",
        Tone::Warning => "warning",
        Tone::Neutral => "neutral",
        Tone::Good => "good",
    };
    html! {
        <>
            <span {class}>{ typeset(&words.marked()) }</span>
            { for words.details.iter().map(|detail| html! { <>{ " " }<small>{ typeset(detail) }</small></> }) }
            if let Some(caveat) = &words.caveat { { " " }<small class="caveat">{ caveat }</small> }
        </>
    }
}

//! The view Compare: the title, the recommendation, the table, and what the review suggests for it.

mod table;

use crate::view::controls::{option, typed, value_of};
use crate::view::memo::{MemoView, memo};
use crate::view::props::Page;
use crate::view::review::{self, job};
use export::decision_table::{TITLE, method, recommendation};
use page_core::command::Command;
use page_core::decision_table::HEADING;
use page_core::decision_table::command::DecisionCommand;
use page_core::received::Place;
use page_core::review::command::ReviewCommand;
use page_core::review::crew::Status;
use page_core::shared::ByAddress;
use page_core::views::View;
use page_core::workers::pool::Job;
use scenario::{BranchId, limits};
use yew::prelude::*;

use ::review::decision_table::DecisionTable;

/// The view. A presentation has the table below its title.
pub fn compare(page: &Page) -> Html {
    let (model, session) = (page.model, &page.pane().session);
    let is_slide = model.present.as_ref().is_some_and(|present| present.is_title());
    let Some(table) = model.decision.table().filter(|_| is_slide || model.view() == View::Compare)
    else {
        return html! {};
    };

    let marked = model.news().iter().filter_map(|entry| match entry.place {
        Place::Table(id) => id,
        _ => None,
    });
    let is_reviewed = !is_slide && !model.is_reading();
    let reviewed = table.document.proposal.titled("The review", session.option());
    let panel = model.review.panel().filter(|_| is_reviewed);
    let status = model.decision.crew().status.clone();
    html! {
        <section class="compare" aria-labelledby={HEADING} data-status={job::word(&status)}>
            { memo(Argument {
                table: ByAddress(table.clone()),
                status,
                marked: marked.collect(),
                is_editing: model.decision.is_editing() && !is_slide,
                is_reading: model.is_reading(),
                is_slide,
                run: page.send.run.clone(),
            }) }
            <div>{ for panel.map(|panel| review::suggestions(panel, reviewed, &page.send.run)) }</div>
        </section>
    }
}

pub fn command(command: DecisionCommand) -> Command {
    Command::Review(ReviewCommand::Decision(command))
}

#[derive(PartialEq)]
struct Argument {
    table: ByAddress<DecisionTable>,
    status: Status,
    /// The options and questions that a reply has added or changed.
    marked: Vec<BranchId>,
    is_editing: bool,
    is_reading: bool,
    is_slide: bool,
    run: Callback<Command>,
}

impl MemoView for Argument {
    fn view(&self) -> Html {
        let document = &self.table.document;
        let title = if document.title.is_empty() { TITLE } else { &document.title };
        let act = self.run.reform(Command::Review);
        html! {
            <>
                <h2 id={HEADING} tabindex="-1">{ title }</h2>
                <div>{ self.recommendation() }</div>
                <div class="rows">{ self.grid() }</div>
                <div class="actions">
                    if !self.is_slide { { self.actions() } }
                </div>
                <div>if self.status.is_halted() { { job::job(Job::Decision, &self.status, None, &act) } }</div>
                <p class="method">{ method() }{ if self.is_slide { "" } else { " Press a cell to see its run." } }</p>
            </>
        }
    }
}

impl Argument {
    fn action(&self, label: &'static str, command: Command) -> Html {
        html! { <button type="button" class="action" onclick={self.run.reform(move |_| command.clone())}>{ label }</button> }
    }

    fn actions(&self) -> Html {
        let edit = command(DecisionCommand::Edit(!self.is_editing));
        html! {
            <>
                { self.action("+ Question", command(DecisionCommand::AddQuestion)) }
                if !self.is_reading { { self.action("+ Option", command(DecisionCommand::AddOption)) } }
                <span class="gap" />
                { self.action(if self.is_editing { "Done" } else { "Edit" }, edit) }
                { self.action("Copy as Markdown", command(DecisionCommand::Copy)) }
            </>
        }
    }

    fn recommendation(&self) -> Html {
        let proposal = &self.table.document.proposal;
        let is_wanted = !proposal.options.is_empty() && !self.is_reading && !self.is_slide;
        match recommendation(&self.table.document) {
            _ if self.is_editing => self.recommendation_form(),
            Some([choice, reason]) => {
                html! { <p class="recommendation"><strong>{ choice }</strong>{ " " }{ reason }</p> }
            }
            None if is_wanted => html! {
                <p class="recommendation">{ self.action("Recommend an option", command(DecisionCommand::Edit(true))) }</p>
            },
            None => html! {},
        }
    }

    fn recommendation_form(&self) -> Html {
        let proposal = &self.table.document.proposal;
        let chosen = proposal.recommendation.as_ref().map(|own| own.option);
        let reason =
            proposal.recommendation.as_ref().map_or(String::new(), |own| own.reason.clone());

        let ids = Vec::from_iter(proposal.option_ids());
        let choices = ids.iter().enumerate().map(|(index, id)| {
            option(&index.to_string(), proposal.option_name(*id), chosen == Some(*id))
        });
        let choices: Html = choices.collect();
        let kept = reason.clone();
        let choose = self.run.reform(move |event: Event| {
            let id = value_of(&event).parse().ok().and_then(|index: usize| ids.get(index).copied());
            command(DecisionCommand::Recommend(id, kept.clone()))
        });
        let explain = self.run.reform(move |event: Event| {
            command(DecisionCommand::Recommend(chosen, value_of(&event)))
        });
        html! {
            <p class="recommendation">
                <label><strong>{ "Recommended:" }</strong>
                    <select class="field" onchange={choose}>{ option("", "None", chosen.is_none()) }{ choices }</select>
                </label>
                <input id="reason" class="field" aria-label="Reason" placeholder="What it gains, and what it costs"
                    disabled={chosen.is_none()} maxlength={limits::NOTE_CHARS.to_string()} value={typed("reason", reason)} onchange={explain} />
            </p>
        }
    }
}

//! What the bar has for a design: its views, and the option and the question that are shown.

use crate::view::bar::menu::{Menu, Row, menu};
use crate::view::controls::icon;
use crate::view::panels::tabs::arrow_keys;
use page_core::command::Command;
use page_core::decision_table::command::DecisionCommand;
use page_core::model::Model;
use page_core::review::command::ReviewCommand;
use page_core::views::{View, tab_id};
use scenario::{BranchId, OptionId};
use view::icons;
use yew::prelude::*;

#[derive(PartialEq)]
pub struct DesignBar {
    pub view: View,
    /// Whether it is the user's design, and not a story of the gallery.
    pub is_own: bool,
    options: Vec<(OptionId, String)>,
    shown: OptionId,
    question: String,
}

impl DesignBar {
    pub fn of(model: &Model) -> Option<DesignBar> {
        let session = &model.panes.active().session;
        let proposal = &session.document().proposal;
        model.has_views().then(|| DesignBar {
            view: model.view(),
            is_own: !model.shows_story(),
            options: proposal
                .option_ids()
                .map(|id| (id, proposal.option_name(id).into()))
                .collect(),
            shown: session.option(),
            question: session.question().into(),
        })
    }

    pub fn tabs(&self, run: &Callback<Command>) -> Html {
        let tab = |view: View| {
            let is_shown = view == self.view;
            html! {
                <button type="button" role="tab" id={tab_id(view)} aria-selected={is_shown.to_string()}
                    tabindex={if is_shown { "0" } else { "-1" }} onclick={run.reform(move |_| Command::View(view))}>{ view.name() }</button>
            }
        };
        let commands = View::ALL.map(Command::TurnView).to_vec();
        html! {
            <div class="view-tabs" role="tablist" aria-label="Views" onkeydown={arrow_keys(commands, self.view as usize, run)}>
                { for View::ALL.map(tab) }
            </div>
        }
    }

    /// The names of what is shown. A reader chooses it in the table.
    pub fn subject(&self, is_read_only: bool, run: &Callback<Command>) -> Html {
        let name =
            self.options.iter().find(|(id, _)| *id == self.shown).map_or("", |(_, name)| name);
        let name = format!("Option: {name}");
        let has_choice = self.options.len() > 1;
        let is_named = if is_read_only {
            has_choice && self.view != View::Compare
        } else {
            has_choice || self.is_own
        };
        html! {
            <span class="subject">
                if is_named && is_read_only {
                    <span>{ name }</span>
                } else if is_named {
                    { self.options(name, run) }
                }
                if self.view == View::Break && !self.question.is_empty() {
                    <span class="asked" title={self.question.clone()}>{ &self.question }</span>
                }
            </span>
        }
    }

    fn options(&self, name: String, run: &Callback<Command>) -> Html {
        let row = |icon, name: &str, command| {
            Row::new(icon, name, Command::Review(ReviewCommand::Decision(command)))
        };
        let choices = self.options.iter().map(|(id, name)| {
            row(
                if *id == self.shown { icons::CHECK } else { "" },
                name,
                DecisionCommand::Choose(*id),
            )
        });
        let mut rows = Vec::from_iter(choices);
        rows.push(row(icons::PLUS, "New option", DecisionCommand::AddOption).apart());
        if let OptionId::Variant(index) = self.shown {
            rows.push(row(icons::UP, "Make it the design", DecisionCommand::Adopt(index)));
            rows.push(row(
                icons::CLOSE,
                "Remove it",
                DecisionCommand::Remove(BranchId::Option(index)),
            ));
        }
        let button = html! { <><span>{ &name }</span>{ icon(icons::MORE) }</> };
        menu(Menu { id: "options", name: name.into(), button, rows, foot: html! {} }, run)
    }
}

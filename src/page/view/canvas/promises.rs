//! The row below the canvas: the promises of the design, and the button for its text.

use crate::view::bar::menu::{Menu, Row, menu};
use crate::view::canvas::chips::edit;
use crate::view::controls::{icon_button, typed, value_of};
use crate::view::memo::{MemoView, memo};
use crate::view::props::Page;
use page_core::command::Command;
use page_core::design::command::CanvasCommand;
use page_core::design::flow::Flow;
use page_core::design::statements;
use page_core::panels::command::PanelCommand;
use page_core::shared::ByAddress;
use pattern::editor::Change;
use scenario::Scenario;
use std::rc::Rc;
use view::icons;
use yew::prelude::*;

pub fn promises(page: &Page) -> Html {
    memo(Promises {
        scenario: ByAddress(Rc::clone(page.pane().session.scenario())),
        flows: page.model.canvas.flows().cloned(),
        shows_text: page.model.shows_text(),
        is_read_only: !page.model.designs(),
        run: page.send.run.clone(),
    })
}

#[derive(PartialEq)]
struct Promises {
    scenario: ByAddress<Scenario>,
    flows: Option<ByAddress<Vec<Flow>>>,
    shows_text: bool,
    is_read_only: bool,
    run: Callback<Command>,
}

impl MemoView for Promises {
    fn view(&self) -> Html {
        let Some(editor) = self.scenario.pattern.editor else { return html! {} };
        let promises = (editor.promises)(&statements(&self.scenario));
        let press = |command: Command| self.run.reform(move |_| command.clone());
        html! {
            <>
                <span aria-hidden="true">{ "Promises" }</span>
                <ul>{ for promises.made.iter().enumerate().map(|(index, promise)| self.chip(index, promise)) }</ul>
                if self.is_read_only {
                    <button type="button" class="button plain last" onclick={press(Command::Panels(PanelCommand::Read(false)))}>{ "Edit" }</button>
                } else {
                    { self.offers(promises.offered) }
                    <button type="button" class="button plain last" aria-pressed={self.shows_text.to_string()}
                        title="The design as text (E)" onclick={press(Command::Canvas(CanvasCommand::ToggleText))}>{ "Text" }</button>
                }
            </>
        }
    }
}

impl Promises {
    fn chip(&self, index: usize, promise: &str) -> Html {
        if self.is_read_only {
            return html! { <li><span>{ promise }</span></li> };
        }
        let (id, old) = (format!("promise-{index}"), promise.to_string());
        let gone = Change::Promise(old.clone(), String::new());
        let remove = self.run.reform(move |_| Command::Design(gone.clone()));
        let value = typed(&id, old.clone());
        let onchange = self.run.reform(move |event: Event| {
            Command::Design(Change::Promise(old.clone(), value_of(&event)))
        });
        html! {
            <li key={promise}>
                <input {id} aria-label="Promise" size={promise.chars().count().to_string()} spellcheck="false" autocomplete="off" {value} {onchange} />
                { icon_button(icons::CLOSE, "Remove this promise", remove) }
            </li>
        }
    }

    /// The menu of the promises that the design could make.
    fn offers(&self, offered: Vec<String>) -> Html {
        let row = |name: &str, command| Row::new(icons::PLUS, name, command);
        let flows = self.flows.iter().flat_map(|flows| flows.iter());
        let duties = flows.flat_map(|flow| &flow.handlers).flat_map(|handler| &handler.promise);
        let duties = duties
            .filter(|duty| !duty.is_chosen)
            .map(|duty| row(&duty.label, edit(duty.edit.clone())));
        let offered = offered.into_iter().map(|promise| {
            row(&promise, Command::Design(Change::Promise(String::new(), promise.clone())))
        });

        let foot = html! { <p class="help">{ "To promise something about payments, give their step an effect, such as “charged”." }</p> };
        let rows = duties.chain(offered).collect();
        menu(
            Menu {
                id: "add-promise",
                name: "Add Promise".into(),
                button: html! { "+ Promise" },
                rows,
                foot,
            },
            &self.run,
        )
    }
}

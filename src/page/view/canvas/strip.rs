//! The row above the canvas: how its option differs, how the design breaks without a fault, and its requests.

use crate::view::compare;
use crate::view::controls::{typed, value_of};
use crate::view::memo::{MemoView, memo};
use crate::view::props::Page;
use crate::view::review::typeset;
use kernel::action::Ppm;
use page_core::command::Command;
use page_core::decision_table::OPTION_NAME;
use page_core::decision_table::command::DecisionCommand;
use page_core::design::command::CanvasCommand;
use page_core::design::flow::{Flow, RequestId};
use page_core::shared::ByAddress;
use page_core::views::View;
use scenario::{BranchId, OptionId, Scenario, limits};
use std::rc::Rc;
use yew::prelude::*;

pub fn strip(page: &Page) -> Html {
    let session = &page.pane().session;
    memo(Strip {
        document: ByAddress(Rc::clone(session.document())),
        option: session.option(),
        flaw: page.model.decision.flaw().map(|words| words.marked()),
        flows: page.model.canvas.flows().cloned(),
        chosen: page.model.chosen_request(),
        is_read_only: !page.model.designs(),
        run: page.send.run.clone(),
    })
}

#[derive(PartialEq)]
struct Strip {
    document: ByAddress<Scenario>,
    option: OptionId,
    flaw: Option<String>,
    flows: Option<ByAddress<Vec<Flow>>>,
    chosen: Option<RequestId>,
    is_read_only: bool,
    run: Callback<Command>,
}

impl MemoView for Strip {
    fn view(&self) -> Html {
        let flaw = self.flaw.as_ref().map(|harm| {
            html! {
                <button type="button" class="button" title="See it in Break" onclick={self.run.reform(|_| Command::View(View::Break))}>
                    { format!("Without any fault: {}", typeset(harm)) }
                </button>
            }
        });
        html! {
            <>
                <div class="difference">{ self.difference() }</div>
                <div class="flaw" role="status">{ for flaw }</div>
                { self.requests() }
            </>
        }
    }
}

impl Strip {
    fn press(&self, command: CanvasCommand) -> Callback<MouseEvent> {
        self.run.reform(move |_| Command::Canvas(command.clone()))
    }

    fn difference(&self) -> Html {
        let OptionId::Variant(index) = self.option else {
            return html! {
                if self.flaw.is_none() && !self.is_read_only { <p>{ "Press a block or an edge to set it up. Drag from ○ to add a call." }</p> }
            };
        };
        let name = self.document.proposal.option_name(self.option).to_string();
        let onchange = self.run.reform(move |event: Event| {
            compare::command(DecisionCommand::Rename(BranchId::Option(index), value_of(&event)))
        });
        let changes = self.document.summary_of(self.option).join(";\n");
        html! {
            <>
                if !self.is_read_only {
                    <input id={OPTION_NAME} class="field" aria-label="Name of the option" value={typed(OPTION_NAME, name)}
                        maxlength={limits::TITLE_CHARS.to_string()} {onchange} />
                }
                if changes.is_empty() {
                    <p>{ "Change what is different in this option. All else follows the design." }</p>
                } else {
                    <p class="changes" title={changes.clone()}>{ changes }</p>
                }
            </>
        }
    }

    /// A chip for each request, and the button that adds one to the load of the chosen request.
    fn requests(&self) -> Html {
        let flows = self.flows.as_deref().map_or(&[][..], Vec::as_slice);
        let Some(first) = flows.first() else { return html! {} };
        let has_one_load = flows.iter().all(|flow| flow.id.load == first.id.load);
        let chip = |label: String, request: Option<RequestId>| {
            let is_chosen = request == self.chosen;
            html! {
                <button type="button" class="button" aria-pressed={is_chosen.to_string()}
                    onclick={self.press(CanvasCommand::Choose(request))}>{ label }</button>
            }
        };
        let chips = flows.iter().map(|Flow { id, name, share, .. }| {
            let load = if has_one_load { String::new() } else { format!("{}: ", id.load) };
            let share = if *share == Ppm::ONE { String::new() } else { format!(" {share}") };
            chip(format!("{load}{name}{share}"), Some(id.clone()))
        });
        let load = &self.chosen.as_ref().unwrap_or(&first.id).load;

        html! {
            <div class="requests" role="group" aria-label="Requests">
                <span aria-hidden="true">{ "Requests" }</span>
                <div>{ chip("all".into(), None) }{ for chips }</div>
                <button type="button" class="button" aria-label="Add Request" title={format!("Add a request from {load}")}
                    onclick={self.press(CanvasCommand::AddRequest(load.clone()))}>{ "+" }</button>
            </div>
        }
    }
}

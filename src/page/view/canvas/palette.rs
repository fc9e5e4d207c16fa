//! The buttons that add blocks, and the designs to start from.

use crate::dom::standalone;
use crate::view::props::Page;
use page_core::command::Command;
use page_core::design::command::CanvasCommand;
use page_core::design::palette::{GENERIC, OFFERS, Offer, STARTS, start_of};
use page_core::importing::command::ImportCommand;
use yew::prelude::*;

pub fn palette(page: &Page) -> Html {
    let caller = page.model.selected_block();
    let button = |offer: &'static Offer| {
        let add = CanvasCommand::Add(offer.statement(&GENERIC));
        let title = caller.as_ref().map(|name| format!("Add it, connected to {name}"));
        html! {
            <button type="button" class="button" aria-label={format!("Add {}", offer.label)} {title}
                onclick={page.send.run.reform(move |_| Command::Canvas(add.clone()))}>{ offer.label }</button>
        }
    };
    OFFERS.iter().map(button).collect()
}

/// The other designs to start from, until the user has changed this one.
pub fn starts(page: &Page) -> Html {
    let (setup, run) = (&page.pane().session.scenario().setup, &page.send.run);
    let is_untouched = page.model.designs()
        && setup.actions.is_empty()
        && !page.pane().session.document().proposal.has_table();
    let Some(open) = start_of(&setup.statements).filter(|_| is_untouched) else { return html! {} };

    html! {
        <div class="starts" role="group" aria-label="Start from">
            <span aria-hidden="true">{ "Start from" }</span>
            { for STARTS.iter().enumerate().map(|(index, start)| html! {
                <button type="button" class="button" aria-current={(index == open).then_some("true")}
                    onclick={run.reform(move |_| Command::NewDesign(index))}>{ start.label }</button>
            }) }
            if !standalone::is_on() {
                <button type="button" class="button" aria-haspopup="dialog"
                    title="Compose files, Kubernetes manifests, diagrams or traces"
                    onclick={run.reform(|_| Command::Import(ImportCommand::Show(true)))}>{ "Import files…" }</button>
            }
        </div>
    }
}

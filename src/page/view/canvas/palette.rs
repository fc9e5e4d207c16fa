//! The buttons that add blocks and promises, the requests, the modes, and the designs to start from.

use crate::dom::standalone;
use crate::view::bar::menu::{Group, Menu, Row, grouped_menu};
use crate::view::canvas::chips::edit;
use crate::view::controls::icon;
use crate::view::decision_table;
use crate::view::memo::{MemoView, memo};
use crate::view::props::Page;
use kernel::action::Ppm;
use page_core::command::Command;
use page_core::decision_table::command::DecisionCommand;
use page_core::design::command::CanvasCommand;
use page_core::design::flow::{Flow, RequestId};
use page_core::design::palette::{GENERIC, OFFERS, Offer, Product, STARTS, start_of};
use page_core::design::statements;
use page_core::importing::command::ImportCommand;
use page_core::shared::{ByAddress, px};
use pattern::editor::Change;
use scenario::Scenario;
use std::rc::Rc;
use view::icons;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

pub fn palette(page: &Page) -> Html {
    let (pane, arranges) = (page.pane(), page.model.arranges());
    memo(Palette {
        scenario: ByAddress(Rc::clone(pane.session.scenario())),
        flows: page.model.canvas.flows().cloned(),
        chosen: page.model.chosen_request(),
        arranges,
        unpins: arranges && pane.diagram.iter().any(|diagram| !diagram.unpin_all().is_empty()),
        shows_table: page.model.decision.as_ref().is_some_and(|table| !table.is_folded),
        shows_text: page.model.shows_text(),
        run: page.send.run.clone(),
    })
}

/// The other designs to start from, until the user has changed this one.
pub fn starts(page: &Page) -> Html {
    let (setup, run) = (&page.pane().session.scenario().setup, &page.send.run);
    let is_untouched = page.model.designs() && setup.actions.is_empty();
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

#[derive(PartialEq)]
struct Palette {
    scenario: ByAddress<Scenario>,
    flows: Option<ByAddress<Vec<Flow>>>,
    chosen: Option<RequestId>,
    arranges: bool,
    /// Whether it offers to remove the pins.
    unpins: bool,
    shows_table: bool,
    shows_text: bool,
    run: Callback<Command>,
}

impl MemoView for Palette {
    fn view(&self) -> Html {
        html! {
            <>
                <div class="offers" onclick={|event: MouseEvent| anchor(&event)} onfocusin={|event: FocusEvent| anchor(&event)}>
                    { self.list("add-block", "Block", Vec::new(), OFFERS.iter().map(products).collect()) }
                    { self.promises() }
                </div>
                { self.requests() }
                <div class="modes">
                    if self.unpins {
                        <button type="button" class="button" onclick={self.press(CanvasCommand::UnpinAll)}>{ "Unpin all" }</button>
                    }
                    <button type="button" class="button mode" aria-pressed={self.shows_table.to_string()}
                        title="Compare variants of the design under the same faults"
                        onclick={decision_table::press(&self.run, DecisionCommand::Toggle)}>{ "What if" }</button>
                    <button type="button" class="button mode" aria-pressed={self.arranges.to_string()}
                        title="Move cards instead of partitioning them (A)"
                        onclick={self.press(CanvasCommand::ToggleArrange)}>{ "Arrange" }</button>
                    <button type="button" class="button mode" aria-pressed={self.shows_text.to_string()}
                        title="The design as text (E)" onclick={self.press(CanvasCommand::ToggleText)}>{ "Text" }</button>
                </div>
            </>
        }
    }
}

impl Palette {
    fn press(&self, command: CanvasCommand) -> Callback<MouseEvent> {
        self.run.reform(move |_| Command::Canvas(command.clone()))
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

    /// The promises that the design could make, and then those that it could take back.
    fn promises(&self) -> Html {
        let Some(editor) = self.scenario.pattern.editor else { return html! {} };
        let promises = (editor.promises)(&statements(&self.scenario));

        let flows = self.flows.iter().flat_map(|flows| flows.iter());
        let duties = flows.flat_map(|flow| &flow.handlers).flat_map(|handler| &handler.promise);
        let duties = duties.filter(|duty| !duty.is_chosen).map(|duty| Row {
            icon: icons::PLUS,
            name: duty.label.clone().into(),
            command: edit(duty.edit.clone()),
            class: "",
        });
        let offered = promises.offered.into_iter().map(|promise| Row {
            icon: icons::PLUS,
            name: promise.clone().into(),
            command: Command::Design(Change::Promise(String::new(), promise)),
            class: "",
        });
        let made = promises.made.into_iter().enumerate().map(|(index, promise)| Row {
            icon: icons::CLOSE,
            name: format!("Remove “{promise}”").into(),
            command: Command::Design(Change::Promise(promise, String::new())),
            class: if index == 0 { "apart" } else { "" },
        });
        self.list("add-promise", "Promise", duties.chain(offered).chain(made).collect(), Vec::new())
    }

    fn list(
        &self,
        id: &'static str,
        label: &'static str,
        rows: Vec<Row>,
        groups: Vec<Group>,
    ) -> Html {
        let button = html! { <>{ "+ " }{ label }{ icon(icons::MORE) }</> };
        let name = format!("Add {label}").into();
        grouped_menu(Menu { id, name, button, rows, foot: html! {} }, groups, &self.run)
    }
}

/// A kind of block, followed by its products.
fn products(offer: &Offer) -> Group {
    let row = |name: &'static str, product: &Product| Row {
        icon: icons::PLUS,
        name: name.into(),
        command: Command::Canvas(CanvasCommand::Add(offer.statement(product))),
        class: "",
    };
    let mut rows = vec![row(offer.label, &GENERIC)];
    rows.extend(offer.products.iter().map(|product| row(product.label, product)));
    Group { heading: offer.label.into(), rows }
}

/// Tells the style sheet where the button of a menu is. The list is in the top layer, which knows no parent.
fn anchor(event: &Event) {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let Some(menu) = target.and_then(|target| target.closest(".more").ok()?) else { return };

    let bounds = menu.get_bounding_client_rect();
    let style = menu.unchecked_ref::<HtmlElement>().style();
    let _ = style.set_property("--left", &format!("{}px", px(bounds.left())));
    let _ = style.set_property("--top", &format!("{}px", px(bounds.bottom())));
}

//! A console for each client, and beside them the transcript: a lane for each, with time from left to right.

use crate::view::controls::{field_of, on_submit, set_text, side_id};
use crate::view::memo::{MemoView, memo};
use crate::view::props::Page;
use crate::view::sandbox::controls::enter;
use compare::Side;
use kernel::ids::NodeId;
use page_core::command::Command;
use page_core::sandbox::controls::accepts;
use page_core::sandbox::transcript::{self, Step};
use page_core::shared::{ByAddress, tone_class};
use pattern::declare::Outline;
use scenario::Scenario;
use std::rc::Rc;
use view::text;
use web_sys::Element;
use yew::prelude::*;

pub fn consoles(page: &Page, side: Side) -> Html {
    let Some(pane) = page.model.panes.on(side) else { return html! {} };
    let (roles, frame) = (pane.session.info().roles, pane.session.frame());
    let nodes =
        frame.nodes.iter().filter(|node| roles[usize::from(node.role)].outline == Outline::Square);

    let inputs = pane.session.scenario().pattern.inputs.iter();
    let examples =
        inputs.filter(|input| nodes.clone().any(|node| input.roles.contains(&node.role)));
    let declared = pane
        .sandbox
        .declaration()
        .into_iter()
        .flat_map(|declaration| declaration.lines("consoles"));
    memo(Consoles {
        examples: examples.map(|input| input.example).collect(),
        shortcuts: declared.flat_map(str::split_whitespace).map(Into::into).collect(),
        clients: nodes
            .map(|node| Client {
                id: node.id,
                name: node.name.to_string(),
                label: frame.labels.of(node.id).into(),
            })
            .collect(),
        steps: transcript::steps(pane),
        scenario: ByAddress(Rc::clone(pane.session.scenario())),
        list: side_id("statements", side == Side::B),
        run: page.run_on(side).clone(),
    })
}

#[derive(PartialEq)]
struct Client {
    id: NodeId,
    name: String,
    label: String,
}

#[derive(PartialEq)]
struct Consoles {
    clients: Vec<Client>,
    steps: Vec<Step>,
    /// The statements that the fields suggest.
    examples: Vec<&'static str>,
    /// The statements that have a button.
    shortcuts: Vec<String>,
    scenario: ByAddress<Scenario>,
    /// The id of the list of examples.
    list: AttrValue,
    run: Callback<Command>,
}

impl MemoView for Consoles {
    fn view(&self) -> Html {
        html! {
            <>
                <div class="prompts">{ for self.clients.iter().map(|client| self.prompt(client)) }</div>
                <div class="transcript" role="group" aria-label="Statements in their order" tabindex="0">
                    if self.steps.is_empty() {
                        <p>
                            { "Give the clients statements in turn:" }
                            { for self.examples.iter().filter(|text| !text.contains(',')).map(|text| html! {
                                <>{ " " }<code>{ *text }</code></>
                            }) }
                        </p>
                    } else {
                        <ol>{ for self.steps.iter().map(|step| self.step(step)) }</ol>
                    }
                </div>
                <datalist id={self.list.clone()}>
                    { for self.examples.iter().map(|text| html! { <option value={*text} /> }) }
                </datalist>
            </>
        }
    }
}

impl Consoles {
    fn prompt(&self, client: &Client) -> Html {
        let scenario = self.scenario.clone();
        let (id, name) = (client.id, client.name.clone());
        let onsubmit = on_submit(&self.run, move |event| {
            let typed = field_of(event, "input").unwrap_or_default();
            // People who know SQL end a statement with a semicolon.
            let input = typed.trim_end_matches(';');

            // A statement with a mistake stays, to be corrected.
            let field = event
                .target_dyn_into::<Element>()
                .and_then(|form| form.query_selector("input").ok()?);
            if let Some(field) = field.filter(|_| accepts(&scenario, id, input)) {
                set_text(&field, "");
            }
            Some(enter(&name, input))
        });

        let shortcuts = self.shortcuts.iter().map(|statement| {
            let command = enter(&client.name, statement);
            let onclick = self.run.reform(move |_| command.clone());
            html! { <button type="button" class="button" {onclick}>{ text::capital(statement) }</button> }
        });
        html! {
            <form key={client.id.0} {onsubmit} aria-label={format!("Console of {}", client.label)}>
                <span title={client.label.clone()}>{ &client.label }</span>
                <input class="field mono" aria-label={format!("Statement of {}", client.label)} list={self.list.clone()}
                    placeholder={self.examples.first().copied()} required=true autocomplete="off" autocapitalize="off"
                    spellcheck="false" />
                <button type="submit" class="button">{ "Run" }</button>
                { for shortcuts }
            </form>
        }
    }

    fn step(&self, step: &Step) -> Html {
        let Some(lane) = self.clients.iter().position(|client| client.id == step.node) else {
            return html! {};
        };
        html! {
            <li class={tone_class(step.tone)} data-lane={lane.to_string()}>
                <span class="client">{ &self.clients[lane].label }{ ": " }</span>
                <code>{ &step.statement }</code>{ " " }
                <span class="result">{ &step.result }</span>
            </li>
        }
    }
}

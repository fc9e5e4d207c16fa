//! The row below the stage: a button for each main request and fault, a form for any other request, the traffic, and
//! the main settings with the safeguards.

use super::sheet::{close, opener, sheet};
use super::traffic::traffic;
use crate::view::controls::{field_of, help_text, icon, on_submit, option, side_id, value_of};
use crate::view::memo::{MemoView, memo};
use crate::view::panels::setup;
use crate::view::props::Page;
use compare::Side;
use kernel::prose;
use kernel::time::Time;
use page_core::command::{Command, Edit};
use page_core::sandbox::controls::{Button, Controls, Setting};
use page_core::sandbox::faults::{self, FaultButton};
use page_core::shared::{ByAddress, Declared};
use page_core::stage::Stage;
use pattern::declare::Info;
use run::frame::{Frame, NodeFrame};
use scenario::Scenario;
use scenario::sandbox::Declaration;
use scenario::traffic::{Pace, in_force};
use std::rc::Rc;
use view::icons;
use yew::prelude::*;

pub fn controls(page: &Page, side: Side) -> Html {
    let Some(pane) = page.model.panes.on(side) else { return html! {} };
    let Some(declaration) = pane.sandbox.declaration().cloned() else { return html! {} };
    let (scenario, now) = (pane.session.scenario(), pane.session.now());
    let row = Row {
        scenario: ByAddress(Rc::clone(scenario)),
        acted: scenario.setup.actions.partition_point(|timed| timed.at <= now),
        now,
        declaration,
        info: Declared(pane.session.info()),
        frame: Rc::clone(pane.session.frame()),
        is_live: pane.is_live(),
        is_inviting: pane.invitation().is_some(),
        is_second: side == Side::B,
        run: page.run_on(side).clone(),
    };

    // The caption has the response too, but screen readers are not told when a caption about the state changes.
    let is_told = !page.model.playback.is_playing() && side == page.model.panes.side();
    let response = is_told.then(|| pane.session.frame().labels.sentence(pane.sandbox.response()));
    html! { <>{ memo(row) }<p class="visually-hidden" aria-live="polite">{ for response }</p></> }
}

/// The command that gives an input to the node with this name.
pub fn enter(node: &str, input: &str) -> Command {
    Command::Edit(Edit::ActFromText(format!("input {node} {input}")))
}

struct Row {
    scenario: ByAddress<Scenario>,
    /// The number of its actions before the cursor, and any time at which that is so.
    acted: usize,
    now: Time,
    declaration: ByAddress<Declaration>,
    info: Declared<Info>,
    /// Any frame of the scenario, for the names and roles of its nodes.
    frame: Rc<Frame>,
    is_live: bool,
    /// Whether the caption still asks the user to act.
    is_inviting: bool,
    is_second: bool,
    run: Callback<Command>,
}

impl PartialEq for Row {
    fn eq(&self, other: &Row) -> bool {
        self.scenario == other.scenario
            && self.acted == other.acted
            && self.is_second == other.is_second
            && self.run == other.run
    }
}

impl MemoView for Row {
    fn view(&self) -> Html {
        let Controls { buttons, settings } =
            Controls::of(&self.scenario, &self.declaration, self.info.0, &self.frame.nodes);
        // A live run has its traffic, and the menu “Faults”. It needs only the button that it invites, or its repair.
        let is_wanted = |label: &str| !self.is_live || self.declaration.invites(label);
        let mut faults = faults::buttons(&self.scenario, &self.declaration, self.now);
        faults.retain(|button| button.is_repair || is_wanted(&button.label));
        let demands = in_force(&self.scenario, self.now);
        let pace = demands.first().map(|(_, demand)| Pace::of(demand));
        let faults = html! { <div class="requests">{ for faults.into_iter().map(|button| self.fault(button)) }</div> };
        html! {
            <>
                // The invited button has to be in view on a phone, where the row scrolls.
                if self.is_live { { faults.clone() } }
                <div class="requests">
                    { for buttons.iter().filter(|button| is_wanted(&button.label())).map(|button| self.button(button)) }
                    if !buttons.is_empty() { { self.forms(&buttons) } }
                </div>
                if !self.is_live { { faults } }
                <div class="requests">{ traffic(&self.scenario, pace, self.is_second, &self.run) }</div>
                <div class="requests">{ self.settings(&settings) }</div>
            </>
        }
    }
}

impl Row {
    fn invited(&self, label: &str) -> Option<&'static str> {
        (self.is_inviting && self.declaration.invites(label)).then_some("invited")
    }

    fn button(&self, button: &Button) -> Html {
        let node = &self.frame.nodes[button.node.index()];
        let has_peers =
            self.frame.nodes.iter().any(|other| other.role == node.role && other.id != node.id);
        // The loads of a design all have the same request.
        let names_node = has_peers || Stage::of(self.scenario.pattern).is_design();
        let title = format!("Give “{}” to {}", button.input, self.frame.labels.of(node.id));
        let command = enter(&node.name, &button.input);
        html! {
            <button type="button" class={classes!("button", self.invited(&button.label()))} {title} onclick={self.run.reform(move |_| command.clone())}>
                { button.label() }
                if names_node { { " " }<span class="target">{ self.frame.labels.of(node.id) }</span> }
            </button>
        }
    }

    fn fault(&self, FaultButton { label, script, is_repair }: FaultButton) -> Html {
        let onclick = self.run.reform(move |_| Command::Inject(script.clone()));
        let class = classes!("button", is_repair.then_some("weakened"), self.invited(&label));
        html! { <button type="button" {class} {onclick}>{ label }</button> }
    }

    /// The button that opens a form for each request, in which its node and its text can be changed.
    fn forms(&self, buttons: &[Button]) -> Html {
        let id = side_id("sandbox-requests", self.is_second);
        let inputs = self.scenario.pattern.inputs;
        let takes_inputs = |node: &&NodeFrame| {
            inputs.iter().any(|input| input.roles.is_empty() || input.roles.contains(&node.role))
        };

        let form = |button: &Button| {
            let options = self.frame.nodes.iter().filter(takes_inputs).map(|node| {
                html! {
                    <option value={node.name.to_string()} selected={node.id == button.node}>
                        { self.frame.labels.of(node.id) }
                    </option>
                }
            });
            let id = id.clone();
            let onsubmit = on_submit(&self.run, move |event| {
                let field = |selector| field_of(event, selector).unwrap_or_default();
                close(&id);
                Some(enter(&field("select"), &field("input")))
            });
            // With another key, the fields forget what was typed.
            html! {
                <form key={format!("{} {} {}", button.name, button.node.0, button.input)} {onsubmit} aria-label={button.label()}>
                    <select class="field" aria-label="Node">{ for options }</select>
                    <input class="field mono" aria-label="Request" required=true autocomplete="off" autocapitalize="off"
                        spellcheck="false" ~defaultValue={button.input.clone()} />
                    <button type="submit" class="button">{ "Send" }</button>
                </form>
            }
        };
        let helps = inputs.iter().map(
            |input| html! { <><dt class="mono">{ input.example }</dt><dd>{ help_text(input.help) }</dd></> },
        );

        let name = "Edit the requests";
        html! {
            <>
                if self.is_live {
                    { opener(id.clone(), "Requests".into(), None) }
                } else {
                    <button type="button" class="button plain" aria-label={name} title="Change a request or its node, or send another one"
                        aria-haspopup="dialog" popovertarget={id.clone()}>{ icon(icons::PEN) }</button>
                }
                { sheet(id.clone(), name, html! { <><div>{ for buttons.iter().map(form) }</div><dl>{ for helps }</dl></> }) }
            </>
        }
    }

    fn setting(&self, setting: &Setting) -> Html {
        let Setting { param, value, values } = setting;
        let key = param.key;
        let onchange =
            self.run.reform(move |event: Event| Command::Edit(Edit::Param(key, value_of(&event))));
        let options = values.iter().map(|offered| {
            let text = offered.to_string();
            option(&text, &text, offered == value)
        });
        html! {
            <label class="choice" title={param.help.replace('`', "")}>
                <span>{ param.label }</span>
                <select class="field" aria-label={param.label} {onchange}>{ for options }</select>
            </label>
        }
    }

    fn settings(&self, settings: &[Setting]) -> Html {
        let guards = (self.scenario.pattern.safeguards)();
        if guards.is_empty() && settings.is_empty() {
            return html! {};
        }

        let (id, off) = (side_id("sandbox-settings", self.is_second), &self.scenario.setup.without);
        let label = match off.len() {
            0 => "Settings".into(),
            count => format!("Settings: {} off", prose::count(count, "safeguard")),
        };
        let switches = guards
            .iter()
            .map(|guard| setup::safeguard(&id, guard, !off.contains(&guard.id), &self.run));
        let content = html! {
            <>
                <div>{ for settings.iter().map(|setting| self.setting(setting)) }</div>
                <div role="group" aria-label="Safeguards">{ for switches }</div>
            </>
        };
        html! { <>{ opener(id.clone(), label, (!off.is_empty()).then_some("weakened")) }{ sheet(id, "Settings", content) }</> }
    }
}

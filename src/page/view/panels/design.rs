//! A design that the scenario declares: its blocks and their settings, and its promises.
//!
//! What there is to add and to set comes from the pattern's [`Editor`](pattern::editor::Editor).

use crate::dom::standalone;
use crate::view::controls::{checked_of, icon_button, open_list, set_text, typed, value_of};
use crate::view::panels::lines::Lines;
use crate::view::panels::services::in_words;
use page_core::command::Command;
use page_core::design::selected;
use page_core::design::slider::{Slider, is_off};
use page_core::importing::command::ImportCommand;
use page_core::shared::ByAddress;
use page_core::snapshot::Snapshot;
use page_core::stage::command::StageCommand;
use pattern::editor::{Change, Form, Part, Setting, SettingKind};
use scenario::Scenario;
use view::icons;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

/// The heading of the panel with the selected part.
pub fn title(snapshot: &Snapshot) -> String {
    match selected(&snapshot.scenario, &snapshot.frame, snapshot.selection) {
        Some((Part::Block(name), form)) if name == form.kind => name,
        Some((Part::Block(name), form)) => format!("{} {name}", form.kind),
        Some((Part::Edge(from, to), _)) => format!("{from} calls {to}"),
        None => "Blocks".into(),
    }
}

/// Buttons that add a block, and what can be changed at the selected part.
pub fn blocks(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let Some(editor) = snapshot.scenario.pattern.editor else { return html! {} };
    let selected = selected(&snapshot.scenario, &snapshot.frame, snapshot.selection);
    let caller = match &selected {
        Some((Part::Block(name), _)) => Some(name.clone()),
        _ => None,
    };
    let add = |(kind, what): &(&'static str, &'static str)| {
        let change = Change::Add(kind.to_string(), caller.clone());
        let onclick = run.reform(move |_: MouseEvent| Command::Design(change.clone()));
        html! { <button key={*kind} type="button" class="button" title={*what} {onclick}>{ *kind }</button> }
    };
    let label = match &caller {
        Some(name) => format!("Add next to {name}"),
        None => "Add a block".into(),
    };
    let lines: Vec<&str> = snapshot.scenario.setup.statements.iter().map(String::as_str).collect();
    let callable = |name: &str| (editor.callable)(&lines, name);
    let node = snapshot.selection.node();
    let service = snapshot.services.iter().find(|it| Some(&it.name) == caller.as_ref());
    let times = service.map(in_words);
    html! {
        <div class="blocks">
            <div class="palette" role="group" aria-label={label.clone()}>
                <span aria-hidden="true">{ label }</span>{ for editor.kinds.iter().map(add) }
            </div>
            if let Some((part, form)) = selected {
                if let (Part::Block(name), Some(node)) = (&part, node) {
                    { block_tools(name, callable(name), node, run) }
                } else {
                    { edge_tools(&part, run) }
                }
                <PartForm key={format!("{part:?}")} part={part.clone()} {form} {times} scenario={snapshot.scenario.clone()} run={run.clone()} />
            } else {
                <p class="help">{ "Press a block or a link on the stage to change it. Drop one \
                    block on another to add a call." }</p>
                <p class="help">
                    <button type="button" class="button" onclick={run.reform(|_: MouseEvent| Command::NewDesign)}>{ "New design" }</button>
                    { " " }
                    if !standalone::is_on() {
                        <button type="button" class="button" onclick={run.reform(|_: MouseEvent| Command::Import(ImportCommand::Show(true)))}>{ "Import…" }</button>
                    }
                </p>
                if !standalone::is_on() {
                    <p class="help">{ "Or drop or paste Compose files, Kubernetes manifests, Mermaid diagrams and traces anywhere on the page." }</p>
                }
            }
        </div>
    }
}

/// Calls another block, gives the block a name, or removes it.
fn block_tools(
    name: &str,
    callable: Vec<String>,
    node: kernel::ids::NodeId,
    run: &Callback<Command>,
) -> Html {
    let from = name.to_string();
    let call = run.reform(move |to| Command::Design(Change::Connect(from.clone(), to)));
    let remove = Change::Remove(name.into());
    html! {
        <div class="row">
            if !callable.is_empty() {
                { more("Call", format!("Add a call from {name}"), callable, call) }
            }
            <button type="button" class="button" title="Rename (F2, or double-click the name)"
                onclick={run.reform(move |_: MouseEvent| Command::Stage(StageCommand::EditName(Some(node))))}>{ "Rename" }</button>
            <button type="button" class="button"
                onclick={run.reform(move |_: MouseEvent| Command::Design(remove.clone()))}>{ "Remove" }</button>
        </div>
    }
}

/// Removes the calls between two blocks.
fn edge_tools(part: &Part, run: &Callback<Command>) -> Html {
    let Part::Edge(from, to) = part else { return html! {} };
    let remove = Change::Disconnect(from.clone(), to.clone());
    html! {
        <div class="row">
            <button type="button" class="button"
                onclick={run.reform(move |_: MouseEvent| Command::Design(remove.clone()))}>{ "Remove these calls" }</button>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct PartFormProps {
    part: Part,
    form: Form,
    /// How long it takes, if that was measured in production.
    times: Option<String>,
    scenario: ByAddress<Scenario>,
    run: Callback<Command>,
}

/// The settings of a part, and what it does.
#[component]
fn PartForm(props: &PartFormProps) -> Html {
    let PartFormProps { part, form, times, scenario, run } = props;
    let everywhere = use_state(|| false);
    let change = {
        let (part, everywhere) = (part.clone(), *everywhere);
        move |key: &str, value| {
            let part = part.clone();
            Command::Design(Change::Set { part, key: key.into(), value, everywhere })
        }
    };
    let row = |setting: &Setting| {
        let (change, key) = (change.clone(), setting.spec.key);
        control(setting, run.reform(move |value: String| change(key, value)))
    };
    let all = {
        let everywhere = everywhere.clone();
        Callback::from(move |event: Event| everywhere.set(checked_of(&event)))
    };
    let operations = |name: &str, text: &str| {
        let (name, scenario) = (name.to_string(), scenario.clone());
        let change = move |text| Change::Operations(name.clone(), text);
        let checked = change.clone();
        let check = Callback::from(move |text| {
            Scenario::clone(&scenario).change_design(&checked(text)).err()
        });
        let done = run.reform(move |text| Command::Design(change(text)));
        html! { <Lines id="operations" label="What it does" text={text.to_string()} {check} {done} /> }
    };
    let steps = |name: &String| {
        let name = name.clone();
        let add = run.reform(move |step| Command::Design(Change::Step(name.clone(), step)));
        more("Add a step", "Add a step".into(), form.steps.clone(), add)
    };
    let what = if form.kind == "edge" { "links".into() } else { format!("{}s", form.kind) };
    html! {
        <>
            if let (Part::Block(name), Some(text)) = (part, &form.operations) {
                { operations(name, text) }
                { steps(name) }
            }
            { for times.iter().map(|it| html! { <p class="help">{ it }</p> }) }
            { for form.settings.iter().map(row) }
            <div class="switch">
                <input id="everywhere" type="checkbox" role="switch" checked={*everywhere} onchange={all} />
                <label for="everywhere">{ format!("Apply to all {what}") }</label>
            </div>
        </>
    }
}

/// The label and the control of a setting.
fn control(setting: &Setting, set: Callback<String>) -> Html {
    let Setting { spec, value } = setting;
    let id = format!("set-{}", spec.key);
    let typing = {
        let value = typed(&id, value.clone());
        let (id, label) = (id.clone(), format!("Value of {}", spec.key));
        let onchange = set.reform(|event: Event| value_of(&event));
        move |named: bool| {
            html! {
                <input id={id.clone()} class="field mono" spellcheck="false" autocomplete="off" placeholder="off"
                    aria-label={(!named).then(|| label.clone())} {value} {onchange} />
            }
        }
    };
    let slider = match spec.kind {
        SettingKind::Number(low, high) => Slider::new(value, (low, high), is_off(spec.default)),
        _ => None,
    };
    let control = match (spec.kind, slider) {
        (SettingKind::Flag, _) => {
            let onchange =
                set.reform(
                    |event: Event| {
                        if checked_of(&event) { "on".to_string() } else { String::new() }
                    },
                );
            html! {
                <span class="switch">
                    <input {id} type="checkbox" role="switch" checked={!value.is_empty()} {onchange} />
                </span>
            }
        }
        (SettingKind::Choice(words), _) => html! {
            <select {id} class="field" onchange={set.reform(|event: Event| value_of(&event))}>
                { for words.iter().map(|word| html! {
                    <option key={*word} value={*word} selected={value == word}>{ *word }</option>
                }) }
            </select>
        },
        (_, Some(slider)) => {
            let (at, last) = (slider.at.to_string(), slider.last().to_string());
            let texts: Vec<String> = (0..=slider.last()).map(|at| slider.text(at)).collect();
            // The slider acts while it moves.
            let oninput = set.reform(move |event: InputEvent| {
                let at: usize = value_of(&event).parse().unwrap_or(0);
                texts.get(at).cloned().unwrap_or_default()
            });
            let now = if value.is_empty() { "off".to_string() } else { value.clone() };
            html! {
                <span class="slider">
                    <input id={format!("{id}-slider")} type="range" min="0" max={last} step="1" value={at} aria-label={spec.key}
                        aria-valuetext={now} {oninput} />
                    { typing(true) }
                </span>
            }
        }
        (SettingKind::Number(..) | SettingKind::Text, None) => typing(true),
    };
    html! {
        <div class="setting" key={spec.key} title={spec.help}>
            <label for={format!("set-{}", spec.key)}>{ spec.key.replace('-', " ") }</label>
            { control }
        </div>
    }
}

/// A list from which one more is chosen. Afterwards it shows its label again.
fn more(text: &'static str, label: String, offered: Vec<String>, add: Callback<String>) -> Html {
    let onchange = add.reform(|event: Event| {
        let chosen = value_of(&event);
        let list = event.target().and_then(|it| it.dyn_into::<Element>().ok());
        list.iter().for_each(|it| set_text(it, ""));
        chosen
    });
    html! {
        <select class="field" aria-label={label.clone()} title={label} {onchange} onkeydown={Callback::from(open_list)}>
            <option key="" value="" selected=true disabled=true>{ text }{ " …" }</option>
            { for offered.iter().map(|it| html! { <option key={it.clone()} value={it.clone()}>{ it }</option> }) }
        </select>
    }
}

/// The promises of a design, and a list of some that it could make.
pub fn promises(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let Some(editor) = snapshot.scenario.pattern.editor else { return html! {} };
    let lines: Vec<&str> = snapshot.scenario.setup.statements.iter().map(String::as_str).collect();
    let promises = (editor.promises)(&lines);
    let row = |(index, promise): (usize, &String)| {
        let id = format!("promise-{index}");
        let old = promise.clone();
        let onchange = run.reform(move |event: Event| {
            Command::Design(Change::Promise(old.clone(), value_of(&event)))
        });
        let gone = Change::Promise(promise.clone(), String::new());
        let remove = run.reform(move |_: MouseEvent| Command::Design(gone.clone()));
        let value = typed(&id, promise.clone());
        html! {
            <div class="promise" key={promise.clone()}>
                <input {id} class="field mono" aria-label="Promise" spellcheck="false" autocomplete="off" {value} {onchange} />
                { icon_button(icons::CLOSE, "Remove this promise", remove) }
            </div>
        }
    };
    let add = run.reform(|promise| Command::Design(Change::Promise(String::new(), promise)));
    html! {
        <>
            { for promises.made.iter().enumerate().map(row) }
            { more("Add a promise", "Add a promise".into(), promises.offered, add) }
            <p class="help">{ "To promise something about payments, add the step “fact done” where they happen, and give it a name." }</p>
        </>
    }
}

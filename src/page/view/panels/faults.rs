//! The list of actions. It can add every fault without dragging, and remove actions.

use crate::dom::browser;
use crate::view::controls::{field_of, icon, on_submit, ticked, value_of};
use crate::view::panels::inspector::LISTED;
use page_core::command::{Command, Edit};
use page_core::design::write_actions;
use page_core::notes::form::time;
use page_core::snapshot::Snapshot;
use view::narration::Narrator;
use view::{icons, text};
use yew::prelude::*;

/// The field for a new action at the cursor.
pub fn new_action(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    // Every pattern has two nodes.
    let name = |index: usize| snapshot.names.0.get(index).map_or("", |name| &**name);
    let (a, b) = (name(0), name(1));
    let done = run.clone();
    let onsubmit = Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        if let Some(text) = field_of(&event, "input") {
            done.emit(Command::ActFromText(text));
            browser::select("new-action");
        }
    });
    html! {
        <>
            <form {onsubmit}>
                <div class="stacked">
                    <input id="new-action" class="field mono" autocomplete="off" aria-label="Action" title="An action at the current time, in the syntax of scenarios"
                        spellcheck="false" placeholder={format!("partition {a} | {b}")}
                        aria-describedby="action-help" />
                    <button type="submit" class="button">{ "Add" }</button>
                </div>
                <div role="alert">
                    if let Some(error) = &snapshot.fault_error {
                        <p class="error">{ error }</p>
                    }
                </div>
            </form>
            <p class="help" id="action-help">
                { format!("crash {a}, restart {a}, pause {a}, cut {a}>{b}, heal, slow {a} by 5ms, \
                   clock {a} offset=+50ms, clog {a}, link {a}-{b} loss=10%") }
            </p>
            { several(snapshot, run) }
        </>
    }
}

pub fn actions(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let all = write_actions(&snapshot.scenario, &snapshot.names, &snapshot.scenario.setup.actions);
    if all.is_empty() {
        return html! { <p class="help">{ "Nothing yet." }</p> };
    }
    let narrator = Narrator::of(&snapshot.scenario, &snapshot.names);
    let rows = all
        .into_iter()
        .enumerate()
        .map(|(index, words)| row(snapshot, &narrator, index, words, run));
    html! { <ol class="faults">{ for rows }</ol> }
}

/// Actions that can be applied to several nodes at once: the verb, and further arguments.
const VERBS: [(&str, &str); 9] = [
    ("crash", ""),
    ("restart", ""),
    ("pause", ""),
    ("resume", ""),
    ("slow", "by 10ms"),
    ("wipe", ""),
    ("clog", ""),
    ("unclog", ""),
    ("swizzle", "over 2s"),
];

/// The form that applies an action to several nodes.
fn several(snapshot: &Snapshot, run: &Callback<Command>) -> Html {
    let names = snapshot.names.0.clone();
    let listed = names.len() <= LISTED;
    let boxes = names.iter().filter(|_| listed).map(|name| {
        html! {
            <label key={name.to_string()}>
                <input type="checkbox" id={format!("several-{name}")} />{ format!(" {name}") }
            </label>
        }
    });
    let boxes: Html = boxes.collect();
    let names_hint = names.iter().take(3).map(|name| &**name).collect::<Vec<&str>>().join(" ");
    let onsubmit = on_submit(run, move |event| {
        let verb = field_of(event, "select").unwrap_or_default();
        let nodes = if listed {
            let chosen = names.iter().filter(|name| ticked(event, &format!("#several-{name}")));
            chosen.map(|name| &**name).collect::<Vec<&str>>().join(" ")
        } else {
            field_of(event, "#several").unwrap_or_default()
        };
        let rest = VERBS.iter().find(|it| it.0 == verb).map_or("", |it| it.1);
        let text = format!("{verb} {nodes} {rest}");
        Some(Command::ActFromText(text.trim().into()))
    });
    html! {
        <details class="several">
            <summary>{ "To several nodes" }</summary>
            <form {onsubmit}>
                if listed {
                    <fieldset class="nodes" aria-label="Nodes">{ boxes }</fieldset>
                } else {
                    <input id="several" class="field mono" aria-label="Nodes" title="Nodes" autocomplete="off"
                        spellcheck="false" placeholder={names_hint} />
                }
                <div class="stacked">
                    <select class="field" aria-label="Action for these nodes" title="Action for these nodes">
                        { for VERBS.iter().enumerate().map(|(index, (verb, rest))| html! {
                            <option key={*verb} value={*verb} selected={index == 0}>
                                { format!("{verb} {rest}") }
                            </option>
                        }) }
                    </select>
                    <button type="submit" class="button">{ "Do it" }</button>
                </div>
            </form>
        </details>
    }
}

fn row(
    snapshot: &Snapshot,
    narrator: &Narrator,
    index: usize,
    words: String,
    run: &Callback<Command>,
) -> Html {
    let timed = &snapshot.scenario.setup.actions[index];
    let at = timed.at;
    let told = snapshot.frame.labels.substitute(&narrator.action(timed));
    let label = format!("Remove {words}");
    let retime = run.reform(move |event: Event| {
        time(&value_of(&event))
            .map_or_else(Command::ReportError, |at| Command::Edit(Edit::Retime(index, at)))
    });
    html! {
        <li key={index} class={classes!((at > snapshot.now).then_some("future"))} data-action={words.clone()}>
            <input class="quiet-field mono when" aria-label={format!("Time of {words}")} autocomplete="off"
                spellcheck="false" title="When it happens: type another time, or drag its mark on the timeline"
                value={text::clock(at)} onchange={retime} />
            <button type="button" class="go narrated" title={format!("Go to this moment: {words}")}
                onclick={run.reform(move |_| Command::Seek(at))}>{ told }</button>
            <button type="button" class="button plain" aria-label={label} title="Remove"
                onclick={run.reform(move |_| Command::Edit(Edit::Remove(index)))}>
                { icon(icons::CLOSE) }
            </button>
            if let Some(idle) = snapshot.idle.iter().find(|it| it.index == index) {
                <span class="idle">{ format!("No effect: {}", idle.why) }</span>
            }
        </li>
    }
}

//! The form “Run until”.

use crate::view::controls::{field_of, icon, on_submit, typed, value_of};
use compare::Side;
use kernel::time::Duration;
use page_core::command::{Command, Selection};
use page_core::comparison::divergence::word;
use page_core::session::LONGEST;
use page_core::until::{BUTTON, FIELD, Until};
use pattern::declare::Tone;
use run::condition::Condition;
use run::frame::Frame;
use scenario::Scenario;
use view::icons;
use yew::prelude::*;

pub struct UntilProps<'a> {
    pub until: &'a Until,
    /// The scenario of the shown branch.
    pub scenario: &'a Scenario,
    pub frame: &'a Frame,
    pub selection: Selection,
    /// The searched pane, if there are two.
    pub side: Option<Side>,
    pub run: &'a Callback<Command>,
}

/// The button, and the form that it opens.
pub fn until(shown: &UntilProps) -> Html {
    let (until, run) = (shown.until, shown.run);
    let open = until.is_open();
    html! {
        <div class="until">
            <button type="button" id={BUTTON} class="button plain" aria-label="Run until …" aria-expanded={open.to_string()}
                title="Run until … (U)" onclick={run.reform(move |_| Command::OpenUntil(!open))}>
                { icon(icons::NEXT) }<span class="long">{ "Run until …" }</span>
            </button>
            if open {
                { form(shown) }
            }
        </div>
    }
}

fn field(text: String, onchange: Callback<Event>) -> Html {
    html! {
        <input id={FIELD} class="field mono" autocomplete="off" spellcheck="false"
            placeholder="n0 is Leader or 10s" aria-describedby="until-told"
            value={typed(FIELD, text)} {onchange} />
    }
}

fn form(shown: &UntilProps) -> Html {
    let until = shown.until;
    let looking = until.is_searching();
    let onsubmit = on_submit(shown.run, move |event| {
        let text = field_of(event, "input").unwrap_or_default();
        Some(if looking { Command::CancelUntil } else { Command::RunUntil(text) })
    });
    let onchange = shown.run.reform(|event: Event| Command::ChooseUntil(value_of(&event)));
    let text = match (until.text(), &shown.scenario.goal) {
        ("", Some(_)) => shown.scenario.end_in_words(&shown.scenario.end()),
        (text, _) => text.to_string(),
    };
    html! {
        <div class="box until-box" role="dialog" aria-label="Run until"><form {onsubmit}>
            <label for={FIELD}><h2>{ "Run until" }</h2></label>
            <button type="button" class="button plain close" aria-label="Close" title="Close (Esc)"
                onclick={shown.run.reform(|_| Command::OpenUntil(false))}>{ icon(icons::CLOSE) }</button>
            <div class="stacked">
                { field(text, onchange.clone()) }
                <button type="submit" class="button">{ if looking { "Stop" } else { "Run" } }</button>
            </div>
            if let Some(side) = shown.side {
                <p class="help">{ format!("The condition applies to the {} run, which is active.", word(side)) }</p>
            }
            <p class="presets">
                { for presets(shown).into_iter().map(|(name, words)| html! {
                    <button key={name.clone()} type="button" class="button" title={format!("Run until {words}")}
                        onclick={shown.run.reform(move |_| Command::RunUntil(words.clone()))}>{ name }</button>
                }) }
            </p>
            <select class="field" aria-label="Conditions" title="Conditions" {onchange}>
                <option key="none" value="" selected=true disabled=true>{ "Choose a condition …" }</option>
                { for choices(shown).into_iter().map(|(label, words)| options(label, words)) }
            </select>
            <p id="until-told" role="status">
                if let Some(awaited) = until.awaited() {
                    { awaited }
                } else {
                    { until.result() }
                }
            </p>
        </form></div>
    }
}

/// The most frequent conditions as buttons: name, and condition or time.
fn presets(shown: &UntilProps) -> Vec<(String, String)> {
    let scenario = shown.scenario;
    let states = scenario.info().roles.iter().take(1).flat_map(|role| role.diagram.states);
    let important = states.filter(|it| matches!(it.tone, Tone::Leading | Tone::Trying | Tone::Bad));
    let result = important.take(3).map(|it| Condition::Enters(None, it.name));
    let rest = [Condition::Breaks(None), Condition::Answered(None)];
    let conditions = result.chain(rest).map(|it| scenario.condition_in_words(&it));
    let mut presets: Vec<(String, String)> = conditions.map(|it| (it.clone(), it)).collect();
    for seconds in [1, 10] {
        let to = (shown.frame.now + Duration::secs(seconds)).min(LONGEST);
        presets.push((format!("{seconds} s on"), to.to_string()));
    }
    presets
}

fn options(label: &'static str, words: Vec<String>) -> Html {
    let options = words.into_iter().map(|words| {
        html! { <option key={words.clone()} value={words.clone()}>{ words }</option> }
    });
    let options: Html = options.collect();
    html! { <optgroup key={label} {label}>{ options }</optgroup> }
}

/// The other conditions, grouped by kind: for the selected node or for any.
fn choices(shown: &UntilProps) -> Vec<(&'static str, Vec<String>)> {
    let UntilProps { scenario, frame, selection, .. } = shown;
    let info = scenario.info();
    let node = selection.node().and_then(|id| frame.nodes.get(id.index()));
    let (of, id) = (node.map(|node| usize::from(node.role)), node.map(|node| node.id));
    let roles = info.roles.iter().enumerate().filter(|(role, _)| of.is_none_or(|it| it == *role));
    let states = roles.flat_map(|(_, role)| role.diagram.states);
    let kinds = 0..info.messages.len() as u8;
    let broken = (0..frame.properties.len() as u8).map(Some);
    let words = |it: Condition| scenario.condition_in_words(&it);
    vec![
        ("A state", states.map(|it| words(Condition::Enters(id, it.name))).collect()),
        ("A message sent", kinds.map(|it| words(Condition::Sends(id, it))).collect()),
        (
            "A violation",
            [None].into_iter().chain(broken).map(|it| words(Condition::Breaks(it))).collect(),
        ),
        ("A response to a client", vec![words(Condition::Answered(None))]),
    ]
}

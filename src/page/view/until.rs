//! The form “Run until”.

use crate::view::controls::{field_of, icon, on_submit, typed, value_of};
use crate::view::props::Page;
use kernel::time::Duration;
use page_core::command::Command;
use page_core::comparison::divergence::word;
use page_core::pane::Pane;
use page_core::session::{LONGEST, Session};
use page_core::until::{BUTTON, FIELD};
use pattern::declare::Tone;
use run::condition::Condition;
use view::icons;
use yew::prelude::*;

/// The button, and the form that it opens.
pub fn until(page: &Page) -> Html {
    let (until, run) = (&page.model.until, &page.send.run);
    let open = until.is_open();
    html! {
        <div class="until">
            <button type="button" id={BUTTON} class="button plain" aria-label="Run until …" aria-expanded={open.to_string()}
                title="Run until … (U)" onclick={run.reform(move |_| Command::OpenUntil(!open))}>
                { icon(icons::NEXT) }<span class="long">{ "Run until …" }</span>
            </button>
            if open {
                { form(page) }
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

fn form(page: &Page) -> Html {
    let (until, run) = (&page.model.until, &page.send.run);
    let scenario = page.pane().session.scenario();
    let looking = until.is_searching();
    let onsubmit = on_submit(run, move |event| {
        let text = field_of(event, "input").unwrap_or_default();
        Some(if looking { Command::CancelUntil } else { Command::RunUntil(text) })
    });
    let onchange = run.reform(|event: Event| Command::ChooseUntil(value_of(&event)));
    let text = match (until.text(), &scenario.goal) {
        ("", Some(_)) => scenario.end_in_words(&scenario.end()),
        (text, _) => text.to_string(),
    };
    html! {
        <div class="box until-box" role="dialog" aria-label="Run until"><form {onsubmit}>
            <label for={FIELD}><h2>{ "Run until" }</h2></label>
            <button type="button" class="button plain close" aria-label="Close" title="Close (Esc)"
                onclick={run.reform(|_| Command::OpenUntil(false))}>{ icon(icons::CLOSE) }</button>
            <div class="stacked">
                { field(text, onchange.clone()) }
                <button type="submit" class="button">{ if looking { "Stop" } else { "Run" } }</button>
            </div>
            if page.model.panes.are_two() {
                <p class="help">{ format!("The condition applies to the {} run, which is active.", word(page.model.panes.side())) }</p>
            }
            <p class="presets">
                { for presets(&page.pane().session).into_iter().map(|(name, words)| html! {
                    <button key={name.clone()} type="button" class="button" title={format!("Run until {words}")}
                        onclick={run.reform(move |_| Command::RunUntil(words.clone()))}>{ name }</button>
                }) }
            </p>
            <select class="field" aria-label="Conditions" title="Conditions" {onchange}>
                <option key="none" value="" selected=true disabled=true>{ "Choose a condition …" }</option>
                { for choices(page.pane()).into_iter().map(|(label, words)| options(label, words)) }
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
fn presets(session: &Session) -> Vec<(String, String)> {
    let scenario = session.scenario();
    let states = scenario.info().roles.iter().take(1).flat_map(|role| role.diagram.states);
    let important = states.filter(|it| matches!(it.tone, Tone::Leading | Tone::Trying | Tone::Bad));
    let result = important.take(3).map(|it| Condition::Enters(None, it.name));
    let rest = [Condition::Breaks(None), Condition::Answered(None)];
    let conditions = result.chain(rest).map(|it| scenario.condition_in_words(&it));
    let mut presets: Vec<(String, String)> = conditions.map(|it| (it.clone(), it)).collect();
    for seconds in [1, 10] {
        let to = (session.frame().now + Duration::secs(seconds)).min(LONGEST);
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
fn choices(pane: &Pane) -> Vec<(&'static str, Vec<String>)> {
    let (scenario, frame) = (pane.session.scenario(), pane.session.frame());
    let info = scenario.info();
    let node = pane.selection().node().and_then(|id| frame.nodes.get(id.index()));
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

//! The dialog that chooses the scenario for the second pane.

use crate::dom::standalone;
use crate::view::controls::{field_of, icon, on_submit};
use crate::view::props::Page;
use catalogue::CARDS;
use page_core::command::Command;
use page_core::comparison::CHOOSER;
use page_core::comparison::command::{CompareWith, ComparisonCommand};
use page_core::session::Session;
use page_core::whatif::command::WhatIfCommand;
use view::icons;
use yew::prelude::*;

pub fn chooser(page: &Page) -> Html {
    let (session, run) = (&page.pane().session, &page.send.run);
    let close = run.reform(|_: MouseEvent| Command::Comparison(ComparisonCommand::Choose(false)));
    let cancel = run.reform(|_| Command::Comparison(ComparisonCommand::Choose(false)));
    html! {
        <dialog id={CHOOSER} class="chooser" aria-labelledby="beside-title" oncancel={cancel}>
            if let Some(error) = page.model.comparison.chooser() {
                <header>
                    <h2 id="beside-title">{ "Compare with what?" }</h2>
                    <button type="button" class="button plain" aria-label="Close" title="Close (Esc)" onclick={close}>
                        { icon(icons::CLOSE) }
                    </button>
                </header>
                <p class="help">{ "Two scenarios run side by side on one clock. Faults affect both, and the first difference is marked." }</p>
                <p role="alert" class="refused">{ error.clone().unwrap_or_default() }</p>
                { same(session, run) }
                { branch_ids(session, run) }
                { patterns(run) }
                { paste(run) }
            }
        </dialog>
    }
}

fn open(with: CompareWith, run: &Callback<Command>) -> Callback<MouseEvent> {
    run.reform(move |_| Command::Comparison(ComparisonCommand::Open(with.clone())))
}

/// A listener that opens what `read` makes of a form.
fn submit(run: &Callback<Command>, read: fn(&SubmitEvent) -> CompareWith) -> Callback<SubmitEvent> {
    on_submit(run, move |event| Some(Command::Comparison(ComparisonCommand::Open(read(event)))))
}

fn field(event: &SubmitEvent, selector: &str) -> String {
    field_of(event, selector).unwrap_or_default()
}

/// A copy with one change.
fn same(session: &Session, run: &Callback<Command>) -> Html {
    let table = run.reform(|_| Command::WhatIf(WhatIfCommand::Show(true)));
    html! {
        <section aria-labelledby="beside-same">
            <h3 id="beside-same">{ "This scenario with one thing changed" }</h3>
            <ul class="choices">
                <li key="table">
                    <button type="button" class="button" title="Run each safeguard and mode, and list those that matter"
                        onclick={table}>{ "Try every change" }</button>
                </li>
                <li key="copy">
                    <button type="button" class="button" title="An unchanged copy, to try other faults"
                        onclick={open(CompareWith::Copy, run)}>{ "A copy" }</button>
                </li>
            </ul>
            { params(session, run) }
        </section>
    }
}

fn params(session: &Session, run: &Callback<Command>) -> Html {
    let params = (session.scenario().pattern.params)();
    if params.is_empty() {
        return html! {};
    }
    let set = &session.scenario().setup.params;
    let options = params.iter().map(|param| {
        let known = set.iter().find(|(key, _)| *key == param.key);
        let value = known.map_or(param.default, |(_, value)| *value);
        html! { <option key={param.key} value={param.key}>{ format!("{} (now {value})", param.label) }</option> }
    });
    let onsubmit =
        submit(run, |event| CompareWith::Param(field(event, "select"), field(event, "input")));
    html! {
        <form class="stacked" {onsubmit}>
            <select class="field" aria-label="Parameter" title="Parameter">{ for options }</select>
            <input class="field mono" aria-label="Its value in the second scenario" title="Its value in the second scenario" placeholder="value" autocomplete="off" spellcheck="false" />
            <button type="submit" class="button">{ "Compare" }</button>
        </form>
    }
}

/// Other branches of the scenario.
fn branch_ids(session: &Session, run: &Callback<Command>) -> Html {
    let document = session.document();
    let others = document.branch_ids().filter(|it| *it != session.branch());
    let buttons = others.map(|branch| {
        let name = document.branch_name(branch).to_string();
        html! {
            <li key={name.clone()}>
                <button type="button" class="button" onclick={open(CompareWith::Branch(branch), run)}>{ name }</button>
            </li>
        }
    });
    if document.branches.is_empty() {
        return html! {};
    }
    html! {
        <section aria-labelledby="beside-branch">
            <h3 id="beside-branch">{ "Another branch" }</h3>
            <ul class="choices">{ for buttons }</ul>
        </section>
    }
}

/// Other patterns.
fn patterns(run: &Callback<Command>) -> Html {
    if standalone::is_on() {
        return html! {};
    }
    let options = CARDS.iter().map(|card| {
        html! { <option key={card.id} value={card.id}>{ card.name }</option> }
    });
    let onsubmit = submit(run, |event| CompareWith::Pattern(field(event, "select")));
    html! {
        <section aria-labelledby="beside-pattern">
            <h3 id="beside-pattern">{ "Another pattern under the same faults" }</h3>
            <form class="stacked" {onsubmit}>
                <select class="field" aria-label="Pattern" title="Pattern">
                    <option key="none" value="" selected=true>{ "Choose a pattern …" }</option>
                    { for options }
                </select>
                <button type="submit" class="button">{ "Open beside" }</button>
            </form>
        </section>
    }
}

/// A pasted link or scenario.
fn paste(run: &Callback<Command>) -> Html {
    let onsubmit = submit(run, |event| CompareWith::Text(field(event, "textarea")));
    html! {
        <section aria-labelledby="beside-text">
            <h3 id="beside-text">{ "A link or a scenario" }</h3>
            <form class="stacked" {onsubmit}>
                <textarea class="field mono" rows="2" aria-label="Link or scenario" spellcheck="false"
                    placeholder="Paste it here" />
                <button type="submit" class="button">{ "Open beside" }</button>
            </form>
        </section>
    }
}

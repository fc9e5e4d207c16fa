//! “Try to break it”: the panel that searches for violations, with a form, the progress and the
//! result. It always exists, even while another tab is open, so that its announcements reach screen
//! readers.

use crate::dom::standalone;
use crate::view::controls::{checked_of, icon, on_submit, option, value_of};
use crate::view::reruns::questions;
use crate::view::review::capacity;
use page_core::command::{Command, Edit};
use page_core::review::shown::ReviewPanel;
use page_core::search::command::SearchCommand;
use page_core::search::panel::{Example, SearchPanel, Searching};
use page_core::search::state::{SearchPhase, SearchState};
use page_core::shared::ByAddress;
use page_core::snapshot::Snapshot;
use page_core::workers::messages::CounterExample;
use run::requirements::is_required;
use run::syntax;
use scenario::{Scenario, changes, requirements};
use search::coverage::PropertyCoverage;
use view::{icons, text};
use yew::prelude::*;

pub const ID: &str = "tab-search";

/// The panel, below the capacity if there is a design. `open` says whether its tab is open.
pub fn panel(
    panel: &SearchPanel,
    review: Option<&ByAddress<ReviewPanel>>,
    snapshot: &Snapshot,
    open: bool,
    run: &Callback<Command>,
) -> Html {
    let act = run.reform(Command::Search);
    let search = panel.search();
    html! {
        <div class="tab-body search" id={ID} role="tabpanel" tabindex="0" aria-labelledby="tab-Test"
            key="search" hidden={!open}>
            <div class="review">{ for review.filter(|_| open).map(|it| capacity::section(it.capacity.as_ref(), &run.reform(Command::Review))) }</div>
            if open { { form(panel, &snapshot.scenario, run) } }
            <div>{ for search.map(|it| searching(it, &act)) }</div>
            if open { { questions(panel.reruns.as_ref(), snapshot, run) } }
            <p class="visually-hidden" role="status">{ search.map(progress_text).unwrap_or_default() }</p>
        </div>
    }
}

/// The form that starts a search.
fn form(panel: &SearchPanel, scenario: &Scenario, run: &Callback<Command>) -> Html {
    let act = run.reform(Command::Search);
    let properties = (scenario.pattern.properties)(&scenario.setup);
    let wanted = panel.property(scenario);
    let onsubmit = on_submit(run, |_| Some(Command::Search(SearchCommand::Begin)));
    let onschedules = act.reform(|event: InputEvent| SearchCommand::Schedules(value_of(&event)));
    let onlasts = act.reform(|event: InputEvent| SearchCommand::Lasts(value_of(&event)));
    let onproperty = act.reform(|event: Event| SearchCommand::Property(value_of(&event)));
    html! {
        <section class="panel" aria-label="Try to break it">
            <h2>{ "Try to break it" }</h2>
            // After the first search, the space is used for the result.
            if panel.search().is_none() {
                <p class="help">
                    { "Runs this scenario with many random fault schedules until a property is violated. Then it looks for the smallest scenario that violates the same property." }
                </p>
            }
            <form {onsubmit}>
                <div class="pair">
                    <div class="setting wide">
                        <label for="schedules">{ "Schedules" }</label>
                        <input id="schedules" class="field mono" inputmode="numeric" maxlength="9"
                            autocomplete="off" value={panel.schedules().to_string()} oninput={onschedules} />
                    </div>
                    <div class="setting wide">
                        <label for="lasts">{ "Each lasts" }</label>
                        <input id="lasts" class="field mono" maxlength="12" autocomplete="off"
                            spellcheck="false" value={panel.lasts(scenario)} oninput={onlasts} />
                    </div>
                </div>
                <div class="setting wide">
                    <label for="wanted">{ "Looking for" }</label>
                    <select id="wanted" class="field" onchange={onproperty}>
                        { option("", "any violation", wanted.is_none()) }
                        { for properties.iter().map(|(id, name)| option(id, name, Some(*id) == wanted)) }
                    </select>
                </div>
                { wanted.map(|id| requirement(id, scenario, run)).unwrap_or_default() }
                <div role="alert">
                    if let Some(mistake) = panel.mistake() { <p class="error">{ mistake }</p> }
                </div>
                <p class="row">
                    <button type="submit" class="button primary" id="search">{ "Search" }</button>
                </p>
            </form>
        </section>
    }
}

/// The switch with which the scenario requires a property.
fn requirement(id: &'static str, scenario: &Scenario, run: &Callback<Command>) -> Html {
    if !requirements::are_accepted(scenario.pattern) {
        return html! {};
    }
    let onchange =
        run.reform(move |event: Event| Command::Edit(Edit::Require(id, checked_of(&event))));
    html! {
        <div class="switch">
            <input id="required" type="checkbox" role="switch" aria-describedby="required-help"
                checked={is_required(&scenario.setup, id)} {onchange} />
            <label for="required">{ "Require it in this scenario" }</label>
            <p class="help" id="required-help">{ "Then neither a known limitation nor the fault model excuses a violation." }</p>
        </div>
    }
}

/// What a search without a counter-example has covered, once it has ended.
fn coverage(under: &Searching) -> Html {
    let coverage = &under.state.coverage;
    if under.pool.is_some() || under.example.is_some() || coverage.schedules == 0 {
        return html! {};
    }
    let names = (under.base.pattern.properties)(&under.base.setup);
    let row = |property: &PropertyCoverage| {
        let title = names.iter().find(|(id, _)| *id == property.id).map(|(_, name)| *name);
        let cells =
            property.counts().into_iter().map(|count| html! { <td>{ text::count(count) }</td> });
        html! { <tr><th scope="row" {title}>{ property.id.clone() }</th>{ for cells }</tr> }
    };
    let headings = std::iter::once("property").chain(PropertyCoverage::COLUMNS);
    let clients = coverage.clients.lines().into_iter().map(|line| text::capital(&line));
    let sentences =
        clients.chain(under.stretch.as_ref().map(ToString::to_string)).chain(coverage.caveats());
    html! {
        <>
            <ul class="help changes" aria-label="What the search saw">
                { for sentences.map(|sentence| html! { <li>{ sentence + "." }</li> }) }
            </ul>
            <table class="figures services" aria-label="Coverage">
                <thead><tr>{ for headings.map(|heading| html! { <th scope="col">{ heading }</th> }) }</tr></thead>
                <tbody>{ for coverage.properties.iter().map(row) }</tbody>
            </table>
        </>
    }
}

/// The current or last search.
fn searching(under: &Searching, act: &Callback<SearchCommand>) -> Html {
    let found = under.example.as_ref().map(|example| counter_example(under, example, act));
    html! {
        <>
            <section class="panel" aria-label="Search" key="search" data-search={state(under)}>
                <h2>{ headline(under) }</h2>
                { bar(under) }
                <p class="help" id="search-figures">{ statistics(under) }</p>
                { coverage(under) }
                { button(under, act) }
            </section>
            <div key="found">{ for found }</div>
        </>
    }
}

/// The announcement for screen readers, which changes only when there is news.
fn progress_text(under: &Searching) -> String {
    let found = under.state.smallest().map(|found| format!(" {}: {}", found.name, found.reason));
    headline(under) + &found.unwrap_or_default()
}

fn headline(under: &Searching) -> String {
    let of = text::count(count(&under.state));
    match under.state.phase() {
        _ if under.stopped => "Stopped".into(),
        SearchPhase::Trying => format!("Trying {of} schedules"),
        SearchPhase::Shrinking { .. } => "Violation found: looking for a smaller scenario".into(),
        SearchPhase::Clear => {
            format!("{} in {of} schedules", text::capital(under.state.coverage.verdict()))
        }
        SearchPhase::Broken => "Violation found".into(),
        SearchPhase::Failed(sentence) => sentence.clone(),
    }
}

/// The state in one word, for scripts.
fn state(under: &Searching) -> &'static str {
    match under.state.phase() {
        _ if under.stopped => "stopped",
        SearchPhase::Trying => "trying",
        SearchPhase::Shrinking { .. } => "shrinking",
        SearchPhase::Clear => "clear",
        SearchPhase::Broken => "broken",
        SearchPhase::Failed(_) => "failed",
    }
}

fn count(state: &SearchState) -> u64 {
    let seeds = state.seed_queue().seeds();
    seeds.end - seeds.start
}

/// The progress, while the search runs.
fn bar(under: &Searching) -> Html {
    let (label, value, max) = match under.state.phase() {
        _ if under.pool.is_none() => return html! {},
        SearchPhase::Shrinking { attempts, limit, .. } => {
            ("Scenarios tried", *attempts, (*limit).max(1))
        }
        _ => ("Schedules tried", under.state.seed_queue().tried(), count(&under.state)),
    };
    html! {
        <progress aria-label={label} value={value.to_string()} max={max.to_string()} />
    }
}

/// The number of attempts, and their speed.
fn statistics(under: &Searching) -> String {
    let seed_queue = under.state.seed_queue();
    let tried = text::count(seed_queue.tried());
    let simulated = text::count(seed_queue.simulated().0 / 1_000_000);
    let rate = match under.lasted_ms {
        ms if ms >= 1.0 => text::count((seed_queue.tried() as f64 * 1_000.0 / ms) as u64),
        _ => "–".into(),
    };
    let by = match under.workers {
        0 => "on the page itself, because this browser cannot start workers".to_string(),
        1 => "in one worker".to_string(),
        count => format!("in {count} workers"),
    };
    let smaller = match under.state.phase() {
        SearchPhase::Shrinking { attempts, .. } => {
            format!(" Smaller scenarios tried: {}.", text::count(*attempts))
        }
        _ => String::new(),
    };
    format!("{tried} schedules tried, {simulated} s simulated, {rate} a second {by}.{smaller}")
}

fn button(under: &Searching, act: &Callback<SearchCommand>) -> Html {
    let (label, command) = match under.state.phase() {
        _ if under.pool.is_some() => ("Stop".into(), SearchCommand::Stop),
        SearchPhase::Clear => {
            (format!("Try {} more", text::count(count(&under.state))), SearchCommand::More)
        }
        _ => return html! {},
    };
    let onclick = act.reform(move |_: MouseEvent| command.clone());
    html! { <p class="row"><button type="button" class="button" {onclick}>{ label }</button></p> }
}

fn counter_example(under: &Searching, example: &Example, act: &Callback<SearchCommand>) -> Html {
    let Example { found, scenario, names } = example;
    let CounterExample { seed, name, at, reason, .. } = found;
    let steps = scenario.setup.actions.iter().enumerate().map(|(index, timed)| {
        html! {
            <li key={index}>
                <span class="at">{ timed.at.to_string() }</span>
                <code>{ syntax::write(&timed.action, names) }</code>
            </li>
        }
    });
    let count = scenario.setup.actions.len();
    let open = act.reform(|_: MouseEvent| SearchCommand::Open);
    let copy = act.reform(|_: MouseEvent| SearchCommand::Copy);
    html! {
        <section class="panel" aria-label="Counter-example">
            <h2>{ if under.pool.is_some() { "Smallest so far" } else { "Counter-example" } }</h2>
            <ul class="properties">
                <li class="broken">
                    <div class="property">
                        { icon(icons::CLOSE) }<span>{ name }</span>
                        <span class="standing">{ format!("violated at {}", text::clock(*at)) }</span>
                    </div>
                    <p class="why">{ reason }</p>
                </li>
            </ul>
            <ol class="faults steps" aria-label="Steps">{ for steps }</ol>
            { changed(&under.base, scenario) }
            <p class="help">{ result_text(count, *seed) }</p>
            <p class="row">
                <button type="button" class="button primary" onclick={open}>{ "Open as a branch" }</button>
                if standalone::has_links() {
                    <button type="button" class="button" onclick={copy}>{
                        match under.copied {
                            Some(true) => "Link copied",
                            Some(false) => "The browser blocked copying",
                            None => "Copy link",
                        }
                    }</button>
                }
            </p>
        </section>
    }
}

/// What a scenario has instead of the one from which it was made.
pub fn changed(before: &Scenario, after: &Scenario) -> Html {
    let changes = changes(before, after);
    if changes.is_empty() {
        return html! {};
    }
    html! {
        <ul class="help changes" aria-label="What was changed">
            { for changes.into_iter().map(|it| html! { <li key={it.clone()}>{ it }</li> }) }
        </ul>
    }
}

/// The number of steps of a counter-example, and its seed.
fn result_text(steps: usize, seed: u64) -> String {
    let steps = match steps {
        0 => "No fault is needed".to_string(),
        1 => "One step".to_string(),
        steps => format!("{steps} steps"),
    };
    format!("{steps}, from the schedule of seed {seed}.")
}

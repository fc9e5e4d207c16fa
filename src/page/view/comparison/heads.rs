//! The headings of a comparison: the change, its effect, the first difference and whether faults affect both panes;
//! and for each pane its title and its own settings.

use crate::view::controls::{checked_of, icon};
use compare::Side;
use page_core::command::Command;
use page_core::comparison::Pair;
use page_core::comparison::command::ComparisonCommand;
use page_core::comparison::divergence::word;
use page_core::comparison::names::name;
use page_core::pane::Pane;
use scenario::Difference;
use view::{icons, text};
use yew::prelude::*;

/// The maximum number of settings that are named in a heading.
const NAMED: usize = 3;

/// The line above both panes.
pub fn summary(pair: &Pair, openers: Html, notices: Html, run: &Callback<Command>) -> Html {
    let act =
        |act: ComparisonCommand| run.reform(move |_: MouseEvent| Command::Comparison(act.clone()));
    let both =
        run.reform(|event: Event| Command::Comparison(ComparisonCommand::Both(checked_of(&event))));
    let divergence = pair.divergence.as_ref();
    let [change, effect] = divergence.map(|found| found.headline()).unwrap_or_default();
    html! {
        <section class="pair-strip" aria-label="Comparison" key="strip">
            <p class="parted" id="parted" role="status">
                <span class="contrast">
                    <b title={change.clone()}>{ change }</b>{ " " }<span title={effect.clone()}>{ effect }</span>
                </span>
                if let Some((kind, at)) = divergence.and_then(|it| Some((it.kind(), it.at()?))) {
                    <button type="button" class="button" title="Go to the first difference" onclick={act(ComparisonCommand::ToDivergence)}>
                        { format!("{kind} at {}", text::clock(at)) }
                    </button>
                }
            </p>
            <label class="switch both">
                <input type="checkbox" role="switch" checked={pair.both} onchange={both} />
                { "Faults to both" }
            </label>
            <button type="button" class="button" title="Choose the scenario on the right"
                onclick={act(ComparisonCommand::Choose(true))}>{ "Beside …" }</button>
            <button type="button" class="button" title="Close the other scenario (Esc)"
                onclick={act(ComparisonCommand::End)}>{ icon(icons::CLOSE) }{ "End" }</button>
            { openers }
            <div class="pair-notices">{ notices }</div>
        </section>
    }
}

/// The heading of a pane. It names the pattern only if the other pane has another.
pub fn head(
    panes: [&Pane; 2],
    side: Side,
    here: bool,
    describe: &[Difference],
    run: &Callback<Command>,
) -> Html {
    let pane = panes[side.index()];
    let names_pattern =
        panes[0].session.scenario().pattern.info.id != panes[1].session.scenario().pattern.info.id;
    let keep = run.reform(move |_: MouseEvent| Command::Comparison(ComparisonCommand::Keep(side)));
    let turn = run.reform(move |_: MouseEvent| Command::On(side, Box::new(Command::CloseMenu)));
    let chips = describe.iter().take(NAMED).map(|it| {
        let words = format!("{} {}", it.what, it.sides[side.index()]);
        html! { <li key={it.what.clone()} title={words.clone()}>{ words }</li> }
    });
    let more = describe.len().saturating_sub(NAMED);
    let name = name(&pane.session, pane.overtaken.is_edited);
    html! {
        <header class={classes!("side-head", here.then_some("here"))}>
            <button type="button" class="side-name" aria-pressed={here.to_string()} title={format!("{name}: make this side active")} onclick={turn}>
                if names_pattern { <span class="pattern">{ pane.session.info().name }</span> }
                <span class="title">{ &name }</span>
            </button>
            <ul class="chips" aria-label="Its differences">
                { for chips }
                if more > 0 { <li key="more">{ format!("{more} more") }</li> }
            </ul>
            <button type="button" class="button plain" title={format!("Close the other scenario, and continue with the {} one", word(side))}
                aria-label={format!("Keep only the {} one", word(side))} onclick={keep}>{ icon(icons::EXPAND) }</button>
        </header>
    }
}

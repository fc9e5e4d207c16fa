//! The buttons of the timeline: lanes or space-time diagram, the visible range, and the first difference from the
//! run before the last edit.

use crate::view::controls::{icon, icon_button};
use compare::Side;
use page_core::command::Command;
use page_core::comparison::before::Before;
use page_core::comparison::command::ComparisonCommand;
use page_core::comparison::divergence::word;
use page_core::stage::Stage;
use page_core::timeline::TimelineState;
use page_core::timeline::command::TimelineCommand;
use view::{icons, text};
use yew::prelude::*;

/// The factor by which a button zooms.
pub const STEP: f64 = 1.6;

/// The buttons. `diagram` says whether the space-time diagram is shown, and `stage` whether there are charts
/// otherwise; `here` is the active pane, if there are two.
pub fn tools(diagram: bool, stage: Stage, here: Option<Side>, run: &Callback<Command>) -> Html {
    let act = |act: TimelineCommand| run.reform(move |_: MouseEvent| Command::Timeline(act));
    let choice = |of_diagram: bool, name: &'static str, title: &'static str| {
        let on = diagram == of_diagram;
        html! {
            <button type="button" class={classes!("button", "choice", on.then_some("chosen"))}
                aria-pressed={on.to_string()} {title} onclick={act(TimelineCommand::Show(of_diagram))}>{ name }</button>
        }
    };
    let of = |side: Side| {
        let (on, name) = (here == Some(side), word(side));
        let turn = Command::On(side, Box::new(Command::CloseMenu));
        html! {
            <button type="button" key={name} class={classes!("button", "choice", on.then_some("chosen"))}
                aria-pressed={on.to_string()} title={format!("The diagram of the {name} run")}
                onclick={run.reform(move |_: MouseEvent| turn.clone())}>{ name }</button>
        }
    };
    let fit = if diagram { "Default zoom, at the cursor" } else { "The whole run" };
    html! {
        <div class="strip-tools" role="group" aria-label="View of the timeline">
            <span class="choices">
                if stage.is_design() {
                    { choice(false, "Metrics", "Charts of the design, or of the selected block or edge (D)") }
                } else {
                    { choice(false, "Lanes", "The state of each node (D)") }
                }
                { choice(true, "Space-time", "Every message as an arrow, with causes and effects (D)") }
            </span>
            if here.is_some() && diagram {
                <span class="choices" role="group" aria-label="Whose diagram">{ for Side::BOTH.map(of) }</span>
            }
            <span class="zooms">
                { icon_button(icons::MINUS, "Show more time", act(TimelineCommand::Zoom(STEP, None))) }
                { icon_button(icons::PLUS, "Show less time", act(TimelineCommand::Zoom(1.0 / STEP, None))) }
                { icon_button(icons::FIT, fit, act(TimelineCommand::Fit)) }
            </span>
        </div>
    }
}

/// The button that unfolds the timeline, which is named after what it will show, or folds it.
pub fn fold(state: &TimelineState, stage: Stage, run: &Callback<Command>) -> Html {
    let is_folded = state.is_folded;
    let (name, title) = match is_folded {
        true if state.race.is_some() => {
            ("Space-time", "Show the messages that race, and the buttons for time")
        }
        true if stage.is_design() => ("Charts", "Show more charts, and the buttons for time"),
        true => ("Lanes", "Show the states of all nodes, and the buttons for time"),
        false => ("Fold", "Fold the timeline into one line"),
    };
    let onclick = run.reform(move |_| Command::Timeline(TimelineCommand::Fold(!is_folded)));
    html! {
        <button type="button" id="fold-timeline" class="button plain unfolds upwards" aria-label={name} {title}
            aria-expanded={(!is_folded).to_string()} {onclick}>
            if is_folded { <span class="long">{ name }</span> }
            { icon(icons::MORE) }
        </button>
    }
}

/// From when on the run differs from the one before the last edit: a button that goes there, and one that removes
/// it. The timeline has a line there.
pub fn before(before: Option<&Before>, run: &Callback<Command>) -> Html {
    let Some(at) = before.and_then(|it| it.at) else { return html! {} };
    let go = run.reform(move |_: MouseEvent| Command::Seek(at));
    let drop = run.reform(|_: MouseEvent| Command::Comparison(ComparisonCommand::DropDivergence));
    let at = text::clock(at);
    html! {
        <span class="before" role="group" aria-label="Effect of the last change">
            <button type="button" class="button" aria-label={format!("changed from {at} on")}
                title="Before your last change, the run was the same up to here" onclick={go}>
                <svg viewBox="0 0 10 10" aria-hidden="true"><path d="M5 0l5 5l-5 5l-5 -5Z" /></svg>
                <span class="long">{ "changed from" }</span>{ " " }{ at }
            </button>
            { icon_button(icons::CLOSE, "Hide the effect of the last change", drop) }
        </span>
    }
}

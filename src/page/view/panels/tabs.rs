//! The four tabs of the side panel, and the row of views below them.

use crate::view::controls::{icon, on_key};
use crate::view::search;
use page_core::command::Command;
use page_core::panels::command::PanelCommand;
use page_core::panels::tab::{MainTab, Tab};
use page_core::panels::{SIDE, TOGGLE};
use view::icons;
use web_sys::Element;
use yew::prelude::*;

/// The tabs. `targets` has the view that each one opens.
pub fn tabs(targets: [Tab; 4], open: Tab, run: &Callback<Command>) -> Html {
    let tab = |target: Tab| {
        let main = target.main();
        let selected = main == open.main();
        let body = if main == MainTab::Break { search::ID } else { "tab-body" };
        html! {
            <button key={main.name()} type="button" role="tab" id={main.id()}
                onclick={run.reform(move |_| Command::Tab(target))} tabindex={if selected { "0" } else { "-1" }}
                aria-selected={selected.to_string()} aria-controls={body}>{ main.name() }</button>
        }
    };
    let commands = targets.map(PanelCommand::TurnMain).map(Command::Panels).to_vec();
    let put_away = run.reform(|_: MouseEvent| Command::Panels(PanelCommand::Toggle));
    html! {
        <div class="tab-row" key="tabs">
            <div class="tabs" role="tablist" aria-label="Panels" onkeydown={arrow_keys(commands, open.main() as usize, run)}>
                { for targets.map(tab) }
            </div>
            <button type="button" class="button plain" id={TOGGLE} aria-label="Hide the panels"
                title="Hide the panels (W)" aria-expanded="true" aria-controls={SIDE} onclick={put_away}>
                { icon(icons::ASIDE) }
            </button>
        </div>
    }
}

/// The views of the open tab, if it has several. They follow the ARIA pattern “radio group”.
pub fn views(views: &[Tab], open: Tab, run: &Callback<Command>) -> Html {
    let view = |&view: &Tab| {
        html! {
            <button key={view.name()} type="button" role="radio" id={view.id()}
                onclick={run.reform(move |_| Command::Tab(view))} tabindex={if view == open { "0" } else { "-1" }}
                aria-checked={(view == open).to_string()}>{ view.name() }</button>
        }
    };
    let commands = views.iter().copied().map(PanelCommand::Turn).map(Command::Panels).collect();
    let at = views.iter().position(|it| *it == open).unwrap_or(0);
    html! {
        if views.len() > 1 {
            <div class="views" key="views" role="radiogroup" aria-label={format!("Views of {}", open.main().name())}
                onkeydown={arrow_keys(commands, at, run)}>
                { for views.iter().map(view) }
            </div>
        }
    }
}

/// Arrow keys go to the next button of a row, Home and End to the first and the last.
pub fn arrow_keys(
    commands: Vec<Command>,
    at: usize,
    run: &Callback<Command>,
) -> Callback<KeyboardEvent> {
    on_key(run, move |event| {
        // If a button was clicked, arrow keys still step through the run.
        if event.target_dyn_into::<Element>()?.matches(":focus-visible") == Ok(false) {
            return None;
        }
        let count = commands.len().max(1);
        let next = match event.key().as_str() {
            "ArrowRight" => (at + 1) % count,
            "ArrowLeft" => (at + count - 1) % count,
            "Home" => 0,
            "End" => count - 1,
            // The browser handles Enter and Space.
            _ => return None,
        };
        commands.get(next).cloned()
    })
}

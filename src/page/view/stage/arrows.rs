//! The numbered list below the stage, and its numbers on the stage. The core finds which of those a pointer has pressed.

use crate::view::memo::memo_of;
use crate::view::stage::cluster::layers;
use page_core::command::Command;
use page_core::pane::Pane;
use page_core::shared::ByAddress;
use page_core::stage::command::StageCommand;
use std::rc::Rc;
use view::arrows::Mark;
use view::cluster::arrows::{label, line};
use view::explanation::Event;
use view::text::clock;
use yew::prelude::*;

/// The numbers and arrows of a pane. The list does the same for keys and screen readers.
pub fn arrows(pane: &Pane) -> Html {
    if pane.arrows.placed().is_empty() {
        return html! {};
    }
    let placed = ByAddress(Rc::clone(pane.arrows.placed()));
    let reached = pane.arrows.reached(pane.session.now());
    memo_of((placed.clone(), reached), move || {
        let class = |mark: &Mark| (mark.number > reached).then_some("upcoming");
        let shaft = |mark: &Mark| html! { <g class={class(mark)}>{ layers(&line(mark)) }</g> };
        let number = |mark: &Mark| html! { <g class={class(mark)} data-arrow={mark.number.to_string()}>{ layers(&label(mark)) }</g> };
        html! {
            <g class="message-arrows drawing" aria-hidden="true" pointer-events="none">
                { for placed.iter().map(shaft) }
                { for placed.iter().map(number) }
            </g>
        }
    })
}

/// The list of a pane.
pub fn list(pane: &Pane, run: &Callback<Command>) -> Html {
    let explanation = ByAddress(Rc::clone(pane.arrows.explanation()));
    let reached = pane.arrows.reached(pane.session.now());
    let run = run.clone();
    memo_of((explanation.clone(), reached, run.clone()), move || {
        let item = |(index, event @ Event { at, sentence, .. }): (usize, &Event)| {
            let onclick = run.reform(move |_| Command::Stage(StageCommand::VisitEvent(index)));
            html! {
                <li class={classes!(event.colour().name(), (index >= reached).then_some("upcoming"))}>
                    <button type="button" title={format!("Go to {}", clock(*at))} {onclick}>
                        <b>{ index + 1 }</b>{ " " }<span>{ sentence }</span>
                    </button>
                </li>
            }
        };
        html! {
            if !explanation.events.is_empty() {
                <ol aria-label="Sequence of events">{ for explanation.events.iter().enumerate().map(item) }</ol>
            }
        }
    })
}

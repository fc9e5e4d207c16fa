//! The traffic bar below the diagram of a design: the multiplier, the capacity on its slider, and a spike.

use crate::view::controls::{side_id, value_of};
use crate::view::memo::memo_of;
use crate::view::props::Page;
use compare::Side;
use page_core::command::Command;
use page_core::review::capacity::Ceiling;
use page_core::review::command::ReviewCommand;
use page_core::traffic::bar::TrafficBar;
use page_core::traffic::command::{TrafficChange, TrafficCommand};
use page_core::traffic::schedule::{SPIKE_FACTOR, SPIKE_LENGTH};
use page_core::workers::pool::Job;
use yew::prelude::*;

/// The controls of a pane's bar.
pub fn traffic(page: &Page, side: Side) -> Html {
    let Some(pane) = page.model.panes.on(side) else { return html! {} };
    let Some(bar) = TrafficBar::at(&pane.traffic, pane.session.now()) else {
        return html! { <p class="reading"><strong>{ "Traffic" }</strong>{ " No steady load to multiply" }</p> };
    };
    let run = page.run_on(side).clone();
    memo_of((bar.clone(), run.clone()), move || controls(&bar, side, &run.reform(Command::Review)))
}

fn controls(bar: &TrafficBar, side: Side, review: &Callback<ReviewCommand>) -> Html {
    let act = review.reform(ReviewCommand::Traffic);
    let stops = bar.stops.clone();
    let chosen = move |event: &Event| stops.get(value_of(event).parse::<usize>().ok()?).copied();
    let held = chosen.clone();
    let oninput = act.reform(move |event: InputEvent| TrafficCommand::Hold(held(&event)));
    let onchange = act.reform(move |event: Event| match chosen(&event) {
        Some(multiplier) => TrafficCommand::Change(TrafficChange::Multiply(multiplier)),
        None => TrafficCommand::Hold(None),
    });
    let spike = format!("{SPIKE_FACTOR} times the traffic for {}", view::text::span(SPIKE_LENGTH));
    let limit = side_id("traffic-limit", side == Side::B);

    html! {
        <>
            <p class="reading"><strong>{ "Traffic" }</strong>{ " " }{ &bar.reading }</p>
            <div class="slider">
                <svg id={limit.clone()} aria-hidden="true">
                    <rect width="100%" y="20" height="6" rx="3" />
                    { capacity(bar) }
                </svg>
                <input type="range" min="0" max={(bar.stops.len() - 1).to_string()} value={bar.stop.to_string()}
                    aria-label="Traffic" aria-valuetext={bar.reading.clone()} aria-describedby={limit}
                    {oninput} {onchange} onblur={act.reform(|_| TrafficCommand::Hold(None))} />
            </div>
            if bar.ceiling == Ceiling::Unknown {
                <button type="button" class="button plain measure"
                    onclick={review.reform(|_| ReviewCommand::Start(Job::Capacity))}>{ "Find capacity" }</button>
            }
            <button type="button" class="button spike" title={spike} aria-disabled={bar.is_spiking.then_some("true")}
                onclick={act.reform(|_| TrafficCommand::Change(TrafficChange::Spike))}>{ "Spike" }</button>
        </>
    }
}

/// The part of the track that holds, the part that does not, and the mark between them.
fn capacity(bar: &TrafficBar) -> Html {
    let remark = |text: &str| html! { <text x="100%" y="10" text-anchor="end">{ text }</text> };
    let (limit, mark) = match (&bar.ceiling, bar.mark) {
        (Ceiling::Measured(limit), Some(mark)) => (limit, mark),
        (Ceiling::Measured(_), None) => return remark("capacity unknown for this mix"),
        (Ceiling::Awaited, _) => return remark("measuring the capacity…"),
        (Ceiling::Failed, _) => return remark("capacity unknown"),
        (Ceiling::Unknown, _) => return html! {},
    };

    let x = format!("{}.{}%", mark / 10, mark % 10);
    let anchor = match mark {
        ..250 => "start",
        250..750 => "middle",
        _ => "end",
    };
    html! {
        <g class={if limit.is_certain { "certain" } else { "uncertain" }}>
            if limit.is_reached { <rect class="beyond" width="100%" y="20" height="6" rx="3" /> }
            <rect class="within" width={x.clone()} y="20" height="6" rx="3" />
            if mark < 1_000 { <line x1={x.clone()} x2={x.clone()} y1="13" y2="33" /> }
            <text {x} y="10" text-anchor={anchor}>{ &limit.label }</text>
        </g>
    }
}

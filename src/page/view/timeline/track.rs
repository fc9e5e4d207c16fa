//! The folded timeline: the steps of the run on one line. [`crate::dom::motion`] moves its cursor.

use crate::view::controls::{maybe, on_key, side_id};
use crate::view::memo::MemoView;
use crate::view::timeline::chart::{divergence, is_held, pointer_position, slider_name};
use kernel::prose;
use kernel::time::Time;
use page_core::command::Command;
use page_core::shared::{ByAddress, px};
use page_core::timeline::chart::TRACK;
use page_core::timeline::steps::requests::RequestMarks;
use page_core::timeline::steps::track::{RAIL, Track};
use page_core::timeline::steps::{StepKind, Steps};
use pattern::ledger::{Series, Slot};
use view::geometry::point;
use view::text::{self, decimal::decimal};
use web_sys::Element;
use yew::prelude::*;

#[derive(PartialEq)]
pub struct StepTrack {
    pub steps: ByAddress<Steps>,
    /// How many of them the cursor has reached.
    pub reached: usize,
    pub width: f64,
    pub requests: Series,
    pub divergence: Option<Time>,
    /// Whether this is the right pane.
    pub second: bool,
    pub run: Callback<Command>,
}

impl MemoView for StepTrack {
    fn view(&self) -> Html {
        let track = Track { steps: &self.steps, width: self.width };
        let line = |from, to| format!("M{}H{}", point(track.x(from), RAIL), px(track.x(to)));
        // The step of a fault can be at its caption, a little later.
        let step_of =
            |at| self.steps.list.iter().map(|step| step.at).find(|step| *step >= at).unwrap_or(at);
        let faults: String =
            self.steps.faults.iter().map(|(from, to)| line(step_of(*from), step_of(*to))).collect();
        let end = self.steps.list.last().map_or(0.0, |step| step.at.0 as f64 / 1e6);
        let mut stops = track.stops(self.reached);
        kernel::order::by_key(&mut stops, |index| *index as u64);
        let scrub = self.scrubbing();
        html! {
            <svg class="timeline step-track" id={side_id("timeline", self.second)} width="100%" height={px(TRACK)}
                role="slider" tabindex="0" aria-label={slider_name(self.second)} aria-valuemin="0" aria-valuenow="0"
                aria-valuemax={decimal(end, 3).to_string()} onkeydown={on_key(&self.run, key)}
                onpointerdown={&scrub} onpointermove={scrub}>
                <path class="whole" d={line(Time::ZERO, Time::NEVER)} />
                <path class="under-fault" d={faults} />
                { requests(RequestMarks::of(&self.requests, track)) }
                <g>{ for self.divergence.map(|at| divergence(track.x(at), RAIL - 1.0, RAIL + 9.0)) }</g>
                <g class="playhead" id={side_id("playhead", self.second)}><path d="M-1 4h2v34h-2Z" /></g>
                <g>{ for stops.iter().map(|index| self.stop(track, *index)) }</g>
            </svg>
        }
    }
}

impl StepTrack {
    fn stop(&self, track: Track, index: usize) -> Html {
        let step = &self.steps.list[index];
        let is_current = index + 1 == self.reached;
        let dot = match is_current || matches!(step.kind, StepKind::Fault | StepKind::Repair) {
            true => ["M13.5 8a5.5 5.5 0 1 1-11 0a5.5 5.5 0 1 1 11 0Z", ""],
            false => ["M10.5 8a2.5 2.5 0 1 1-5 0a2.5 2.5 0 1 1 5 0Z", ""],
        };
        let (class, [shape, sign]) = match step.kind {
            StepKind::Harm(severity) => (severity.class(), severity.sign()),
            StepKind::Note => ("is-note", ["M2 2H14V11H9L5 15V11H2Z", ""]),
            StepKind::Fault => ("is-fault", dot),
            StepKind::Failure => ("is-failure", dot),
            StepKind::Request | StepKind::Response => ("is-request", dot),
            _ => ("", dot),
        };
        html! {
            <g class={classes!("run-step", class, is_current.then_some("is-current"))} data-at={step.at.micros().to_string()}>
                <title>{ format!("{}: {}", text::clock(step.at), step.words) }</title>
                <g transform={format!("translate({})", point(track.x_of_step(index) - 8.0, RAIL - 8.0))}>
                    <path d={shape} /><path d={sign} />
                </g>
            </g>
        }
    }

    /// A press on a step goes there, and dragging moves the cursor along.
    fn scrubbing(&self) -> Callback<PointerEvent> {
        let (steps, width) = (self.steps.clone(), self.width);
        maybe(&self.run, move |event: PointerEvent| {
            let is_press = event.type_() == "pointerdown" && event.button() == 0;
            if !event.is_primary() || !(is_press || is_held(&event)) {
                return None;
            }
            let target: Element = event.target_dyn_into()?;
            let step =
                target.closest(".run-step").ok()?.and_then(|step| step.get_attribute("data-at"));
            let at = pointer_position(&event)?;

            let _ = target.closest("svg").ok()??.set_pointer_capture(event.pointer_id());
            let pressed = step.and_then(|micros| micros.parse().ok()).map(Time);
            Some(Command::Seek(pressed.unwrap_or(Track { steps: &steps, width }.time_at(at.x))))
        })
    }
}

fn requests(RequestMarks { served, degraded, failed, waiting, totals }: RequestMarks) -> Html {
    let [served_count, degraded_count, failed_count, waiting_count] =
        [totals.served - totals.degraded, totals.degraded, totals.failed, totals.waiting]
            .map(prose::number);
    html! {
        <g class="request-marks">
            if totals != Slot::default() {
                <title>{ format!("Requests: {served_count} served (dot), {degraded_count} got a fallback (triangle), {failed_count} failed (cross), {waiting_count} waiting (circle)") }</title>
                <path class="served" d={served} /><path class="degraded" d={degraded} />
                <path class="failed" d={failed} /><path class="waiting" d={waiting} />
            }
        </g>
    }
}

fn key(event: &KeyboardEvent) -> Option<Command> {
    Some(match event.key().as_str() {
        "ArrowRight" | "ArrowUp" | "PageUp" => Command::NextMoment,
        "ArrowLeft" | "ArrowDown" | "PageDown" => Command::PreviousMoment,
        "Home" => Command::Seek(Time::ZERO),
        "End" => Command::SeekEnd,
        _ => return None,
    })
}

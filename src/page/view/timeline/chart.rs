//! The timeline: a lane for each node or node group or the charts of a design, network faults, other branches, and the
//! cursor. It is rendered twice: faintly as a whole, and in full colour up to the cursor, where
//! [`crate::dom::motion`] moves the edge.

use crate::dom::browser;
use crate::view::controls::{on_key, side_id};
use crate::view::memo::MemoView;
use crate::view::picture::group;
use crate::view::timeline::metrics;
use kernel::time::{Duration, Time};
use page_core::command::Command;
use page_core::shared::{ByAddress, px};
use page_core::timeline::branches;
use page_core::timeline::chart::{OVERVIEW, SLIM, TimelineView};
use page_core::timeline::command::TimelineCommand;
use page_core::timeline::marks::SIZE;
use scenario::BranchId;
use std::cell::Cell;
use std::rc::Rc;
use view::geometry::{Point, point};
use view::stage::impairments::ImpairmentKind;
use view::text::decimal::decimal;
use view::timeline::LinkFault;
use web_sys::{Element, PointerEvent};
use yew::prelude::*;

/// The width of the word that names a network fault.
const WORD: f64 = 52.0;

const TIMELINE: &str = "svg.timeline";

#[derive(PartialEq)]
pub struct Lanes {
    pub chart: ByAddress<TimelineView>,
    /// Whether this is the right pane.
    pub second: bool,
    pub run: Callback<Command>,
}

impl MemoView for Lanes {
    fn view(&self) -> Html {
        let chart = &self.chart;
        let (width, height) = (chart.scale.right + 26.0, chart.height());
        let (onpointerdown, onpointermove) = scrubbing(self);
        let id = |name: &'static str| side_id(name, self.second);
        let curves = chart.metrics.as_ref().map(metrics::curves);
        let lanes = || match &curves {
            Some(curves) => curves.clone(),
            None => group("drawing bars", &chart.bars),
        };
        let floor = chart.floor + 3.0;
        let axis = floor + branches::height(chart.branches.len());
        html! {
            <svg class="timeline" id={id("timeline")} width="100%" height={px(height)}
                viewBox={format!("0 0 {}", point(width, height))} preserveAspectRatio="xMinYMin"
                role="slider" tabindex="0" aria-label={slider_name(self.second)} aria-valuemin="0"
                aria-valuenow="0" aria-valuemax={decimal(chart.scale.to.0 as f64 / 1e6, 3).to_string()}
                onkeydown={keys(self)} {onpointerdown} {onpointermove}
                onpointerleave={self.run.reform(|_: PointerEvent| Command::Timeline(TimelineCommand::Hint(None)))}>
                <defs><clipPath id={id("passed-clip")}><rect id={id("passed")} x={px(-width)} y="0" height={px(height)} width={px(width)} /></clipPath></defs>
                { brush(chart, floor, self.second) }
                <g>{ for chart.metrics.as_ref().map(metrics::ground) }</g>
                <g>{ for chart.lanes.iter().filter(|it| it.is_named).map(|it| html! {
                    <text key={it.name.to_string()} class="lane-name" x="4" y={px(it.top + it.height / 2.0 + 3.5)}>{ &it.name }</text>
                }) }</g>
                <g class="ahead">{ lanes() }</g>
                <g clip-path={format!("url(#{})", id("passed-clip"))}>{ lanes() }</g>
                <g>{ for chart.link_faults.iter().enumerate().map(|(at, it)| shade(chart, at, *it, floor)) }</g>
                <g>{ for chart.impairments.iter().enumerate().map(|(at, it)| impairment(chart, at, *it)) }</g>
                { crate::view::timeline::branches::branches(&chart.branches, &chart.scale, floor) }
                <g>{ for chart.ticks.iter().map(|tick| html! {
                    <text key={tick.label.clone()} class="tick" x={px(tick.x)} y={px(axis + 13.0)}>{ &tick.label }</text>
                }) }</g>
                <g>{ for chart.visible_divergence().map(|at| divergence(chart.scale.x(at), chart.top, floor)) }</g>
                <g class="hint" display="none"><path /><rect height="18" rx="4" /><text /></g>
                <g class="playhead" id={id("playhead")}>
                    <line x1="0" x2="0" y1={px(8.0)} y2={px(floor)} />
                    <path d={format!("M-6 {}h12l-6 8Z", px(0.0))} />
                </g>
            </svg>
        }
    }
}

pub fn slider_name(is_second: bool) -> &'static str {
    if is_second { "Moment of the run on the right" } else { "Moment of the run" }
}

/// The line at the first difference from the run in the other pane.
pub fn divergence(x: f64, top: f64, floor: f64) -> Html {
    html! {
        <g class="parting">
            <title>{ "First difference" }</title>
            <line x1={px(x)} x2={px(x)} y1={px(top - 6.0)} y2={px(floor)} />
            <path d={format!("M{}l4.5 4.5l-4.5 4.5l-4.5 -4.5Z", point(x, top - 12.5))} />
        </g>
    }
}

/// The frame around the visible range in the overview. With a space-time diagram,
/// [`crate::dom::slide`] moves it.
fn brush(chart: &TimelineView, floor: f64, second: bool) -> Html {
    let left = chart.scale.left;
    match (&chart.overview, chart.slim) {
        (Some(whole), _) => {
            let (from, to) = (whole.x(chart.scale.from), whole.x(chart.scale.to));
            let middle = chart.top - OVERVIEW / 2.0 - 2.0;
            html! {
                <g class="rail">
                    <path d={format!("M{}H{}", point(left, middle), px(whole.right))} />
                    <rect x={px(from)} y={px(middle - 3.0)} width={px((to - from).max(6.0))} height="6" rx="3" />
                </g>
            }
        }
        (None, true) => html! {
            <g class="rail">
                <path d={format!("M{}H{}", point(left, chart.top + SLIM / 2.0), px(chart.scale.right))} />
                <rect key="brush" id={side_id("brush", second)} class="brush" x={px(left)} y={px(chart.top - 2.0)} width="3" height={px(floor - chart.top + 2.0)} rx="2" />
            </g>
        },
        (None, false) => html! { <g /> },
    }
}

/// An impairment of a node. Each kind has its own line style and position.
fn impairment(
    chart: &TimelineView,
    at: usize,
    (lane, kind, from, to): (usize, ImpairmentKind, f64, f64),
) -> Html {
    let half = chart.pitch / 2.0;
    let middle = chart.lanes[lane].top + half;
    let (class, d) = match kind {
        ImpairmentKind::Slow => {
            ("slow", format!("M{}H{}", point(from, middle - half + 2.2), px(to)))
        }
        ImpairmentKind::Clock => {
            ("clock", format!("M{}H{}", point(from, middle + half - 2.2), px(to)))
        }
        ImpairmentKind::Clogged => {
            let (left, right) = (px(from), px(to.max(from + 2.0)));
            let (top, bottom) = (px(middle - half + 4.0), px(middle + half - 4.0));
            ("clogged", format!("M{left} {top}H{right}V{bottom}H{left}Z"))
        }
    };
    html! { <path key={at.to_string()} class={classes!("spell", class)} {d} /> }
}

fn shade(chart: &TimelineView, at: usize, shade: LinkFault, floor: f64) -> Html {
    let scale = &chart.scale;
    let (from, to) = (scale.x(shade.from), shade.to.map_or(scale.right, |to| scale.x(to)));
    let (left, right) = (from.max(scale.left), to.min(scale.right));
    if right < scale.left || left > scale.right {
        return html! { <g key={at.to_string()} /> };
    }
    let top = chart.top - 4.0;
    let word_at = right - SIZE / 2.0;
    let is_free = |x: f64| x < word_at - WORD - SIZE / 2.0 || x > right - 2.0;
    let has_word =
        right - left > WORD + SIZE && chart.marks.iter().all(|(mark, _)| is_free(mark.x));
    let edge = |x: f64| html! { <line class="split-edge" x1={px(x)} x2={px(x)} y1={px(top)} y2={px(floor)} /> };
    html! {
        <g key={at.to_string()}>
            <rect class="split" x={px(left)} y={px(top)} width={px((right - left).max(1.0))}
                height={px(floor - top)} />
            <g>
                if has_word {
                    <text class="split-word" x={px(word_at)} y={px(top - 3.0)}>{ if shade.partition { "partition" } else { "cut" } }</text>
                }
            </g>
            <g>{ for (from == left).then(|| edge(left)) }</g>
            <g>{ for (shade.to.is_some() && to == right).then(|| edge(right)) }</g>
        </g>
    }
}

/// A press moves the cursor there, and dragging moves it along.
fn scrubbing(props: &Lanes) -> (Callback<PointerEvent>, Callback<PointerEvent>) {
    // Whether the press began on the overview. It stays so until the pointer is released.
    let on_rail = Rc::new(Cell::new(false));
    let seek = {
        let (scale, run) = (props.chart.scale, props.run.clone());
        let overview = props
            .chart
            .overview
            .map(|whole| (whole, (props.chart.top - OVERVIEW, props.chart.top - 2.0)));
        let on_rail = Rc::clone(&on_rail);
        move |event: &PointerEvent| {
            let Some((svg, Point { x, y })) = browser::pointer_in(event, TIMELINE) else { return };
            let _ = svg.set_pointer_capture(event.pointer_id());
            match overview {
                Some((whole, (from, to))) if (from <= y && y < to) || on_rail.get() => {
                    on_rail.set(true);
                    run.emit(Command::Timeline(TimelineCommand::Centre(whole.at(x))));
                }
                Some(_) | None => run.emit(Command::Seek(scale.at(x))),
            }
        }
    };
    let (moved, run, hinted) = (seek.clone(), props.run.clone(), props.run.clone());
    (
        Callback::from(move |event: PointerEvent| {
            if !event.is_primary() || event.button() != 0 {
                return;
            }
            on_rail.set(false);
            // It would stay where the drag began.
            run.emit(Command::Timeline(TimelineCommand::Hint(None)));
            match branch_under(&event) {
                Some(branch) => run.emit(Command::ShowBranch(branch)),
                None => seek(&event),
            }
        }),
        Callback::from(move |event: PointerEvent| {
            if event.is_primary() && event.buttons() & 1 == 1 && is_held(&event) {
                moved(&event);
            } else if event.buttons() == 0 && event.pointer_type() == "mouse" {
                hinted.emit(Command::Timeline(TimelineCommand::Hint(pointer_position(&event))));
            }
        }),
    )
}

/// The position of an event in the timeline.
pub fn pointer_position(event: &PointerEvent) -> Option<Point> {
    browser::pointer_in(event, TIMELINE).map(|(_, at)| at)
}

/// Whether the press began on the timeline itself, not on a branch.
pub fn is_held(event: &PointerEvent) -> bool {
    let target = event.target_dyn_into::<Element>();
    target.is_some_and(|it| it.has_pointer_capture(event.pointer_id()))
}

/// The branch that was pressed.
fn branch_under(event: &PointerEvent) -> Option<BranchId> {
    let target = event.target_dyn_into::<Element>()?;
    let ghost = target.closest("[data-course]").ok()??;
    let number: usize = ghost.get_attribute("data-course")?.parse().ok()?;
    Some(number.checked_sub(1).map_or(BranchId::Trunk, BranchId::Branch))
}

/// Keyboard navigation like in a slider.
fn keys(props: &Lanes) -> Callback<KeyboardEvent> {
    let leap = Duration(props.chart.scale.to.0 / 20);
    on_key(&props.run, move |event| {
        let command = match event.key().as_str() {
            "ArrowRight" | "ArrowUp" => Command::Step,
            "ArrowLeft" | "ArrowDown" => Command::StepBack,
            "PageUp" => Command::SeekBy(leap, true),
            "PageDown" => Command::SeekBy(leap, false),
            "Home" => Command::Seek(Time::ZERO),
            "End" => Command::SeekEnd,
            "+" | "=" => Command::Timeline(TimelineCommand::Zoom(0.625, None)),
            "-" => Command::Timeline(TimelineCommand::Zoom(1.6, None)),
            "0" => Command::Timeline(TimelineCommand::Fit),
            _ => return None,
        };
        Some(command)
    })
}

//! The pattern's charts. The part after the cursor is drawn faintly. If many runs are known, a band shows where
//! most of them are.

use crate::view::controls::maybe;
use crate::view::panels::many_runs;
use crate::view::picture::{group, use_width};
use kernel::time::Time;
use page_core::command::Command;
use page_core::shared::{ByAddress, Declared, px};
use pattern::declare::{Form, Info};
use view::charts::plot::{RunCharts, describe};
use view::geometry::point;
use web_sys::{Element, PointerEvent};
use yew::prelude::*;

/// The data of a chart.
#[derive(Properties, PartialEq)]
pub struct PlottedProps {
    pub info: Declared<Info>,
    pub index: usize,
    pub plots: ByAddress<RunCharts>,
    pub now: Time,
    pub run: Callback<Command>,
}

/// A chart that describes its values, at the cursor or at the pointer.
#[component]
pub fn Plotted(props: &PlottedProps) -> Html {
    let asked = use_state_eq(|| None::<Time>);
    let PlottedProps { info, index, plots, now, run } = props;
    let (width, ruler) = use_width();
    let drawing = use_memo((plots.clone(), *index, width), |_| plots.draw(info.0, *index, width));
    let (Some(chart), Some(plot)) = (info.0.charts.get(*index), &*drawing) else {
        return html! {};
    };
    let at = asked.unwrap_or(*now);
    let tracks = plots.gathered.of(*index);
    let mut words = describe(info.0, chart, tracks, at);
    if let Some(bands) = plots.bands_of(*index) {
        words += &format!("; most runs: {}", bands.describe(chart, at));
    }
    let bands = group("bands", &plot.bands);
    // Filled shapes would cover them.
    let (behind, before) = match chart.form {
        Form::Lines => (bands, html! {}),
        Form::Bars | Form::Lanes => (html! {}, bands),
    };
    let scale = plot.scale;
    let ask = move |event: &PointerEvent| over(event).map(|x| scale.at(x * width));
    let onpointermove = {
        let asked = asked.clone();
        Callback::from(move |event: PointerEvent| asked.set(ask(&event)))
    };
    let onpointerdown = maybe(run, move |event: PointerEvent| ask(&event).map(Command::Seek));
    let forget = {
        let asked = asked.clone();
        Callback::from(move |()| asked.set(None))
    };
    let onpointerleave = forget.reform(|_: PointerEvent| ());
    let onblur = forget.reform(|_: FocusEvent| ());
    let onkeydown = keys(asked.clone(), at, chart.bucket.0.max(1), plot.scale.to, run.clone());
    let clip = format!("chart-{index}");
    let x = |at: Time| scale.x(at.min(scale.to));
    let line = |at: Time| {
        format!("M{}V{}", point(x(at), (plot.area.top - 4.0).max(0.0)), px(plot.area.bottom))
    };
    html! {
        <>
            { ruler }
            <svg class="drawing fitted chart" viewBox={format!("0 0 {}", point(width, plot.height))} height={px(plot.height)} role="slider"
                tabindex="0" aria-label={chart.title} aria-valuemin="0"
                aria-valuemax={plot.scale.to.micros().to_string()} aria-valuenow={at.micros().to_string()}
                aria-valuetext={words.clone()}
                {onpointermove} {onpointerdown} {onpointerleave} {onblur} {onkeydown}>
                <defs><clipPath id={clip.clone()}><rect width={px(x(*now))} height={px(plot.height)} /></clipPath></defs>
                { group("", &plot.ground) }
                { behind }
                { group("ahead", &plot.series) }
                <g clip-path={format!("url(#{clip})")}>{ group("", &plot.series) }</g>
                { before }
                <path class="now" d={line(*now)} />
                if asked.is_some() {
                    <path class="asked" d={line(at)} />
                }
            </svg>
            <p class="told">{ words }</p>
            <p class="help">{ chart.help }</p>
            { many_runs::rank(plots, info.0, *index, run) }
        </>
    }
}

/// The position of the pointer as a share of the chart's width.
fn over(event: &PointerEvent) -> Option<f64> {
    let target = event.target_dyn_into::<Element>()?;
    let bounds = target.closest(".chart").ok()??.get_bounding_client_rect();
    Some((f64::from(event.client_x()) - bounds.left()) / bounds.width().max(1.0))
}

/// Keyboard navigation like in a slider: arrow keys move by an interval, Enter moves the cursor
/// there.
fn keys(
    asked: UseStateHandle<Option<Time>>,
    at: Time,
    bucket: u64,
    end: Time,
    run: Callback<Command>,
) -> Callback<KeyboardEvent> {
    Callback::from(move |event: KeyboardEvent| {
        let interval = at.0 / bucket;
        let next = match event.key().as_str() {
            "ArrowRight" | "ArrowUp" => (interval + 1) * bucket,
            "ArrowLeft" | "ArrowDown" => interval.saturating_sub(1) * bucket,
            "PageUp" => (interval + 10) * bucket,
            "PageDown" => interval.saturating_sub(10) * bucket,
            "Home" => 0,
            "End" => end.0,
            "Enter" => {
                event.prevent_default();
                return run.emit(Command::Seek(at));
            }
            // Other keys belong to the page.
            _ => return,
        };
        event.prevent_default();
        asked.set(Some(Time(next.min(end.0))));
    })
}

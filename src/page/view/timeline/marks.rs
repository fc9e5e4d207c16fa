//! The markers above the timeline as buttons. A click goes to the time of a marker. Dragging, or
//! Shift with an arrow key, moves an action or a note in time.

use crate::view::controls::capture_pointer;
use crate::view::memo::MemoView;
use page_core::command::Command;
use page_core::shared::{ByAddress, px};
use page_core::timeline::chart::TimelineView;
use page_core::timeline::command::TimelineCommand;
use page_core::timeline::marks::{Dragged, MarkerText, SIZE};
use view::geometry::point;
use view::stage::verdict::Severity;
use view::text;
use view::timeline::markers::{MarkedKind, Marker};
use wasm_bindgen::JsCast;
use web_sys::{Element, PointerEvent, SvgElement};
use yew::prelude::*;

/// The number of pixels by which an arrow key moves a marker.
const STEP: f64 = 4.0;

#[derive(PartialEq)]
pub struct MarksView {
    pub chart: ByAddress<TimelineView>,
    /// The marker that is being dragged.
    pub dragged: Option<Dragged>,
    pub run: Callback<Command>,
}

impl MemoView for MarksView {
    fn view(&self) -> Html {
        let chart = &self.chart;
        let whole = chart.scale.right + 26.0;
        html! {
            <svg class="marks" role="toolbar" aria-label="Notes, faults and violations" width="100%" height={px(SIZE)}
                viewBox={format!("0 0 {}", point(whole, SIZE))} preserveAspectRatio="xMinYMin">
                { for chart.marks.iter().enumerate().map(|(at, (it, words))| self.mark(at, it, words)) }
            </svg>
        }
    }
}

impl MarksView {
    fn mark(&self, at: usize, mark: &Marker, said: &MarkerText) -> Html {
        let words = &said.words;
        let run = &self.run;
        let dragged = self.dragged.filter(|it| it.mark == at && it.moved);
        let x = mark.x + dragged.map_or(0.0, |it| it.by);
        let (class, shape) = match mark.most_important().what {
            MarkedKind::Note(_) => ("note", "M-5 -5H5V3H1L-2 6V3H-5Z"),
            MarkedKind::Action(_) if !said.has_fault => ("request", "M-3.5 -3.5H3.5L0 3.5Z"),
            MarkedKind::Action(_) => ("fault", "M4.5 0A4.5 4.5 0 1 1 -4.5 0A4.5 4.5 0 1 1 4.5 0Z"),
            MarkedKind::Verdict(Severity::Limitation | Severity::Beyond, _) => {
                ("limitation", "M4.5 0A4.5 4.5 0 1 1 -4.5 0A4.5 4.5 0 1 1 4.5 0Z")
            }
            MarkedKind::Verdict(severity, _) => (severity.class(), "M0 -7L7 0L0 7L-7 0Z"),
        };
        let point_to = |make: fn(usize, f64) -> TimelineCommand| {
            let run = run.clone();
            Callback::from(move |event: PointerEvent| {
                if event.is_primary() && event.button() <= 0 {
                    event.stop_propagation();
                    if event.type_() == "pointerdown" && event.button() == 0 {
                        capture_pointer(event.clone());
                    }
                    run.emit(Command::Timeline(make(at, f64::from(event.client_x()))));
                }
            })
        };
        let gone = run.reform(|_: PointerEvent| Command::Timeline(TimelineCommand::PutBack));
        let time_label = dragged.map(|_| text::clock(self.chart.scale.at(x)));
        let several = (mark.spots.len() > 1).then(|| mark.spots.len().to_string());
        html! {
            <g key={at.to_string()} class={classes!("spot", class, dragged.map(|_| "dragged"))} role="button"
                tabindex={if at == 0 { "0" } else { "-1" }} data-at={mark.most_important().at.micros().to_string()}
                transform={format!("translate({})", point(x, SIZE / 2.0))} onkeydown={keys(at, mark.x, run)}
                onpointerdown={point_to(TimelineCommand::Grab)} onpointermove={point_to(TimelineCommand::Pull)} onpointerup={point_to(TimelineCommand::Put)} onpointercancel={gone}>
                <title>{ words.to_string() }</title>
                <rect class="room" x="-12" y="-12" width="24" height="24" rx="6" />
                <path d={shape} />
                <g>{ for several.map(|count| html! { <text x="9" y="-3">{ count }</text> }) }</g>
                <g>{ for time_label.map(|time_label| html! { <text class="told" y="24">{ time_label }</text> }) }</g>
            </g>
        }
    }
}

/// Enter goes to the time, arrow keys go to other markers, Shift with an arrow key moves the
/// marker.
fn keys(at: usize, x: f64, run: &Callback<Command>) -> Callback<KeyboardEvent> {
    let run = run.clone();
    Callback::from(move |event: KeyboardEvent| {
        let act = match (event.key().as_str(), event.shift_key()) {
            ("Enter" | " ", false) => TimelineCommand::Visit(at),
            ("ArrowRight", true) => TimelineCommand::Shift(at, x + STEP),
            ("ArrowLeft", true) => TimelineCommand::Shift(at, x - STEP),
            (key @ ("ArrowRight" | "ArrowLeft"), false) => {
                event.prevent_default();
                return focus_beside(&event, key == "ArrowRight");
            }
            // Other keys belong to the page.
            _ => return,
        };
        event.prevent_default();
        run.emit(Command::Timeline(act));
    })
}

fn focus_beside(event: &KeyboardEvent, forward: bool) {
    let target = event.target_dyn_into::<Element>();
    let Some(mark) = target.and_then(|it| it.closest(".spot").ok().flatten()) else { return };
    let next = if forward { mark.next_element_sibling() } else { mark.previous_element_sibling() };
    if let Some(next) = next.and_then(|it| it.dyn_into::<SvgElement>().ok()) {
        let _ = next.focus();
    }
}

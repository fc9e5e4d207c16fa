//! Converts browser events on the space-time diagram to commands.

use crate::dom::browser;
use crate::view::controls::on_key;
use crate::view::timeline::tools::STEP;
use kernel::time::Time;
use page_core::command::Command;
use page_core::timeline::SPACETIME;
use page_core::timeline::command::TimelineCommand;
use view::geometry::{Point, clamp};
use view::spacetime::Direction;
use web_sys::{Element, PointerEvent, WheelEvent};
use yew::prelude::*;

/// The share of the visible range by which a key scrolls.
const PAGE: f64 = 0.5;

/// The wheel has to turn by so many pixels to scroll by the visible range.
const WHEEL: f64 = 900.0;

/// The wheel has to turn by so many pixels to zoom by a factor of two.
const DOUBLE: f64 = 240.0;

/// The listeners of the diagram.
pub struct Pointers {
    pub down: Callback<PointerEvent>,
    pub moved: Callback<PointerEvent>,
    pub up: Callback<PointerEvent>,
    pub left: Callback<PointerEvent>,
    pub wheel: Callback<WheelEvent>,
}

pub fn pointers(run: &Callback<Command>) -> Pointers {
    let act = |make: fn(i32, Point) -> TimelineCommand| {
        let run = run.clone();
        Callback::from(move |event: PointerEvent| {
            if let Some((svg, at)) = pointer_position(&event) {
                if event.type_() == "pointerdown" {
                    if event.button() != 0 {
                        return;
                    }
                    let _ = svg.set_pointer_capture(event.pointer_id());
                }
                run.emit(Command::Timeline(make(event.pointer_id(), at)));
            }
        })
    };
    let gone = run.reform(|event: PointerEvent| {
        Command::Timeline(TimelineCommand::Leave(event.pointer_id()))
    });
    Pointers {
        down: act(TimelineCommand::Press),
        moved: act(TimelineCommand::Move),
        up: act(TimelineCommand::Release),
        left: gone,
        wheel: wheel(run),
    }
}

/// The wheel scrolls, and zooms with Ctrl.
fn wheel(run: &Callback<Command>) -> Callback<WheelEvent> {
    run.reform(|event: WheelEvent| {
        event.prevent_default();
        let by = if event.delta_x() == 0.0 { event.delta_y() } else { event.delta_x() };
        let act = match event.ctrl_key() || event.meta_key() {
            true => {
                let times = clamp(event.delta_y() / DOUBLE, -2.0, 2.0).exp2();
                TimelineCommand::Zoom(times, pointer_position(&event).map(|(_, at)| at.x))
            }
            false => TimelineCommand::Pan(by / WHEEL),
        };
        Command::Timeline(act)
    })
}

/// The diagram of an event, and the position in it.
fn pointer_position(event: &web_sys::MouseEvent) -> Option<(Element, Point)> {
    browser::pointer_in(event, &format!("#{SPACETIME}"))
}

/// Keyboard navigation in the diagram.
pub fn keys(run: &Callback<Command>) -> Callback<KeyboardEvent> {
    on_key(run, |event| {
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return None;
        }
        let command = match event.key().as_str() {
            "ArrowLeft" => Command::Timeline(TimelineCommand::Walk(Direction::Before)),
            "ArrowRight" => Command::Timeline(TimelineCommand::Walk(Direction::After)),
            "ArrowUp" => Command::Timeline(TimelineCommand::Walk(Direction::Above)),
            "ArrowDown" => Command::Timeline(TimelineCommand::Walk(Direction::Below)),
            "Enter" => Command::Timeline(TimelineCommand::Take),
            "PageUp" => Command::Timeline(TimelineCommand::Pan(PAGE)),
            "PageDown" => Command::Timeline(TimelineCommand::Pan(-PAGE)),
            "+" | "=" => Command::Timeline(TimelineCommand::Zoom(1.0 / STEP, None)),
            "-" => Command::Timeline(TimelineCommand::Zoom(STEP, None)),
            "0" => Command::Timeline(TimelineCommand::Fit),
            "Home" => Command::Seek(Time::ZERO),
            "End" => Command::SeekEnd,
            _ => return None,
        };
        Some(command)
    })
}

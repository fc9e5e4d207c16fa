//! The stage by keyboard: arrow keys move the focus, other keys act on the focused element.
//!
//! Elsewhere, arrow keys step through the run. They move the focus only if the focus came to the
//! stage by keyboard.

use crate::dom::browser;
use crate::dom::focus::give_focus;
use crate::dom::pointer::under;
use crate::view::controls::on_key;
use page_core::command::Command;
use page_core::design::command::CanvasCommand;
use page_core::stage::command::StageCommand;
use page_core::stage::pointer::Target;
use page_core::stage::target::selection;
use view::geometry::{Point, Rect, point};
use view::layout::DragTarget;
use web_sys::Element;
use yew::prelude::*;

/// Arrow keys move among the messages, or among all other elements that can have the focus. Numbered arrows are
/// reached by Tab, in their order.
const STOPS: [&str; 2] =
    ["[tabindex]:not(.flight, [data-arrow])", ".flight[tabindex]:not([display=none])"];

/// How far a key moves a card, in pixels.
const NUDGE: f64 = 32.0;

/// The stage itself.
const STAGE: &str = ".canvas > svg";

/// Handles keys on the stage. `back` converts a point of the window to a point of the stage.
pub fn pressed(
    canvas: &NodeRef,
    run: &Callback<Command>,
    back: impl Fn(Point) -> Point + 'static,
) -> Callback<KeyboardEvent> {
    let canvas = canvas.clone();
    on_key(run, move |event| {
        let element = event.target_dyn_into::<Element>()?;
        if event.default_prevented() || event.ctrl_key() || event.meta_key() || event.alt_key() {
            return None;
        }
        let target = under(&element);
        let cutting = matches!(element.closest(".cutting"), Ok(Some(_)));
        let arranging = matches!(element.closest(".movable"), Ok(Some(_)));
        match (event.key().as_str(), arrow(&event.key())) {
            (key @ ("Enter" | " "), _) => match target {
                Target::Node(id) if cutting && key == "Enter" => {
                    Some(Command::Stage(StageCommand::Cut(id, event.shift_key())))
                }
                Target::Fault => Some(Command::Heal),
                _ => {
                    // The texts and widgets of a node are not centred on it.
                    let body = element.query_selector(".body").ok().flatten();
                    let area = place_of(&canvas, body.as_ref().unwrap_or(&element));
                    let at = back(area.unwrap_or_default().centre());
                    selection(target).map(|selected| Command::Open(selected, at))
                }
            },
            ("Delete" | "Backspace", _) => {
                Some(Command::Canvas(CanvasCommand::Delete(Some(target))))
            }
            (_, Some(way)) if arranging || element.matches(":focus-visible").unwrap_or(false) => {
                let grip = match target {
                    Target::Node(id) => Some(DragTarget::Node(id)),
                    Target::NodeGroup(index) => Some(DragTarget::NodeGroup(index)),
                    Target::Handle(_)
                    | Target::Message(_)
                    | Target::Link(..)
                    | Target::Fault
                    | Target::Ground => None,
                };
                match (grip, event.shift_key()) {
                    (Some(DragTarget::Node(id)), false) if cutting => {
                        Some(Command::Stage(StageCommand::Aim(id, way)))
                    }
                    (Some(DragTarget::NodeGroup(card)), true) if arranging => {
                        Some(Command::Canvas(CanvasCommand::Move(card, way * NUDGE)))
                    }
                    (Some(grip), true) if way.y == 0.0 => {
                        Some(Command::Stage(StageCommand::MoveSideways(grip, way.x > 0.0)))
                    }
                    _ if is_stage(&element) => {
                        Some(Command::Stage(StageCommand::Push(-way.x as i8, -way.y as i8)))
                    }
                    (_, false) => {
                        walk(&element, way);
                        event.prevent_default();
                        None
                    }
                    (_, true) => None,
                }
            }
            _ => None,
        }
    })
}

/// Shows the content of the focused message, and scrolls to the focused element.
pub fn focused(canvas: &NodeRef, run: &Callback<Command>) -> Callback<FocusEvent> {
    let (canvas, run) = (canvas.clone(), run.clone());
    Callback::from(move |event: FocusEvent| {
        let element = event.target_dyn_into::<Element>();
        let Some(element) = element.filter(|it| it.matches(":focus-visible").unwrap_or(false))
        else {
            return;
        };
        let message = match under(&element) {
            Target::Message(id) => Some(id),
            _ => None,
        };
        run.emit(Command::Hover(message));
        if !is_stage(&element)
            && let Some(rect) = place_of(&canvas, &element)
        {
            run.emit(Command::Stage(StageCommand::Show(rect.grown(12.0))));
        }
    })
}

fn is_stage(element: &Element) -> bool {
    element.matches(STAGE).unwrap_or(false)
}

/// The rectangle of an element in the window.
fn place_of(canvas: &NodeRef, element: &Element) -> Option<Rect> {
    let corner = canvas.cast::<Element>()?.get_bounding_client_rect();
    Some(browser::area_of(element).moved(point(-corner.left(), -corner.top())))
}

/// The direction of an arrow.
fn arrow(key: &str) -> Option<Point> {
    match key {
        "ArrowLeft" => Some(point(-1.0, 0.0)),
        "ArrowRight" => Some(point(1.0, 0.0)),
        "ArrowUp" => Some(point(0.0, -1.0)),
        "ArrowDown" => Some(point(0.0, 1.0)),
        _ => None,
    }
}

/// Focuses the nearest element in a direction.
fn walk(from: &Element, way: Point) {
    let at = browser::area_of(from).centre();
    let Some(stage) = from.closest(STAGE).ok().flatten() else { return };
    let kind = STOPS[usize::from(matches!(under(from), Target::Message(_)))];
    let mut best: Option<(f64, Element)> = None;
    for stop in browser::all_within(&stage, kind) {
        let off = browser::area_of(&stop).centre() - at;
        let (ahead, aside) = (off.dot(way), off.cross(way).abs());
        // Distance to the side counts double, and elements behind are ignored.
        let far = ahead + 2.0 * aside;
        if ahead > 4.0 && aside < 3.0 * ahead && best.as_ref().is_none_or(|it| far < it.0) {
            best = Some((far, stop));
        }
    }
    if let Some((_, stop)) = best {
        give_focus(&stop);
    }
}

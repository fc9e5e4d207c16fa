//! Converts pointer events of the browser to positions and targets.
//!
//! It decides nothing about gestures: each `PointerInput` goes to `Model::point_at` as a `Command::Pointer`.

use crate::dom::browser::Listener;
use crate::dom::focus::give_focus;
use kernel::ids::{MessageId, NodeId};
use page_core::command::Command;
use page_core::stage::pointer::{PointerInput, Press, Target};
use view::geometry::{Point, point};
use wasm_bindgen::prelude::*;
use web_sys::{Element, PointerEvent};
use yew::prelude::*;

/// The listeners of the stage.
pub struct Listeners {
    pub down: Callback<PointerEvent>,
    pub moved: Callback<PointerEvent>,
    pub up: Callback<PointerEvent>,
    pub cancel: Callback<PointerEvent>,
    pub wheel: Callback<WheelEvent>,
    pub menu: Callback<MouseEvent>,
    pub aux_click: Callback<MouseEvent>,
}

impl Listeners {
    /// Listeners that convert events to points relative to the element at `canvas`.
    pub fn new(canvas: &NodeRef, to: &Callback<PointerInput>) -> Listeners {
        let read_event = |read: fn(&PointerEvent, Point) -> Option<PointerInput>| {
            let canvas = canvas.clone();
            listen(to, move |event: &PointerEvent| read(event, point_in(&canvas, event)))
        };
        let (over, under_menu) = (canvas.clone(), canvas.clone());
        Listeners {
            down: read_event(pressed),
            moved: read_event(|event, at| Some(PointerInput::Move(event.pointer_id(), at))),
            up: read_event(released),
            cancel: read_event(|event, _| Some(PointerInput::Cancel(event.pointer_id()))),
            wheel: listen(to, move |event: &WheelEvent| turned(event, point_in(&over, event))),
            menu: listen(to, move |event: &MouseEvent| {
                let target = target_of(event);
                // These have no menu, so the browser shows its own.
                if matches!(target, Target::Ground | Target::Fault) {
                    return None;
                }
                event.prevent_default();
                Some(PointerInput::Menu(target, point_in(&under_menu, event)))
            }),
            aux_click: Callback::from(|event: MouseEvent| prevent_paste(&event)),
        }
    }
}

fn pressed(event: &PointerEvent, at: Point) -> Option<PointerInput> {
    let element = event.target()?.dyn_into::<Element>().ok()?;
    // The secondary button opens the context menu instead.
    if event.button() > 1 {
        return None;
    }
    if event.button() == 1 {
        // Stops the browser from scrolling by pressing the middle button.
        event.prevent_default();
    }
    capture(&element, event);
    close_popover(&element);
    let (touch, mouse) = (event.pointer_type() == "touch", event.pointer_type() == "mouse");
    Some(PointerInput::Down(Press {
        id: event.pointer_id(),
        touch,
        mouse,
        button: event.button(),
        target: under(&element),
        at,
        shift: event.shift_key(),
    }))
}

fn released(event: &PointerEvent, at: Point) -> Option<PointerInput> {
    prevent_paste(event);
    // A dragged node gives up the focus, so that Space plays the run instead of opening its menu.
    let stage = event.target().and_then(|it| it.dyn_into::<Element>().ok());
    if let Some(stage) = stage.filter(|it| matches!(it.query_selector(".dragged"), Ok(Some(_)))) {
        give_focus(&stage);
    }
    Some(PointerInput::Up(event.pointer_id(), at))
}

/// On Linux, the middle button would paste the selected text, and the page would open it. Chromium does so
/// on release, and Firefox with the click.
fn prevent_paste(event: &MouseEvent) {
    if event.button() == 1 {
        event.prevent_default();
    }
}

/// The wheel scrolls the stage, and zooms with Ctrl or Cmd. Browsers report pinching on a touchpad
/// in the same way. If the page itself can be scrolled, that has priority.
fn turned(event: &WheelEvent, at: Point) -> Option<PointerInput> {
    let nearer = event.ctrl_key() || event.meta_key();
    if !nearer && scrolls() {
        return None;
    }
    event.prevent_default();
    // Browsers can report lines or pages instead of pixels.
    let unit = [1.0, 24.0, 400.0].get(event.delta_mode() as usize).copied().unwrap_or(1.0);
    let by = point(event.delta_x(), event.delta_y()) * unit;
    let by = if event.shift_key() && by.x == 0.0 { point(by.y, 0.0) } else { by };
    Some(PointerInput::Wheel { at, by, nearer })
}

/// Whether the page is higher than its window.
fn scrolls() -> bool {
    let root = crate::dom::browser::window().and_then(|it| it.document()?.document_element());
    root.is_some_and(|it| it.scroll_height() > it.client_height() + 1)
}

/// Stops the browser from scrolling the page with fingers that drag something, and with a second
/// finger. Style sheets cannot do this for shapes within an SVG.
pub fn keep_fingers(stage: &Element) -> Vec<Listener> {
    let keep = |event: web_sys::Event| {
        let touches = js_sys::Reflect::get(&event, &"touches".into());
        let count = touches.and_then(|it| js_sys::Reflect::get(&it, &"length".into()));
        let several = count.is_ok_and(|it| it.as_f64() > Some(1.0));
        let held =
            matches!(target_of(&event), Target::Node(_) | Target::NodeGroup(_) | Target::Handle(_));
        let element = event.target().and_then(|it| it.dyn_into::<Element>().ok());
        // Style sheets do this for the background, but slightly too late.
        let stage = element.and_then(|it| it.closest(".stage.near, .stage.cutting").ok().flatten());
        if (several || held || stage.is_some()) && event.cancelable() {
            event.prevent_default();
        }
    };
    vec![Listener::on(stage, "touchstart", keep), Listener::on(stage, "touchmove", keep)]
}

/// Reports the message or node under the pointer, or that there is none.
pub fn hovering(run: &Callback<Command>) -> Callback<PointerEvent> {
    let run = run.clone();
    Callback::from(move |event: PointerEvent| {
        // Only while no button is pressed.
        let (message, node) = match target_of(&event) {
            Target::Message(id) if event.buttons() == 0 => (Some(id), None),
            Target::Node(id) if event.buttons() == 0 && event.pointer_type() == "mouse" => {
                (None, Some(id))
            }
            _ => (None, None),
        };
        run.emit(Command::Hover(message));
        run.emit(Command::Mark(node.into_iter().collect()));
    })
}

fn listen<E: 'static>(
    to: &Callback<PointerInput>,
    read: impl Fn(&E) -> Option<PointerInput> + 'static,
) -> Callback<E> {
    let to = to.clone();
    Callback::from(move |event: E| {
        if let Some(raw) = read(&event) {
            to.emit(raw);
        }
    })
}

/// Closes an open menu of the toolbar. The browser does so only after a click, which [`keep_fingers`] prevents.
fn close_popover(pressed: &Element) {
    let open = pressed.owner_document().and_then(|it| it.query_selector(":popover-open").ok()?);
    if let Some(open) = open {
        let _ = open.unchecked_ref::<web_sys::HtmlElement>().hide_popover();
    }
}

/// The stage around an element keeps getting the events of the pointer when that leaves it.
fn capture(target: &Element, event: &PointerEvent) {
    if let Ok(Some(stage)) = target.closest("#stage, #stage-2") {
        let _ = stage.set_pointer_capture(event.pointer_id());
    }
}

fn point_in(canvas: &NodeRef, event: &MouseEvent) -> Point {
    let corner = canvas.cast::<Element>().map(|element| element.get_bounding_client_rect());
    let (left, top) = corner.map_or((0.0, 0.0), |rect| (rect.left(), rect.top()));
    point(f64::from(event.client_x()) - left, f64::from(event.client_y()) - top)
}

/// The target of an event.
fn target_of(event: &web_sys::Event) -> Target {
    let element = event.target().and_then(|it| it.dyn_into::<Element>().ok());
    element.map_or(Target::Ground, |it| under(&it))
}

/// The target that an element of the stage represents. The views mark their elements with the attributes below, which are
/// tried in order, each on the element and on all that enclose it.
pub fn under(element: &Element) -> Target {
    let closest = |selector: &str| element.closest(selector).ok().flatten();
    if let Some(it) = closest(".flight") {
        return message_of(it.unchecked_ref()).map_or(Target::Ground, Target::Message);
    }
    if let Some(it) = closest("[data-id]") {
        let id = it.get_attribute("data-id").and_then(|id| id.parse().ok());
        return id.map_or(Target::Ground, |id| Target::Node(NodeId(id)));
    }
    if let Some(it) = closest("[data-ends]") {
        let ends = it.get_attribute("data-ends").unwrap_or_default();
        return match numbers(&ends)[..] {
            [from, to] => Target::Link(NodeId(from as u16), NodeId(to as u16)),
            _ => Target::Ground,
        };
    }
    if let Some(it) = closest("[data-crowd]") {
        let index = it.get_attribute("data-crowd").and_then(|it| it.parse().ok());
        return index.map_or(Target::Ground, Target::NodeGroup);
    }
    if let Some(handle) = closest("[data-handle]") {
        let card = handle.get_attribute("data-handle").and_then(|index| index.parse().ok());
        return card.map_or(Target::Ground, Target::Handle);
    }
    if closest("[data-fault]").is_some() { Target::Fault } else { Target::Ground }
}

#[wasm_bindgen]
extern "C" {
    /// An element that represents a message. The id is stored in properties, because attributes
    /// would have to be converted to text for each message.
    #[wasm_bindgen(extends = Element)]
    pub type Carrier;

    #[wasm_bindgen(method, getter, structural)]
    fn ends(this: &Carrier) -> Option<u32>;

    #[wasm_bindgen(method, setter, structural)]
    fn set_ends(this: &Carrier, ends: u32);

    #[wasm_bindgen(method, getter, structural)]
    fn nth(this: &Carrier) -> u32;

    #[wasm_bindgen(method, setter, structural)]
    fn set_nth(this: &Carrier, nth: u32);

    #[wasm_bindgen(method, getter, structural)]
    fn copy(this: &Carrier) -> u8;

    #[wasm_bindgen(method, setter, structural)]
    fn set_copy(this: &Carrier, copy: u8);
}

/// Makes an element represent a message.
pub fn carry(element: &Carrier, id: MessageId) {
    element.set_ends(u32::from(id.from.0) << 16 | u32::from(id.to.0));
    element.set_nth(id.nth);
    element.set_copy(id.copy);
}

fn message_of(element: &Carrier) -> Option<MessageId> {
    let ends = element.ends()?;
    let (from, to) = (NodeId((ends >> 16) as u16), NodeId(ends as u16));
    Some(MessageId { from, to, nth: element.nth(), copy: element.copy() })
}

fn numbers(text: &str) -> Vec<u32> {
    text.split(' ').filter_map(|part| part.parse().ok()).collect()
}

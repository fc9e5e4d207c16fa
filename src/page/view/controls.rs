//! Small elements that several views use.

use crate::dom::browser;
use crate::dom::focus::{focused, give_focus};
use js_sys::{Function, Reflect};
use kernel::action::Order;
use page_core::command::Command;
use view::geometry::{Point, clamp};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, Event, HtmlElement, HtmlInputElement};
use yew::prelude::*;

/// An icon, from path data on a grid of 16 by 16.
pub fn icon(path: &'static str) -> Html {
    html! { <svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d={path} /></svg> }
}

/// A button with an icon only; the name is its tooltip and label.
pub fn icon_button(path: &'static str, name: &'static str, onclick: Callback<MouseEvent>) -> Html {
    icon_tool(path, name.into(), false, onclick)
}

/// An icon button that can be disabled.
pub fn icon_tool(
    path: &'static str,
    name: AttrValue,
    disabled: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <button type="button" class="button plain" aria-label={&name} title={&name} {disabled} {onclick}>
            { icon(path) }
        </button>
    }
}

/// A help text. It comes from a doc comment, so what is between backticks is code.
pub fn help_text(text: &str) -> Html {
    let part = |(index, part): (usize, &str)| match index % 2 {
        0 => html! { part },
        _ => html! { <code class="mono">{ part }</code> },
    };
    text.split('`').enumerate().map(part).collect()
}

/// The id of an element that exists in both panes.
pub fn side_id(name: &'static str, second: bool) -> AttrValue {
    if second { format!("{name}-2").into() } else { name.into() }
}

/// A listener that sends what `read` makes of an event, if anything.
pub fn maybe<E, T: 'static>(
    to: &Callback<T>,
    read: impl Fn(E) -> Option<T> + 'static,
) -> Callback<E> {
    let to = to.clone();
    Callback::from(move |event| read(event).into_iter().for_each(|command| to.emit(command)))
}

/// A listener that takes the keys for which `read` has a command. Other keys belong to the page.
pub fn on_key(
    run: &Callback<Command>,
    read: impl Fn(&KeyboardEvent) -> Option<Command> + 'static,
) -> Callback<KeyboardEvent> {
    maybe(run, move |event: KeyboardEvent| read(&event).inspect(|_| event.prevent_default()))
}

/// A listener that sends what `read` makes of a form, which the browser does not submit.
pub fn on_submit(
    run: &Callback<Command>,
    read: impl Fn(&SubmitEvent) -> Option<Command> + 'static,
) -> Callback<SubmitEvent> {
    maybe(run, move |event: SubmitEvent| {
        event.prevent_default();
        read(&event)
    })
}

/// Lets the pressed element keep the pointer when that leaves it.
pub fn capture_pointer(event: PointerEvent) {
    if let Some(target) = event.target_dyn_into::<Element>() {
        let _ = target.set_pointer_capture(event.pointer_id());
    }
}

/// The value of the field that sent an event.
pub fn value_of(event: &Event) -> String {
    event.target().and_then(|it| value(&it)).unwrap_or_default()
}

/// Replaces the text in a field.
pub fn set_text(field: &Element, text: &str) {
    // This cannot fail for an element.
    let _ = Reflect::set(field, &JsValue::from_str("value"), &JsValue::from_str(text));
}

/// The value of a field in the submitted form, without surrounding spaces.
pub fn field_of(event: &SubmitEvent, selector: &str) -> Option<String> {
    let field = find(event, selector)?;
    Some(value(&field)?.trim().into())
}

/// Whether a checkbox in the submitted form is checked.
pub fn ticked(event: &SubmitEvent, selector: &str) -> bool {
    let input = find(event, selector).and_then(|it| it.dyn_into::<HtmlInputElement>().ok());
    input.is_some_and(|it| it.checked())
}

fn find(event: &SubmitEvent, selector: &str) -> Option<Element> {
    event.target_dyn_into::<Element>()?.query_selector(selector).ok()?
}

/// The value of a field or a list.
pub fn value(field: &JsValue) -> Option<String> {
    Reflect::get(field, &"value".into()).ok()?.as_string()
}

/// The value to render into a field: the text that the user is typing, or else `value`. The page is
/// rendered while the run plays, and typed text only counts when the user leaves the field.
pub fn typed(id: &str, value: impl Into<AttrValue>) -> AttrValue {
    let typing =
        focused().filter(|it| it.id() == id).and_then(|it| crate::view::controls::value(&it));
    typing.map_or_else(|| value.into(), AttrValue::from)
}

/// Whether the checkbox that sent an event is checked.
pub fn checked_of(event: &Event) -> bool {
    let target = event.target();
    target.and_then(|it| it.dyn_into::<HtmlInputElement>().ok()).is_some_and(|it| it.checked())
}

/// An entry of a list that shows a part of the model. Once the user has chosen an entry, browsers ignore its attribute
/// `selected`, so the key replaces the entry whenever that changes.
pub fn option(value: &str, label: &str, selected: bool) -> Html {
    html! { <option key={format!("{value} {selected}")} value={value.to_string()} {selected}>{ label }</option> }
}

/// A list that chooses whether messages can overtake each other.
pub fn order(id: String, order: String, onchange: Callback<Event>) -> Html {
    html! {
        <select {id} class="field" {onchange}>
            { for [(Order::Any, "any"), (Order::Fifo, "as sent")].map(|(it, name)| option(&it.to_string(), name, it.to_string() == order)) }
        </select>
    }
}

/// Opens a list that does something when an entry is chosen. Otherwise a key would choose the next entry
/// while the list is closed.
pub fn open_list(event: KeyboardEvent) {
    let leaves = matches!(event.key().as_str(), "Tab" | "Escape" | "Shift");
    let (Some(list), false) = (event.target(), leaves || event.ctrl_key() || event.meta_key())
    else {
        return;
    };
    // Older browsers open it with Enter only.
    let open = Reflect::get(&list, &"showPicker".into()).ok();
    if let Some(open) = open.and_then(|it| it.dyn_into::<Function>().ok()) {
        event.prevent_default();
        let _ = open.call0(&list);
    }
}

#[derive(Properties, PartialEq)]
pub struct FloatingProps {
    /// The point next to which it opens, relative to its parent.
    pub at: Point,
    /// How far what it belongs to extends to the left and the right of that point.
    #[prop_or_default]
    pub reach: f64,
    /// Its name for screen readers.
    pub label: AttrValue,
    /// Called when the user closes it.
    pub onclose: Callback<()>,
    pub children: Html,
}

/// A box next to a point of the stage. It takes the focus, or gives it to the field that is marked
/// for that, and restores it when it closes.
#[component]
pub fn Floating(props: &FloatingProps) -> Html {
    let node = use_node_ref();
    {
        // Zooming moves the box, but must not change the focus.
        let node = node.clone();
        let reach = props.reach;
        use_effect_with(props.at, move |at| {
            if let Some(element) = node.cast::<HtmlElement>() {
                place_beside(&element, *at, reach);
            }
        });
    }
    {
        // Only when it opens: its label changes while the user renames a block in it.
        let node = node.clone();
        use_effect_with((), move |()| {
            let before = focused();
            if let Some(element) = node.cast::<Element>() {
                let field = element.query_selector("[autofocus]").ok().flatten();
                give_focus(&field.unwrap_or(element));
            }
            let closing = node.cast::<Element>();
            move || {
                // Unless the user has focused something else.
                let here = |it: &Element| {
                    closing.as_ref().is_some_and(|element| element.contains(Some(it)))
                };
                let left = focused().is_none_or(|it| here(&it));
                if let (Some(before), true) = (before, left) {
                    give_focus(&before);
                }
            }
        });
    }
    {
        let node = node.clone();
        use_effect(move || node.cast::<HtmlElement>().iter().for_each(keep_inside));
    }
    let onclick = props.onclose.reform(|_| ());
    html! {
        <div ref={node} class="box" role="dialog" aria-label={&props.label} tabindex="-1">
            <button type="button" class="button plain close" aria-label="Close" title="Close (Esc)" {onclick}>
                { icon(view::icons::CLOSE) }
            </button>
            { props.children.clone() }
        </div>
    }
}

/// The least distance of a box from the edge of the stage.
const MARGIN: f64 = 8.0;

/// Moves a box up if it has grown beyond the stage.
fn keep_inside(element: &HtmlElement) {
    let Some(parent) = element.offset_parent() else { return };
    let lowest = (parent.client_height() - element.offset_height() - MARGIN as i32).max(0);
    if element.offset_top() > lowest {
        let _ = element.style().set_property("top", &format!("{lowest}px"));
    }
}

/// Positions a box so that it is fully visible and does not cover its point.
fn place_beside(element: &HtmlElement, at: Point, reach: f64) {
    const BESIDE: f64 = 46.0;
    let Some(parent) = element.offset_parent() else { return };
    let room = (f64::from(parent.client_width()), f64::from(parent.client_height()));
    let size = (f64::from(element.offset_width()), f64::from(element.offset_height()));
    let gap = BESIDE.max(reach + 2.0 * MARGIN);
    let right = at.x + gap;
    let left = at.x - gap - size.0;
    let x = if right + size.0 + MARGIN <= room.0 { right } else { left };
    let x = clamp(x, MARGIN, room.0 - size.0 - MARGIN);
    // Without space on either side, it is below or above.
    let y = match x == right || x == left {
        true => at.y - size.1 / 3.0,
        false if at.y + BESIDE + size.1 + MARGIN <= room.1 => at.y + BESIDE,
        false => at.y - BESIDE - size.1,
    };
    let y = clamp(y, MARGIN, room.1 - size.1 - MARGIN);
    browser::set_pixels(element, "left", x);
    browser::set_pixels(element, "top", y);
}

//! Thin wrappers around browser functions: animation frames, global events, the
//! address bar. Browsers can refuse some of them. Failures are ignored if nothing depends on the
//! result, and otherwise returned.

use gloo_timers::callback::Timeout;
use js_sys::{Date, Reflect};
use page_core::keys::press::KeyPress;
use std::cell::Cell;
use std::rc::Rc;
use view::geometry::{Point, Rect, point};
use view::text::decimal::decimal;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{
    Document, Element, Event, EventTarget, HtmlDialogElement, HtmlElement, HtmlInputElement,
    KeyboardEvent, MouseEvent, ResizeObserver, Response, Window,
};
use yew::Callback;

/// Requests animation frames, and only while something moves.
pub struct Frames {
    window: Option<Window>,
    pending: Rc<Cell<bool>>,
    callback: Closure<dyn FnMut(f64)>,
}

impl Frames {
    /// Calls `to` with the timestamp of each frame, in milliseconds.
    pub fn new(to: impl Fn(f64) + 'static) -> Frames {
        let pending = Rc::new(Cell::new(false));
        let taken = Rc::clone(&pending);
        let callback = Closure::new(move |stamp: f64| {
            taken.set(false);
            to(stamp);
        });
        Frames { window: window(), pending, callback }
    }

    /// Requests the next frame, once.
    pub fn request(&self) {
        if !self.pending.get()
            && let Some(window) = &self.window
        {
            let function = self.callback.as_ref().unchecked_ref();
            self.pending.set(window.request_animation_frame(function).is_ok());
        }
    }
}

/// A registered listener. Dropping it unregisters it.
pub enum Listener {
    /// A listener for one kind of event. The flag says whether it runs in the capture phase, before
    /// those of other elements.
    Events(EventTarget, &'static str, bool, Closure<dyn FnMut(Event)>),
    /// An observer of an element's size, with the closure that it calls.
    Size(ResizeObserver, #[expect(dead_code, reason = "owned, not used")] Closure<dyn FnMut()>),
}

impl Listener {
    /// Listens to one kind of event.
    pub fn on(
        target: &EventTarget,
        kind: &'static str,
        to: impl FnMut(Event) + 'static,
    ) -> Listener {
        Listener::events(target, kind, false, Closure::new(to))
    }

    /// Listens to one kind of event in the capture phase, before the listeners of other elements.
    pub fn early(
        target: &EventTarget,
        kind: &'static str,
        to: impl FnMut(Event) + 'static,
    ) -> Listener {
        Listener::events(target, kind, true, Closure::new(to))
    }

    fn events(
        target: &EventTarget,
        kind: &'static str,
        early: bool,
        closure: Closure<dyn FnMut(Event)>,
    ) -> Listener {
        let function = closure.as_ref().unchecked_ref();
        let _ = target.add_event_listener_with_callback_and_bool(kind, function, early);
        Listener::Events(target.clone(), kind, early, closure)
    }

    /// Listens to changes of an element's size.
    pub fn size(element: &Element, to: impl FnMut() + 'static) -> Option<Listener> {
        let closure: Closure<dyn FnMut()> = Closure::new(to);
        let observer = ResizeObserver::new(closure.as_ref().unchecked_ref()).ok()?;
        observer.observe(element);
        Some(Listener::Size(observer, closure))
    }
}

impl Drop for Listener {
    fn drop(&mut self) {
        match self {
            Listener::Events(target, kind, early, closure) => {
                let function = closure.as_ref().unchecked_ref();
                let _ = target.remove_event_listener_with_callback_and_bool(kind, function, *early);
            }
            Listener::Size(observer, _) => observer.disconnect(),
        }
    }
}

/// Makes the stage visible. It is hidden while the page is busy, so that it does not jump.
pub fn show_stage() {
    if let Some(page) = element::<Element>("app") {
        let _ = page.remove_attribute("aria-busy");
    }
}

/// Replaces the text on the empty page, when there is no component yet that could show an error.
pub fn replace_notice(sentence: &str) {
    if let Some(element) = element::<HtmlElement>("boot-message") {
        element.set_text_content(Some(&format!("{sentence}.")));
        element.set_hidden(false);
    }
}

pub fn window() -> Option<Window> {
    web_sys::window()
}

pub fn document() -> Option<Document> {
    window()?.document()
}

/// The key that was pressed. `clicked` says whether the focus was set by a pointer.
pub fn press(event: &KeyboardEvent, clicked: bool) -> KeyPress {
    let target = event.target().and_then(|it| it.dyn_into::<Element>().ok());
    let matches = |selector: &str| {
        target.as_ref().is_some_and(|it| it.closest(selector).ok().flatten().is_some())
    };
    // Lists count as text fields, because typed letters choose an entry.
    let text = "input:not([type=checkbox], [type=range]), select, textarea, [contenteditable]";
    let pressed = "button, select, input, summary, a, dialog, [role=button]";
    KeyPress {
        key: event.key(),
        control: event.ctrl_key() || event.meta_key(),
        shift: event.shift_key(),
        alt: event.alt_key(),
        typing: matches(text),
        on_canvas: matches(".on-canvas :is(.scene, .palette)"),
        // A clicked button has the focus too, but Space still plays.
        presenting: is_presenting(),
        on_control: matches("input, [role=slider]") || (matches(pressed) && !clicked),
    }
}

/// Whether a presentation is running, which has its own keys.
fn is_presenting() -> bool {
    document().is_some_and(|it| it.query_selector(".app.presenting").is_ok_and(|it| it.is_some()))
}

/// Enters or leaves full screen. Browsers can refuse.
pub fn full_screen(on: bool) {
    let Some(document) = document() else { return };
    if on == is_full_screen() {
        return;
    }
    let (of, name): (JsValue, &str) = match on {
        true => (document.document_element().into(), "requestFullscreen"),
        false => (document.into(), "exitFullscreen"),
    };
    let method =
        Reflect::get(&of, &name.into()).ok().and_then(|it| it.dyn_into::<js_sys::Function>().ok());
    let promise = method.and_then(|method| method.call0(&of).ok());
    // If the browser refuses, the presentation still fills the window.
    let catch = promise.as_ref().and_then(|it| Reflect::get(it, &"catch".into()).ok());
    if let (Some(promise), Some(catch)) =
        (&promise, catch.and_then(|it| it.dyn_into::<js_sys::Function>().ok()))
    {
        let _ = catch.call1(promise, &Closure::once_into_js(|_: JsValue| {}));
    }
}

/// Whether the page fills the screen.
pub fn is_full_screen() -> bool {
    document().is_some_and(|it| it.fullscreen_element().is_some())
}

/// Opens or closes a modal dialog.
pub fn set_dialog(id: &str, open: bool) {
    let Some(dialog) = element::<HtmlDialogElement>(id) else { return };
    match (open, dialog.open()) {
        // Old browsers without modal dialogs show none.
        (true, false) => drop(dialog.show_modal()),
        (false, true) => dialog.close(),
        (true, true) | (false, false) => {}
    }
}

/// Focuses an element, and selects the text of a field.
pub fn select(id: &str) {
    let Some(target) = element::<Element>(id) else { return };
    let _ = target.dyn_ref::<HtmlElement>().map(HtmlElement::focus);
    let _ = target.dyn_ref::<web_sys::SvgElement>().map(web_sys::SvgElement::focus);
    if let Some(input) = target.dyn_ref::<HtmlInputElement>() {
        input.select();
    }
}

/// The element with this id.
pub fn element<T: JsCast>(id: &str) -> Option<T> {
    document()?.get_element_by_id(id)?.dyn_into().ok()
}

/// The elements within another one that match a selector, in the order of the document.
pub fn all_within(element: &Element, selector: &str) -> Vec<Element> {
    let Ok(all) = element.query_selector_all(selector) else { return Vec::new() };
    (0..all.length()).filter_map(|index| all.item(index)?.dyn_into().ok()).collect()
}

/// The rectangle of an element in the window.
pub fn area_of(element: &Element) -> Rect {
    let area = element.get_bounding_client_rect();
    Rect { left: area.left(), top: area.top(), right: area.right(), bottom: area.bottom() }
}

/// The nearest element around the target of an event that matches a selector, and the pointer's position in it.
pub fn pointer_in(event: &MouseEvent, selector: &str) -> Option<(Element, Point)> {
    let element = event.target()?.dyn_into::<Element>().ok()?.closest(selector).ok()??;
    let area = area_of(&element);
    let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
    Some((element, point(x - area.left, y - area.top)))
}

/// Sets a length in whole pixels. The content security policy forbids style attributes, but properties can be set by scripts.
pub fn set_pixels(element: &HtmlElement, property: &str, length: f64) {
    let _ = element.style().set_property(property, &format!("{}px", decimal(length, 0)));
}

/// Whether the user has asked the browser to save data. Not all browsers say so.
pub fn saves_data() -> bool {
    let property = |of: &JsValue, name: &str| Reflect::get(of, &name.into()).ok();
    let connection = window().and_then(|it| property(&it.navigator(), "connection"));
    let saves = connection.filter(JsValue::is_object).and_then(|it| property(&it, "saveData"));
    saves.is_some_and(|it| it.is_truthy())
}

/// The fragment in the address bar.
pub fn fragment() -> Option<String> {
    let fragment = window()?.location().hash().ok()?;
    (fragment.len() > 1).then_some(fragment)
}

/// The page's address without a fragment.
pub fn address() -> String {
    let href = window().and_then(|window| window.location().href().ok()).unwrap_or_default();
    href.split('#').next().unwrap_or_default().into()
}

/// Sets the title of the tab.
pub fn set_title(title: &str) {
    if let Some(document) = document() {
        document.set_title(title);
    }
}

/// Requests a file from the page's own host; `None` on failure.
pub async fn response(address: &str) -> Option<Response> {
    let response = JsFuture::from(window()?.fetch_with_str(address)).await.ok()?;
    response.dyn_into().ok().filter(Response::ok)
}

/// Loads a text file from the page's own host; `None` on failure.
pub fn fetch(address: &str, done: Callback<Option<String>>) {
    let address = address.to_string();
    spawn_local(async move {
        let text = async {
            JsFuture::from(response(&address).await?.text().ok()?).await.ok()?.as_string()
        };
        done.emit(text.await);
    });
}

/// Returns a function that says whether so many milliseconds have passed.
pub fn lasting(ms: f64) -> impl Fn() -> bool {
    let end = Date::now() + ms;
    move || Date::now() >= end
}

/// A random number with up to four digits in base 36.
pub fn random() -> u64 {
    // This is short enough to read a seed out.
    (js_sys::Math::random() * 1_679_616.0) as u64
}

/// The height of the window in pixels.
pub fn page_height() -> f64 {
    let height = window().and_then(|it| it.inner_height().ok());
    height.and_then(|it| it.as_f64()).unwrap_or(800.0)
}

/// Sets the text of a field.
pub fn set_field(id: &str, text: &str) {
    if let Some(field) = element::<HtmlInputElement>(id) {
        field.set_value(text);
    }
}

/// Opens an address in a new tab, and passes its window to `opened`, unless the browser refuses or `features` hide it.
///
/// Firefox runs other callbacks while it opens a tab, so this waits until the current update has ended.
pub fn open_tab(
    address: String,
    features: &'static str,
    opened: impl FnOnce(Option<Window>) + 'static,
) {
    let open = move || {
        window()?.open_with_url_and_target_and_features(&address, "_blank", features).ok()?
    };
    Timeout::new(0, move || opened(open())).forget();
}

/// Scrolls an element as little as possible, so that a box in it is visible. The page stays where it is.
pub fn reveal(scroller: &Element, wanted: &Element, margin: f64) {
    let wanted = wanted.get_bounding_client_rect();
    let visible = scroller.get_bounding_client_rect();
    let down = (wanted.bottom() + margin - visible.bottom()).max(0.0);
    let up = (visible.top() + margin - wanted.top()).max(0.0);
    if down != up {
        scroller.set_scroll_top(scroller.scroll_top() + (down - up) as i32);
    }
}

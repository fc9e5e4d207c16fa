//! Copies texts and pictures.
//!
//! WebKit only allows a write during the user's gesture, and a click's command may have to wait for a chunk. So a
//! click can [`reserve`] a write, whose text follows.

use std::cell::Cell;

use js_sys::{Array, Function, Object, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use yew::Callback;

use crate::dom::platform;

/// A write that waits for its text.
struct Reservation {
    supply: Function,
    outcome: JsFuture,
}

thread_local! {
    static RESERVED: Cell<Option<Reservation>> = const { Cell::new(None) };
}

/// Begins a write for the next [`copy_text`] to fall back on. If it is not used, the clipboard stays as it is.
pub fn reserve() {
    if !platform::is_webkit() {
        return;
    }
    let mut supply = None;
    let text = Promise::new(&mut |resolve: Function, _: Function| supply = Some(resolve));
    let begun = supply.zip(write_item("text/plain", &text));
    RESERVED.set(begun.map(|(supply, outcome)| Reservation { supply, outcome }));
}

/// Copies a text, and reports whether the browser allowed it.
pub fn copy_text(text: &str, done: Callback<bool>) {
    let text = JsValue::from(text);
    let written = call("writeText", &text);
    let reserved = RESERVED.take();
    spawn_local(async move {
        let complete = |Reservation { supply, outcome }| {
            supply.call1(&JsValue::NULL, &text).is_ok().then_some(outcome)
        };
        done.emit(succeeds(written).await || succeeds(reserved.and_then(complete)).await);
    });
}

/// Starts to copy a blob, or the promise of some content; `None` if the browser does not support it.
pub fn write_item(media_type: &str, content: &JsValue) -> Option<JsFuture> {
    let class = Reflect::get(&js_sys::global(), &"ClipboardItem".into()).ok()?;
    let class: Function = class.dyn_into().ok()?;
    let contents = Object::new();
    Reflect::set(&contents, &media_type.into(), content).ok()?;
    let item = Reflect::construct(&class, &Array::of1(&contents)).ok()?;
    call("write", &Array::of1(&item))
}

pub async fn succeeds(write: Option<JsFuture>) -> bool {
    let Some(outcome) = write else { return false };
    outcome.await.is_ok()
}

/// Calls a method of the clipboard, which is missing without a secure connection.
fn call(method: &str, argument: &JsValue) -> Option<JsFuture> {
    let clipboard = Reflect::get(&web_sys::window()?.navigator(), &"clipboard".into()).ok()?;
    let method: Function = Reflect::get(&clipboard, &method.into()).ok()?.dyn_into().ok()?;
    let outcome: Promise = method.call1(&clipboard, argument).ok()?.dyn_into().ok()?;
    Some(outcome.into())
}

//! The program of a web worker: it receives requests, carries them out, and sends answers.
//!
//! A worker is the same binary as the page, started by `static/worker.js`. It has no window. It
//! receives nothing while it works, so it can only be stopped by ending it.

use crate::dom::workers::tasks::{self, Tasks};
use crate::dom::workers::thread::text_of;
use page_core::workers::messages::{Reply, Response};
use std::cell::Cell;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{DedicatedWorkerGlobalScope, Event};

thread_local! {
    /// The chunk that does the work. It also encodes the messages, which keeps serde out of the main file.
    static TASKS: Cell<Option<&'static Tasks>> = const { Cell::new(None) };
}

/// Starts to receive requests.
pub async fn serve() {
    // The page does without a worker that sends anything but a reply.
    let Ok(tasks) = tasks::load().await else { return tasks::post(&JsValue::NULL) };
    TASKS.set(Some(tasks));

    let on_message = Closure::<dyn FnMut(Event)>::new(move |event: Event| {
        // Other programs may send messages that are not text.
        if let Some(message) = text_of(&event) {
            (tasks.serve)(&message);
        }
    });
    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    // The listener is needed as long as the worker runs.
    on_message.forget();

    (tasks.reply)(Reply::Response(Response::Ready));
}

/// Tells the page why this worker has panicked.
pub fn panicked(reason: &str) {
    match TASKS.get() {
        Some(tasks) => (tasks.reply)(Reply::Panicked(reason.into())),
        None => tasks::post(&JsValue::NULL),
    }
}

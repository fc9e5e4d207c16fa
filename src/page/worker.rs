//! The program of a web worker: it receives requests, carries them out, and sends answers.
//!
//! A worker is the same binary as the page, started by `static/worker.js`. It has no window. It
//! receives nothing while it works, so it can only be stopped by ending it.

use crate::dom::workers::tasks;
use crate::dom::workers::web_workers::{PANICKED, text_of};
use page_core::workers::messages::Response;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use wasm_bindgen_futures::spawn_local;
use web_sys::{DedicatedWorkerGlobalScope, Event};

/// Starts to receive requests.
pub fn serve() {
    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    let answering = scope.clone();
    let on_message = Closure::<dyn FnMut(Event)>::new(move |event: Event| {
        // Other programs may send messages that are not text.
        if let Some(message) = text_of(&event) {
            let answering = answering.clone();
            spawn_local(async move { response(&message, |it| say(&answering, it)).await });
        }
    });
    scope.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    // The listener is needed as long as the worker runs.
    on_message.forget();
    say(&scope, Response::READY);
}

/// Tells the page why this worker has panicked.
pub fn panicked(reason: &str) {
    say(&js_sys::global().unchecked_into(), &format!("{PANICKED}{reason}"));
}

/// Loads the code that a request needs, and carries it out.
async fn response(message: &str, say: impl Fn(&str)) {
    let tasks = match tasks::load().await {
        Ok(tasks) => tasks,
        Err(sentence) => return say(&Response::refuse(&sentence)),
    };
    match catalogue::load((tasks.missing)(message)).await {
        Ok(()) => (tasks.serve)(message, &say),
        Err(sentence) => say(&Response::refuse(&sentence)),
    }
}

fn say(scope: &DedicatedWorkerGlobalScope, response: &str) {
    // This cannot fail for texts.
    let _ = scope.post_message(&response.into());
}

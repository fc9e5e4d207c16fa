//! Carries out the requests to workers. This is a chunk of its own, so that workers link
//! no dialogs.

// The macro links chunks by functions that the compiler cannot check.
#![allow(unsafe_code)]

use crate::dom::browser::lasting;
use catalogue::{LoadError, chunk};
use page_core::workers::messages::{Reply, Request, Response, decode, encode};
use page_core::workers::task::Task;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::spawn_local;
use web_sys::DedicatedWorkerGlobalScope;

/// How long a worker works before it reports its progress, in milliseconds.
const PORTION_MS: f64 = 100.0;

/// The functions of this chunk.
pub struct Tasks {
    /// In a worker: sends a message to the page.
    pub reply: fn(Reply),
    /// In a worker: carries out the request in a message, and sends the responses.
    pub serve: fn(&str),
    /// Carries out a request in portions of so many milliseconds, one for each answer that is taken.
    pub answers: fn(Request, f64) -> Responses,
}

type Responses = Box<dyn Iterator<Item = Response>>;

/// Loads this chunk; the error is a sentence.
pub async fn load() -> Result<&'static Tasks, String> {
    search().await.map_err(|_| catalogue::not_loaded("The search"))
}

chunk! {
    fn search() -> Result<&'static Tasks, LoadError> {
        static TASKS: Tasks = Tasks { reply, serve, answers };
        Ok(&TASKS)
    }
}

/// In a worker: posts a value to the page.
pub fn post(value: &JsValue) {
    // This cannot fail for texts or null.
    let _ = js_sys::global().unchecked_into::<DedicatedWorkerGlobalScope>().post_message(value);
}

fn reply(reply: Reply) {
    post(&encode(&reply).into());
}

fn serve(message: &str) {
    // Other programs may send other messages.
    let Some(request) = decode::<Request>(message) else { return };
    spawn_local(async move {
        match catalogue::load(request.missing_patterns()).await {
            Ok(()) => answers(request, PORTION_MS).map(Reply::Response).for_each(reply),
            Err(sentence) => reply(Reply::Response(Response::Refused(sentence))),
        }
    });
}

fn answers(request: Request, portion_ms: f64) -> Responses {
    match Task::begin(request) {
        Ok(mut task) => Box::new(std::iter::from_fn(move || {
            (!task.is_done()).then(|| task.work(&lasting(portion_ms)))
        })),
        Err(sentence) => Box::new(std::iter::once(Response::Refused(sentence))),
    }
}

//! Carries out the requests to workers. This is a chunk of its own, so that workers link
//! no dialogs.

// The macro links chunks by functions that the compiler cannot check.
#![allow(unsafe_code)]

use crate::dom::browser::lasting;
use page_core::loading;
use page_core::workers::messages::{Request, Response};
use page_core::workers::task::Task;
use wasm_split_helpers::{SplitLoaderError, wasm_split};

/// How long a worker works before it reports its progress, in milliseconds.
const PORTION_MS: f64 = 100.0;

/// The functions of this chunk.
pub struct Tasks {
    /// The patterns that a message names and that are not loaded yet.
    pub missing: fn(&str) -> Vec<&'static catalogue::Card>,
    /// Carries out the request in a message to a worker, and sends messages with the answers.
    pub serve: fn(&str, Say<'_>),
    /// Carries out a request in portions of so many milliseconds, one for each answer that is taken.
    pub answers: fn(Request, f64) -> Responses,
}

type Say<'a> = &'a dyn Fn(&str);
type Responses = Box<dyn Iterator<Item = Response>>;

/// Loads this chunk; the error is a sentence.
pub async fn load() -> Result<&'static Tasks, String> {
    search().await.map_err(|_| catalogue::not_loaded("The search"))
}

#[wasm_split(search, fallible)]
fn search() -> Result<&'static Tasks, SplitLoaderError> {
    static TASKS: Tasks = Tasks { missing: loading::missing_in, serve, answers };
    Ok(&TASKS)
}

fn serve(message: &str, say: Say<'_>) {
    // Other programs may send other messages.
    let Some(request) = Request::read(message) else { return };
    answers(request, PORTION_MS).for_each(|response| say(&response.write()));
}

fn answers(request: Request, portion_ms: f64) -> Responses {
    match Task::begin(request) {
        Ok(mut task) => Box::new(std::iter::from_fn(move || {
            (!task.is_done()).then(|| task.work(&lasting(portion_ms)))
        })),
        Err(sentence) => Box::new(std::iter::once(Response::Refused(sentence))),
    }
}

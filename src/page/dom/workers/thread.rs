//! A web worker with the page's own program, and those that stand by for a job.

use crate::dom::browser::{self, Listener};
use js_sys::{Object, Reflect};
use page_core::workers::messages::{Reply, Request, Response, decode, encode};
use page_core::workers::pool::WorkerEvent;
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use web_sys::{Event, Worker};
use yew::Callback;

/// As many as the first cell of a table can use.
const SPARES_MAX: usize = search::whatif::SEEDS;

/// It stops when this is dropped, even during a request.
pub struct Thread {
    worker: Worker,
    listeners: Vec<Listener>,
}

/// Workers that are started before they are needed, since that takes as long as several runs. Each has a flag for being
/// ready. A used worker never becomes one, because its memory cannot shrink.
#[derive(Default)]
pub struct Spares(Vec<(Thread, Rc<Cell<bool>>)>);

#[wasm_bindgen]
extern "C" {
    /// The address of the page's own module.
    #[wasm_bindgen(thread_local_v2, js_namespace = ["import", "meta"], js_name = url)]
    static MODULE_URL: JsValue;

    /// The compiled chunks that the page has loaded, by file name.
    #[wasm_bindgen(thread_local_v2, js_namespace = ["import", "meta"], js_name = parts)]
    static PARTS: JsValue;
}

impl Thread {
    /// `None` if the browser refuses.
    pub fn start() -> Option<Thread> {
        let thread =
            Thread { worker: Worker::new("static/worker.js").ok()?, listeners: Vec::new() };
        let program = Object::new();
        let put = |key: &str, value: &JsValue| Reflect::set(&program, &key.into(), value);
        MODULE_URL.with(|url| put("js", url)).ok()?;
        put("module", &wasm_bindgen::module()).ok()?;
        PARTS.with(|parts| put("parts", parts)).ok()?;
        thread.worker.post_message(&program).ok()?;
        Some(thread)
    }

    /// From now on, reports its events under this number.
    pub fn report_as(&mut self, id: u32, report: &Callback<WorkerEvent>) {
        let (on_message, on_error) = (report.clone(), report.clone());
        self.listeners = vec![
            Listener::on(&self.worker, "message", move |event| {
                on_message.emit(match text_of(&event).and_then(|message| decode(&message)) {
                    Some(Reply::Response(response)) => WorkerEvent::Responded(id, response),
                    Some(Reply::Panicked(reason)) => WorkerEvent::Panicked(id, reason),
                    None => WorkerEvent::Failed(id),
                });
            }),
            Listener::on(&self.worker, "error", move |_| on_error.emit(WorkerEvent::Failed(id))),
        ];
    }

    pub fn ask(&self, request: &Request) {
        // This cannot fail for texts.
        let _ = self.worker.post_message(&encode(request).into());
    }
}

impl Drop for Thread {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}

impl Spares {
    pub fn fill(&mut self) {
        while self.0.len() < processors().min(SPARES_MAX)
            && let Some(mut thread) = Thread::start()
        {
            let is_ready = Rc::new(Cell::new(false));
            let flag = Rc::clone(&is_ready);
            let note =
                move |event| flag.set(matches!(event, WorkerEvent::Responded(_, Response::Ready)));
            thread.report_as(0, &note.into());
            self.0.push((thread, is_ready));
        }
    }

    /// One that is ready.
    pub fn take(&mut self) -> Option<Thread> {
        let index = self.0.iter().position(|(_, is_ready)| is_ready.get())?;
        Some(self.0.remove(index).0)
    }
}

pub fn processors() -> usize {
    browser::window().map_or(1.0, |it| it.navigator().hardware_concurrency()) as usize
}

/// The text in a message event.
pub fn text_of(event: &Event) -> Option<String> {
    Reflect::get(event, &"data".into()).ok()?.as_string()
}

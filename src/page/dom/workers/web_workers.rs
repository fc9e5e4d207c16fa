//! Starts the workers of a search. If there are no web workers, the page does the work in short
//! portions.
//!
//! The workers stop when this is dropped, even during a request. [`page_core::search`] decides
//! which worker gets which request, and which has stopped answering.

use crate::dom::browser;
use crate::dom::browser::Listener;
use crate::dom::workers::tasks;
use gloo_timers::callback::{Interval, Timeout};
use gloo_timers::future::TimeoutFuture;
use js_sys::{Object, Reflect};
use page_core::workers::messages::{Reply, Request, Response, decode, encode};
use page_core::workers::pool::{PAGE, WorkerEvent};
use std::rc::{Rc, Weak};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::spawn_local;
use web_sys::{Event, Worker};
use yew::Callback;

/// The maximum number of workers, whatever the number of processors.
const WORKERS_MAX: usize = 8;

/// How long the page works between two animation frames, in milliseconds.
const PORTION_MS: f64 = 12.0;

/// The interval at which the workers are checked.
const TICK_MS: u32 = 1_000;

/// The workers of a search.
pub struct WebWorkers {
    workers: Vec<(u32, WorkerHost)>,
    report: Callback<WorkerEvent>,
    _ticking: Interval,
}

/// Where a worker runs.
enum WorkerHost {
    /// In a web worker, with the listener for its answers.
    Worker(Worker, #[expect(dead_code, reason = "owned, not used")] [Listener; 2]),
    /// On the page itself. Dropping the `Rc` cancels the request.
    Page(Option<Rc<()>>),
}

impl WebWorkers {
    /// Starts one worker for each processor, but at most `most`.
    pub fn start(most: usize, report: Callback<WorkerEvent>) -> WebWorkers {
        let processors = browser::window().map_or(1.0, |it| it.navigator().hardware_concurrency());
        let count = (processors as usize).min(WORKERS_MAX).min(most).max(1);
        let tick = report.clone();
        let worker = |id| Some((id, worker(id, &report)?));
        let mut web_workers = WebWorkers {
            workers: (0..).take(count).filter_map(worker).collect(),
            _ticking: Interval::new(TICK_MS, move || tick.emit(WorkerEvent::Tick)),
            report,
        };
        web_workers.help_out();
        web_workers
    }

    /// The numbers of the workers.
    pub fn ids(&self) -> Vec<u32> {
        self.workers.iter().map(|it| it.0).collect()
    }

    /// Sends a request to a worker.
    pub fn ask(&mut self, id: u32, request: Request) {
        let report = self.report.clone();
        match self.workers.iter_mut().find(|it| it.0 == id) {
            Some((_, WorkerHost::Worker(worker, _))) => {
                // This cannot fail for texts.
                let _ = worker.post_message(&encode(&request).into());
            }
            Some((_, WorkerHost::Page(wanted))) => {
                let wanted = wanted.insert(Rc::new(()));
                spawn_local(work(request, Rc::downgrade(wanted), report));
            }
            // The worker has been stopped.
            None => {}
        }
    }

    /// Stops a worker.
    pub fn dismiss(&mut self, id: u32) {
        self.workers.retain(|it| it.0 != id);
        self.help_out();
    }

    /// If no worker is left, the page does the work.
    fn help_out(&mut self) {
        if self.workers.is_empty() {
            self.workers.push((PAGE, WorkerHost::Page(None)));
            let report = self.report.clone();
            Timeout::new(0, move || report.emit(WorkerEvent::Responded(PAGE, Response::Ready)))
                .forget();
        }
    }
}

impl Drop for WorkerHost {
    fn drop(&mut self) {
        if let WorkerHost::Worker(worker, _) = self {
            worker.terminate();
        }
    }
}

/// Carries out a request in portions whenever the browser has time, until it is done or cancelled.
async fn work(request: Request, wanted: Weak<()>, report: Callback<WorkerEvent>) {
    let say = |response| report.emit(WorkerEvent::Responded(PAGE, response));
    let mut answers = match tasks::load().await {
        Ok(tasks) => (tasks.answers)(request, PORTION_MS),
        Err(sentence) => return say(Response::Refused(sentence)),
    };
    loop {
        TimeoutFuture::new(0).await;
        let Some(response) = wanted.upgrade().and_then(|_| answers.next()) else { return };
        say(response);
    }
}

#[wasm_bindgen]
extern "C" {
    /// The address of the page's own module.
    #[wasm_bindgen(thread_local_v2, js_namespace = ["import", "meta"], js_name = url)]
    static MODULE_URL: JsValue;

    /// The compiled chunks that the page has loaded, by file name.
    #[wasm_bindgen(thread_local_v2, js_namespace = ["import", "meta"], js_name = parts)]
    static PARTS: JsValue;
}

/// Starts a web worker with the page's own program; `None` if the browser refuses.
fn worker(id: u32, report: &Callback<WorkerEvent>) -> Option<WorkerHost> {
    let worker = Worker::new("static/worker.js").ok()?;
    let (on_message, on_error) = (report.clone(), report.clone());
    let listeners = [
        Listener::on(&worker, "message", move |event| {
            on_message.emit(match text_of(&event).and_then(|message| decode(&message)) {
                Some(Reply::Response(response)) => WorkerEvent::Responded(id, response),
                Some(Reply::Panicked(reason)) => WorkerEvent::Panicked(id, reason),
                None => WorkerEvent::Failed(id),
            });
        }),
        Listener::on(&worker, "error", move |_| on_error.emit(WorkerEvent::Failed(id))),
    ];
    let host = WorkerHost::Worker(worker.clone(), listeners);
    let program = Object::new();
    let put = |key: &str, value: &JsValue| Reflect::set(&program, &key.into(), value);
    MODULE_URL.with(|url| put("js", url)).ok()?;
    put("module", &wasm_bindgen::module()).ok()?;
    PARTS.with(|parts| put("parts", parts)).ok()?;
    worker.post_message(&program).ok()?;
    Some(host)
}

/// The text in a message event.
pub fn text_of(event: &Event) -> Option<String> {
    Reflect::get(event, &"data".into()).ok()?.as_string()
}

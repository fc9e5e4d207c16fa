//! Starts the workers of a search. If there are no web workers, the page does the work in short
//! portions.
//!
//! The workers stop when this is dropped, even during a request. [`page_core::search`] decides
//! which worker gets which request, and which has stopped answering.

use crate::dom::workers::tasks;
use crate::dom::workers::thread::{Spares, Thread, processors};
use gloo_timers::callback::{Interval, Timeout};
use gloo_timers::future::TimeoutFuture;
use page_core::workers::messages::{Request, Response};
use page_core::workers::pool::{PAGE, WorkerEvent};
use std::rc::{Rc, Weak};
use wasm_bindgen_futures::spawn_local;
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
    /// Those that were ready before they got this job, which does not know that yet.
    pub unannounced: Vec<u32>,
    report: Callback<WorkerEvent>,
    _ticking: Interval,
}

/// Where a worker runs.
enum WorkerHost {
    Worker(Thread),
    /// On the page itself. Dropping the `Rc` cancels the request.
    Page(Option<Rc<()>>),
}

impl WebWorkers {
    /// Takes or starts one worker for each processor, but at most `most`.
    pub fn start(most: usize, spares: &mut Spares, report: Callback<WorkerEvent>) -> WebWorkers {
        let (mut workers, mut unannounced) = (Vec::new(), Vec::new());
        for id in (0..).take(processors().min(WORKERS_MAX).min(most).max(1)) {
            let spare = spares.take().inspect(|_| unannounced.push(id));
            let Some(mut thread) = spare.or_else(Thread::start) else { continue };
            thread.report_as(id, &report);
            workers.push((id, WorkerHost::Worker(thread)));
        }

        let tick = report.clone();
        let mut web_workers = WebWorkers {
            workers,
            unannounced,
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
            Some((_, WorkerHost::Worker(thread))) => thread.ask(&request),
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

//! The workers of one job of a review.
//!
//! Unlike those of a search, they are never replaced by the page itself, and may be silent for long: a run of a design
//! is not interrupted, and the user can stop it.

use std::fmt::Display;

use review::{Trial, Work};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::effect::Effect;
use crate::review::work::{read, request};
use crate::workers::messages::{Request, Response};
use crate::workers::pool::{Job, PAGE, WorkerEvent};

/// Why nothing can be computed in a browser that refuses workers.
const NO_WORKERS: &str = "This needs web workers, which the browser could not start.";

/// Where a job stands.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Status {
    /// It has nothing more to do.
    #[default]
    Done,
    /// Its workers are starting or working.
    Running,
    /// It has made way for other work, and continues by itself.
    Waiting,
    /// The user has stopped it.
    Stopped,
    /// It has failed, for this reason.
    Failed(String),
}

impl Status {
    /// Whether it has work left, and continues only if the user says so.
    pub fn is_halted(&self) -> bool {
        matches!(self, Status::Stopped | Status::Failed(_))
    }
}

/// The workers of a job.
#[derive(Default)]
pub struct Crew {
    /// Where the job stands.
    pub status: Status,
    idle: Vec<u32>,
    /// The others that have started, each with its trial.
    busy: Vec<(u32, SentTrial)>,
    /// The trials of workers that were ended. The next workers repeat them first.
    interrupted: Vec<SentTrial>,
}

struct SentTrial {
    id: usize,
    request: Request,
}

impl Crew {
    /// Starts at most this many workers, instead of those that the job had.
    pub fn start(&mut self, job: Job, most: usize, effects: &mut Vec<Effect>) {
        effects.push(Effect::StartWorkers(job, most));
        self.forget_workers(Status::Running);
    }

    /// Whether it has workers.
    pub fn is_running(&self) -> bool {
        self.status == Status::Running
    }

    /// Ends the workers, if there are any.
    pub fn end(&mut self, job: Job, status: Status, effects: &mut Vec<Effect>) {
        if self.is_running() {
            effects.push(Effect::DismissWorkers(job));
            self.forget_workers(status);
        }
    }

    fn forget_workers(&mut self, status: Status) {
        self.status = status;
        self.idle.clear();
        self.interrupted.extend(self.busy.drain(..).map(|(_, trial)| trial));
    }

    /// Handles an event, and sends trials to idle workers. Ends them when there is no more work.
    pub fn drive<W>(
        &mut self,
        job: Job,
        work: &mut W,
        event: WorkerEvent,
        effects: &mut Vec<Effect>,
    ) where
        W: Work<Order: Serialize, Outcome: DeserializeOwned, Error: Display>,
    {
        if !self.is_running() {
            return;
        }
        let mut accept =
            |id, outcome: &str| work.accept(id, read(outcome)?).map_err(|error| error.to_string());
        if let Err(sentence) = self.receive(event, &mut accept) {
            return self.end(job, Status::Failed(sentence), effects);
        }
        if work.is_done() {
            self.end(job, Status::Done, effects);
            return self.interrupted.clear();
        }

        while let Some(&worker) = self.idle.last() {
            let sent = |trial: Trial<_>| SentTrial { request: request(job, &trial), id: trial.id };
            let Some(trial) = self.interrupted.pop().or_else(|| work.next().map(sent)) else {
                break;
            };
            effects.push(Effect::AskWorker(job, worker, trial.request.clone()));
            self.idle.pop();
            self.busy.push((worker, trial));
        }
        // The work has paused.
        if self.busy.is_empty() && !self.idle.is_empty() {
            self.end(job, Status::Done, effects);
        }
    }

    fn receive(
        &mut self,
        event: WorkerEvent,
        accept: &mut dyn FnMut(usize, &str) -> Result<(), String>,
    ) -> Result<(), String> {
        match event {
            WorkerEvent::Started(ids) if ids.contains(&PAGE) => return Err(NO_WORKERS.into()),
            WorkerEvent::Failed(_) => return Err("A worker has crashed.".into()),
            WorkerEvent::Panicked(_, reason) => {
                return Err(format!("A worker hit a bug in Faultline ({reason})."));
            }
            WorkerEvent::Responded(_, Response::Refused(sentence)) => return Err(sentence),
            WorkerEvent::Responded(worker, Response::Ready) => self.idle.push(worker),
            WorkerEvent::Responded(worker, Response::Reviewed(outcome)) => {
                if let Some(index) = self.busy.iter().position(|(busy, _)| *busy == worker) {
                    // After an error the trial stays, so that the job can be started again.
                    accept(self.busy[index].1.id, &outcome)?;
                    self.busy.swap_remove(index);
                    self.idle.push(worker);
                }
            }
            _ => {}
        }
        Ok(())
    }
}

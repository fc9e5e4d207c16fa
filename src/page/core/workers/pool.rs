//! The workers of a job: which are idle, which have stopped answering, and which gets the next request. If no web workers
//! can be started, the page itself is the only worker.

use crate::effect::Effect;
pub use crate::workers::job::Job;
use crate::workers::messages::{Request, Response};

/// The number of the page itself as a worker.
pub const PAGE: u32 = u32::MAX;

/// A worker is given up after this many checks without an answer. Checks are counted instead of
/// time, because nobody can answer while the machine sleeps or the page is blocked, and then there
/// are no checks either.
const MAX_MISSED_CHECKS: u8 = 5;

/// Work that can be divided among workers.
pub trait JobState {
    /// The next request for an idle worker, if there is one.
    fn ask(&mut self, worker: u32) -> Option<Request>;
    /// Handles a response. True if the worker is idle again.
    fn receive(&mut self, worker: u32, response: Response) -> bool;
    /// A worker is gone. `how` completes a sentence that begins with “A worker”.
    fn lose(&mut self, worker: u32, how: &str);
    /// Whether its workers answer several times a second, so that one that stays silent can be given up.
    fn reports_progress(&self) -> bool {
        true
    }
}

/// An event of a worker pool.
#[derive(Clone, Debug, PartialEq)]
pub enum WorkerEvent {
    /// The workers with these numbers have been started.
    Started(Vec<u32>),
    /// A worker has answered.
    Responded(u32, Response),
    /// A worker has failed.
    Failed(u32),
    /// A worker has panicked, for this reason.
    Panicked(u32, String),
    /// A second has passed: time to look whether all workers still answer.
    Tick,
}

/// The workers of one job.
#[derive(Clone, Debug, Default)]
pub struct WorkerPool {
    list: Vec<Worker>,
}

#[derive(Clone, Debug)]
struct Worker {
    id: u32,
    state: WorkerState,
    /// The number of checks since its last answer.
    silent: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum WorkerState {
    Starting,
    Idle,
    Working,
}

impl WorkerPool {
    /// Handles an event of the workers, and sends new requests to idle ones.
    pub fn drive(&mut self, job: Job, work: &mut dyn JobState, event: WorkerEvent) -> Vec<Effect> {
        let mut lost = Vec::new();
        match event {
            WorkerEvent::Started(ids) => *self = WorkerPool::starting(ids),
            WorkerEvent::Responded(worker, response) => {
                let is_idle = work.receive(worker, response);
                self.answered(worker, is_idle);
            }
            WorkerEvent::Failed(worker) => lost.push((worker, "has crashed".into())),
            WorkerEvent::Panicked(worker, reason) => {
                lost.push((worker, format!("hit a bug in Faultline ({reason})")));
            }
            WorkerEvent::Tick if work.reports_progress() => {
                let how = format!("did not respond for {MAX_MISSED_CHECKS} seconds");
                lost.extend(self.look().into_iter().map(|worker| (worker, how.clone())));
            }
            WorkerEvent::Tick => {}
        }

        let mut effects = Vec::new();
        for (worker, how) in lost {
            self.dismiss(worker);
            work.lose(worker, &how);
            effects.push(Effect::StopWorker(job, worker));
        }
        for worker in self.idle() {
            if let Some(request) = work.ask(worker) {
                self.answered(worker, false);
                effects.push(Effect::AskWorker(job, worker, request));
            }
        }
        effects
    }

    /// Workers that are starting.
    pub fn starting(ids: impl IntoIterator<Item = u32>) -> WorkerPool {
        let worker = |id| Worker { id, state: WorkerState::Starting, silent: 0 };
        WorkerPool { list: ids.into_iter().map(worker).collect() }
    }

    /// The number of web workers; 0 if the page does the work.
    pub fn workers(&self) -> usize {
        self.list.iter().filter(|worker| worker.id != PAGE).count()
    }

    /// The idle workers.
    pub fn idle(&self) -> Vec<u32> {
        let idle = self.list.iter().filter(|worker| worker.state == WorkerState::Idle);
        idle.map(|worker| worker.id).collect()
    }

    /// Records that a worker was sent a request, or has answered. `idle` says whether it can be
    /// sent another one.
    fn answered(&mut self, id: u32, idle: bool) {
        let state = if idle { WorkerState::Idle } else { WorkerState::Working };
        let worker = self.list.iter_mut().find(|worker| worker.id == id);
        worker.into_iter().for_each(|worker| (worker.state, worker.silent) = (state, 0));
    }

    /// Counts a check, and returns the workers that have not answered for too long.
    fn look(&mut self) -> Vec<u32> {
        let busy = self.list.iter_mut().filter(|worker| worker.state != WorkerState::Idle);
        busy.filter_map(|worker| {
            worker.silent += 1;
            (worker.silent >= MAX_MISSED_CHECKS).then_some(worker.id)
        })
        .collect()
    }

    /// Removes a worker. If none is left, the page itself becomes one.
    fn dismiss(&mut self, id: u32) {
        self.list.retain(|worker| worker.id != id);
        if self.list.is_empty() {
            *self = WorkerPool::starting([PAGE]);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_worker_that_does_not_answer_is_replaced_by_the_page() {
        let mut pool = WorkerPool::starting([0, 1]);
        pool.answered(0, true);
        pool.answered(1, false);
        assert_eq!(pool.idle(), [0]);
        let looks = (0..MAX_MISSED_CHECKS).map(|_| pool.look()).collect::<Vec<_>>();
        assert_eq!(looks.concat(), [1]);
        pool.dismiss(1);
        pool.dismiss(0);
        assert_eq!((pool.workers(), pool.idle()), (0, Vec::new()));
        pool.answered(PAGE, true);
        assert_eq!(pool.idle(), [PAGE]);
    }
}

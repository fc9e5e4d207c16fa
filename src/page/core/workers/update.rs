//! Divides work among the workers of a job.

use crate::effect::Effect;
use crate::workers::pool::{Job, JobState, WorkerEvent, WorkerPool};

/// Handles an event of the workers, and sends new requests to idle ones.
pub fn drive(
    pool: &mut WorkerPool,
    job: Job,
    work: &mut dyn JobState,
    event: WorkerEvent,
) -> Vec<Effect> {
    let mut effects = Vec::new();
    let lost = match event {
        WorkerEvent::Responded(worker, response) => {
            let idle = work.receive(worker, response);
            pool.answered(worker, idle);
            Vec::new()
        }
        WorkerEvent::Failed(worker) | WorkerEvent::Panicked(worker, _) => vec![worker],
        WorkerEvent::Started(_) | WorkerEvent::Tick => pool.look(),
    };
    for worker in lost {
        pool.dismiss(worker);
        work.lose(worker);
        effects.push(Effect::StopWorker(job, worker));
    }
    for worker in pool.idle() {
        if let Some(request) = work.ask(worker) {
            pool.answered(worker, false);
            effects.push(Effect::AskWorker(job, worker, request));
        }
    }
    effects
}

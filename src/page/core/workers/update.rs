//! Divides work among the workers of a job.

use crate::effect::Effect;
use crate::workers::pool::{Job, Work, WorkerNews, WorkerPool};

/// Takes in news about the workers, and sends new requests to idle ones.
pub fn drive(
    pool: &mut WorkerPool,
    job: Job,
    work: &mut dyn Work,
    news: WorkerNews,
) -> Vec<Effect> {
    let mut effects = Vec::new();
    let lost = match news {
        WorkerNews::Answered(worker, answer) => {
            let idle = work.receive(worker, answer);
            pool.answered(worker, idle);
            Vec::new()
        }
        WorkerNews::Failed(worker) | WorkerNews::Panicked(worker, _) => vec![worker],
        WorkerNews::Started(_) | WorkerNews::Tick => pool.look(),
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

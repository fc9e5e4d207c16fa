//! The dependency: workers with a queue, which can be healthy, slow or failing. It knows nothing of circuits, so a call
//! that has timed out at the caller costs as much work as any other.

use super::*;

states! {
    /// The health of a dependency.
    pub enum Health {
        /// It takes its usual time.
        Healthy: Good at (15, 30);
        /// It takes very long: a lost index, a full disk, a lock.
        Slow: Trying at (85, 30);
        /// It fails every call immediately.
        Failing: Bad at (50, 80);
    }
    moves {
        Healthy -> Slow: "slow";
        Slow -> Healthy: "recover";
        Healthy -> Failing: "fail";
        Failing -> Healthy: "recover";
        Slow -> Failing: "fail";
        Failing -> Slow: "slow";
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Dependency {
    pub(crate) health: Health,
    /// The workers, and the calls that wait for one.
    pub(crate) pool: Pool<Job>,
    /// For the checks of the fallback queue: the order that a worker has finished last.
    pub(crate) finished: Unhashed<Option<Finished>>,
}

/// A call that has a worker, or waits for one.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Job {
    call: u32,
    caller: NodeId,
    id: RequestId,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Finished {
    pub first_call: u32,
    /// False if the worker has recognised the order as a duplicate.
    pub is_executed: bool,
}

impl Dependency {
    pub(super) fn boot(cx: &Context) -> Dependency {
        let pool = Pool::new(cx.params().workers, cx.params().backlog);
        Dependency { health: Health::Healthy, pool, finished: Unhashed(None) }
    }

    pub(crate) fn on_call(&mut self, caller: NodeId, call: u32, id: RequestId, cx: &mut Context) {
        let job = Job { call, caller, id };
        if self.health == Health::Failing {
            return job.fail(cx);
        }
        match self.pool.admit(job) {
            Admission::Free(worker, job) => self.start(worker, job, cx),
            Admission::Queued => {}
            Admission::Full(job) => job.fail(cx),
        }
    }

    fn start(&mut self, worker: u16, job: Job, cx: &mut Context) {
        let (shortest, longest) = cx.params().service;
        let usual = cx.rng().between(shortest, longest);
        let time = if self.health == Health::Slow { cx.params().slow_service } else { usual };
        self.pool.start(worker, job);
        cx.set_timer(Timer::Service(worker), time);
    }

    /// A worker's service time is over: it responds, and takes the next call.
    pub(super) fn finish(&mut self, worker: u16, cx: &mut Context) {
        self.finished.0 = None;
        if let Some(job) = self.pool.finish(worker) {
            self.execute(job, cx);
        }
        if let Some(job) = self.pool.dequeue() {
            self.start(worker, job, cx);
        }
    }

    /// A new order is executed or declined. A duplicate succeeds without being executed again.
    fn execute(&mut self, Job { call, caller, id }: Job, cx: &mut Context) {
        let params = cx.params();
        let is_new = !cx.disk.executed.contains(id.key);
        if is_new && params.declined > Ppm(0) && cx.rng().chance(params.declined) {
            return cx.send(caller, Message::Declined(call));
        }
        if params.fallback == Fallback::Queued {
            cx.disk.executed.insert(id.key);
            self.finished.0 = Some(Finished { first_call: id.first_call.0, is_executed: is_new });
        }
        cx.send(caller, Message::CallResponse(call, true));
    }

    /// Changes the health. Calls in progress fail, or start over at the new speed.
    pub(super) fn turn(&mut self, health: Health, cx: &mut Context) {
        self.health = health;
        for (worker, job) in collect(self.pool.busy().map(|(worker, job)| (worker, *job))) {
            if health == Health::Failing {
                self.pool.finish(worker);
                cx.cancel_timer(Timer::Service(worker));
                job.fail(cx);
            } else {
                self.start(worker, job, cx);
            }
        }
        while health == Health::Failing
            && let Some(job) = self.pool.dequeue()
        {
            job.fail(cx);
        }
    }
}

impl Job {
    fn fail(self, cx: &mut Context) {
        cx.send(self.caller, Message::CallResponse(self.call, false));
    }
}

/// A set of request ids, with one bit for each.
#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct IdSet(Vec<u64>);

impl IdSet {
    pub(crate) fn contains(&self, id: u32) -> bool {
        self.0.get(id as usize / 64).is_some_and(|word| word & (1 << (id % 64)) != 0)
    }

    pub(crate) fn insert(&mut self, id: u32) {
        let word = id as usize / 64;
        self.0.resize(self.0.len().max(word + 1), 0);
        self.0[word] |= 1 << (id % 64);
    }
}

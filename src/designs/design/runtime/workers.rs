//! A pool of workers, cores or connections, with the order of its queue and its meters.

use common::pool::{Admission, Pool};
use kernel::time::{Duration, Time};
use pattern::macros::states;
use pattern::view::NodeView;
use pattern::widget::PoolView;

use super::meter::Usage;
use super::slots::Handle;
use crate::model::{Capacity, Order};

/// Controlled delay: how long a request may wait while the queue is empty now and then, and while it is not. After
/// B. Maurer, *Fail at Scale* (ACM Queue 2015).
const CODEL: (Duration, Duration) = (Duration::millis(100), Duration::millis(5));

states! {
    /// How a node that is called is doing.
    pub enum ServerState {
        /// Few requests wait.
        Steady = "Healthy": Quiet at (12, 50);
        /// More requests wait than all workers can handle at once.
        Behind = "Saturated": Trying at (50, 14);
        /// No more requests can wait.
        Refusing = "Rejecting": Bad at (88, 50);
        /// Its process does not run, or is not ready.
        Stopped: Bad at (50, 86);
    }
    moves {
        Steady -> Behind: "queue grows"; Behind -> Steady: "queue is empty";
        Behind -> Refusing: "queue is full"; Refusing -> Behind: "queue has room";
        Steady -> Refusing: "no room"; Refusing -> Steady: "idle again";
        Steady -> Stopped: "stops"; Behind -> Stopped: "stops"; Refusing -> Stopped: "stops";
        Stopped -> Steady: "ready";
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Workers {
    /// `None` for any number of workers.
    pool: Option<Pool<Job>>,
    size: u16,
    busy: u32,
    order: Order,
    /// When the queue was empty for the last time.
    drained: Time,
    state: ServerState,
    /// The jobs that were taken out of the queue, and have to be rejected.
    pub shed: Vec<Handle>,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Job {
    handle: Handle,
    since: Time,
    is_sheddable: bool,
}

/// What becomes of a job.
pub enum Offer {
    /// This worker has it.
    Started(u16),
    Queued,
    Full,
}

impl Workers {
    pub fn new(
        Capacity { workers, queue, order }: Capacity,
        usage: &mut Usage,
        now: Time,
    ) -> Workers {
        usage.available.set(workers.into(), now);
        let pool = (workers > 0).then(|| Pool::new(workers, queue));
        let state = ServerState::Steady;
        Workers { pool, size: workers, busy: 0, order, drained: now, state, shed: Vec::new() }
    }

    /// Finds a worker or a place in the queue for a job. With priorities, it takes the place of a sheddable one.
    pub fn offer(
        &mut self,
        handle: Handle,
        is_sheddable: bool,
        usage: &mut Usage,
        now: Time,
    ) -> Offer {
        let job = Job { handle, since: now, is_sheddable };
        let offer = match &mut self.pool {
            None => Offer::Started(0),
            Some(pool) => match pool.admit(job) {
                Admission::Free(worker, job) => {
                    pool.start(worker, job);
                    Offer::Started(worker)
                }
                Admission::Queued => Offer::Queued,
                Admission::Full(job) => {
                    self.state = ServerState::Refusing;
                    let may_shed = self.order == Order::Priority && !is_sheddable;
                    let last =
                        may_shed.then(|| pool.waiting().iter().rposition(|it| it.is_sheddable));
                    let shed = last.flatten().and_then(|index| pool.take(index));
                    self.shed.extend(shed.map(|it| it.handle));
                    if matches!(pool.admit(job), Admission::Queued) {
                        Offer::Queued
                    } else {
                        Offer::Full
                    }
                }
            },
        };
        self.busy += u32::from(matches!(offer, Offer::Started(_)));
        usage.waited += u64::from(matches!(offer, Offer::Queued));
        self.measure(usage, now);
        offer
    }

    /// A worker has finished. Returns its next job.
    pub fn release(&mut self, worker: u16, usage: &mut Usage, now: Time) -> Option<Handle> {
        let next = self.next(now);
        if let Some(pool) = &mut self.pool {
            pool.finish(worker);
            next.into_iter().for_each(|job| pool.start(worker, job));
        }
        self.busy -= u32::from(next.is_none());
        self.measure(usage, now);
        next.map(|job| job.handle)
    }

    /// Removes a job that waits.
    pub fn withdraw(&mut self, handle: Handle, usage: &mut Usage, now: Time) {
        self.pool.as_mut().and_then(|pool| pool.withdraw(|job| job.handle == handle));
        self.measure(usage, now);
    }

    fn next(&mut self, now: Time) -> Option<Job> {
        let pool = self.pool.as_mut()?;
        loop {
            let last = pool.waiting().len().checked_sub(1)?;
            let is_standing = now.since(self.drained) > CODEL.0;
            let job = pool.take(match self.order {
                Order::Lifo => last,
                Order::Adaptive if is_standing => last,
                Order::Fifo | Order::Adaptive => 0,
                Order::Priority => {
                    pool.waiting().iter().position(|it| !it.is_sheddable).unwrap_or(0)
                }
            })?;
            let limit = if is_standing { CODEL.1 } else { CODEL.0 };
            if self.order != Order::Adaptive || now.since(job.since) <= limit {
                return Some(job);
            }
            self.state = ServerState::Refusing;
            self.shed.push(job.handle);
        }
    }

    fn measure(&mut self, usage: &mut Usage, now: Time) {
        let waiting = self.waiting();
        usage.busy.set(self.busy, now);
        if waiting == 0 || usage.queue.value() == 0 {
            self.drained = now;
        }
        usage.queue.set(waiting, now);
        let Some(pool) = &self.pool else { return };
        if waiting == 0 && self.busy < self.size.into() {
            self.state = ServerState::Steady;
        } else if waiting > self.size.into()
            && (self.state != ServerState::Refusing || pool.is_half_empty())
        {
            self.state = ServerState::Behind;
        }
    }

    pub fn waiting(&self) -> u32 {
        self.pool.as_ref().map_or(0, |pool| pool.waiting().len() as u32)
    }

    pub fn is_limited(&self) -> bool {
        self.pool.is_some()
    }

    pub fn state(&self) -> ServerState {
        self.state
    }

    pub fn view(&self, view: &mut NodeView) {
        let (size, busy, waiting) = (self.size.into(), self.busy, self.waiting());
        if self.is_limited() {
            view.widget(PoolView { name: "workers", size, busy, cells: Vec::new(), waiting });
            view.field("workers", format_args!("{busy} of {size} busy"));
            view.field("waiting", waiting);
        }
    }

    /// About how many bytes it takes.
    pub fn size(&self) -> u64 {
        20 * (u64::from(self.size) + u64::from(self.waiting()))
    }
}

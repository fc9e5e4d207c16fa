//! A service: a request takes a thread, which works on it, calls the next service, and is blocked until that responds.
//! The pattern's [`RequestPolicy`] says which pool it uses, when it times out, and whether a breaker guards the call.

use super::*;
use common::breaker::{Breaker, Permit, State};
use common::pool::Admission;
use common::window;

#[derive(Clone, Debug, Hash)]
pub struct Service {
    /// The threads and queues.
    pub pools: Vec<Pool<Job>>,
    pub(super) pool_names: Vec<&'static str>,
    pub(super) is_slow: bool,
    /// The circuit to the next service, from the first call on.
    pub(super) breaker: Option<Breaker>,
    /// The numbers of busy threads that were last reported as metrics.
    gauges: Unhashed<[u32; 4]>,
    pub(crate) last_event: Unhashed<LastEvent>,
}

/// A request that has a thread, or waits for one.
#[derive(Clone, Debug, Hash)]
pub struct Job {
    /// The number that this service has given it, which its timers and its call have too.
    pub(crate) id: u32,
    caller: NodeId,
    pub(crate) request: Request,
    /// When it arrived and when its caller gives up, by the service's clock.
    arrived: Unhashed<Time>,
    pub(super) deadline: Unhashed<Time>,
    /// Whether its thread waits for the next service.
    pub(crate) is_calling: bool,
    permit: Option<Permit>,
    /// Whether its caller has had a response, or wants none.
    pub(crate) is_answered: bool,
}

/// What a service did in the current event, for checks.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LastEvent {
    /// The request that a thread has begun.
    pub begun: Option<Origin>,
    /// A thread has begun a request that was answered with an error before.
    pub in_vain: bool,
    /// The kind of the request that was rejected.
    pub rejected: Option<u8>,
    /// A request was rejected while threads of its pool worked on another kind of request.
    pub crowded_out: bool,
}

impl Service {
    pub(super) fn boot<P: Blocking>(cx: &Context<P>) -> Service {
        let declared = cx.params().pools(cx.me()).into_iter();
        let (pool_names, pools) =
            declared.map(|(name, threads, queue)| (name, Pool::new(threads, queue))).unzip();
        let (gauges, last_event) = Default::default();
        Service { pools, pool_names, is_slow: false, breaker: None, gauges, last_event }
    }

    pub(super) fn on_message<P: Blocking>(
        &mut self,
        from: NodeId,
        message: Message,
        cx: &mut Context<P>,
    ) {
        self.last_event = Unhashed::default();
        match message {
            Message::Request(request) => self.admit(from, request, cx),
            Message::Response(id) => self.end_call(id, true, cx),
            Message::Error(id) => self.end_call(id, false, cx),
            Message::Cancel(id) => self.cancel(from, id, cx),
        }
        self.measure(cx);
    }

    pub(super) fn on_timer<P: Blocking>(&mut self, timer: Timer, cx: &mut Context<P>) {
        self.last_event = Unhashed::default();
        match timer {
            Timer::Work(id) => self.on_work_done(id, cx),
            Timer::Timeout(id) => self.time_out(id, cx),
            Timer::Workload => cx.bug("a timer of another role expired"),
        }
        self.measure(cx);
    }

    /// Gives a request a thread or a place in the queue, or rejects it.
    fn admit<P: Blocking>(&mut self, caller: NodeId, mut request: Request, cx: &mut Context<P>) {
        cx.disk.counter += 1;
        let id = cx.disk.counter;
        let now = cx.monotonic();
        request.trace = request.trace.open(cx, "request");
        let job = Job {
            id,
            caller,
            request,
            arrived: Unhashed(now),
            deadline: Unhashed(now + request.remaining.0),
            is_calling: false,
            permit: None,
            is_answered: false,
        };

        // The timeout starts now, because the caller also waits while the request is queued.
        let policy = job.policy(cx);
        let timeout = if policy.deadline { Some(request.remaining.0) } else { policy.timeout };
        if let Some(timeout) = timeout {
            cx.set_timer(Timer::Timeout(id), timeout);
        }

        match self.pools[policy.pool].admit(job) {
            Admission::Free(thread, job) => self.start(thread, job, cx),
            Admission::Queued => {}
            Admission::Full(job) => {
                let mut busy = self.pools[policy.pool].busy();
                self.last_event.0.crowded_out =
                    busy.any(|(_, other)| other.request.kind != request.kind);
                self.last_event.0.rejected = Some(request.kind);
                job.finish(false, cx);
            }
        }
    }

    /// A thread begins a request. A service that honours deadlines does not begin work that nobody waits for.
    fn start<P: Blocking>(&mut self, thread: u16, job: Job, cx: &mut Context<P>) {
        let policy = job.policy(cx);
        let now = cx.monotonic();
        let is_late = job.deadline.0 <= now;
        if is_late && policy.deadline {
            return job.finish(false, cx);
        }
        self.last_event.0.in_vain |= job.is_answered;
        self.last_event.0.begun = Some(job.origin(now));

        self.work_on(&job, cx);
        self.pools[policy.pool].start(thread, job);
    }

    fn work_on<P: Blocking>(&self, job: &Job, cx: &mut Context<P>) {
        let RequestPolicy { work: (shortest, longest), slow, .. } = job.policy(cx);
        let usual = cx.rng().between(shortest, longest);
        cx.set_timer(Timer::Work(job.id), if self.is_slow { slow } else { usual });
    }

    /// A thread has done its own part of a request. It responds, or calls the next service and blocks.
    fn on_work_done<P: Blocking>(&mut self, id: u32, cx: &mut Context<P>) {
        let Some((pool, thread, mut job)) = self.release(id) else { return };
        let policy = job.policy(cx);
        let now = cx.monotonic();

        // An open circuit fails the request fast. A breaker that is not obeyed is still asked, for the checks.
        let mut fails_fast = false;
        if let Some((config, is_obeyed)) = policy.breaker {
            let breaker = self.breaker.get_or_insert_with(|| Breaker::new(&config, now));
            job.permit = breaker.ask(&config, now).ok();
            fails_fast = job.permit.is_none() && is_obeyed;
        }

        if !fails_fast && let Some(next) = policy.next {
            // The next service gets only what is left of the caller's time.
            let remaining = Unhashed(job.deadline.0.since(now));
            let origin = Unhashed(job.origin(now));
            cx.send(next, Message::Request(Request { id, remaining, origin, ..job.request }));
            self.pools[pool].start(thread, Job { is_calling: true, ..job });
        } else {
            job.finish(policy.next.is_none(), cx);
            self.start_waiting(pool, thread, cx);
        }
    }

    /// Reports the result of a call to the breaker, passes it on to the caller, and frees the thread.
    fn end_call<P: Blocking>(&mut self, id: u32, is_success: bool, cx: &mut Context<P>) {
        // No thread waits for a duplicate response, or for one to a request that was cancelled.
        let Some((pool, thread, job)) = self.release(id) else { return };
        if let Some((config, _)) = job.policy(cx).breaker
            && let (Some(breaker), Some(permit)) = (&mut self.breaker, job.permit)
        {
            let outcome =
                if is_success { window::Outcome::Success } else { window::Outcome::Failure };
            breaker.report(&config, permit, outcome, cx.monotonic());
        }
        job.finish(is_success, cx);
        self.start_waiting(pool, thread, cx);
    }

    /// A free thread takes waiting requests, until it has one to work on.
    fn start_waiting<P: Blocking>(&mut self, pool: usize, thread: u16, cx: &mut Context<P>) {
        while self.pools[pool].is_free(thread)
            && let Some(job) = self.pools[pool].dequeue()
        {
            self.start(thread, job, cx);
        }
    }

    /// A request has taken too long: its caller gets an error, and its thread or its place in the queue is freed.
    fn time_out<P: Blocking>(&mut self, id: u32, cx: &mut Context<P>) {
        let Some(job) = self.jobs_mut().find(|job| job.id == id) else { return };
        let policy = job.policy(cx);
        // Without cancellation the request stays, and is processed for nobody.
        if !policy.cancels {
            return job.respond(false, cx);
        }
        if job.is_calling
            && cx.params().sends_cancellations()
            && let Some(next) = policy.next
        {
            cx.send(next, Message::Cancel(id));
        }
        match self.pools.iter_mut().find_map(|pool| pool.withdraw(|job| job.id == id)) {
            Some(queued) => queued.finish(false, cx),
            None => self.end_call(id, false, cx),
        }
    }

    /// A caller cancels its request, which ends like one that has timed out but gets no response.
    fn cancel<P: Blocking>(&mut self, caller: NodeId, id: u32, cx: &mut Context<P>) {
        let job = self.jobs_mut().find(|job| job.caller == caller && job.request.id == id);
        if let Some(job) = job {
            job.is_answered = true;
            let own_id = job.id;
            self.time_out(own_id, cx);
        }
    }

    /// Threads that are working start over at the new speed.
    pub(super) fn set_slow<P: Blocking>(&mut self, is_slow: bool, cx: &mut Context<P>) {
        self.last_event = Unhashed::default();
        self.is_slow = is_slow;
        for job in self.running().filter(|job| !job.is_calling) {
            self.work_on(job, cx);
        }
    }

    /// Takes a request from its thread. Returns the pool and the thread too.
    fn release(&mut self, id: u32) -> Option<(usize, u16, Job)> {
        self.pools.iter_mut().enumerate().find_map(|(index, pool)| {
            let thread = pool.find(|job| job.id == id)?;
            Some((index, thread, pool.finish(thread)?))
        })
    }

    fn jobs_mut(&mut self) -> impl Iterator<Item = &mut Job> {
        self.pools.iter_mut().flat_map(Pool::jobs_mut)
    }

    /// The requests that have a thread.
    pub(crate) fn running(&self) -> impl Iterator<Item = &Job> {
        self.pools.iter().flat_map(Pool::busy).map(|(_, job)| job)
    }

    /// The state of the circuit to the next service.
    pub(crate) fn circuit(&self) -> State {
        self.breaker.as_ref().map_or(State::Closed, Breaker::last_state)
    }

    /// How many threads are busy with a kind of request.
    pub fn busy_with(&self, kind: u8) -> usize {
        self.running().filter(|job| job.request.kind == kind).count()
    }

    /// The running service with this id.
    pub fn of<'a, P: Blocking>(cluster: &'a Cluster<P>, id: NodeId) -> Option<&'a Service> {
        match cluster.node(id)? {
            Node::Service(service) => Some(service),
            Node::User(_) => None,
        }
    }

    /// Reports the numbers of busy threads that have changed.
    fn measure<P: Blocking>(&mut self, cx: &mut Context<P>) {
        let mut gauges = [0; 4];
        for job in self.running() {
            gauges[job.policy(cx).gauge] += 1;
        }
        for (index, busy) in gauges.into_iter().enumerate() {
            if busy != self.gauges.0[index] {
                cx.measure(Metric::Busy0 as u8 + index as u8, busy);
            }
        }
        self.gauges.0 = gauges;
    }
}

impl Job {
    fn policy<P: Blocking>(&self, cx: &Context<P>) -> RequestPolicy {
        cx.params().terms(cx.me(), self.request.kind)
    }

    /// The origin of its request, with the time at this service added.
    fn origin(&self, now: Time) -> Origin {
        let origin = self.request.origin.0;
        Origin { spent: origin.spent + now.since(self.arrived.0), ..origin }
    }

    /// Responds to the caller, at most once.
    fn respond<P: Blocking>(&mut self, is_success: bool, cx: &mut Context<P>) {
        if !self.is_answered {
            self.is_answered = true;
            let response = if is_success { Message::Response } else { Message::Error };
            cx.send(self.caller, response(self.request.id));
        }
    }

    /// The request leaves the service.
    fn finish<P: Blocking>(mut self, is_success: bool, cx: &mut Context<P>) {
        self.respond(is_success, cx);
        self.request.trace.close(cx, if is_success { Tone::Good } else { Tone::Bad });
        cx.cancel_timer(Timer::Timeout(self.id));
        cx.cancel_timer(Timer::Work(self.id));
    }
}

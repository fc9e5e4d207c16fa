//! Requests at a node: they wait for a worker, go through the steps of an operation, and are answered.

use crate::blueprint::{Act, BlockKind, LOCK, Order, READ, Step, Target, UNLOCK, WRITE};
use crate::calls::{Origin, Request};
use crate::node::{Access, CacheEntry, Failure, Handler, Phase, ServerState, Task, Transaction};
use crate::{Message, Timer, WAITING};
use kernel::action::Ppm;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::declare::Tone;
use patterns::common::limiter::rate::Rate;
use patterns::common::limiter::token_bucket::{Bucket, TokenBucket};

/// How often the number of waiting requests is reported.
const SAMPLE: Duration = Duration::millis(50);

/// How many times as long the work of a node takes right after a restart.
const COLD: u64 = 5;

/// Controlled delay: how long a request may wait while the queue is empty now and then, and while it is
/// not. After B. Maurer, *Fail at Scale* (ACM Queue 2015).
const CODEL: (Duration, Duration) = (Duration::millis(100), Duration::millis(5));

impl Handler<'_, '_> {
    /// A request arrives from another node.
    pub fn receive(&mut self, from: NodeId, request: Request) {
        let Request { call, attempt, target, mut origin, idempotent } = request;
        let operation = target.operation;
        if self.block.is_led(operation)
            && let Some(to) = self.primary()
        {
            return self.cx.send(from, Message::Redirect { call, attempt, to });
        }
        if let Some(term) = self.node.peers.leads {
            origin.leader = Some((self.cx.role(), term));
        }
        if idempotent {
            if self.disk.done.get(&origin.idempotency_key()).is_some() {
                self.node.repeated += 1;
                return self.cx.send(from, Message::Response { call, attempt, failure: None });
            }
            let same = |task: &Task| task.origin.idempotency_key() == origin.idempotency_key();
            if self.node.tasks.iter().any(|(_, task)| same(task)) {
                // The answer to the first attempt is also the answer to this one.
                self.node.repeated += 1;
                return;
            }
        }
        origin.trace =
            origin.trace.open(self.cx, &self.block.operations[usize::from(operation)].name);
        let id = self.begin(Task::new((from, call, attempt), target, origin, self.now));
        let unlocks = operation == UNLOCK && matches!(self.block.kind, BlockKind::Store(..));
        if unlocks || self.node.locks.has_asked((from, origin.request)) {
            // Its transaction has a worker.
            self.resume(id);
        } else if !self.is_within_limit() {
            self.reject(id);
        } else if self.has_free_worker() {
            self.start(id);
        } else if !self.has_room(id) {
            self.reject(id);
        } else if self.block.asynchronous {
            self.resume(id);
        } else {
            self.node.queue.push_back(id);
        }
        self.watch_queue();
    }

    /// Whether a request can wait. With priorities, it takes the place of a less important one.
    fn has_room(&mut self, id: u32) -> bool {
        if self.node.queue.len() < usize::from(self.block.queue) {
            return true;
        }
        if self.block.order != Order::Priority || self.is_minor(&id) {
            return false;
        }
        let last = self.node.queue.iter().rposition(|other| self.is_minor(other));
        let other = last.and_then(|index| self.node.queue.remove(index));
        other.map(|other| self.reject(other)).is_some()
    }

    /// Whether a request has a low priority.
    fn is_minor(&self, id: &u32) -> bool {
        let request = self.node.tasks.get(id).map(|task| task.origin.request);
        request.is_some_and(|request| self.design.is_minor(request))
    }

    /// Adds a request to those that the node handles.
    pub fn begin(&mut self, task: Task) -> u32 {
        self.node.tally(task.since);
        let id = self.node.next_id();
        self.node.tasks.insert(id, task);
        id
    }

    fn has_free_worker(&self) -> bool {
        self.block.workers == 0 || self.node.busy < self.block.workers
    }

    /// Takes a token, if the block has a rate limit. The bucket has those of one second.
    fn is_within_limit(&mut self) -> bool {
        let Some(limit) = self.node.limit else { return true };
        let now = self.now;
        let rate = Rate { count: limit.0 as u32, per: Duration::secs(1_000) };
        let bucket = Bucket { rate, burst: (limit.0 as u32).div_ceil(1_000), capped: true };
        let tokens = self.node.tokens.get_or_insert_with(|| TokenBucket::full(&bucket, now));
        tokens.take(&bucket, 1, now)
    }

    /// A worker begins with a request. One of an asynchronous block is only busy while a step is work.
    fn start(&mut self, id: u32) {
        let now = self.now;
        let Some(task) = self.node.tasks.get_mut(&id) else { return };
        let waited = now.since(task.since).0;
        if self.block.asynchronous {
            return self.resume(id);
        }
        task.worker = true;
        let totals = self.node.tally(now);
        totals.waited.0 += waited;
        totals.waited.1 += u64::from(waited > 0);
        self.node.busy += 1;
        self.resume(id);
    }

    /// Carries out the next steps of a request, up to one that takes time.
    pub fn resume(&mut self, id: u32) {
        let design = self.design;
        loop {
            let Some(task) = self.node.tasks.get_mut(&id) else { return };
            if task.undoing {
                return self.undo(id);
            }
            let Some(step) = design.steps(task.target).get(usize::from(task.step)) else {
                let failed = self.node.errors > Ppm(0) && self.cx.rng().chance(self.node.errors);
                return self.end(id, if failed { Err(Failure::Error) } else { Ok(()) });
            };
            task.step += 1;
            if !step.applies(task.origin.request, self.cx.rng()) {
                continue;
            }
            task.begun |= 1 << (task.step - 1);
            let origin = task.origin;
            match &step.act {
                Act::Work(_) if self.block.asynchronous => {
                    if self.has_free_worker() {
                        self.work(id);
                    } else {
                        self.node.queue.push_back(id);
                    }
                    return;
                }
                Act::Work(_) => return self.work(id),
                Act::Call(targets) => {
                    if let Some((get, _)) = step.cache {
                        (task.open, task.phase) = (1, Phase::Asking);
                        return self.call(id, &[get]);
                    }
                    task.open = targets.len() as u8;
                    return self.call(id, targets);
                }
                Act::Fact(fact, amount) => {
                    self.node.last_event.0.facts.push((*fact, origin.request, *amount));
                    self.node.sums.resize(design.facts.len(), 0);
                    self.node.sums[usize::from(*fact)] += i64::from(*amount);
                }
                Act::Insert => {
                    let known = match self.block.has_primary() {
                        true => self.has_row(origin.request, false),
                        false => self.disk.rows.insert(origin.request, ()).is_some(),
                    };
                    if known {
                        return self.fail(id, Failure::Duplicate);
                    }
                }
                Act::Fence => {
                    if let Some((block, term)) = origin.leader {
                        let newest = self.disk.leaders.get_or_insert_with(block, || term);
                        if self.block.fencing && term < *newest {
                            self.disk.fenced += 1;
                            return self.fail(id, Failure::Replaced);
                        }
                        *newest = term.max(*newest);
                        self.node.last_event.0.leaders.push((block, term));
                    }
                }
                Act::Replicate(writes) => {
                    return self.replicate(id, origin.request, *writes);
                }
                Act::Lock => {
                    let (transaction, left) = (task.transaction(), task.left(self.now));
                    self.node.locks.ask(transaction, origin.key);
                    if left == Duration::ZERO {
                        return self.unlock(None, transaction);
                    }
                    if self.node.locks.waiting().any(|(it, _)| it == transaction) {
                        (task.step, task.phase) = (task.step - 1, Phase::Locking);
                        return self.cx.set_timer(Timer::Work(id), left);
                    }
                    task.phase = Phase::Plain;
                }
                Act::Hold => {
                    task.phase = Phase::Holding;
                    let ((from, call, attempt), left) = (task.from, task.left(self.now));
                    self.cx.send(from, Message::Response { call, attempt, failure: None });
                    return self.cx.set_timer(Timer::Work(id), left);
                }
                Act::Unlock => {
                    let transaction = task.transaction();
                    self.unlock(Some(id), transaction);
                }
                Act::Post(targets) => targets.iter().for_each(|target| self.post(id, *target)),
                Act::Lookup => match self.look_up(origin.key) {
                    Ok(()) => {
                        self.node.hits.0 += 1;
                        self.node.hits.1 += 1;
                    }
                    Err(None) => {
                        self.node.hits.1 += 1;
                        return self.fail(id, Failure::Miss);
                    }
                    Err(Some(wait)) => {
                        if let Some(task) = self.node.tasks.get_mut(&id) {
                            (task.step, task.phase) = (task.step - 1, Phase::Asking);
                        }
                        return self.cx.set_timer(Timer::Work(id), wait);
                    }
                },
                Act::Fill => self.fill(origin.key),
                Act::Fail => return self.fail(id, Failure::Error),
            }
        }
    }

    /// A worker begins with the step of a request that is work.
    fn work(&mut self, id: u32) {
        let slower = self.node.tasks.len() as u64 * u64::from(self.block.slowdown.0);
        let Some(task) = self.node.tasks.get_mut(&id) else { return };
        let step = &self.design.steps(task.target)[usize::from(task.step - 1)];
        let Act::Work(delay) = step.act else { return };
        let time = self.node.latency.unwrap_or(delay).draw(self.cx.rng());
        let time = time + Duration(time.0.saturating_mul(slower) / u64::from(Ppm::ONE.0));
        let cold = self.node.cold.since(self.now).0 * (COLD - 1);
        let time = match cold {
            0 => time,
            _ => time + Duration(time.0.saturating_mul(cold) / self.block.warmup.0.max(1)),
        };
        if self.block.asynchronous {
            task.worker = true;
            self.node.tally(self.now);
            self.node.busy += 1;
        }
        self.cx.add_timer(Timer::Work(id), time);
    }

    /// A step that takes time has ended.
    pub fn on_work_done(&mut self, id: u32) {
        if self.block.asynchronous {
            self.node.tally(self.now);
            self.node.busy -= 1;
            if let Some(task) = self.node.tasks.get_mut(&id) {
                task.worker = false;
            }
            if let Some(next) = self.next() {
                self.work(next);
            }
        }
        self.resume(id);
        self.watch_queue();
    }

    /// A call of a request has ended.
    pub fn on_call_ended(&mut self, id: u32, outcome: Result<(), Failure>) {
        let design = self.design;
        let Some(task) = self.node.tasks.get_mut(&id) else { return };
        task.open = task.open.saturating_sub(1);
        let step = design.steps(task.target).get(usize::from(task.step).saturating_sub(1));
        let (origin, accesses) = (task.origin, &mut self.node.last_event.0.accesses);
        let entry = || step.and_then(|step| cache_entry(step, origin.key));
        if task.phase == Phase::Asking {
            let hit = entry().filter(|_| outcome.is_ok());
            accesses.push((origin.request, hit.map_or(Access::Miss, Access::Hit)));
        }
        match (task.phase, step) {
            (Phase::Asking, Some(step)) if outcome.is_err() => {
                // It is not cached, or the cache does not answer.
                let Act::Call(targets) = &step.act else { return };
                (task.open, task.phase) = (targets.len() as u8, Phase::Calling);
                return self.call(id, targets);
            }
            (Phase::Asking | Phase::Filling, _) => {
                task.phase = Phase::Plain;
                return self.resume(id);
            }
            (Phase::Calling | Phase::Plain | Phase::Locking | Phase::Holding, _) => {}
        }
        if !task.undoing {
            task.failure = task.failure.or(outcome.err());
        }
        if task.open > 0 {
            return;
        }
        let phase = std::mem::replace(&mut task.phase, Phase::Plain);
        match (task.failure, step) {
            (Some(failure), _) if !task.undoing => {
                // What was refused has no effect. A call without an answer may have been carried out.
                if failure != Failure::Timeout {
                    task.begun &= !(1 << (task.step - 1));
                }
                self.fail(id, failure);
            }
            (None, Some(step)) if phase == Phase::Calling => {
                let Some((_, put)) = step.cache else { return };
                accesses.extend(entry().map(|entry| (origin.request, Access::Fill(entry))));
                (task.open, task.phase) = (1, Phase::Filling);
                self.call(id, &[put]);
            }
            _ => self.resume(id),
        }
    }

    /// A request fails: what it has done so far is undone, the last step first.
    fn fail(&mut self, id: u32, failure: Failure) {
        if let Some(task) = self.node.tasks.get_mut(&id) {
            (task.failure, task.undoing) = (Some(failure), true);
            self.undo(id);
        }
    }

    fn undo(&mut self, id: u32) {
        let design = self.design;
        while let Some(task) = self.node.tasks.get_mut(&id) {
            let Some(step) = task.step.checked_sub(1) else {
                let failure = task.failure.unwrap_or(Failure::Error);
                return self.end(id, Err(failure));
            };
            task.step = step;
            let undo = design.steps(task.target)[usize::from(step)].undo;
            if let Some(target) = undo.filter(|_| task.begun & (1 << step) > 0) {
                task.open = 1;
                return self.call(id, &[target]);
            }
        }
    }

    /// Answers a request with an error, before a worker has begun with it.
    fn reject(&mut self, id: u32) {
        self.node.totals.0.refused += 1;
        self.node.state = ServerState::Refusing as u8;
        self.answer_request(id, Err(Failure::Refused));
    }

    /// Answers a request, and begins with the next one.
    fn end(&mut self, id: u32, outcome: Result<(), Failure>) {
        let Some(task) = self.answer_request(id, outcome) else { return };
        self.node.totals.0.finished += 1;
        self.node.totals.0.spent += self.now.since(task.since).0;
        if task.worker {
            self.node.busy -= 1;
            if let Some(next) = self.next() {
                self.start(next);
            }
            self.watch_queue();
        }
    }

    fn answer_request(&mut self, id: u32, outcome: Result<(), Failure>) -> Option<Task> {
        self.node.tally(self.now);
        let task = self.node.tasks.remove(&id)?;
        let Task { from: (from, call, attempt), target, origin, since, phase, .. } = task;
        origin.trace.close(self.cx, if outcome.is_ok() { Tone::Good } else { Tone::Bad });
        if self.block.is_load() {
            self.answered(call as u16, self.now.since(since), outcome);
            return Some(task);
        }
        let edge = self.design.edges.get(usize::from(target.edge));
        if outcome.is_ok() && edge.is_some_and(|edge| edge.policy.idempotent) {
            self.disk.done.insert(origin.idempotency_key(), ());
        }
        if let (BlockKind::Store(..), READ | WRITE, Ok(())) =
            (self.block.kind, target.operation, outcome)
        {
            let access = if target.operation == READ { Access::Read } else { Access::Write };
            self.node.last_event.0.accesses.push((origin.request, access));
        }
        if phase != Phase::Holding {
            self.cx.send(from, Message::Response { call, attempt, failure: outcome.err() });
        }
        Some(task)
    }

    /// The waiting request that is next. With controlled delay, those that have waited for too long are
    /// refused.
    fn next(&mut self) -> Option<u32> {
        let now = self.now;
        loop {
            let crowded = now.since(self.node.drained) > CODEL.0;
            let next = match self.block.order {
                Order::Fifo => return self.node.queue.pop_front(),
                Order::Lifo => return self.node.queue.pop_back(),
                Order::Priority => {
                    let first = self.node.queue.iter().position(|it| !self.is_minor(it));
                    return self.node.queue.remove(first.unwrap_or(0));
                }
                Order::Adaptive if crowded => self.node.queue.pop_back()?,
                Order::Adaptive => self.node.queue.pop_front()?,
            };
            let since = self.node.tasks.get(&next).map_or(now, |task| task.since);
            if now.since(since) <= if crowded { CODEL.1 } else { CODEL.0 } {
                return Some(next);
            }
            self.reject(next);
        }
    }

    /// Updates the state, and reports soon how many requests wait.
    fn watch_queue(&mut self) {
        let waiting = self.node.queue.len();
        if waiting == 0 {
            self.node.drained = self.now;
        }
        let many = waiting > usize::from(self.block.workers);
        let full = self.node.state == ServerState::Refusing as u8;
        if waiting == 0 && self.has_free_worker() {
            self.node.state = ServerState::Steady as u8;
        } else if many && (!full || waiting * 2 <= usize::from(self.block.queue)) {
            self.node.state = ServerState::Behind as u8;
        }
        let (reported, due) = &mut self.node.reported;
        if !*due && *reported != waiting as u32 {
            *due = true;
            self.cx.add_timer(Timer::Sample, SAMPLE);
        }
    }

    /// Reports how many requests wait.
    pub fn sample(&mut self) {
        let waiting = self.node.queue.len() as u32;
        self.node.reported = (waiting, false);
        self.cx.measure(WAITING + self.cx.role(), waiting);
    }

    /// Looks a key up in a cache. If it is missing, the error is `None`, and the caller is expected to fill
    /// it; with a single flight only the first caller, and the others wait for this time at most.
    fn look_up(&mut self, key: u16) -> Result<(), Option<Duration>> {
        let BlockKind::Cache { single_flight, early, sliding, lifetime, .. } = self.block.kind
        else {
            return Ok(());
        };
        let now = self.now;
        if let Some(expiry) = self.node.entries.get(&key).filter(|expiry| **expiry > now) {
            // Some callers renew it before it expires, the more the less time is left: A. Vattani,
            // F. Chierichetti, K. Lowenstein, Optimal Probabilistic Cache Stampede Prevention (2015).
            let left = expiry.since(now).0;
            let renew = early > Duration::ZERO && self.cx.rng().exponential(early.0) >= left;
            if sliding {
                let expiry = now + lifetime.draw(self.cx.rng());
                self.node.entries.insert(key, expiry);
            }
            return if renew { Err(None) } else { Ok(()) };
        }
        if single_flight {
            if let Some(until) = self.node.leases.get(&key).filter(|until| **until > now) {
                return Err(Some(until.since(now)));
            }
            self.node.leases.insert(key, now + LEASE);
        }
        Err(None)
    }

    /// Stores a key in a cache, and wakes those that wait for it.
    fn fill(&mut self, key: u16) {
        let BlockKind::Cache { lifetime, size, .. } = self.block.kind else {
            return self.cx.bug("the block is not a cache");
        };
        let expiry = self.now + lifetime.draw(self.cx.rng());
        self.node.entries.insert(key, expiry);
        if self.node.entries.len() > usize::from(size) {
            let first =
                self.node.entries.iter().min_by_key(|(_, expiry)| *expiry).map(|(key, _)| *key);
            first.map(|first| self.node.entries.remove(&first));
        }
        if self.node.leases.remove(&key).is_none() {
            return;
        }
        for (id, task) in self.node.tasks.iter() {
            if task.phase == Phase::Asking && task.origin.key == key {
                self.cx.set_timer(Timer::Work(*id), Duration::ZERO);
            }
        }
    }

    /// A transaction ends, because of this request or because it has lasted too long. Its row is free, and so is the
    /// worker of the request that has begun it.
    fn unlock(&mut self, by: Option<u32>, transaction: Transaction) {
        self.node.locks.release(transaction);
        let next: Vec<Transaction> = self.node.locks.held().map(|(it, _)| it).collect();
        let mut ended = Vec::new();
        for (id, task) in self.node.tasks.iter() {
            if task.transaction() == transaction && task.target.operation == LOCK {
                // If it is not answered, the caller has given up waiting.
                let answered = task.phase == Phase::Holding;
                ended.push((*id, if answered { Ok(()) } else { Err(Failure::Timeout) }));
            } else if task.phase == Phase::Locking && next.contains(&task.transaction()) {
                self.cx.set_timer(Timer::Work(*id), Duration::ZERO);
            }
        }
        for (id, outcome) in ended.into_iter().filter(|(id, _)| Some(*id) != by) {
            self.node.queue.retain(|waiting| *waiting != id);
            self.cx.cancel_timer(Timer::Work(id));
            self.end(id, outcome);
        }
    }

    /// Keeps an event on the disk until it is delivered.
    fn post(&mut self, task: u32, target: Target) {
        let Some(task) = self.node.tasks.get(&task) else {
            return self.cx.bug("the task does not exist");
        };
        // What is done because of an event is not done by the leader.
        let origin = Origin { leader: None, ..Origin::of_call(task, target, 0) };
        let id = self.disk.posted;
        self.disk.posted += 1;
        self.disk.events.insert(id, (target, origin));
        self.deliver(id);
    }

    /// After a crash, delivers the events that were not acknowledged.
    pub fn deliver_all(&mut self) {
        let ids: Vec<u32> = self.disk.events.iter().map(|(id, _)| *id).collect();
        ids.into_iter().for_each(|id| self.deliver(id));
    }
}

/// The entry that a step with a cache uses for a key.
fn cache_entry(step: &Step, key: u16) -> Option<CacheEntry> {
    let (Act::Call(targets), Some((get, _))) = (&step.act, step.cache) else { return None };
    targets.first().map(|it| CacheEntry { cache: get.block, call: (it.block, it.operation), key })
}

/// How long the others wait for the first caller with a missing key.
const LEASE: Duration = Duration::secs(10);

/// How long a transaction can last, with the time that it waits for its row. Its caller may have crashed.
const TRANSACTION_TIMEOUT: Duration = Duration::secs(5);

impl Task {
    /// A request that has just arrived.
    pub fn new(from: (NodeId, u32, u8), target: Target, origin: Origin, since: Time) -> Task {
        Task {
            from,
            target,
            origin,
            since,
            worker: false,
            step: 0,
            begun: 0,
            open: 0,
            phase: Phase::Plain,
            failure: None,
            undoing: false,
        }
    }

    /// At a store: the transaction that it belongs to.
    fn transaction(&self) -> Transaction {
        (self.from.0, self.origin.request)
    }

    /// How much longer its transaction can last.
    fn left(&self, now: Time) -> Duration {
        (self.since + TRANSACTION_TIMEOUT).since(now)
    }
}

//! Calls to other blocks, with the policy of their edge: timeout, retries, budget, circuit breaker,
//! hedging and balancing.

use std::hash::{Hash, Hasher};

use crate::blueprint::{Balance, Edge, Policy, Target, Trip};
use crate::node::{Failure, Handler, Task};
use crate::{Message, Metric, Timer};
use kernel::digest::Digest;
use kernel::ids::NodeId;
use kernel::rng::Rng;
use kernel::time::{Duration, Time};
use patterns::common::balance;
use patterns::common::breaker::{self, Breaker, Permit};
use patterns::common::budget::Budget;
use patterns::common::spans::SpanContext;
use patterns::common::unhashed::Unhashed;
use patterns::common::window::Outcome;

/// How many retries a caller has in reserve, if they have a budget.
const RESERVE: u16 = 10;

/// The pause in a loop that would otherwise take no time, and never let the clock advance.
pub const MIN_DELAY: Duration = Duration::millis(1);

/// A request to a node.
#[derive(Clone, Debug, Hash)]
pub struct Request {
    /// The number of the call.
    pub call: u32,
    /// The number of the attempt.
    pub attempt: u8,
    /// The operation to call.
    pub target: Target,
    /// The request of the load on whose behalf it is made.
    pub origin: Origin,
    /// Whether it must not be done twice for one request.
    pub idempotent: bool,
}

/// The request of a load on whose behalf something happens.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Origin {
    /// Its number.
    pub request: u32,
    /// Its key.
    pub key: u16,
    /// The span under which the next ones begin.
    pub trace: SpanContext,
    /// The leader that handles it.
    pub leader: Option<Leader>,
    /// A hash of the steps whose calls have led here. Retries and redeliveries have the same one.
    pub path: Unhashed<u32>,
}

impl Origin {
    /// The origin of a call that a task makes in its current step; `nth` tells apart the calls of that step.
    pub fn of_call(task: &Task, target: Target, nth: usize) -> Origin {
        let mut digest = Digest::EMPTY;
        (task.origin.path.0, task.step, task.undoing, target, nth as u8).hash(&mut digest);
        Origin { path: Unhashed(digest.finish() as u32), ..task.origin }
    }

    /// What a repeated call has in common with the first one, and with no other call.
    pub fn idempotency_key(self) -> (u32, u32) {
        (self.request, self.path.0)
    }
}

/// The leader of a service: the index of the block, and the number of the term. A newer one has a higher number.
pub type Leader = (u8, u32);

/// A call that was not answered yet.
#[derive(Clone, Debug, Hash)]
pub struct Call {
    owner: Owner,
    origin: Origin,
    target: Target,
    attempt: u8,
    /// The nodes that were asked in this attempt.
    asked: [Option<NodeId>; 2],
    /// How long the caller waited before the last retry.
    waited: Duration,
    permit: Option<Permit>,
}

/// What waits for a call.
#[derive(Clone, Copy, Debug, Hash)]
enum Owner {
    /// A request that the node handles.
    Task(u32),
    /// An event on its disk.
    Event(u32),
}

/// What a node remembers of a block that it calls.
#[derive(Clone, Debug, Hash)]
pub struct Caller {
    breaker: Option<Breaker>,
    budget: Budget,
    /// How many calls were made, to call each node in turn.
    made: u32,
    /// Open calls to each node.
    open: Vec<u16>,
    /// How many health checks each node has not answered, with the one that is on its way.
    missed: Vec<u8>,
    /// Until when each node gets fewer calls, because it was down.
    slow: Vec<Time>,
    /// The index of the presumed primary of a store, or leader of a service.
    primary: usize,
    /// Calls that were made and accepted, for throttling, and when these counts were halved.
    accepted: (u64, u64, Time),
}

/// The breaker with the settings of an edge.
fn breaker_of(trip: Trip) -> breaker::Config {
    breaker::Config {
        trip: breaker::Trip::Window(trip.calls, trip.failures),
        interval: Duration::ZERO,
        reset: trip.reset,
        probes: 3,
        probe_limit: true,
        generations: true,
    }
}

impl Handler<'_, '_> {
    /// Calls other blocks at the same time on behalf of a request.
    pub fn call(&mut self, id: u32, targets: &[Target]) {
        for (nth, target) in targets.iter().enumerate() {
            let Some(task) = self.node.tasks.get(&id) else {
                return self.cx.bug("the task does not exist");
            };
            self.call_for(Owner::Task(id), *target, Origin::of_call(task, *target, nth));
        }
    }

    /// Delivers an event from the disk.
    pub fn deliver(&mut self, event: u32) {
        let Some((target, origin)) = self.disk.events.get(&event).copied() else {
            return self.cx.bug("the event is not on the disk");
        };
        self.call_for(Owner::Event(event), target, origin);
    }

    fn call_for(&mut self, owner: Owner, target: Target, origin: Origin) {
        let policy = &self.design.edges[usize::from(target.edge)].policy;
        let caller = self.caller(target.edge);
        if let Some(share) = policy.budget {
            caller.budget.deposit(share);
        }
        let call = Call {
            owner,
            origin,
            target,
            attempt: 0,
            asked: [None; 2],
            waited: policy.backoff.base,
            permit: None,
        };
        let id = self.node.next_id();
        self.node.calls.insert(id, call);
        self.attempt(id);
    }

    /// What is remembered of the block at the end of an edge.
    fn caller(&mut self, edge: u8) -> &mut Caller {
        let Edge { to, policy, .. } = &self.design.edges[usize::from(edge)];
        let replicas = usize::from(self.design.blocks[usize::from(*to)].replicas);
        let now = self.now;
        self.node.callers.get_or_insert_with(edge, || Caller {
            breaker: policy.breaker.map(|trip| Breaker::new(&breaker_of(trip), now)),
            budget: Budget::full(RESERVE),
            made: 0,
            open: vec![0; replicas],
            missed: vec![0; replicas],
            slow: vec![now; replicas],
            primary: 0,
            accepted: (0, 0, now),
        })
    }

    /// Begins the health checks of all edges that have them.
    pub fn start_health_checks(&mut self) {
        let (design, role) = (self.design, self.cx.role());
        let edges = (0..).zip(&design.edges).filter(|(_, edge)| edge.from == role);
        edges.for_each(|(edge, _)| self.health_check(edge));
    }

    /// Sends a health check to each node at the end of an edge.
    pub fn health_check(&mut self, edge: u8) {
        let Edge { to, policy, .. } = &self.design.edges[usize::from(edge)];
        let Some(every) = policy.check else { return };
        self.caller(edge).missed.iter_mut().for_each(|missed| *missed = missed.saturating_add(1));
        for node in self.cx.nodes(*to) {
            self.cx.send(node, Message::HealthCheck(edge));
        }
        self.cx.set_timer(Timer::HealthCheck(edge), every);
    }

    /// A node has answered its health check.
    pub fn on_healthy(&mut self, edge: u8, node: NodeId) {
        let index = self.replica_index(edge, node);
        let slow_start = self.design.edges[usize::from(edge)].policy.slow_start;
        let now = self.now;
        let caller = self.caller(edge);
        if let Some(time) = slow_start.filter(|_| caller.is_unhealthy(index)) {
            caller.slow[index] = now + time;
        }
        caller.missed[index] = 0;
    }

    /// The index of a node among those at the end of an edge.
    fn replica_index(&self, edge: u8, node: NodeId) -> usize {
        let mut nodes = self.cx.nodes(self.design.edges[usize::from(edge)].to);
        nodes.position(|it| it == node).unwrap_or_default()
    }

    /// Makes an attempt, unless the circuit breaker is open.
    pub fn attempt(&mut self, id: u32) {
        let now = self.now;
        let Some(call) = self.node.calls.get_mut(&id) else {
            return self.cx.bug("the call is not open");
        };
        let policy = &self.design.edges[usize::from(call.target.edge)].policy;
        let Some(caller) = self.node.callers.get_mut(&call.target.edge) else {
            return self.cx.bug("the edge has no caller");
        };
        call.attempt = call.attempt.saturating_add(1);
        let mut rejected =
            policy.throttle.is_some_and(|most| caller.throttles(most, now, self.cx.rng()));
        if let (Some(trip), Some(breaker)) = (policy.breaker, &mut caller.breaker) {
            call.permit = breaker.ask(&breaker_of(trip), now).ok();
            rejected |= call.permit.is_none();
        }
        if rejected {
            // The failure is an event of its own, so that no call ends before it has begun.
            return self.cx.set_timer(Timer::Rejection(id), Duration::ZERO);
        }
        self.send_request(id, 0);
        self.cx.add_timer(Timer::Attempt(id), policy.timeout);
        if let Some(hedge) = policy.hedge {
            self.cx.add_timer(Timer::Hedge(id), hedge);
        }
    }

    /// Asks a second node, because the first has not answered for long.
    pub fn hedge(&mut self, id: u32) {
        self.send_request(id, 1);
    }

    /// Sends the request to one of the nodes. Only the primary of a store takes writes, and only the leader of a
    /// service takes anything.
    fn send_request(&mut self, id: u32, nth: usize) {
        let Some(call) = self.node.calls.get_mut(&id) else {
            return self.cx.bug("the call is not open");
        };
        let Call { target, attempt, origin, .. } = *call;
        let policy = &self.design.edges[usize::from(target.edge)].policy;
        let Some(caller) = self.node.callers.get_mut(&target.edge) else {
            return self.cx.bug("the edge has no caller");
        };
        let block = &self.design.blocks[usize::from(target.block)];
        let index = if block.is_led(target.operation) {
            caller.find_primary()
        } else {
            caller.choose(policy, self.now, self.cx.rng())
        };
        caller.open[index] = caller.open[index].saturating_add(1);
        let to = self.cx.nodes(target.block).nth(index);
        call.asked[nth] = to;
        let Some(to) = to else { return self.cx.bug("the chosen replica does not exist") };
        let request = Request { call: id, attempt, target, origin, idempotent: policy.idempotent };
        self.cx.send(to, Message::Request(request));
    }

    /// A replica names the primary. Two replicas may each take the other for it, so an attempt is redirected
    /// only once.
    pub fn redirect(&mut self, id: u32, attempt: u8, to: NodeId) {
        let Some(call) = self.node.calls.get(&id) else { return };
        let Call { target, asked, .. } = *call;
        if attempt != call.attempt {
            return;
        }
        if asked[1].is_some() {
            return self.settle(id, Some(Failure::Error));
        }
        let index = self.replica_index(target.edge, to);
        self.caller(target.edge).primary = index;
        self.send_request(id, 1);
    }

    /// An answer arrives, maybe to an attempt that the caller has given up.
    pub fn on_response(&mut self, id: u32, attempt: u8, failure: Option<Failure>) {
        // `get_mut` moves the table's cursor to the call, which `settle` looks up next.
        let call = self.node.calls.get_mut(&id);
        if call.is_some_and(|call| failure.is_none() || attempt == call.attempt) {
            self.settle(id, failure);
        }
    }

    /// An attempt has ended: successfully, with a failure, or without an answer.
    pub fn settle(&mut self, id: u32, failure: Option<Failure>) {
        let now = self.now;
        let Some(call) = self.node.calls.get_mut(&id) else { return };
        let policy = &self.design.edges[usize::from(call.target.edge)].policy;
        let Some(caller) = self.node.callers.get_mut(&call.target.edge) else {
            return self.cx.bug("the edge has no caller");
        };
        for asked in call.asked.iter_mut().filter_map(Option::take) {
            let first = self.cx.nodes(call.target.block).next().map_or(0, |node| node.0);
            let index = usize::from(asked.0 - first);
            caller.open[index] = caller.open[index].saturating_sub(1);
            let gone = matches!(failure, Some(Failure::Timeout | Failure::Replaced));
            if gone && index == caller.primary {
                caller.primary = (index + 1) % caller.open.len();
            }
        }
        // These are answers too.
        let answered = matches!(failure, None | Some(Failure::Duplicate | Failure::Miss));
        let outcome = if answered { Outcome::Success } else { Outcome::Failure };
        caller.accepted.1 += u64::from(answered);
        if let (Some(trip), Some(breaker), Some(permit)) =
            (policy.breaker, &mut caller.breaker, call.permit.take())
        {
            breaker.report(&breaker_of(trip), permit, outcome, now);
        }
        // Events are retried until they are acknowledged, unless the edge limits the retries.
        let forever = matches!(call.owner, Owner::Event(_)) && policy.retries == 0;
        self.cx.cancel_timer(Timer::Attempt(id));
        if policy.hedge.is_some() {
            self.cx.cancel_timer(Timer::Hedge(id));
        }
        if forever || policy.retries > 0 {
            self.cx.cancel_timer(Timer::Retry(id));
        }
        let again = !answered
            && (forever || call.attempt <= policy.retries)
            && (policy.budget.is_none() || caller.budget.withdraw());
        if again {
            let wait = policy.backoff.wait(call.attempt.into(), call.waited, self.cx.rng());
            let wait = if forever && wait == Duration::ZERO { MIN_DELAY } else { wait };
            call.waited = wait;
            if failure == Some(Failure::Timeout) && self.block.is_load() {
                self.node.outcomes.0.attempt(now, policy.timeout, false);
            }
            self.cx.measure(Metric::Retries, 1);
            return self.cx.set_timer(Timer::Retry(id), wait);
        }
        let owner = call.owner;
        self.node.calls.remove(&id);
        match owner {
            Owner::Task(task) => self.on_call_ended(task, failure.map_or(Ok(()), Err)),
            Owner::Event(event) => {
                self.disk.events.remove(&event);
                self.disk.dead += u32::from(!answered);
            }
        }
    }
}

impl Caller {
    /// Whether a call is dropped locally, because the called block rejects too many: adaptive throttling, *Site
    /// Reliability Engineering* (2016), chapter 21. The counts are halved every minute.
    fn throttles(&mut self, most: u8, now: Time, rng: &mut Rng) -> bool {
        let (made, accepted, since) = &mut self.accepted;
        if now.since(*since) > Duration::secs(60) {
            (*made, *accepted, *since) = (*made / 2, *accepted / 2, now);
        }
        let excess = made.saturating_sub(u64::from(most) * *accepted);
        *made += 1;
        rng.below(*made) < excess
    }

    /// Whether a node has not answered its last health check.
    fn is_unhealthy(&self, node: usize) -> bool {
        self.missed[node] > 1
    }

    /// The index of the presumed primary, or of the next healthy node after it.
    fn find_primary(&self) -> usize {
        let nodes = self.open.len();
        let all = (self.primary..nodes).chain(0..self.primary);
        all.into_iter().find(|node| !self.is_unhealthy(*node)).unwrap_or(self.primary)
    }

    /// The index of the node to call next: a healthy one, if there is any.
    fn choose(&mut self, policy: &Policy, now: Time, rng: &mut Rng) -> usize {
        if self.open.len() == 1 {
            return 0;
        }
        let nodes = 0..self.open.len();
        let all_silent = nodes.clone().all(|node| self.is_unhealthy(node));
        let mut out: Vec<bool> = nodes.clone().map(|node| self.is_unhealthy(node)).collect();
        if let Some(time) = policy.slow_start.filter(|_| !all_silent) {
            // A node that was down takes part in a tenth of the choices at first, and then in more and more.
            let mut rests = |node: usize| {
                let left = self.slow[node].since(now).0;
                left > 0 && rng.below(time.0 * 10) < left * 9
            };
            loop {
                out = nodes.clone().map(|node| self.is_unhealthy(node) || rests(node)).collect();
                if out.contains(&false) {
                    break;
                }
            }
        }
        loop {
            let node = self.propose(policy.balance, &out, rng);
            if all_silent || !out[node] {
                return node;
            }
        }
    }

    fn propose(&mut self, balance: Balance, out: &[bool], rng: &mut Rng) -> usize {
        let nodes = self.open.len();
        let turn = self.made as usize % nodes;
        self.made = self.made.wrapping_add(1);
        match balance {
            Balance::RoundRobin => turn,
            Balance::Random => rng.below(nodes as u64) as usize,
            Balance::Least => balance::least(nodes, turn, |node| (out[node], self.open[node])),
            Balance::TwoChoices if out.contains(&true) && out.contains(&false) => {
                let usable: Vec<usize> = (0..nodes).filter(|node| !out[*node]).collect();
                usable[balance::two_choices(usable.len(), rng, |nth| self.open[usable[nth]])]
            }
            Balance::TwoChoices => balance::two_choices(nodes, rng, |node| self.open[node]),
        }
    }
}

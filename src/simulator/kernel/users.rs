//! The users of a [`Demand`]: their arrivals, their turns at the node, and their deadlines.
//!
//! A user waits until the node is up and has room, and then gives it the next request as an input. So a node that takes
//! one request at a time builds up no queue of abandoned work. At the deadline the user gives up, whether the node has
//! the request by then or not. The node is not told, and may still finish it.
//!
//! A node may ignore an input, because it is busy or cannot do what is asked. That is no response, so the user waits on
//! and asks again.
//!
//! The world knows the times. Only the handlers know when a request is finished, so it asks their [`RequestLedger`].

use std::collections::VecDeque;
use std::rc::Rc;

use crate::demand::{COUNTER, Demand};
use crate::host::Status;
use crate::ids::{NodeId, RecordId};
use crate::protocol::Call;
use crate::queue::{Owner, Rank};
use crate::time::{Duration, Time};
use crate::world::{Env, World};

/// A node that has entered a request in the ledger this many times in a row evidently does so whenever it takes it.
const LONG_STREAK: u32 = 16;

/// What a protocol knows of the users' requests. A user is identified by the node and the time of arrival.
pub trait RequestLedger {
    /// How many requests a node has begun or queued, and not finished.
    fn unfinished(&self, node: NodeId) -> u32;
    /// Enters a user who has to wait for a turn.
    fn arrive(&mut self, node: NodeId, now: Time);
    /// The next input of the node is the request of the user who has waited longest.
    fn begin_turn(&mut self);
    /// Whether the handler of that input has entered the request.
    fn has_entered_request(&self) -> bool;
    /// The node has handled that input. False if it has ignored it, so that the user waits on.
    fn end_turn(&mut self, node: NodeId, has_effect: bool) -> bool;
    /// Fails the request of a user at the deadline. False if it has an outcome already.
    fn give_up(&mut self, node: NodeId, arrived: Time, now: Time) -> bool;
}

/// The users of all nodes that have had a demand.
#[derive(Clone, Default)]
pub(crate) struct Users {
    sources: Vec<Source>,
    /// The latest value of [`COUNTER`].
    counter: u32,
    /// How many entries of the event queue were theirs.
    pub(crate) ranks_drawn: Rank,
}

#[derive(Clone)]
struct Source {
    node: NodeId,
    /// The latest demand that was on. It still applies to those who wait after its end.
    demand: Rc<Demand>,
    next_arrival: Time,
    /// The arrival times of the users whose deadline has not come, the oldest first.
    arrivals: VecDeque<Time>,
    /// How many of the newest of them wait for their turn.
    waiting: usize,
    /// How many requests the node has taken, or ignored until their deadline.
    taken: usize,
    /// For each of the demand's requests, how many times in a row the node has entered it in the ledger.
    streaks: Vec<u32>,
    /// When the node has ignored the request of the first waiting user. It is asked again once that changes, or when a
    /// user arrives.
    ignored_in: Option<Condition>,
    /// The rank of its valid entry in the event queue.
    entry: Option<Rank>,
}

/// What users can see of a node.
#[derive(Clone, Copy, PartialEq)]
struct Condition {
    state: u8,
    unfinished: u32,
}

impl Users {
    /// Whether an entry of the queue is the next step of some users.
    #[inline]
    pub(crate) fn awaits(&self, rank: Rank) -> bool {
        self.sources.iter().any(|source| source.entry == Some(rank))
    }

    #[inline]
    pub(crate) fn is_none(&self) -> bool {
        self.sources.is_empty()
    }

    fn position(&self, node: NodeId) -> Option<usize> {
        self.sources.iter().position(|source| source.node == node)
    }
}

impl World {
    /// Begins, changes or ends the demand of a node.
    pub(crate) fn set_demand(&mut self, env: &mut Env, node: NodeId, demand: Demand) {
        let known = self.users.position(node);
        if !demand.is_on() {
            match known.map(|index| &mut self.users.sources[index]) {
                Some(source) if source.next_arrival < Time::NEVER => {
                    source.next_arrival = Time::NEVER;
                }
                _ => self.miss_silently(&mut env.scribe, "there is no demand to end".into()),
            }
            return;
        }

        // With a random phase, the users of several nodes do not arrive in lockstep.
        let phase = self.hosts[node.index()].rng.between(Duration(1), demand.every);
        let demand = Rc::new(demand);
        let index = known.unwrap_or_else(|| {
            self.users.sources.push(Source {
                node,
                demand: Rc::clone(&demand),
                next_arrival: Time::NEVER,
                arrivals: VecDeque::new(),
                waiting: 0,
                taken: 0,
                streaks: Vec::new(),
                ignored_in: None,
                entry: None,
            });
            self.users.sources.len() - 1
        });
        let source = &mut self.users.sources[index];
        (source.demand, source.next_arrival) = (demand, self.now + phase);
        source.streaks = vec![0; source.demand.requests.len()];
        self.schedule_users(env, index);
    }

    /// Carries out what is due for the users of a node.
    #[cold]
    pub(crate) fn serve_users(&mut self, env: &mut Env, node: NodeId) {
        let Some(index) = self.users.position(node) else { return };
        self.pass_deadlines(env, index);

        let source = &mut self.users.sources[index];
        if source.next_arrival <= self.now {
            source.next_arrival = self.now + source.demand.every;
            source.arrivals.push_back(self.now);
            source.waiting += 1;
            source.ignored_in = None;
            env.protocol.ledger().arrive(node, self.now);
        }

        if self.has_turn(env, index) {
            self.take_turn(env, index);
        }
        self.schedule_users(env, index);
    }

    /// After an event of any node, gives a turn to the users for whom it has made room.
    #[cold]
    pub(crate) fn wake_users(&mut self, env: &mut Env) {
        for index in 0..self.users.sources.len() {
            if self.has_turn(env, index) {
                self.schedule_users(env, index);
            }
        }
    }

    fn pass_deadlines(&mut self, env: &mut Env, index: usize) {
        let Source { node, ref demand, .. } = self.users.sources[index];
        let (deadline, now) = (demand.deadline, self.now);
        loop {
            let source = &mut self.users.sources[index];
            let is_due = |arrived: &&Time| **arrived + deadline <= now;
            let Some(&arrived) = source.arrivals.front().filter(is_due) else { return };
            source.arrivals.pop_front();
            if source.waiting > source.arrivals.len() {
                source.waiting -= 1;
                // A request that the node never takes must not hold up the demand's other requests forever.
                source.taken += usize::from(source.ignored_in.take().is_some());
            }

            if env.protocol.ledger().give_up(node, arrived, now) {
                let text = format!("a user gives up after {}", now.since(arrived));
                self.note(&mut env.scribe, node, RecordId::NONE, text);
            }
        }
    }

    fn has_turn(&self, env: &mut Env, index: usize) -> bool {
        let source = &self.users.sources[index];
        if source.waiting == 0 || self.hosts[source.node.index()].status != Status::Up {
            return false;
        }
        let condition = self.condition(env, source.node);
        condition.unfinished < source.demand.concurrency && source.ignored_in != Some(condition)
    }

    fn condition(&self, env: &mut Env, node: NodeId) -> Condition {
        Condition {
            state: self.hosts[node.index()].state,
            unfinished: env.protocol.ledger().unfinished(node),
        }
    }

    /// Gives the node the request of the user who has waited longest.
    fn take_turn(&mut self, env: &mut Env, index: usize) {
        let Source { node, ref demand, taken, .. } = self.users.sources[index];
        let request_index = taken % demand.requests.len();
        let template = &demand.requests[request_index];
        let counter = self.users.counter + u32::from(template.contains(COUNTER));
        let request = template.replace(COUNTER, &counter.to_string());

        // Hashing a growing state for each user would take quadratic time, and the ledger shows that a request is taken.
        let is_usually_entered = self.users.sources[index].streaks[request_index] >= LONG_STREAK;
        let footprint = |world: &World, env: &Env| match is_usually_entered {
            true => Some(world.outward_footprint()),
            false => world.footprint(env, node),
        };

        let record = RecordId(self.records);
        self.note(&mut env.scribe, node, RecordId::NONE, format!("a user asks: {request}"));
        let before = footprint(self, env);
        env.protocol.ledger().begin_turn();
        self.call(env, node, record, &Call::Input(&request));
        let is_entered = env.protocol.ledger().has_entered_request();
        let has_effect = is_entered || before != footprint(self, env);

        let condition = self.condition(env, node);
        let source = &mut self.users.sources[index];
        let streak = &mut source.streaks[request_index];
        *streak = if is_entered { streak.saturating_add(1) } else { 0 };
        if env.protocol.ledger().end_turn(node, has_effect) {
            source.waiting -= 1;
            source.taken += 1;
            source.ignored_in = None;
            self.users.counter = counter;
        } else {
            source.ignored_in = Some(condition);
        }
    }

    /// Replaces the entry of these users in the queue.
    fn schedule_users(&mut self, env: &mut Env, index: usize) {
        let source = &self.users.sources[index];
        let deadline = source.arrivals.front().map(|arrived| *arrived + source.demand.deadline);
        let at = match self.has_turn(env, index) {
            true => self.now,
            false => source.next_arrival.min(deadline.unwrap_or(Time::NEVER)).max(self.now),
        };

        let owner = Owner::Users(source.node);
        let entry = (at < Time::NEVER).then(|| self.draw());
        if let Some(rank) = entry {
            self.queue.push(at, rank, owner);
            self.users.ranks_drawn = self.users.ranks_drawn.wrapping_add(1);
        }
        self.users.sources[index].entry = entry;
    }
}

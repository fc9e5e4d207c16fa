//! The event loop. A [`World`] is the state of all machines and the network at one moment.
//!
//! [`World::step`] moves to the earliest of three things, which at equal times come in this order:
//!
//! | what | is in | for example |
//! |---|---|---|
//! | an event | the [`Queue`] | a message arrives, or a timer expires |
//! | an alarm of the checker | the `Alarms` | a poll of the liveness properties is due |
//! | an action of the scenario | the [`Config`] | `at 2s crash n0` |
//!
//! Suppose that the event is a ping that arrives at `n1`. The world records the delivery, and `World::call` does the rest:
//!
//! 1. The [`Protocol`] runs the handler of `n1`, which changes that node and asks for effects, such as sending a pong.
//! 2. If the node's state has changed, the world records that too.
//! 3. It carries out the effects. The pong gets a latency from its link, and becomes an entry of the queue.
//! 4. The protocol checks its properties.
//!
//! All of this takes no simulated time, and each record names the delivery as its cause.
//!
//! The world knows only that a message or a timer exists, and when it is due. Their values and the nodes' data are in the
//! protocol, which is why this code is compiled once for all patterns. The modules `messages` and `timers` handle
//! events, `alarms` the alarms, and `act` the actions; `recording` and `violations` write the trace.

mod recording;
mod violations;

use std::ops::ControlFlow;

use crate::action::LinkSettings;
use crate::alarms::Alarms;
use crate::clogs::Clogs;
use crate::config::Config;
use crate::cuts::Cuts;
use crate::digest::Digest;
use crate::effect::Effects;
use crate::flights::Flights;
use crate::history::HistoryChecker;
use crate::host::{Host, Status};
use crate::ids::{NodeId, Numbers, RecordId, Seed};
use crate::limits;
use crate::links::Links;
use crate::protocol::{Call, Protocol};
use crate::queue::{LAST_RANK, Owner, Queue, Rank};
use crate::record::EventKind;
use crate::retransmissions::Retransmissions;
use crate::rng::{Purpose, Rng};
use crate::time::{Duration, Time};
use crate::trace::{Recorder, Trace};
use crate::users::Users;
use crate::verdicts::Verdicts;
pub(crate) use recording::NO_WORDS;
pub use violations::{BEYOND, WEAK};

/// The changing state of a run, without that of the pattern. A checkpoint consists of clones of
/// both.
#[derive(Clone)]
pub struct World {
    /// The time of the last event, alarm or action.
    pub now: Time,
    /// The machines of the nodes.
    pub hosts: Vec<Host>,
    /// The latency, loss and order of each link.
    pub links: Links,
    /// The partition and the cuts.
    pub cuts: Cuts,
    /// The nodes whose messages are held.
    pub clogs: Clogs,
    /// The messages in flight.
    pub flights: Flights,
    pub(crate) retransmissions: Retransmissions,
    pub(crate) queue: Queue,
    /// The number of active timers.
    pub(crate) timers: u32,
    /// The rank of the next queue entry. Of two entries with the same time, the lower rank comes first.
    pub(crate) rank: Rank,
    /// The number of steps so far.
    pub steps: u64,
    /// The number of actions so far.
    pub acted: u32,
    /// The number of records so far.
    pub records: u32,
    /// The number of notes so far.
    pub notes: u32,
    /// The number of actions so far that had no effect.
    pub misses: u32,
    /// The number of requests of the automatic workload so far.
    pub requests: u32,
    /// The number of messages that are in flight, or wait at a node.
    pub under_way: u32,
    /// About how many bytes the recorded texts, requests and operations take so far.
    pub told: u64,
    /// What the protocol last said that its state takes, in bytes.
    pub(crate) memory: u64,
    /// The protocol's own limit of records for a run that does not keep them.
    pub(crate) forgotten_max: u32,
    /// Whether such a run still keeps its latest records.
    pub(crate) has_window: bool,
    /// Whether a node has read a clock that would be below zero without an [epoch](crate::epoch).
    pub needs_epoch: bool,
    /// The numbers of operations and spans so far.
    pub numbers: Numbers,
    /// The hasher of everything so far; see [`World::digest`].
    pub digest: Digest,
    /// The status of the properties.
    pub verdicts: Verdicts,
    pub(crate) alarms: Alarms,
    pub(crate) users: Users,
    /// What the handler that is running asks for.
    pub effects: Effects,
    /// The broken invariant that the running handler has reported.
    bug: Option<&'static str>,
}

/// What a world needs to take a step.
pub struct Env<'a> {
    /// The pattern's nodes, messages and timers.
    pub protocol: &'a mut dyn Protocol,
    /// The writer of records.
    pub scribe: Recorder<'a>,
}

impl<'a> Env<'a> {
    /// What a world needs to run: the handlers, the configuration, and the trace to record in.
    pub fn new(
        protocol: &'a mut dyn Protocol,
        config: &'a Config,
        trace: &'a mut Trace,
    ) -> Env<'a> {
        Env { protocol, scribe: Recorder { plan: config, trace } }
    }
}

impl World {
    /// The world at time zero, after all nodes have booted. Its clocks show the epoch.
    pub fn start(
        epoch: Duration,
        seed: Seed,
        network: LinkSettings,
        judges: Vec<(usize, Box<dyn HistoryChecker>)>,
        env: &mut Env,
    ) -> World {
        let mut world = World::new(seed, network, judges, env.scribe.plan);
        for host in &mut world.hosts {
            host.clock.epoch = epoch;
        }
        world.boot_all(env);
        world
    }

    /// The world before any node has booted.
    fn new(
        seed: Seed,
        network: LinkSettings,
        judges: Vec<(usize, Box<dyn HistoryChecker>)>,
        config: &Config,
    ) -> World {
        let nodes = config.roles.len();
        World {
            now: Time::ZERO,
            hosts: config.names.ids().map(|id| Host::new(id, seed)).collect(),
            links: Links::new(nodes, seed, network),
            cuts: Cuts::none(nodes),
            clogs: Clogs::none(nodes, seed),
            flights: Flights::default(),
            retransmissions: Retransmissions::default(),
            queue: Queue::empty(),
            timers: 0,
            rank: 0,
            steps: 0,
            acted: 0,
            records: 0,
            notes: 0,
            misses: 0,
            requests: 0,
            under_way: 0,
            told: 0,
            memory: 0,
            forgotten_max: limits::FORGOTTEN_MAX,
            has_window: false,
            needs_epoch: false,
            numbers: Numbers::default(),
            digest: Digest::EMPTY,
            verdicts: Verdicts::none(config.properties.len(), judges),
            alarms: Alarms::none(),
            users: Users::default(),
            effects: Effects::default(),
            bug: None,
        }
    }

    /// Boots all nodes for the first time.
    fn boot_all(&mut self, env: &mut Env) {
        env.protocol.prepare(self);
        for id in env.scribe.plan.names.ids() {
            self.boot(env, id, RecordId::NONE);
        }
        self.settle();
        self.poll(env);
        self.take_stock(env);
    }

    /// Draws all random numbers from now on from the streams of another seed. What was drawn before stays:
    /// messages in flight arrive, and timers expire, when they would have.
    pub fn reseed(&mut self, seed: Seed) {
        for (host, id) in self.hosts.iter_mut().zip(0..) {
            host.rng = Rng::stream(seed, Purpose::Node(NodeId(id)));
        }
        self.links.reseed(seed);
        self.clogs.reseed(seed);
    }

    /// The time of the next event or action.
    pub fn next_at(&self, config: &Config) -> Option<Time> {
        let event = self.queue.first().map(|ticket| ticket.at);
        match (event, self.next_action(config)) {
            (Some(event), Some(action)) => Some(event.min(action)),
            (event, action) => event.or(action),
        }
    }

    /// The time of the next action.
    fn next_action(&self, config: &Config) -> Option<Time> {
        config.actions.get(self.acted as usize).map(|timed| timed.at.max(self.now))
    }

    /// Moves past the next event, action, or alarm that leaves a record; false if there is none or a limit is
    /// reached.
    #[inline]
    pub fn step(&mut self, env: &mut Env) -> bool {
        if self.limit(env.scribe.plan).is_some() {
            return false;
        }
        let action = self.next_action(env.scribe.plan);
        if !self.is_event_next(action)
            && let ControlFlow::Break(has_stepped) = self.step_before_event(env, action)
        {
            return has_stepped;
        }
        self.pass_event(env);
        true
    }

    /// Whether an event comes before the alarms, and before the next action, which is at this time.
    #[inline]
    fn is_event_next(&self, action: Option<Time>) -> bool {
        self.queue.is_due(action.unwrap_or(Time::NEVER).min(self.alarms.next))
    }

    /// Passes the alarms until an event is next. If an action, an alarm with a record or the end of the run
    /// comes first, it breaks with the result of [`World::step`].
    #[cold]
    fn step_before_event(&mut self, env: &mut Env, action: Option<Time>) -> ControlFlow<bool> {
        // An alarm counts as a step only if it leaves a record.
        let steps = self.steps;
        let until = action.unwrap_or(Time::NEVER);
        while !self.is_event_next(action) {
            // Polls alone would keep a finished run going forever.
            let has_more_than_polls =
                action.is_some() || self.queue.count() > 0 || self.alarms.has_deadline();
            if has_more_than_polls && self.alarms.is_due(until) {
                self.pass_alarm(env);
            } else if let Some(at) = action {
                self.pass_action(env, at);
            } else {
                return ControlFlow::Break(false);
            }
            if self.steps != steps {
                return ControlFlow::Break(true);
            }
        }
        ControlFlow::Continue(())
    }

    /// Moves past all events and actions up to a time; false if it has stopped before, at this number of
    /// records or at a limit. The order is that of [`World::step`], but the inner loop sees only events.
    pub fn run(&mut self, env: &mut Env, to: Time, records: u32) -> bool {
        let config = env.scribe.plan;
        let stops = |world: &World| world.records >= records || world.limit(config).is_some();
        loop {
            // Actions come after all events of their time: see the rules of the kernel.
            let action = self.next_action(config).filter(|at| *at <= to);
            let until = action.unwrap_or(to);
            while self.queue.is_due(until.min(self.alarms.next)) {
                if stops(self) {
                    return false;
                }
                self.pass_event(env);
            }

            let is_alarm_due = self.alarms.is_due(until);
            if (is_alarm_due || action.is_some()) && stops(self) {
                return false;
            } else if is_alarm_due {
                self.pass_alarm(env);
            } else if let Some(at) = action {
                self.pass_action(env, at);
            } else {
                return true;
            }
        }
    }

    /// Moves past the next action, which is at this time.
    #[cold]
    fn pass_action(&mut self, env: &mut Env, at: Time) {
        self.now = at;
        // An action ends all waits. Poll first, so that work that has completed since the last poll still exercises its property.
        if self.verdicts.awaited() & !self.verdicts.exercised() != 0 {
            self.verdicts.make_listings_due();
            self.poll(env);
        }
        self.count_step(env);
        self.act(env);
        self.settle();
        self.poll(env);
    }

    /// Moves past the first entry of the queue. It is valid, because [`World::settle`] has removed
    /// outdated ones.
    #[inline(always)]
    fn pass_event(&mut self, env: &mut Env) {
        let Some(event) = self.queue.pop() else { return };
        self.now = event.at;
        self.count_step(env);
        match event.owner {
            Owner::Flight(slot) => {
                // The messages of a clogged node are held.
                if !(self.clogs.any() && self.hold(slot)) {
                    self.arrive_here(env, slot);
                }
            }
            Owner::Retransmission(slot) => self.retransmit(env, slot),
            Owner::Timer(node) => self.ring(env, node),
            Owner::Work(node) => self.finish_work(env, node),
            Owner::Users(node) => self.serve_users(env, node),
            // A swizzle clogs and unclogs nodes at random times.
            Owner::Swizzle => self.swizzle_on(env, event.rank),
        }
        self.settle();
    }

    /// Counts a step. What is done only now and then depends on their number alone, so a replay does it at
    /// the same steps.
    #[inline(always)]
    pub(crate) fn count_step(&mut self, env: &Env) {
        self.steps += 1;
        if self.steps.is_multiple_of(limits::STEPS_PER_ESTIMATE) {
            self.take_stock(env);
        }
    }

    /// Asks the protocol for its memory, keeps the queue short, and keeps ranks from overflowing.
    #[cold]
    fn take_stock(&mut self, env: &Env) {
        self.compact_queue();
        self.memory = env.protocol.memory(self);
        if self.rank > LAST_RANK {
            self.rank = 0;
        }
    }

    /// A node boots with its disk.
    pub(crate) fn boot(&mut self, env: &mut Env, id: NodeId, cause: RecordId) {
        self.hosts[id.index()].status = Status::Up;
        let record = self.record(&mut env.scribe, cause, id, EventKind::Booted, NO_WORDS);
        self.call(env, id, record, &Call::Boot);
    }

    /// A node handles the event of a record, and everything that follows at once is carried out.
    pub(crate) fn call(&mut self, env: &mut Env, id: NodeId, record: RecordId, call: &Call) {
        let state = env.protocol.handle(self, env.scribe.plan, id, call);
        if let Some(reason) = self.bug {
            self.record_bug(&mut env.scribe, id, record, reason);
        }
        let host = &mut self.hosts[id.index()];
        if matches!(call, Call::Boot) {
            (host.state, host.moved) = (state, None);
        } else if host.state != state {
            self.moved(&mut env.scribe, id, record, state);
        }
        self.carry_out(env, id, record);
        if self.verdicts.open() != 0 {
            env.protocol.check(self, &mut env.scribe, id, record);
        }
        if !self.users.is_none() {
            self.wake_users(env);
        }
    }

    /// Takes the rank for a new queue entry.
    #[inline]
    pub(crate) fn draw(&mut self) -> Rank {
        self.rank += 1;
        self.rank - 1
    }
}

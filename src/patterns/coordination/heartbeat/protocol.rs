//! Heartbeats: a registry finds out which of its workers are running.
//!
//! After T. D. Chandra and S. Toueg, *Unreliable Failure Detectors for Reliable Distributed Systems* (Journal of the
//! ACM, 1996), for what such a detector can and cannot do. It counts misses like a load balancer's health checks.
//!
//! # How it works
//!
//! With **push**, every worker sends a heartbeat once an interval. With **pull**, the registry probes every worker once
//! an interval, and the worker responds. Either is a *sign* of life. Once an interval, too, the registry goes through
//! its list in a **round**, and counts a miss for each worker that it has not heard from since the last round.
//!
//! After `misses` misses in a row it declares a worker dead, and after `signs` rounds in a row with a sign of life
//! alive again. This **hysteresis** keeps a worker that pauses now and then from flapping between the two.
//!
//! # What it rests on
//!
//! The registry cannot tell a crash from a pause or from lost messages, so it may declare a running worker dead. Its
//! own load has the same effect: it processes one message at a time, and drops what does not fit into its queue.

use std::collections::VecDeque;

use super::{Context, Heartbeat, Input, Metric, Mode, REGISTRY, THE_REGISTRY, WORKER};
use common::unhashed::Unhashed;
use pattern::prelude::*;

// A worker's start time only serves to count wrong verdicts, so it is not part of the hashed state.
messages! {
    /// A message between a worker and the registry.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// A worker tells the registry that it is running, and since when.
        Heartbeat(Unhashed<Time>), Dot, Quiet;
        /// The registry asks a worker whether it runs.
        Probe = "GET /health", Wedge, Trying;
        /// A worker responds to the registry that it is running, and since when.
        Healthy(Unhashed<Time>) = "200 OK", Ring, Good;
    }
}

timers! {
    pub enum Timer {
        /// The registry has to go through its list.
        Round = "round", ring;
        /// The registry has finished processing a message, or sending a probe.
        Served = "message served";
        /// A worker's next heartbeat is due.
        Beat = "heartbeat";
    }
}

states! {
    pub(super) enum RegistryState {
        KeepingUp = "Healthy": Quiet at (20, 50);
        /// The queue is full and messages are dropped, or there was no time to probe all workers.
        Overloaded: Bad at (80, 50);
    }
    moves {
        KeepingUp -> Overloaded: "queue full";
        Overloaded -> KeepingUp: "queue drains";
    }
}

states! { pub(super) enum WorkerState { Running: Quiet at (50, 50); } moves {} }

/// What a running node keeps in memory. None keeps anything on its disk.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The registry.
    Registry(Registry),
    /// A worker: since when it runs, and how many heartbeats it has sent since then.
    Worker(Time, u32),
}

/// The registry: its list of workers, and the queue of messages that it processes one by one.
#[derive(Clone, Debug, Default, Hash)]
pub struct Registry {
    /// Its opinion of each worker that has joined, in their order.
    pub(super) list: Vec<Opinion>,
    /// How many of them it considers alive.
    pub(super) alive: u16,
    /// The queue of signs of life, each with its worker and that worker's start time.
    pub line: VecDeque<(NodeId, Time)>,
    /// If sending takes time: how many probes are still to be sent, and the index of the next worker.
    probes_due: u16,
    next_probe: u16,
    /// Whether it could not probe all workers in its last interval.
    pub is_behind: bool,
    is_sending: bool,
    /// How long it has worked in this interval, and in the previous one.
    busy: Duration,
    was_busy: Unhashed<Duration>,
    /// The workers whose status has changed, if the last event was a round.
    pub verdicts: Vec<(NodeId, Opinion)>,
    /// How often it has gone through its list since it started.
    pub rounds: u32,
    pub(super) totals: Totals,
}

/// Counts for display, since the registry started.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Totals {
    pub(super) processed: u32,
    pub(super) dropped: u32,
    pub(super) deaths: u32,
    pub(super) false_deaths: u32,
}

/// The registry's opinion of a worker.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Opinion {
    pub alive: bool,
    /// How many signs of life have been processed since the last round, up to 2.
    heard: u8,
    /// Whether a round has had two signs, which excuses a later round without one.
    is_ahead: bool,
    /// How many rounds in a row have had no sign of life.
    pub misses: u16,
    /// How many rounds in a row have had one.
    pub signs: u16,
    /// The start time that the worker last reported, and that which it had when it was declared dead.
    started: Option<Time>,
    started_at_death: Option<Time>,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        let params = cx.params();
        if cx.role() == REGISTRY {
            return Node::Registry(Registry::boot(params, cx));
        }
        // A random phase spreads the heartbeats over the interval. It is drawn in both modes, so that the mode changes
        // no other random number.
        let phase = cx.rng().between(Duration::ZERO, params.interval);
        let now = cx.monotonic();
        if params.mode == Mode::Push {
            let joins = Time(params.growth.0 * u64::from(cx.index()) / u64::from(params.workers));
            cx.set_timer(Timer::Beat, joins.since(now) + phase);
        }
        Node::Worker(now, 0)
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match (self, message) {
            (Node::Registry(registry), Message::Heartbeat(started) | Message::Healthy(started)) => {
                registry.on_sign(cx.params(), (from, started.0), cx);
            }
            (Node::Worker(started, _), Message::Probe) => {
                cx.send(from, Message::Healthy(Unhashed(*started)))
            }
            // The message is for the other role.
            _ => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Registry(registry), Timer::Round) => registry.on_round(cx.params(), cx),
            (Node::Registry(registry), Timer::Served) => registry.on_served(cx.params(), cx),
            (worker @ Node::Worker(..), Timer::Beat) => {
                worker.send_heartbeat(cx);
                cx.set_timer(Timer::Beat, cx.params().interval);
            }
            // The timer belongs to the other role.
            _ => {}
        }
    }

    pub(super) fn on_input(&mut self, Input::Beat: &Input, cx: &mut Context) {
        self.send_heartbeat(cx);
    }

    fn send_heartbeat(&mut self, cx: &mut Context) {
        let Node::Worker(started, sent) = self else { return };
        *sent += 1;
        cx.send(THE_REGISTRY, Message::Heartbeat(Unhashed(*started)));
    }
}

impl Registry {
    /// A registry that starts has forgotten its verdicts, and considers all workers alive.
    pub fn boot(params: &Heartbeat, cx: &mut Cx<Heartbeat>) -> Registry {
        let mut registry = Registry::default();
        registry.admit(params, cx);
        registry.probe(params, cx);
        cx.set_timer(Timer::Round, params.interval);
        cx.measure(Metric::Alive, registry.alive.into());
        registry
    }

    /// A sign of life arrives. It only counts once it has been processed, which takes the time `service`.
    pub fn on_sign(&mut self, params: &Heartbeat, sign: (NodeId, Time), cx: &mut Cx<Heartbeat>) {
        self.verdicts.clear();
        if params.service == Duration::ZERO {
            return self.process(sign);
        }
        if self.line.len() >= params.line.into() {
            self.totals.dropped += 1;
            return cx.measure(Metric::Dropped, 1);
        }
        let was_idle = self.is_idle();
        self.line.push_back(sign);
        if was_idle {
            self.begin_next_task(params, cx);
        }
    }

    /// The registry finishes its task: it has sent a probe, or processed the first message in its queue.
    pub fn on_served(&mut self, params: &Heartbeat, cx: &mut Cx<Heartbeat>) {
        self.verdicts.clear();
        if std::mem::take(&mut self.is_sending) {
            self.busy = self.busy + params.sending;
            if let Some(worker) = cx.nodes(WORKER).nth(self.next_probe.into()) {
                cx.send(worker, Message::Probe);
            }
            self.next_probe = (self.next_probe + 1) % self.list.len() as u16;
        } else if let Some(sign) = self.line.pop_front() {
            self.busy = self.busy + params.service;
            self.process(sign);
        }
        self.begin_next_task(params, cx);
    }

    /// Queued messages come before probes, so an overloaded registry falls behind with its probes.
    fn begin_next_task(&mut self, params: &Heartbeat, cx: &mut Cx<Heartbeat>) {
        if !self.line.is_empty() {
            cx.set_timer(Timer::Served, params.service);
        } else if self.probes_due > 0 {
            self.probes_due -= 1;
            self.is_sending = true;
            cx.set_timer(Timer::Served, params.sending);
        }
    }

    fn process(&mut self, (worker, started): (NodeId, Time)) {
        self.totals.processed += 1;
        if let Some(opinion) = self.list.get_mut(worker.index() - 1) {
            opinion.heard = (opinion.heard + 1).min(2);
            opinion.started = Some(started);
        }
    }

    /// Reviews every worker, and begins the next interval.
    pub fn on_round(&mut self, params: &Heartbeat, cx: &mut Cx<Heartbeat>) {
        cx.set_timer(Timer::Round, params.interval);
        self.verdicts.clear();
        self.rounds += 1;
        for (opinion, worker) in self.list.iter_mut().zip(cx.nodes(WORKER)) {
            if opinion.review(params) {
                self.verdicts.push((worker, *opinion));
            }
        }

        cx.measure(Metric::Line, self.line.len() as u32);
        if !self.verdicts.is_empty() {
            self.record_verdicts(params, cx);
        }
        if self.admit(params, cx) {
            cx.measure(Metric::Alive, self.alive.into());
        }
        self.was_busy = Unhashed(std::mem::take(&mut self.busy));
        if params.sending > Duration::ZERO {
            cx.measure(Metric::Busy, self.percent_busy(params));
        }

        self.probe(params, cx);
    }

    /// Adds the workers that have joined to the list, and returns whether there are any.
    fn admit(&mut self, params: &Heartbeat, cx: &mut Cx<Heartbeat>) -> bool {
        let new = params.joined(cx.monotonic()).saturating_sub(self.list.len() as u16);
        self.list.extend(std::iter::repeat_n(Opinion::NEW, new.into()));
        self.alive += new;
        new > 0
    }

    /// With pull, probes all workers: immediately, or one after the other if each probe takes the time `sending`.
    fn probe(&mut self, params: &Heartbeat, cx: &mut Cx<Heartbeat>) {
        match params.mode {
            Mode::Push => {}
            Mode::Pull if params.sending == Duration::ZERO => {
                for worker in cx.nodes(WORKER).take(self.list.len()) {
                    cx.send(worker, Message::Probe);
                }
            }
            Mode::Pull => {
                self.is_behind = self.probes_due > 0;
                self.probes_due = self.list.len() as u16;
                if self.is_idle() {
                    self.begin_next_task(params, cx);
                }
            }
        }
    }

    /// Counts and logs the verdicts of a round.
    fn record_verdicts(&mut self, params: &Heartbeat, cx: &mut Cx<Heartbeat>) {
        let (revived, dead): (Vec<_>, Vec<_>) =
            self.verdicts.iter().partition(|(_, opinion)| opinion.alive);
        self.alive = self.alive + revived.len() as u16 - dead.len() as u16;
        self.totals.deaths += dead.len() as u32;
        // A worker that has not restarted since it was declared dead had not failed.
        let wrong =
            revived.iter().filter(|(_, opinion)| opinion.started_at_death == opinion.started);
        self.totals.false_deaths += wrong.count() as u32;

        cx.measure(Metric::Alive, self.alive.into());
        if !dead.is_empty() {
            cx.measure(Metric::Deaths, dead.len() as u32);
        }
        for (workers, verdict) in [(dead, "dead"), (revived, "alive")] {
            let names = workers.iter().map(|(worker, _)| params.name(*worker));
            match workers.len() {
                0 => {}
                1..=4 => cx.note(format_args!("declares {} {verdict}", join(names, " "))),
                many => cx.note(format_args!("declares {many} workers {verdict}")),
            }
        }
    }

    /// Whether it considers a worker alive.
    pub fn trusts(&self, worker: NodeId) -> bool {
        self.opinion(worker).is_some_and(|opinion| opinion.alive)
    }

    /// Whether it considers a worker dead. One that has not joined is neither.
    pub fn buried(&self, worker: NodeId) -> bool {
        self.opinion(worker).is_some_and(|opinion| !opinion.alive)
    }

    pub(super) fn opinion(&self, worker: NodeId) -> Option<&Opinion> {
        // The workers come after the registry.
        self.list.get(worker.index().checked_sub(1)?)
    }

    fn is_idle(&self) -> bool {
        self.line.is_empty() && !self.is_sending
    }

    pub(super) fn percent_busy(&self, params: &Heartbeat) -> u32 {
        let Unhashed(busy) = self.was_busy;
        (busy.0 * 100 / params.interval.0) as u32
    }
}

impl Opinion {
    /// A new worker counts as heard from, so that its first round is not a miss.
    const NEW: Opinion = Opinion {
        alive: true,
        heard: 1,
        is_ahead: false,
        misses: 0,
        signs: 0,
        started: None,
        started_at_death: None,
    };

    /// Counts a round as a sign or a miss, and returns whether that changes the verdict.
    fn review(&mut self, params: &Heartbeat) -> bool {
        let heard = std::mem::take(&mut self.heard);
        if heard > 0 {
            self.misses = 0;
            self.signs = self.signs.saturating_add(1);
            self.is_ahead |= heard > 1;
        } else {
            self.misses = self.misses.saturating_add(1);
            // Jitter can move a heartbeat into the round before, so such a gap does not break a run of signs.
            if !std::mem::take(&mut self.is_ahead) {
                self.signs = 0;
            }
        }

        // Without the safeguard, a single round decides either way.
        let (misses, signs) =
            if params.hysteresis { (params.misses, params.signs) } else { (1, 1) };
        let changes = if self.alive { self.misses >= misses } else { self.signs >= signs };
        if changes && self.alive {
            self.started_at_death = self.started;
        }
        if changes {
            self.alive = !self.alive;
        }
        changes
    }
}

impl Heartbeat {
    /// How many workers have joined by a time. They join at an even pace within `growth`, or all at the start.
    pub(super) fn joined(&self, now: Time) -> u16 {
        let workers = u64::from(self.workers);
        (now.0 * workers).checked_div(self.growth.0).map_or(workers, |last| workers.min(last + 1))
            as u16
    }
}

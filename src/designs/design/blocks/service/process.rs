//! The process of a replica: it starts, drains and stops when it is scaled or deployed, and restarts with back-off
//! after it has died (`exit`). Callers learn of each change only after a delay.
//!
//! The node stands for the machine, which runs all the time and refuses connections while the process does not.

use common::unhashed::Unhashed;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::statistics::Phase;
use pattern::telemetry::{OperationKind, Source};
use pattern::view::NodeView;

use super::Handler;
use super::liveness::Probes;
use super::rollout::Deploy;
use crate::blocks::autoscaler::Report;
use crate::model::{Kind, Scaling, Signal};
use crate::quantity::Portion;
use crate::runtime::calls::Owner;
use crate::runtime::keys::KeyQuery;
use crate::runtime::message::{Message, Origin};
use crate::runtime::observation::Observation;
use crate::runtime::runner::{Client, Task, core_usage};
use crate::runtime::slots::Handle;
use crate::runtime::supervisor::{Death, Supervisor};
use crate::runtime::timers::Timer;

#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Process {
    pub(super) phase: Phase,
    pub(super) supervisor: Supervisor,
    pub(super) deploy: Deploy,
    pub(super) probes: Probes,
    /// The time of its last report, and the integral of the signal until then.
    reported: (Time, u64),
}

/// What the platform knows of a replica, also after its machine has crashed.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Standing {
    /// The number of replicas, if it was changed.
    replicas: Option<u16>,
    /// What callers were last told, and when.
    announced: Option<(bool, Time)>,
}

impl Process {
    pub fn is_serving(&self) -> bool {
        matches!(self.phase, Phase::Ready | Phase::Draining)
    }

    pub fn is_ready(&self) -> bool {
        self.phase == Phase::Ready
    }

    /// Whether it stays dead until an input starts it.
    pub fn is_killed(&self) -> bool {
        self.phase == Phase::Crashed && self.supervisor.has_given_up
    }

    pub fn view(&self, view: &mut NodeView) {
        self.deploy.view(view);
        match self.phase {
            Phase::Starting => view.badge("start", "its process is not ready yet"),
            Phase::Draining => view.badge("drain", "it finishes its requests, and then stops"),
            Phase::Crashed => self.supervisor.view(view),
            Phase::Stopped | Phase::Ready => {}
        }
    }
}

impl Handler<'_, '_, '_> {
    pub(super) fn replicas(&self) -> u16 {
        self.kept.process.replicas.unwrap_or(self.declared.replicas)
    }

    pub(super) fn is_wanted(&self) -> bool {
        self.cx.index() < self.replicas()
    }

    /// What callers believe, once they have heard the last announcement.
    fn announced(&self) -> (bool, Time) {
        self.kept
            .process
            .announced
            .unwrap_or((self.cx.index() < self.declared.replicas, Time::ZERO))
    }

    /// The machine boots, and its process with it.
    pub(super) fn boot(&mut self, is_first: bool) {
        if let Some((_, period)) = self.declared.autoscaler {
            self.cx.add_timer(Timer::Autoscale, period);
        }
        if self.announced().0 != self.is_wanted() {
            self.announce_later(self.is_wanted());
        }
        let is_warm = is_first && self.cx.now == Time::ZERO;
        match self.is_wanted() {
            true if !is_warm && self.startup().is_some() => {
                self.enter(Phase::Starting, Duration::ZERO)
            }
            true => self.become_ready(is_warm),
            false => self.stop(),
        }
    }

    pub(super) fn enter(&mut self, phase: Phase, length: Duration) {
        self.it.process.phase = phase;
        self.cx.set_timer(Timer::Lifecycle, length);
    }

    pub(super) fn announce_later(&mut self, is_ready: bool) {
        let delay = self.declared.lifecycle.discovery.draw(self.cx.rng());
        // With random delays, news that are out of date could otherwise come last.
        if !is_ready {
            self.cx.cancel_timer(Timer::Announce(true));
        }
        self.cx.set_timer(Timer::Announce(is_ready), delay);
    }

    pub(super) fn begin_start(&mut self) {
        self.it.process.supervisor.since = self.cx.now;
        let length = self.declared.lifecycle.start.draw(self.cx.rng());
        self.enter(Phase::Starting, length);
        self.probe_after_launch();
        if !self.declared.lifecycle.has_readiness {
            self.announce_later(true);
        }
    }

    /// The operation that a new process runs.
    pub(super) fn startup(&self) -> Option<u8> {
        (0..).zip(&self.cx.block.operations).find(|it| it.1.is_startup).map(|it| it.0)
    }

    /// Runs that operation, which needs no worker.
    fn start_up(&mut self) {
        let is_done = std::mem::take(&mut self.it.process.deploy.has_started_up);
        let Some(operation) = self.startup().filter(|_| !is_done) else {
            return self.on_started(true);
        };
        let handle = self.add_own_task(operation, Origin::startup());
        self.it.process.supervisor.since = self.cx.now;
        self.it.runner.start(handle, self.cx);
    }

    /// Adds a task that no caller has asked for.
    pub(super) fn add_own_task(&mut self, operation: u8, origin: Origin) -> Handle {
        self.it.concurrent[usize::from(operation)] += 1;
        let cx = &mut *self.cx;
        let origin = origin.then(cx.next_serial().into()).then(cx.me().0.into());
        let task = Task::new(operation, origin, Client::Nobody, cx);
        let handle = self.it.runner.tasks.insert(cx.next_serial(), task);
        let name = &cx.block.operations[usize::from(operation)].name;
        let kind = OperationKind::Declared(operation);
        cx.trace_received(handle, (&origin, origin.key), kind, name, Source::Load);
        handle
    }

    pub(super) fn on_started(&mut self, has_succeeded: bool) {
        if !has_succeeded {
            return self.die(Death::Crashed);
        }
        self.become_ready(false);
        if self.declared.lifecycle.has_readiness {
            self.announce_later(true);
        }
    }

    fn become_ready(&mut self, is_warm: bool) {
        let (cx, declared) = (&mut *self.cx, self.declared);
        (self.it.process.phase, self.it.process.supervisor.since) = (Phase::Ready, cx.now);
        cx.observations.push(Observation::Deploying(false));
        core_usage(cx.block, cx.meters).available.set(declared.cores.workers.into(), cx.now);
        cx.meters.own.usage.available.set(declared.workers().workers.into(), cx.now);
        self.it.process.reported = (self.cx.now, self.signal());
        if !is_warm {
            self.it.runner.cold_until = self.cx.now + declared.warmup.unwrap_or_default();
            self.recover();
        }
        self.join();
        self.subscribe();
        self.probe_when_ready();
        self.on_replaced();
    }

    /// Goes on with the sagas, and gives up the idempotency keys of all other requests.
    fn recover(&mut self) {
        self.it.runner.recover(&mut self.kept.journal, self.cx);
        if let Some(edge) = self.declared.key_store {
            let sagas = KeyQuery::Restarted(self.kept.journal.saga_keys());
            return self.tell_keys(Owner::Nobody, edge, Origin::default(), sagas);
        }
        self.kept.keys.restart(self.cx.me(), &[], self.cx.now);
        let keyed = self.it.runner.tasks.iter().filter(|(_, task)| task.keyed_by.is_some());
        for (handle, origin) in
            keyed.map(|(handle, task)| (handle, task.origin)).collect::<Vec<_>>()
        {
            self.claim(handle, origin);
        }
    }

    pub(super) fn drain(&mut self) {
        let length = self.declared.lifecycle.drain.draw(self.cx.rng());
        self.enter(Phase::Draining, length);
        self.announce_later(false);
    }

    pub(super) fn scale(&mut self, replicas: u16) {
        self.kept.process.replicas = Some(replicas);
        match (self.it.process.phase, self.is_wanted()) {
            (Phase::Stopped, true) => self.begin_start(),
            (Phase::Ready, false) => self.drain(),
            (Phase::Starting | Phase::Crashed, false) => {
                self.stop();
                self.announce_later(false);
            }
            _ => {}
        }
    }

    pub(super) fn on_process_timer(&mut self, timer: Timer) {
        match (timer, self.it.process.phase) {
            (Timer::Lifecycle, Phase::Starting) => {
                // Its pools and health checks are as new as the process.
                self.renew();
                self.cx.observations.push(Observation::Killed(false));
                self.start_up();
            }
            (Timer::Lifecycle, phase @ (Phase::Draining | Phase::Crashed)) => {
                self.stop();
                if self.is_wanted() {
                    self.begin_start();
                    self.cx.observations.push(Observation::Deploying(phase == Phase::Draining));
                }
            }
            (Timer::Announce(is_ready), _) => {
                if is_ready {
                    self.cx.cancel_timer(Timer::Announce(false));
                }
                self.kept.process.announced = Some((is_ready, self.cx.now));
                self.cx.tell_callers(&self.announcement());
            }
            (Timer::Autoscale, _) => self.report(),
            _ => {}
        }
    }

    pub(super) fn on_discover(&mut self, from: NodeId) {
        self.cx.send(from, self.announcement());
    }

    fn announcement(&self) -> Message {
        let (is_ready, since) = self.announced();
        Message::Endpoint { is_ready, since, is_wanted: Unhashed(self.is_wanted()) }
    }

    fn scaling(&self) -> Option<&Scaling> {
        let (edge, _) = self.declared.autoscaler?;
        let Kind::Autoscaler(_, scaling) = &self.cx.callee(edge).kind else { return None };
        Some(scaling)
    }

    fn watched_signal(&self) -> Option<Signal> {
        self.scaling().map(|scaling| scaling.signal)
    }

    /// The integral of what the autoscaler measures.
    fn signal(&mut self) -> u64 {
        match self.watched_signal() {
            Some(Signal::Cpu) => {
                core_usage(self.cx.block, self.cx.meters).busy.integral(self.cx.now)
            }
            Some(Signal::Workers) => self.cx.meters.own.usage.busy.integral(self.cx.now),
            Some(Signal::Queue) => self.cx.meters.own.usage.queue.integral(self.cx.now),
            Some(Signal::Lag) | None => 0,
        }
    }

    /// Tells the autoscaler the mean load since the last report.
    fn report(&mut self) {
        let Some(((edge, period), signal)) = self.declared.autoscaler.zip(self.watched_signal())
        else {
            return;
        };
        self.cx.add_timer(Timer::Autoscale, period);
        // The autoscaler replaces it, like a machine that is down.
        if self.it.process.is_killed() {
            return;
        }

        let (now, integral) = (self.cx.now, self.signal());
        let (since, before) = std::mem::replace(&mut self.it.process.reported, (now, integral));
        let millionths = (u128::from(integral - before) * 1_000_000
            / u128::from(now.since(since).0.max(1))) as u64;
        let workers = self.declared.workers().workers.max(1);
        let cores = Some(self.declared.cores.workers).filter(|cores| *cores > 0).unwrap_or(workers);
        let request =
            self.scaling().and_then(|scaling| scaling.cpu_request).unwrap_or(Portion::Count(cores));
        let load = match signal {
            _ if !self.it.process.is_ready() && !self.it.process.deploy.is_switching() => 0,
            Signal::Cpu => millionths * 1_000_000 / request.millionths_of(1),
            Signal::Workers => millionths / u64::from(workers),
            Signal::Queue => millionths,
            Signal::Lag => self.it.consumers.iter().map(|it| u64::from(it.lag)).sum(),
        };
        let report = Report { load, replicas: self.replicas() };
        self.cx.send(self.cx.callee(edge).node(0), Message::Report(report));
    }
}

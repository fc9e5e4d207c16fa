//! A rolling deploy. If it replaces n replicas at a time, each waits until the one n places before it is ready again.
//! So new processes that never become ready stall the deploy, and the other replicas keep serving.
//!
//! With surge, the successor starts on the node of the old process:
//!
//! ```text
//! old process   serves ─────────────────┬─ drain ─────────────────┤ its last requests are reset
//! successor     start, startup operation┴─ discovery ─┬ serves ──────►
//! ```
//!
//! While both run, they share the node's workers and pools. If `drain` ends before `discovery`, callers still go to the
//! old address in between, and are refused.

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::statistics::Phase;
use pattern::view::NodeView;

use super::Handler;
use crate::model::Rollout;
use crate::runtime::failure::Reason;
use crate::runtime::message::{Message, Origin};
use crate::runtime::observation::Observation;
use crate::runtime::runner::Client;
use crate::runtime::slots::Handle;
use crate::runtime::supervisor::Supervisor;
use crate::runtime::timers::Timer;

/// How often a waiting replica asks the one ahead of it.
const POLL: Duration = Duration::secs(1);
/// After so many questions without a response, that machine is taken to be down, and skipped.
const PATIENCE: u8 = 3;

/// A message between the replicas of a deploy.
#[derive(Clone, Copy, Debug, Hash)]
pub enum Progress {
    Query,
    Pending,
    Done,
}

/// A replica's part in a deploy.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Deploy {
    turn: Turn,
    handover: Option<Handover>,
    /// The replica that waits for this one.
    follower: Option<NodeId>,
    successor: Supervisor,
    /// Whether the next process has run its start-up operation already.
    pub has_started_up: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Turn {
    #[default]
    Over,
    Waiting {
        /// The index of the replica that it waits for.
        ahead: Option<u16>,
        unanswered: u8,
    },
    /// The successor starts, or waits for its restart.
    Launching,
    /// The successor runs its start-up operation.
    StartingUp(Handle),
    /// There is no surge: the next process that becomes ready is the new one.
    Replacing,
}

/// What [`Timer::Handover`] is set for.
#[derive(Clone, Copy, Debug, Hash)]
enum Handover {
    /// Callers move to the successor, and the old process drains for this much longer.
    Switch(Duration),
    /// The old process stops. It has the requests from before this time.
    Retire(Time),
    /// The old process stops, and nothing serves for this long.
    Gap(Duration),
}

impl Deploy {
    fn is_surging(&self) -> bool {
        matches!(self.turn, Turn::Launching | Turn::StartingUp(_))
    }

    pub fn is_switching(&self) -> bool {
        matches!(self.handover, Some(Handover::Switch(_)))
    }

    pub fn on_exit(&mut self) {
        self.handover = None;
        self.has_started_up = false;
        if self.is_surging() {
            self.turn = Turn::Replacing;
        }
    }

    pub fn view(&self, view: &mut NodeView) {
        if self.is_surging() {
            view.badge("surge", "it serves until its successor is ready");
        } else if self.handover.is_some() {
            view.badge("drain", "its old process finishes its requests, and then stops");
        }
    }
}

impl Handler<'_, '_, '_> {
    fn batch(&self) -> u16 {
        self.declared.lifecycle.batch.ceil_of(self.replicas()).max(1)
    }

    /// How many replicas are replaced at a time, with and without surge.
    fn width(&self) -> u16 {
        let lifecycle = &self.declared.lifecycle;
        match lifecycle.rollout {
            Rollout::Surge => self.batch() + lifecycle.unavailable.floor_of(self.replicas()),
            Rollout::Replace | Rollout::Timed => self.batch(),
        }
    }

    pub(super) fn deploy(&mut self) {
        let lifecycle = &self.declared.lifecycle;
        if lifecycle.rollout == Rollout::Timed {
            let turn = lifecycle.drain.allowance()
                + lifecycle.start.allowance()
                + lifecycle.discovery.allowance();
            return self
                .cx
                .set_timer(Timer::Deploy, turn * u64::from(self.cx.index() / self.batch()));
        }
        // A replica that is not wanted starts with the new version anyway.
        let ahead = self.cx.index().checked_sub(self.width()).filter(|_| self.is_wanted());
        self.it.process.deploy.turn = Turn::Waiting { ahead, unanswered: 0 };
        self.cx.set_timer(Timer::Deploy, Duration::ZERO);
    }

    pub(super) fn on_deploy_timer(&mut self) {
        match self.it.process.deploy.turn {
            Turn::Waiting { ahead: Some(silent), unanswered: PATIENCE } => {
                self.wait_for(silent.checked_sub(self.width()), 0)
            }
            Turn::Waiting { ahead, unanswered } => self.wait_for(ahead, unanswered),
            Turn::Launching => self.start_up_successor(),
            Turn::Over if self.declared.lifecycle.rollout == Rollout::Timed => {
                self.drain_for_deploy()
            }
            Turn::Over | Turn::StartingUp(_) | Turn::Replacing => {}
        }
    }

    /// Waits for another replica, and for the end of its own handover in an earlier deploy.
    fn wait_for(&mut self, ahead: Option<u16>, unanswered: u8) {
        match ahead {
            Some(index) => {
                self.cx.send(self.cx.block.node(index), Message::Rollout(Progress::Query))
            }
            None if self.it.process.deploy.handover.is_none() => return self.take_turn(),
            None => {}
        }
        self.it.process.deploy.turn =
            Turn::Waiting { ahead, unanswered: unanswered.saturating_add(1) };
        self.cx.set_timer(Timer::Deploy, POLL);
    }

    pub(super) fn on_progress(&mut self, from: NodeId, progress: Progress) {
        let sender = Some(self.cx.block.index_of(from));
        let is_wanted = self.is_wanted();
        let deploy = &mut self.it.process.deploy;
        match (progress, &mut deploy.turn) {
            (Progress::Query, turn) => {
                let is_pending = *turn != Turn::Over && is_wanted;
                deploy.follower = is_pending.then_some(from);
                let response = if is_pending { Progress::Pending } else { Progress::Done };
                self.cx.send(from, Message::Rollout(response));
            }
            (Progress::Pending, Turn::Waiting { ahead, unanswered }) if *ahead == sender => {
                *unanswered = 0
            }
            (Progress::Done, Turn::Waiting { ahead, .. }) if *ahead == sender => {
                self.wait_for(None, 0)
            }
            _ => {}
        }
    }

    fn take_turn(&mut self) {
        let lifecycle = &self.declared.lifecycle;
        let surges = lifecycle.rollout == Rollout::Surge
            && self.cx.index() % self.width() < self.batch()
            && self.it.process.is_ready();

        if !surges {
            self.it.process.deploy.turn = Turn::Replacing;
            self.revive();
            self.drain_for_deploy();
        } else if lifecycle.has_readiness {
            self.it.process.deploy.successor = Supervisor::default();
            self.launch_successor(Duration::ZERO);
        } else {
            let start = lifecycle.start.draw(self.cx.rng());
            self.hand_over(start);
        }
    }

    fn drain_for_deploy(&mut self) {
        if self.it.process.is_ready() {
            self.drain();
            self.cx.observations.push(Observation::Deploying(true));
        }
    }

    /// A new process has become ready on this node.
    pub(super) fn on_replaced(&mut self) {
        if self.it.process.deploy.turn == Turn::Replacing {
            self.end_turn();
        }
    }

    fn end_turn(&mut self) {
        self.it.process.deploy.turn = Turn::Over;
        if let Some(follower) = self.it.process.deploy.follower.take() {
            self.cx.send(follower, Message::Rollout(Progress::Done));
        }
    }

    fn launch_successor(&mut self, after: Duration) {
        let start = self.declared.lifecycle.start.draw(self.cx.rng());
        self.it.process.deploy.turn = Turn::Launching;
        self.cx.set_timer(Timer::Deploy, after + start);
    }

    fn start_up_successor(&mut self) {
        let Some(operation) = self.startup() else { return self.on_successor_started(true) };
        let handle = self.add_own_task(operation, Origin::startup());
        self.it.process.deploy.turn = Turn::StartingUp(handle);
        self.it.process.deploy.successor.since = self.cx.now;
        self.it.runner.start(handle, self.cx);
    }

    /// Whether a task is the start-up operation of a successor.
    pub(super) fn is_successors(&self, task: Handle) -> bool {
        self.it.process.deploy.turn == Turn::StartingUp(task)
    }

    pub(super) fn on_successor_started(&mut self, has_succeeded: bool) {
        if !self.it.process.is_ready() {
            // The replica was scaled in meanwhile.
            self.it.process.deploy.turn = Turn::Replacing;
        } else if has_succeeded {
            self.hand_over(Duration::ZERO);
        } else {
            let wait = self.it.process.deploy.successor.back_off(self.cx);
            self.cx.kernel.note(format_args!("its successor crashes, and restarts in {wait}"));
            self.launch_successor(wait);
        }
    }

    /// The successor counts as ready, though without a readiness check it may still need some time to `start`.
    fn hand_over(&mut self, start: Duration) {
        let lifecycle = &self.declared.lifecycle;
        let drain = lifecycle.drain.draw(self.cx.rng());
        let discovery = lifecycle.discovery.draw(self.cx.rng());
        let old_serves = drain.min(discovery);
        let gap = Duration(start.max(discovery).0 - old_serves.0);
        let has_started_up = lifecycle.has_readiness || self.startup().is_none();

        self.it.process.phase = Phase::Draining;
        self.it.process.deploy.handover = Some(match gap {
            Duration::ZERO if has_started_up => Handover::Switch(Duration(drain.0 - discovery.0)),
            gap => Handover::Gap(gap),
        });
        self.cx.set_timer(Timer::Handover, old_serves);
        self.cx.set_timer(Timer::Announce(true), discovery);
        self.cx.observations.push(Observation::Deploying(true));
        self.end_turn();
    }

    pub(super) fn on_handover_timer(&mut self) {
        match self.it.process.deploy.handover.take() {
            Some(Handover::Retire(switched)) => self.retire(switched),
            Some(_) if !self.is_wanted() => self.drain(),
            Some(Handover::Switch(drain)) => self.switch(drain),
            Some(Handover::Gap(gap)) => {
                self.stop();
                self.enter(Phase::Starting, gap);
                self.it.process.deploy.has_started_up = self.declared.lifecycle.has_readiness;
                self.cx.observations.push(Observation::Deploying(true));
            }
            None => {}
        }
    }

    fn switch(&mut self, drain: Duration) {
        let process = &mut self.it.process;
        process.phase = Phase::Ready;
        process.supervisor = Supervisor::default();
        process.probes = Default::default();
        process.deploy.handover = Some(Handover::Retire(self.cx.now));

        self.it.runner.cold_until = self.cx.now + self.declared.warmup.unwrap_or_default();
        self.cx.kernel.note("its successor takes over");
        self.cx.set_timer(Timer::Handover, drain);
        self.cx.observations.push(Observation::Deploying(false));
        self.probe_when_ready();
    }

    /// Resets the requests that the old process still has.
    fn retire(&mut self, switched: Time) {
        let old = self.it.runner.tasks.iter().filter(|(_, task)| task.since < switched);
        for handle in old.map(|(handle, _)| handle).collect::<Vec<_>>() {
            let is_interrupted = self.it.runner.interrupt(handle, self.cx);
            let Some(task) = self.it.runner.tasks.get_mut(handle) else { continue };
            if is_interrupted {
                if task.worker.is_none() && self.it.threads.is_limited() {
                    self.it.threads.withdraw(handle, &mut self.cx.meters.own.usage, self.cx.now);
                }
                self.end(handle, Err(Reason::Reset.into()));
            } else if let Client::Caller(caller) = task.client {
                task.client = Client::Nobody;
                self.cx.respond(caller, Err(Reason::Reset.into()));
            }
        }
    }
}

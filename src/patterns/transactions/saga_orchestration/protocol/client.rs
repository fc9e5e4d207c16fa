//! A client of an orchestrated saga: it requests one saga at a time, and never retries. After a timeout it gives up,
//! and the outcome is unknown to it. It can also read the effects of its latest saga at all services.

use super::*;
use crate::saga_orchestration::in_words;
use common::client::Requests;
use kernel::history::{Call, Key, Outcome};
use pattern::ledger::{self, Class};

/// `ledger` measures the outcome and latency of requests. This is its key for a Look; sagas have keys from 1.
const LOOK: u32 = 0;

states! {
    pub enum State {
        Idle: Quiet at (25, 50);
        Waiting: Trying at (75, 50);
    }
    moves {
        Idle -> Waiting: "begin";
        Waiting -> Idle: "outcome";
    }
}

/// The volatile state of a client.
#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    /// The queued requests, and the saga that it waits for, with its operation in the history.
    pub(crate) requests: Requests<(), (Saga, OpId)>,
    look: Option<Look>,
    /// For the checks: the last saga on which it has given up, and what the latest event did.
    pub(crate) given_up: Unhashed<Option<Saga>>,
    pub(super) reports: Unhashed<Vec<Step>>,
}

/// A read of a saga's effects at all services. Its sets have one bit for each step.
#[derive(Clone, Copy, Debug, Hash)]
struct Look {
    saga: Saga,
    answered: u8,
    visible: u8,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.set_staggered(Timer::Workload, cx.params().request_every);
        Client::default()
    }

    /// Requests a saga automatically, unless one is still running.
    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        cx.set_timer(Timer::Workload, cx.params().request_every);
        if self.requests.is_idle() {
            cx.workload("begin");
            self.enqueue(cx);
        }
    }

    pub(super) fn enqueue(&mut self, cx: &mut Context) {
        self.requests.push(());
        let serial = cx.disk.serial + self.requests.queue().len() as u32;
        ledger::open(cx, serial, Class::Write);
        self.begin_next(cx);
    }

    fn begin_next(&mut self, cx: &mut Context) {
        let params = cx.params();
        let Some(()) = self.requests.start_next() else { return };
        let saga = saga_number(cx.disk.serial, cx);
        cx.disk.serial += 1;

        let op = ledger::internal(cx, Call::Add(Key(params.model.key()), saga.0));
        cx.send(THE_ORCHESTRATOR, Message::Begin { saga, op });
        cx.set_timer(Timer::Request(saga), params.client_timeout());
        self.requests.wait((saga, op));
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Outcome { saga, completed } => {
                self.reports.0.push(Step::Ended(saga, completed));
                self.end(saga, if completed { Outcome::Done(None) } else { Outcome::Failed }, cx);
            }
            Message::StepState { saga, there } => self.on_step_state(from, saga, there, cx),
            // The other messages are for other roles.
            _ => {}
        }
    }

    pub(super) fn on_timeout(&mut self, saga: Saga, cx: &mut Context) {
        cx.note(format_args!("gives up waiting for {saga}, which may be completed or not"));
        self.given_up = Unhashed(Some(saga));
        self.end(saga, Outcome::Unknown, cx);
    }

    fn end(&mut self, saga: Saga, outcome: Outcome, cx: &mut Context) {
        // The client may have given up on this saga already.
        let Some((_, op)) = self.requests.end_if(|(awaited, _)| *awaited == saga) else { return };
        cx.cancel_timer(Timer::Request(saga));
        let serial = cx.disk.serial;
        ledger::close(cx, serial, (&outcome).into());
        cx.complete(op, outcome);
        self.begin_next(cx);
    }

    /// Asks every service whether its step of the latest saga is in effect. This overtakes queued sagas.
    pub(super) fn look(&mut self, cx: &mut Context) {
        let Some(serial) = cx.disk.serial.checked_sub(1) else {
            return cx.note("has asked for nothing yet");
        };
        let saga = saga_number(serial, cx);
        ledger::open(cx, LOOK, Class::Read);
        self.look = Some(Look { saga, answered: 0, visible: 0 });
        for step in 0..cx.params().length() {
            cx.send(cx.params().service(step), Message::Look(saga));
        }
    }

    fn on_step_state(&mut self, from: NodeId, saga: Saga, is_visible: bool, cx: &mut Context) {
        let params = cx.params();
        // The client may be reading another saga by now.
        let Some(look) = self.look.as_mut().filter(|look| look.saga == saga) else { return };
        let Some(step) = params.step_of(from) else {
            return cx.bug("the sender is not a service");
        };
        look.answered |= 1 << step;
        look.visible |= u8::from(is_visible) << step;

        if look.answered.count_ones() == u32::from(params.length()) {
            cx.note(format_args!("sees of {saga}: {}", in_words(params, look.visible)));
            self.reports.0.push(Step::Looked(saga, look.visible));
            self.look = None;
            ledger::close(cx, LOOK, ledger::Outcome::Succeeded);
        }
    }
}

/// Each of n clients uses every n-th number, so that no two sagas have the same.
fn saga_number(serial: u32, cx: &Context) -> Saga {
    Saga(serial * u32::from(cx.params().clients) + u32::from(cx.index()) + 1)
}

impl SagaOrchestration {
    /// Time for all attempts at each step, and for one further timeout at each.
    pub(crate) fn client_timeout(&self) -> Duration {
        self.step_timeout * (u64::from(self.retries) + 2) * u64::from(self.length())
    }
}

//! A client of a choreographed saga: it requests one saga at a time from the first service, and resends the request
//! until the saga has ended. It can also read how far its latest saga has come.

use super::*;
use common::transaction::Tid;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::ledger::{self, Class};

/// The ledger measures the outcome and latency of requests. This is its key for a Look; sagas have keys from 1.
const LOOK: u32 = 0;

states! {
    /// Whether it waits for the end of a saga.
    pub enum State {
        Idle: Quiet at (20, 50);
        Waiting: Trying at (80, 50);
    }
    moves {
        Idle -> Waiting: "begin"; Waiting -> Idle: "ended";
    }
}

/// The volatile state of a client.
#[derive(Clone, Debug, Default, Hash)]
pub struct Client {
    /// The queued requests, and the saga that it waits for, with its operation in the history.
    pub sagas: Requests<(), (u32, Unhashed<OpId>)>,
    /// For the checks: the saga and the steps in its latest message, if that was a Progress.
    pub seen: Unhashed<Option<(u32, u8)>>,
}

impl Client {
    pub(super) fn boot(cx: &mut Context) -> Client {
        cx.set_staggered(Timer::Workload, cx.params().every);
        Client::default()
    }

    /// Requests a saga automatically, unless one is still running.
    pub fn on_workload(&mut self, cx: &mut Context) {
        cx.set_timer(Timer::Workload, cx.params().every);
        if self.sagas.is_idle() {
            cx.workload("begin");
            self.add(cx);
        }
    }

    /// Queues a saga.
    pub fn add(&mut self, cx: &mut Context) {
        self.sagas.push(());
        let serial = cx.disk.serial + self.sagas.queue().len() as u32;
        ledger::open(cx, serial, Class::Write);
        self.begin_next(cx);
    }

    fn begin_next(&mut self, cx: &mut Context) {
        let Some(()) = self.sagas.start_next() else { return };
        // The counter is on disk, or after a restart a new saga would be mistaken for an old one.
        cx.disk.serial += 1;
        let saga = latest_saga(cx);
        let op = ledger::internal(cx, Call::Add(Key(b's'), saga));
        self.sagas.wait((saga, Unhashed(op)));
        self.ask(cx);
    }

    /// Sends the request. The timer calls this again until the saga has ended.
    pub fn ask(&self, cx: &mut Context) {
        let Some((saga, _)) = self.sagas.waiting() else {
            return cx.bug("no request is in flight");
        };
        cx.send(cx.params().service(0), Message::Begin(*saga));
        cx.set_timer(Timer::Answer, cx.params().patience);
    }

    pub fn on_message(&mut self, cx: &mut Context, message: Message) {
        self.seen = Unhashed(None);
        match message {
            Message::Ended { saga, completed } => {
                // A response about another saga is late or a duplicate.
                let Some((_, op)) = self.sagas.end_if(|(awaited, _)| *awaited == saga) else {
                    return;
                };
                cx.cancel_timer(Timer::Answer);

                let outcome = if completed { Outcome::Done(None) } else { Outcome::Failed };
                let serial = cx.disk.serial;
                ledger::close(cx, serial, (&outcome).into());
                cx.complete(op.0, outcome);
                self.begin_next(cx);
            }
            Message::Progress(saga, steps) => {
                cx.note(format_args!("sees of S{saga}: {}", cx.params().step_names(steps)));
                self.seen = Unhashed(Some((saga, steps)));
                ledger::close(cx, LOOK, ledger::Outcome::Succeeded);
            }
            // The other messages are for other roles.
            _ => {}
        }
    }
}

/// Asks which steps of the latest saga are done. This overtakes queued sagas, and is not retried.
pub(super) fn look(cx: &mut Context) {
    if cx.disk.serial == 0 {
        return cx.note("has asked for nothing yet");
    }
    ledger::open_another(cx, LOOK, Class::Read);
    cx.send(cx.params().service(0), Message::Look(latest_saga(cx)));
}

/// The number of this client's latest saga, which no other client uses.
fn latest_saga(cx: &Context) -> u32 {
    Tid::of(cx.index(), cx.params().clients, cx.disk.serial - 1).0
}

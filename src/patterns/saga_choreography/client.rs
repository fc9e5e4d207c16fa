//! A client: asks the first service for one saga after another, and may look how far its latest one has come.

use super::{Message, SagaChoreography, Timer};
use crate::common::client::Requests;
use crate::common::transaction::Tid;
use crate::common::turn::Turn;
use crate::common::unhashed::Unhashed;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::prelude::*;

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
    /// The saga that it waits for, and how many it will ask for.
    pub sagas: Requests<(), (u32, Unhashed<OpId>)>,
    /// What its last event has shown of a saga, for the checks: the steps that are taken, as bits.
    pub seen: Unhashed<Option<(u32, u8)>>,
}

impl Client {
    pub fn state(&self) -> State {
        if self.sagas.is_idle() { State::Idle } else { State::Waiting }
    }

    pub fn on_message(&mut self, turn: &mut Turn<SagaChoreography>, message: Message) {
        self.seen = Unhashed(None);
        match message {
            Message::Ended { saga, completed } => {
                let Some((_, op)) = self.sagas.end_if(|(waits, _)| *waits == saga) else { return };
                turn.cx.cancel_timer(Timer::Answer);
                let outcome = if completed { Outcome::Done(None) } else { Outcome::Failed };
                turn.cx.complete(op.0, outcome);
                self.begin(turn);
            }
            Message::Progress(saga, steps) => {
                let names = turn.rules.steps(steps);
                turn.cx.note(format_args!("sees of S{saga}: {names}"));
                self.seen = Unhashed(Some((saga, steps)));
            }
            // These are for the other roles.
            _ => {}
        }
    }

    /// Its next saga is due, unless it waits for another one.
    pub fn on_workload(&mut self, turn: &mut Turn<SagaChoreography>) {
        turn.rules.workload().due(turn.cx);
        if self.sagas.is_idle() {
            turn.cx.workload("begin");
            self.add(turn);
        }
    }

    /// It is to ask for a saga.
    pub fn add(&mut self, turn: &mut Turn<SagaChoreography>) {
        self.sagas.push(());
        self.begin(turn);
    }

    fn begin(&mut self, turn: &mut Turn<SagaChoreography>) {
        let Some(()) = self.sagas.start_next() else { return };
        turn.disk.serial += 1;
        let saga = latest(turn);
        let op = Unhashed(turn.cx.invoke(Call::Add(Key(b's'), saga)));
        self.sagas.wait((saga, op));
        self.ask(turn);
    }

    /// Asks for its saga, and will repeat that.
    pub fn ask(&self, turn: &mut Turn<SagaChoreography>) {
        let Some((saga, _)) = self.sagas.waiting() else {
            return turn.cx.bug("no request is in flight");
        };
        turn.cx.send(turn.rules.service(0), Message::Begin(*saga));
        turn.cx.set_timer(Timer::Answer, turn.rules.patience);
    }

    pub fn show(&self, view: &mut NodeView) {
        if let Some((saga, _)) = self.sagas.waiting() {
            view.badge(format_args!("S{saga}"), format_args!("waits for the end of S{saga}"));
        }
    }
}

/// Asks how far the latest saga has come.
pub fn look(turn: &mut Turn<SagaChoreography>) {
    match turn.disk.serial {
        0 => turn.cx.note("has asked for nothing yet"),
        _ => turn.cx.send(turn.rules.service(0), Message::Look(latest(turn))),
    }
}

/// The number of a client's latest saga.
fn latest(turn: &Turn<SagaChoreography>) -> u32 {
    Tid::of(turn.cx.index(), turn.rules.clients, turn.disk.serial - 1).0
}

//! An instance of the account service. For each command it loads the events of the account, computes the
//! state from them, decides, and appends an event. It keeps nothing in between.

use super::account::{Account, Code, Command};
use super::{Change, EventSourcing, Message, Metric, Order, Query, Snapshot, Timer};
use crate::common::client::Requests;
use crate::common::turn::Turn;
use crate::common::unhashed::Unhashed;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::prelude::*;

states! {
    /// What a service is doing.
    pub enum State {
        Idle: Quiet at (12, 50);
        /// Waits for the events of the account.
        Loading: Trying at (50, 20);
        /// Has decided, and waits for the store to take the event.
        Appending: Leading at (88, 50);
    }
    moves {
        Idle -> Loading: "command"; Loading -> Appending: "decided";
        Loading -> Idle: "refused, or balance known"; Appending -> Idle: "appended";
        Appending -> Loading: "conflict";
    }
}

/// What a service keeps in memory.
#[derive(Clone, Debug, Hash)]
pub struct Service {
    pub(super) state: State,
    pub(super) requests: Requests<Order, Open>,
    /// The account that it has computed last.
    pub(super) last: Option<(Key, Account)>,
    /// For the checks: the command that its last event has ended. Queries are not among them.
    pub(super) ended: Unhashed<Option<Ended>>,
}

/// A command that has ended.
#[derive(Clone, Copy, Debug)]
pub(super) struct Ended {
    pub(super) order: Order,
    /// The number by which the store knows it.
    pub(super) number: u32,
    /// The state on which it was decided.
    pub(super) basis: Account,
    pub(super) succeeded: bool,
}

/// The command that a service works on.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Open {
    pub(super) order: Order,
    op: Unhashed<OpId>,
    /// The number of the command, which the store knows it by.
    command: u32,
    /// The number of the request that waits for its answer.
    request: u32,
    /// The event that was decided on.
    change: Option<Change>,
    /// The state that was loaded last.
    basis: Account,
}

impl Service {
    pub(super) fn boot(turn: &mut Turn<EventSourcing>) -> Service {
        turn.disk.release = turn.disk.release.max(turn.rules.release);
        turn.rules.workload().start(turn.cx);
        Service {
            state: State::Idle,
            requests: Requests::default(),
            last: None,
            ended: Unhashed(None),
        }
    }

    /// The account and the operation of the command that it works on.
    pub(super) fn command(&self) -> Option<(Key, OpId)> {
        self.requests.waiting().map(|open| (open.order.account, open.op.0))
    }

    /// The next command of its own is due.
    pub(super) fn on_workload(&mut self, turn: &mut Turn<EventSourcing>) {
        turn.rules.workload().due(turn.cx);
        let deposits = turn.cx.rng().below(2) == 0;
        let (command, input) = match self.last {
            None => (Command::Open, "open a"),
            Some(_) if deposits => (Command::Deposit(50), "deposit 50 to a"),
            Some(_) => (Command::Withdraw(40), "withdraw 40 from a"),
        };
        turn.cx.workload(input);
        self.handle(turn, Order { account: Key(b'a'), command });
    }

    /// The next release starts with nothing in memory. A command for which events are being loaded begins again.
    pub(super) fn deploy(&mut self, turn: &mut Turn<EventSourcing>) {
        turn.disk.release = (turn.disk.release + 1).min(3);
        self.last = None;
        if let Some(open) = self.requests.waiting_mut().filter(|open| open.change.is_none()) {
            open.request = turn.disk.next();
            self.ask(turn);
        }
    }

    pub(super) fn handle(&mut self, turn: &mut Turn<EventSourcing>, order: Order) {
        self.requests.push(order);
        self.start_next(turn);
    }

    fn start_next(&mut self, turn: &mut Turn<EventSourcing>) {
        let Some(order) = self.requests.start_next() else { return };
        let account = order.account;
        let op = Unhashed(turn.cx.invoke(match order.command {
            Command::Balance(_) => Call::Read(account),
            Command::Open => Call::Append(account, 0),
            Command::Deposit(amount) | Command::Withdraw(amount) | Command::Charge(amount) => {
                Call::Append(account, amount)
            }
        }));
        let command = turn.disk.next();
        let basis = Account::default();
        self.requests.wait(Open { order, op, command, request: command, change: None, basis });
        self.ask(turn);
    }

    /// Sends the request that waits for its answer, perhaps again.
    pub(super) fn ask(&mut self, turn: &mut Turn<EventSourcing>) {
        let Some(Open { order, request, change, .. }) = self.requests.waiting() else {
            return turn.cx.bug("no request is in flight");
        };
        let account = order.account;
        let message = if let Some(change) = *change {
            self.state = State::Appending;
            Message::Append(*request, account, change)
        } else {
            self.state = State::Loading;
            let until = if let Command::Balance(until) = order.command { until } else { None };
            Message::Load(*request, Query { account, release: turn.disk.release, until })
        };
        turn.cx.send(turn.rules.store(), message);
        turn.cx.set_timer(Timer::Request, turn.rules.timeout);
    }

    pub(super) fn on_message(&mut self, turn: &mut Turn<EventSourcing>, message: Message) {
        let Some(open) = self.requests.waiting_mut() else { return };
        let Order { account, command } = open.order;
        let release = turn.disk.release;
        let code = Code { release, upcasts: turn.rules.upcasting };
        match message {
            Message::Events(request, snapshot, events) if request == open.request => {
                turn.cx.measure(Metric::Replayed, events.len() as u32);
                let state = snapshot.after(events, code);
                (self.last, open.basis) = (Some((account, state)), state);
                if let Command::Balance(_) = command {
                    let balance = u32::try_from(state.balance).ok();
                    return self.end(turn, Outcome::Done(balance));
                }
                let Some(event) = state.decide(command, release) else {
                    return self.end(turn, Outcome::Refused);
                };
                open.change =
                    Some(Change { event, command: open.command, expected: state.version });
                open.request = turn.disk.next();
                self.ask(turn);
            }
            Message::Appended(request, version) if request == open.request => {
                let event = open.change.map(|it| it.event);
                // If the store does not compare versions, there may be events that the service has not seen.
                let last = self.last.map(|(_, state)| state.after(event, code));
                self.last = last.filter(|it| it.version == version).map(|it| (account, it));
                let every = u32::from(turn.rules.snapshot_every);
                if let Some((_, state)) = self.last
                    && every > 0
                    && version.is_multiple_of(every)
                {
                    let snapshot = Snapshot { release, state };
                    turn.cx.send(turn.rules.store(), Message::Save(account, snapshot));
                }
                self.end(turn, Outcome::Done(None));
            }
            Message::Conflict(request) if request == open.request => {
                turn.cx.measure(Metric::Conflicts, 1);
                (open.change, open.request) = (None, turn.disk.next());
                self.ask(turn);
            }
            // An answer that came twice.
            _ => {}
        }
    }

    fn end(&mut self, turn: &mut Turn<EventSourcing>, outcome: Outcome) {
        if let Some(open) = self.requests.end() {
            if outcome != Outcome::Refused && open.change.is_some() {
                turn.cx.measure(Metric::Done, 1);
            }
            let Open { order, command: number, basis, .. } = open;
            let ended = Ended { order, number, basis, succeeded: outcome != Outcome::Refused };
            self.ended.0 = Some(ended).filter(|_| !matches!(order.command, Command::Balance(_)));
            turn.cx.complete(open.op.0, outcome);
        }
        self.state = State::Idle;
        turn.cx.cancel_timer(Timer::Request);
        self.start_next(turn);
    }
}

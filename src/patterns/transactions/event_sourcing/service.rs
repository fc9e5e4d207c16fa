//! An instance of the account service. For each command it loads the events of the account, computes the
//! state from them, decides, and appends an event. It keeps nothing in between.

use super::account::{Account, Code, Command};
use super::{Change, EventSourcing, Message, Metric, Order, Query, Snapshot, Timer};
use common::client::Requests;
use common::context::Context;
use common::unhashed::Unhashed;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::ledger::{self, Class};
use pattern::prelude::*;

states! {
    /// What a service is doing.
    pub enum State {
        Idle: Quiet at (12, 50);
        /// Waits for the events of the account.
        Loading: Trying at (50, 20);
        /// Has decided, and waits for the store to append the event.
        Appending: Leading at (88, 50);
    }
    moves {
        Idle -> Loading: "command"; Loading -> Appending: "decided";
        Loading -> Idle: "rejected, or query done"; Appending -> Idle: "appended";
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
    pub(super) fn boot(ctx: &mut Context<EventSourcing>) -> Service {
        ctx.disk.release = ctx.disk.release.max(ctx.rules.release);
        ctx.rules.workload().start(ctx.cx);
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
    pub(super) fn on_workload(&mut self, ctx: &mut Context<EventSourcing>) {
        ctx.rules.workload().due(ctx.cx);
        let deposits = ctx.cx.rng().below(2) == 0;
        let (command, input) = match self.last {
            None => (Command::Open, "open a"),
            Some(_) if deposits => (Command::Deposit(50), "deposit 50 to a"),
            Some(_) => (Command::Withdraw(40), "withdraw 40 from a"),
        };
        ctx.cx.workload(input);
        self.handle(ctx, Order { account: Key(b'a'), command });
    }

    /// The next release starts with nothing in memory. A command for which events are being loaded begins again.
    pub(super) fn deploy(&mut self, ctx: &mut Context<EventSourcing>) {
        ctx.disk.release = (ctx.disk.release + 1).min(3);
        self.last = None;
        if let Some(open) = self.requests.waiting_mut().filter(|open| open.change.is_none()) {
            open.request = ctx.disk.next();
            self.ask(ctx);
        }
    }

    pub(super) fn handle(&mut self, ctx: &mut Context<EventSourcing>, order: Order) {
        let is_read = matches!(order.command, Command::Balance(_));
        ledger::enqueue(ctx.cx, if is_read { Class::Read } else { Class::Write });
        self.requests.push(order);
        self.start_next(ctx);
    }

    fn start_next(&mut self, ctx: &mut Context<EventSourcing>) {
        let Some(order) = self.requests.start_next() else { return };
        let account = order.account;
        let op = Unhashed(ctx.cx.invoke(match order.command {
            Command::Balance(_) => Call::Read(account),
            Command::Open => Call::Append(account, 0),
            Command::Deposit(amount) | Command::Withdraw(amount) | Command::Charge(amount) => {
                Call::Append(account, amount)
            }
        }));
        let command = ctx.disk.next();
        let basis = Account::default();
        self.requests.wait(Open { order, op, command, request: command, change: None, basis });
        self.ask(ctx);
    }

    /// Sends the request that waits for its answer, perhaps again.
    pub(super) fn ask(&mut self, ctx: &mut Context<EventSourcing>) {
        let Some(Open { order, request, change, .. }) = self.requests.waiting() else {
            return ctx.cx.bug("no request is in flight");
        };
        let account = order.account;
        let message = if let Some(change) = *change {
            self.state = State::Appending;
            Message::Append(*request, account, change)
        } else {
            self.state = State::Loading;
            let until = if let Command::Balance(until) = order.command { until } else { None };
            Message::Load(*request, Query { account, release: ctx.disk.release, until })
        };
        ctx.cx.send(ctx.rules.store(), message);
        ctx.cx.set_timer(Timer::Request, ctx.rules.timeout);
    }

    pub(super) fn on_message(&mut self, ctx: &mut Context<EventSourcing>, message: Message) {
        let Some(open) = self.requests.waiting_mut() else { return };
        let Order { account, command } = open.order;
        let release = ctx.disk.release;
        let code = Code { release, upcasts: ctx.rules.upcasting };
        match message {
            Message::Events(request, snapshot, events) if request == open.request => {
                ctx.cx.measure(Metric::Replayed, events.len() as u32);
                let state = snapshot.after(events, code);
                (self.last, open.basis) = (Some((account, state)), state);
                if let Command::Balance(_) = command {
                    let balance = u32::try_from(state.balance).ok();
                    return self.end(ctx, Outcome::Done(balance));
                }
                let Some(event) = state.decide(command, release) else {
                    return self.end(ctx, Outcome::Refused);
                };
                open.change =
                    Some(Change { event, command: open.command, expected: state.version });
                open.request = ctx.disk.next();
                self.ask(ctx);
            }
            Message::Appended(request, version) if request == open.request => {
                let event = open.change.map(|it| it.event);
                // If the store does not compare versions, there may be events that the service has not seen.
                let last = self.last.map(|(_, state)| state.after(event, code));
                self.last = last.filter(|it| it.version == version).map(|it| (account, it));
                let every = u32::from(ctx.rules.snapshot_every);
                if let Some((_, state)) = self.last
                    && every > 0
                    && version.is_multiple_of(every)
                {
                    let snapshot = Snapshot { release, state };
                    ctx.cx.send(ctx.rules.store(), Message::Save(account, snapshot));
                }
                self.end(ctx, Outcome::Done(None));
            }
            Message::Conflict(request) if request == open.request => {
                ctx.cx.measure(Metric::Conflicts, 1);
                (open.change, open.request) = (None, ctx.disk.next());
                self.ask(ctx);
            }
            // An answer that came twice.
            _ => {}
        }
    }

    fn end(&mut self, ctx: &mut Context<EventSourcing>, outcome: Outcome) {
        if let Some(open) = self.requests.end() {
            if outcome != Outcome::Refused && open.change.is_some() {
                ctx.cx.measure(Metric::Done, 1);
            }
            let Open { order, command: number, basis, .. } = open;
            let ended = Ended { order, number, basis, succeeded: outcome != Outcome::Refused };
            self.ended.0 = Some(ended).filter(|_| !matches!(order.command, Command::Balance(_)));
            ctx.cx.complete(open.op.0, outcome);
        }
        self.state = State::Idle;
        ctx.cx.cancel_timer(Timer::Request);
        self.start_next(ctx);
    }
}

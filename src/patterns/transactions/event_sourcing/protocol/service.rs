//! An instance of the account service, which runs one command at a time. It loads the account's events, replays them,
//! decides, and appends an event; after a conflict it starts over. No decision rests on state from an earlier command.

use super::account::{Code, LATEST_RELEASE};
use super::*;
use common::client::Requests;
use common::unhashed::Unhashed;
use kernel::history::{Call, Outcome};
use kernel::ids::OpId;
use pattern::ledger::{self, Class};

states! {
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

#[derive(Clone, Debug, Default, Hash)]
pub struct Service {
    pub(crate) requests: Requests<Order, Running>,
    /// The account whose state was computed last.
    pub(crate) last: Option<(Key, Account)>,
    /// For the checks: the command that the latest handler has ended, unless it was a query.
    pub(crate) ended: Unhashed<Option<Ended>>,
}

/// The command that a service is running.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Running {
    pub(crate) order: Order,
    pub(crate) op: Unhashed<OpId>,
    /// The command's id, which stays the same after a conflict.
    pub(crate) id: u32,
    /// The id of the request in flight. Each Load and Append gets a new one, but keeps it when it is resent.
    request: u32,
    /// The event to append; `None` while the service is loading.
    change: Option<Change>,
    /// The state on which the command was decided.
    pub(crate) basis: Account,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Ended {
    pub(crate) command: Running,
    pub(crate) succeeded: bool,
}

impl Service {
    pub(super) fn boot(cx: &mut Context) -> Service {
        // A restart does not undo a deployment.
        cx.disk.release = cx.disk.release.max(cx.params().release);
        cx.set_staggered(Timer::Workload, cx.params().every);
        Service::default()
    }

    pub(crate) fn state(&self) -> State {
        match self.requests.waiting() {
            None => State::Idle,
            Some(Running { change: None, .. }) => State::Loading,
            Some(_) => State::Appending,
        }
    }

    /// Makes an automatic command. The service tries to open the account until it knows its state.
    pub(super) fn on_workload(&mut self, cx: &mut Context) {
        cx.set_timer(Timer::Workload, cx.params().every);
        let deposits = cx.rng().below(2) == 0;
        let (command, input) = match self.last {
            None => (Command::Open, "open a"),
            Some(_) if deposits => (Command::Deposit(50), "deposit 50 to a"),
            Some(_) => (Command::Withdraw(40), "withdraw 40 from a"),
        };
        cx.workload(input);
        self.enqueue(Order { account: Key(b'a'), command }, cx);
    }

    pub(super) fn enqueue(&mut self, order: Order, cx: &mut Context) {
        let is_read = matches!(order.command, Command::Balance(_));
        ledger::enqueue(cx, if is_read { Class::Read } else { Class::Write });
        self.requests.push(order);
        self.start_next(cx);
    }

    fn start_next(&mut self, cx: &mut Context) {
        let Some(order) = self.requests.start_next() else { return };
        let op = Unhashed(cx.invoke(match order.command {
            Command::Balance(_) => Call::Read(order.account),
            Command::Open => Call::Append(order.account, 0),
            Command::Deposit(amount) | Command::Withdraw(amount) | Command::Charge(amount) => {
                Call::Append(order.account, amount)
            }
        }));
        let id = next_id(cx);
        let basis = Account::default();
        self.requests.wait(Running { order, op, id, request: id, change: None, basis });
        self.send_request(cx);
    }

    /// Sends Append if the command is decided, and Load otherwise. The timer repeats this until the store responds.
    pub(super) fn send_request(&self, cx: &mut Context) {
        let Some(&Running { order, request, change, .. }) = self.requests.waiting() else {
            return cx.bug("no request is in flight");
        };
        let message = if let Some(change) = change {
            Message::Append(request, order.account, change)
        } else {
            let until = if let Command::Balance(until) = order.command { until } else { None };
            Message::Load(
                request,
                Query { account: order.account, release: cx.disk.release, until },
            )
        };
        cx.send(cx.params().store(), message);
        cx.set_timer(Timer::Request, cx.params().timeout);
    }

    /// Moves on to the next step, under a new id so that late responses to the previous one are ignored.
    fn next_request(&mut self, change: Option<Change>, cx: &mut Context) {
        if let Some(running) = self.requests.waiting_mut() {
            running.change = change;
            running.request = next_id(cx);
            self.send_request(cx);
        }
    }

    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        let Some(&running) = self.requests.waiting() else { return };
        match message {
            Message::Events(request, snapshot, events) if request == running.request => {
                cx.measure(Metric::Replayed, events.len() as u32);
                self.decide(snapshot.after(events, installed_code(cx)), cx);
            }
            Message::Appended(request, version) if request == running.request => {
                self.on_appended(running, version, cx);
            }
            // The stream has grown, so the decision may be wrong. The service loads the account again.
            Message::Conflict(request) if request == running.request => {
                cx.measure(Metric::Conflicts, 1);
                self.next_request(None, cx);
            }
            // A duplicate, or a late response to an earlier request.
            _ => {}
        }
    }

    fn decide(&mut self, state: Account, cx: &mut Context) {
        let Some(running) = self.requests.waiting_mut() else { return };
        let Order { account, command } = running.order;
        running.basis = state;
        self.last = Some((account, state));

        if let Command::Balance(_) = command {
            self.end(Outcome::Done(u32::try_from(state.balance).ok()), cx);
        } else if let Some(event) = state.decide(command, cx.disk.release) {
            let change = Change { event, command: running.id, expected: state.version };
            self.next_request(Some(change), cx);
        } else {
            self.end(Outcome::Refused, cx);
        }
    }

    fn on_appended(&mut self, running: Running, version: u32, cx: &mut Context) {
        let account = running.order.account;

        // If the store does not check versions, it may have appended events in between. Then the state is unknown.
        let event = running.change.map(|change| change.event);
        let state = self.last.map(|(_, state)| state.after(event, installed_code(cx)));
        self.last = state.filter(|state| state.version == version).map(|state| (account, state));

        // A snapshot is only a cache, so it is neither acknowledged nor resent.
        let interval = u32::from(cx.params().snapshot_every);
        if let Some((_, state)) = self.last
            && interval > 0
            && version.is_multiple_of(interval)
        {
            let snapshot = Snapshot { release: cx.disk.release, state };
            cx.send(cx.params().store(), Message::Save(account, snapshot));
        }
        self.end(Outcome::Done(None), cx);
    }

    fn end(&mut self, outcome: Outcome, cx: &mut Context) {
        if let Some(command) = self.requests.end() {
            let succeeded = outcome != Outcome::Refused;
            if succeeded && command.change.is_some() {
                cx.measure(Metric::Done, 1);
            }
            if !matches!(command.order.command, Command::Balance(_)) {
                self.ended.0 = Some(Ended { command, succeeded });
            }
            cx.complete(command.op.0, outcome);
        }
        cx.cancel_timer(Timer::Request);
        self.start_next(cx);
    }

    /// Installs the next release, which must not build on what the old one has computed.
    pub(super) fn deploy(&mut self, cx: &mut Context) {
        cx.disk.release = (cx.disk.release + 1).min(LATEST_RELEASE);
        self.last = None;

        // The response to a Load in flight could bring a snapshot of the old release.
        if self.requests.waiting().is_some_and(|running| running.change.is_none()) {
            self.next_request(None, cx);
        }
    }
}

fn next_id(cx: &mut Context) -> u32 {
    cx.disk.last_id += 1;
    cx.disk.last_id
}

fn installed_code(cx: &Context) -> Code {
    Code { release: cx.disk.release, upcasts: cx.params().upcasting }
}

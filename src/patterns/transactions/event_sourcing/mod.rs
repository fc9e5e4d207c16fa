//! Event sourcing: an account is stored as the events that have happened to it, and its balance is computed
//! from them.
//!
//! After M. Fowler, *Event Sourcing* (2005), and G. Young, *CQRS Documents* (2010), for streams, expected
//! versions and snapshots, and *Versioning in an Event Sourced System* (2017), for old schemas.
//!
//! # How it works
//!
//! The event **store** ([`EventStore`]) only appends. A **service** that gets a command loads the events
//! of the account, folds them into its state, decides, and appends the event that follows
//! (`service`, `account`). It says on which version of the account it has decided. If there is a newer
//! one, the store refuses the event, and the service begins again.
//!
//! After every few events, a service saves a **snapshot** of the state, so that the events before need not
//! be loaded again. A snapshot is only good for the release of the program that has computed it.
//!
//! `doc.md` says where this differs from its sources.

mod account;
#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod service;
mod testimony;

use crate::shared::event_store::EventStore;
use account::{Account, Command, Event};
use common::client::Workload;
use common::context::Context;
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::clients::{Evidence, Testimony};
use pattern::prelude::*;
use properties::PROPERTIES;
use service::{Service, State};

params! {
    /// The parameters.
    pub struct EventSourcing {
        /// How many instances of the account service there are.
        services: u16 = 2, "Services", in 1..=6;
        /// How many events of an account come between two snapshots; 0 turns snapshots off.
        snapshot_every: u16 = 5, "Events per snapshot", in 0..=1000;
        /// The release that services start with: 1 writes events in an old schema, 1 and 2 ignore fees, and 3 is correct.
        release: u16 = 3, "Release", in 1..=3;
        /// How long a service waits for the store before it retries.
        timeout: Duration = ms(250), "Request timeout", in ms(5)..=secs(60);
        /// How often each service gets a command by itself; 0ms turns this off.
        every: Duration = ms(400), "Command interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// Two services decide on the same version, and the second misses what the first one did.
        expected_version = "expected-version", "Expected version", breaks "no-lost-update";
        /// A new release does not understand old events, and leaves them out of the balance.
        upcasting = "upcasting", "Upcasting of old events", breaks "fold";
        /// Fixed code continues from a balance that the buggy code computed.
        own_snapshots = "own-snapshots", "Discard snapshots of other releases", breaks "fold";
    }
}

messages! {
    /// A message between a service and the store.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A service needs the events of an account, perhaps only those until some time.
        Load(u32, Query), Wedge, Trying;
        /// The last snapshot, and all events after it.
        Events(u32, Account, Vec<Event>), Diamond, Good;
        /// A service has decided on a command, and sends the version that it expects.
        Append(u32, Key, Change), Dart, Leading;
        /// The event is stored, and the account has this version.
        Appended(u32, u32), Ring, Good;
        /// There are events that the service has not seen: it has to decide again.
        Conflict(u32), BarredRing, Bad;
        /// A service has computed a state that others can start from.
        Save(Key, Snapshot), Dart, Quiet;
    }
}

/// Which events a service needs.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Query {
    account: Key,
    /// The release of the service, for which a snapshot has to be good.
    release: u16,
    /// The last time that matters, unless all events do.
    until: Option<Time>,
}

/// An event that a service wants to append.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Change {
    event: Event,
    /// The number of the service’s command, by which a repeated request is recognised.
    command: u32,
    /// The version on which the service has decided.
    expected: u32,
}

/// A state that was computed before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Snapshot {
    /// The release of the service that has computed it.
    release: u16,
    state: Account,
}

/// A command for an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Order {
    account: Key,
    command: Command,
}

timers! {
    pub enum Timer {
        /// The store has not responded.
        Request = "request timeout", ring;
        /// The next command is due.
        Workload = "next command";
    }
}

states! { pub enum Storing { Up: Quiet at (50, 50); } moves {} }

roles! {
    SERVICE = Role { name: "service", prefix: "s", diagram: State::DIAGRAM, ..Role::NODE };
    STORE = Role {
        name: "event store",
        prefix: "e",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: Storing::DIAGRAM,
        ..Role::NODE
    };
}

inputs! {
    pub enum Input {
        /// Opens an account, which has no money.
        Open(Order) = "open a", for SERVICE;
        /// Puts money into an account.
        Deposit(Order) = "deposit 100 to a", for SERVICE;
        /// Takes money out of an account, if there is enough.
        Withdraw(Order) = "withdraw 30 from a", for SERVICE;
        /// Charges a fee, even if there is not enough money.
        Charge(Order) = "charge 5 to a", for SERVICE;
        /// Asks for a balance; without a time, for the present one.
        Balance(Order) = "balance of a at 1.2s", for SERVICE;
        /// Deploys the next release to the service.
        Deploy = "deploy", for SERVICE;
    }
}

metrics! {
    enum Metric {
        /// What the events and the snapshots take.
        Stored = "size of events and snapshots", "bytes";
        /// What a table with the balances would take.
        Balances = "size of balances", "bytes";
        /// How many events were loaded for a command.
        Replayed = "events replayed";
        Done = "events appended";
        Conflicts = "conflicts";
    }
}

/// The size of a row with an event in PostgreSQL, in bytes: a header of 28, the position, the account, the
/// version, the type, the time, the amount, and the number of the command.
const EVENT_SIZE: u32 = 88;
/// The size of a row with the account, its version and its balance.
const BALANCE_SIZE: u32 = 48;

const INFO: Info = Info {
    id: "event-sourcing",
    name: "Event sourcing",
    family: "Distributed transactions",
    summary: "An account is stored as an append-only stream of events, and its balance is computed by replaying them.",
    question: "Can two services spend the same money?",
    terms: "event store, append-only, aggregate, snapshot, replay, temporal query, audit log, optimistic concurrency, upcasting, expected version, lost update, schema evolution, EventStoreDB, Axon",
    doc: pattern::doc!("doc.md"),
    trial: "pattern event-sourcing every=100ms",
    trials: &[
        ("upcasting", "pattern event-sourcing release=1 every=200ms\nat 2s input s0 deploy"),
        (
            "own-snapshots",
            "\
pattern event-sourcing snapshot_every=2 release=2 every=200ms
at 1s input s0 charge 5 to a
at 2s input s0 deploy",
        ),
    ],
    workload: "every=0ms",
    miniature: "\
pattern event-sourcing snapshot_every=2 every=0ms
at 1s input s0 open a
at 1s input s1 open a",
    arrangement: Arrangement::Tiers,
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// What does it cost to keep all events? Their size grows with each one, and that of the balances does not.
        "Storage, in bytes": Lines, every ms(250) => {
            "events and snapshots", Leading, level Metric::Stored;
            "balances alone", Quiet, level Metric::Balances;
        }
        /// How much has to be loaded for a command? Snapshots keep it short.
        "Events replayed per command": Lines, every ms(250) => {
            "median", Quiet, quantile Metric::Replayed, 500;
            "maximum", Trying, quantile Metric::Replayed, 1_000;
        }
        /// How many commands succeed? After a conflict, a service has to decide again, because another one was faster.
        "Events and conflicts per 500 ms": Bars, every ms(500) => {
            "appended", Good, count Metric::Done;
            "conflicts", Bad, count Metric::Conflicts;
        }
    },
    ..Info::EMPTY
};

/// What a running machine keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// An instance of the account service.
    Service(Service),
    /// The event store.
    Store,
}

impl Node {
    /// Forgets what the last event has left for the checks.
    fn begin_event(&mut self) {
        if let Node::Service(service) = self {
            service.ended.0 = None;
        }
    }
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// Service: the release that is installed.
    release: u16,
    /// Service: the number of its last request.
    serial: u32,
    /// Store: the events of all accounts.
    events: EventStore<Key, Entry>,
    /// Store: the last snapshot of each account.
    snapshots: VecMap<Key, Snapshot>,
}

/// An event as it is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Entry {
    change: Change,
    /// When it was appended, by the store’s clock.
    at: Time,
    /// The service that has decided.
    service: NodeId,
}

impl Disk {
    /// The number of a service’s next request.
    fn next(&mut self) -> u32 {
        self.serial += 1;
        self.serial
    }

    fn show(&self, view: &mut NodeView) {
        if self.release > 0 {
            common::fact!(view, "release {}", self.release);
            view.field("release", self.release);
        }
        if let Some(last) = self.events.after(0).next_back() {
            let snapshot = self.snapshots.get(&last.stream).map(|it| it.state);
            let snapshot = snapshot.map(|it| format!("{} at version {}", it.balance, it.version));
            common::fact!(view, self.events.position() => "event");
            view.field("events", self.events.position());
            view.field("last event", last.event.change.event);
            view.list("snapshot", snapshot);
        }
    }
}

common::entry!(EventSourcing);

impl Pattern for EventSourcing {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<EventSourcing>] = EventSourcing::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<EventSourcing>] = EventSourcing::SAFEGUARDS;
    const PROPERTIES: &'static [Property<EventSourcing>] = PROPERTIES;
    const SCOPES: &'static [Scope<EventSourcing>] = EventSourcing::SCOPES;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<EventSourcing>> = Illustration::by::<figure::Stream>();

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = properties::Audit;

    fn topology(&self) -> Vec<u16> {
        vec![self.services, 1]
    }

    fn boot(&self, disk: &mut Disk, cx: &mut Cx<EventSourcing>) -> Node {
        match cx.role() {
            SERVICE => Node::Service(Service::boot(&mut Context::new(self, disk, cx))),
            _ => Node::Store,
        }
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<EventSourcing>,
    ) {
        let ctx = &mut Context::new(self, disk, cx);
        node.begin_event();
        match node {
            Node::Service(service) => service.on_message(ctx, message),
            Node::Store => {
                if let Some(answer) = store(ctx, from, message) {
                    ctx.cx.send(from, answer);
                }
            }
        }
    }

    fn on_timer(&self, node: &mut Node, disk: &mut Disk, timer: Timer, cx: &mut Cx<EventSourcing>) {
        let ctx = &mut Context::new(self, disk, cx);
        node.begin_event();
        match (node, timer) {
            (Node::Service(service), Timer::Request) => service.ask(ctx),
            (Node::Service(service), Timer::Workload) => service.on_workload(ctx),
            (Node::Store, _) => ctx.cx.bug("a timer of another role expired"),
        }
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let words: Vec<&str> = text.split(' ').collect();
        let account = |word: &str| match word.as_bytes() {
            [letter] if letter.is_ascii_lowercase() => Ok(Key(*letter)),
            _ => Err(format!("“{word}” is not an account: write a small letter")),
        };
        let amount = |word: &str| {
            let amount = word.parse().ok().filter(|amount| (1..=10_000).contains(amount));
            amount.ok_or_else(|| format!("“{word}” is not an amount from 1 to 10000"))
        };
        let (input, command, word): (fn(Order) -> Input, _, _) = match words[..] {
            ["deploy"] => return Ok(Input::Deploy),
            ["open", account] => (Input::Open, Command::Open, account),
            ["deposit", sum, "to", account] => {
                (Input::Deposit, Command::Deposit(amount(sum)?), account)
            }
            ["withdraw", sum, "from", account] => {
                (Input::Withdraw, Command::Withdraw(amount(sum)?), account)
            }
            ["charge", sum, "to", account] => {
                (Input::Charge, Command::Charge(amount(sum)?), account)
            }
            ["balance", "of", account] => (Input::Balance, Command::Balance(None), account),
            ["balance", "of", account, "at", time] => {
                (Input::Balance, Command::Balance(Some(time.parse()?)), account)
            }
            _ => return Err(Input::unknown(text)),
        };
        Ok(input(Order { account: account(word)?, command }))
    }

    fn on_input(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        input: &Input,
        cx: &mut Cx<EventSourcing>,
    ) {
        let ctx = &mut Context::new(self, disk, cx);
        node.begin_event();
        match (node, input) {
            (Node::Service(service), Input::Deploy) => service.deploy(ctx),
            (
                Node::Service(service),
                Input::Open(order)
                | Input::Deposit(order)
                | Input::Withdraw(order)
                | Input::Charge(order)
                | Input::Balance(order),
            ) => service.handle(ctx, *order),
            (Node::Store, _) => ctx.cx.note("ignores the input: only services handle commands"),
        }
    }

    fn state(&self, node: &Node) -> u8 {
        match node {
            Node::Service(service) => service.state as u8,
            Node::Store => Storing::Up as u8,
        }
    }

    fn testify(&self, evidence: &Evidence<Self>, testimony: &mut Testimony) {
        testimony::give(self, evidence, testimony);
    }

    fn view(&self, node: &Node, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        if let Node::Service(service) = node
            && let Some((account, Account { version, balance })) = service.last
        {
            let meaning = format_args!("balance of {account} at version {version}");
            view.badge(format_args!("balance {balance}"), meaning);
            view.field("balance", format_args!("{balance} at version {version}"));
        }
        disk.show(&mut view);
        common::facts::or(view, "no events")
    }

    fn view_disk(&self, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        disk.show(&mut view);
        view
    }

    fn describe(&self, message: &Message) -> MessageView {
        match message {
            Message::Load(_, Query { account, until: None, .. }) => MessageView::labelled(account),
            Message::Load(_, Query { account, until: Some(until), .. }) => {
                MessageView::labelled(format_args!("{account} until {until}"))
            }
            Message::Events(_, snapshot, events) => MessageView::new(
                format_args!("{} after {}", events.len(), snapshot.version),
                &[("events", &join(events, ", ")), ("snapshot", &snapshot.balance)],
            ),
            Message::Append(_, _, change) => MessageView::new(
                format_args!("{} after {}", change.event, change.expected),
                &[("event", &change.event), ("expected version", &change.expected)],
            ),
            Message::Appended(_, version) => {
                MessageView::labelled(format_args!("version {version}"))
            }
            Message::Conflict(_) => MessageView::default(),
            Message::Save(_, Snapshot { state, .. }) => {
                MessageView::labelled(format_args!("{} at {}", state.balance, state.version))
            }
        }
    }
}

impl EventSourcing {
    fn workload(&self) -> Workload<Timer> {
        Workload { timer: Timer::Workload, every: self.every }
    }

    fn store(&self) -> NodeId {
        NodeId(self.services)
    }
}

/// The store handles a request, and returns its answer.
fn store(ctx: &mut Context<EventSourcing>, from: NodeId, message: Message) -> Option<Message> {
    let Context { rules, disk: Disk { events, snapshots, .. }, cx } = ctx;
    let answer = match message {
        Message::Load(request, Query { account, release, until }) => {
            let current = |it: &&Snapshot| it.release == release || !rules.own_snapshots;
            let fits = |it: &&Snapshot| until.is_none() && current(it);
            let snapshot = snapshots.get(&account).filter(fits).map(|it| it.state);
            let snapshot = snapshot.unwrap_or_default();
            let wanted = events.stream(account, snapshot.version).map(|it| it.event);
            // The store’s clock may have been set back, but events never change their order.
            let wanted = wanted.take_while(|it| until.is_none_or(|until| it.at <= until));
            let events = wanted.map(|it| it.change.event).collect();
            return Some(Message::Events(request, snapshot, events));
        }
        Message::Append(request, account, change) => {
            let same = |it: &Entry| it.service == from && it.change.command == change.command;
            // The answer to an earlier request may have been lost.
            let stored = events.stream(account, change.expected).find(|it| same(&it.event));
            if let Some(stored) = stored {
                return Some(Message::Appended(request, stored.version));
            }
            let expected = rules.expected_version.then_some(change.expected);
            let entry = Entry { change, at: cx.now(), service: from };
            Some(match events.append(account, expected, entry) {
                Ok(version) => Message::Appended(request, version),
                Err(_) => Message::Conflict(request),
            })
        }
        Message::Save(account, snapshot) => {
            snapshots.insert(account, snapshot);
            None
        }
        // Answers are for services.
        Message::Events(..) | Message::Appended(..) | Message::Conflict(_) => None,
    };
    let rows = events.position() * EVENT_SIZE + snapshots.len() as u32 * BALANCE_SIZE;
    cx.measure(Metric::Stored, rows);
    cx.measure(Metric::Balances, events.streams() * BALANCE_SIZE);
    answer
}

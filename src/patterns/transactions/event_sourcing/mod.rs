//! Event sourcing, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Change, Disk, Entry, Kind, Message, Node, Order, Query, Snapshot, Timer};

use kernel::history::Key;
use pattern::prelude::*;
use properties::Audit;
use protocol::account::Command;
use protocol::service::State;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, EventSourcing>;
type Cluster<'a> = pattern::declare::Cluster<'a, EventSourcing>;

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
        Stored = "size of events and snapshots", "bytes";
        /// For comparison: the size of a table that stores only the balances.
        Balances = "size of balances", "bytes";
        /// How many events were loaded for a command.
        Replayed = "events replayed";
        Done = "events appended";
        Conflicts = "conflicts";
    }
}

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

common::entry!(EventSourcing);

impl Pattern for EventSourcing {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        figure: figure::Stream,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.services, 1]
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
        let (input, command, name): (fn(Order) -> Input, _, _) = match words[..] {
            ["deploy"] => return Ok(Input::Deploy),
            ["open", name] => (Input::Open, Command::Open, name),
            ["deposit", sum, "to", name] => (Input::Deposit, Command::Deposit(amount(sum)?), name),
            ["withdraw", sum, "from", name] => {
                (Input::Withdraw, Command::Withdraw(amount(sum)?), name)
            }
            ["charge", sum, "to", name] => (Input::Charge, Command::Charge(amount(sum)?), name),
            ["balance", "of", name] => (Input::Balance, Command::Balance(None), name),
            ["balance", "of", name, "at", time] => {
                (Input::Balance, Command::Balance(Some(time.parse()?)), name)
            }
            _ => return Err(Input::unknown(text)),
        };
        Ok(input(Order { account: account(name)?, command }))
    }
}

impl EventSourcing {
    fn service_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.services).map(NodeId)
    }

    fn store(&self) -> NodeId {
        NodeId(self.services)
    }
}

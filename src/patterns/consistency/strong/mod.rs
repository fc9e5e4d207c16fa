//! Strong consistency, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Kind, Message, Node, Order, Timer};

use common::client::numbered;
use pattern::prelude::*;
use protocol::{AccountState, ClientState};

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Strong>;
type Audit = ();

params! {
    /// The parameters.
    pub struct Strong {
        /// How many accounts there are.
        accounts: u16 = 3, "Accounts", in 2..=6;
        /// How much money each account starts with.
        balance: u16 = 100, "Balance", in 0..=1000;
        /// How many clients move money.
        clients: u16 = 2, "Clients", in 1..=6;
        /// How long a client waits for a response before it retries.
        timeout: Duration = ms(250), "Request timeout", in ms(5)..=secs(60);
        /// How often each client makes a transfer by itself; 0ms turns this off.
        every: Duration = ms(500), "Transfer interval", in Duration::ZERO..=secs(60);
        /// What the history records: each transfer, or each new balance with the one that it was computed from.
        /// The history of balances is checked for linearizability.
        history: History = History::Transfers, "History";
    }
    safeguards {
        /// Two transfers that read the same balance overwrite each other, and money appears or vanishes.
        locks = "locks", "Locks", breaks "total";
        /// Two clients that lock the same accounts in opposite orders wait for each other forever.
        ordered = "lock-order", "Lock ordering", breaks "ended";
    }
}

choices! {
    /// The operations of the history.
    pub enum History {
        /// One for each transfer.
        Transfers = "transfers";
        /// One for each balance that is written.
        Balances = "balances";
    }
}

roles! {
    ACCOUNT = Role {
        name: "account",
        prefix: "a",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: AccountState::DIAGRAM,
        ..Role::NODE
    };
    CLIENT = Role { diagram: ClientState::DIAGRAM, ..Role::CLIENT };
}

/// The owners of the accounts.
const OWNERS: [&str; 6] = ["Alice", "Bob", "Carol", "Dave", "Erin", "Frank"];

inputs! {
    pub enum Input {
        /// Moves money from one account to another, unless the client is busy.
        Move(Order) = "move 20 a0 a1", for CLIENT;
    }
}

metrics! {
    enum Metric {
        Done = "transfers";
        Took = "time of a transfer", "ms";
    }
}

const INFO: Info = Info {
    id: "strong",
    name: "Strong consistency",
    family: "Consistency and replication",
    summary: "Two-phase locking: transfers lock both accounts in a fixed order, so money neither appears nor vanishes.",
    question: "Can money vanish in a transfer?",
    terms: "two-phase locking, deadlock, lost update, bank transfer, serializable, isolation, lock ordering, race condition, 2PL, pessimistic locking, SELECT FOR UPDATE, wrong balance, linearizability",
    doc: pattern::doc!("doc.md"),
    trial: "pattern strong timeout=100ms every=100ms history=balances",
    workload: "every=0ms",
    miniature: "\
pattern strong accounts=2 every=0ms
at 1s input c0 move 20 a0 a1
at 1s input c1 move 20 a1 a0",
    arrangement: Arrangement::Tiers,
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// How many transfers finish? Transfers that need the same account wait for each other.
        "Transfers per 500 ms": Bars, every ms(500) => {
            "transfers", Good, count Metric::Done;
        }
        /// How long do transfers take? The longest have waited for locks.
        "Latency of completed transfers, in ms": Lines, every ms(500) => {
            "median", Quiet, quantile Metric::Took, 500;
            "maximum", Bad, quantile Metric::Took, 1_000;
        }
    },
    ..Info::EMPTY
};

common::entry!(Strong);

impl Pattern for Strong {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        figure: figure::Books,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        testify: testimony::give,
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.accounts, self.clients]
    }

    fn label(&self, node: NodeId) -> Option<&'static str> {
        if node.0 < self.accounts { OWNERS.get(node.index()).copied() } else { None }
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let words: Vec<&str> = text.split(' ').collect();
        let ["move", amount, from, to] = words[..] else { return Err(Input::unknown(text)) };
        let account = |word| numbered("account", word, self.accounts, &|id| self.name(NodeId(id)));
        let amount = amount.parse().map_err(|_| format!("“{amount}” is not an amount"))?;
        let order = Order { amount, from: account(from)?, to: account(to)? };
        if order.from == order.to {
            return Err(format!("Both accounts are {from}"));
        }
        Ok(Input::Move(order))
    }
}

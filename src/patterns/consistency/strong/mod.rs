//! Strong consistency: transfers between accounts, each of which locks both before it reads them.
//!
//! After K. Eswaran, J. Gray, R. Lorie and I. Traiger, *The Notions of Consistency and Predicate Locks in a
//! Database System* (Communications of the ACM, 1976), for two-phase locking, and J. Havender, *Avoiding Deadlock in
//! Multitasking Systems* (IBM Systems Journal, 1968), for the order of locks.
//!
//! # How it works
//!
//! Each **account** is on a node of its own, with its lock. A **client** that moves money locks both accounts, and
//! learns their balances. Only then does it write the new ones, and each account is free again with its write. So no
//! other transfer reads a balance that is about to change.
//!
//! All clients lock the account with the lower number first. Otherwise two of them could each hold what the other
//! one waits for.
//!
//! A client keeps its transfer on its disk, and goes on with it after a crash. Accounts recognise repeated requests.
//!
//! `doc.md` says where this differs from its sources.

mod account;
#[cfg(feature = "planted-bugs")]
mod bugs;
mod client;
mod figure;
mod options;

use account::Account;
use check::online::registers;
use client::Client;
use common::client::{Workload, numbered};
use common::context::Context;
use common::quorum::NodeSet;
use common::transaction::Tid;
use common::unhashed::Unhashed;
use kernel::history::{Call, Outcome};
use kernel::ids::OpId;
use kernel::vec_map::VecMap;
use options::History;
use pattern::clients::{Access, Evidence, Row, Rule, Sighting, Testimony, witness};
use pattern::ledger;
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<Strong>;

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
    }
    safeguards {
        /// Two transfers that read the same balance overwrite each other, and money appears or vanishes.
        locks = "locks", "Locks", breaks "total";
        /// Two clients that lock the same accounts in opposite orders wait for each other forever.
        ordered = "lock-order", "Lock ordering", breaks "ended";
    }
}

messages! {
    /// A message between a client and an account.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// A client asks for the lock of an account, and its balance.
        Lock(Tid), Wedge, Trying;
        /// The account is locked for the transfer. Its balance stays the same until the client writes.
        Locked(Tid, u32), Diamond, Good;
        /// The client writes the new balance, and releases the lock.
        Write(Tid, u32), Dart, Leading;
        /// The account has the new balance.
        Written(Tid), Ring, Good;
    }
}

timers! {
    pub enum Timer {
        /// An account has not responded.
        Request = "request timeout", ring;
        /// The next transfer is due.
        Workload = "next transfer";
    }
}

roles! {
    ACCOUNT = Role {
        name: "account",
        prefix: "a",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: account::State::DIAGRAM,
        ..Role::NODE
    };
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
}

/// The owners of the accounts.
const OWNERS: [&str; 6] = ["Alice", "Bob", "Carol", "Dave", "Erin", "Frank"];

inputs! {
    pub enum Input {
        /// Moves money from one account to another, unless the client is busy.
        Move(Order) = "move 20 a0 a1", for CLIENT;
    }
}

/// What a client is asked for: the amount and both accounts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Order {
    amount: u32,
    from: u16,
    to: u16,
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

/// What a running machine keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// An account.
    Account(Account),
    /// A client.
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// Account: its balance.
    balance: Option<u32>,
    /// Account: the transfer that has locked it, and its client.
    lock: Option<(Tid, NodeId)>,
    /// Account: the last transfer of each client that was written.
    written: VecMap<NodeId, Tid>,
    /// Client: how many transfers it has begun.
    begun: u32,
    /// Client: its transfer.
    open: Option<Transfer>,
}

/// A transfer that has not ended.
#[derive(Clone, Copy, Debug, Hash)]
struct Transfer {
    tid: Tid,
    order: Order,
    /// The balances of both accounts, of those that are locked.
    balances: [Option<u32>; 2],
    /// The accounts with a new balance.
    written: NodeSet,
    /// Its open operations in the history: its own, or one for each balance.
    ops: Unhashed<[Option<OpId>; 2]>,
    since: Unhashed<Time>,
}

common::entry!(WithOptions);

impl Pattern for Strong {
    const INFO: &'static Info = &Info {
        trial: "pattern strong timeout=100ms every=100ms",
        ..*common::without_options!(INFO)
    };
    const PARAMS: &'static [ParamSpec<Strong>] = Strong::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Strong>] = Strong::SAFEGUARDS;
    const PROPERTIES: &'static [Property<Strong>] = PROPERTIES;
    const SCOPES: &'static [Scope<Strong>] = Strong::SCOPES;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<Strong>> = Illustration::by::<figure::Books>();

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = ();

    fn topology(&self) -> Vec<u16> {
        vec![self.accounts, self.clients]
    }

    fn label(&self, node: NodeId) -> Option<&'static str> {
        OWNERS.get(node.index()).copied().filter(|_| node.0 < self.accounts)
    }

    fn boot(&self, disk: &mut Disk, cx: &mut Cx<Strong>) -> Node {
        if cx.role() == CLIENT {
            return Node::Client(Client::boot(&mut Context::new(self, disk, cx)));
        }
        if disk.balance.is_none() && cx.options().history == History::Balances {
            let deposit = Call::Write(options::key(cx.index()), self.balance.into());
            let opening = ledger::internal(cx, deposit);
            cx.complete(opening, Outcome::Done(None));
        }
        if disk.balance.is_none() {
            disk.balance = Some(self.balance.into());
            witness(cx, Sighting::Loaded(row(cx.index(), self.balance.into())));
        }
        Node::Account(Account::boot(disk))
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<Strong>,
    ) {
        let ctx = &mut Context::new(self, disk, cx);
        match node {
            Node::Account(account) => account.on_message(ctx, from, message),
            Node::Client(client) => client.on_message(ctx, from, message),
        }
    }

    fn on_timer(&self, node: &mut Node, disk: &mut Disk, timer: Timer, cx: &mut Cx<Strong>) {
        let ctx = &mut Context::new(self, disk, cx);
        match (node, timer) {
            (Node::Client(client), Timer::Request) => client.ask(ctx),
            (Node::Client(client), Timer::Workload) => client.on_workload(ctx),
            (Node::Account(_), _) => ctx.cx.bug("a timer of another role expired"),
        }
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let words: Vec<&str> = text.split(' ').collect();
        let ["move", amount, from, to] = words[..] else { return Err(Input::unknown(text)) };
        let account = |word| numbered("account", word, self.accounts, &|it| self.name(NodeId(it)));
        let amount = amount.parse().map_err(|_| format!("“{amount}” is not an amount"))?;
        let order = Order { amount, from: account(from)?, to: account(to)? };
        let distinct = order.from != order.to;
        distinct.then_some(Input::Move(order)).ok_or(format!("Both accounts are {from}"))
    }

    fn on_input(&self, node: &mut Node, disk: &mut Disk, input: &Input, cx: &mut Cx<Strong>) {
        match (node, input) {
            (Node::Client(client), Input::Move(order)) if disk.open.is_none() => {
                client.begin(&mut Context::new(self, disk, cx), *order);
            }
            (Node::Client(_), _) => cx.note("is busy with another transfer"),
            (Node::Account(_), _) => cx.note("ignores the input: only clients make transfers"),
        }
    }

    fn state(&self, node: &Node) -> u8 {
        match node {
            Node::Account(account) => account.state as u8,
            Node::Client(client) => client.state as u8,
        }
    }

    fn testify(&self, evidence: &Evidence<Self>, testimony: &mut Testimony) {
        testimony.count("update", Rule::LostUpdates, &["total"]);

        // A balance does not say which transfers it includes, and a wipe of all accounts even restores the total.
        let mut entries = evidence.journal.entries().iter();
        if entries
            .any(|entry| matches!(entry.sighting, Sighting::Wiped) && entry.node.0 < self.accounts)
        {
            testimony.count("transfer", Rule::LostItems(None), &[]);
        }
    }

    fn view(&self, node: &Node, disk: &Disk) -> NodeView {
        let mut view = self.view_disk(disk);
        if let Node::Account(account) = node {
            account.show(self, &mut view);
        }
        common::fact!(view, if view.badges.is_empty(), disk.begun => "transfer");
        view
    }

    fn view_disk(&self, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        if let Some(balance) = disk.balance {
            common::fact!(view, "balance {balance}");
            if let Some((_, client)) = disk.lock {
                common::fact!(view, "{} locks", self.name(client));
            }
            view.field("balance", balance);
            view.list("locked by", disk.lock.map(|(_, client)| self.name(client)));
        }
        if let Some(Transfer { order: Order { amount, from, to }, .. }) = disk.open {
            let [from, to] = [from, to].map(|account| self.name(NodeId(account)));
            common::fact!(view, "{amount}: {from} to {to}");
            view.field("moves", format_args!("{amount} from {from} to {to}"));
        }
        view
    }

    fn describe(&self, message: &Message) -> MessageView {
        match message {
            Message::Lock(tid) | Message::Written(tid) => MessageView::labelled(tid),
            Message::Locked(tid, balance) | Message::Write(tid, balance) => MessageView::new(
                format_args!("{balance}"),
                &[("transfer", tid), ("balance", balance)],
            ),
        }
    }
}

impl Strong {
    fn workload(&self) -> Workload<Timer> {
        Workload { timer: Timer::Workload, every: self.every }
    }
}

/// An account as the observer knows it.
fn row(account: u16, balance: u32) -> Row {
    Row { name: u64::from(options::key(account).0).to_le_bytes(), value: balance.try_into().ok() }
}

impl Transfer {
    /// Tells the observer what it has read and will write, once that is known.
    fn witness_updates(&self, cx: &mut Cx<Strong>) {
        let (Some(updates), [Some(op), _]) = (self.updates(), self.ops.0) else { return };
        for (account, old, new) in updates {
            witness(cx, Sighting::Accessed(op, Access::Read(row(account, old))));
            witness(cx, Sighting::Accessed(op, Access::Write(row(account, new))));
        }
    }

    /// Both accounts with their old and new balances, once these are known.
    fn updates(&self) -> Option<[(u16, u32, u32); 2]> {
        let ([source, target], amount) = (self.balances, self.amount()?);
        let (source, target, Order { from, to, .. }) = (source?, target?, self.order);
        Some([(from, source, source - amount), (to, target, target.saturating_add(amount))])
    }

    /// What it moves, once both balances are known: nothing if the source has too little.
    fn amount(&self) -> Option<u32> {
        let [Some(source), Some(_)] = self.balances else { return None };
        Some(if source >= self.order.amount { self.order.amount } else { 0 })
    }
}

properties! {
    const PROPERTIES: [Property<Strong>];

    /// Conservation: the balances and the money in transit always add up to the initial total
    "total" from "Eswaran et al. 1976, section 1": always(total)
        .subject("no balance has been written", |_, _, cluster, id| !cluster.disk(id).written.is_empty());

    /// Deadlock freedom: every transfer finishes
    "ended" from "Havender 1968": each(open, awaited, within, queueing);

    /// Linearizability: each balance is read and updated as if in one step, at some moment during its transfer
    "linearizable" from "Herlihy and Wing 1990": history(registers)
        .only_with("only with history=balances", |_, it| it.history == History::Balances)
        .subject("no balance has been written", |_, _, cluster, _| cluster.received(Kind::Written));
}

/// The balances and the money in transit, if every account has a balance.
fn money(it: &Strong, cluster: &Cluster<Strong>) -> Option<i64> {
    let in_transit = cluster.ids().filter_map(|client| {
        let transfer = cluster.disk(client).open?;
        let has_written = |account| {
            i64::from(cluster.disk(NodeId(account)).written.get(&client) >= Some(&transfer.tid))
        };
        let Order { from, to, .. } = transfer.order;
        Some(i64::from(transfer.amount()?) * (has_written(from) - has_written(to)))
    });
    let accounts = cluster.ids().take(it.accounts.into());
    let balances: Option<i64> = accounts.map(|id| cluster.disk(id).balance.map(i64::from)).sum();
    balances.map(|balances| balances + in_transit.sum::<i64>())
}

fn total(it: &Strong, (): &mut (), cluster: &Cluster<Strong>, id: NodeId) -> Verdict {
    let initial = i64::from(it.balance) * i64::from(it.accounts);
    cluster.violation_if(money(it, cluster).filter(|sum| *sum != initial), |sum| {
        cluster.blame(id);
        format!("the money adds up to {sum} instead of {initial}")
    })
}

fn open(_: &Strong, (): &(), cluster: &Cluster<Strong>) -> Vec<(NodeId, Tid)> {
    collect(cluster.ids().filter_map(|id| Some((id, cluster.disk(id).open?.tid))))
}

fn awaited(_: &Strong, cluster: &Cluster<Strong>, (client, _): (NodeId, Tid)) -> String {
    format!("{} has not finished its transfer", cluster.name(client))
}

/// Each of the other clients may have to be waited for.
fn within(it: &Strong) -> Duration {
    it.timeout * (4 * u64::from(it.clients)) + secs(1)
}

/// A transfer queues for two locks, and each client before it may queue for its second one.
fn queueing(it: &Strong, cluster: &Cluster<Strong>) -> Duration {
    cluster.network().round_trip() * u64::from(it.clients * (it.clients - 1))
}

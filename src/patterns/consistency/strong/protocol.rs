//! Strong consistency: transfers between accounts, each of which locks both before it reads them.
//!
//! After K. Eswaran, J. Gray, R. Lorie and I. Traiger, *The Notions of Consistency and Predicate Locks in a
//! Database System* (Communications of the ACM, 1976), for two-phase locking, and J. Havender, *Avoiding Deadlock in
//! Multitasking Systems* (IBM Systems Journal, 1968), for the order of locks.
//!
//! # How it works
//!
//! Each **account** is a node of its own, with a balance and a lock. A **client** that transfers money locks one
//! account and then the other, and learns their balances. Only then does it write the new ones, and each write
//! releases its lock. So no other transfer reads a balance that is about to change.
//!
//! All clients lock the account with the lower number first. Otherwise two of them could deadlock, each holding the
//! lock that the other waits for.
//!
//! Balances, locks and a client's open transfer are on disk. A client retries until it has a response, also after a
//! crash, and accounts recognise duplicates. Nothing aborts and locks never expire, so a client that stays down blocks
//! its accounts. `doc.md` says where this differs from its sources.

use super::{CLIENT, Context, Input, testimony};
use common::queue::Queue;
use common::quorum::NodeSet;
use common::transaction::Tid;
use common::unhashed::Unhashed;
use kernel::ids::OpId;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

messages! {
    /// A message between a client and an account.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// A client asks for the lock of an account, and its balance.
        Lock(Tid), Wedge, Trying;
        /// The account grants its lock, if locks are on. Its balance then stays the same until the client writes.
        Balance(Tid, u32), Diamond, Good;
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

states! {
    pub(super) enum AccountState {
        Free: Quiet at (20, 50);
        /// A transfer has locked it.
        Locked: Trying at (80, 50);
    }
    moves {
        Free -> Locked: "lock"; Locked -> Free: "written";
    }
}

states! {
    pub enum ClientState {
        Idle: Quiet at (12, 50);
        /// Waits for the locks of both accounts.
        Locking: Trying at (50, 20);
        /// Has both locks, and writes the new balances.
        Writing: Leading at (88, 50);
    }
    moves {
        Idle -> Locking: "transfer"; Locking -> Writing: "both locked";
        Writing -> Idle: "both written";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// An account.
    Account(Account),
    /// A client.
    Client(ClientState),
}

#[derive(Clone, Debug, Hash)]
pub struct Account {
    pub(super) state: AccountState,
    /// The requests that wait for the lock. If a crash loses them, their clients retry.
    pub(super) waiting: Queue<Lock>,
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At an account: its balance, its lock, and the latest transfer of each client that it has written.
    pub(super) balance: Option<u32>,
    pub(super) lock: Option<Lock>,
    pub(super) written: VecMap<NodeId, Tid>,
    /// At a client: how many transfers it has begun, and the one that has not ended.
    pub(super) begun: u32,
    pub(super) open: Option<Transfer>,
}

/// The transfer that holds a lock or asks for it. A client's transfers have rising ids.
#[derive(Clone, Copy, Debug, PartialEq, Hash)]
pub(super) struct Lock {
    pub(super) tid: Tid,
    pub(super) client: NodeId,
}

/// What a client is asked for: the amount and both accounts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Order {
    pub(super) amount: u32,
    pub(super) from: u16,
    pub(super) to: u16,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Transfer {
    pub(super) tid: Tid,
    pub(super) order: Order,
    /// The balances of `from` and of `to`, each once it is locked.
    pub(super) balances: [Option<u32>; 2],
    /// The accounts that have acknowledged their new balance.
    written: NodeSet,
    /// For the observer: its operations in the history, and when it began.
    pub(super) ops: Unhashed<[Option<OpId>; 2]>,
    pub(super) since: Unhashed<Time>,
}

#[derive(Clone, Copy)]
pub(super) struct Update {
    pub(super) account: u16,
    pub(super) old: u32,
    pub(super) new: u32,
}

impl Transfer {
    /// What it moves, once both balances are known: nothing if the source has too little.
    pub(super) fn amount(&self) -> Option<u32> {
        let [Some(source), Some(_)] = self.balances else { return None };
        Some(if source >= self.order.amount { self.order.amount } else { 0 })
    }

    /// What it writes, once both balances are known.
    pub(super) fn updates(&self) -> Option<[Update; 2]> {
        let [Some(source), Some(target)] = self.balances else { return None };
        let amount = self.amount()?;
        Some([
            Update { account: self.order.from, old: source, new: source - amount },
            Update { account: self.order.to, old: target, new: target.saturating_add(amount) },
        ])
    }

    /// The index of an account in `balances`.
    pub(super) fn side(&self, account: NodeId) -> usize {
        usize::from(account.0 == self.order.to)
    }
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            CLIENT => Node::Client(ClientState::boot(cx)),
            _ => Node::Account(Account::boot(cx)),
        }
    }

    pub(super) fn on_input(&mut self, Input::Move(order): &Input, cx: &mut Context) {
        match self {
            Node::Client(client) if cx.disk.open.is_none() => client.begin(*order, cx),
            Node::Client(_) => cx.note("is busy with another transfer"),
            Node::Account(_) => cx.note("ignores the input: only clients make transfers"),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Account(account) => account.on_message(from, message, cx),
            Node::Client(client) => client.on_message(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Client(client), Timer::Request) => client.send_next(cx),
            (Node::Client(client), Timer::Workload) => client.on_workload(cx),
            (Node::Account(_), _) => cx.bug("a timer of another role expired"),
        }
    }
}

impl ClientState {
    /// Resumes an open transfer, which may hold locks, or have written only one of its balances.
    fn boot(cx: &mut Context) -> ClientState {
        testimony::client_booted(cx);
        cx.set_staggered(Timer::Workload, cx.params().every);
        let mut client = ClientState::Idle;
        client.send_next(cx);
        client
    }

    /// Begins a transfer between two random accounts, unless one is open.
    fn on_workload(&mut self, cx: &mut Context) {
        let params = cx.params();
        cx.set_timer(Timer::Workload, params.every);
        if cx.disk.open.is_none() {
            let accounts = u64::from(params.accounts);
            let from = cx.rng().below(accounts) as u16;
            let to = (from + 1 + cx.rng().below(accounts - 1) as u16) % params.accounts;
            let order = Order { amount: 10, from, to };
            let [from, to] = [from, to].map(|account| params.name(NodeId(account)));
            cx.workload(format!("move 10 {from} {to}"));
            self.begin(order, cx);
        }
    }

    fn begin(&mut self, order: Order, cx: &mut Context) {
        let tid = Tid::of(cx.index(), cx.params().clients, cx.disk.begun);
        cx.disk.begun += 1;
        let ops = testimony::transfer_began(tid, cx);
        let since = Unhashed(cx.monotonic());
        let written = NodeSet::default();
        cx.disk.open = Some(Transfer { tid, order, balances: [None; 2], written, ops, since });
        self.send_next(cx);
    }

    /// Asks for the next lock or, with both, writes the balances. The timer repeats this until the transfer ends.
    fn send_next(&mut self, cx: &mut Context) {
        let Some(transfer) = cx.disk.open else { return };
        let Transfer { tid, order: Order { from, to, .. }, balances, written, .. } = transfer;
        if let Some(updates) = transfer.updates() {
            *self = ClientState::Writing;
            for Update { account, new, .. } in updates {
                if !written.contains(NodeId(account)) {
                    cx.send(NodeId(account), Message::Write(tid, new));
                }
            }
        } else {
            *self = ClientState::Locking;
            // Without the safeguard `ordered`, the source comes first, and opposite transfers can deadlock.
            let accounts = if cx.params().ordered && to < from { [to, from] } else { [from, to] };
            let [first, second] = accounts.map(NodeId);
            let has_first = balances[transfer.side(first)].is_some();
            cx.send(if has_first { second } else { first }, Message::Lock(tid));
        }
        cx.set_timer(Timer::Request, cx.params().timeout);
    }

    fn on_message(&mut self, account: NodeId, message: Message, cx: &mut Context) {
        let params = cx.params();
        let Context { disk, cx: effects, .. } = cx;
        let Some(transfer) = &mut disk.open else { return };
        match message {
            Message::Balance(tid, balance) if tid == transfer.tid => {
                // A duplicate of the response does not advance the transfer again.
                let known = transfer.balances[transfer.side(account)].replace(balance);
                if known.is_none() {
                    testimony::balance_read(params, transfer, effects);
                    self.send_next(cx);
                }
            }
            // A client that has lost its disk reuses ids, and may get old responses with them before it has written.
            Message::Written(tid) if tid == transfer.tid && *self == ClientState::Writing => {
                transfer.written.insert(account);
                if transfer.written.len() == 2 {
                    effects.cancel_timer(Timer::Request);
                    testimony::transfer_ended(transfer, effects);
                    disk.open = None;
                    *self = ClientState::Idle;
                }
            }
            // A response to an earlier transfer.
            _ => {}
        }
    }
}

impl Account {
    fn boot(cx: &mut Context) -> Account {
        if cx.disk.balance.is_none() {
            let initial = cx.params().balance.into();
            cx.disk.balance = Some(initial);
            testimony::account_opened(initial, cx);
        }
        Account { state: AccountState::of(cx.disk), waiting: Queue::default() }
    }

    fn on_message(&mut self, client: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Lock(tid) => {
                let request = Lock { tid, client };
                // A duplicate may arrive after its transfer has ended, and nobody would release that lock.
                let is_late = cx.disk.written.get(&client).is_some_and(|last| *last >= tid);
                if cx.disk.lock == Some(request) {
                    // The response may have been lost.
                    grant(request, cx);
                } else if !is_late && !self.waiting.contains(&request) {
                    self.waiting.push(request);
                }
            }
            Message::Write(tid, balance) => {
                // A duplicate is acknowledged, but not written: it would undo later transfers.
                let may_write = cx.disk.lock == Some(Lock { tid, client }) || !cx.params().locks;
                let last = cx.disk.written.get_or_insert_with(client, Tid::default);
                if may_write && *last < tid {
                    *last = tid;
                    cx.disk.balance = Some(balance);
                    cx.disk.lock = None;
                }
                cx.send(client, Message::Written(tid));
            }
            // Responses are for clients.
            Message::Balance(..) | Message::Written(_) => {}
        }

        // A free lock goes to the oldest request. Without the safeguard `locks` it stays free, so that two transfers
        // can read the same balance, and one overwrites the other.
        while cx.disk.lock.is_none()
            && let Some(next) = self.waiting.pop()
        {
            cx.disk.lock = cx.params().locks.then_some(next);
            grant(next, cx);
        }
        self.state = AccountState::of(cx.disk);
    }
}

fn grant(Lock { tid, client }: Lock, cx: &mut Context) {
    cx.send(client, Message::Balance(tid, cx.disk.balance.unwrap_or_default()));
}

impl AccountState {
    fn of(disk: &Disk) -> AccountState {
        if disk.lock.is_some() { AccountState::Locked } else { AccountState::Free }
    }
}

//! A client: it makes one transfer at a time.

use super::options::{History, key};
use super::{Message, Metric, Order, Strong, Timer, Transfer};
use common::context::Context;
use common::quorum::NodeSet;
use common::transaction::Tid;
use common::unhashed::Unhashed;
use kernel::history::{Call, Key, Outcome};
use pattern::ledger::{self, Class};
use pattern::prelude::*;

/// The ledger's key for the one transfer that a client has open.
const TRANSFER: u32 = 0;

states! {
    pub enum State {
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

/// What a client keeps in memory.
#[derive(Clone, Debug, Hash)]
pub struct Client {
    pub(super) state: State,
}

impl Client {
    pub(super) fn boot(ctx: &mut Context<Strong>) -> Client {
        // An open transfer is resumed from the disk, so only a wipe ends it.
        ledger::survive_crashes(ctx.cx);
        if ctx.disk.open.is_none() {
            ledger::close(ctx.cx, TRANSFER, ledger::Outcome::Failed);
        }

        ctx.rules.workload().start(ctx.cx);
        let mut client = Client { state: State::Idle };
        client.ask(ctx);
        client
    }

    /// The next transfer of its own is due, unless one is open.
    pub(super) fn on_workload(&mut self, ctx: &mut Context<Strong>) {
        ctx.rules.workload().due(ctx.cx);
        if ctx.disk.open.is_none() {
            let accounts = u64::from(ctx.rules.accounts);
            let from = ctx.cx.rng().below(accounts) as u16;
            let to = (from + 1 + ctx.cx.rng().below(accounts - 1) as u16) % ctx.rules.accounts;
            let order = Order { amount: 10, from, to };
            let [from, to] = [from, to].map(|account| ctx.rules.name(NodeId(account)));
            ctx.cx.workload(format!("move 10 {from} {to}"));
            self.begin(ctx, order);
        }
    }

    pub(super) fn begin(&mut self, ctx: &mut Context<Strong>, order: Order) {
        let tid = Tid::of(ctx.cx.index(), ctx.rules.clients, ctx.disk.begun);
        ctx.disk.begun += 1;
        ledger::open(ctx.cx, TRANSFER, Class::Write);
        let is_recorded = ctx.cx.options().history == History::Transfers;
        let ops = Unhashed([
            is_recorded.then(|| ledger::internal(ctx.cx, Call::Add(Key(b't'), tid.0))),
            None,
        ]);
        let (balances, written) = ([None; 2], NodeSet::default());
        let since = Unhashed(ctx.cx.monotonic());
        ctx.disk.open = Some(Transfer { tid, order, balances, written, ops, since });
        self.ask(ctx);
    }

    /// Asks for the next lock, or writes the balances that are not written.
    pub(super) fn ask(&mut self, ctx: &mut Context<Strong>) {
        let Some(transfer) = ctx.disk.open else { return };
        let Transfer { tid, order: Order { from, to, .. }, written, .. } = transfer;
        if let Some(updates) = transfer.updates() {
            self.state = State::Writing;
            for (account, _, balance) in updates {
                if !written.contains(NodeId(account)) {
                    ctx.cx.send(NodeId(account), Message::Write(tid, balance));
                }
            }
        } else {
            self.state = State::Locking;
            let backwards = ctx.rules.ordered && from > to;
            let order = if backwards { [(to, 1), (from, 0)] } else { [(from, 0), (to, 1)] };
            let next = order.into_iter().find(|(_, index)| transfer.balances[*index].is_none());
            if let Some((account, _)) = next {
                ctx.cx.send(NodeId(account), Message::Lock(tid));
            }
        }
        ctx.cx.set_timer(Timer::Request, ctx.rules.timeout);
    }

    pub(super) fn on_message(&mut self, ctx: &mut Context<Strong>, from: NodeId, message: Message) {
        let Some(transfer) = &mut ctx.disk.open else { return };
        match message {
            Message::Locked(tid, balance) if tid == transfer.tid => {
                let index = usize::from(from.0 == transfer.order.to);
                // A copy of the answer may come after the balance was written.
                if transfer.balances[index].replace(balance).is_none() {
                    if let Some(updates) = transfer.updates()
                        && ctx.cx.options().history == History::Balances
                    {
                        transfer.ops.0 = updates.map(|(account, old, new)| {
                            let update = Call::CompareAndSet(key(account), old, new);
                            Some(ledger::internal(ctx.cx, update))
                        });
                    }
                    transfer.witness_updates(ctx.cx);
                    self.ask(ctx);
                }
            }
            // A client that has lost its disk reuses numbers, and may get old responses with them.
            Message::Written(tid) if tid == transfer.tid && self.state == State::Writing => {
                transfer.written.insert(from);
                if transfer.written.len() == 2 {
                    let is_covered = transfer.amount() == Some(transfer.order.amount);
                    let outcome = if is_covered {
                        ledger::Outcome::Succeeded
                    } else {
                        ledger::Outcome::Declined
                    };
                    ledger::close(ctx.cx, TRANSFER, outcome);

                    let Transfer { ops, since, .. } = *transfer;
                    ctx.disk.open = None;
                    self.state = State::Idle;
                    ctx.cx.cancel_timer(Timer::Request);
                    for op in ops.0.into_iter().flatten() {
                        ctx.cx.complete(op, Outcome::Done(None));
                    }
                    ctx.cx.measure(Metric::Done, 1);
                    let took = ctx.cx.monotonic().since(since.0).0 / 1_000;
                    ctx.cx.measure(Metric::Took, took as u32);
                }
            }
            // An answer to an earlier transfer.
            _ => {}
        }
    }
}

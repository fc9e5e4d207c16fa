//! Tells the observer, which counts the harm to clients, what each transfer reads and writes, so that it can find lost
//! updates. The protocol calls the functions below `give`, which also keep the ledger of requests, the metrics and the
//! history. The history has an operation for each transfer, or with `History::Balances` a compare-and-set for each new
//! balance.

use super::protocol::{Transfer, Update};
use super::{Context, History, Metric, Strong};
use common::{transaction::Tid, unhashed::Unhashed};
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::clients::{Access, Evidence, Row, Rule, Sighting, Testimony, witness};
use pattern::ledger;
use pattern::prelude::*;

/// The ledger's key for the one transfer that a client has open.
const TRANSFER: u32 = 0;

pub(super) fn give(params: &Strong, evidence: &Evidence<Strong>, testimony: &mut Testimony) {
    // An update is lost if two transfers have replaced the same balance. The property "total" denies that.
    testimony.count("update", Rule::LostUpdates, &["total"]);

    // A balance does not say which transfers it includes, and a wipe of all accounts even restores the total.
    // So after the wipe of an account (the first nodes), it is unknown (`None`) which transfers are lost.
    let entries = evidence.journal.entries().iter();
    let mut wipes = entries.filter(|entry| matches!(entry.sighting, Sighting::Wiped));
    if wipes.any(|wipe| wipe.node.0 < params.accounts) {
        testimony.count("transfer", Rule::LostItems(None), &[]);
    }
}

/// Records the initial balance of an account.
pub(super) fn account_opened(balance: u32, cx: &mut Context) {
    let account = cx.index();
    if cx.params().history == History::Balances {
        let deposit = ledger::internal(cx, Call::Write(key(account), balance));
        cx.complete(deposit, Outcome::Done(None));
    }
    witness(cx, Sighting::Loaded(row(account, balance)));
}

/// An open transfer is resumed from the disk, so only a wipe makes it fail.
pub(super) fn client_booted(cx: &mut Context) {
    ledger::survive_crashes(cx);
    if cx.disk.open.is_none() {
        ledger::close(cx, TRANSFER, ledger::Outcome::Failed);
    }
}

/// Returns the transfer's operations in the history: one, or none until `balance_read` adds one for each account.
pub(super) fn transfer_began(tid: Tid, cx: &mut Context) -> Unhashed<[Option<OpId>; 2]> {
    ledger::open(cx, TRANSFER, ledger::Class::Write);
    let is_recorded = cx.params().history == History::Transfers;
    Unhashed([is_recorded.then(|| ledger::internal(cx, Call::Add(Key(b't'), tid.0))), None])
}

/// A transfer has read a balance. Once it has both, it is known what it will write.
pub(super) fn balance_read(params: &Strong, transfer: &mut Transfer, cx: &mut Cx<Strong>) {
    let Some(updates) = transfer.updates() else { return };
    if params.history == History::Balances {
        let call = |Update { account, old, new }| Call::CompareAndSet(key(account), old, new);
        transfer.ops.0 = updates.map(|update| Some(ledger::internal(cx, call(update))));
    }
    let [Some(op), _] = transfer.ops.0 else { return };
    for Update { account, old, new } in updates {
        witness(cx, Sighting::Accessed(op, Access::Read(row(account, old))));
        witness(cx, Sighting::Accessed(op, Access::Write(row(account, new))));
    }
}

/// A transfer counts as declined if its source had too little.
pub(super) fn transfer_ended(transfer: &Transfer, cx: &mut Cx<Strong>) {
    let is_covered = transfer.amount() == Some(transfer.order.amount);
    let outcome = if is_covered { ledger::Outcome::Succeeded } else { ledger::Outcome::Declined };
    ledger::close(cx, TRANSFER, outcome);
    for op in transfer.ops.0.into_iter().flatten() {
        cx.complete(op, Outcome::Done(None));
    }
    cx.measure(Metric::Done, 1);
    let millis = cx.monotonic().since(transfer.since.0).0 / 1_000;
    cx.measure(Metric::Took, millis as u32);
}

/// The key of an account in the history: the initial of its owner.
fn key(account: u16) -> Key {
    Key(b'a' + account as u8)
}

/// An account as the observer knows it: a row whose name is that initial, padded with zeros.
fn row(account: u16, balance: u32) -> Row {
    Row { name: u64::from(key(account).0).to_le_bytes(), value: balance.try_into().ok() }
}

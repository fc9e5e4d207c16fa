//! Tells the observer, which counts the harm to clients, how to find lost and repeated payments in the store's ledger.
//! Each `count` names a harm, the rule that finds it, and the properties that deny it.
//! `allowed_by` names a setting that accepts the harm.

use super::{Idempotency, Method};
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(
    params: &Idempotency,
    evidence: &Evidence<Idempotency>,
    testimony: &mut Testimony,
) {
    // A GET charges nothing.
    if params.method() == Method::Get {
        return;
    }
    let ledger = &evidence.cluster.disk(params.store()).books.ledger;
    let charged = collect(ledger.iter().map(|charge| (Key(b'p'), charge.payment.into())));
    let is_unprotected = !params.keyed() && !params.method.idempotent();

    // Calls with the same idempotency key are one payment, which must be in the ledger exactly once.
    testimony.merges_equal_calls = true;
    testimony.count("payment", Rule::LostItems(Some(charged.clone())), &["receipt-for-charge"]);
    let properties = &["effect-once", "unkeyed-once", "once-for-ever"];
    testimony
        .count("payment", Rule::Duplicated(vec![charged]), properties)
        .verb("charged more than once")
        .allowed_by(is_unprotected.then_some("strategy=none"));
}

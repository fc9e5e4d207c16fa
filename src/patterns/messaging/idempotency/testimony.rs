//! What the observer needs to count lost and repeated payments: the charges in the ledger.

use super::{Idempotency, Method};
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(
    params: &Idempotency,
    evidence: &Evidence<Idempotency>,
    testimony: &mut Testimony,
) {
    if params.method() == Method::Get {
        return;
    }
    let ledger = &evidence.cluster.disk(params.store()).books.ledger;
    let charged = collect(ledger.iter().map(|charge| (Key(b'p'), charge.payment.into())));
    let is_unprotected = !params.keyed() && !params.method.idempotent();

    testimony.merges_equal_calls = true;
    testimony.count("payment", Rule::LostItems(Some(charged.clone())), &["receipt-for-charge"]);
    let properties = &["effect-once", "unkeyed-once", "once-for-ever"];
    testimony
        .count("payment", Rule::Duplicated(vec![charged]), properties)
        .verb("charged more than once")
        .allowed_by(is_unprotected.then_some("strategy=none"));
}

//! What idempotency guarantees: each key has one effect, one response and one request. Its two known limitations are
//! requests without a key, and keys that expire. Effects are checked in the ledger, and responses at the clients.
//! `always` runs a check after every event. `each` lists what is `outstanding`, which must end `within` a time that
//! the `backlog` extends. `exercised_when` says when a check was put to the test. The table comes first, then the
//! [`Audit`] that the checks keep, the safety checks, and the liveness check.

use super::client::{Client, Receipt};
use super::message::{Amount, ChargeNumber, Kind, Payment, UNNUMBERED};
use super::server::Server;
use super::store::Charge;
use super::{Cluster, Idempotency, Method, Node, Strategy};
use common::allowance::{fails_over, is_stopped};
use common::checked::Checked;
use kernel::ids::{OpId, RecordId};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

const NO_CHARGE: &str = "nothing has been charged";
const NO_RECEIPT: &str = "no client has a receipt";

properties! {
    pub const ALL: [Property<Idempotency>];

    /// Idempotence: a payment takes effect at most once, unless its key has expired
    "effect-once" from "RFC 9110, 9.2.2; Leach 2017": always(charged_once)
        .only_if("only with a strategy, or with method=put or delete", |params| {
            params.keyed() || matches!(params.method, Method::Put | Method::Delete)
        })
        .exercised_when(has_charged).until_then(NO_CHARGE);

    /// A retry gets the response that the first request got
    "same-response" from "IETF draft Idempotency-Key, 2.6: enforcement": always(same_response)
        .only_if("only with a strategy that can repeat a response", |params| {
            params.keyed() && params.strategy != Strategy::MessageDedup
        })
        .exercised_when(has_receipt).until_then(NO_RECEIPT);

    /// A key stands for one request: it is rejected for another amount, and only then
    "one-request" from "IETF draft Idempotency-Key, 2.4: fingerprint": always(one_request)
        .only_if("only with a strategy", Idempotency::keyed)
        .exercised_when(has_receipt).until_then(NO_RECEIPT);

    /// Every payment eventually gets a final response
    "payments-answered" from "Leach 2017: failures are safe to retry":
        each(outstanding: unanswered, sentence: describe, within: deadline, backlog: backlog)
        .assumes(timeouts_suffice)
        .also_under_faults_if(a_server_works);

    /// A POST or PATCH without a key takes effect at most once
    "unkeyed-once" from "RFC 9110, 9.2.2: methods that are not idempotent": always(charged_once)
        .only_if("only with strategy=none and method=post or patch", |params| {
            !params.keyed() && !params.method.idempotent()
        })
        .exercised_when(has_charged).until_then(NO_CHARGE),
        limitation "without a key, a retry looks like another payment of the same amount";

    /// No payment is charged again after its key has expired
    "once-for-ever" from "IETF draft Idempotency-Key, 2.3: validity and expiry":
        always(once_forever)
        .only_if("only with strategy=idempotency-key or message-dedup", |params| {
            matches!(params.strategy, Strategy::IdempotencyKey | Strategy::MessageDedup)
        })
        .exercised_when(has_expired).until_then("no key has expired"),
        limitation "keys expire after their time to live, and a later retry is a new request";

    /// Every receipt has its charge in the ledger
    "receipt-for-charge" from "Leach 2017, Postgres: atomic phases": always(receipt_for_charge)
        .only_if("only if requests change something", |params| params.method() != Method::Get)
        .exercised_when(has_receipt).until_then(NO_RECEIPT)
        .after_crashes();
}

/// The index of "payments-answered" among the properties.
pub(super) const PAYMENTS_ANSWERED: usize = 3;

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// How much of the ledger was read.
    ledger: Checked,
    /// All charges that each payment has ever had.
    charges: VecMap<Payment, Vec<Charged>>,
    /// The latest time that the store's clock has shown at an event.
    clock: Time,
    /// When the first key expires, by that clock.
    expiry: Option<Time>,
    /// The amount that each payment was requested with; `None` if there were several.
    amounts: VecMap<Payment, Option<Amount>>,
    /// How many receipts each client has.
    receipts: VecMap<NodeId, u32>,
    /// The very first receipt, its client and its record.
    oldest: Option<(Receipt, NodeId, RecordId)>,
    /// The payment that the current event has charged.
    charged: Option<Payment>,
    /// The receipt that the current event has brought.
    receipt: Option<Receipt>,
}

/// A charge that was seen in the ledger.
#[derive(Clone, Copy, Debug, Hash)]
struct Charged {
    number: ChargeNumber,
    amount: Amount,
    /// How often its key had expired before, according to the store.
    generation: u16,
    /// When its key expires, by the store's clock.
    expiry: Time,
    /// Whether it is its payment's first charge, or the key of the previous one had expired.
    is_fresh: bool,
    record: RecordId,
}

impl Audit {
    /// After an event at a node: notes the store's new charges, or a client's amount and new receipt.
    pub(super) fn observe(&mut self, params: &Idempotency, cluster: &Cluster, id: NodeId) {
        (self.charged, self.receipt) = (None, None);
        if id == params.store() {
            self.read_ledger(params, cluster);
        }
        let Some(client) = client(cluster, id) else { return };
        if let Some(waiting) = client.requests.waiting() {
            // A second amount for the same payment turns its entry into `None`.
            let amount = self.amounts.get_or_insert_with(waiting.payment, || Some(waiting.amount));
            amount.take_if(|amount| *amount != waiting.amount);
        }
        let before = self.receipts.insert(id, client.receipts).unwrap_or_default();
        if client.receipts > before {
            self.receipt = client.last;
        }
        self.oldest = self.oldest.or(self.receipt.map(|receipt| (receipt, id, cluster.record)));
    }

    fn read_ledger(&mut self, params: &Idempotency, cluster: &Cluster) {
        let ledger = &cluster.disk(params.store()).books.ledger;
        let now = cluster.clock(params.store());
        let expiry = now + params.key_ttl;
        let record = cluster.record;
        self.clock = self.clock.max(now);

        let new = self.ledger.new_items(ledger);
        let first_number = (ledger.len() - new.len()) as u32 + 1;
        for (number, &Charge { payment, amount, generation }) in (first_number..).zip(new) {
            // The store says when a key has expired, and its clock has to bear that out.
            let has_expired =
                |last: &Charged| generation > last.generation && self.clock >= last.expiry;
            let charges = self.charges.get_or_insert_with(payment, Vec::new);
            let is_fresh = charges.last().is_none_or(has_expired);
            charges.push(Charged { number, amount, generation, expiry, is_fresh, record });
            self.expiry.get_or_insert(expiry);
            self.charged = Some(payment);
        }
    }

    fn charges(&self, payment: Payment) -> &[Charged] {
        self.charges.get(&payment).map_or(&[], Vec::as_slice)
    }

    /// The payment that the current event has charged again, and the record of its previous charge. `is_fresh` chooses
    /// between repetitions after the key has expired, and those before.
    fn repeated(&self, is_fresh: bool) -> Option<(Payment, RecordId)> {
        let payment = self.charged?;
        let [.., previous, new] = self.charges(payment) else { return None };
        (new.is_fresh == is_fresh).then_some((payment, previous.record))
    }
}

pub(super) fn client<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Client> {
    let Node::Client(client) = cluster.node(id)? else { return None };
    Some(client)
}

fn has_charged(_: &Idempotency, audit: &Audit, _: &Cluster, _: NodeId) -> bool {
    audit.charged.is_some()
}

fn has_receipt(_: &Idempotency, audit: &Audit, _: &Cluster, _: NodeId) -> bool {
    audit.receipt.is_some()
}

fn has_expired(_: &Idempotency, audit: &Audit, cluster: &Cluster, _: NodeId) -> bool {
    cluster.received(Kind::Charge) && audit.expiry.is_some_and(|expiry| audit.clock >= expiry)
}

/// No payment is charged again while its key is valid.
fn charged_once(_: &Idempotency, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some((payment, previous)) = audit.repeated(false) else { return Ok(()) };
    cluster.blame(id);
    cluster.violation_since(format!("payment {payment} was charged a second time"), Some(previous))
}

fn once_forever(_: &Idempotency, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some((payment, previous)) = audit.repeated(true) else { return Ok(()) };
    cluster.blame(id);
    let reason = format!("payment {payment} was charged again: its key had expired");
    cluster.violation_since(reason, Some(previous))
}

/// A new receipt names the charge that the first request with its key has made.
fn same_response(_: &Idempotency, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Receipt { payment, charge, .. }) = audit.receipt else { return Ok(()) };
    let charges = audit.charges(payment);
    let Some(first) = charges.first() else { return Ok(()) };
    if charges.iter().any(|charged| charged.is_fresh && charged.number == charge) {
        return Ok(());
    }
    blame_sender(cluster);
    let name = cluster.name(id);
    let got =
        if charge == UNNUMBERED { "no charge number".into() } else { format!("charge {charge}") };
    let reason = format!(
        "{name} gets {got} for payment {payment}, not the original charge {}",
        first.number
    );
    cluster.violation_since(reason, Some(first.record))
}

fn one_request(_: &Idempotency, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    // A payment is only rejected if its key was used with several amounts.
    if let Some(payment) = client(cluster, id).and_then(|client| client.rejected)
        && let Some(Some(_)) = audit.amounts.get(&payment)
    {
        let name = cluster.name(id);
        let reason = format!("payment {payment} of {name} is rejected, but has only one amount");
        return cluster.violation(reason);
    }

    // A new receipt is for the amount that was charged. One without a number may be for any charge of its payment.
    let Some(Receipt { payment, amount, charge }) = audit.receipt else { return Ok(()) };
    let is_meant = |charged: &&Charged| charge == UNNUMBERED || charged.number == charge;
    let mut meant = audit.charges(payment).iter().filter(is_meant);
    let Some(first) = meant.clone().next() else { return Ok(()) };
    if meant.any(|charged| charged.amount == amount) {
        return Ok(());
    }
    blame_sender(cluster);
    let name = cluster.name(id);
    let reason = format!("{name} gets a receipt for ${amount}, but ${} was charged", first.amount);
    cluster.violation_since(reason, Some(first.record))
}

/// The ledger has a charge for a new receipt. After events of the store, it still has that of the oldest receipt.
fn receipt_for_charge(
    params: &Idempotency,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let (payment, client, record) = match (audit.receipt, audit.oldest) {
        (Some(new), _) => (new.payment, id, None),
        (_, Some((old, client, record))) if id == params.store() => {
            (old.payment, client, Some(record))
        }
        _ => return Ok(()),
    };
    let ledger = &cluster.disk(params.store()).books.ledger;
    let charges = audit.charges(payment);
    // Charges are numbered from 1. After the loss of a disk, the same number may belong to another payment.
    let mut entries = charges.iter().filter_map(|charged| ledger.get(charged.number as usize - 1));
    if entries.any(|entry| entry.payment == payment) {
        return Ok(());
    }

    if audit.receipt.is_some() {
        blame_sender(cluster);
    }
    let name = cluster.name(client);
    let what = match charges {
        [] => "nothing was charged".into(),
        _ => format!("{} has lost its charge", cluster.name(params.store())),
    };
    let reason = format!("{name} has a receipt for payment {payment}, and {what}");
    cluster.violation_since(reason, record)
}

/// A client that waits for a response, its payment, and the operation of that payment.
type Unanswered = (NodeId, Payment, OpId);

fn unanswered(params: &Idempotency, _: &Audit, cluster: &Cluster) -> Vec<Unanswered> {
    collect(params.client_ids().filter_map(|id| {
        let waiting = client(cluster, id)?.requests.waiting()?;
        Some((id, waiting.payment, waiting.op))
    }))
}

fn describe(params: &Idempotency, cluster: &Cluster, (id, payment, _): Unanswered) -> String {
    let waiting = client(cluster, id).and_then(|client| client.requests.waiting());
    let attempt = waiting.map_or(0, |waiting| waiting.attempt);
    let charged = cluster.disk(params.store()).books.charge(payment).is_some();
    let charged = if charged { "charged" } else { "not charged yet" };
    format!("{} waits for payment {payment}: attempt {attempt}, {charged}", cluster.name(id))
}

fn servers(params: &Idempotency) -> impl Iterator<Item = NodeId> {
    (0..params.servers).map(|number| params.server(number.into()))
}

/// The time from one attempt to the next.
fn retry_period(params: &Idempotency) -> Duration {
    params.request_timeout + params.retry_after + params.processing
}

/// How long a server is busy with a request.
fn service_time(params: &Idempotency, network: Network) -> Duration {
    params.processing + network.round_trip() * 2
}

/// Time for a claim to expire, and for a few attempts after that.
fn deadline(params: &Idempotency) -> Duration {
    (params.lock_timeout + params.store_timeout) * 2 + retry_period(params) * 6
}

/// Extra time for what delays a payment.
fn backlog(params: &Idempotency, cluster: &Cluster) -> Duration {
    // The requests at the servers, and those of the other clients, are served first.
    let unfinished = |id| match cluster.node(id) {
        Some(Node::Server(Server { requests, .. })) => {
            requests.queue().len() as u64 + u64::from(!requests.is_idle())
        }
        _ => 0,
    };
    let ahead = servers(params).map(unfinished).sum::<u64>() + u64::from(params.clients) - 1;
    let queueing = service_time(params, cluster.network()) * ahead;

    // Some attempts go to stopped servers, and each lost message can leave a claim behind.
    let stopped = servers(params).filter(|id| is_stopped(cluster, *id)).count() as u64;
    let per_loss =
        retry_period(params) * (stopped + 1) + params.lock_timeout + params.store_timeout;
    let retrying = retry_period(params) * stopped * 6 + per_loss * cluster.network().retries(6);

    // A claim lasts longer if the store's clock was set back.
    let claims = cluster.disk(params.store()).books.claims();
    let latest_claim = claims.map(|claim| claim.since).max().unwrap_or_default();
    queueing + retrying + latest_claim.since(cluster.clock(params.store()))
}

fn timeouts_suffice(params: &Idempotency, network: Network) -> Result<(), String> {
    network.outlasts("store_timeout", params.store_timeout, 1)?;
    let all_served =
        service_time(params, network) * u64::from(params.clients) + network.round_trip();
    match params.strategy {
        // Otherwise each retry takes the key away from the attempt before it.
        Strategy::IdempotencyKey => {
            let work = params.processing + network.round_trip();
            longer("lock_timeout", params.lock_timeout, "the work on a claimed request", work)
        }
        Strategy::Version => {
            // A client ignores a version that comes after its timeout.
            longer(
                "request_timeout",
                params.request_timeout,
                "a request of each client",
                all_served,
            )?;
            if params.clients == 1 || params.request_every == Duration::ZERO {
                return Ok(());
            }
            let what = "a payment of each client, so that one of them can lose every conflict";
            longer(
                "request_every",
                params.request_every,
                what,
                all_served + network.round_trip() * 2,
            )
        }
        Strategy::None | Strategy::NaturalKey | Strategy::MessageDedup => Ok(()),
    }
}

/// Retries fail over to the next server, so one working server is enough.
fn a_server_works(params: &Idempotency, _: &Audit, cluster: &Cluster) -> bool {
    fails_over(cluster, servers(params), &collect(params.client_ids().chain([params.store()])))
}

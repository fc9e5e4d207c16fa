//! The store: the ledger of an account, and the keys of requests, all on disk. Each query is one atomic step, as with a
//! unique constraint, a conditional put or a transaction. A lookup followed by a write is two steps.

use super::*;
use kernel::vec_map::VecMap;

states! {
    pub enum State {
        Settled = "All settled": Quiet at (25, 50);
        /// Some key is claimed and not settled.
        InProgress = "Key in progress": Trying at (75, 50);
    }
    moves {
        Settled -> InProgress: "claim";
        InProgress -> Settled: "last one settled";
    }
}

/// What the store has on its disk.
#[derive(Clone, Debug, Default, Hash)]
pub struct Books {
    /// The charges, in the order in which they were made; the first is number 1.
    pub(crate) ledger: Vec<Charge>,
    /// The record of each key.
    pub(crate) keys: VecMap<Payment, Record>,
    /// An index of the keys that are in progress.
    claimed: VecMap<Payment, ()>,
    /// An index of the first charge for each payment.
    first_charges: VecMap<Payment, (ChargeNumber, Amount)>,
    /// The sum of all charges.
    total: u32,
}

/// An entry of the ledger.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Charge {
    pub(crate) payment: Payment,
    pub(crate) amount: Amount,
    /// For the checks: how often the payment's key had expired before.
    pub(crate) generation: u16,
}

/// The record of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Record {
    /// The request's fingerprint. The amount stands in for a hash of the whole request.
    pub(crate) amount: Amount,
    /// The owner of the claim.
    token: Token,
    /// When the record was written, by the store's clock.
    pub(crate) since: Time,
    pub(crate) progress: Progress,
    /// For the checks: how often the key had expired before.
    generation: u16,
}

/// The progress of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Progress {
    /// The request has failed, and the key counts as absent.
    Released,
    /// The owner of the token is working on the request.
    InProgress,
    /// The request has a stored response.
    Settled(Settled),
}

/// The response that is stored for a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Settled {
    /// The payment was made.
    Paid(ChargeNumber),
    /// The server failed. This is stored only without the safeguard `errors_not_stored`.
    Failed,
}

/// Carries out a server's query, and answers it.
pub fn on_query(cx: &mut Context, from: NodeId, query: Query) {
    let reply = match query.ask {
        Ask::Lookup => {
            let books = &cx.disk.books;
            let record = live_record(query.payment, cx);
            Reply::Found { record, version: books.version(), charge: books.charge(query.payment) }
        }
        Ask::Claim => claim(query, cx),
        Ask::Charge(condition) => charge(query, condition, cx),
        // These get no answer.
        Ask::Save(settled) => return save(query, settled, cx),
        Ask::Release => return release(query, cx),
    };
    cx.send(from, Message::Answer(Answer(query.token, reply)));
}

/// Inserts a key if it is absent, or takes it over if its claim has expired.
fn claim(query: Query, cx: &mut Context) -> Reply {
    let params = cx.params();
    if let Some(record) = live_record(query.payment, cx) {
        let is_claimed = record.progress == Progress::InProgress;
        // The network has duplicated the query.
        if is_claimed && record.token == query.token {
            return Reply::Claimed;
        }
        // Without the safeguard, the claim of a crashed server blocks every retry.
        let has_expired =
            params.claims_expire && cx.now().since(record.since) >= params.lock_timeout;
        if !is_claimed || !has_expired {
            return Reply::Refused(Some(record));
        }
        cx.note(format_args!("reassigns key {}: its claim has expired", query.payment));
    }
    put(query, Progress::InProgress, cx);
    Reply::Claimed
}

/// Checks the condition, settles the key if the condition is about one, and adds the charge, all in one transaction.
fn charge(query: Query, condition: Condition, cx: &mut Context) -> Reply {
    let now = cx.now();
    let Query { payment, amount, token, .. } = query;
    let books = &cx.disk.books;
    let number = books.version() + 1;
    match condition {
        Condition::Always => {}
        Condition::New => {
            if let Some((number, _)) = books.charge(payment) {
                return Reply::Charged(number);
            }
        }
        Condition::Absent => {
            if let Some(record) = live_record(payment, cx) {
                return Reply::Refused(Some(record));
            }
            put(query, Progress::Settled(Settled::Paid(number)), cx);
        }
        Condition::Claimed => {
            // Fencing: a server whose claim was taken over may only be slow, and must not charge as well.
            let record = books.keys.get(&payment).copied();
            let Some(record) = record.filter(|record| record.is_owned_by(token)) else {
                cx.note(format_args!("rejects a charge: the claim on key {payment} is gone"));
                return Reply::Refused(record);
            };
            // The network has duplicated the query.
            if let Progress::Settled(Settled::Paid(number)) = record.progress {
                return Reply::Charged(number);
            }
            put(query, Progress::Settled(Settled::Paid(number)), cx);
        }
        Condition::Version(version) if version == books.version() => {}
        Condition::Version(_) => return Reply::Refused(None),
    }

    let generation = cx.disk.books.generation(cx.params(), payment, now);
    cx.disk.books.add_charge(Charge { payment, amount, generation });
    cx.note(match amount {
        0 => format!("cancels {payment}"),
        _ => format!("charges ${amount} for {payment}"),
    });
    cx.measure(Metric::Charged, cx.disk.books.total());
    Reply::Charged(number)
}

/// Stores a response in a step of its own, unless the key belongs to another attempt.
fn save(query: Query, settled: Settled, cx: &mut Context) {
    if live_record(query.payment, cx).is_none_or(|record| record.is_owned_by(query.token)) {
        put(query, Progress::Settled(settled), cx);
    }
}

fn release(query: Query, cx: &mut Context) {
    let record = cx.disk.books.keys.get(&query.payment).copied();
    if let Some(record) = record.filter(|record| record.is_owned_by(query.token)) {
        cx.disk.books.set_key(query.payment, Record { progress: Progress::Released, ..record });
    }
}

fn put(query: Query, progress: Progress, cx: &mut Context) {
    let Query { payment, amount, token, .. } = query;
    let since = cx.now();
    let generation = cx.disk.books.generation(cx.params(), payment, since);
    let record = Record { amount, token, since, progress, generation };
    cx.disk.books.set_key(payment, record);
}

/// The record of a key, unless it was released or has expired.
fn live_record(payment: Payment, cx: &Context) -> Option<Record> {
    let now = cx.now();
    let record = *cx.disk.books.keys.get(&payment)?;
    (record.progress != Progress::Released && !record.has_expired(cx.params(), now))
        .then_some(record)
}

impl Record {
    fn is_owned_by(&self, token: Token) -> bool {
        self.token == token && self.progress != Progress::Released
    }

    /// Whether the key has outlived its time to live. Natural keys and keys in progress never do.
    pub(crate) fn has_expired(&self, params: &Idempotency, now: Time) -> bool {
        matches!(params.strategy(), Strategy::IdempotencyKey | Strategy::MessageDedup)
            && matches!(self.progress, Progress::Settled(_))
            && now.since(self.since) >= params.key_ttl
    }
}

impl Books {
    pub(super) fn state(&self) -> State {
        if self.claims().next().is_some() { State::InProgress } else { State::Settled }
    }

    /// The keys that are in progress.
    pub(crate) fn claims(&self) -> impl Iterator<Item = &Record> {
        self.claimed.iter().filter_map(|(payment, ())| self.keys.get(payment))
    }

    fn set_key(&mut self, payment: Payment, record: Record) {
        self.keys.insert(payment, record);
        if record.progress == Progress::InProgress {
            self.claimed.insert(payment, ());
        } else {
            self.claimed.remove(&payment);
        }
    }

    fn add_charge(&mut self, charge: Charge) {
        self.ledger.push(charge);
        let number = self.version();
        self.first_charges.get_or_insert_with(charge.payment, || (number, charge.amount));
        self.total += u32::from(charge.amount);
    }

    /// The version of the account: how often it was charged.
    pub(crate) fn version(&self) -> u32 {
        self.ledger.len() as u32
    }

    /// The sum of all charges, in dollars.
    pub fn total(&self) -> u32 {
        self.total
    }

    /// The first charge for a payment.
    pub fn charge(&self, payment: Payment) -> Option<(ChargeNumber, Amount)> {
        self.first_charges.get(&payment).copied()
    }

    /// How often a key has expired so far.
    fn generation(&self, params: &Idempotency, payment: Payment, now: Time) -> u16 {
        let record = self.keys.get(&payment);
        record.map_or(0, |record| record.generation + u16::from(record.has_expired(params, now)))
    }
}

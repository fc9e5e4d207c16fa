//! The store: the ledger of an account, and the keys of requests. Each query is a single atomic
//! step, as with a unique constraint, a conditional put or a transaction. A check followed by a
//! write is two steps.

use super::message::{
    Amount, Answer, Ask, ChargeNumber, Condition, Message, Payment, Query, Reply, Token,
};
use super::{Context, Idempotency, Metric, Strategy, dollars};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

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
    pub(super) ledger: Vec<Charge>,
    /// The record of each key.
    pub(super) keys: VecMap<Payment, Record>,
}

/// An entry of the ledger.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Charge {
    pub(super) payment: Payment,
    pub(super) amount: Amount,
    /// How often the payment's key had been forgotten before.
    pub(super) generation: u16,
}

/// The record of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Record {
    /// The amount in the request that it came with, which stands for a hash of the whole request.
    pub(super) amount: Amount,
    /// The claim.
    token: Token,
    /// When it was claimed, by the store's clock.
    since: Time,
    pub(super) progress: Progress,
    /// How often the key had been forgotten before.
    generation: u16,
}

/// The progress of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Progress {
    /// It has failed and may be tried again.
    Released,
    /// The owner of the token is working on it.
    InProgress,
    /// It was answered.
    Settled(Settled),
}

/// The answer that is stored for a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Settled {
    /// The payment was made.
    Paid(ChargeNumber),
    /// The server failed. This is stored only without the safeguard.
    Failed,
}

impl Settled {
    /// In words: `201, charge 3`.
    pub fn in_words(self) -> String {
        match self {
            Settled::Paid(charge) => format!("201, charge {charge}"),
            Settled::Failed => "503".into(),
        }
    }
}

impl Record {
    /// What has become of the request, in words.
    pub fn in_words(&self) -> String {
        match self.progress {
            Progress::Released => "released".into(),
            Progress::InProgress => "in progress".into(),
            Progress::Settled(settled) => settled.in_words(),
        }
    }

    fn is_of(&self, token: Token) -> bool {
        self.token == token && self.progress != Progress::Released
    }

    /// Whether it is older than the retention time. Keys in progress and natural keys are never
    /// forgotten.
    pub(super) fn is_forgotten(&self, rules: &Idempotency, now: Time) -> bool {
        let forgets = matches!(rules.strategy(), Strategy::IdempotencyKey | Strategy::MessageDedup);
        let settled = matches!(self.progress, Progress::Settled(_));
        forgets && settled && now.since(self.since) >= rules.key_ttl
    }
}

impl Books {
    pub(super) fn state(&self) -> State {
        let mut records = self.keys.iter().map(|(_, record)| record.progress);
        let open = records.any(|progress| progress == Progress::InProgress);
        if open { State::InProgress } else { State::Settled }
    }

    /// When the newest key in progress was claimed.
    pub(super) fn latest_claim(&self) -> Time {
        let open = self.keys.iter().filter(|(_, it)| it.progress == Progress::InProgress);
        open.map(|(_, it)| it.since).max().unwrap_or_default()
    }

    /// The version of the account: how often it was charged.
    fn version(&self) -> u32 {
        self.ledger.len() as u32
    }

    /// What was charged in all, in dollars.
    pub fn total(&self) -> u32 {
        self.ledger.iter().map(|charge| u32::from(charge.amount)).sum()
    }

    /// The first charge for a payment.
    pub fn charge(&self, payment: Payment) -> Option<(ChargeNumber, Amount)> {
        let mut charges = (1..).zip(&self.ledger);
        let found = charges.find(|(_, charge)| charge.payment == payment);
        found.map(|(number, charge)| (number, charge.amount))
    }

    /// The record of a key, unless it was released or is older than keys are kept.
    fn live(&self, rules: &Idempotency, payment: Payment, now: Time) -> Option<Record> {
        let record = self.keys.get(&payment).copied();
        record.filter(|it| it.progress != Progress::Released && !it.is_forgotten(rules, now))
    }

    /// How often a key was forgotten by now.
    fn generation(&self, rules: &Idempotency, payment: Payment, now: Time) -> u16 {
        let record = self.keys.get(&payment);
        record.map_or(0, |it| it.generation + u16::from(it.is_forgotten(rules, now)))
    }

    /// Whether it has never stored anything.
    pub fn are_unused(&self) -> bool {
        self.ledger.is_empty() && self.keys.is_empty()
    }

    pub(super) fn show(&self, view: &mut NodeView) {
        view.field("charges", self.ledger.len());
        view.field("charged", dollars(self.total()));
        view.field("keys", self.keys.len());
        view.field("version", self.version());
        common::fact!(view, "charged {}", dollars(self.total()));
        common::fact!(view, self.keys.len() => "key");
    }
}

/// A server asks for something.
pub fn on_query(ctx: &mut Context, from: NodeId, query: Query) {
    let reply = match query.ask {
        Ask::Lookup => look_up(ctx, query.payment),
        Ask::Claim => claim(ctx, query),
        Ask::Charge(condition) => charge(ctx, query, condition),
        // These are not answered.
        Ask::Save(settled) => return save(ctx, query, settled),
        Ask::Release => {
            let record = ctx.disk.books.keys.get_mut(&query.payment);
            if let Some(record) = record.filter(|record| record.is_of(query.token)) {
                record.progress = Progress::Released;
            }
            return;
        }
    };
    ctx.cx.send(from, Message::Answer(Answer(query.token, reply)));
}

fn look_up(ctx: &Context, payment: Payment) -> Reply {
    let books = &ctx.disk.books;
    let record = books.live(ctx.rules, payment, ctx.cx.now());
    Reply::Found { record, version: books.version(), charge: books.charge(payment) }
}

/// Inserts a key in one step, if it is absent or if its claim has expired. Later writes under the
/// old claim are refused.
fn claim(ctx: &mut Context, query: Query) -> Reply {
    let (rules, now) = (ctx.rules, ctx.cx.now());
    if let Some(record) = ctx.disk.books.live(rules, query.payment, now) {
        let open = record.progress == Progress::InProgress;
        if open && record.token == query.token {
            // A duplicated query.
            return Reply::Claimed;
        }
        let holds = !rules.claims_expire || now.since(record.since) < rules.lock_timeout;
        if !open || holds {
            return Reply::Refused(Some(record));
        }
        ctx.cx.note(format_args!("reassigns key {}: its claim has expired", query.payment));
    }
    put(ctx, query, Progress::InProgress);
    Reply::Claimed
}

fn charge(ctx: &mut Context, query: Query, condition: Condition) -> Reply {
    let (rules, now) = (ctx.rules, ctx.cx.now());
    let Query { payment, amount, token, .. } = query;
    let books = &ctx.disk.books;
    let number = books.version() + 1;
    match condition {
        Condition::Always => {}
        Condition::New => {
            if let Some((number, _)) = books.charge(payment) {
                return Reply::Charged(number);
            }
        }
        Condition::Absent => {
            if let Some(record) = books.live(rules, payment, now) {
                return Reply::Refused(Some(record));
            }
            put(ctx, query, Progress::Settled(Settled::Paid(number)));
        }
        Condition::Claimed => {
            let record = books.keys.get(&payment).copied();
            let Some(record) = record.filter(|record| record.is_of(token)) else {
                ctx.cx.note(format_args!("rejects a charge: the claim on key {payment} is gone"));
                return Reply::Refused(record);
            };
            if let Progress::Settled(Settled::Paid(number)) = record.progress {
                // A duplicated query.
                return Reply::Charged(number);
            }
            put(ctx, query, Progress::Settled(Settled::Paid(number)));
        }
        Condition::Version(version) if version == books.version() => {}
        Condition::Version(_) => return Reply::Refused(None),
    }
    let books = &mut ctx.disk.books;
    let generation = books.generation(rules, payment, now);
    books.ledger.push(Charge { payment, amount, generation });
    ctx.cx.note(match amount {
        0 => format!("cancels {payment}"),
        _ => format!("charges ${amount} for {payment}"),
    });
    ctx.cx.measure(Metric::Charged, books.total());
    Reply::Charged(number)
}

/// Stores a response in its own step. The first one stays.
fn save(ctx: &mut Context, query: Query, settled: Settled) {
    let live = ctx.disk.books.live(ctx.rules, query.payment, ctx.cx.now());
    if live.is_none_or(|record| record.is_of(query.token)) {
        put(ctx, query, Progress::Settled(settled));
    }
}

fn put(ctx: &mut Context, query: Query, progress: Progress) {
    let Query { payment, amount, token, .. } = query;
    let since = ctx.cx.now();
    let generation = ctx.disk.books.generation(ctx.rules, payment, since);
    let record = Record { amount, token, since, progress, generation };
    ctx.disk.books.keys.insert(payment, record);
}

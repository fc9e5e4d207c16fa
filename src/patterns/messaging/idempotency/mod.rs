//! Idempotency, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
pub mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Node, Timer, client, message, server, store};

use message::{Amount, Kind, Message, Payment};
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Idempotency>;
type Cluster<'a> = pattern::declare::Cluster<'a, Idempotency>;

params! {
    /// The parameters.
    pub struct Idempotency {
        /// How many clients make payments, from the same account.
        clients: u16 = 1, "Clients", in 1..=4;
        /// How many app servers there are; a retry goes to the next.
        servers: u16 = 2, "App servers", in 1..=4;
        /// What keeps a retry from taking effect again: nothing, a key that the client generates, an
        /// invoice number, the version of the account, or the id of the message.
        strategy: Strategy = Strategy::IdempotencyKey, "Strategy";
        /// The HTTP method, if there is no strategy. GET, PUT and DELETE are idempotent by
        /// themselves, POST and PATCH are not.
        method: Method = Method::Post, "Method";
        /// How long idempotency keys and message ids are remembered; natural keys never expire.
        key_ttl: Duration = secs(86_400), "Key TTL", in ms(10)..=secs(604_800);
        /// How long a key stays claimed by a server that has gone silent.
        lock_timeout: Duration = ms(800), "Claim timeout", in ms(10)..=secs(600);
        /// How long a server works on a request between the check and the charge.
        processing: Duration = ms(30), "Processing time", in Duration::ZERO..=secs(60);
        /// How long a client waits for a response.
        request_timeout: Duration = ms(250), "Request timeout", in ms(5)..=secs(60);
        /// How long a client waits before it retries.
        retry_after: Duration = ms(100), "Retry after", in ms(1)..=secs(60);
        /// How long a server waits for the store before it responds with 503.
        store_timeout: Duration = ms(150), "Store timeout", in ms(5)..=secs(60);
        /// How often each client makes a payment by itself; 0ms turns this off.
        request_every: Duration = ms(500), "Payment interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// Two servers look for the key, find nothing, and both charge: a check-then-act race.
        atomic = "atomic-check-and-set", "Atomic check-and-set", breaks "effect-once";
        /// A key that is not stored has no effect: every retry is a new payment.
        store_key = "store-key", "Keys are stored", breaks "effect-once";
        /// A client that reuses a key for another request is told that it succeeded, although it was
        /// never executed.
        fingerprint = "request-fingerprint", "Request fingerprint",
            breaks "one-request";
        /// A transient error is replayed to every retry, for as long as the key is
        /// kept.
        errors_not_stored = "errors-not-stored", "Server errors are not stored",
            breaks "payments-answered";
        /// The response is stored before the charge: if the server fails in between, a retry is told
        /// that it has paid.
        response_with_charge = "response-with-charge", "Response stored with the charge",
            breaks "receipt-for-charge";
        /// A server that fails leaves its claim behind, and every retry is told to wait.
        claims_expire = "claims-expire", "Claims expire", breaks "payments-answered";
    }
}

choices! {
    /// What keeps a request from taking effect twice.
    pub enum Strategy {
        /// Nothing but the method.
        None = "none";
        /// A key that the client generates and sends with every attempt.
        IdempotencyKey = "idempotency-key";
        /// An invoice number, which can be paid only once.
        NaturalKey = "natural-key";
        /// The account has a version, and a charge names the one it is meant for.
        Version = "version";
        /// The ids of messages are remembered for a while.
        MessageDedup = "message-dedup";
    }
}

choices! {
    /// A method of HTTP.
    pub enum Method {
        /// Makes a new charge.
        Post = "post";
        /// Creates the charge with that number, unless it exists.
        Put = "put";
        /// Takes an amount off the balance, whatever it is.
        Patch = "patch";
        /// Cancels a charge of that number.
        Delete = "delete";
        /// Reads the account.
        Get = "get";
    }
}

metrics! {
    pub enum Metric {
        Charged = "charged", "$";
        /// What clients have receipts for.
        Receipts = "known to be paid", "$";
        /// How long a payment took from its first request to its answer.
        Delay = "payment", "ms";
    }
}

roles! {
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
    SERVER = Role {
        name: "app server",
        prefix: "a",
        tier: 1,
        diagram: server::State::DIAGRAM,
        ..Role::NODE
    };
    STORE = Role {
        name: "store",
        prefix: "d",
        outline: Outline::Hexagon,
        tier: 2,
        diagram: store::State::DIAGRAM,
        ..Role::NODE
    };
}

inputs! {
    pub enum Input {
        /// Makes payment 7, of $100, and retries until it gets a final response.
        Pay(Payment) = "pay 7", for CLIENT;
        /// Another amount under the same key.
        PayAmount(Payment, Amount) = "pay 7 250", for CLIENT;
        /// The next request that this server works on fails with 503.
        Fail = "fail", for SERVER;
    }
}

const INFO: Info = Info {
    id: "idempotency",
    name: "Idempotency",
    family: "Idempotency and delivery",
    summary: "A request that timed out is retried with the same idempotency key, and takes effect only once.",
    question: "Can this charge twice?",
    terms: "exactly-once, at-least-once, charged twice, charge twice, double charge, double click, safe retry, ETag, duplicate request, payment, idempotency key, Stripe, deduplication",
    doc: pattern::doc!("doc.md"),
    trial: "pattern idempotency clients=2 request_every=150ms",
    workload: "request_every=0ms",
    miniature: "\
pattern idempotency clients=2 request_every=0ms
at 1s input c0 pay 7
at 1s input c1 pay 7",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// Whether more was charged than clients have receipts for.
        "Charges and receipts, in dollars": Lines, every ms(100) => {
            "charged", Bad, level Metric::Charged;
            "receipts", Good, level Metric::Receipts;
        }
        /// How many requests ran into one in progress, a reused key, or an error.
        "Responses per 500 ms": Bars, every ms(500) => {
            "201", Good, sent Kind::Paid;
            "409", Trying, sent Kind::InProgress;
            "412", Quiet, sent Kind::Stale;
            "422", Leading, sent Kind::Mismatch;
            "503", Bad, sent Kind::Failed;
        }
        /// What retrying costs the client in time.
        "Latency of completed payments with their retries, in ms": Lines, every secs(1) => {
            "median", Good, quantile Metric::Delay, 500;
            "p99", Bad, quantile Metric::Delay, 990;
        }
    },
    arrangement: Arrangement::Tiers,
    ..Info::EMPTY
};

common::entry!(Idempotency);

impl Pattern for Idempotency {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        figure: figure::Attempts,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    const UNUSED: &'static [Unused] = &[
        Unused::with("strategy", &["none", "natural-key", "version"]).params(&["key_ttl"]),
        Unused::unless("strategy", &["idempotency-key"])
            .params(&["lock_timeout"])
            .safeguards(&["response-with-charge", "claims-expire"]),
        Unused::with("strategy", &["none", "version"])
            .safeguards(&["store-key", "request-fingerprint"]),
        Unused::with("strategy", &["none"]).safeguards(&["atomic-check-and-set"]),
        Unused::unless("strategy", &["none"]).params(&["method"]),
    ];

    fn adjust(&mut self) -> Vec<String> {
        let (written, used) = (self.method, self.method());
        if written == used || written == Method::Post {
            return Vec::new();
        }
        self.method = used;
        let (written, used, strategy) = (written.word(), used.word(), self.strategy.word());
        vec![format!("method={written} runs as method={used}, which strategy={strategy} uses")]
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.clients, self.servers, 1]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        let number = |word: &str, max| word.parse().ok().filter(|value| (1..=max).contains(value));
        let payment = |word| number(word, Payment::MAX);
        let words: Vec<&str> = text.split(' ').collect();
        let input = match words.as_slice() {
            ["fail"] => Some(Input::Fail),
            ["pay", key] => payment(key).map(Input::Pay),
            ["pay", key, amount] => {
                let both = payment(key).zip(number(amount, 999));
                both.map(|(payment, amount)| Input::PayAmount(payment, amount))
            }
            _ => None,
        };
        input.ok_or_else(|| Input::unknown(text))
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Pay(_) | Input::PayAmount(..) => InputKind::REQUEST,
            Input::Fail => InputKind::MOMENTARY_FAULT,
        }
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        // A conditional PUT reads the account first.
        let reads = self.method() == Method::Get || self.method() == Method::Put && self.keyed();
        let checks_first = match self.strategy() {
            Strategy::None => false,
            Strategy::IdempotencyKey => true,
            Strategy::NaturalKey | Strategy::Version | Strategy::MessageDedup => !self.atomic,
        };
        only_if!(role, edge; STORE in store::State {
            InProgress: self.atomic && self.strategy() == Strategy::IdempotencyKey;
        } SERVER in server::State {
            Checking: checks_first || reads;
            Free -> Working: !checks_first;
        })
    }
}

/// Nodes are numbered in the order of the topology.
impl Idempotency {
    fn client_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.clients).map(NodeId)
    }

    /// The index wraps around.
    fn server(&self, index: u32) -> NodeId {
        NodeId(self.clients + (index % u32::from(self.servers)) as u16)
    }

    fn store(&self) -> NodeId {
        NodeId(self.clients + self.servers)
    }
}

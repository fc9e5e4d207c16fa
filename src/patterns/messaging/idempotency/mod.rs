//! Idempotency: a payment that is asked for several times and made once. A client cannot know
//! whether a request that was not answered took effect, so it sends it again; what keeps the second
//! from charging again is the server's, and there is more than one way.
//!
//! After B. Leach, *Designing robust and predictable APIs with idempotency* (Stripe, 2017) and
//! *Implementing Stripe-like Idempotency Keys in Postgres* (2017); the IETF draft *The
//! Idempotency-Key HTTP Header Field*; RFC 9110, 9.2.2 for the methods and 13.1 for preconditions.
//!
//! # How it works
//!
//! [`client`]s send payments to app [`server`]s, which keep nothing; keys and the ledger are in one
//! [`store`]. With an **idempotency key** a server first claims the key, by inserting it if it is
//! absent. Whoever finds it claimed answers 409 while the first is at work, repeats the stored
//! response when it is done, and 422 if the request is another. The charge and the response are
//! written in one transaction, on condition that the claim still holds: a server that was given up
//! for dead, and whose claim was taken over, charges nothing.
//!
//! A **natural key** (the number of an invoice) is a unique constraint on the charges themselves. A
//! **version** lets a charge happen only to the account as the client has seen it. **Message
//! deduplication** remembers the ids of messages, for a while, and no responses.
//!
//! Without any of them it is the method that decides: a PUT or a DELETE done twice is as if done
//! once, a POST or a relative PATCH is not.
//!
//! `doc.md` says where this differs from its sources.

#[cfg(feature = "planted-bugs")]
mod bugs;
pub mod client;
mod figure;
pub mod message;
pub mod properties;
pub mod server;
pub mod store;
mod testimony;

use client::Client;
use message::{Amount, Kind, Message, Payment, Status};
use server::Server;
use store::Books;

use common::client::Workload;
use pattern::clients::{Evidence, Testimony};
use pattern::prelude::*;

/// What a payment is if nothing else is said, in dollars.
const USUAL: Amount = 100;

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

impl Method {
    /// Whether doing it twice is as if it were done once (RFC 9110, 9.2.2).
    fn idempotent(self) -> bool {
        matches!(self, Method::Put | Method::Delete | Method::Get)
    }
}

timers! {
    pub enum Timer {
        /// A client's request has timed out.
        Request = "request timeout", ring;
        /// A client has waited for long enough to retry.
        Retry = "retry", ring;
        /// A client's next payment of its own is due.
        Workload = "next payment";
        /// The store has not responded to a server.
        Store = "store timeout";
        /// A server has done its work on a request.
        Processing = "processing", ring;
        /// A server is free for the next request.
        Next = "next request";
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

/// The volatile state of a running machine.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// Makes payments.
    Client(Client),
    /// Handles requests.
    Server(Server),
    /// Has the keys and the ledger, all of it on its disk.
    Store(store::State),
}

/// The data that survives a crash. Each role uses its own part.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The number of a client's last request, or of a server's last claim.
    serial: u32,
    /// How many payments a client has made by itself.
    own: u32,
    /// The data of the store.
    books: Books,
}

type Context<'a, 'w> = common::context::Context<'a, 'w, Idempotency>;

impl Idempotency {
    /// The strategy that is in force. Without stored keys there is none.
    fn strategy(&self) -> Strategy {
        match self.strategy {
            Strategy::Version => Strategy::Version,
            _ if !self.store_key => Strategy::None,
            strategy => strategy,
        }
    }

    /// Whether servers store the response for a key before they make the charge.
    fn responds_early(&self) -> bool {
        self.strategy() == Strategy::IdempotencyKey && !self.response_with_charge
    }

    /// Whether requests contain something that identifies retries.
    fn keyed(&self) -> bool {
        self.strategy != Strategy::None
    }

    /// The method by which payments are made.
    fn method(&self) -> Method {
        match self.strategy {
            Strategy::None => self.method,
            Strategy::Version => Method::Put,
            Strategy::IdempotencyKey | Strategy::NaturalKey | Strategy::MessageDedup => {
                Method::Post
            }
        }
    }

    /// A server, by any number.
    fn server(&self, number: u32) -> NodeId {
        NodeId(self.clients + (number % u32::from(self.servers)) as u16)
    }

    fn store(&self) -> NodeId {
        NodeId(self.clients + self.servers)
    }

    fn workload(&self) -> Workload<Timer> {
        Workload { timer: Timer::Workload, every: self.request_every }
    }
}

common::entry!(Idempotency);

impl Pattern for Idempotency {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<Idempotency>] = Idempotency::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Idempotency>] = Idempotency::SAFEGUARDS;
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
    const PROPERTIES: &'static [Property<Idempotency>] = properties::ALL;
    const SCOPES: &'static [Scope<Idempotency>] = Idempotency::SCOPES;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<Idempotency>> = Illustration::by::<figure::Attempts>();

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = properties::Audit;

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
        let number = |text: &str, most| text.parse().ok().filter(|it| (1..=most).contains(it));
        let payment = |text| number(text, Payment::MAX);
        let words: Vec<&str> = text.split(' ').collect();
        let input = match words.as_slice() {
            ["fail"] => Some(Input::Fail),
            ["pay", nth] => payment(nth).map(Input::Pay),
            ["pay", nth, amount] => {
                payment(nth).zip(number(amount, 999)).map(|(nth, it)| Input::PayAmount(nth, it))
            }
            _ => None,
        };
        input.ok_or_else(|| Input::unknown(text))
    }

    fn boot(&self, disk: &mut Disk, cx: &mut Cx<Idempotency>) -> Node {
        match cx.role() {
            CLIENT => Node::Client(Client::boot(&mut Context::new(self, disk, cx))),
            SERVER => Node::Server(Server::default()),
            _ => {
                cx.measure(Metric::Charged, disk.books.total());
                Node::Store(disk.books.state())
            }
        }
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<Idempotency>,
    ) {
        let ctx = &mut Context::new(self, disk, cx);
        match (node, message) {
            (Node::Client(it), Message::Response(response)) => it.on_response(ctx, response),
            (Node::Server(it), Message::Request(request)) => it.on_request(ctx, from, request),
            (Node::Server(it), Message::Answer(answer)) => it.on_answer(ctx, answer),
            (Node::Store(state), Message::Query(query)) => {
                store::on_query(ctx, from, query);
                *state = ctx.disk.books.state();
            }
            // These messages are for other roles.
            (Node::Client(_) | Node::Server(_) | Node::Store(_), _) => {}
        }
    }

    fn on_timer(&self, node: &mut Node, disk: &mut Disk, timer: Timer, cx: &mut Cx<Idempotency>) {
        let ctx = &mut Context::new(self, disk, cx);
        match (node, timer) {
            (Node::Client(it), Timer::Workload) => it.on_workload(ctx),
            (Node::Client(it), Timer::Request) => it.back_off(ctx),
            (Node::Client(it), Timer::Retry) => it.send(ctx),
            // The store may or may not have carried out the query.
            (Node::Server(it), Timer::Store) => it.respond(ctx, Status::Failed),
            (Node::Server(it), Timer::Processing) => it.finish(ctx),
            (Node::Server(it), Timer::Next) => it.start_next(ctx),
            (Node::Client(_) | Node::Server(_) | Node::Store(_), _) => {
                ctx.cx.bug("a timer of another role expired")
            }
        }
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Pay(_) | Input::PayAmount(..) => InputKind::REQUEST,
            Input::Fail => InputKind::MOMENTARY_FAULT,
        }
    }

    fn on_input(&self, node: &mut Node, disk: &mut Disk, input: &Input, cx: &mut Cx<Idempotency>) {
        let ctx = &mut Context::new(self, disk, cx);
        match (node, *input) {
            (Node::Client(it), Input::Pay(payment)) => it.pay(ctx, payment, USUAL),
            (Node::Client(it), Input::PayAmount(payment, amount)) => it.pay(ctx, payment, amount),
            (Node::Server(it), Input::Fail) => it.failing = true,
            (Node::Client(_) | Node::Store(_), Input::Fail) => {
                ctx.cx.note("ignores the input: only a server can fail a request");
            }
            (Node::Server(_) | Node::Store(_), Input::Pay(_) | Input::PayAmount(..)) => {
                ctx.cx.note("ignores the input: only clients make payments");
            }
        }
    }

    fn observe(&self, audit: &mut Self::Audit, cluster: &Cluster<Idempotency>, id: NodeId) {
        audit.observe(self, cluster, id);
    }

    fn state(&self, node: &Node) -> u8 {
        match node {
            Node::Client(it) => it.state() as u8,
            Node::Server(it) => it.state() as u8,
            Node::Store(state) => *state as u8,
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

    fn testify(&self, evidence: &Evidence<Self>, testimony: &mut Testimony) {
        testimony::give(self, evidence, testimony);
    }

    fn view(&self, node: &Node, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        match node {
            Node::Client(it) => it.show(disk, &mut view),
            Node::Server(it) => it.show(self, disk, &mut view),
            Node::Store(_) => disk.books.show(&mut view),
        }
        common::facts::or(view, "no request")
    }

    /// A disk does not know its role, so the part that was used is shown.
    fn view_disk(&self, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        if disk.books.are_unused() {
            view.field("last request number", disk.serial);
        } else {
            disk.books.show(&mut view);
        }
        view
    }

    fn describe(&self, message: &Message) -> MessageView {
        message.describe()
    }
}

fn dollars(amount: u32) -> String {
    format!("${amount}")
}

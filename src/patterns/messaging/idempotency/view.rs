//! What a node's card and the inspector show, and the text of messages.

use super::client::{self, Client, Receipt, Waiting};
use super::message::*;
use super::server::{self, Server, Stage, Work};
use super::store::{Books, Progress, Record, Settled};
use super::{Disk, Idempotency, Method, Node};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Client(client) => match client.requests.waiting() {
            None => client::State::Idle as u8,
            Some(waiting) if waiting.backing_off => client::State::Resting as u8,
            Some(_) => client::State::Waiting as u8,
        },
        Node::Server(server) => match server.requests.waiting().map(|work| work.stage) {
            None => server::State::Free as u8,
            Some(Stage::Checking) => server::State::Checking as u8,
            Some(Stage::Working) => server::State::Working as u8,
            Some(Stage::Recording) => server::State::Recording as u8,
        },
        Node::Store(state) => *state as u8,
    }
}

pub(super) fn node(params: &Idempotency, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Client(client) => show_client(client, disk, &mut view),
        Node::Server(server) => show_server(params, server, disk, &mut view),
        Node::Store(_) => show_books(&disk.books, &mut view),
    }
    common::facts::or(view, "no request")
}

/// A disk does not know its role, so the part that was used is shown.
pub(super) fn disk(_: &Idempotency, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if disk.books.ledger.is_empty() && disk.books.keys.is_empty() {
        view.field("last request number", disk.serial);
    } else {
        show_books(&disk.books, &mut view);
    }
    view
}

fn show_client(client: &Client, disk: &Disk, view: &mut NodeView) {
    if let Some(&Waiting { payment, amount, attempt, version, .. }) = client.requests.waiting() {
        common::fact!(view, "pays {}", dollars(amount.into()));
        common::fact!(view, "try {attempt}");
        view.field("payment", payment);
        view.field("amount", dollars(amount.into()));
        view.field("attempt", attempt);
        if let Some(version) = version {
            view.field("If-Match", version);
        }
    }
    if let Some(Receipt { payment, charge, .. }) = client.last {
        view.field("last receipt", format_args!("payment {payment}, charge {charge}"));
    }
    common::fact!(view, if client.receipts > 0, "paid {}", dollars(client.paid));
    view.field("receipts", client.receipts);
    view.field("confirmed total", dollars(client.paid));
    view.field("last request number", disk.serial);
}

fn show_server(params: &Idempotency, server: &Server, disk: &Disk, view: &mut NodeView) {
    if let Some(Work { request, stage, token, .. }) = server.requests.waiting() {
        let stage = match stage {
            Stage::Checking => "checking for a duplicate",
            Stage::Working => "processing",
            Stage::Recording => "recording the charge",
        };
        let payment = request.payment;
        common::fact!(view, "payment {payment}");
        view.field("request", request.in_words());
        view.field("stage", stage);
        view.field("token", token);
    }
    if server.failing {
        view.field("next request", "will fail");
    }
    view.field("last token", disk.serial);
    let words = |(from, request): &(NodeId, Request)| {
        format!("{} from {}", request.in_words(), params.name(*from))
    };
    view.list("queued", server.requests.queue().iter().map(words));
}

fn show_books(books: &Books, view: &mut NodeView) {
    view.field("charges", books.ledger.len());
    view.field("charged", dollars(books.total()));
    view.field("keys", books.keys.len());
    view.field("version", books.version());
    common::fact!(view, "charged {}", dollars(books.total()));
    common::fact!(view, books.keys.len() => "key");
}

fn dollars(amount: u32) -> String {
    format!("${amount}")
}

pub(super) fn message(_: &Idempotency, message: &Message) -> MessageView {
    let (name, words) = match message {
        Message::Request(request) => ("request", request.in_words()),
        Message::Response(response) => ("status", response.status.in_words()),
        Message::Query(query) => ("query", query.in_words()),
        Message::Answer(Answer(_, reply)) => ("reply", reply.in_words()),
    };
    let mut view = MessageView::labelled(&words);
    view.field(name, words);
    if let Message::Request(request) = message {
        view.field("attempt", request.attempt);
        view.field("payment", request.payment);
    }
    view
}

impl Request {
    /// In words: `POST $100, key 7`.
    pub fn in_words(&self) -> String {
        let Request { payment, amount, .. } = self;
        let method = self.method.word().to_ascii_uppercase();
        match (self.method, self.if_match) {
            (Method::Get, _) => method,
            (Method::Put, Some(version)) => {
                format!("{method} {payment} ${amount}, if version {version}")
            }
            (Method::Put, None) => format!("{method} {payment} ${amount}"),
            (Method::Delete, _) => format!("{method} {payment}"),
            (Method::Post | Method::Patch, _) if self.keyed => {
                format!("{method} ${amount}, key {payment}")
            }
            (Method::Post | Method::Patch, _) => format!("{method} ${amount}"),
        }
    }
}

impl Status {
    /// With its code (RFC 9110, 15).
    fn in_words(self) -> String {
        match self {
            Status::Paid(UNNUMBERED) => "201".into(),
            Status::Paid(charge) => format!("201, charge {charge}"),
            Status::Account(version, None) => format!("200, version {version}"),
            Status::Account(version, Some((charge, _))) => {
                format!("200, version {version}, charge {charge}")
            }
            Status::InProgress => "409".into(),
            Status::Stale => "412".into(),
            Status::Mismatch => "422".into(),
            Status::Failed => "503".into(),
        }
    }
}

impl Query {
    fn in_words(self) -> String {
        let Query { payment, amount, ask, .. } = self;
        match ask {
            Ask::Lookup | Ask::Claim => format!("key {payment}"),
            Ask::Charge(Condition::Always) => format!("{payment}: ${amount}"),
            Ask::Charge(Condition::New) => format!("{payment}: ${amount} if there is none"),
            Ask::Charge(Condition::Absent) => format!("{payment}: ${amount} if the key is absent"),
            Ask::Charge(Condition::Claimed) => format!("{payment}: ${amount} if the key is mine"),
            Ask::Charge(Condition::Version(version)) => {
                format!("{payment}: ${amount} if version {version}")
            }
            Ask::Save(settled) => format!("key {payment}: {}", settled.in_words()),
            Ask::Release => format!("key {payment}: release"),
        }
    }
}

impl Reply {
    fn in_words(self) -> String {
        match self {
            Reply::Found { record: Some(record), .. } | Reply::Refused(Some(record)) => {
                record.in_words()
            }
            Reply::Found { version, charge: Some((charge, _)), .. } => {
                format!("version {version}, charge {charge}")
            }
            Reply::Found { version, .. } => format!("nothing, version {version}"),
            Reply::Refused(None) | Reply::Claimed => String::new(),
            Reply::Charged(charge) => format!("charge {charge}"),
        }
    }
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
}

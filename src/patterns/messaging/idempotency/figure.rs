//! The figure of idempotency: two tables. One has a row for each attempt, with its effect in the store and the response
//! that its client got. The other has the stored keys, or the ledger. In a label, `|` separates ever shorter forms.
//! [`Attempts`] fills in the first table as clients, servers and the store act. The second is read from the store.

use super::client::Waiting;
use super::message::*;
use super::properties::{PAYMENTS_ANSWERED, client};
use super::server::{Server, Work};
use super::store::{Books, Progress, Settled};
use super::{Cluster, Idempotency, Method, Node, Strategy, Timer};
use common::steps::obstacle;
use kernel::vec_map::VecMap;
use pattern::figure::ledger::{Ledger, ROWS_MAX, Row, marked, plain};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

const COLUMNS: &[(&str, u8)] =
    &[("request", 4), ("effect in the store|effect", 5), ("response", 4)];
const EFFECT: usize = 1;
const RESPONSE: usize = 2;

#[derive(Clone, Default)]
pub(super) struct Attempts {
    table: Ledger,
    /// The attempts behind the latest tokens, since a query to the store names only its token.
    tokens: Vec<(Token, RowKey)>,
    /// The latest request of each client.
    latest: VecMap<NodeId, Request>,
    /// The length of the ledger when it was last seen.
    charges: usize,
    /// The dollars that were charged again for the same payment.
    overcharged: u32,
    /// The last thing that went wrong, as a label and as a caption.
    problem: Option<(&'static str, String)>,
    /// The last payment whose retry was recognised, until the next charge.
    recognised: Option<Payment>,
}

/// Identifies the row of an attempt. A table's key is one integer, so this packs the client (8 bits), the client's
/// count of payments (32 bits) and the attempt's number (24 bits).
type RowKey = u64;

fn row_key(client: NodeId, serial: u32, attempt: u32) -> RowKey {
    u64::from(client.0) << 56 | u64::from(serial) << 24 | u64::from(attempt)
}

/// The response of an attempt that has none yet.
fn waiting() -> Chip {
    Chip::new("waiting", Hue::Trying, Fill::Dashed)
}

/// The response of an attempt that has ended without one.
fn unanswered(reason: &str) -> Chip {
    Chip::new(reason, Hue::Bad, Fill::Dashed)
}

impl Illustrator<Idempotency> for Attempts {
    fn observe(&mut self, params: &Idempotency, cluster: &Cluster, step: &Step<Idempotency>) {
        let id = step.node;
        if id == params.store() && cluster.disk(id).books.ledger.len() < self.charges {
            let caption = "The store has lost its disk, and with it all earlier charges".into();
            self.problem = Some(("charges lost|lost", caption));
            self.charges = 0;
            self.overcharged = 0;
        }

        match cluster.node(id) {
            Some(Node::Client(_)) => self.observe_client(params, cluster, step),
            Some(Node::Server(server)) => self.observe_server(server, cluster, step),
            Some(Node::Store(_)) => self.observe_store(cluster, step),
            None => {
                // The node has crashed. If it is a client, its latest attempt will never get a response.
                let Some(request) = self.latest.remove(&id) else { return };
                let key = row_key(id, request.serial, request.attempt);
                if self.shows(key, RESPONSE, |cell| *cell == waiting()) {
                    self.table.set(key, RESPONSE, unanswered("client crashed|crashed"));
                }
            }
        }
    }

    fn figure(&self, params: &Idempotency, cluster: &Cluster) -> Figure {
        let attempts = self.table.show(COLUMNS, vec![self.totals(params, cluster)]);
        let figure = Figure::new("Attempts and charges", attempts, self.caption(params, cluster));
        if has_keys(params) {
            figure.and("Stored keys", keys(params, cluster))
        } else {
            figure.and("Ledger of the store", charges(params, cluster))
        }
    }
}

impl Attempts {
    /// Whether a cell in the row of an attempt passes a test.
    fn shows(&self, key: RowKey, column: usize, test: impl Fn(&Chip) -> bool) -> bool {
        self.table.rows.iter().any(|row| row.key == key && test(&row.cells[column]))
    }

    /// Fills in a response or a timeout, and adds a row for a new attempt.
    fn observe_client(
        &mut self,
        params: &Idempotency,
        cluster: &Cluster,
        step: &Step<Idempotency>,
    ) {
        let id = step.node;
        let latest = self.latest.get(&id).copied();
        let latest_key = latest.map(|request| row_key(id, request.serial, request.attempt));
        if let Some((_, &Message::Response(Response { serial, attempt, status }))) = step.received()
        {
            let key = row_key(id, serial, attempt);
            let mut cell = status_cell(status);
            if let (Status::Paid(_), Some(request)) = (status, latest)
                && latest_key == Some(key)
                && lacks_charge(params, cluster, request)
            {
                let name = cluster.name(id);
                let amount = request.amount;
                let caption =
                    format!("{name} has a receipt for ${amount}, but no such charge was made");
                self.problem = Some(("false receipt|wrong", caption));
                cell = marked("201 paid", Hue::Violation);
            }
            self.table.set(key, RESPONSE, cell);
        } else if let (Some(Timer::Request), Some(key)) = (step.expired(), latest_key)
            && self.shows(key, RESPONSE, |cell| cell.hue == Hue::Trying)
        {
            self.table.set(key, RESPONSE, unanswered("timeout"));
        }

        for (_, message) in step.sent() {
            let Message::Request(request) = *message else { continue };
            let key = row_key(id, request.serial, request.attempt);
            let cells = vec![request_cell(request), plain("–"), waiting()];
            self.table.add(Row::new(key, Some(id), cluster.name(id), cells));
            self.latest.insert(id, request);
        }
    }

    /// Learns the token of an attempt, and marks a response that a cut link will drop.
    fn observe_server(&mut self, server: &Server, cluster: &Cluster, step: &Step<Idempotency>) {
        if let Some(&Work { client, request, token, .. }) = server.requests.waiting()
            && self.tokens.iter().all(|(known, _)| *known != token)
        {
            self.tokens.push((token, row_key(client, request.serial, request.attempt)));
            self.tokens.drain(..self.tokens.len().saturating_sub(ROWS_MAX));
        }
        for (client, message) in step.sent().filter(|(to, _)| cluster.is_cut(step.node, *to)) {
            if let Message::Response(Response { serial, attempt, .. }) = *message {
                self.table.set(row_key(client, serial, attempt), RESPONSE, unanswered("lost"));
            }
        }
    }

    /// Fills in the effect of a query.
    fn observe_store(&mut self, cluster: &Cluster, step: &Step<Idempotency>) {
        let ledger = &cluster.disk(step.node).books.ledger;
        let has_charged = ledger.len() > self.charges;
        self.charges = ledger.len();
        let Some((_, &Message::Query(query))) = step.received() else { return };
        let reply = step.sent().find_map(|(_, message)| match message {
            Message::Answer(Answer(_, reply)) => Some(*reply),
            _ => None,
        });
        let effect = match reply {
            _ if has_charged => self.on_charge(query, &cluster.disk(step.node).books),
            Some(reply) => self.on_reply(query, reply),
            None if query.ask == Ask::Release => plain("key released|released"),
            None => return,
        };

        // A duplicated query must not hide the charge of its attempt, which is the only solid cell.
        if let Some(&(_, key)) = self.tokens.iter().find(|(token, _)| *token == query.token)
            && (has_charged || !self.shows(key, EFFECT, |cell| cell.fill == Fill::Solid))
        {
            self.table.set(key, EFFECT, effect);
        }
    }

    /// The effect of a query that has made the last charge in the ledger.
    fn on_charge(&mut self, Query { payment, amount, .. }: Query, books: &Books) -> Chip {
        if is_repetition(books, books.ledger.len() - 1, payment) {
            let caption = format!(
                "Payment {payment} was charged twice: the store did not recognise the second request"
            );
            self.problem = Some(("charged twice|twice", caption));
            self.overcharged += u32::from(amount);
            return marked(format!("${amount} again"), Hue::Violation);
        }
        self.recognised = None;
        let text =
            if amount == 0 { "cancelled".into() } else { format!("${amount} charged|${amount}") };
        Chip::new(text, Hue::Leading, Fill::Solid)
    }

    /// The effect of a query that has charged nothing.
    fn on_reply(&mut self, query: Query, reply: Reply) -> Chip {
        match reply {
            Reply::Refused(_) if query.ask == Ask::Charge(Condition::Claimed) => {
                marked("late charge rejected|rejected", Hue::Good)
            }
            Reply::Refused(Some(record)) | Reply::Found { record: Some(record), .. } => {
                match record.progress {
                    Progress::Settled(Settled::Paid(_)) => {
                        self.recognised = (record.amount == query.amount).then_some(query.payment);
                        marked("key found: no charge|no charge", Hue::Good)
                    }
                    Progress::Settled(Settled::Failed) => marked("stored 503", Hue::Bad),
                    Progress::InProgress | Progress::Released => marked("key in use", Hue::Trying),
                }
            }
            Reply::Claimed => marked("key claimed|claimed", Hue::Trying),
            Reply::Charged(_) => marked("exists: no charge|no charge", Hue::Good),
            Reply::Refused(None) => marked("rejected: no charge|no charge", Hue::Good),
            Reply::Found { version, .. } => plain(format!("read v{version}")),
        }
    }

    /// The last line of the attempts: what was owed if more was charged, the total, and what went wrong.
    fn totals(&self, params: &Idempotency, cluster: &Cluster) -> Row {
        let total = cluster.disk(params.store()).books.total();
        let (owed, hue) = match self.overcharged {
            0 => (String::new(), Hue::Quiet),
            extra => (format!("${} owed|${0}", total.saturating_sub(extra)), Hue::Violation),
        };
        let problem = match self.problem {
            Some((label, _)) => Chip::new(label, Hue::Violation, Fill::Outline),
            None if is_stuck(cluster) => Chip::new("stuck", Hue::Violation, Fill::Outline),
            None => plain(""),
        };
        let cells = vec![plain(owed), marked(format!("${total} charged|${total}"), hue), problem];
        Row::new(0, Some(params.store()), "total", cells)
    }

    fn caption(&self, params: &Idempotency, cluster: &Cluster) -> String {
        if let Some((_, caption)) = &self.problem {
            caption.clone()
        } else if let Some(caption) =
            params.client_ids().find_map(|id| retrying(params, cluster, id))
        {
            caption
        } else if let Some(payment) = self.recognised {
            format!("The store recognised the key of payment {payment}, and did not charge again")
        } else {
            "No payment has been charged more than once".into()
        }
    }
}

fn has_keys(params: &Idempotency) -> bool {
    !matches!(params.strategy, Strategy::None | Strategy::Version)
}

fn is_stuck(cluster: &Cluster) -> bool {
    cluster.is_stuck(PAYMENTS_ANSWERED)
}

/// Whether a payment has a charge before this index of the ledger.
fn is_repetition(books: &Books, index: usize, payment: Payment) -> bool {
    // Charges are numbered from 1.
    books.charge(payment).is_some_and(|(first, _)| first as usize <= index)
}

/// Whether a confirmed request should have its charge in the ledger, and does not.
fn lacks_charge(params: &Idempotency, cluster: &Cluster, request: Request) -> bool {
    let mut charges = cluster.disk(params.store()).books.ledger.iter().rev();
    params.method() != Method::Delete
        && !charges
            .any(|charge| charge.payment == request.payment && charge.amount == request.amount)
}

fn request_cell(Request { method, payment, amount, attempt, if_match, .. }: Request) -> Chip {
    // A conditional request follows a read of the account, so its first try is attempt 2.
    let first_try = if if_match.is_some() { 2 } else { 1 };
    plain(match method {
        Method::Get => "read account|read".into(),
        _ if attempt > first_try => format!("retry {payment}: ${amount}|retry {payment}|retry"),
        _ => format!("pay {payment}: ${amount}|pay ${amount}|pay"),
    })
}

fn status_cell(status: Status) -> Chip {
    match status {
        Status::Paid(_) => marked("201 paid", Hue::Good),
        Status::Account(..) => marked("200 OK", Hue::Good),
        Status::InProgress => marked("409 conflict|409", Hue::Trying),
        Status::Stale => marked("412 changed|412", Hue::Trying),
        Status::Mismatch => marked("422 rejected|422", Hue::Bad),
        Status::Failed => marked("503 failed|503", Hue::Bad),
    }
}

/// The caption for a client that is retrying, or will have to because a link is cut.
fn retrying(params: &Idempotency, cluster: &Cluster, id: NodeId) -> Option<String> {
    let &Waiting { payment, attempt, version, .. } = client(cluster, id)?.requests.waiting()?;
    // As in the client: each begins at the server with its own index, and retries at the next one.
    let server_of = |attempt: u32| params.server(u32::from(id.0) + attempt - 1);
    let peers = [id, params.store()];
    let is_retry = attempt > 1 && version.is_none();
    if !is_retry && !peers.iter().any(|peer| cluster.is_cut(server_of(attempt), *peer)) {
        return None;
    }

    // The cause is looked for at the servers of this attempt and of the one before.
    let mut servers = (1..=attempt).rev().take(2).map(server_of);
    let cause =
        servers.find_map(|server| peers.iter().find_map(|peer| obstacle(cluster, server, *peer)));
    let name = cause.map_or(String::new(), |cause| format!("{cause}: ")) + cluster.name(id);
    Some(if has_keys(params) {
        format!(
            "{name} has no final response for payment {payment}, so it retries with the same key"
        )
    } else {
        format!("{name} cannot know whether payment {payment} was charged, so it retries")
    })
}

/// The latest charges, for strategies that store no keys.
fn charges(params: &Idempotency, cluster: &Cluster) -> Content {
    let books = &cluster.disk(params.store()).books;
    let ledger = &books.ledger;
    let earlier = ledger.len().saturating_sub(ROWS_MAX);
    let rows = ledger.iter().enumerate().skip(earlier).map(|(index, charge)| {
        let amount = match is_repetition(books, index, charge.payment) {
            true => marked(format!("${}, duplicate", charge.amount), Hue::Violation),
            false => marked(format!("${}", charge.amount), Hue::Leading),
        };
        let cells = vec![plain(charge.payment.to_string()), amount];
        Row::new(index as u64, Some(params.store()), format!("charge {0}|{0}", index + 1), cells)
    });
    Ledger { rows: collect(rows), earlier, ..Ledger::default() }
        .show(&[("payment", 1), ("amount", 2)], Vec::new())
}

/// The latest keys of the store.
fn keys(params: &Idempotency, cluster: &Cluster) -> Content {
    let keys = &cluster.disk(params.store()).books.keys;
    let now = cluster.clock(params.store());
    let earlier = keys.len().saturating_sub(ROWS_MAX);
    let rows = keys.iter().skip(earlier).map(|(payment, record)| {
        let hue = |usual| if is_stuck(cluster) { Hue::Violation } else { usual };
        let response = match record.progress {
            _ if record.has_expired(params, now) => Chip::new("expired", Hue::Quiet, Fill::Dashed),
            Progress::Released => Chip::new("released", Hue::Quiet, Fill::Dashed),
            Progress::InProgress => marked("in progress", hue(Hue::Trying)),
            Progress::Settled(Settled::Failed) => marked("503", hue(Hue::Bad)),
            Progress::Settled(Settled::Paid(UNNUMBERED)) => {
                marked("201, before the charge|201", Hue::Trying)
            }
            Progress::Settled(_) if params.strategy == Strategy::MessageDedup => {
                marked("none", Hue::Quiet)
            }
            Progress::Settled(settled) => marked(settled.in_words(), Hue::Good),
        };
        let cells = vec![plain(format!("${}", record.amount)), response];
        Row::new((*payment).into(), Some(params.store()), format!("key {payment}|{payment}"), cells)
    });
    Ledger { rows: collect(rows), earlier, ..Ledger::default() }
        .show(&[("request", 1), ("stored response", 2)], Vec::new())
}

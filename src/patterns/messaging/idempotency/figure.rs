//! The figure of idempotency: what each attempt did to the ledger, what its client was told, and the stored keys.

use super::message::{Amount, Answer, Ask, Condition, Message, Payment, Reply, Status, Token};
use super::store::{Progress, Settled};
use super::{Idempotency, Method, Node, Strategy, Timer};
use common::steps::obstacle;
use kernel::vec_map::VecMap;
use pattern::figure::ledger::{Ledger, ROWS_MAX, Row, marked, plain};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Idempotency>;

/// The columns that change.
const EFFECT: usize = 1;
const RESPONSE: usize = 2;

#[derive(Clone, Default)]
pub(super) struct Attempts {
    attempts: Ledger,
    /// The row of the attempt for which each server has last queried the store, by the token of the query.
    rows: Vec<(Token, u64)>,
    /// The row of each client's open attempt, with its payment and amount.
    open: VecMap<NodeId, (u64, Payment, Amount)>,
    /// The number of charges that were seen, and the dollars of those that repeated another.
    charges: (usize, u32),
    /// The last thing that went wrong: in a few words, and in a sentence.
    wrong: Option<(&'static str, String)>,
    /// The last payment whose repetition was recognised, until the next charge.
    recognised: Option<Payment>,
}

fn row(client: NodeId, serial: u32, attempt: u32) -> u64 {
    u64::from(client.0) << 56 | u64::from(serial) << 24 | u64::from(attempt)
}

/// The response of an attempt that has none yet.
fn waiting() -> Chip {
    Chip::new("waiting", Hue::Trying, Fill::Dashed)
}

impl Illustrator<Idempotency> for Attempts {
    fn observe(&mut self, it: &Idempotency, cluster: &Cluster, step: &Step<Idempotency>) {
        if step.node == it.store() && cluster.disk(step.node).books.ledger.len() < self.charges.0 {
            let sentence = "The store has lost its disk, and with it all earlier charges".into();
            self.wrong = Some(("charges lost|lost", sentence));
            self.charges = (0, 0);
        }

        match cluster.node(step.node) {
            Some(Node::Client(_)) => self.observe_client(it, cluster, step),
            Some(Node::Store(_)) => self.observe_store(cluster, step),
            Some(Node::Server(server)) => {
                if let Some(work) = server.requests.waiting()
                    && self.rows.iter().all(|it| it.0 != work.token)
                {
                    self.rows.push((
                        work.token,
                        row(work.client, work.request.serial, work.request.attempt),
                    ));
                    self.rows.drain(..self.rows.len().saturating_sub(ROWS_MAX));
                }
                for (client, message) in step.sent().filter(|it| cluster.is_cut(step.node, it.0)) {
                    if let Message::Response(it) = message {
                        let chip = Chip::new("lost", Hue::Bad, Fill::Dashed);
                        self.attempts.set(row(client, it.serial, it.attempt), RESPONSE, chip);
                    }
                }
            }
            None => {
                if let Some((key, ..)) = self.open.remove(&step.node)
                    && self
                        .attempts
                        .rows
                        .iter()
                        .any(|row| row.key == key && row.cells[RESPONSE] == waiting())
                {
                    self.attempts.set(
                        key,
                        RESPONSE,
                        Chip::new("client crashed|crashed", Hue::Bad, Fill::Dashed),
                    );
                }
            }
        }
    }

    fn figure(&self, it: &Idempotency, cluster: &Cluster) -> Figure {
        let (total, extra) = (cluster.disk(it.store()).books.total(), self.charges.1);
        // The fourth property is that every payment gets a final response.
        let wrong = self.wrong.as_ref().map(|it| it.0).or(cluster.is_stuck(3).then_some("stuck"));
        let cells = vec![
            if extra > 0 {
                plain(format!("${} owed|${0}", total.saturating_sub(extra)))
            } else {
                plain("")
            },
            marked(
                format!("${total} charged|${total}"),
                if extra > 0 { Hue::Violation } else { Hue::Quiet },
            ),
            wrong.map_or(plain(""), |it| Chip::new(it, Hue::Violation, Fill::Outline)),
        ];
        let columns = &[("request", 4), ("effect in the store|effect", 5), ("response", 4)];
        let attempts =
            self.attempts.show(columns, vec![Row::new(0, Some(it.store()), "total", cells)]);
        let figure = Figure::new("Attempts and charges", attempts, self.sentence(it, cluster));
        match it.strategy {
            Strategy::None | Strategy::Version => {
                figure.and("Ledger of the store", charges(it, cluster))
            }
            _ => figure.and("Stored keys", keys(it, cluster)),
        }
    }
}

impl Attempts {
    fn observe_client(&mut self, it: &Idempotency, cluster: &Cluster, step: &Step<Idempotency>) {
        let (node, open) = (step.node, self.open.get(&step.node).copied());
        if let Some((_, Message::Response(response))) = step.received() {
            let key = row(node, response.serial, response.attempt);
            let (mut text, mut hue) = match response.status {
                Status::Paid(_) => ("201 paid", Hue::Good),
                Status::Account(..) => ("200 OK", Hue::Good),
                Status::InProgress => ("409 conflict|409", Hue::Trying),
                Status::Stale => ("412 changed|412", Hue::Trying),
                Status::Mismatch => ("422 rejected|422", Hue::Bad),
                Status::Failed => ("503 failed|503", Hue::Bad),
            };
            if let (Status::Paid(_), Some((_, payment, amount))) =
                (response.status, open.filter(|it| it.0 == key))
                && it.method() != Method::Delete
            {
                let mut charges = cluster.disk(it.store()).books.ledger.iter().rev();
                if !charges.any(|it| (it.payment, it.amount) == (payment, amount)) {
                    let sentence = format!(
                        "{} has a receipt for ${amount}, but no such charge was made",
                        cluster.name(node)
                    );
                    (text, hue, self.wrong) =
                        ("201 paid", Hue::Violation, Some(("false receipt|wrong", sentence)));
                }
            }
            self.attempts.set(key, RESPONSE, marked(text, hue));
        } else if let (Some(Timer::Request), Some((key, ..))) = (step.expired(), open)
            && self
                .attempts
                .rows
                .iter()
                .any(|it| it.key == key && it.cells[RESPONSE].hue == Hue::Trying)
        {
            self.attempts.set(key, RESPONSE, Chip::new("timeout", Hue::Bad, Fill::Dashed));
        }
        for (_, message) in step.sent() {
            let Message::Request(request) = message else { continue };
            let (key, payment, amount) =
                (row(node, request.serial, request.attempt), request.payment, request.amount);
            let is_retry =
                request.attempt > 1 && (request.if_match.is_none() || request.attempt > 2);
            let text = match request.method {
                Method::Get => "read account|read".into(),
                _ if is_retry => format!("retry {payment}: ${amount}|retry {payment}|retry"),
                _ => format!("pay {payment}: ${amount}|pay ${amount}|pay"),
            };
            let cells = vec![plain(text), plain("–"), waiting()];
            self.attempts.add(Row::new(key, Some(node), cluster.name(node), cells));
            self.open.insert(node, (key, payment, amount));
        }
    }

    fn observe_store(&mut self, cluster: &Cluster, step: &Step<Idempotency>) {
        let ledger = &cluster.disk(step.node).books.ledger;
        let has_grown = ledger.len() > std::mem::replace(&mut self.charges.0, ledger.len());
        let Some((_, Message::Query(query))) = step.received() else { return };
        let reply = step.sent().find_map(|(_, message)| match message {
            Message::Answer(Answer(_, reply)) => Some(*reply),
            _ => None,
        });
        let (payment, amount) = (query.payment, query.amount);
        let effect = match (reply, query.ask) {
            _ if has_grown && ledger.iter().rev().skip(1).any(|it| it.payment == payment) => {
                let sentence = format!(
                    "Payment {payment} was charged twice: the store did not recognise the second request"
                );
                (self.charges.1, self.wrong) =
                    (self.charges.1 + u32::from(amount), Some(("charged twice|twice", sentence)));
                marked(format!("${amount} again"), Hue::Violation)
            }
            _ if has_grown => {
                self.recognised = None;
                let text = if amount == 0 {
                    "cancelled".into()
                } else {
                    format!("${amount} charged|${amount}")
                };
                Chip::new(text, Hue::Leading, Fill::Solid)
            }
            (Some(Reply::Refused(_)), Ask::Charge(Condition::Claimed)) => {
                marked("late charge rejected|rejected", Hue::Good)
            }
            (Some(Reply::Claimed), _) => marked("key claimed|claimed", Hue::Trying),
            (Some(Reply::Refused(Some(record)) | Reply::Found { record: Some(record), .. }), _) => {
                match record.progress {
                    Progress::Settled(Settled::Paid(_)) => {
                        self.recognised = Some(payment).filter(|_| record.amount == amount);
                        marked("key found: no charge|no charge", Hue::Good)
                    }
                    Progress::Settled(Settled::Failed) => marked("stored 503", Hue::Bad),
                    Progress::InProgress | Progress::Released => marked("key in use", Hue::Trying),
                }
            }
            (Some(Reply::Charged(_)), _) => marked("exists: no charge|no charge", Hue::Good),
            (Some(Reply::Refused(None)), _) => marked("rejected: no charge|no charge", Hue::Good),
            (Some(Reply::Found { version, .. }), _) => plain(format!("read v{version}")),
            (None, Ask::Release) => plain("key released|released"),
            (None, _) => return,
        };
        // A duplicated query does not undo the charge of its attempt.
        let has_charged = |key| {
            self.attempts
                .rows
                .iter()
                .any(|it| it.key == key && it.cells[EFFECT].fill == Fill::Solid)
        };
        if let Some(&(_, key)) =
            self.rows.iter().find(|it| it.0 == query.token && (has_grown || !has_charged(it.1)))
        {
            self.attempts.set(key, EFFECT, effect);
        }
    }

    fn sentence(&self, it: &Idempotency, cluster: &Cluster) -> String {
        let retrying = (0..it.clients).map(NodeId).find_map(|id| {
            let Some(Node::Client(client)) = cluster.node(id) else { return None };
            let waiting = client.requests.waiting()?;
            let server = it.server(u32::from(id.0) + waiting.attempt - 1);
            // The attempt before this one went to another server.
            let servers =
                [server, it.server((u32::from(id.0) + waiting.attempt).saturating_sub(2))];
            let cause = servers.into_iter().take(waiting.attempt as usize).find_map(|server| {
                obstacle(cluster, server, id).or_else(|| obstacle(cluster, server, it.store()))
            });
            let is_cut = cluster.is_cut(server, id) || cluster.is_cut(server, it.store());
            let cause = cause.map_or(String::new(), |it| format!("{it}: "));
            (waiting.attempt > 1 && waiting.version.is_none() || is_cut)
                .then(|| (cause + cluster.name(id), waiting.payment))
        });
        match (&self.wrong, retrying, self.recognised) {
            (Some((_, sentence)), ..) => sentence.clone(),
            (_, Some((name, payment)), _) if it.keyed() && it.strategy != Strategy::Version => {
                format!(
                    "{name} has no final response for payment {payment}, so it retries with the same key"
                )
            }
            (_, Some((name, payment)), _) => {
                format!("{name} cannot know whether payment {payment} was charged, so it retries")
            }
            (.., Some(payment)) => format!(
                "The store recognised the key of payment {payment}, and did not charge again"
            ),
            _ => "No payment has been charged more than once".into(),
        }
    }
}

/// The latest charges, for strategies that store no keys.
fn charges(it: &Idempotency, cluster: &Cluster) -> Content {
    let all = &cluster.disk(it.store()).books.ledger;
    let earlier = all.len().saturating_sub(ROWS_MAX);
    let rows = all.iter().enumerate().skip(earlier).map(|(index, charge)| {
        let amount = match all[..index].iter().rev().any(|it| it.payment == charge.payment) {
            true => marked(format!("${}, duplicate", charge.amount), Hue::Violation),
            false => marked(format!("${}", charge.amount), Hue::Leading),
        };
        let cells = vec![plain(charge.payment.to_string()), amount];
        Row::new(index as u64, Some(it.store()), format!("charge {0}|{0}", index + 1), cells)
    });
    Ledger { rows: collect(rows), earlier, ..Ledger::default() }
        .show(&[("payment", 1), ("amount", 2)], Vec::new())
}

/// The latest keys of the store.
fn keys(it: &Idempotency, cluster: &Cluster) -> Content {
    let (keys, now) = (&cluster.disk(it.store()).books.keys, cluster.clock(it.store()));
    let earlier = keys.len().saturating_sub(ROWS_MAX);
    let rows = keys.iter().skip(earlier).map(|(payment, record)| {
        let hue = |usual| if cluster.is_stuck(3) { Hue::Violation } else { usual };
        let response = match record.progress {
            _ if record.is_forgotten(it, now) => Chip::new("expired", Hue::Quiet, Fill::Dashed),
            Progress::Released => Chip::new("released", Hue::Quiet, Fill::Dashed),
            Progress::InProgress => marked("in progress", hue(Hue::Trying)),
            Progress::Settled(Settled::Failed) => marked("503", hue(Hue::Bad)),
            Progress::Settled(Settled::Paid(0)) => {
                marked("201, before the charge|201", Hue::Trying)
            }
            Progress::Settled(_) if it.strategy == Strategy::MessageDedup => {
                marked("none", Hue::Quiet)
            }
            Progress::Settled(settled) => marked(settled.in_words(), Hue::Good),
        };
        let cells = vec![plain(format!("${}", record.amount)), response];
        Row::new((*payment).into(), Some(it.store()), format!("key {payment}|{payment}"), cells)
    });
    Ledger { rows: collect(rows), earlier, ..Ledger::default() }
        .show(&[("request", 1), ("stored response", 2)], Vec::new())
}

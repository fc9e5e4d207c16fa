//! What CQRS guarantees. Read models apply each event exactly once, and never go back in time. The write model decides
//! correctly, and keeps what it has accepted. Clients may not see their own writes.
//!
//! A safety check (`always`) runs after an event at node `id`, and the [`Audit`] is its memory of earlier events. A
//! liveness property (`each`) must be met by a deadline, which is `within` plus `backlog`.

use super::protocol::client::Client;
use super::protocol::server::BATCH;
use super::protocol::shop::{Entry, Event, Product, Rows};
use super::{Cluster, Cqrs, Kind, Node, Request};
use crate::shared::event_store::Recorded;
use common::allowance::{fails_over, is_stopped, milestones};
use kernel::history::Key;
use kernel::ids::{OpId, RecordId};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

const READ_MODELS: &str = "only with read models";
const NO_EVENT: &str = "no read model has an event";

properties! {
    pub const ALL: [Property<Cqrs>];

    /// Exactly once: a read model applies no event twice
    "once" from "Young 2010, Synchronization": always(once)
        .only_if(READ_MODELS, has_read_models)
        .exercised_when(has_event).until_then(NO_EVENT);

    /// Monotonic reads: the rows of a read model never go back in time
    "forward" from "Fowler 2011": always(forward)
        .only_if(READ_MODELS, has_read_models)
        .exercised_when(has_event).until_then(NO_EVENT)
        .after_crashes();

    /// Convergence: every read model eventually applies every event
    "converges" from "Young 2010, Synchronization":
        each(outstanding: unapplied_events, sentence: describe_unapplied, within: time_to_converge, backlog: backlog)
        .only_if(READ_MODELS, has_read_models);

    /// Read your writes: a query shows the client's last command
    "own-commands" from "Terry et al. 1994": always(own_commands)
        .exercised_when(|_, _, cluster, id| {
            client(cluster, id).is_some_and(Client::has_queried_own)
        })
        .until_then("no client has queried the product of its last command"),
        limitation "a read model lags behind the write model";

    /// Durability: an accepted command is in the log, exactly once
    "durable" from "Young 2010, Event Storage": always(durable)
        .exercised_when(|_, audit, _, _| audit.accepted.is_some()).until_then("no command has been accepted")
        .after_crashes();

    /// A sale is rejected if and only if it exceeds the stock
    "valid-decisions" from "Young 2010, Command Handlers": always(valid_decisions)
        .exercised_when(|_, _, cluster, id| response(cluster, id).is_some())
        .until_then("no command has received a response");

    /// Every request gets a response
    "progress" from "Young 2010":
        each(outstanding: requests, sentence: awaited_response, within: request_time, backlog: queued_requests)
        .also_under_faults_if(a_read_model_works);
}

/// What the checks remember of the run. A lost disk takes none of it away.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// How many events of the log `history` includes.
    position: u32,
    /// A reference projection: the correct row of each product after each of its events, by log position.
    history: VecMap<Key, Vec<(u32, Product)>>,
    /// The position of each read model's rows when they were last checked.
    shown: VecMap<NodeId, u32>,
    /// The commands in the log, up to the position `searched`.
    stored: VecMap<OpId, ()>,
    searched: u32,
    accepted: Option<LastAccepted>,
    /// The latest request of each client, and the length of the log when it was sent.
    sent: VecMap<NodeId, (OpId, u32)>,
}

#[derive(Clone, Copy, Debug, Hash)]
struct LastAccepted {
    client: NodeId,
    request: Request,
    position: u32,
    record: RecordId,
}

impl Audit {
    pub(super) fn observe(&mut self, params: &Cqrs, cluster: &Cluster, _: NodeId) {
        for recorded in cluster.disk(params.writer()).log.after(self.position) {
            self.position += 1;
            let Product { left, sold } = self.row(recorded.stream, self.position);
            let row = match recorded.event.event {
                Event::Delivered(count) => Product { left: left + i64::from(count), sold },
                Event::Sold(count) => {
                    Product { left: left - i64::from(count), sold: sold + i64::from(count) }
                }
            };
            self.history.get_or_insert_with(recorded.stream, Vec::new).push((self.position, row));
        }
    }

    /// The history of a product, beginning with the row that was current at a position, if it had one by then.
    fn rows_since(&self, product: Key, position: u32) -> &[(u32, Product)] {
        let rows = self.history.get(&product).map_or(&[][..], Vec::as_slice);
        let first_later = rows.partition_point(|(at, _)| *at <= position);
        &rows[first_later.saturating_sub(1)..]
    }

    /// The correct row of a product at a position.
    fn row(&self, product: Key, position: u32) -> Product {
        let row = self.rows_since(product, position).first().filter(|(at, _)| *at <= position);
        row.map(|(_, row)| *row).unwrap_or_default()
    }

    /// The first product for which `is_wrong(actual, expected)` holds in these rows.
    fn miscounted(&self, rows: &Rows, is_wrong: fn(Product, Product) -> bool) -> Option<Key> {
        let mut products = self.history.iter().map(|(product, _)| *product);
        products.find(|product| is_wrong(rows.product(*product), self.row(*product, rows.last)))
    }
}

/// Whether a row counts more sales or more deliveries than another.
fn exceeds(row: Product, other: Product) -> bool {
    row.sold > other.sold || row.left + row.sold > other.left + other.sold
}

fn has_read_models(params: &Cqrs) -> bool {
    params.read_models > 0
}

/// The ids are in this order: the clients, the write model, the read models.
fn is_read_model(params: &Cqrs, id: NodeId) -> bool {
    id > params.writer()
}

fn has_event(params: &Cqrs, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    is_read_model(params, id) && cluster.disk(id).rows.last > 0
}

fn client<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Client> {
    let Node::Client(client) = cluster.node(id)? else { return None };
    Some(client)
}

/// The command whose response a client has just received, and the position of its event if it was accepted.
fn response(cluster: &Cluster, id: NodeId) -> Option<(Request, Option<u32>)> {
    let is_response = cluster.received(Kind::Accepted) || cluster.received(Kind::Refused);
    if is_response { client(cluster, id)?.decided.0 } else { None }
}

fn once(params: &Cqrs, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if !is_read_model(params, id) {
        return Ok(());
    }
    let rows = &cluster.disk(id).rows;
    cluster.violation_if(audit.miscounted(rows, exceeds), |product| {
        let [actual, expected] = [rows.product(product), audit.row(product, rows.last)]
            .map(|row| format!("{} left and {} sold", row.left, row.sold));
        let name = cluster.name(id);
        format!("{name} overcounts product “{product}”: {actual}, instead of {expected}")
    })
}

fn forward(params: &Cqrs, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if !is_read_model(params, id) {
        return Ok(());
    }
    let last = cluster.disk(id).rows.last;
    let before = audit.shown.insert(id, last);
    cluster.violation_if(before.filter(|before| *before > last), |before| {
        format!("{} went back from event {before} to event {last}", cluster.name(id))
    })
}

fn own_commands(_: &Cqrs, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    cluster.violation_if(client(cluster, id).and_then(Client::unseen_write), |position| {
        blame_sender(cluster);
        let name = cluster.name(id);
        format!("a stale read: {name} does not see its own write, which is event {position}")
    })
}

fn durable(params: &Cqrs, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    // No command has two events.
    let log = &cluster.disk(params.writer()).log;
    let searched = std::mem::replace(&mut audit.searched, log.position());
    for recorded in log.after(searched) {
        if audit.stored.insert(recorded.event.op.0, ()).is_some() {
            let writer = cluster.name(params.writer());
            let Recorded { stream, event: Entry { event, .. }, .. } = recorded;
            return cluster.violation(format!("{writer} has stored “{event} of {stream}” twice"));
        }
    }

    // The last command that was accepted is at the position that its client was told.
    if let Some((request, Some(position))) = response(cluster, id) {
        audit.accepted =
            Some(LastAccepted { client: id, request, position, record: cluster.record });
    }
    let Some(LastAccepted { client, request, position, record }) = audit.accepted else {
        return Ok(());
    };
    let logged = log.after(position.saturating_sub(1)).next();
    if logged.is_some_and(|logged| logged.event.op == request.op) {
        return Ok(());
    }
    let [client, writer] = [client, params.writer()].map(|id| cluster.name(id));
    let reason = format!(
        "a command of {client} was accepted as event {position}, but is not in the log of {writer}"
    );
    cluster.violation_since(reason, (record != cluster.record).then_some(record))
}

/// An accepted command leaves no negative stock. A rejected one exceeded the stock at some time since it was sent.
fn valid_decisions(_: &Cqrs, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    // A response also starts the next request, so the entry of the previous one is read first.
    let sent = audit.sent.get(&id).copied();
    if let Some(request) = client(cluster, id).and_then(Client::in_flight)
        && sent.is_none_or(|(op, _)| op != request.op.0)
    {
        audit.sent.insert(id, (request.op.0, audit.position));
    }
    let Some((_, sent_at)) = sent else { return Ok(()) };
    let Some((Request { product, event: Some(event), .. }, position)) = response(cluster, id)
    else {
        return Ok(());
    };

    let stocks = audit.rows_since(product, sent_at).iter().map(|(_, row)| row.left);
    let lowest_stock = stocks.fold(audit.row(product, sent_at).left, i64::min);
    let verb = match (event, position) {
        (_, Some(position)) if audit.row(product, position).left >= 0 => return Ok(()),
        (_, Some(_)) => "accepted, although there is not",
        (Event::Sold(count), None) if lowest_stock < count.into() => return Ok(()),
        (_, None) => "rejected, although there is",
    };
    let name = cluster.name(id);
    cluster.violation(format!("“{event} of {product}” of {name} is {verb} enough stock"))
}

/// Stands for the unknown position of an event that a read model has skipped.
const SKIPPED: u32 = 0;

/// The events that read models lack, by position.
fn unapplied_events(params: &Cqrs, audit: &Audit, cluster: &Cluster) -> Vec<(NodeId, u32)> {
    collect(params.readers().flat_map(|id| {
        let rows = &cluster.disk(id).rows;
        // Rows that count too little for their position have skipped an event. Of later events, a sample is enough.
        let undercounted = audit.miscounted(rows, |actual, expected| exceeds(expected, actual));
        let pending = milestones(rows.last + 1..audit.position + 1);
        undercounted.map(|_| SKIPPED).into_iter().chain(pending).map(move |position| (id, position))
    }))
}

fn describe_unapplied(_: &Cqrs, cluster: &Cluster, (reader, position): (NodeId, u32)) -> String {
    let name = cluster.name(reader);
    let last = cluster.disk(reader).rows.last;
    match position {
        SKIPPED => format!("{name} has skipped an event before event {last}"),
        _ => format!("{name} has not applied event {position}"),
    }
}

/// Allows for two polls, because the last one may have been lost.
fn time_to_converge(params: &Cqrs) -> Duration {
    params.lag * 2 + secs(1)
}

/// Extra time to catch up: a poll for each batch that the slowest read model lacks, and for each lost message.
fn backlog(params: &Cqrs, cluster: &Cluster) -> Duration {
    let network = cluster.network();
    let end = cluster.disk(params.writer()).log.position();
    let slowest = params.readers().map(|id| cluster.disk(id).rows.last).min().unwrap_or(end);
    let batches = u64::from(end.saturating_sub(slowest)) / BATCH as u64;
    (params.lag + network.round_trip()) * (batches + network.retries(2))
}

fn requests(params: &Cqrs, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, OpId)> {
    collect(params.client_ids().filter_map(|id| Some((id, client(cluster, id)?.in_flight()?.op.0))))
}

fn awaited_response(_: &Cqrs, cluster: &Cluster, (id, _): (NodeId, OpId)) -> String {
    let what = match client(cluster, id).and_then(Client::in_flight) {
        Some(Request { event: None, .. }) => "query",
        _ => "command",
    };
    format!("{} waits for the response to its {what}", cluster.name(id))
}

/// A request may have been lost, and its retry queues behind two requests of each client.
fn request_time(params: &Cqrs) -> Duration {
    let (_, longest) = params.work;
    params.timeout + longest * (2 * u64::from(params.clients) + 1) + ms(100)
}

/// Extra time for the longest queue to drain, and for retries of requests that are lost or go to stopped read models.
fn queued_requests(params: &Cqrs, cluster: &Cluster) -> Duration {
    let (_, longest) = params.work;
    let queued = params.servers().map(|id| queue(cluster, id).len() as u64).max().unwrap_or(0);
    let stopped = params.readers().filter(|id| is_stopped(cluster, *id)).count() as u64;
    let retries = cluster.network().retries(2);
    longest * queued + params.timeout * stopped * (retries + 1) + request_time(params) * retries
}

/// The requests that wait at a server, each with its client.
pub(super) fn queue<'a>(cluster: &'a Cluster, id: NodeId) -> &'a [(NodeId, Request)] {
    match cluster.node(id) {
        Some(Node::Writer(server) | Node::Reader(server)) => server.requests.waiting(),
        _ => &[],
    }
}

/// Queries fail over between read models, so one of them is enough, together with the write model.
fn a_read_model_works(params: &Cqrs, _: &Audit, cluster: &Cluster) -> bool {
    let clients = collect(params.client_ids());
    clients.iter().all(|id| cluster.are_connected(*id, params.writer()))
        && fails_over(cluster, params.readers(), &clients)
}

//! What is expected of read models: each event counts once, all of them count in the end, and customers
//! never see older rows than before. And of the write model: it keeps what it has accepted.

use super::client::Client;
use super::shop::{Event, Product, Rows};
use super::{BATCH, Cqrs, Kind, Node, Request};
use common::allowance::{fails_over, is_stopped, milestones};
use kernel::history::Key;
use kernel::ids::{OpId, RecordId};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Cqrs>;

const READ_MODELS: &str = "only with read models";
const NO_EVENT: &str = "no read model has an event";

properties! {
    pub const ALL: [Property<Cqrs>];

    /// Exactly once: a read model applies no event twice
    "once" from "Young 2010, Synchronization": always(once)
        .only_if(READ_MODELS, has_read_models)
        .subject(NO_EVENT, has_event);

    /// Monotonic reads: the rows of a read model never go back in time
    "forward" from "Fowler 2011": always(forward)
        .only_if(READ_MODELS, has_read_models)
        .subject(NO_EVENT, has_event)
        .after_crashes();

    /// Convergence: every read model eventually applies every event
    "converges" from "Young 2010, Synchronization": each(behind, awaited, within, backlog)
        .only_if(READ_MODELS, has_read_models);

    /// Read your writes: a query shows the client's last command
    "own-commands" from "Terry et al. 1994": always(own_commands)
        .subject("no client has queried the product of its last command", |_, _, cluster, id| {
            client(cluster, id).is_some_and(Client::has_queried_own)
        }),
        limitation "a read model lags behind the write model";

    /// Durability: an accepted command is in the log, exactly once
    "durable" from "Young 2010, Event Storage": always(durable)
        .subject("no command has been accepted", |_, audit, _, _| audit.accepted.is_some())
        .after_crashes();

    /// A sale is rejected if and only if it exceeds the stock
    "valid-decisions" from "Young 2010, Command Handlers": always(valid_decisions)
        .subject("no command has received a response", |_, _, cluster, id| response(cluster, id).is_some());

    /// Every request gets a response
    "progress" from "Young 2010": each(requests, awaited_response, request_time, queued_requests)
        .despite(a_read_model_works);
}

/// What the checks remember of the run. A lost disk takes none of it away.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// How many events of the log were read.
    position: u32,
    /// The row of each product after each of its events, by the position of the event.
    history: VecMap<Key, Vec<(u32, Product)>>,
    /// The last event that the rows of each read model had.
    shown: VecMap<NodeId, u32>,
    /// The commands that are in the log, and how much of it was searched for them.
    stored: VecMap<OpId, ()>,
    searched: u32,
    /// The last command that was accepted: its client, its position and its record.
    accepted: Option<(NodeId, Request, u32, RecordId)>,
    /// The length of the log when each client sent its request.
    sent: VecMap<NodeId, (OpId, u32)>,
}

impl Audit {
    pub(super) fn observe(&mut self, it: &Cqrs, cluster: &Cluster, _: NodeId) {
        for recorded in cluster.disk(it.writer()).log.after(self.position) {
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

    /// The rows of a product from the one at a position on; all of them if it had none by then.
    fn rows_since(&self, product: Key, position: u32) -> &[(u32, Product)] {
        let rows = self.history.get(&product).map_or(&[][..], Vec::as_slice);
        &rows[rows.partition_point(|(at, _)| *at <= position).saturating_sub(1)..]
    }

    /// The row of a product after this many events.
    fn row(&self, product: Key, position: u32) -> Product {
        let row = self.rows_since(product, position).first().filter(|(at, _)| *at <= position);
        row.map(|(_, row)| *row).unwrap_or_default()
    }

    /// A product of which these rows count more, or fewer, deliveries or sales than their events have.
    fn miscounted(&self, rows: &Rows, too_many: bool) -> Option<Key> {
        self.history.iter().map(|(product, _)| *product).find(|product| {
            let (own, right) = (rows.product(*product), self.row(*product, rows.last));
            let (more, less) = if too_many { (own, right) } else { (right, own) };
            more.sold > less.sold || more.left + more.sold > less.left + less.sold
        })
    }
}

fn has_read_models(it: &Cqrs) -> bool {
    it.read_models > 0
}

fn has_event(it: &Cqrs, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    id > it.writer() && cluster.disk(id).rows.last > 0
}

fn client<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Client> {
    let Node::Client(client) = cluster.node(id)? else { return None };
    Some(client)
}

/// The command whose response this event has brought, and the position of its event if it was accepted.
fn response(cluster: &Cluster, id: NodeId) -> Option<(Request, Option<u32>)> {
    client(cluster, id)?
        .decided
        .0
        .filter(|_| cluster.received(Kind::Accepted) || cluster.received(Kind::Refused))
}

fn once(it: &Cqrs, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let rows = &cluster.disk(id).rows;
    let product = (id > it.writer()).then(|| audit.miscounted(rows, true)).flatten();
    cluster.violation_if(product, |product| {
        let (own, right) = (rows.product(product), audit.row(product, rows.last));
        let [own, right] = [own, right].map(|it| format!("{} left and {} sold", it.left, it.sold));
        format!("{} overcounts product “{product}”: {own}, instead of {right}", cluster.name(id))
    })
}

fn forward(it: &Cqrs, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let last = cluster.disk(id).rows.last;
    let before = (id > it.writer()).then(|| audit.shown.insert(id, last)).flatten();
    cluster.violation_if(before.filter(|before| *before > last), |before| {
        format!("{} went back from event {before} to event {last}", cluster.name(id))
    })
}

fn own_commands(_: &Cqrs, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    cluster.violation_if(client(cluster, id).and_then(Client::misses), |position| {
        blame_sender(cluster);
        format!(
            "a stale read: {} does not see its own write, which is event {position}",
            cluster.name(id)
        )
    })
}

/// No command has two events, and the last one that was accepted is where its client was told.
fn durable(it: &Cqrs, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let log = &cluster.disk(it.writer()).log;
    for recorded in log.after(std::mem::replace(&mut audit.searched, log.position())) {
        if audit.stored.insert(recorded.event.op.0, ()).is_some() {
            let (name, event, product) =
                (cluster.name(it.writer()), recorded.event.event, recorded.stream);
            return cluster.violation(format!("{name} has stored “{event} of {product}” twice"));
        }
    }
    if let Some((request, Some(position))) = response(cluster, id) {
        audit.accepted = Some((id, request, position, cluster.record));
    }
    let Some((client, request, position, record)) = audit.accepted else { return Ok(()) };
    if log.after(position.saturating_sub(1)).next().is_some_and(|it| it.event.op == request.op) {
        return Ok(());
    }
    let [client, writer] = [client, it.writer()].map(|it| cluster.name(it));
    let reason = format!(
        "a command of {client} was accepted as event {position}, but is not in the log of {writer}"
    );
    cluster.violation_since(reason, Some(record).filter(|it| *it != cluster.record))
}

/// After a response: an accepted sale has left no deficit, and a rejected one was too large at some time since it was sent.
fn valid_decisions(_: &Cqrs, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let sent = audit.sent.get(&id).copied();
    let waiting = client(cluster, id).and_then(Client::waiting).map(|request| request.op.0);
    if let Some(op) = waiting.filter(|op| sent.is_none_or(|sent| sent.0 != *op)) {
        audit.sent.insert(id, (op, audit.position));
    }
    let (Some((Request { product, event: Some(event), .. }, position)), Some(sent)) =
        (response(cluster, id), sent)
    else {
        return Ok(());
    };
    let later = audit.rows_since(product, sent.1).iter().map(|(_, row)| row.left);
    let least = later.fold(audit.row(product, sent.1).left, i64::min);
    let verb = match (event, position) {
        (_, Some(position)) if audit.row(product, position).left < 0 => {
            "accepted, although there is not"
        }
        (_, Some(_)) => return Ok(()),
        (Event::Sold(count), None) if least < count.into() => return Ok(()),
        (_, None) => "rejected, although there is",
    };
    cluster
        .violation(format!("“{event} of {product}” of {} is {verb} enough stock", cluster.name(id)))
}

/// Events that read models lack, by their positions; 0 for one that was skipped.
fn behind(it: &Cqrs, audit: &Audit, cluster: &Cluster) -> Vec<(NodeId, u32)> {
    collect(it.readers().flat_map(|id| {
        let rows = &cluster.disk(id).rows;
        let skipped = audit.miscounted(rows, false).map(|_| 0);
        skipped
            .into_iter()
            .chain(milestones(rows.last + 1..audit.position + 1))
            .map(move |at| (id, at))
    }))
}

fn awaited(_: &Cqrs, cluster: &Cluster, (reader, position): (NodeId, u32)) -> String {
    let name = cluster.name(reader);
    match position {
        0 => format!("{name} has skipped an event before event {}", cluster.disk(reader).rows.last),
        _ => format!("{name} has not applied event {position}"),
    }
}

/// A read model's last request may have been lost.
fn within(it: &Cqrs) -> Duration {
    it.lag * 2 + secs(1)
}

/// What a read model lacks comes in batches, and it asks again for one that is lost.
fn backlog(it: &Cqrs, cluster: &Cluster) -> Duration {
    let (all, network) = (cluster.disk(it.writer()).log.position(), cluster.network());
    let oldest = it.readers().map(|id| cluster.disk(id).rows.last).min().unwrap_or(all);
    let batches = u64::from(all.saturating_sub(oldest)) / BATCH as u64;
    (it.lag + network.round_trip()) * (batches + network.retries(2))
}

fn requests(it: &Cqrs, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, OpId)> {
    let clients = (0..it.clients).map(NodeId);
    collect(clients.filter_map(|id| Some((id, client(cluster, id)?.waiting()?.op.0))))
}

fn awaited_response(_: &Cqrs, cluster: &Cluster, (id, _): (NodeId, OpId)) -> String {
    let is_query =
        client(cluster, id).and_then(Client::waiting).is_some_and(|it| it.event.is_none());
    let what = if is_query { "query" } else { "command" };
    format!("{} waits for the response to its {what}", cluster.name(id))
}

/// A request may have been lost, and the next one queues behind two of each client.
fn request_time(it: &Cqrs) -> Duration {
    it.timeout + it.work.1 * (2 * u64::from(it.clients) + 1) + ms(100)
}

/// Servers first finish what they have, and requests to stopped read models or lost ones are repeated.
fn queued_requests(it: &Cqrs, cluster: &Cluster) -> Duration {
    let queue = |id| match cluster.node(id) {
        Some(Node::Writer(server) | Node::Reader(server)) => server.queued() as u64,
        _ => 0,
    };
    let queued = it.readers().chain([it.writer()]).map(queue).max().unwrap_or_default();
    let stopped = it.readers().filter(|id| is_stopped(cluster, *id)).count() as u64;
    let attempts = cluster.network().retries(2);
    it.work.1 * queued + it.timeout * stopped * (attempts + 1) + request_time(it) * attempts
}

/// Queries go from one read model to the next.
fn a_read_model_works(it: &Cqrs, _: &Audit, cluster: &Cluster) -> bool {
    let clients = collect((0..it.clients).map(NodeId));
    let reaches_all = |server| clients.iter().all(|id| cluster.are_connected(*id, server));
    reaches_all(it.writer()) && fails_over(cluster, it.readers(), &clients)
}

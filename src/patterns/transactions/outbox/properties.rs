//! What the outbox guarantees: exactly the committed changes get events, each takes effect once, and those of one
//! order stay in sequence.
//!
//! A safety check (`always`) runs after an event at node `id`, and the [`Audit`] is its memory of earlier events. A
//! liveness property (`each`) must be met by a deadline, which is `within` plus `backlog`.

use super::client::Client;
use super::database::{Database, Tables};
use super::event::{Change, Command, Event, Step};
use super::protocol::BATCH;
use super::{Cluster, Kind, MAX_CONSUMERS, Node, Outbox, Path, Timer};
use common::allowance::{fails_over, is_stopped, milestones};
use common::checked::Checked;
use kernel::ids::OpId;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

const ONE_EVENT: &str = "no order has more than one event in the topic";

properties! {
    pub const ALL: [Property<Outbox>];

    /// No phantom events: only committed changes are published
    "published-committed" from "Richardson 2018, 3.3: transactional messaging":
        always(published_is_committed)
        .exercised_when(|_, audit, _, _| !audit.appended.is_empty()).until_then("nothing has been published")
        .after_crashes();

    /// No lost events: a confirmed change has an event that is kept until it takes effect
    "confirmed-published" from "Richardson 2018, 3.3: transactional messaging":
        always(confirmed_has_event)
        .exercised_when(|_, audit, _, _| !audit.confirmed.is_empty()).until_then("no change has been confirmed")
        .after_crashes();

    /// At least once: every committed change, and nothing else, is published and takes effect
    "committed-published" from "Richardson 2018, 3.3: transactional messaging":
        each(outstanding: unfinished, sentence: describe_unfinished, within: time_to_take_effect, backlog: backlog)
        .assumes(|params, network| network.outlasts("request_timeout", params.request_timeout, 1))
        .also_under_faults_if(a_relay_works);

    /// Idempotent consumer: no event takes effect twice
    "effect-once" from "Richardson 2018, 3.3.6: idempotent consumer": always(effect_once)
        .exercised_when(|_, audit, _, _| !audit.effects.is_empty()).until_then("no event has taken effect");

    /// Ordering: the relay publishes the events of an order in sequence
    "aggregate-order" from "Richardson 2018, 3.3.5: message ordering": always(in_order)
        .only_if("only with a relay", |params| params.path() == Path::Outbox)
        .exercised_when(has_later_step).until_then(ONE_EVENT);

    /// Ordering: transactional messages keep the events of an order in sequence
    "transaction-order" from "Apache RocketMQ, Transaction Message: usage limits":
        always(in_order)
        .only_if("only with mode=transactional-messages", |params| params.path() == Path::Transactional)
        .exercised_when(has_later_step).until_then(ONE_EVENT),
        limitation "a half message is delivered when the broker learns that its transaction is committed, which may be after newer ones";

    /// Every command gets a response, and succeeds if its order is ready for it
    "progress" from "Richardson 2018, 3.3: transactional messaging":
        each(outstanding: commands, sentence: awaited_response, within: command_time, backlog: queued_commands)
        .also_under_faults_if(the_service_works);
}

/// What the checks remember of the run, even if a disk is lost. A `Checked` says how much of a list was read.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    commits: Vec<Change>,
    commits_read: Checked,
    topic_read: Checked,
    /// What the simulation's latest step has appended to the topic.
    appended: Vec<Change>,
    /// The first change that was published without being committed.
    phantom: Option<Change>,
    /// For each consumer, how many of `commits` have taken effect without a gap.
    settled: [u32; MAX_CONSUMERS as usize],
    /// By [`Change::id`].
    confirmed: VecMap<u32, Confirmation>,
    /// The command for which each client waits.
    commands: VecMap<NodeId, Request>,
    /// The first command that was rejected although its order was ready, with its client.
    rejected: Option<(NodeId, Command)>,
    effects_read: VecMap<NodeId, Checked>,
    /// When a change has taken effect, by consumer and [`Change::id`].
    effects: VecMap<(NodeId, u32), RecordId>,
    /// The changes that have been in the topic, by [`Change::id`].
    published: VecMap<u32, ()>,
}

/// A client was told that its change is committed, or an import has committed at the database.
#[derive(Clone, Copy, Debug, Hash)]
struct Confirmation {
    change: Change,
    to: NodeId,
    record: RecordId,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Request {
    command: Command,
    /// Whether the previous step of its order was committed when it was sent.
    was_ready: bool,
}

impl Audit {
    pub(super) fn observe(&mut self, params: &Outbox, cluster: &Cluster, id: NodeId) {
        let tables = tables(params, cluster);
        self.appended.clear();
        if id == params.database() {
            for &change in self.commits_read.new_items(&tables.commits.0) {
                self.commits.push(change);
                if cluster.expired(Timer::Import) {
                    self.confirm(change, id, cluster.record);
                }
            }
            // An event that was published before its commit stops being a phantom with that commit.
            self.phantom.take_if(|change| tables.has(*change));
        } else if id == params.broker() {
            let events = self.topic_read.new_items(&cluster.disk(id).topic.events);
            self.appended.extend(events.iter().map(|event| event.change));
            let uncommitted = self.appended.iter().copied().find(|change| !tables.has(*change));
            self.phantom = self.phantom.or(uncommitted);
        } else if id < params.service() {
            // The clients have the ids before the service.
            self.observe_client(tables, cluster, id);
        }

        for (consumer, settled) in params.consumer_ids().zip(&mut self.settled) {
            let inbox = &cluster.disk(consumer).inbox;
            // The consumer may have lost its disk.
            if inbox.effects.is_empty() {
                *settled = 0;
            }
            let unsettled = self.commits[*settled as usize..].iter();
            *settled += unsettled.take_while(|change| inbox.has(**change)).count() as u32;
        }
    }

    fn observe_client(&mut self, tables: &Tables, cluster: &Cluster, id: NodeId) {
        let client = client(cluster, id);
        let current = client.and_then(|client| client.requests.waiting().copied());

        // The previous command has ended: it was confirmed or rejected, or the client has crashed.
        if let Some(&Request { command, was_ready }) = self.commands.get(&id)
            && current != Some(command)
        {
            self.commands.remove(&id);
            if client.is_some_and(|client| client.confirmed == Some(command.change)) {
                self.confirm(command.change, id, cluster.record);
            } else if was_ready && client.is_some() {
                self.rejected.get_or_insert((id, command));
            }
        }

        if let Some(command) = current {
            let was_ready = command.change.before().is_none_or(|before| tables.has(before));
            self.commands.get_or_insert_with(id, || Request { command, was_ready });
        }
    }

    fn confirm(&mut self, change: Change, to: NodeId, record: RecordId) {
        self.confirmed.get_or_insert_with(change.id(), || Confirmation { change, to, record });
    }
}

fn client<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Client> {
    let Node::Client(client) = cluster.node(id)? else { return None };
    Some(client)
}

fn database<'a>(params: &Outbox, cluster: &'a Cluster) -> Option<&'a Database> {
    let Node::Database(database) = cluster.node(params.database())? else { return None };
    Some(database)
}

fn tables<'a>(params: &Outbox, cluster: &'a Cluster) -> &'a Tables {
    &cluster.disk(params.database()).tables
}

fn broker_and_database<'a>(params: &Outbox, cluster: &'a Cluster) -> [&'a str; 2] {
    [params.broker(), params.database()].map(|id| cluster.name(id))
}

/// Where the event of a change is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Location {
    Topic,
    Outbox,
    HalfMessage,
    Nowhere,
}

pub(super) fn locate(params: &Outbox, cluster: &Cluster, change: Change) -> Location {
    let is_in = |rows: &VecMap<u32, Event>| rows.iter().rev().any(|(_, row)| row.change == change);
    let topic = &cluster.disk(params.broker()).topic;
    if topic.events.iter().rev().any(|event| event.change == change) {
        Location::Topic
    } else if is_in(&tables(params, cluster).rows) {
        Location::Outbox
    } else if is_in(&topic.half_messages) {
        Location::HalfMessage
    } else {
        Location::Nowhere
    }
}

// Safety.

fn published_is_committed(
    params: &Outbox,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    // A database that has lost its disk lacks all changes, so it is enough to check the first one.
    let events = &cluster.disk(params.broker()).topic.events;
    let first = if id == params.database() { events.first() } else { None };
    let mut changes = audit.appended.iter().copied().chain(first.map(|event| event.change));
    let phantom = changes.find(|change| !tables(params, cluster).has(*change));
    cluster.violation_if(phantom, |change| {
        let [broker, database] = broker_and_database(params, cluster);
        format!("“order {change}” is in the topic of {broker}, but {database} never committed it")
    })
}

/// Checks a change when its client gets the confirmation, and all confirmed changes after a crash.
fn confirmed_has_event(
    params: &Outbox,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let is_lost = |change| {
        params.consumer_ids().any(|consumer| !cluster.disk(consumer).inbox.has(change))
            && locate(params, cluster, change) == Location::Nowhere
    };
    let report = |change: Change, to: NodeId, earlier| {
        let client = if to == params.database() { "its import" } else { cluster.name(to) };
        let [broker, database] = broker_and_database(params, cluster);
        let reason = format!(
            "“order {change}” was confirmed to {client}, but neither {database} nor {broker} has its event"
        );
        cluster.violation_since(reason, earlier)
    };

    if cluster.node(id).is_none()
        && let Some((_, lost)) = audit.confirmed.iter().find(|(_, known)| is_lost(known.change))
    {
        return report(lost.change, lost.to, Some(lost.record));
    }
    match client(cluster, id).and_then(|client| client.confirmed) {
        Some(change) if cluster.received(Kind::Accepted) && is_lost(change) => {
            report(change, id, None)
        }
        _ => Ok(()),
    }
}

fn effect_once(_: &Outbox, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Node::Consumer(_)) = cluster.node(id) else { return Ok(()) };
    let read = audit.effects_read.get_or_insert_with(id, Checked::default);
    for change in read.new_items(&cluster.disk(id).inbox.effects) {
        if let Some(first) = audit.effects.insert((id, change.id()), cluster.record) {
            let name = cluster.name(id);
            let reason = format!("“order {change}” took effect a second time at {name}");
            return cluster.violation_since(reason, Some(first));
        }
    }
    Ok(())
}

fn has_later_step(_: &Outbox, audit: &Audit, _: &Cluster, _: NodeId) -> bool {
    audit.appended.iter().any(|change| change.step > Step::Placed)
}

/// An event is appended only after all earlier steps of its order. Duplicates do not matter.
fn in_order(_: &Outbox, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    for &change in &audit.appended {
        let is_missing = |step| audit.published.get(&Change { step, ..change }.id()).is_none();
        if let Some(step) =
            Step::ALL.into_iter().find(|&step| step < change.step && is_missing(step))
        {
            cluster.blame(id);
            let step = step.name();
            let reason = format!("“order {change}” reached the topic before the order was {step}");
            return cluster.violation(reason);
        }
        audit.published.insert(change.id(), ());
    }
    Ok(())
}

// Liveness: every committed change takes effect.

/// What a change still lacks.
#[derive(Clone, Copy, Hash)]
enum Missing {
    ImportCommit,
    EffectAt(NodeId),
    /// Its event is already published.
    PhantomCommit,
}

fn unfinished(params: &Outbox, audit: &Audit, cluster: &Cluster) -> Vec<(Change, Missing)> {
    let mut unfinished = Vec::new();
    for (consumer, settled) in params.consumer_ids().zip(audit.settled) {
        // A sample of the backlog is enough to show that it is stuck.
        for index in milestones(settled..audit.commits.len() as u32) {
            let change = audit.commits[index as usize];
            if !cluster.disk(consumer).inbox.has(change) {
                unfinished.push((change, Missing::EffectAt(consumer)));
            }
        }
    }
    let import = database(params, cluster).and_then(|database| database.import);
    unfinished.extend(import.map(|import| (import.event.change, Missing::ImportCommit)));
    unfinished.extend(audit.phantom.map(|change| (change, Missing::PhantomCommit)));
    unfinished
}

fn describe_unfinished(
    params: &Outbox,
    cluster: &Cluster,
    (change, missing): (Change, Missing),
) -> String {
    let database = || cluster.name(params.database());
    let committed_but =
        |rest| format!("“order {change}” is committed at {}, but {rest}", database());
    match missing {
        Missing::ImportCommit => format!("“order {change}” is not committed at {}", database()),
        Missing::PhantomCommit => {
            let [broker, database] = broker_and_database(params, cluster);
            format!("“order {change}” is published at {broker}, but not committed at {database}")
        }
        Missing::EffectAt(consumer) => match locate(params, cluster, change) {
            Location::Topic => {
                let consumer = cluster.name(consumer);
                format!("“order {change}” is published, but {consumer} has not processed it")
            }
            Location::Outbox => committed_but("its row waits in the outbox"),
            Location::HalfMessage => committed_but("its half message waits for a check-back"),
            Location::Nowhere => committed_but("it will never be published"),
        },
    }
}

/// Time for the relay's next poll, and for a few retries.
fn time_to_take_effect(params: &Outbox) -> Duration {
    let waits = (params.relay_interval + params.request_timeout + params.redelivery) * 4;
    secs(1) + waits + params.check_back * 2 + params.processing * 10
}

/// Further time for an import, for the locks of stopped relays, for the batches that come first, and for lost messages.
fn backlog(params: &Outbox, cluster: &Cluster) -> Duration {
    let database = database(params, cluster);
    let is_importing = database.is_some_and(|database| database.import.is_some());
    let import = if is_importing { params.import } else { Duration::ZERO };

    let locks = database.iter().flat_map(|database| database.locks.iter());
    let stale_locks = locks.filter(|(_, lock)| is_stopped(cluster, lock.relay));
    let last_expiry = stale_locks.map(|(_, lock)| lock.until).max().unwrap_or_default();

    let network = cluster.network();
    let topic = &cluster.disk(params.broker()).topic;
    let unpublished = tables(params, cluster).rows.len() + topic.half_messages.len();
    // The relay reads a batch, publishes the three steps of an order one after the other, and deletes them.
    let relaying = params.relay_interval + params.request_timeout + network.round_trip() * 4;
    let delivery = params.redelivery + params.processing + network.round_trip();
    let retry = params.relay_interval + params.request_timeout + params.check_back + delivery;

    import
        + last_expiry.since(cluster.clock(params.database()))
        + relaying * (unpublished / BATCH) as u64
        + delivery * ((topic.lag() + unpublished) / BATCH) as u64
        + retry * network.retries(4)
}

/// Whether events must get through despite faults: one working relay is enough, since it takes over from the others.
fn a_relay_works(params: &Outbox, _: &Audit, cluster: &Cluster) -> bool {
    let relays = (0..params.relays).map(|index| NodeId(params.relay().0 + index));
    params.path() == Path::Outbox
        && fails_over(cluster, relays, &[params.database(), params.broker()])
        && params.consumer_ids().all(|id| cluster.are_connected(id, params.broker()))
}

// Liveness: every command gets a response.

/// The commands that wait for a response. One that was wrongly rejected stays among them forever.
fn commands(_: &Outbox, audit: &Audit, _: &Cluster) -> Vec<(NodeId, Change, OpId)> {
    let waiting = audit.commands.iter().map(|(id, request)| (*id, request.command));
    collect(waiting.chain(audit.rejected).map(|(id, command)| (id, command.change, command.op)))
}

fn awaited_response(
    _: &Outbox,
    cluster: &Cluster,
    (id, change, op): (NodeId, Change, OpId),
) -> String {
    let name = cluster.name(id);
    let command = change.command();
    let current = client(cluster, id).and_then(|client| client.requests.waiting());
    if current.is_some_and(|current| current.op == op) {
        format!("{name} waits for the response to “{command}”")
    } else {
        format!("“{command}” of {name} was rejected, although the order was ready")
    }
}

/// The client may have to retry, and so may the service at the broker and at the database.
fn command_time(params: &Outbox) -> Duration {
    params.request_timeout * 3 + ms(200)
}

/// Further time for the commands that come first: those in the queue, and up to two of each client. Each may lose
/// messages.
fn queued_commands(params: &Outbox, cluster: &Cluster) -> Duration {
    let queued = match cluster.node(params.service()) {
        Some(Node::Service(service)) => service.requests.queue().len() as u64,
        _ => 0,
    };
    let ahead = queued + 2 * u64::from(params.clients);
    let retries = cluster.network().retries(2);
    cluster.network().round_trip() * 2 * ahead
        + params.request_timeout * (retries + ahead) * retries.min(2)
}

fn the_service_works(params: &Outbox, _: &Audit, cluster: &Cluster) -> bool {
    let mut peers = (0..params.clients).map(NodeId).chain(params.service_peers());
    peers.all(|id| cluster.are_connected(params.service(), id))
}

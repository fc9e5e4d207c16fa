//! What cards and the inspector show, and the words for changes.

use super::broker::Topic;
use super::client::{self, Client};
use super::consumer::{self, Batch, Inbox};
use super::database::{Database, Import, Tables};
use super::event::{Change, Event, Step};
use super::message::{Message, Outcome, Row};
use super::relay::{self, Pending, Relay, Stage};
use super::service::{Peer, Service};
use super::{Disk, Mode, Node, Outbox};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Client(client) if client.requests.is_idle() => client::State::Idle as u8,
        Node::Client(_) => client::State::Waiting as u8,
        Node::Service(service) => service.state() as u8,
        Node::Database(database) => database.state as u8,
        Node::Broker(broker) => broker.state as u8,
        Node::Consumer(consumer) if consumer.batch.is_none() => consumer::State::Waiting as u8,
        Node::Consumer(_) => consumer::State::Processing as u8,
        Node::Relay(relay) if relay.rows.is_empty() => relay::State::Waiting as u8,
        Node::Relay(_) => relay::State::Relaying as u8,
    }
}

pub(super) fn node(params: &Outbox, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Client(client) => show_client(client, disk, &mut view),
        Node::Service(service) => show_service(params, service, &mut view),
        Node::Database(database) => {
            show_tables(params, &disk.tables, &mut view);
            show_database(database, &mut view);
        }
        Node::Broker(_) => show_topic(&disk.topic, &mut view),
        Node::Consumer(consumer) => {
            show_inbox(&disk.inbox, &mut view);
            if let Some(Batch { offset, events }) = &consumer.batch {
                view.field("offset", offset);
                view.field("processes", listed(events));
            }
        }
        Node::Relay(relay) => show_relay(relay, &mut view),
    }
    common::facts::or(view, "no order")
}

/// A disk does not know its role, so the part that was used is shown.
pub(super) fn disk(params: &Outbox, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    let Disk { tables, topic, inbox, serial, .. } = disk;
    if !tables.transactions.is_empty() || !tables.changes.is_empty() {
        show_tables(params, tables, &mut view);
    } else if !topic.events.is_empty() || !topic.half_messages.is_empty() {
        show_topic(topic, &mut view);
    } else if !inbox.effects.is_empty() {
        show_inbox(inbox, &mut view);
    } else {
        view.field("last number", serial);
    }
    view
}

/// A message has one field, whose value is also its label.
pub(super) fn message(_: &Outbox, message: &Message) -> MessageView {
    let (field, label) = match message {
        Message::Command(command) => ("command", command.change.command()),
        Message::CommandResponse { serial, .. } => ("command", format!("number {serial}")),
        Message::Transaction { id, command, with_event } => {
            let event = if *with_event { " and its event" } else { "" };
            ("transaction", format!("{id}: {}{event}", command.change.command()))
        }
        Message::TransactionResponse { id, outcome: Outcome::Repeated } => {
            ("transaction", format!("{id}: it was done before"))
        }
        Message::TransactionResponse { id, .. }
        | Message::HalfResponse(id)
        | Message::CheckTransaction(id)
        | Message::QueryTransaction(id) => ("transaction", id.to_string()),
        Message::EndTransaction { id, commit: committed }
        | Message::TransactionStatus { id, committed } => {
            ("transaction", format!("{id}: {}", if *committed { "commit" } else { "rollback" }))
        }
        Message::Poll => ("rows", String::new()),
        Message::Follow { after, .. } => ("rows", format!("after {after}")),
        Message::OutboxRows(rows) | Message::LogRecords { rows, .. } => {
            ("rows", rows_listed(rows.iter()))
        }
        Message::Delete(number) | Message::Deleted(number) => ("row", number.to_string()),
        Message::Publish(event) | Message::PublishResponse(event) => {
            ("event", event.change.to_string())
        }
        Message::Half { id, event } => ("event", format!("{id}: {}", event.change)),
        Message::Deliver { offset, events } => ("event", format!("{offset}: {}", listed(events))),
        Message::Ack(offset) => ("offset", offset.to_string()),
    };
    MessageView::new(&label, &[(field, &label)])
}

fn show_client(Client { requests, confirmed }: &Client, disk: &Disk, view: &mut NodeView) {
    if let Some(command) = requests.waiting() {
        common::fact!(view, "order {}", command.change.order);
        view.field("waits for", command.change.command());
    }
    view.list("queued", requests.queue().iter().map(|change| change.command()));
    if let Some(change) = confirmed {
        common::fact!(view, if requests.is_idle(), "order {change}");
        view.field("last confirmed", change);
    }
    view.field("last number", disk.serial);
}

fn show_service(params: &Outbox, service: &Service, view: &mut NodeView) {
    if let Some(work) = service.requests.waiting() {
        let peer = if work.awaited == Peer::Database { params.database() } else { params.broker() };
        common::fact!(view, "order {}", work.command.change.order);
        view.field("handling", work.command.change.command());
        view.field("transaction", work.transaction);
        view.field("waits for", params.name(peer));
    }
    view.field("commands waiting", service.requests.queue().len());
}

fn show_tables(params: &Outbox, tables: &Tables, view: &mut NodeView) {
    let orders = tables.changes.iter().filter(|(_, event)| event.change.step == Step::Placed);
    let name = match params.mode {
        Mode::LogTailing => "log",
        Mode::DatabaseQueue => "queue",
        _ => "outbox",
    };
    common::fact!(view, tables.changes.len() => "commit");
    common::fact!(view, if !tables.rows.is_empty(), "{} in {name}", tables.rows.len());
    view.field("orders", orders.count());
    view.field(name, rows_listed(tables.rows.iter()));
    view.field("rows ever written", tables.last_row);
    view.field("transactions", tables.transactions.len());
}

fn show_database(database: &Database, view: &mut NodeView) {
    if let Some(session) = database.follower {
        view.field("log sent to", format_args!("the relay's session {session}"));
    }
    if let Some(Import { event, row }) = database.import {
        let row = row.map_or(String::new(), |number| format!(", row {number}"));
        common::fact!(view, "importing");
        view.field("import", format_args!("{}{row}", event.change));
    }
}

fn show_relay(relay: &Relay, view: &mut NodeView) {
    let describe = |row: &Pending| match row.stage {
        Stage::Waiting => format!("{} (waiting for an earlier event)", row.event.change),
        Stage::Publishing => format!("{} (publishing)", row.event.change),
        Stage::Deleting => format!("{} (deleting)", row.event.change),
    };
    match relay.rows.first() {
        Some(row) => common::fact!(view, "has row {}", row.number),
        None => common::fact!(view, "no rows"),
    }
    view.field("last row read", relay.position);
    view.list("rows in progress", relay.rows.iter().take(8).map(describe));
}

fn show_topic(Topic { events, progress, half_messages }: &Topic, view: &mut NodeView) {
    common::fact!(view, events.len() => "event");
    view.field("events", events.len());
    let offsets =
        (0..).zip(progress).map(|(index, own)| format!("consumer {index}: {}", own.offset));
    view.field("committed offsets", join(offsets, ", "));
    view.field("in flight", join(progress.iter().map(|own| own.in_flight), ", "));
    if !half_messages.is_empty() {
        common::fact!(view, "{} held", half_messages.len());
        view.field("half messages", rows_listed(half_messages.iter()));
    }
}

fn show_inbox(inbox: &Inbox, view: &mut NodeView) {
    common::fact!(view, "{} applied", inbox.effects.len());
    view.field("effects", inbox.effects.len());
    view.field("events in the inbox", inbox.seen.len());
}

/// A list of events: `7 placed, 7 paid`.
fn listed(events: &[Event]) -> String {
    let words = join(events.iter().map(|event| event.change), ", ");
    if words.is_empty() { "none".into() } else { words }
}

/// The events of rows, or of half messages.
fn rows_listed(rows: std::slice::Iter<Row>) -> String {
    listed(&collect(rows.map(|(_, event)| *event)))
}

impl Step {
    /// What an order is then: `placed`.
    pub fn name(self) -> &'static str {
        ["placed", "paid", "shipped"][self as usize]
    }
}

impl Change {
    /// The command that asks for it: `place 7`.
    pub fn command(self) -> String {
        format!("{} {}", ["place", "pay", "ship"][self.step as usize], self.order)
    }

    /// In at most four characters: `7p` is placed, `7$` paid, `7s` shipped.
    pub fn short(self) -> String {
        format!("{}{}", self.order % 1_000, ["p", "$", "s"][self.step as usize])
    }
}

/// `7 placed`.
impl std::fmt::Display for Change {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} {}", self.order, self.step.name())
    }
}

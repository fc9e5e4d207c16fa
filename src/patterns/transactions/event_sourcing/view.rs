//! What a node's card and the inspector show.

use std::fmt;

use super::protocol::account::{Account, Event};
use super::{Disk, EventSourcing, Message, Node, Query, Snapshot, Storing};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Service(service) => service.state() as u8,
        Node::Store => Storing::Up as u8,
    }
}

pub(super) fn node(_: &EventSourcing, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if let Node::Service(service) = node
        && let Some((account, Account { version, balance })) = service.last
    {
        let meaning = format_args!("balance of {account} at version {version}");
        view.badge(format_args!("balance {balance}"), meaning);
        view.field("balance", format_args!("{balance} at version {version}"));
    }
    show_disk(disk, &mut view);
    common::facts::or(view, "no events")
}

pub(super) fn disk(_: &EventSourcing, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    show_disk(disk, &mut view);
    view
}

fn show_disk(disk: &Disk, view: &mut NodeView) {
    if disk.release > 0 {
        common::fact!(view, "release {}", disk.release);
        view.field("release", disk.release);
    }
    if let Some(last) = disk.events.after(0).next_back() {
        common::fact!(view, disk.events.position() => "event");
        view.field("events", disk.events.position());
        view.field("last event", last.event.change.event);
        let state = disk.snapshots.get(&last.stream).map(|snapshot| snapshot.state);
        view.list(
            "snapshot",
            state.map(|state| format!("{} at version {}", state.balance, state.version)),
        );
    }
}

pub(super) fn message(_: &EventSourcing, message: &Message) -> MessageView {
    match message {
        Message::Load(_, Query { account, until: None, .. }) => MessageView::labelled(account),
        Message::Load(_, Query { account, until: Some(until), .. }) => {
            MessageView::labelled(format_args!("{account} until {until}"))
        }
        Message::Events(_, snapshot, events) => MessageView::new(
            format_args!("{} after {}", events.len(), snapshot.version),
            &[("events", &join(events, ", ")), ("snapshot", &snapshot.balance)],
        ),
        Message::Append(_, _, change) => MessageView::new(
            format_args!("{} after {}", change.event, change.expected),
            &[("event", &change.event), ("expected version", &change.expected)],
        ),
        Message::Appended(_, version) => MessageView::labelled(format_args!("version {version}")),
        Message::Conflict(_) => MessageView::default(),
        Message::Save(_, Snapshot { state, .. }) => {
            MessageView::labelled(format_args!("{} at {}", state.balance, state.version))
        }
    }
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Event::AccountCreated => f.write_str("AccountCreated"),
            Event::MoneyDeposited(amount) => write!(f, "MoneyDeposited {amount}"),
            Event::MoneyWithdrawn(amount) => write!(f, "MoneyWithdrawn {amount}"),
            Event::FeeCharged(amount) => write!(f, "FeeCharged {amount}"),
            Event::BalanceChanged(change) => write!(f, "BalanceChanged {change:+}"),
        }
    }
}

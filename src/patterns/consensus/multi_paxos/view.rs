//! What a node's card and the inspector show. Slots are shown counted from 1.

use super::{Command, Disk, Message, MultiPaxos, Node, Proposal, client};
use kernel::history::Call;
use pattern::prelude::*;

/// How many of the newest slots the inspector lists.
const SHOWN_SLOTS: usize = 8;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Server(server) => server.state as u8,
        Node::Client(client) if client.requests.is_idle() => client::State::Idle as u8,
        Node::Client(_) => client::State::Waiting as u8,
    }
}

pub(super) fn node(params: &MultiPaxos, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Server(server) => {
            view = self::disk(params, disk);
            view.list("store", server.store.iter().map(|(key, value)| format!("{key}={value}")));
        }
        Node::Client(client) => {
            if let Some(command) = client.in_flight() {
                view.field("waits for", command);
            }
            view.field("asks", params.name(client.server));
            view.list("to do", client.requests.queue());
        }
    }
    view
}

pub(super) fn disk(params: &MultiPaxos, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    let Disk { promised, log, decided, .. } = disk;
    if *promised > 0 {
        let leader = params.name(params.leader_of(*promised));
        common::fact!(view, "ballot {promised}");
        view.field("ballot", format_args!("{promised}, of {leader}"));
    }
    view.field("decided slots", decided);

    let line = |slot: usize| match &log[slot] {
        Some(Proposal { ballot, command }) => {
            format!("slot {}: {command}, ballot {ballot}", slot + 1)
        }
        None => format!("slot {}: empty", slot + 1),
    };
    view.list("log", (log.len().saturating_sub(SHOWN_SLOTS)..log.len()).map(line));

    let cell = |slot: usize| match &log[slot] {
        Some(Proposal { ballot, command }) => ((*ballot).into(), badge(command)),
        None => (0, "gap".into()),
    };
    common::facts::log_tail(&mut view, 0..log.len(), *decided as usize, &cell);
    view
}

fn badge(command: &Command) -> String {
    match command.call {
        Some(Call::Write(key, value)) => format!("{key}={value}"),
        _ => command.to_string(),
    }
}

pub(super) fn message(_: &MultiPaxos, message: &Message) -> MessageView {
    MessageView::labelled(match message {
        Message::Prepare { ballot, first } => {
            format!("ballot {ballot}, from slot {}", first + 1)
        }
        Message::Promise { ballot, accepted } => match accepted.iter().flatten().count() {
            0 => format!("ballot {ballot}, nothing accepted"),
            count => format!("ballot {ballot}, accepted: {count}"),
        },
        Message::Accept { ballot, slot, command } => {
            format!("ballot {ballot}, slot {}: {command}", slot + 1)
        }
        Message::Accepted { ballot, slot } => format!("ballot {ballot}, slot {}", slot + 1),
        Message::Refused(promised) => format!("has promised {promised}"),
        Message::Heartbeat { ballot, decided } => format!("ballot {ballot}, {decided} decided"),
        Message::Missing(first) => format!("from slot {}", first + 1),
        Message::Request(command) => format!("{command}, number {}", command.serial),
        Message::Response(serial, None) => format!("number {serial}"),
        Message::Response(serial, Some(value)) => format!("number {serial}, value {value}"),
    })
}

impl std::fmt::Display for Command {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match &self.call {
            Some(call) => call.fmt(f),
            None => f.write_str("no-op"),
        }
    }
}

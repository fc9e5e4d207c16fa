//! What a node's card and the inspector show.

use super::protocol::log::Config;
use super::{Disk, Message, Node, Replication, Writing};
use crate::shared::reads;
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Manager(manager) => manager.state as u8,
        Node::Server(server) => server.state as u8,
        Node::Client(client) if client.requests.is_idle() => Writing::Idle as u8,
        Node::Client(_) => Writing::Waiting as u8,
    }
}

pub(super) fn node(params: &Replication, node: &Node, disk: &Disk) -> NodeView {
    let mut view = self::disk(params, disk);
    if let Node::Server(server) = node {
        view.list("waiting for replicas", server.waiting.iter().map(|logged| logged.write));
    }
    view
}

/// A disk does not know its role, so the part that was used is shown.
pub(super) fn disk(params: &Replication, Disk { manager, server, client }: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if let Some(primary) = client.primary {
        let acknowledged = client.acknowledged.map(|logged| logged.write);
        if let Some(write) = acknowledged {
            common::fact!(view, if client.reads == 0, "write {} acked", write.number);
        }
        view.field("primary", params.name(primary.id));
        view.list("last acknowledged", acknowledged);
        return view;
    }

    let is_manager = manager.epoch > 0;
    let config = if is_manager { &manager.config } else { &server.config };
    let epoch = manager.epoch.max(config.epoch);
    let primary = config.primary().map(|id| params.name(id));
    if let Some(primary) = &primary {
        common::fact!(view, if is_manager, "{primary} is primary");
    }
    common::fact!(view, "epoch {epoch}");
    let log = &server.log;
    common::facts::log_tail(&mut view, 0..log.len(), log.len(), &|index| {
        (log[index].epoch.into(), log[index].write.to_string())
    });

    view.field("epoch", epoch);
    view.list("primary", primary);
    view.list("replicas", config.members.iter().skip(1).map(|id| params.name(*id)));
    if !is_manager {
        view.field("entries", log.len());
        view.list("last entry", log.last().map(|entry| entry.write));
    }
    view
}

pub(super) fn message(params: &Replication, message: &Message) -> MessageView {
    match message {
        Message::Write(number) => MessageView::new(format!("#{number}"), &[("write", number)]),
        Message::Written(number, index) => {
            MessageView::new(format!("#{number}"), &[("write", number), ("index", index)])
        }
        Message::ReadOnly | Message::Locate => MessageView::default(),
        Message::Primary(epoch, id) => MessageView::new(params.name(*id), &[("epoch", epoch)]),
        Message::Append(config, suffix) => MessageView::new(
            suffix.entries.last().map_or(String::new(), |entry| entry.write.to_string()),
            &[
                ("epoch", &config.epoch),
                ("after", &suffix.after),
                ("entries", &suffix.entries.len()),
            ],
        ),
        Message::Ack(epoch, length) | Message::Missing(epoch, length) => {
            MessageView::new(length, &[("epoch", epoch), ("entries", length)])
        }
        Message::Fenced(epoch) | Message::Probe(Config { epoch, .. }) => {
            MessageView::new(format!("e{epoch}"), &[("epoch", epoch)])
        }
        Message::Status(epoch, log) => MessageView::new(
            log.length,
            &[("epoch", epoch), ("epoch of the log", &log.epoch), ("entries", &log.length)],
        ),
        Message::Get(serial, key) => MessageView::new(key, &[("request", serial)]),
        Message::Value(serial, outcome) => {
            MessageView::new(reads::label(outcome), &[("request", serial)])
        }
    }
}

//! What a node's card and the inspector show.

use std::fmt;

use super::protocol::client::{self, Client};
use super::protocol::controller::{self, Controller};
use super::protocol::group::Server;
use super::protocol::{Command, Reply, key};
use super::{Config, Disk, Message, Node, RaftKvShards, group_name};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Controller(node) if node.moves.is_empty() => controller::State::Settled as u8,
        Node::Controller(_) => controller::State::Moving as u8,
        Node::Server(server) => server.replica.role as u8,
        Node::Client(client) if client.requests.is_idle() => client::State::Idle as u8,
        Node::Client(_) => client::State::Waiting as u8,
    }
}

pub(super) fn node(_: &RaftKvShards, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Controller(controller) => show_controller(controller, &disk.config, &mut view),
        Node::Server(server) => show_server(server, disk, &mut view),
        Node::Client(client) => show_client(client, &mut view),
    }
    view
}

fn show_controller(controller: &Controller, config: &Config, view: &mut NodeView) {
    common::fact!(view, "config {}", config.number);
    if let Some(first) = controller.moves.first() {
        common::fact!(view, "moves {}", key(first.shard));
    }
    view.field("configuration", config.number);
    let owner = |(shard, &group)| format!("{} at {}", key(shard), group_name(group));
    view.list("owners", (0..).zip(&config.owners).map(owner));
    view.list("moves", controller.moves.iter().map(|pending| key(pending.shard)));
}

fn show_server(server: &Server, disk: &Disk, view: &mut NodeView) {
    let (mut served, mut frozen, mut lines) = (Vec::new(), Vec::new(), Vec::new());
    for (shard, holding) in (0..).zip(&server.shards) {
        let Some(contents) = &holding.contents else { continue };
        let (keys, verb) =
            if holding.serves { (&mut served, "serves") } else { (&mut frozen, "has frozen") };
        keys.push(key(shard));
        let list = if contents.list.is_empty() { "nothing" } else { &join(&contents.list, " ") };
        lines.push(format!("{verb} {}: {list}", key(shard)));
    }

    common::fact!(view, if !served.is_empty(), "serves {}", join(&served, " "));
    common::fact!(view, if !frozen.is_empty(), "froze {}", join(&frozen, " "));
    common::fact!(view, if view.badges.is_empty(), "no shards");
    view.field("term", disk.log.term);
    view.field("log entries", disk.log.length());
    view.list("shards", lines);
}

fn show_client(client: &Client, view: &mut NodeView) {
    if let Some(list) = &client.last_read {
        view.field("has read", join(list, " "));
    }
    if let Some((operation, _)) = client.requests.waiting() {
        view.field("waits for", operation.call());
    }
    view.field("configuration", client.config.number);
    view.list("to do", client.requests.queue().iter().map(|operation| operation.call()));
}

pub(super) fn message(_: &RaftKvShards, message: &Message) -> MessageView {
    match message {
        Message::Request((_, command)) => MessageView::labelled(command),
        Message::Reply(reply) => MessageView::labelled(reply),
        Message::Config(config) => MessageView::labelled(config.number),
        Message::Server(message) => MessageView::labelled(format_args!("term {}", message.term())),
        Message::Query => MessageView::default(),
    }
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Command::Client { shard, append: None, .. } => write!(f, "get {}", key(*shard)),
            Command::Client { shard, append: Some(value), .. } => {
                write!(f, "append {value} to {}", key(*shard))
            }
            Command::Freeze(number, shard)
            | Command::Install(number, shard, _)
            | Command::Delete(number, shard) => write!(f, "{} for {number}", key(*shard)),
        }
    }
}

impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Reply::Done(_, list) => f.write_str(&join(list, " ")),
            Reply::WrongGroup(_) => Ok(()),
            Reply::Frozen(number, shard, _)
            | Reply::Installed(number, shard)
            | Reply::Deleted(number, shard) => write!(f, "{} for {number}", key(*shard)),
        }
    }
}

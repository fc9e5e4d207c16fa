//! What a node's card and the inspector show.

use std::fmt;

use super::map::{Change, Epoch, Map, letter, letters, names, set, words};
use super::message::{Message, Op, Parked, Request};
use super::{Disk, Node, Sharding, client, controller, router};
use pattern::prelude::*;

pub(super) fn state(params: &Sharding, node: &Node) -> u8 {
    match node {
        Node::Controller(node) if node.is_settled(params) => controller::State::Settled as u8,
        Node::Controller(_) => controller::State::Moving as u8,
        Node::Router(router) if router.parked.is_empty() => router::State::Routing as u8,
        Node::Router(_) => router::State::Refreshing as u8,
        Node::Shard(shard) => shard.state as u8,
        Node::Client(client) if client.requests.is_idle() => client::State::Idle as u8,
        Node::Client(_) => client::State::Waiting as u8,
    }
}

pub(super) fn node(_: &Sharding, node: &Node, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    let ops = |parked: &Parked| collect(parked.0.iter().map(|(_, request)| request.op));
    match node {
        Node::Controller(controller) => {
            show_map(&disk.map, &mut view);
            view.field("settled", names(&controller.settled));
            view.list("queued", disk.changes.iter());
        }
        Node::Router(router) => {
            show_map(&router.map, &mut view);
            view.list("waiting for a map", ops(&router.parked));
            for scan in &router.scans {
                view.field("scan waits for", names(&scan.missing));
            }
        }
        Node::Shard(shard) => {
            show_items(disk, &mut view);
            view.list("hands over", Some(words(shard.leaving(disk))));
            view.list("waits for", Some(words(shard.awaited(disk))));
            view.list("waiting requests", ops(&shard.parked));
        }
        Node::Client(client) => {
            if let Some(waiting) = client.requests.waiting() {
                common::fact!(view, "{}", waiting.request.op);
                view.field("request", waiting.request.op);
                view.field("attempts", waiting.attempts);
            }
            view.field("router", format_args!("r{}", client.router));
            view.field("last request number", disk.serial);
            if let Some((_, keys)) = &client.last_scan {
                view.field("last scan", letters(keys));
            }
            view.list("queued", client.requests.queue());
        }
    }
    view
}

pub(super) fn disk(_: &Sharding, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if !disk.items.is_empty() {
        show_items(disk, &mut view);
    } else if disk.map.epoch > 0 {
        show_map(&disk.map, &mut view);
    }
    view
}

fn show_map(Map { epoch, members, .. }: &Map, view: &mut NodeView) {
    view.badge(format_args!("epoch {epoch}"), format_args!("map of epoch {epoch}"));
    view.field("epoch", epoch);
    view.field("members", names(members));
}

fn show_items(disk: &Disk, view: &mut NodeView) {
    common::fact!(view, disk.items.len() => "key");
    show_map(&disk.map, view);
    view.field("keys", words(disk.keys()));
    let values = disk.items.iter().filter_map(|(key, item)| Some((letter(*key), item.value?)));
    view.list("values", values.map(|(key, value)| format!("{key}={value}")));
}

pub(super) fn message(params: &Sharding, message: &Message) -> MessageView {
    match message {
        Message::Request(request) | Message::Gather(request) => {
            of_request(params, request, request.epoch)
        }
        Message::WrongShard(request, epoch) => of_request(params, request, *epoch),
        Message::Gathered(request, keys) => {
            let mut view = of_request(params, request, request.epoch);
            view.field("keys", letters(keys));
            view.label = letters(keys);
            view
        }
        Message::Response(client, serial, value) => {
            let (label, value): (&dyn fmt::Display, &dyn fmt::Display) = match value {
                Some(value) => (value, value),
                None => (&"done", &"none"),
            };
            let client = params.name(*client);
            MessageView::new(label, &[("client", &client), ("serial", serial), ("value", value)])
        }
        Message::ScanResponse(serial, keys) => {
            let label = format_args!("{} keys", keys.len());
            MessageView::new(label, &[("serial", serial), ("keys", &letters(keys))])
        }
        Message::MapRequest => MessageView::labelled("which map?"),
        Message::NewMap(map) => of_epoch("members", names(&map.members), map.epoch),
        Message::Settled(epoch) => MessageView::new("has all its keys", &[("epoch", epoch)]),
        Message::Transfer(epoch, items) => {
            of_epoch("keys", words(set(items.iter().map(|(key, _)| *key))), *epoch)
        }
        Message::TransferResponse(epoch, keys) => of_epoch("keys", letters(keys), *epoch),
    }
}

fn of_request(params: &Sharding, request: &Request, epoch: Epoch) -> MessageView {
    let Request { client, serial, op, .. } = request;
    let client = params.name(*client);
    MessageView::new(
        op,
        &[("client", &client), ("serial", serial), ("request", op), ("epoch", &epoch)],
    )
}

/// A message with one value, which is its label, and an epoch.
fn of_epoch(name: &'static str, value: String, epoch: Epoch) -> MessageView {
    MessageView::new(&value, &[(name, &value), ("epoch", &epoch)])
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Op::Get(key) => write!(f, "get {}", letter(key)),
            Op::Put(key, value) => write!(f, "put {}={value}", letter(key)),
            Op::Scan => f.write_str("scan"),
        }
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Change::Add(shard) => write!(f, "add s{shard}"),
            Change::Remove(shard) => write!(f, "remove s{shard}"),
            Change::Move(key, shard) => write!(f, "move {} to s{shard}", letter(key)),
        }
    }
}

//! What a node's card and the inspector show.

use std::fmt;

use super::client::{Client, QueryResult, State};
use super::protocol::server::WORKER;
use super::{Cqrs, Disk, Event, Message, Node, Reading, Request, Writing};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Client(client) if client.requests.is_idle() => State::Idle as u8,
        Node::Client(_) => State::Waiting as u8,
        Node::Writer(server) if server.requests.is_free(WORKER) => Writing::Idle as u8,
        Node::Writer(_) => Writing::Busy as u8,
        Node::Reader(server) if server.is_rebuilding => Reading::Rebuilding as u8,
        Node::Reader(_) => Reading::Following as u8,
    }
}

pub(super) fn node(params: &Cqrs, node: &Node, stored: &Disk) -> NodeView {
    let mut view = disk(params, stored);
    match node {
        Node::Client(client) => show_client(client, &mut view),
        Node::Writer(server) | Node::Reader(server) => {
            let queued = server.requests.waiting().len();
            view.list("requests waiting", (queued > 0).then_some(queued));
        }
    }
    common::facts::or(view, "nothing yet")
}

fn show_client(client: &Client, view: &mut NodeView) {
    if let Some(QueryResult { product, left, position }) = client.shown {
        common::fact!(view, "sees {product} = {left}");
        view.field("sees", format_args!("{left} of {product}, as of event {position}"));
    }
    if let Some((_, position)) = client.own_write {
        common::fact!(view, "wrote event {position}");
    }
    view.list("own command", client.own_write.map(|(_, position)| format!("event {position}")));
    view.field("requests waiting", client.requests.queue().len());
}

pub(super) fn disk(_: &Cqrs, Disk { rows, rebuilt, .. }: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if rows.events > 0 || rebuilt.is_some() {
        let products = rows.products.iter();
        if let [(product, row)] = products.as_slice() {
            common::fact!(view, "{product} = {}", row.left);
        }
        common::fact!(view, rows.events => "event");
        view.field("events", rows.events);
        let lines =
            products.map(|(key, row)| format!("{key}: {} left, {} sold", row.left, row.sold));
        view.list("products", lines);
        view.list("rebuilt", rebuilt.as_ref().map(|rows| format!("{} events", rows.events)));
    }
    view
}

pub(super) fn message(_: &Cqrs, message: &Message) -> MessageView {
    match message {
        Message::Request(Request { product, event: None, .. }) => {
            MessageView::labelled(format_args!("show {product}"))
        }
        Message::Request(Request { product, event: Some(event), .. }) => {
            MessageView::labelled(format_args!("{event} of {product}"))
        }
        Message::Accepted(_, position) => MessageView::labelled(format_args!("event {position}")),
        Message::Refused(_) => MessageView::default(),
        Message::Row(_, last, row) => MessageView::new(
            format_args!("{} left", row.left),
            &[("left", &row.left), ("sold", &row.sold), ("last event", last)],
        ),
        Message::Follow(position) => MessageView::labelled(format_args!("after {position}")),
        Message::Events(after, events) => MessageView::new(
            format_args!("{} after {after}", events.len()),
            &[("events", &join(events.iter().map(|recorded| recorded.event.event), ", "))],
        ),
        Message::Published(position, product, entry) => {
            MessageView::labelled(format_args!("{position}: {} of {product}", entry.event))
        }
    }
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Event::Delivered(count) => write!(f, "deliver {count}"),
            Event::Sold(count) => write!(f, "sell {count}"),
        }
    }
}

//! What the cards and the inspector show. A `fact!` is a line on a node's card, and a `field` a row in the inspector.

use super::{DeletedFrom, Disk, Electing, EtcdElection, Message, Node, Reply};
use crate::shared::service::{Answer, Request};
use common::fact;
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Server(server) => server.replica.role as u8,
        Node::Candidate(candidate) => candidate.state as u8,
    }
}

pub(super) fn node(params: &EtcdElection, node: &Node, stored: &Disk) -> NodeView {
    let mut view = disk(params, stored);
    match node {
        Node::Server(server) => match server.store.owner {
            Some(owner) => {
                let name = params.name(owner.lease.client);
                fact!(view, "key of {name}");
                view.field("key", name);
                view.field("create revision", owner.created);
            }
            None => fact!(view, "no key"),
        },
        Node::Candidate(candidate) => {
            let verb = if candidate.state == Electing::Leader { "claims" } else { "wants" };
            fact!(view, "{verb} the key");
            view.field("relies on its lease until", candidate.connection.until);
        }
    }
    view
}

pub(super) fn disk(_: &EtcdElection, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    // Only a candidate has had leases.
    if disk.leases > 0 {
        view.field("leases", disk.leases);
    } else {
        view.field("term", disk.log.term);
        view.field("revision", disk.log.length());
    }
    view
}

pub(super) fn message(params: &EtcdElection, message: &Message) -> MessageView {
    MessageView::labelled(match message {
        Message::Server(message) => format!("term {}", message.term()),
        Message::Request(_, Request::Question(DeletedFrom(from))) => format!("revision {from}"),
        Message::Answer(_, Answer::Reply(reply)) => match reply {
            Reply::Succeeded(revision) | Reply::Deleted(revision) => format!("revision {revision}"),
            Reply::Exists(lease, _) => format!("of {}", params.name(lease.client)),
        },
        Message::Answer(_, Answer::Redirect(leader)) => params.name(*leader),
        Message::Request(..) | Message::Answer(..) => String::new(),
    })
}

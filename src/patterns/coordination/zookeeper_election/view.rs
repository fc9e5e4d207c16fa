//! What a node's card and the inspector show.

use super::protocol::{Message, Znode};
use super::{Candidate, Disk, Electing, Node, Question, Reply, ZookeeperElection};
use crate::shared::service::{Answer, Request};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Server(server) => server.replica.role as u8,
        Node::Candidate(candidate) => candidate.state as u8,
    }
}

pub(super) fn node(params: &ZookeeperElection, node: &Node, disk: &Disk) -> NodeView {
    let mut view = params.view_disk(disk);
    match node {
        Node::Server(server) => {
            let show = |znode: &Znode| {
                format!("znode {} of {}", znode.number, params.name(znode.session.client))
            };
            view.list("znodes", server.store.list.iter().map(show));
            if let Some(first) = server.store.list.first() {
                common::fact!(view, "{} is first", params.name(first.session.client));
            }
        }
        Node::Candidate(Candidate { state: Electing::Joining, .. }) => {}
        Node::Candidate(Candidate { state, connection, znode, watched }) => {
            view.badge(format_args!("znode {znode}"), format_args!("has znode {znode}"));
            view.field("znode", znode);
            if *state == Electing::Watching {
                common::fact!(view, "watches {watched}");
                view.field("watches znode", watched);
            }
            view.field("relies on its session until", connection.until);
        }
    }
    common::facts::or(view, "no znode")
}

pub(super) fn disk(_: &ZookeeperElection, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    // Only a candidate has had sessions.
    if disk.sessions > 0 {
        view.field("sessions", disk.sessions);
    } else {
        view.field("term", disk.log.term);
        view.field("entries", disk.log.length());
    }
    view
}

pub(super) fn message(params: &ZookeeperElection, message: &Message) -> MessageView {
    let label = match message {
        Message::Server(message) => format!("term {}", message.term()),
        Message::Request(_, Request::Question(Question::Exists(znode)))
        | Message::Answer(_, Answer::Reply(Reply::Created(znode) | Reply::Deleted(znode))) => {
            format!("znode {znode}")
        }
        Message::Answer(_, Answer::Reply(Reply::Children(znodes))) => join(znodes, " "),
        Message::Answer(_, Answer::Redirect(leader)) => params.name(*leader),
        Message::Request(..) | Message::Answer(..) => String::new(),
    };
    MessageView::labelled(label)
}

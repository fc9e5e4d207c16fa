//! What a node's card and the inspector show.

use super::{Disk, Message, Node, Paxos, Proposal, Proposer, Proposing};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Proposer(proposer) => proposer.state as u8,
        Node::Acceptor(state) => *state as u8,
    }
}

pub(super) fn node(params: &Paxos, node: &Node, disk: &Disk) -> NodeView {
    let Node::Proposer(Proposer { state, value, .. }) = node else {
        return self::disk(params, disk);
    };
    let mut view = NodeView::default();
    let meaning = match state {
        Proposing::Informed => "the chosen value",
        _ => "the value that it wants",
    };
    common::fact!(view, "value {value}");
    common::fact!(view, if disk.ballot > 0, "ballot {}", disk.ballot);
    view.field("value", format_args!("{value}, {meaning}"));
    view.field("highest ballot", disk.ballot);
    view
}

pub(super) fn disk(_: &Paxos, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if let Some(Proposal { ballot, value }) = disk.accepted {
        common::fact!(view, "{value} in ballot {ballot}");
        common::fact!(view, if disk.ballot > ballot, "promised {}", disk.ballot);
        view.field("accepted", format_args!("{value}, in ballot {ballot}"));
    } else if disk.ballot > 0 {
        common::fact!(view, "ballot {}", disk.ballot);
    }
    view.field("highest ballot", disk.ballot);
    view
}

pub(super) fn message(_: &Paxos, message: &Message) -> MessageView {
    let in_words = |Proposal { ballot, value }| format!("{value}, ballot {ballot}");
    MessageView::labelled(match *message {
        Message::Prepare(ballot) | Message::Accepted(ballot) | Message::Promise(ballot, None) => {
            format!("ballot {ballot}")
        }
        Message::Promise(ballot, Some(accepted)) => {
            format!("ballot {ballot}; has accepted {}", in_words(accepted))
        }
        Message::Accept(proposal) => in_words(proposal),
        Message::Refused(ballot, promised) => format!("ballot {ballot}; has promised {promised}"),
        Message::Chosen(value) => value.to_string(),
    })
}

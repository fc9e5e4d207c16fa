//! What cards and the inspector show.

use super::protocol::{Lock, Transfer};
use super::{Disk, Message, Node, Order, Strong};
use pattern::prelude::*;

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Account(account) => account.state as u8,
        Node::Client(state) => *state as u8,
    }
}

pub(super) fn node(params: &Strong, node: &Node, disk: &Disk) -> NodeView {
    let mut view = self::disk(params, disk);
    if let Node::Account(account) = node {
        view.list("waiting", account.waiting.iter().map(|lock| params.name(lock.client)));
    }
    common::fact!(view, if view.badges.is_empty(), disk.begun => "transfer");
    view
}

pub(super) fn disk(params: &Strong, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    if let Some(balance) = disk.balance {
        common::fact!(view, "balance {balance}");
        if let Some(Lock { client, .. }) = disk.lock {
            common::fact!(view, "{} locks", params.name(client));
        }
        view.field("balance", balance);
        view.list("locked by", disk.lock.map(|lock| params.name(lock.client)));
    }
    if let Some(Transfer { order: Order { amount, from, to }, .. }) = disk.open {
        let [from, to] = [from, to].map(|account| params.name(NodeId(account)));
        common::fact!(view, "{amount}: {from} to {to}");
        view.field("moves", format_args!("{amount} from {from} to {to}"));
    }
    view
}

pub(super) fn message(_: &Strong, message: &Message) -> MessageView {
    match message {
        Message::Lock(tid) | Message::Written(tid) => MessageView::labelled(tid),
        Message::Balance(tid, balance) | Message::Write(tid, balance) => {
            MessageView::new(balance, &[("transfer", tid), ("balance", balance)])
        }
    }
}

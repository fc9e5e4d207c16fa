//! What a node's card and the inspector show.

use super::protocol::directory::Directory;
use super::{Disk, Message, Node, Phase, ServiceDiscovery};
use common::facts;
use pattern::prelude::*;

states! { pub(super) enum Registering { Ready: Quiet at (50, 50); } moves {} }

states! {
    /// Whether a proxy can pass calls on.
    pub(super) enum Proxying {
        /// Its list is empty or too old.
        NoInstances = "No instances": Bad at (20, 50);
        Ready: Quiet at (80, 50);
    }
    moves {
        NoInstances -> Ready: "list";
        Ready -> NoInstances: "list expired or empty";
    }
}

pub(super) fn state(node: &Node) -> u8 {
    match node {
        Node::Registry(_) => Registering::Ready as u8,
        Node::Instance(instance) => instance.state as u8,
        Node::Proxy(directory) if directory.listed().is_empty() => Proxying::NoInstances as u8,
        Node::Proxy(_) => Proxying::Ready as u8,
        Node::Client(state, _) => *state as u8,
    }
}

pub(super) fn node(params: &ServiceDiscovery, node: &Node, disk: &Disk) -> NodeView {
    let only = |fact: &str| facts::or(NodeView::default(), fact);
    match node {
        Node::Registry(_) => facts::or(self::disk(params, disk), "lists nobody"),
        Node::Instance(instance) if instance.state == Phase::Stopped => only("takes no calls"),
        Node::Instance(_) => only("takes calls"),
        Node::Client(..) if params.proxies() > 0 => only(&format!("{} served", disk.successes.0)),
        Node::Proxy(directory) | Node::Client(_, directory) => copy_of_list(params, directory),
    }
}

/// The registry's entries, in Consul's terms. The other nodes have nothing to show on their disks.
pub(super) fn disk(params: &ServiceDiscovery, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    let rows = params.instance_ids().zip(&disk.entries).map(|(id, entry)| {
        let health = match entry.healthy_until {
            None => "gone",
            Some(_) if disk.listed.contains(id) => "passing",
            Some(_) => "critical",
        };
        format!("{} {health}", params.name(id))
    });
    view.list("instances", rows);
    facts::nodes(&mut view, "lists", &collect(disk.listed.iter().map(|id| params.name(id))));
    view
}

fn copy_of_list(params: &ServiceDiscovery, directory: &Directory) -> NodeView {
    let mut view = NodeView::default();
    let names = collect(directory.listed().iter().map(|id| params.name(id)));
    facts::nodes(&mut view, "knows", &names);
    view.field("knows", if names.is_empty() { "nobody".into() } else { join(&names, ", ") });
    if let Some(copy) = directory.copy.filter(|copy| copy.expires()) {
        view.field("until", copy.until);
    }
    if !directory.calls.0.is_empty() {
        let calls = |(id, calls): &(NodeId, u32)| format!("{} {calls}", params.name(*id));
        view.list("calls with this list", directory.calls.0.iter().map(calls));
    }
    facts::or(view, "knows nobody")
}

pub(super) fn message(params: &ServiceDiscovery, message: &Message) -> MessageView {
    match message {
        Message::Deregister(_, Some(id)) => MessageView::labelled(params.name(*id)),
        Message::Deregister(_, None) => MessageView::labelled("the service"),
        Message::Instances { listed, .. } => {
            let names = join(listed.iter().map(|id| params.name(id)), ", ");
            MessageView::labelled(if names.is_empty() { "none" } else { &names })
        }
        Message::Request(call) | Message::Response(call) | Message::Unavailable(call) => {
            MessageView::labelled(format_args!("{} of {}", call.number, params.name(call.client)))
        }
        _ => MessageView::default(),
    }
}

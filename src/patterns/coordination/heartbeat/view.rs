//! What the cards and the inspector show. A `fact!` is a line on a node's card, and a `field` a row in the inspector.

use super::protocol::Registry;
use super::{Heartbeat, Node, RegistryState, WorkerState};
use common::fact;
use pattern::prelude::*;

const MISSED_LISTED: usize = 4;

pub(super) fn state(params: &Heartbeat, node: &Node) -> u8 {
    let Node::Registry(registry) = node else { return WorkerState::Running as u8 };
    let is_overloaded = registry.is_behind || registry.line.len() >= params.line.into();
    if is_overloaded { RegistryState::Overloaded as u8 } else { RegistryState::KeepingUp as u8 }
}

pub(super) fn node(params: &Heartbeat, node: &Node, (): &()) -> NodeView {
    let mut view = NodeView::default();
    match node {
        Node::Registry(registry) => registry.show(params, &mut view),
        Node::Worker(_, sent) => {
            fact!(view, *sent => "heartbeat");
            view.field("heartbeats sent", sent);
        }
    }
    view
}

impl Registry {
    /// Shows how many workers it considers alive, the first that it has missed, and its queue.
    pub fn show(&self, params: &Heartbeat, view: &mut NodeView) {
        let workers = || (1..).map(NodeId).zip(&self.list);
        let mut dead = workers().filter(|(_, opinion)| !opinion.alive);
        match (dead.next(), dead.next()) {
            (Some((only, _)), None) => fact!(view, "lists {} dead", params.name(only)),
            _ => fact!(view, "{} alive", self.alive),
        }
        fact!(view, if self.line.len() > 1, "{} queued", self.line.len());

        view.field("believed alive", format_args!("{} of {}", self.alive, self.list.len()));
        view.field("declared dead", self.totals.deaths);
        view.field("declared dead, but had not failed", self.totals.false_deaths);
        view.field("queue length", self.line.len());
        view.field("messages processed", self.totals.processed);
        view.field("messages dropped", self.totals.dropped);
        let missed = workers().filter(|(_, opinion)| !opinion.alive || opinion.misses > 0);
        let lines = missed.take(MISSED_LISTED).map(|(id, opinion)| {
            format!("{} {}", params.name(id), if opinion.alive { "suspected" } else { "dead" })
        });
        view.list("missed", lines);
    }
}

//! What the cards and the inspector show. A `fact!` is a line on a node's card, and a `field` a row in the inspector.

use std::fmt;

use super::protocol::{Duty, Leader, NO_TERM, Partitions, RunningJob, Worker};
use super::{DbLockElection, Disk, Instance, Leading, Message, Node, Processing, Storing};
use common::{fact, facts};
use pattern::prelude::*;

const RESULTS_LISTED: usize = 5;

pub(super) fn state(node: &Node) -> u8 {
    let Node::Instance(instance) = node else { return Storing::Up as u8 };
    match &instance.duty {
        Duty::Assigner(_) => instance.state as u8,
        Duty::Worker(worker) if worker.partitions.count() == 0 => Processing::Idle as u8,
        Duty::Worker(_) => Processing::Working as u8,
    }
}

pub(super) fn node(params: &DbLockElection, node: &Node, tables: &Disk) -> NodeView {
    match node {
        Node::Database => facts::or(disk(params, tables), "no owner"),
        Node::Instance(Instance { duty: Duty::Worker(worker), .. }) => show_worker(worker),
        Node::Instance(instance) => show_instance(instance),
    }
}

fn show_instance(instance: &Instance) -> NodeView {
    let mut view = NodeView::default();
    if let Some(RunningJob { job, .. }) = instance.running {
        view.badge(format_args!("job {job}"), format_args!("runs job {job}"));
        view.field("runs", format_args!("job {job}"));
    }
    if instance.state == Leading::Leader {
        fact!(view, "term {}", instance.term);
        view.field("term", instance.term);
    }
    facts::or(view, "no lease")
}

fn show_worker(worker: &Worker) -> NodeView {
    let mut view = NodeView::default();
    // A card has room for the names of three partitions.
    match worker.partitions.count() {
        1..=3 => fact!(view, "owns {}", worker.partitions),
        count => fact!(view, count => "partition"),
    }
    view.field("partitions", worker.partitions);
    if let Some(Leader { term, .. }) = worker.leader {
        fact!(view, "term {term}");
        view.field("assigned in term", term);
    }
    if let Some(rejected) = worker.rejected {
        view.field("rejected term", rejected.term);
    }
    view
}

pub(super) fn disk(params: &DbLockElection, disk: &Disk) -> NodeView {
    let mut view = NodeView::default();
    // Only a worker has a highest term.
    if disk.highest_term != NO_TERM {
        view.field("highest term", disk.highest_term);
        return view;
    }
    if let Some(row) = disk.row {
        let owner = params.name(row.holder);
        view.field("owner", &owner);
        view.field("term", disk.term);
        view.field("expires at", row.until);
        fact!(view, "owner {owner}");
        fact!(view, "term {}", disk.term);
    }
    view.field("results of jobs", disk.results.len());
    let latest = disk.results.iter().skip(disk.results.len().saturating_sub(RESULTS_LISTED));
    let lines = latest.map(|result| format!("job {} by {}", result.job, params.name(result.by)));
    view.list("latest results", lines);
    view
}

pub(super) fn message(_: &DbLockElection, message: &Message) -> MessageView {
    match message {
        Message::Insert | Message::NoRow(NO_TERM) | Message::Heartbeat => MessageView::default(),
        Message::Inserted(term, _)
        | Message::Update(term)
        | Message::Updated(term)
        | Message::NoRow(term) => MessageView::labelled(format_args!("term {term}")),
        Message::Result(term, job) => MessageView::labelled(format_args!("job {job}, term {term}")),
        Message::Stored(job) => MessageView::labelled(format_args!("job {job}")),
        Message::Assign(term, partitions) => {
            MessageView::new(format_args!("term {term}"), &[("partitions", partitions)])
        }
    }
}

/// `p0 p3`, or `none`.
impl fmt::Display for Partitions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = (0..16).filter(|index| self.contains(*index)).map(|index| format!("p{index}"));
        if self.count() == 0 { f.write_str("none") } else { f.write_str(&join(names, " ")) }
    }
}

//! The figure of causal consistency: a lane for each replica, with the comments that it has shown or buffered, and its
//! vector clock after each. In a text, `|` separates ever shorter forms for narrow places.

use super::protocol::Comment;
use super::view::title;
use super::{Causal, Cluster};
use crate::shared::exchange::{broadcast, interruption};
use crate::shared::gossip::OperationId;
use crate::shared::versions::VersionVector;
use kernel::vec_map::VecMap;
use pattern::figure::causality::{Causality, Lane};
use pattern::figure::ledger::marked;
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// This many of a replica's latest comments are searched for one that lacks its cause.
const RECENT: usize = 8;

#[derive(Clone, Default)]
pub(super) struct Clocks {
    events: Causality,
    /// How many comments each replica showed after its last event, and their vector.
    shown: VecMap<NodeId, (usize, VersionVector)>,
}

impl Illustrator<Causal> for Clocks {
    fn observe(&mut self, _: &Causal, cluster: &Cluster, step: &Step<Causal>) {
        let node = step.node;
        let disk = cluster.disk(node);
        let here = (node, cluster.now);
        let sender = step.received().map(|(from, _)| (from, step.sent_at));
        let arrived = step.received().map_or(&[][..], |(_, message)| message.comments());

        // Each newly shown comment is an event. It has an arrow unless it comes from a user or from the buffer.
        let (count, clock) = self.shown.get_or_insert_with(node, Default::default);
        for comment in disk.all().iter().skip(*count) {
            let chip = shown_chip(comment, clock, sender.is_some());
            // A clock counts only comments without a gap before them.
            if clock.get(comment.id.node) + 1 == comment.id.number {
                clock.increment(comment.id.node);
            }
            let arrow = if copies(arrived, comment.id) > 0 { sender } else { None };
            let event = self.events.add(here, arrow, chip, vector(cluster, clock));
            if sender.is_none() {
                broadcast(event, comment.id.number, cluster);
            }
        }
        if *count != disk.all().len() {
            *count = disk.all().len();
            *clock = disk.vector().clone();
        }

        // A comment that enters the buffer is an event too, unless it is a duplicate.
        let held = held(cluster, node);
        if let Some(comment) = arrived.iter().find(|comment| copies(held, comment.id) == 1) {
            let text = format!("{0} buffered|{0} waits", title(comment.id));
            let chip = Chip::new(text, Hue::Trying, Fill::Dashed);
            let needs = format!("needs {0}|{0}", vector(cluster, &comment.what.read));
            // `u32::MAX` says that it is still buffered; `release` sets the end.
            self.events.add(here, sender, chip, needs).buffered_until = Some(u32::MAX);
        } else if held.is_empty() {
            self.events.release(node);
        }
        if !arrived.is_empty() {
            let has = |id| disk.has(id) || copies(held, id) > 0;
            self.events.reach(node, &|node, number| has(OperationId { node, number }));
        }
    }

    fn figure(&self, _: &Causal, cluster: &Cluster) -> Figure {
        let early = cluster.ids().find_map(|id| gap(cluster, id, latest(cluster, id, RECENT)));
        let buffered = cluster.ids().find_map(|id| gap(cluster, id, held(cluster, id)));
        let violation = early.as_ref().map(|Gap { name, comment, cause }| {
            format!("{name} shows {comment} before its cause, {cause}|{comment} before its cause, {cause}")
        });
        let caption = if let Some(Gap { name, comment, cause }) = early {
            format!("{name} shows {comment} without {cause}, which its author had read")
        } else if let Some(Gap { name, comment, cause }) = buffered {
            format!("{name} buffers {comment} until {cause} has arrived")
        } else {
            let normal = "Every replica shows each comment after those that its author had read";
            interruption(cluster, "comments").unwrap_or(normal.into())
        };
        let lanes = collect(cluster.ids().map(|id| lane(cluster, id)));
        Figure::new("Comments and vector clocks", self.events.show(lanes, violation), caption)
    }
}

/// `clock` is the replica's before it showed the comment.
fn shown_chip(comment: &Comment, clock: &VersionVector, was_received: bool) -> Chip {
    let name = title(comment.id);
    let hue = Hue::of(comment.id.node);
    if let Some(cause) = missing(comment, clock) {
        marked(format!("{name} before {}|{name} early", title(cause)), Hue::Violation)
    } else if was_received {
        marked(name, hue)
    } else {
        let verb = if comment.what.parent.is_some() { "reply" } else { "post" };
        Chip::new(format!("{verb} {name}|{name}"), hue, Fill::Solid)
    }
}

fn lane(cluster: &Cluster, node: NodeId) -> Lane {
    let titles = |count| latest(cluster, node, count).iter().map(|comment| title(comment.id));
    let forms = [3, 2, 1].map(|count| join(titles(count), ", "));
    let text = if cluster.disk(node).all().is_empty() { "nothing".into() } else { forms.join("|") };
    let (state, remark) = match gap(cluster, node, latest(cluster, node, RECENT)) {
        Some(Gap { comment, cause, .. }) => {
            let text = format!("{comment}, no {cause}|no {cause}|{text}");
            (marked(text, Hue::Violation), "out of order")
        }
        None => (marked(text, Hue::Quiet), ""),
    };
    Lane { node, label: cluster.name(node).into(), state, remark }
}

/// A replica has a comment, but does not show its cause.
struct Gap<'a> {
    name: &'a str,
    comment: String,
    cause: String,
}

fn gap<'a>(cluster: &'a Cluster, id: NodeId, comments: &[Comment]) -> Option<Gap<'a>> {
    comments.iter().find_map(|comment| {
        let cause = missing(comment, cluster.disk(id).vector())?;
        Some(Gap { name: cluster.name(id), comment: title(comment.id), cause: title(cause) })
    })
}

/// A comment that the author of this one had read, and that a clock does not count.
fn missing(comment: &Comment, clock: &VersionVector) -> Option<OperationId> {
    let (node, _) = comment.what.read.iter().find(|(node, count)| *count > clock.get(*node))?;
    Some(OperationId { node, number: clock.get(node) + 1 })
}

fn latest<'a>(cluster: &'a Cluster, id: NodeId, count: usize) -> &'a [Comment] {
    let shown = cluster.disk(id).all();
    &shown[shown.len().saturating_sub(count)..]
}

fn held<'a>(cluster: &'a Cluster, id: NodeId) -> &'a [Comment] {
    cluster.node(id).map_or(&[], |node| &node.held)
}

fn copies(comments: &[Comment], id: OperationId) -> usize {
    comments.iter().filter(|comment| comment.id == id).count()
}

fn vector(cluster: &Cluster, clock: &VersionVector) -> String {
    format!("[{}]", join(cluster.ids().map(|id| clock.get(id)), ","))
}

//! The figure of causal consistency: comments with their vector clocks, and those that wait in a buffer.

use super::{Causal, Comment, Message, title};
use crate::shared::exchange::{broadcast, interruption};
use crate::shared::gossip::OperationId;
use crate::shared::versions::VersionVector;
use kernel::vec_map::VecMap;
use pattern::figure::causality::{Causality, Lane};
use pattern::figure::ledger::marked;
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Causal>;

#[derive(Clone, Default)]
pub(super) struct Clocks {
    events: Causality,
    /// How many comments each replica showed after its last event, and their vector.
    shown: VecMap<NodeId, (usize, VersionVector)>,
}

impl Illustrator<Causal> for Clocks {
    fn observe(&mut self, _: &Causal, cluster: &Cluster, step: &Step<Causal>) {
        let (node, disk) = (step.node, cluster.disk(step.node));
        let (at, message) = ((node, cluster.now), step.received().map(|it| (it.0, step.sent_at)));
        let arrived: &[Comment] = match step.received() {
            Some((_, Message::Comment(comment))) => std::slice::from_ref(comment),
            Some((_, Message::Missed(comments))) => comments,
            _ => &[],
        };
        let held = cluster.node(node).map_or(&[][..], |it| &it.held);
        let (count, clock) = self.shown.get_or_insert_with(node, Default::default);
        for comment in disk.all().iter().skip(*count) {
            let (name, has_arrived) =
                (title(comment.id), arrived.iter().any(|it| it.id == comment.id));
            let chip = match missing(comment, clock) {
                Some(cause) => {
                    marked(format!("{name} before {}|{name} early", title(cause)), Hue::Violation)
                }
                None if message.is_some() => marked(name, Hue::of(comment.id.node)),
                None => {
                    let verb = if comment.what.parent.is_some() { "reply" } else { "post" };
                    Chip::new(format!("{verb} {name}|{name}"), Hue::of(node), Fill::Solid)
                }
            };
            if clock.get(comment.id.node) + 1 == comment.id.number {
                clock.increment(comment.id.node);
            }
            let event =
                self.events.add(at, message.filter(|_| has_arrived), chip, vector(cluster, clock));
            if message.is_none() {
                broadcast(event, comment.id.number, cluster);
            }
        }
        if *count != disk.all().len() {
            (*count, *clock) = (disk.all().len(), disk.vector().clone());
        }
        let is_first = |it: &&Comment| held.iter().filter(|other| other.id == it.id).count() == 1;
        if let Some(comment) = arrived.iter().find(is_first) {
            let chip = Chip::new(
                format!("{0} buffered|{0} waits", title(comment.id)),
                Hue::Trying,
                Fill::Dashed,
            );
            let needs = format!("needs {0}|{0}", vector(cluster, &comment.what.read));
            self.events.add(at, message, chip, needs).buffered_until = Some(u32::MAX);
        } else if held.is_empty() {
            self.events.release(node);
        }
        if !arrived.is_empty() {
            let has = |id| disk.has(id) || held.iter().any(|it| it.id == id);
            self.events.reach(node, &|node, number| has(OperationId { node, number }));
        }
    }

    fn figure(&self, _: &Causal, cluster: &Cluster) -> Figure {
        let (mut early, mut buffered) = (None, None);
        let lanes = collect(cluster.ids().map(|node| {
            let (disk, name) = (cluster.disk(node), cluster.name(node));
            let latest = |count: usize| &disk.all()[disk.all().len().saturating_sub(count)..];
            let first = |comments: &[Comment]| {
                comments
                    .iter()
                    .find_map(|it| Some((name, title(it.id), title(missing(it, disk.vector())?))))
            };
            let orphan = first(latest(8));
            let (hue, remark) =
                if orphan.is_some() { (Hue::Violation, "out of order") } else { (Hue::Quiet, "") };
            let gap = orphan
                .as_ref()
                .map(|(_, comment, cause)| format!("{comment}, no {cause}|no {cause}|"));
            early = early.take().or(orphan);
            buffered = buffered.take().or(cluster.node(node).and_then(|it| first(&it.held)));
            let forms =
                [3, 2, 1].map(|count| join(latest(count).iter().map(|it| title(it.id)), ", "));
            let text = if disk.all().is_empty() { "nothing".into() } else { forms.join("|") };
            let text = gap.unwrap_or_default() + &text;
            Lane { node, label: name.into(), state: marked(text, hue), remark }
        }));
        let violation = early.as_ref().map(|(name, comment, cause)| {
            format!("{name} shows {comment} before its cause, {cause}|{comment} before its cause, {cause}")
        });
        let sentence = match (early, buffered) {
            (Some((name, comment, cause)), _) => {
                format!("{name} shows {comment} without {cause}, which its author had read")
            }
            (_, Some((name, comment, cause))) => {
                format!("{name} buffers {comment} until {cause} has arrived")
            }
            _ => interruption(cluster, "comments").unwrap_or(
                "Every replica shows each comment after those that its author had read".into(),
            ),
        };
        Figure::new("Comments and vector clocks", self.events.show(lanes, violation), sentence)
    }
}

/// A comment that the author of this one had read, and that a clock does not count.
fn missing(comment: &Comment, clock: &VersionVector) -> Option<OperationId> {
    let (node, _) = comment.what.read.iter().find(|(node, count)| *count > clock.get(*node))?;
    Some(OperationId { node, number: clock.get(node) + 1 })
}

fn vector(cluster: &Cluster, clock: &VersionVector) -> String {
    format!("[{}]", join(cluster.ids().map(|id| clock.get(id)), ","))
}

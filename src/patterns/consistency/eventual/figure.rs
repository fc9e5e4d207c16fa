//! The figure of eventual consistency: the writes of each replica, how they spread, and what each replica shows.

use super::properties::is_publishing;
use super::{Change, Disk, Eventual, Message, Title};
use crate::shared::exchange::{broadcast, interruption};
use crate::shared::gossip::OperationId;
use crate::shared::versions::VersionVector;
use kernel::prose::noun;
use kernel::vec_map::VecMap;
use pattern::figure::causality::{Causality, Lane};
use pattern::figure::ledger::marked;
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Eventual>;

/// The most titles whose predecessors are remembered.
const TITLES_MAX: usize = 32;

#[derive(Clone, Default)]
pub(super) struct Spreading {
    events: Causality,
    replicas: VecMap<NodeId, Seen>,
    /// The latest titles, each with the writes that its author had.
    titles: Vec<(OperationId, VersionVector)>,
    /// If the last title has caused a loss: the lost title, and the one that won.
    lost: Option<(char, char)>,
    /// How many writes each replica has stored and not yet published.
    unpublished: VecMap<NodeId, u32>,
}

/// A replica after its last event.
#[derive(Clone, Copy, Default)]
struct Seen {
    operations: usize,
    /// The likes that it counted, and the different ones that it had.
    likes: (u32, u32),
    title: Option<Title>,
}

impl Illustrator<Eventual> for Spreading {
    fn observe(&mut self, _: &Eventual, cluster: &Cluster, step: &Step<Eventual>) {
        self.observe_publishing(cluster, step);
        let (node, disk) = (step.node, cluster.disk(step.node));
        let (all, message) =
            (disk.operations.all(), step.received().map(|it| (it.0, step.sent_at)));
        let seen = self.replicas.get_or_insert_with(node, Seen::default);
        let before = if all.len() < seen.operations { Seen::default() } else { *seen };
        let new = &all[before.operations..];
        let likes = new.iter().filter(|it| it.what == Change::Like).count() as u32;
        *seen = Seen {
            operations: all.len(),
            likes: (disk.likes, before.likes.1 + likes),
            title: disk.title,
        };
        let mut chip = match (new, step.received()) {
            _ if disk.likes > before.likes.0 + likes => {
                marked("counted twice|twice", Hue::Violation)
            }
            ([], Some((_, Message::Change(_)))) => {
                Chip::new("duplicate ignored|ignored", Hue::Quiet, Fill::Dashed)
            }
            ([], _) => return,
            (_, Some((from, Message::Missed(_)))) => marked("anti-entropy|sync", Hue::of(from)),
            (_, Some((from, _))) => marked("", Hue::of(from)),
            ([first, ..], None) => {
                let text = match first.what {
                    Change::Like => "like".into(),
                    Change::Title(letter, _) => format!("title {letter}|{letter}"),
                };
                Chip::new(text, Hue::of(node), Fill::Solid)
            }
        };
        let mut value = shows(disk);
        for operation in new {
            let Change::Title(letter, at) = operation.what else { continue };
            if message.is_none() {
                self.titles.push((operation.id, disk.operations.vector().clone()));
                self.titles.drain(..self.titles.len().saturating_sub(TITLES_MAX));
                (self.lost, value) = (None, format!("stamp {0}|{0}", Time(at.0 - at.0 % 1_000)));
            }
            let Some(old) = before.title else { continue };
            let (loser, winner) =
                (old.min((at, operation.id, letter)), old.max((at, operation.id, letter)));
            let mut authors = self.titles.iter().filter(|it| it.0 == winner.1);
            if authors.any(|it| it.1.get(loser.1.node) < loser.1.number)
                && (loser == old || message.is_none())
            {
                self.lost = Some((loser.2, winner.2));
                chip = marked(format!("title {0} lost|{0} lost", loser.2), Hue::Violation);
            }
        }
        let event = self.events.add((node, cluster.now), message, chip, value);
        if let (None, [operation]) = (message, new) {
            match cluster.options().publish_delay {
                Duration::ZERO => broadcast(event, operation.id.number, cluster),
                _ => *self.unpublished.get_or_insert_with(node, || 0) += 1,
            }
        }
        self.events.reach(node, &|node, number| disk.operations.has(OperationId { node, number }));
    }

    fn figure(&self, rules: &Eventual, cluster: &Cluster) -> Figure {
        let mut all = VersionVector::default();
        cluster.ids().for_each(|id| all.merge(cluster.disk(id).operations.vector()));
        let lacks = |id: &NodeId| !cluster.disk(*id).operations.vector().covers(&all);
        let miscounts =
            |id: &NodeId| self.replicas.get(id).is_some_and(|it| it.likes.0 != it.likes.1);
        // The first property is that replicas converge.
        let is_stuck = cluster.is_stuck(0);
        let has_diverged = |id: &NodeId| {
            let has = cluster.disk(*id).operations.vector();
            let has_missed =
                |origin| has.get(origin) < all.get(origin) && !is_publishing(cluster, origin, *id);
            is_stuck && lacks(id) || !rules.anti_entropy && cluster.ids().any(has_missed)
        };
        let diverged = cluster.ids().find(has_diverged);
        let lanes = cluster.ids().map(|node| {
            let text = shows(cluster.disk(node));
            let (state, remark) = match lacks(&node) {
                _ if miscounts(&node) => (marked(text, Hue::Violation), "too many"),
                true if has_diverged(&node) => (marked(text, Hue::Violation), "diverged"),
                true => (Chip::new(text, Hue::Trying, Fill::Dashed), "stale"),
                false => (marked(text, Hue::Good), ""),
            };
            Lane { node, label: cluster.name(node).into(), state, remark }
        });
        let (behind, cut) = (
            diverged.or(cluster.ids().find(lacks)).map(|id| cluster.name(id)),
            interruption(cluster, "writes"),
        );
        let sentence = match (cluster.ids().find(miscounts), cut, behind, self.lost) {
            (Some(id), ..) => format!("{} has counted the same like twice", cluster.name(id)),
            (_, Some(sentence), ..) => sentence,
            (.., Some(name), _) if diverged.is_some() => {
                format!("{name} has missed a write, and nothing sends it again")
            }
            (.., Some((lost, won))) => format!(
                "Last writer wins: title {won} has the later timestamp, so title {lost} is lost"
            ),
            (.., Some(name), _) => {
                format!("{name} has not received every write yet, so it is stale for now")
            }
            _ => "All replicas have the same writes, so they have converged".into(),
        };
        let violation = behind
            .filter(|_| diverged.is_some())
            .map(|name| format!("{name} never gets the lost write|a write never arrives"));
        Figure::new(
            "Writes and how they spread",
            self.events.show(collect(lanes), violation),
            sentence,
        )
    }
}

impl Spreading {
    /// Adds an event if a replica publishes an earlier write, or has crashed before it could.
    fn observe_publishing(&mut self, cluster: &Cluster, step: &Step<Eventual>) {
        let Some(count) = self.unpublished.get_mut(&step.node).filter(|it| **it > 0) else {
            return;
        };
        let at = (step.node, cluster.now);
        if cluster.node(step.node).is_none() {
            *count = 0;
            let chip = marked("crash: never published|not published|crash", Hue::Bad);
            self.events.add(at, None, chip, String::new());
        } else if let Some((_, Message::Change(operation))) = step.sent().next() {
            *count -= 1;
            let chip = marked("publish", Hue::of(step.node));
            broadcast(self.events.add(at, None, chip, String::new()), operation.id.number, cluster);
        }
    }
}

/// What a replica shows, with a shorter form.
fn shows(disk: &Disk) -> String {
    let likes = format!("{} {}", disk.likes, noun(disk.likes, "like"));
    match (disk.likes, disk.title) {
        (count, None) => format!("{likes}|{count}"),
        (0, Some((.., letter))) => format!("title {letter}|{letter}"),
        (count, Some((.., letter))) => format!("{letter}, {likes}|{letter}, {count}"),
    }
}

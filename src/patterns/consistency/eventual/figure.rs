//! The figure of eventual consistency: the writes of each replica, how they spread, and what each replica shows.
//! In a text, `|` separates ever shorter forms for narrow places.

use super::properties::{CONVERGES, is_publishing};
use super::protocol::Title;
use super::{Change, Cluster, Disk, Eventual, Message};
use crate::shared::exchange::{broadcast, interruption};
use crate::shared::gossip::OperationId;
use crate::shared::versions::VersionVector;
use kernel::prose::noun;
use kernel::vec_map::VecMap;
use pattern::figure::causality::{Causality, Lane};
use pattern::figure::ledger::marked;
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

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
    counted_likes: u32,
    distinct_likes: u32,
    title: Option<Title>,
}

impl Illustrator<Eventual> for Spreading {
    fn observe(&mut self, params: &Eventual, cluster: &Cluster, step: &Step<Eventual>) {
        self.observe_publishing(cluster, step);
        let node = step.node;
        let disk = cluster.disk(node);
        let log = disk.operations.all();

        // The log only shrinks if the replica loses its disk.
        let seen = self.replicas.get_or_insert_with(node, Seen::default);
        let before = if log.len() < seen.operations { Seen::default() } else { *seen };
        let new = &log[before.operations..];
        let new_likes =
            new.iter().filter(|operation| operation.what == Change::Like).count() as u32;
        *seen = Seen {
            operations: log.len(),
            counted_likes: disk.likes,
            distinct_likes: before.distinct_likes + new_likes,
            title: disk.title,
        };

        // The first arm that fits wins. Without a new operation, only a duplicate is drawn.
        let mut chip = match (new, step.received()) {
            _ if disk.likes > before.counted_likes + new_likes => {
                marked("counted twice|twice", Hue::Violation)
            }
            ([], Some((_, Message::Change(_)))) => {
                Chip::new("duplicate ignored|ignored", Hue::Quiet, Fill::Dashed)
            }
            ([], _) => return,
            (_, Some((from, Message::Missed(_)))) => marked("anti-entropy|sync", Hue::of(from)),
            (_, Some((from, _))) => marked("", Hue::of(from)),
            ([own, ..], None) => {
                let text = Title::of(own).map(|title| format!("title {0}|{0}", title.letter));
                Chip::new(text.unwrap_or("like".into()), Hue::of(node), Fill::Solid)
            }
        };
        let mut value = shows(disk);
        let sender = step.received().map(|(from, _)| (from, step.sent_at));
        for title in new.iter().filter_map(Title::of) {
            if sender.is_none() {
                self.titles.push((title.id, disk.operations.vector().clone()));
                self.titles.drain(..self.titles.len().saturating_sub(TITLES_MAX));
                self.lost = None;
                let whole_millis = Time(title.at.0 - title.at.0 % ms(1).0);
                value = format!("stamp {whole_millis}|{whole_millis}");
            }
            // A title that loses on arrival was never shown here, so it is not marked as lost here.
            let Some(old) = before.title else { continue };
            let [loser, winner] = [old.min(title), old.max(title)];
            if (loser == old || sender.is_none()) && self.was_unseen(loser, winner) {
                self.lost = Some((loser.letter, winner.letter));
                chip = marked(format!("title {0} lost|{0} lost", loser.letter), Hue::Violation);
            }
        }

        let event = self.events.add((node, cluster.now), sender, chip, value);
        if let (None, [operation]) = (sender, new) {
            match params.publish_delay {
                Duration::ZERO => broadcast(event, operation.id.number, cluster),
                _ => *self.unpublished.get_or_insert_with(node, || 0) += 1,
            }
        }
        self.events.reach(node, &|node, number| disk.operations.has(OperationId { node, number }));
    }

    fn figure(&self, params: &Eventual, cluster: &Cluster) -> Figure {
        let mut written = VersionVector::default();
        cluster.ids().for_each(|id| written.merge(cluster.disk(id).operations.vector()));
        let is_stale = |id: &NodeId| !cluster.disk(*id).operations.vector().covers(&written);
        let miscounts = |id: &NodeId| {
            self.replicas.get(id).is_some_and(|seen| seen.counted_likes != seen.distinct_likes)
        };
        // A replica has diverged if it lacks a write that is overdue, or that nothing will send again.
        let has_diverged = |id: &NodeId| {
            let has = cluster.disk(*id).operations.vector();
            let has_missed = |origin| {
                has.get(origin) < written.get(origin) && !is_publishing(cluster, origin, *id)
            };
            (cluster.is_stuck(CONVERGES) && is_stale(id))
                || (!params.anti_entropy && cluster.ids().any(has_missed))
        };
        let lanes = cluster.ids().map(|node| {
            let text = shows(cluster.disk(node));
            let (state, remark) = match is_stale(&node) {
                _ if miscounts(&node) => (marked(text, Hue::Violation), "too many"),
                true if has_diverged(&node) => (marked(text, Hue::Violation), "diverged"),
                true => (Chip::new(text, Hue::Trying, Fill::Dashed), "stale"),
                false => (marked(text, Hue::Good), ""),
            };
            Lane { node, label: cluster.name(node).into(), state, remark }
        });

        let diverged = cluster.ids().find(has_diverged).map(|id| cluster.name(id));
        let caption = if let Some(id) = cluster.ids().find(miscounts) {
            format!("{} has counted the same like twice", cluster.name(id))
        } else if let Some(caption) = interruption(cluster, "writes") {
            caption
        } else if let Some(name) = diverged {
            format!("{name} has missed a write, and nothing sends it again")
        } else if let Some((lost, won)) = self.lost {
            format!(
                "Last writer wins: title {won} has the later timestamp, so title {lost} is lost"
            )
        } else if let Some(name) = cluster.ids().find(is_stale).map(|id| cluster.name(id)) {
            format!("{name} has not received every write yet, so it is stale for now")
        } else {
            "All replicas have the same writes, so they have converged".into()
        };
        let violation =
            diverged.map(|name| format!("{name} never gets the lost write|a write never arrives"));
        let content = self.events.show(collect(lanes), violation);
        Figure::new("Writes and how they spread", content, caption)
    }
}

impl Spreading {
    /// Whether the author of the winning title had not seen the losing one.
    fn was_unseen(&self, loser: Title, winner: Title) -> bool {
        let OperationId { node, number } = loser.id;
        self.titles.iter().any(|(id, had)| *id == winner.id && had.get(node) < number)
    }

    /// Adds an event if a replica publishes an earlier write, or has crashed before it could.
    fn observe_publishing(&mut self, cluster: &Cluster, step: &Step<Eventual>) {
        let Some(count) = self.unpublished.get_mut(&step.node).filter(|count| **count > 0) else {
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
    match (disk.likes, disk.title.map(|title| title.letter)) {
        (count, None) => format!("{likes}|{count}"),
        (0, Some(letter)) => format!("title {letter}|{letter}"),
        (count, Some(letter)) => format!("{letter}, {likes}|{letter}, {count}"),
    }
}

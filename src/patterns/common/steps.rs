//! What the figures of distributed transactions share. Such a figure shows the steps of one transaction at each node.
//! [`Recent`] remembers the latest transactions and chooses that one. The functions style steps and write captions.

use std::fmt::Display;

use kernel::prose::{agree, list_at_most};
use pattern::figure::steps::Steps;
use pattern::figure::{Chip, Content, Figure, Fill, Hue};
use pattern::prelude::*;

/// How many of the latest transactions are remembered.
const LATEST: usize = 16;
/// How many earlier ones are remembered too: those that took longest, because a fault has held them up.
const LONGEST: usize = 4;

/// The latest transactions in the order in which they began, each with what is remembered of it.
#[derive(Clone)]
pub struct Recent<K, T>(Vec<Transaction<K, T>>);

#[derive(Clone)]
struct Transaction<K, T> {
    key: K,
    past: T,
    began: Time,
    /// [`Time::NEVER`] while it is open.
    ended: Time,
}

/// The picture of one transaction.
pub struct Picture {
    /// Its steps at each node.
    pub steps: Steps,
    /// Its caption.
    pub sentence: String,
    /// Whether the transaction has not ended everywhere.
    pub is_open: bool,
}

impl<K, T> Default for Recent<K, T> {
    fn default() -> Recent<K, T> {
        Recent(Vec::new())
    }
}

impl<K: Copy + PartialEq + Display, T: Default> Recent<K, T> {
    /// Adds a transaction, and makes room by forgetting an old one.
    pub fn begin(&mut self, key: K, past: T, now: Time) {
        self.0.retain(|known| known.key != key);
        if self.0.len() == LATEST + LONGEST {
            // Of the oldest that have ended, the shortest goes. If all are open, one from the middle goes.
            let ended = self.0.iter().enumerate().filter(|(_, known)| known.ended != Time::NEVER);
            let shortest =
                ended.take(LONGEST + 1).min_by_key(|(_, known)| known.ended.since(known.began));
            self.0.remove(shortest.map_or(LATEST / 2, |(index, _)| index));
        }
        self.0.push(Transaction { key, past, began: now, ended: Time::NEVER });
    }

    /// Notes which transactions have ended. An illustrator calls this first at each step.
    pub fn note_ends(&mut self, now: Time, is_open: &dyn Fn(K, &T) -> bool) {
        for known in &mut self.0 {
            if known.ended == Time::NEVER && !is_open(known.key, &known.past) {
                known.ended = now;
            }
        }
    }

    pub fn iter_mut(&mut self) -> impl DoubleEndedIterator<Item = (K, &mut T)> {
        self.0.iter_mut().map(|known| (known.key, &mut known.past))
    }

    /// A transaction that has news, which may open it again: a vote can come after the coordinator has crashed.
    pub fn get_mut(&mut self, key: K) -> Option<&mut T> {
        let known = self.0.iter_mut().rfind(|known| known.key == key)?;
        known.ended = Time::NEVER;
        Some(&mut known.past)
    }

    /// Changes what is remembered of a transaction that has news, unless it is forgotten.
    pub fn update(&mut self, key: K, change: &dyn Fn(&mut T)) {
        if let Some(past) = self.get_mut(key) {
            change(past);
        }
    }

    /// The figure of the transaction that matters most. Before any has begun, it is that of `first`.
    /// `subject` is [`Cluster::subject`]. `stalled` is the sentence while a client cannot begin a transaction.
    pub fn show(
        &self,
        title: &str,
        first: K,
        subject: Option<Time>,
        stalled: Option<String>,
        draw: &dyn Fn(K, &T) -> Picture,
    ) -> Figure {
        let mut pictures = collect(self.0.iter().map(|known| draw(known.key, &known.past)));
        let (key, picture) = match self.most_important(&pictures, subject) {
            Some(index) => (self.0[index].key, pictures.swap_remove(index)),
            None => (first, draw(first, &T::default())),
        };
        let is_over = !picture.is_open && picture.steps.remark.hue != Hue::Violation;
        let sentence = stalled.filter(|_| is_over).unwrap_or(picture.sentence);
        Figure::new(&format!("{title} {key}"), Content::Steps(picture.steps), sentence)
    }

    /// The first violation, or else the oldest transaction that was open when the story's result came about, or else
    /// the oldest that is open now, or else the latest.
    fn most_important(&self, pictures: &[Picture], subject: Option<Time>) -> Option<usize> {
        let broken = pictures.iter().position(|picture| picture.steps.remark.hue == Hue::Violation);
        let of_story = subject.and_then(|at| {
            self.0.iter().position(|known| (known.began..known.ended).contains(&at))
        });
        let open = pictures.iter().position(|picture| picture.is_open);
        broken.or(of_story).or(open).or(pictures.len().checked_sub(1))
    }
}

/// The state of a step that has not happened.
pub fn idle(text: &str) -> Chip {
    Chip::new(text, Hue::Quiet, Fill::Outline)
}

/// The state of a step that is under way.
pub fn pending(text: &str) -> Chip {
    Chip::new(text, Hue::Trying, Fill::Dashed)
}

/// The state of a step that has happened.
pub fn settled(text: &str, hue: Hue) -> Chip {
    Chip::new(text, hue, Fill::Light)
}

/// The state of a step that breaks a property.
pub fn broken(text: &str) -> Chip {
    Chip::new(text, Hue::Violation, Fill::Solid)
}

/// Why a node does not run, as the rest of a sentence about it.
pub fn stopped<P: Pattern>(cluster: &Cluster<P>, id: NodeId) -> Option<&'static str> {
    match cluster.node(id) {
        None => Some("is down"),
        Some(_) => cluster.is_paused(id).then_some("is paused"),
    }
}

/// Why two nodes cannot talk, if that is so: `p1 is down`.
pub fn obstacle<P: Pattern>(cluster: &Cluster<P>, a: NodeId, b: NodeId) -> Option<String> {
    let idle = |id: NodeId| stopped(cluster, id).map(|why| format!("{} {why}", cluster.name(id)));
    let cut = |(from, to): (NodeId, NodeId)| {
        let (sender, receiver) = (cluster.name(from), cluster.name(to));
        cluster.is_cut(from, to).then(|| format!("{sender} cannot reach {receiver}"))
    };
    [a, b].into_iter().find_map(idle).or_else(|| [(a, b), (b, a)].into_iter().find_map(cut))
}

/// A sentence about the first of some running clients that cannot talk to its server.
pub fn stalled<P: Pattern>(
    cluster: &Cluster<P>,
    pairs: impl IntoIterator<Item = (NodeId, NodeId)>,
) -> Option<String> {
    let mut running = pairs.into_iter().filter(|(client, _)| stopped(cluster, *client).is_none());
    running.find_map(|(client, server)| obstacle(cluster, client, server))
}

/// The most terms in a list of nodes, of which a cluster can have thousands.
const LISTED: usize = 100;

/// The names of some nodes in a sentence.
pub fn named<P: Pattern>(cluster: &Cluster<P>, nodes: impl IntoIterator<Item = NodeId>) -> String {
    list_at_most(&collect(nodes.into_iter().map(|id| cluster.name(id))), LISTED)
}

/// Names followed by a verb that agrees with their number: the form `one` or the form `several`.
pub fn subject(names: &[&str], one: &str, several: &str) -> String {
    format!("{} {}", list_at_most(names, LISTED), agree(names.len(), one, several))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The transaction that is shown of some that have ended (`.`), took three times as long (`-`), are open (`o`) or
    /// ended broken (`x`). One begins every 10 µs.
    fn shown_about(all: &str, subject: Option<Time>) -> String {
        let mut recent = Recent::default();
        for (key, kind) in all.chars().enumerate() {
            let began = 10 * key as u64;
            recent.begin(key, kind, Time(began));
            let took = if kind == '-' { 9 } else { 3 };
            recent.note_ends(Time(began + took), &|_, kind| *kind == 'o');
        }
        let draw = |key: usize, kind: &char| {
            let steps = Steps::new(&[], 1, if *kind == 'x' { broken("") } else { idle("") });
            Picture { steps, sentence: key.to_string(), is_open: *kind == 'o' }
        };
        recent.show("", 99, subject, None, &draw).sentence
    }

    fn shown(all: &str) -> String {
        shown_about(all, None)
    }

    #[test]
    fn the_subject_of_a_story_stays_after_many_later_transactions() {
        let all = format!("..-{}o", ".".repeat(50));
        assert_eq!(shown_about(&all, Some(Time(25))), "2");
        assert_eq!(shown(&all), "53");
    }

    #[test]
    fn a_violation_comes_before_the_oldest_open_transaction_and_the_latest() {
        assert_eq!(["", "...", ".oo.", "ox..", "x...."].map(shown), ["99", "2", "1", "1", "0"]);
    }

    #[test]
    fn an_open_transaction_outlasts_many_that_have_ended() {
        assert_eq!(shown(&format!(".o{}", ".".repeat(50))), "1");
    }
}

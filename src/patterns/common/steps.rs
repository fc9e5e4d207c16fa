//! What the figures of distributed transactions share: which transaction is shown, and their styles and words.

use std::fmt::Display;

use kernel::prose::{agree, list_at_most};
use pattern::figure::steps::Steps;
use pattern::figure::{Chip, Content, Figure, Fill, Hue};
use pattern::prelude::*;

/// How many transactions are remembered.
const REMEMBERED: usize = 16;

/// The latest transactions in the order in which they began, each with what is remembered of it.
#[derive(Clone)]
pub struct Recent<K, T>(pub Vec<(K, T)>);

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
    /// Adds a transaction, and forgets the oldest one that is not open.
    pub fn begin(&mut self, key: K, past: T, is_open: &dyn Fn(K, &T) -> bool) {
        self.0.retain(|it| it.0 != key);
        if self.0.len() == REMEMBERED {
            let ended = self.0.iter().position(|(key, past)| !is_open(*key, past));
            self.0.remove(ended.unwrap_or(REMEMBERED / 2));
        }
        self.0.push((key, past));
    }

    /// The latest transaction with this key.
    pub fn get_mut(&mut self, key: K) -> Option<&mut T> {
        self.0.iter_mut().rev().find(|it| it.0 == key).map(|it| &mut it.1)
    }

    /// The figure of the transaction that matters most. Before any has begun, it is that of `first`.
    /// `stalled` is the sentence while nothing happens because a client cannot begin a transaction.
    pub fn show(
        &self,
        title: &str,
        first: K,
        stalled: Option<String>,
        draw: &dyn Fn(K, &T) -> Picture,
    ) -> Figure {
        let mut pictures = collect(self.0.iter().map(|(key, past)| draw(*key, past)));
        let (key, picture) = match most_important(&pictures) {
            Some(index) => (self.0[index].0, pictures.swap_remove(index)),
            None => (first, draw(first, &T::default())),
        };
        let is_over = !picture.is_open && picture.steps.remark.hue != Hue::Violation;
        let sentence = stalled.filter(|_| is_over).unwrap_or(picture.sentence);
        Figure::new(&format!("{title} {key}"), Content::Steps(picture.steps), sentence)
    }
}

/// The first violation, which the headline is about too, or else the oldest open transaction, or else the latest one.
fn most_important(all: &[Picture]) -> Option<usize> {
    let is_broken = |it: &Picture| it.steps.remark.hue == Hue::Violation;
    let open = all.iter().position(|it| it.is_open);
    all.iter().position(is_broken).or(open).or(all.len().checked_sub(1))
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

/// The same with a verb in its form for one, or for several.
pub fn subject(names: &[&str], one: &str, several: &str) -> String {
    format!("{} {}", list_at_most(names, LISTED), agree(names.len(), one, several))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The transaction that is shown of some that have ended (`.`), are open (`o`) or ended broken (`x`).
    fn shown(all: &str) -> String {
        let mut recent = Recent::default();
        for (key, kind) in all.chars().enumerate() {
            recent.begin(key, kind, &|_, kind| *kind == 'o');
        }
        let draw = |key: usize, kind: &char| {
            let steps = Steps::new(&[], 1, if *kind == 'x' { broken("") } else { idle("") });
            Picture { steps, sentence: key.to_string(), is_open: *kind == 'o' }
        };
        recent.show("", 99, None, &draw).sentence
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

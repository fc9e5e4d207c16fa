//! The figure of CRDTs: the changes of each replica, the merges that spread them, and the value of each replica.
//! In a text, `|` separates ever shorter forms for narrow places.

use super::{Cluster, Contents, Crdt, Input, Type};
use crate::shared::exchange::{broadcast, interruption};
use kernel::vec_map::VecMap;
use pattern::figure::causality::{Causality, Lane};
use pattern::figure::ledger::marked;
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// An event shows only the end of a longer text.
const LETTERS_MAX: usize = 24;

#[derive(Clone, Default)]
pub(super) struct Merges {
    events: Causality,
    replicas: VecMap<NodeId, Seen>,
}

/// A replica after its last change or merge.
#[derive(Clone, Default)]
struct Seen {
    contents: Contents,
    /// What the increments and decrements that it has merged add up to.
    count: i64,
    /// An item that it had removed, and that a merge has brought back.
    resurrected: Option<char>,
}

impl Illustrator<Crdt> for Merges {
    fn observe(&mut self, params: &Crdt, cluster: &Cluster, step: &Step<Crdt>) {
        let node = step.node;
        let current = &cluster.disk(node).contents;
        let seen = self.replicas.get_or_insert_with(node, Seen::default);
        // The replica has lost its disk.
        if !current.known.covers(&seen.contents.known) {
            *seen = Seen::default();
        }
        if current.known == seen.contents.known && current.items == seen.contents.items {
            return;
        }

        let error_before = seen.counter_error();
        let resurrected = seen.update(cluster, current);
        let sender = step.received().map(|(from, _)| (from, step.sent_at));
        let chip = match (resurrected, sender) {
            (Some(item), _) => marked(format!("{item} is back"), Hue::Violation),
            (None, Some(_)) if seen.counter_error() != error_before => {
                marked("update lost|lost", Hue::Violation)
            }
            (None, Some((from, _))) => marked("merge", Hue::of(from)),
            (None, None) => Chip::new(last_change(cluster, node), Hue::of(node), Fill::Solid),
        };
        let value = match params.data_type {
            Type::GCounter | Type::PnCounter if params.own_entries => {
                format!("[{}]", join(current.entries(params), ","))
            }
            Type::GCounter if sender.is_some() => format!("max = {0}|{0}", value(params, current)),
            Type::Rga => end_of_text(current).unwrap_or_else(|| value(params, current)),
            _ => value(params, current),
        };

        let event = self.events.add((node, cluster.now), sender, chip, value);
        if sender.is_none() {
            broadcast(event, current.known.get(node), cluster);
        }
        self.events.reach(node, &|origin, number| current.known.get(origin) >= number);
    }

    fn figure(&self, params: &Crdt, cluster: &Cluster) -> Figure {
        let lanes = collect(cluster.ids().map(|node| self.lane(params, cluster, node)));
        let violation = cluster.ids().rev().find_map(|node| {
            let count = self.lost_update(cluster, node)?;
            let text = value(params, &cluster.disk(node).contents);
            Some(match params.data_type {
                Type::GCounter => format!("lost update: {count} increments counted as {text}"),
                _ => format!("lost update: the count is {text}, not {count}"),
            })
        });

        let flaw = cluster.ids().find_map(|node| self.flaw(params, cluster, node));
        let caption = flaw.or_else(|| interruption(cluster, "changes")).unwrap_or_else(|| {
            match lanes.iter().find(|lane| lane.state.hue != Hue::Good) {
                Some(lane) => format!("{} has not merged every change yet", lane.label),
                None => {
                    "All replicas have merged the same changes, so they show the same value".into()
                }
            }
        });
        let title = match params.data_type {
            Type::GCounter => "G-counter: changes and merges",
            Type::PnCounter => "PN-counter: changes and merges",
            Type::OrSet => "OR-set: changes and merges",
            Type::LwwRegister => "LWW-register: changes and merges",
            Type::Rga => "RGA text: changes and merges",
        };
        Figure::new(title, self.events.show(lanes, violation), caption)
    }
}

impl Seen {
    /// Catches up with the replica's state. Returns a removed item that this state has brought back.
    fn update(&mut self, cluster: &Cluster, current: &Contents) -> Option<char> {
        let before = std::mem::replace(&mut self.contents, current.clone());
        // `known` counts the changes of each origin, so those between the two counts are newly merged.
        for (origin, count) in current.known.iter() {
            let merged = cluster.disk(origin).done.iter().take(count as usize);
            for change in merged.skip(before.known.get(origin) as usize) {
                self.count += i64::from(*change == Input::Increment);
                self.count -= i64::from(*change == Input::Decrement);
            }
        }

        // An item is back if it is new, although its addition was known before.
        let mut new = current.items.iter().filter(|(id, _)| before.items.get(id).is_none());
        let back =
            new.find(|(id, _)| id.number <= before.known.get(id.node)).map(|(_, item)| *item);
        let is_in_set = |item: &char| current.items.iter().any(|(_, other)| other == item);
        self.resurrected = back.or(self.resurrected).filter(is_in_set);
        back
    }

    fn counter_error(&self) -> i64 {
        self.count - self.contents.total()
    }
}

impl Merges {
    fn lane(&self, params: &Crdt, cluster: &Cluster, node: NodeId) -> Lane {
        let own = &cluster.disk(node).contents;
        let mut text = value(params, own);
        if let Some(count) = self.lost_update(cluster, node) {
            text = format!("{text}, not {count}|{text}");
        }
        let (state, remark) = if self.flaw(params, cluster, node).is_some() {
            let has_diverged = rival(params, cluster, node).is_some();
            (marked(text, Hue::Violation), if has_diverged { "diverged" } else { "" })
        } else if cluster.ids().all(|other| own.known.covers(&cluster.disk(other).contents.known)) {
            (marked(text, Hue::Good), "")
        } else {
            (Chip::new(text, Hue::Trying, Fill::Dashed), "stale")
        };
        Lane { node, label: cluster.name(node).into(), state, remark }
    }

    /// What a replica's counter should be, if it shows something else.
    fn lost_update(&self, cluster: &Cluster, node: NodeId) -> Option<i64> {
        let count = self.replicas.get(&node)?.count;
        (count != cluster.disk(node).contents.total()).then_some(count)
    }

    /// A sentence about what is wrong with a replica's value, if anything is.
    fn flaw(&self, params: &Crdt, cluster: &Cluster, node: NodeId) -> Option<String> {
        let name = cluster.name(node);
        if let Some(count) = self.lost_update(cluster, node) {
            let total = cluster.disk(node).contents.total();
            return Some(format!(
                "Lost update: {name} shows {total}, but the changes that it has merged add up to {count}"
            ));
        }
        if let Some(Seen { resurrected: Some(item), .. }) = self.replicas.get(&node) {
            return Some(format!("{name} had removed {item}, and a merge has brought it back"));
        }
        let other = cluster.name(rival(params, cluster, node)?);
        Some(format!("{name} and {other} have merged the same changes, but show different values"))
    }
}

/// A replica that has the same changes as this one, but another value.
fn rival(params: &Crdt, cluster: &Cluster, node: NodeId) -> Option<NodeId> {
    let own = &cluster.disk(node).contents;
    cluster.ids().find(|id| {
        let other = &cluster.disk(*id).contents;
        other.known == own.known && !other.has_value_of(own, params.data_type)
    })
}

fn last_change(cluster: &Cluster, node: NodeId) -> String {
    match cluster.disk(node).done.last() {
        Some(Input::Increment) => "+1".into(),
        Some(Input::Decrement) => "−1".into(),
        Some(Input::Remove(item)) => format!("remove {item}|−{item}"),
        input => join(input, ""),
    }
}

/// The last letters of a text, if it is too long to show.
fn end_of_text(contents: &Contents) -> Option<String> {
    let mut letters = contents.text.letters().rev();
    let end = collect(letters.by_ref().take(LETTERS_MAX));
    letters.next()?;
    Some(format!("…{}", join(end.iter().rev(), "")))
}

/// A value as it is usually written.
fn value(params: &Crdt, contents: &Contents) -> String {
    let value = contents.value(params.data_type);
    match params.data_type {
        Type::OrSet => format!("{{{}}}|{value}", join(value.chars(), ",")),
        _ if value.is_empty() => "empty".into(),
        _ => value,
    }
}

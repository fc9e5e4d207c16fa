//! The figure of CRDTs: the changes of each replica, the merges that spread them, and the value of each replica.

use super::data::Contents;
use super::{Crdt, Input, Type};
use crate::shared::exchange::{broadcast, interruption};
use kernel::vec_map::VecMap;
use pattern::figure::causality::{Causality, Lane};
use pattern::figure::ledger::marked;
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Crdt>;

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
    fn observe(&mut self, it: &Crdt, cluster: &Cluster, step: &Step<Crdt>) {
        let (node, disk) = (step.node, cluster.disk(step.node));
        let (now, seen) = (&disk.contents, self.replicas.get_or_insert_with(node, Seen::default));
        if !now.known.covers(&seen.contents.known) {
            *seen = Seen::default();
        }
        let before = &seen.contents;
        if now.known == before.known && now.items == before.items {
            return;
        }
        let error = seen.count - before.total();
        for (origin, count) in now.known.iter() {
            let new = cluster
                .disk(origin)
                .done
                .iter()
                .take(count as usize)
                .skip(before.known.get(origin) as usize);
            seen.count += new
                .map(|it| i64::from(*it == Input::Increment) - i64::from(*it == Input::Decrement))
                .sum::<i64>();
        }
        let mut added = now.items.iter().filter(|(id, _)| before.items.get(id).is_none());
        let back = added.find(|(id, _)| id.number <= before.known.get(id.node)).map(|it| it.1);
        seen.resurrected =
            back.or(seen.resurrected).filter(|item| now.items.iter().any(|it| it.1 == *item));
        let message = step.received().map(|it| (it.0, step.sent_at));
        let chip = match (message, back) {
            (_, Some(item)) => marked(format!("{item} is back"), Hue::Violation),
            (Some(_), _) if seen.count - now.total() != error => {
                marked("update lost|lost", Hue::Violation)
            }
            (Some((from, _)), _) => marked("merge", Hue::of(from)),
            (None, _) => {
                let text = match disk.done.last() {
                    Some(Input::Increment) => "+1".into(),
                    Some(Input::Decrement) => "−1".into(),
                    Some(Input::Remove(item)) => format!("remove {item}|−{item}"),
                    input => join(input, ""),
                };
                Chip::new(text, Hue::of(node), Fill::Solid)
            }
        };
        let value = match it.data_type {
            Type::GCounter | Type::PnCounter if it.own_entries => {
                format!("[{}]", join(now.entries(it), ","))
            }
            Type::GCounter if message.is_some() => format!("max = {0}|{0}", value(it, now)),
            _ => value(it, now),
        };
        seen.contents = now.clone();
        let event = self.events.add((node, cluster.now), message, chip, value);
        if message.is_none() {
            broadcast(event, now.known.get(node), cluster);
        }
        self.events.reach(node, &|origin, number| now.known.get(origin) >= number);
    }

    fn figure(&self, it: &Crdt, cluster: &Cluster) -> Figure {
        let (mut sentence, mut violation) = (None, None);
        let lanes = collect(cluster.ids().map(|node| {
            let (own, name) = (&cluster.disk(node).contents, cluster.name(node));
            let others = || cluster.ids().map(|id| (cluster.name(id), &cluster.disk(id).contents));
            let (seen, mut text) = (self.replicas.get(&node), value(it, own));
            let rival = others().find(|(_, other)| other.known == own.known && value(it, other) != text);
            let wrong = match (seen, rival) {
                (Some(Seen { count, .. }), _) if *count != own.total() => {
                    violation = Some(match it.data_type {
                        Type::GCounter => format!("lost update: {count} increments counted as {text}"),
                        _ => format!("lost update: the count is {text}, not {count}"),
                    });
                    text = format!("{text}, not {count}|{text}");
                    Some(format!("Lost update: {name} shows {}, but the changes that it has merged add up to {count}", own.total()))
                }
                (Some(Seen { resurrected: Some(item), .. }), _) => Some(format!("{name} had removed {item}, and a merge has brought it back")),
                (_, Some((other, _))) => Some(format!("{name} and {other} have merged the same changes, but show different values")),
                _ => None,
            };
            let state = match wrong {
                Some(_) => marked(text, Hue::Violation),
                None if others().all(|it| own.known.covers(&it.1.known)) => marked(text, Hue::Good),
                None => Chip::new(text, Hue::Trying, Fill::Dashed),
            };
            let remark = if state.hue == Hue::Trying { "stale" } else if rival.is_some() { "diverged" } else { "" };
            sentence = sentence.take().or(wrong);
            Lane { node, label: name.into(), state, remark }
        }));
        let sentence = sentence.or_else(|| interruption(cluster, "changes")).unwrap_or_else(|| {
            match lanes.iter().find(|it| it.state.hue != Hue::Good) {
                Some(lane) => format!("{} has not merged every change yet", lane.label),
                None => {
                    "All replicas have merged the same changes, so they show the same value".into()
                }
            }
        });
        let title = match it.data_type {
            Type::GCounter => "G-counter: changes and merges",
            Type::PnCounter => "PN-counter: changes and merges",
            Type::OrSet => "OR-set: changes and merges",
            Type::LwwRegister => "LWW-register: changes and merges",
            Type::Rga => "RGA text: changes and merges",
        };
        Figure::new(title, self.events.show(lanes, violation), sentence)
    }
}

/// A value as it is usually written.
fn value(it: &Crdt, contents: &Contents) -> String {
    let value = contents.value(it.data_type);
    match it.data_type {
        Type::OrSet => format!("{{{}}}|{value}", join(value.chars(), ",")),
        _ if value.is_empty() => "empty".into(),
        _ => value,
    }
}

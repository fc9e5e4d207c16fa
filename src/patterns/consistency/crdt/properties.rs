//! The properties. Both are judged change by change, so users may go on changing the data.

use super::data::{Contents, in_order};
use super::{Crdt, Disk, Input, Type};
use crate::shared::gossip::OperationId;
use crate::shared::spread::{Spread, WriteId};
use crate::shared::versions::VersionVector;
use common::unhashed::Unhashed;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Crdt>;

properties! {
    pub const ALL: [Property<Crdt>];

    /// Strong eventual consistency: every change reaches every replica, and the same changes give the same value
    "converges" from "Shapiro et al. 2011, section 2.2: eventual convergence":
        each(divergences, awaited, within);

    /// No lost updates: every replica shows the effect of every increment, decrement, addition and removal
    "nothing-lost" from "Shapiro et al. 2011, sections 3.1 and 3.3": each(losses, awaited, within)
        .only_if("only for counters and sets", |it| {
            !matches!(it.data_type, Type::LwwRegister | Type::Rga)
        });
}

/// What the checks remember.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    spread: Spread,
    /// The changes of each replica's users, each with the additions that it removes.
    changes: VecMap<NodeId, Vec<(Input, Vec<WriteId>)>>,
    replicas: VecMap<NodeId, Expected>,
}

/// What a replica has to show, by the changes that have reached it.
#[derive(Clone, Debug, Default, Hash)]
struct Expected {
    /// How many changes of its own users were observed.
    own: usize,
    known: VersionVector,
    count: i64,
    items: VecMap<WriteId, char>,
}

impl Audit {
    pub(super) fn observe(&mut self, it: &Crdt, cluster: &Cluster, id: NodeId) {
        let Disk { contents: Contents { known, .. }, done } = cluster.disk(id);
        let expected = self.replicas.get_or_insert_with(id, Expected::default);
        if !known.covers(&expected.known) {
            *expected = Expected::default();
            self.spread.wipe(id);
        }
        let mut new = Vec::new();
        for input in &done[expected.own..] {
            let number = expected.known.increment(id);
            new.push(self.spread.write(OperationId { node: id, number }, it.replicas));
            let removed = expected.items.iter().filter(|it| *input == Input::Remove(it.1));
            let change = (*input, collect(removed.map(|it| it.0)));
            self.changes.get_or_insert_with(id, Vec::new).push(change);
        }
        expected.own = done.len();
        for (node, count) in known.iter() {
            let merged =
                (expected.known.get(node) + 1..=count).map(|number| OperationId { node, number });
            new.extend(merged.filter_map(|operation| self.spread.deliver(id, operation)));
        }
        expected.known.merge(known);

        let mut removed: Vec<WriteId> = Vec::new();
        for write in new {
            let Some(changes) = self.changes.get(&write.0) else { continue };
            let (input, removes) = &changes[write.1 as usize - 1];
            removed.extend(removes);
            match input {
                Input::Increment => expected.count += 1,
                Input::Decrement => expected.count -= 1,
                Input::Add(item) => drop(expected.items.insert(write, *item)),
                _ => {}
            }
        }
        for addition in removed {
            expected.items.remove(&addition);
        }
    }

    fn lacking(&self) -> impl Iterator<Item = Divergence> {
        self.spread.outstanding().map(|(id, change)| Divergence::Lacks(id, change))
    }
}

/// What has to end before the replicas have converged.
#[derive(Hash)]
enum Divergence {
    /// A change has not reached a replica.
    Lacks(NodeId, WriteId),
    /// Two replicas would show different values even if each had the other's changes.
    Diverged(NodeId, NodeId),
    /// A replica shows another value than its changes amount to, which is this one.
    Wrong(NodeId, Unhashed<String>),
}

fn divergences(it: &Crdt, audit: &Audit, cluster: &Cluster) -> Vec<Divergence> {
    let merged_value = |own: NodeId, other: NodeId| {
        let (mut own, other) = (cluster.disk(own).contents.clone(), &cluster.disk(other).contents);
        if !own.known.covers(&other.known) {
            own.merge(other, it);
        }
        own.value(it.data_type)
    };
    let pairs = cluster.ids().zip(cluster.ids().skip(1));
    let diverged = pairs.filter(|(a, b)| merged_value(*a, *b) != merged_value(*b, *a));
    collect(diverged.map(|(a, b)| Divergence::Diverged(a, b)).chain(audit.lacking()))
}

fn losses(it: &Crdt, audit: &Audit, cluster: &Cluster) -> Vec<Divergence> {
    let wrong = audit.replicas.iter().filter_map(|(id, Expected { count, items, .. })| {
        let right: String = match it.data_type {
            Type::OrSet => in_order(items.iter().map(|it| it.1).collect()).into_iter().collect(),
            _ => count.to_string(),
        };
        let is_wrong = cluster.disk(*id).contents.value(it.data_type) != right;
        is_wrong.then_some(Divergence::Wrong(*id, Unhashed(right)))
    });
    collect(wrong.chain(audit.lacking()))
}

fn awaited(it: &Crdt, cluster: &Cluster, flaw: Divergence) -> String {
    let shows = |id: NodeId| {
        format!("{} shows “{}”", cluster.name(id), cluster.disk(id).contents.value(it.data_type))
    };
    match flaw {
        Divergence::Lacks(id, (origin, position)) => {
            format!("{} lacks change {position} of {}", cluster.name(id), cluster.name(origin))
        }
        Divergence::Diverged(one, other) => format!("{}, and {}", shows(one), shows(other)),
        Divergence::Wrong(id, Unhashed(right)) => {
            format!("{}, but the changes that it has merged amount to “{right}”", shows(id))
        }
    }
}

/// Time to reach all others.
fn within(it: &Crdt) -> Duration {
    it.gossip_every * (it.replicas + 1).into() + secs(1)
}

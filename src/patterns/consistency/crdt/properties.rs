//! The properties. Both are judged change by change, so users may go on changing the data.

use super::protocol::sorted_set;
use super::{Cluster, Contents, Crdt, Disk, Input, Type};
use crate::shared::gossip::OperationId;
use crate::shared::spread::{Spread, WriteId};
use crate::shared::versions::VersionVector;
use common::unhashed::Unhashed;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

properties! {
    pub const ALL: [Property<Crdt>];

    /// Strong eventual consistency: every change reaches every replica, and the same changes give the same value
    "converges" from "Shapiro et al. 2011, section 2.2: eventual convergence":
        each(outstanding: divergences, sentence: awaited, within: within);

    /// No lost updates: every replica shows the effect of every increment, decrement, addition and removal
    "nothing-lost" from "Shapiro et al. 2011, sections 3.1 and 3.3":
        each(outstanding: losses, sentence: awaited, within: within)
        .only_if("only for counters and sets", |params| {
            !matches!(params.data_type, Type::LwwRegister | Type::Rga)
        });
}

/// What the checks remember.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    spread: Spread,
    /// The changes of each replica's users, in their order.
    changes: VecMap<NodeId, Vec<Change>>,
    replicas: VecMap<NodeId, Expected>,
}

#[derive(Clone, Debug, Hash)]
struct Change {
    input: Input,
    /// The additions that it removes from the set.
    removes: Vec<WriteId>,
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
    pub(super) fn observe(&mut self, params: &Crdt, cluster: &Cluster, id: NodeId) {
        let Disk { contents: Contents { known, .. }, done } = cluster.disk(id);
        let expected = self.replicas.get_or_insert_with(id, Expected::default);
        // The replica has lost its disk.
        if !known.covers(&expected.known) {
            *expected = Expected::default();
            self.spread.wipe(id);
        }

        // New to the replica are the latest changes of its users, and those that it has just merged.
        let mut new = Vec::new();
        for &input in &done[expected.own..] {
            let number = expected.known.increment(id);
            new.push(self.spread.write(OperationId { node: id, number }, params.replicas));
            let removed = expected.items.iter().filter(|(_, item)| input == Input::Remove(*item));
            let removes = collect(removed.map(|(addition, _)| *addition));
            self.changes.get_or_insert_with(id, Vec::new).push(Change { input, removes });
        }
        expected.own = done.len();
        for (node, count) in known.iter() {
            for number in expected.known.get(node) + 1..=count {
                new.extend(self.spread.deliver(id, OperationId { node, number }));
            }
        }
        expected.known.merge(known);

        // Removals are applied last, because a merge can bring an addition together with its removal.
        let mut removed: Vec<WriteId> = Vec::new();
        for write @ (origin, position) in new {
            let Some(changes) = self.changes.get(&origin) else { continue };
            let Change { input, removes } = &changes[position as usize - 1];
            removed.extend(removes);
            match input {
                Input::Increment => expected.count += 1,
                Input::Decrement => expected.count -= 1,
                Input::Add(item) => _ = expected.items.insert(write, *item),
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
    /// A replica does not show this value, which is what its changes amount to.
    Wrong(NodeId, Unhashed<String>),
}

fn divergences(params: &Crdt, audit: &Audit, cluster: &Cluster) -> Vec<Divergence> {
    let merged = |own: NodeId, other: NodeId| {
        let mut own = cluster.disk(own).contents.clone();
        let other = &cluster.disk(other).contents;
        if !own.known.covers(&other.known) {
            own.merge(other, params);
        }
        own
    };
    let pairs = cluster.ids().zip(cluster.ids().skip(1));
    let diverged =
        pairs.filter(|(a, b)| !merged(*a, *b).has_value_of(&merged(*b, *a), params.data_type));
    collect(diverged.map(|(a, b)| Divergence::Diverged(a, b)).chain(audit.lacking()))
}

fn losses(params: &Crdt, audit: &Audit, cluster: &Cluster) -> Vec<Divergence> {
    let wrong = audit.replicas.iter().filter_map(|(id, Expected { count, items, .. })| {
        let right = match params.data_type {
            Type::OrSet => sorted_set(items.iter().map(|(_, item)| *item)),
            _ => count.to_string(),
        };
        let is_wrong = cluster.disk(*id).contents.value(params.data_type) != right;
        is_wrong.then_some(Divergence::Wrong(*id, Unhashed(right)))
    });
    collect(wrong.chain(audit.lacking()))
}

fn awaited(params: &Crdt, cluster: &Cluster, flaw: Divergence) -> String {
    let shows = |id: NodeId| {
        let value = cluster.disk(id).contents.value(params.data_type);
        format!("{} shows “{value}”", cluster.name(id))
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

/// A replica needs this long to gossip with all others.
fn within(params: &Crdt) -> Duration {
    params.gossip_every * (params.replicas + 1).into() + secs(1)
}

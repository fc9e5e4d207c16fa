//! The properties. What an author had read is taken from what its replica showed, not from vector clocks.

use super::view::title;
use super::{Causal, Cluster, Kind};
use crate::shared::gossip::OperationId;
use crate::shared::spread::{Spread, WriteId};
use common::checked::{Agreed, Difference};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

properties! {
    pub const ALL: [Property<Causal>];

    /// Causal delivery: no replica shows a comment before those that its author had read
    "causal-order" from "Birman, Schiper and Stephenson 1991, section 5.1": always(causal_order)
        .exercised_when(|_, audit, _, _| {
            audit.has_delivered_dependent
        })
        .until_then("no comment that depends on another one has been delivered");

    /// Eventual delivery: every comment appears at every replica
    "all-shown" from "Demers et al. 1987":
        each(outstanding: |_, audit: &Audit, _| collect(audit.spread.outstanding()), sentence: awaited, within: within);

    /// Total order: all replicas show the comments in the same order
    "total-order" from "Lamport 1978: total ordering of events": always(total_order)
        .exercised_when(|_, _, cluster, id| {
            cluster.another(id, |replica| cluster.disk(replica).all().len() > 1).is_some()
        })
        .until_then("no two replicas show two comments"),
        limitation "each replica picks its own order of delivery, and the replicas never agree on one";
}

/// Of each replica, the latest comment in a log. It stands for that replica's earlier ones too.
type Frontier = VecMap<NodeId, u32>;

/// What the checks remember.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    spread: Spread,
    /// What each replica shows.
    shown: VecMap<NodeId, Frontier>,
    /// What the author of each comment could read, by the replica where it was written, and in its order there.
    read: VecMap<NodeId, Vec<Frontier>>,
    has_delivered_dependent: bool,
    /// A comment that was shown too early, and the one that it should have waited for.
    early: Option<(WriteId, WriteId)>,
    order: Agreed<OperationId>,
}

impl Audit {
    pub(super) fn observe(&mut self, params: &Causal, cluster: &Cluster, id: NodeId) {
        let log = cluster.disk(id).all();
        let received = cluster.received(Kind::Comment) || cluster.received(Kind::Missed);
        let shown = self.shown.get_or_insert_with(id, Frontier::default);
        if log.is_empty() {
            *shown = Frontier::default();
        }

        let new = self.spread.observe_log((id, params.replicas), log, received);
        let new = collect(new.into_iter().map(|(comment, _)| comment));
        for (index, &comment @ (origin, position)) in new.iter().enumerate() {
            let frontiers = self.read.get_or_insert_with(origin, Vec::new);
            if let Some(causes) = frontiers.get(position as usize - 1) {
                // A cause is missing if the replica lacks it, or shows it later in the same event.
                let is_missing =
                    |cause: &WriteId| self.spread.lacks(id, *cause) || new[index..].contains(cause);
                let missing = causes.iter().copied().find(is_missing);
                self.early = self.early.or(missing.map(|cause| (comment, cause)));
                self.has_delivered_dependent |= !causes.is_empty();
            } else {
                // The comment has just been written here.
                frontiers.push(shown.clone());
            }
            shown.insert(origin, position);
        }
    }
}

fn write_title((node, number): WriteId) -> String {
    title(OperationId { node, number })
}

fn causal_order(_: &Causal, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    cluster.violation_if(audit.early, |(early, cause)| {
        let name = cluster.name(id);
        let [early, cause] = [early, cause].map(write_title);
        format!("{name} shows “{early}” before “{cause}”, which its author had read")
    })
}

fn total_order(_: &Causal, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let differs = audit.order.check(id, cluster.disk(id).all(), |comment| comment.id);
    cluster.violation_if(differs, |Difference { place, item, first: (first, by) }| {
        let [name, by] = [id, by].map(|id| cluster.name(id));
let [item, first] = [item, first].map(title);
let place = place + 1;
        format!(
            "the order of comments differs: {name} shows “{item}” in position {place}, but {by} shows “{first}”"
        )
    })
}

fn awaited(_: &Causal, cluster: &Cluster, (id, comment): (NodeId, WriteId)) -> String {
    format!("{} lacks “{}”", cluster.name(id), write_title(comment))
}

/// A replica needs this long to ask all others.
fn within(params: &Causal) -> Duration {
    params.gossip_every * (params.replicas + 1).into() + secs(1)
}

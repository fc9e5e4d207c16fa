//! The properties. Convergence is judged write by write, so users may go on writing.

use std::iter::successors;

use super::protocol::Title;
use super::{Cluster, Disk, Eventual, Kind};
use crate::shared::spread::{Spread, WriteId};
use kernel::vec_map::VecMap;
use pattern::loss::under_way;
use pattern::prelude::*;
use pattern::scope::is_too_lossy;

/// The index of "converges" in the list below.
pub(super) const CONVERGES: usize = 0;

properties! {
    pub const ALL: [Property<Eventual>];

    /// Eventual consistency: every write takes effect at every replica
    "converges" from "Vogels 2009: eventual consistency":
        each(outstanding: divergences, sentence: awaited, within: within)
        .lost_if(never_arrives);

    /// A replica counts each like exactly once
    "counts-once" from "Terry et al. 1995, section 5.1": always(counts_once)
        .exercised_when(|_, audit, _, id| {
            audit.replicas.get(&id).is_some_and(|replica| replica.has_remote_like)
        })
        .until_then("no like has reached another replica");

    /// No lost writes: a title is replaced only by one whose author had seen it
    "no-lost-title" from "Vogels 2009; Kleppmann 2017, Designing Data-Intensive Applications, chapter 5":
        always(no_lost_title)
        .exercised_when(|_, audit, _, id| {
            audit.replicas.get(&id).is_some_and(|replica| replica.titles > 1)
        })
        .until_then("no replica has had two titles"),
        limitation "the title with the latest timestamp wins, whether or not its author had seen the other one";
}

/// What the checks remember.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    spread: Spread,
    replicas: VecMap<NodeId, Expected>,
    /// For each title, the one that its author saw.
    replaces: VecMap<WriteId, WriteId>,
}

/// What a replica has to show, by the writes that have reached it.
#[derive(Clone, Debug, Default, Hash)]
struct Expected {
    likes: u32,
    has_remote_like: bool,
    /// How many titles have reached it.
    titles: u32,
    /// The winning title, and its write.
    title: Option<(Title, WriteId)>,
    /// A title that it has dropped for one whose author had not seen it, and that other one.
    lost: Option<(Title, Title)>,
}

impl Audit {
    pub(super) fn observe(&mut self, params: &Eventual, cluster: &Cluster, id: NodeId) {
        let log = cluster.disk(id).operations.all();
        let received = cluster.received(Kind::Change) || cluster.received(Kind::Missed);
        let expected = self.replicas.get_or_insert_with(id, Expected::default);
        if log.is_empty() {
            *expected = Expected::default();
        }
        for (write, operation) in self.spread.observe_log((id, params.replicas), log, received) {
            let (origin, _) = write;
            let Some(title) = Title::of(operation) else {
                expected.likes += 1;
                expected.has_remote_like |= origin != id;
                continue;
            };
            let new = (title, write);
            let old @ (old_title, old_write) = expected.title.unwrap_or(new);
            let is_written_here = origin == id && !received;
            if is_written_here && old != new {
                self.replaces.insert(write, old_write);
            }

            // What the new title's author had seen. Each title replaces an earlier write, so this chain ends.
            let mut seen = successors(Some(write), |later| self.replaces.get(later).copied());
            if new > old && !seen.any(|earlier| earlier == old_write) {
                expected.lost = Some((old_title, title));
            } else if new < old && is_written_here {
                // The new title loses to one that was here before it, as happens with clock skew.
                expected.lost = Some((title, old_title));
            }
            expected.titles += 1;
            expected.title = Some(new.max(old));
        }
    }
}

/// Why replicas may differ.
#[derive(Hash)]
enum Divergence {
    /// A write has not reached a replica.
    Lacks(NodeId, WriteId),
    /// A replica shows something other than the result of its writes.
    Misapplied(NodeId),
}

fn divergences(_: &Eventual, audit: &Audit, cluster: &Cluster) -> Vec<Divergence> {
    let misapplied = audit.replicas.iter().filter(|(id, expected)| {
        let Disk { likes, title, .. } = cluster.disk(*id);
        *likes != expected.likes || *title != expected.title.map(|(title, _)| title)
    });
    let lacking = audit.spread.outstanding().map(|(id, write)| Divergence::Lacks(id, write));
    collect(misapplied.map(|(id, _)| Divergence::Misapplied(*id)).chain(lacking))
}

fn awaited(_: &Eventual, cluster: &Cluster, divergence: Divergence) -> String {
    match divergence {
        Divergence::Lacks(id, (origin, position)) => {
            format!("{} lacks write {position} of {}", cluster.name(id), cluster.name(origin))
        }
        Divergence::Misapplied(id) => {
            format!("the post at {} does not match the writes that it has", cluster.name(id))
        }
    }
}

/// A write never reaches a replica if no message can carry it and no replica will send it.
fn never_arrives(params: &Eventual, audit: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    // Such a network would excuse any loss. There, a write that misses its deadline is judged by the cause.
    if is_too_lossy(cluster.network().settings()) {
        return Ok(());
    }
    let carriers = [Kind::Change as u8, Kind::Missed as u8];
    let may_arrive = |replica, write @ (origin, _): WriteId| {
        if params.anti_entropy {
            cluster.ids().any(|id| !audit.spread.lacks(id, write))
                || under_way(cluster).any(|flight| carriers.contains(&flight.kind))
        } else {
            is_publishing(cluster, origin, replica)
        }
    };

    let lost = audit.spread.ends_of_gaps().find(|(replica, write)| !may_arrive(*replica, *write));
    cluster.violation_if(lost, |(replica, write)| {
        let gap = awaited(params, cluster, Divergence::Lacks(replica, write));
        format!("{gap}, and no replica will send it")
    })
}

/// Whether a change of one replica is on its way to another, or has yet to be sent.
pub(super) fn is_publishing(cluster: &Cluster, from: NodeId, to: NodeId) -> bool {
    cluster.node(from).is_some_and(|node| node.unpublished.0 > 0)
        || under_way(cluster).any(|flight| {
            flight.kind == Kind::Change as u8 && (flight.id.from, flight.id.to) == (from, to)
        })
}

/// A replica needs this long to ask all others.
fn within(params: &Eventual) -> Duration {
    params.gossip_every * (params.replicas + 1).into() + secs(1)
}

fn counts_once(_: &Eventual, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let likes = cluster.disk(id).likes;
    let received = audit.replicas.get(&id).map(|expected| expected.likes);
    cluster.violation_if(received.filter(|received| *received != likes), |received| {
        format!("the like count of {} is {likes}, but it has received {received}", cluster.name(id))
    })
}

fn no_lost_title(_: &Eventual, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let lost = audit.replicas.get(&id).and_then(|expected| expected.lost);
    cluster.violation_if(lost, |(Title { letter: lost, .. }, Title { letter: kept, .. })| {
        format!(
            "title {lost} is lost at {}: title {kept} wins by timestamp, although its author had not seen {lost}",
            cluster.name(id)
        )
    })
}

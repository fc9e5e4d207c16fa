//! The figure of fencing: the leases that the service grants, the tokens that workers believe they hold, and
//! what the storage does with their writes.

use super::properties::stage;
use super::{Fencing, Message, Stage, THE_SERVICE, THE_STORAGE, Token};
use pattern::figure::timeline::{Lane, Timeline};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

#[derive(Clone, Default)]
pub(super) struct Leases {
    timeline: Timeline,
    /// The last write, if its token was stale: the token, and whether it was accepted.
    stale: Option<(Token, bool)>,
}

impl Illustrator<Fencing> for Leases {
    fn observe(&mut self, _: &Fencing, cluster: &Cluster<Fencing>, step: &Step<Fencing>) {
        let (node, now) = (step.node, cluster.now);
        match node {
            THE_SERVICE => {
                let disk = cluster.disk(node);
                let chip = disk.lock.map(|lock| {
                    let holder = cluster.name(lock.holder.client);
                    let text = format!("lease of {holder}|{holder}");
                    Chip::new(text, hue(lock.holder.client), Fill::Solid)
                });
                let due = disk.lock.map(|lock| cluster.when(node, lock.until));
                self.timeline.hold(node.into(), now, chip, due);
            }
            THE_STORAGE => self.observe_write(cluster, step),
            _ => {
                let chip =
                    |token| Chip::new(format!("token {token}|#{token}"), hue(node), Fill::Solid);
                self.timeline.hold(node.into(), now, token(cluster, node).map(chip), None);
                let overlap = holders(cluster).nth(1).map(|_| ("two holders", Hue::Violation));
                self.timeline.band(now, overlap);
            }
        }
    }

    fn figure(&self, it: &Fencing, cluster: &Cluster<Fencing>) -> Figure {
        let workers = cluster.ids().skip(2);
        let nodes = [THE_SERVICE].into_iter().chain(workers).chain([THE_STORAGE]);
        let lanes = collect(nodes.map(|id| Lane::new(id, cluster.name(id))));
        let span = it.lease.max(it.work * it.writes.into()) * 2;
        let timeline = self.timeline.show(lanes, span);
        Figure::new("Leases and fencing tokens", timeline, self.sentence(cluster))
    }
}

impl Leases {
    fn observe_write(&mut self, cluster: &Cluster<Fencing>, step: &Step<Fencing>) {
        let Some((worker, &Message::Write(token, _))) = step.received() else { return };
        let is_accepted =
            step.sent().any(|(_, response)| matches!(response, Message::Accepted(..)));
        let is_stale = token < cluster.disk(THE_STORAGE).storage.newest;
        let (text, hue) = match (is_accepted, is_stale) {
            (true, true) => {
                (format!("stale token {token} accepted|stale {token} accepted"), Hue::Violation)
            }
            (true, false) => (format!("{token} accepted"), hue(worker)),
            (false, _) => (format!("token {token} rejected|{token} rejected"), Hue::Bad),
        };
        let (from, to) = ((worker.into(), step.sent_at), (THE_STORAGE.into(), cluster.now));
        self.timeline.arrow(from, to, Chip::new(text, hue, Fill::Solid));
        self.stale = is_stale.then_some((token, is_accepted));
    }

    fn sentence(&self, cluster: &Cluster<Fencing>) -> String {
        let (lock, newest) = (cluster.disk(THE_SERVICE), cluster.disk(THE_STORAGE).storage.newest);
        let granted = lock.lock.map(|_| lock.granted);
        let zombie = holders(cluster).find(|(_, token)| Some(*token) != granted);
        match (self.stale, zombie, holders(cluster).next()) {
            (Some((token, true)), ..) => {
                format!(
                    "The storage accepted stale token {token} after token {newest}: newer data is overwritten"
                )
            }
            (Some((token, false)), ..) => {
                format!("The storage rejected token {token}, because it has seen token {newest}")
            }
            (_, Some((id, token)), _) => format!(
                "{} still believes it holds the lock with token {token}, but its lease has expired",
                cluster.name(id)
            ),
            (.., Some((id, token))) if cluster.is_cut(id, THE_STORAGE) => {
                format!(
                    "{} holds the lock with token {token}, but cannot reach the storage",
                    cluster.name(id)
                )
            }
            (.., Some((id, token))) => {
                format!("{} holds the lock with token {token}", cluster.name(id))
            }
            _ => match lock.lock {
                Some(lease) => format!(
                    "The lock stays with {} until it is released or its lease expires",
                    cluster.name(lease.holder.client)
                ),
                None => "The lock is free".into(),
            },
        }
    }
}

/// The token with which a worker believes it holds the lock.
fn token(cluster: &Cluster<Fencing>, id: NodeId) -> Option<Token> {
    match stage(cluster, id)? {
        Stage::Holding(token, _) | Stage::Writing(token, _) => Some(token),
        Stage::Idle | Stage::Acquiring(_) => None,
    }
}

fn holders<'a>(cluster: &'a Cluster<Fencing>) -> impl Iterator<Item = (NodeId, Token)> + 'a {
    cluster.ids().filter_map(|id| Some((id, token(cluster, id)?)))
}

/// The colour of a worker. Workers follow the service and the storage.
fn hue(worker: NodeId) -> Hue {
    Hue::Series(u32::from(worker.0) - 2)
}

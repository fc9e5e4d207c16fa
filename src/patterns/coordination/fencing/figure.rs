//! The figure of fencing: the leases that the service grants, the tokens that workers believe they hold, and
//! what the storage does with their writes.

use super::properties::stage;
use super::{Fencing, Message, Stage, THE_SERVICE, THE_STORAGE, Token};
use common::tenure::{Tenures, Terms, sentence, silence};
use pattern::figure::{Figure, Hue, Illustrator, Step};
use pattern::prelude::*;

const TERMS: Terms = Terms { grant: "lease", holders: "holders", first_client: 2 };

#[derive(Clone, Default)]
pub(super) struct Leases {
    tenures: Tenures,
    /// The last write, if its token was stale: the token, and whether it was accepted.
    stale: Option<(Token, bool)>,
}

impl Illustrator<Fencing> for Leases {
    fn observe(&mut self, _: &Fencing, cluster: &Cluster<Fencing>, step: &Step<Fencing>) {
        let (node, now) = (step.node, cluster.now);
        match node {
            THE_SERVICE => {
                let lock = cluster.disk(node).lock;
                let holder = lock.map(|it| (it.holder.client, cluster.name(it.holder.client)));
                let due = lock.map(|lock| cluster.when(node, lock.until));
                self.tenures.grant(TERMS, (node, now), holder, due);
            }
            THE_STORAGE => self.observe_write(cluster, step),
            _ => {
                let text = match stage(cluster, node) {
                    Some(Stage::Holding(token, _) | Stage::Writing(token, _)) => {
                        Some(format!("token {token}|#{token}"))
                    }
                    _ => None,
                };
                self.tenures.believe(TERMS, (node, now), text, None);
            }
        }
    }

    fn figure(&self, it: &Fencing, cluster: &Cluster<Fencing>) -> Figure {
        let nodes = [THE_SERVICE].into_iter().chain(cluster.ids().skip(2)).chain([THE_STORAGE]);
        let span = it.lease.max(it.work * it.writes.into()) * 2;
        let timeline = self.tenures.show(cluster, nodes, span);
        Figure::new("Leases and fencing tokens", timeline, self.sentence(cluster))
    }
}

impl Leases {
    fn observe_write(&mut self, cluster: &Cluster<Fencing>, step: &Step<Fencing>) {
        let Some((worker, &Message::Write(token, _))) = step.received() else { return };
        let is_accepted = step.sent().any(|it| matches!(it.1, Message::Accepted(..)));
        let is_stale = token < cluster.disk(THE_STORAGE).storage.newest;
        let (text, hue) = match (is_accepted, is_stale) {
            (true, true) => {
                (format!("stale token {token} accepted|stale {token} accepted"), Hue::Violation)
            }
            (true, false) => (format!("{token} accepted"), TERMS.chip(worker, "").hue),
            (false, _) => (format!("token {token} rejected|{token} rejected"), Hue::Bad),
        };
        self.tenures.arrow((worker, step.sent_at), (THE_STORAGE, cluster.now), &text, hue);
        self.stale = is_stale.then_some((token, is_accepted));
    }

    fn sentence(&self, cluster: &Cluster<Fencing>) -> String {
        let owner = cluster.disk(THE_SERVICE).lock.map(|it| it.holder.client);
        let newest = cluster.disk(THE_STORAGE).storage.newest;
        let writer = self.tenures.holders.last().copied().filter(|it| !cluster.is_paused(*it));
        match (
            self.stale,
            writer.and_then(|it| Some((cluster.name(it), silence(cluster, THE_STORAGE, it)?))),
        ) {
            (Some((token, true)), _) => format!(
                "The storage accepted stale token {token} after token {newest}: newer data is overwritten"
            ),
            (Some((token, false)), _) => {
                format!("The storage rejected token {token}, because it has seen token {newest}")
            }
            (None, Some((name, why))) => format!("The storage {why}, so {name} cannot write"),
            (None, None) => sentence(&self.tenures, cluster, (THE_SERVICE, owner), "lock"),
        }
    }
}

//! The figure: a timeline of the leases that the service grants, the tokens that workers believe they hold, and what
//! the storage does with their writes. In a label, `|` separates a long and a short form.

use super::properties::held_token;
use super::{Cluster, Fencing, Message, THE_SERVICE, THE_STORAGE};
use crate::shared::lock::Fence as Token;
use common::tenure::{Tenures, Terms, sentence, silence};
use pattern::figure::{Figure, Hue, Illustrator, Step};
use pattern::prelude::*;

const TERMS: Terms = Terms { grant: "lease", holders: "holders", first_client: 2 };

#[derive(Clone, Default)]
pub(super) struct Leases {
    tenures: Tenures,
    /// The last write, if its token was stale.
    stale: Option<StaleWrite>,
}

#[derive(Clone, Copy)]
enum StaleWrite {
    Accepted(Token),
    Rejected(Token),
}

impl Illustrator<Fencing> for Leases {
    fn observe(&mut self, _: &Fencing, cluster: &Cluster, step: &Step<Fencing>) {
        let here = (step.node, cluster.now);
        match step.node {
            THE_SERVICE => {
                let holder = owner(cluster).map(|id| (id, cluster.name(id)));
                let expiry = cluster
                    .disk(THE_SERVICE)
                    .lock
                    .map(|lock| cluster.when(THE_SERVICE, lock.until));
                self.tenures.grant(TERMS, here, holder, expiry);
            }
            THE_STORAGE => self.observe_write(cluster, step),
            worker => {
                let text =
                    held_token(cluster, worker).map(|token| format!("token {token}|#{token}"));
                self.tenures.believe(TERMS, here, text, None);
            }
        }
    }

    fn figure(&self, params: &Fencing, cluster: &Cluster) -> Figure {
        let workers = cluster.ids().skip(TERMS.first_client.into());
        let lanes = [THE_SERVICE].into_iter().chain(workers).chain([THE_STORAGE]);
        let span = params.lease.max(params.work * params.writes.into()) * 2;
        let timeline = self.tenures.show(cluster, lanes, span);
        Figure::new("Leases and fencing tokens", timeline, self.caption(cluster))
    }
}

impl Leases {
    /// Each write is an arrow from its worker to the storage.
    fn observe_write(&mut self, cluster: &Cluster, step: &Step<Fencing>) {
        let Some((worker, &Message::Write(token, _))) = step.received() else { return };
        let is_accepted =
            step.sent().any(|(_, response)| matches!(response, Message::Accepted(..)));
        let is_stale = token < cluster.disk(THE_STORAGE).storage.newest;
        let (text, hue) = match (is_accepted, is_stale) {
            (true, true) => {
                (format!("stale token {token} accepted|stale {token} accepted"), Hue::Violation)
            }
            (true, false) => (format!("{token} accepted"), TERMS.chip(worker, "").hue),
            (false, _) => (format!("token {token} rejected|{token} rejected"), Hue::Bad),
        };
        self.tenures.arrow((worker, step.sent_at), (THE_STORAGE, cluster.now), &text, hue);
        let write =
            if is_accepted { StaleWrite::Accepted(token) } else { StaleWrite::Rejected(token) };
        self.stale = is_stale.then_some(write);
    }

    fn caption(&self, cluster: &Cluster) -> String {
        let newest = cluster.disk(THE_STORAGE).storage.newest;
        match self.stale {
            Some(StaleWrite::Accepted(token)) => format!(
                "The storage accepted stale token {token} after token {newest}: newer data is overwritten"
            ),
            Some(StaleWrite::Rejected(token)) => {
                format!("The storage rejected token {token}, because it has seen token {newest}")
            }
            None => self.storage_trouble(cluster).unwrap_or_else(|| {
                sentence(&self.tenures, cluster, (THE_SERVICE, owner(cluster)), "lock")
            }),
        }
    }

    /// The caption if the latest holder runs, but the storage does not respond to it.
    fn storage_trouble(&self, cluster: &Cluster) -> Option<String> {
        let writer = *self.tenures.holders.last().filter(|id| !cluster.is_paused(**id))?;
        let reason = silence(cluster, THE_STORAGE, writer)?;
        Some(format!("The storage {reason}, so {} cannot write", cluster.name(writer)))
    }
}

/// The holder of the lock, according to the service.
fn owner(cluster: &Cluster) -> Option<NodeId> {
    cluster.disk(THE_SERVICE).lock.map(|lock| lock.holder.client)
}

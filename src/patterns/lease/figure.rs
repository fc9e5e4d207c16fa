//! The figure of a lease: how long it lasts for the server, and how long for its holder.

use super::{Lease, Message, THE_SERVER, held_until};
use crate::common::tenure::{Tenures, Terms, sentence};
use pattern::figure::{Figure, Hue, Illustrator, Step};
use pattern::prelude::*;

const TERMS: Terms = Terms { grant: "lease", holders: "holders", first_client: 1 };

#[derive(Clone, Default)]
pub(super) struct Validity(Tenures);

impl Illustrator<Lease> for Validity {
    fn observe(&mut self, it: &Lease, cluster: &Cluster<Lease>, step: &Step<Lease>) {
        let (node, now) = (step.node, cluster.now);
        let due = |until: Time| cluster.after(node, until.since(cluster.monotonic(node)));
        if node == THE_SERVER {
            let lease = *cluster.disk(node);
            let holder = lease.map(|it| (it.holder, cluster.name(it.holder)));
            self.0.grant(TERMS, (node, now), holder, lease.map(|it| due(it.until)));
            return;
        }
        let (held, until) = (self.0.holders.contains(&node), held_until(cluster, node));
        let is_granted = cluster.disk(THE_SERVER).is_some_and(|it| it.holder == node);
        match (step.received(), held, until.is_some()) {
            (Some((_, Message::Granted(_))), false, holds) => {
                let is_late = now.since(step.sent_at) * 4 > it.ttl;
                let (text, hue) = match (holds, is_late) {
                    (false, _) => ("too late: ignored|ignored", Hue::Bad),
                    (true, true) => ("late grant", Hue::Trying),
                    (true, false) => ("", Hue::Quiet),
                };
                self.0.arrow((THE_SERVER, step.sent_at), (node, now), text, hue);
            }
            (_, true, false) if is_granted && step.event.is_some() => {
                self.0.mark((node, now), "stops in time|stops", Hue::Good);
            }
            _ => {}
        }
        let text = until.map(|_| "valid by its own clock|valid".into());
        self.0.believe(TERMS, (node, now), text, until.map(due));
    }

    fn figure(&self, it: &Lease, cluster: &Cluster<Lease>) -> Figure {
        let owner = cluster.disk(THE_SERVER).map(|it| it.holder);
        let timeline = self.0.show(cluster, cluster.ids(), it.ttl * 2 + it.hold.min(it.ttl * 4));
        let sentence = sentence(&self.0, cluster, (THE_SERVER, owner), "lease");
        Figure::new("The lease, by each node's clock", timeline, sentence)
    }
}

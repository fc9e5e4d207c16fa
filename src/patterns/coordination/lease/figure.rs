//! The figure of a lease: how long it lasts for the server, and how long for its holder; with TrueTime also
//! their uncertainty intervals around its expiry.

use super::options::now_at;
use super::{Lease, Message, THE_SERVER, held_until};
use common::steps::stopped;
use common::tenure::{Tenures, Terms, sentence};
use common::truetime::{in_millis, interval_lane};
use pattern::figure::timeline::{Entry, Lane, Shape};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

const TERMS: Terms = Terms { grant: "lease", holders: "holders", first_client: 1 };

#[derive(Clone, Default)]
pub(super) struct Validity {
    tenures: Tenures,
    /// The expiry of the server's lease, and the last one that is on the axis.
    expiry: Option<Time>,
    marked: Option<Time>,
}

impl Illustrator<Lease> for Validity {
    fn observe(&mut self, it: &Lease, cluster: &Cluster<Lease>, step: &Step<Lease>) {
        let (node, now) = (step.node, cluster.now);
        let clock = now_at(cluster, node);
        let reading = if node == THE_SERVER { clock.earliest } else { clock.latest };
        let due = |until: Time| cluster.after(node, until.since(reading));
        if node == THE_SERVER {
            let lease = *cluster.disk(node);
            let holder = lease.map(|it| (it.holder, cluster.name(it.holder)));
            self.tenures.grant(TERMS, (node, now), holder, lease.map(|it| due(it.until)));
            let before = std::mem::replace(&mut self.expiry, lease.map(|it| it.until));
            if before.is_some() && lease.is_none() && step.event.is_some() {
                self.add_interval(cluster, node, before, "certainly expired|expired");
            }
            return;
        }
        let (held, until) = (self.tenures.holders.contains(&node), held_until(cluster, node));
        let is_granted = cluster.disk(THE_SERVER).is_some_and(|it| it.holder == node);
        match (step.received(), held, until.is_some()) {
            (Some((_, Message::Granted(_))), false, holds) => {
                let is_late = now.since(step.sent_at) * 4 > it.ttl;
                let (text, hue) = match (holds, is_late) {
                    (false, _) => ("too late: ignored|ignored", Hue::Bad),
                    (true, true) => ("late grant", Hue::Trying),
                    (true, false) => ("", Hue::Quiet),
                };
                self.tenures.arrow((THE_SERVER, step.sent_at), (node, now), text, hue);
            }
            (_, true, false) if is_granted && step.event.is_some() => {
                self.tenures.mark((node, now), "stops in time|stops", Hue::Good);
                self.add_interval(cluster, node, self.expiry, "may have expired");
            }
            _ => {}
        }
        let text = until.map(|_| "valid by its own clock|valid".into());
        self.tenures.believe(TERMS, (node, now), text, until.map(due));
    }

    fn figure(&self, it: &Lease, cluster: &Cluster<Lease>) -> Figure {
        let owner = cluster.disk(THE_SERVER).map(|it| it.holder);
        if cluster.options().has_truetime() {
            return self.with_intervals(it, cluster, owner);
        }
        let timeline =
            self.tenures.show(cluster, cluster.ids(), it.ttl * 2 + it.hold.min(it.ttl * 4));
        let sentence = sentence(&self.tenures, cluster, (THE_SERVER, owner), "lease");
        Figure::new("The lease, by each node's clock", timeline, sentence)
    }
}

impl Validity {
    /// With TrueTime, keeps an expiry time and the interval by which a node has just acted on it.
    fn add_interval(
        &mut self,
        cluster: &Cluster<Lease>,
        node: NodeId,
        expiry: Option<Time>,
        text: &str,
    ) {
        let Some(at) = expiry.filter(|_| cluster.options().has_truetime()) else { return };
        let timeline = &mut self.tenures.timeline;
        if self.marked.replace(at) != Some(at) {
            let chip = Chip::new("expiry", Hue::Quiet, Fill::Dashed);
            timeline.add(Entry { shape: Shape::Band, from: at, to: at, chip });
        }
        if cluster.options().uses_interval {
            let chip = Chip::new(text, Hue::Trying, Fill::Light);
            timeline.add(now_at(cluster, node).bar(interval_lane(node), chip));
        }
    }

    /// The figure with a lane for each node's intervals. Those of the server and the holder move with the time.
    fn with_intervals(
        &self,
        it: &Lease,
        cluster: &Cluster<Lease>,
        owner: Option<NodeId>,
    ) -> Figure {
        let (mut timeline, mut lanes) = (self.tenures.timeline.clone(), Vec::new());
        for id in cluster.ids() {
            lanes.push(Lane::new(id, cluster.name(id)));
            if cluster.options().uses_interval {
                lanes.push(Lane::new(interval_lane(id), "TT.now()|TT"));
            }
            if cluster.node(id).is_some()
                && (id == THE_SERVER || self.tenures.holders.contains(&id))
            {
                let chip = Chip::new("±ε", Hue::Quiet, Fill::Dashed);
                timeline.add(now_at(cluster, id).bar(interval_lane(id), chip));
            }
        }
        let is_open = |at: &Time| {
            let clock = now_at(cluster, THE_SERVER);
            clock.earliest < *at && *at <= clock.latest && self.tenures.holders.is_empty()
        };
        let sentence = match self.expiry.filter(is_open) {
            Some(at) if stopped(cluster, THE_SERVER).is_none() => format!(
                "The lease may have expired, but {} waits until {} has certainly passed",
                cluster.name(THE_SERVER),
                in_millis(at)
            ),
            _ => sentence(&self.tenures, cluster, (THE_SERVER, owner), "lease"),
        };
        let span = it.ttl * 2 + cluster.options().longest_gap();
        Figure::new("The lease, in true time", timeline.show(lanes, span), sentence)
    }
}

//! The figure: a timeline of how long the lease lasts for the server, and how long for its holder. With TrueTime it
//! also has their uncertainty intervals around its expiry. In a label, `|` separates a long and a short form.

use super::properties::{held_until, now_at};
use super::{Cluster, Lease, Message, THE_SERVER};
use common::steps::stopped;
use common::tenure::{Tenures, Terms, sentence};
use common::truetime::{in_millis, interval_lane};
use pattern::figure::timeline::{Entry, Lane, Shape};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

const TERMS: Terms = Terms { grant: "lease", holders: "holders", first_client: 1 };

#[derive(Clone, Default)]
pub(super) struct Validity {
    tenures: Tenures,
    /// The end of the server's lease.
    expiry: Option<Time>,
    /// The last expiry that was drawn as a line.
    marked: Option<Time>,
}

impl Illustrator<Lease> for Validity {
    fn observe(&mut self, params: &Lease, cluster: &Cluster, step: &Step<Lease>) {
        match step.node {
            THE_SERVER => self.observe_server(params, cluster, step),
            _ => self.observe_client(params, cluster, step),
        }
    }

    fn figure(&self, params: &Lease, cluster: &Cluster) -> Figure {
        let caption = self.caption(params, cluster);
        if params.has_truetime() {
            return Figure::new(
                "The lease, in true time",
                self.with_intervals(params, cluster),
                caption,
            );
        }
        let span = params.ttl * 2 + params.hold.min(params.ttl * 4);
        let timeline = self.tenures.show(cluster, cluster.ids(), span);
        Figure::new("The lease, by each node's clock", timeline, caption)
    }
}

impl Validity {
    fn observe_server(&mut self, params: &Lease, cluster: &Cluster, step: &Step<Lease>) {
        let lease = *cluster.disk(THE_SERVER);
        let holder = lease.map(|lease| (lease.holder, cluster.name(lease.holder)));
        let clock = now_at(params, cluster, THE_SERVER).earliest;
        let due = lease.map(|lease| cluster.after(THE_SERVER, lease.until.since(clock)));
        self.tenures.grant(TERMS, (THE_SERVER, cluster.now), holder, due);

        // Only an event ends a lease by the clock. A step without one is a fault or a repair.
        if lease.is_none() && step.event.is_some() {
            self.add_interval(params, cluster, THE_SERVER, "certainly expired|expired");
        }
        self.expiry = lease.map(|lease| lease.until);
    }

    fn observe_client(&mut self, params: &Lease, cluster: &Cluster, step: &Step<Lease>) {
        let client = step.node;
        let here = (client, cluster.now);
        let until = held_until(cluster, client);
        let has_held = self.tenures.holders.contains(&client);
        let is_granted = cluster.disk(THE_SERVER).is_some_and(|lease| lease.holder == client);

        // A grant is drawn as an arrow, unless it is a renewal.
        if !has_held && let Some((_, Message::Granted(_))) = step.received() {
            let is_late = cluster.now.since(step.sent_at) * 4 > params.ttl;
            let (text, hue) = match until {
                None => ("too late: ignored|ignored", Hue::Bad),
                Some(_) if is_late => ("late grant", Hue::Trying),
                Some(_) => ("", Hue::Quiet),
            };
            self.tenures.arrow((THE_SERVER, step.sent_at), here, text, hue);
        } else if has_held && until.is_none() && is_granted && step.event.is_some() {
            // The client has given the lease up while the server still counts it as the holder.
            self.tenures.mark(here, "stops in time|stops", Hue::Good);
            self.add_interval(params, cluster, client, "may have expired");
        }

        let text = until.map(|_| "valid by its own clock|valid".into());
        let clock = now_at(params, cluster, client).latest;
        let due = until.map(|until| cluster.after(client, until.since(clock)));
        self.tenures.believe(TERMS, here, text, due);
    }

    /// With TrueTime, draws the expiry and the interval by which a node has just acted on it.
    fn add_interval(&mut self, params: &Lease, cluster: &Cluster, node: NodeId, text: &str) {
        let (Some(at), true) = (self.expiry, params.has_truetime()) else { return };
        let timeline = &mut self.tenures.timeline;
        if self.marked.replace(at) != Some(at) {
            let chip = Chip::new("expiry", Hue::Quiet, Fill::Dashed);
            timeline.add(Entry { shape: Shape::Band, from: at, to: at, chip });
        }
        if params.uses_interval {
            let chip = Chip::new(text, Hue::Trying, Fill::Light);
            timeline.add(now_at(params, cluster, node).bar(interval_lane(node), chip));
        }
    }

    /// The timeline with a lane for each node's intervals. Those of the server and the holder move with the time.
    fn with_intervals(&self, params: &Lease, cluster: &Cluster) -> Content {
        let mut timeline = self.tenures.timeline.clone();
        let mut lanes = Vec::new();
        for id in cluster.ids() {
            lanes.push(Lane::new(id, cluster.name(id)));
            if params.uses_interval {
                lanes.push(Lane::new(interval_lane(id), "TT.now()|TT"));
            }
            let watches_expiry = id == THE_SERVER || self.tenures.holders.contains(&id);
            if watches_expiry && cluster.node(id).is_some() {
                let chip = Chip::new("±ε", Hue::Quiet, Fill::Dashed);
                timeline.add(now_at(params, cluster, id).bar(interval_lane(id), chip));
            }
        }
        timeline.show(lanes, params.ttl * 2 + params.longest_gap())
    }

    fn caption(&self, params: &Lease, cluster: &Cluster) -> String {
        // Only an interval of TrueTime is wide enough to contain the expiry.
        let clock = now_at(params, cluster, THE_SERVER);
        let is_waiting = self.tenures.holders.is_empty() && stopped(cluster, THE_SERVER).is_none();
        match self.expiry {
            Some(at) if is_waiting && clock.earliest < at && at <= clock.latest => format!(
                "The lease may have expired, but {} waits until {} has certainly passed",
                cluster.name(THE_SERVER),
                in_millis(at)
            ),
            _ => {
                let owner = cluster.disk(THE_SERVER).map(|lease| lease.holder);
                sentence(&self.tenures, cluster, (THE_SERVER, owner), "lease")
            }
        }
    }
}

//! The figure: a timeline of which clients believe they hold the lock, and whose key each master has. In a label, `|`
//! separates a long and a short form.

use super::properties::{held_until, stage};
use super::{Clock, Cluster, Message, Node, Redlock, Stage};
use common::quorum::{NodeSet, majority};
use common::tenure::{Tenures, Terms, silence};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

#[derive(Clone, Default)]
pub(super) struct Keys {
    tenures: Tenures,
    /// The clients that are waiting for responses.
    acquiring: NodeSet,
}

impl Illustrator<Redlock> for Keys {
    fn observe(&mut self, params: &Redlock, cluster: &Cluster, step: &Step<Redlock>) {
        // The masters have the first ids.
        if step.node.0 < params.masters {
            self.observe_master(params, cluster, step);
        } else {
            self.observe_client(params, cluster, step);
        }
    }

    fn figure(&self, params: &Redlock, cluster: &Cluster) -> Figure {
        let lanes = params.client_ids().chain(params.master_ids());
        let span = (params.ttl * 2).min(secs(2)).max(params.work * 2);
        let timeline = self.tenures.show(cluster, lanes, span);
        Figure::new("The key at each master", timeline, self.caption(params, cluster))
    }
}

impl Keys {
    fn observe_master(&mut self, params: &Redlock, cluster: &Cluster, step: &Step<Redlock>) {
        let master = step.node;
        let here = (master, cluster.now);
        let key = match cluster.node(master) {
            Some(Node::Master(key)) => *key,
            _ => None,
        };
        let expiry = key.map(|key| match params.clock {
            Clock::Wall => cluster.when(master, key.until),
            Clock::Monotonic => true_time(cluster, master, key.until),
        });
        // A key without a holder stands for the wait after a restart, in which the master grants nothing.
        if key.is_some_and(|key| key.holder.is_none()) {
            let chip = Chip::new("delayed restart|silent", Hue::Trying, Fill::Light);
            return self.tenures.timeline.hold(master.into(), cluster.now, Some(chip), expiry);
        }
        let holder = owner(cluster, master).map(|id| (id, cluster.name(id)));
        let former_holder = self.tenures.grant(terms(params), here, holder, expiry);

        // The end of a key is marked if its client still counts on it. A step without an event is a fault.
        if let Some(client) = former_holder
            && let Some(Stage::Holder(until, agreed)) = stage(cluster, client)
            && agreed.contains(master)
        {
            if step.event.is_none() {
                self.tenures.mark(here, "key lost", Hue::Bad);
            } else if until > cluster.monotonic(client) {
                self.tenures.mark(here, "expired early|early", Hue::Violation);
            }
        }
    }

    fn observe_client(&mut self, params: &Redlock, cluster: &Cluster, step: &Step<Redlock>) {
        let client = step.node;
        let here = (client, cluster.now);
        let was_acquiring = self.acquiring.contains(client);
        self.acquiring.remove(client);
        match stage(cluster, client) {
            Some(Stage::Acquiring(..)) => self.acquiring.insert(client),
            // If the attempt fails when a master agrees, it had its majority, but no validity time was left.
            Some(Stage::Delayed) if was_acquiring => {
                let is_late = matches!(step.received(), Some((_, Message::Agreed(_))));
                let text = if is_late { "too late: gives up|too late" } else { "no majority" };
                self.tenures.mark(here, text, Hue::Bad);
            }
            _ => {}
        }

        let expiry = held_until(cluster, client).map(|until| true_time(cluster, client, until));
        let text = expiry.map(|_| "holds the lock|holder".into());
        self.tenures.believe(terms(params), here, text, expiry);
    }

    fn caption(&self, params: &Redlock, cluster: &Cluster) -> String {
        let masters = params.masters;
        let quorum = usize::from(params.quorum());
        let keys =
            |client| params.master_ids().filter(|id| owner(cluster, *id) == Some(client)).count();
        let reached = |client| {
            params.master_ids().filter(|id| silence(cluster, *id, client).is_none()).count()
        };
        let stranded =
            params.client_ids().find(|id| cluster.node(*id).is_some() && reached(*id) < quorum);
        match (&self.tenures.holders[..], stranded) {
            (&[first, second, ..], _) => format!(
                "{} and {} both believe they hold the lock, with keys at {} and {} of {masters} masters",
                cluster.name(first),
                cluster.name(second),
                keys(first),
                keys(second)
            ),
            (&[holder], _) if keys(holder) < majority(masters).into() => format!(
                "{} believes it holds the lock, but has its key at only {} of {masters} masters",
                cluster.name(holder),
                keys(holder)
            ),
            (_, Some(client)) => format!(
                "{} reaches {} of {masters} masters, which is not a majority",
                cluster.name(client),
                reached(client)
            ),
            (&[holder], None) => format!(
                "{} holds the lock, with its key at {} of {masters} masters",
                cluster.name(holder),
                keys(holder)
            ),
            ([], None) if masters == 1 => "Nobody holds the lock".into(),
            ([], None) => format!(
                "Nobody holds the lock, and a client needs {quorum} of the {masters} masters to acquire it"
            ),
        }
    }
}

fn terms(params: &Redlock) -> Terms {
    Terms { grant: "key", holders: "holders", first_client: params.masters }
}

/// The client whose key a master has.
fn owner(cluster: &Cluster, master: NodeId) -> Option<NodeId> {
    let Node::Master(Some(key)) = cluster.node(master)? else { return None };
    Some(key.holder?.client)
}

/// When the monotonic clock of a node will show a reading.
fn true_time(cluster: &Cluster, id: NodeId, reading: Time) -> Time {
    cluster.after(id, reading.since(cluster.monotonic(id)))
}
